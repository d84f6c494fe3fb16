/** TLS contexts that are built on first use. One takes about a millisecond, and far more with a long revocation list. */
import { createSecureContext, type SecureContext } from 'node:tls'
import type { ServerCertificate } from '../transport/transport.ts'

export class LazyContext {
  #value: SecureContext | (() => SecureContext)

  constructor(create: () => SecureContext) {
    this.#value = create
  }

  /** @throws if the material is unusable */
  build(): SecureContext {
    if (typeof this.#value === 'function') this.#value = this.#value()
    return this.#value
  }
}

export class LazyCertificate implements ServerCertificate {
  readonly ocspResponse: Buffer | undefined
  readonly #lazy: LazyContext
  #context: SecureContext | undefined

  constructor(lazy: LazyContext, ocspResponse: Uint8Array | undefined) {
    this.#lazy = lazy
    this.ocspResponse = ocspResponse === undefined ? undefined : Buffer.from(ocspResponse)
  }

  /** Read in the middle of a handshake, also by the addons, so it never throws. */
  get context(): SecureContext {
    try {
      return (this.#context ??= this.#lazy.build())
    } catch {
      // Key pairs are tested when they are stored. Should one fail all the same, its name has no certificate and trusts no client.
      return (this.#context = createSecureContext({ ca: [] }))
    }
  }
}
