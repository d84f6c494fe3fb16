/**
 * The contexts of certificates that are selected by SNI. A handshake only copies from such a context, so all listeners
 * share it, over TCP and QUIC, and it can be freed at any time.
 */
import { createSecureContext, type SecureContext } from 'node:tls'
import type { ServerCertificate } from '../transport/transport.ts'
import { ocspResponseOf, type SharedAuthority, type SharedKeyPair } from './shared-material.ts'

type Build = (pair: SharedKeyPair, authority: SharedAuthority | undefined) => SecureContext

/** An estimate of OpenSSL's memory: for an empty context, and for each byte of PEM that it has parsed. */
const contextBytes = 32 * 1024
const bytesPerPemByte = 6

/** Builds contexts on first use, and frees the least recently used ones above a memory limit. */
export class ContextCache {
  readonly #entries = new Map<string, { readonly context: SecureContext; readonly bytes: number }>()
  readonly #build: Build
  readonly #maxBytes: number
  #bytes = 0

  constructor(build: Build, maxBytes: number) {
    this.#build = build
    this.#maxBytes = maxBytes
  }

  /** Valid until the next call. Called in the middle of a handshake, also by the addons, so it never throws. */
  get(pair: SharedKeyPair, authority: SharedAuthority | undefined): SecureContext {
    const key = pair.fingerprint + (authority?.fingerprint ?? '')
    let entry = this.#entries.get(key)
    if (entry === undefined) {
      const authorityBytes = authority?.certificates.length ?? 0
      // A huge CA bundle must not make a few certificates evict each other at every handshake.
      const bytes = Math.min(contextBytes + bytesPerPemByte * (pair.ocspStart + authorityBytes), this.#maxBytes / 16)
      this.#bytes += bytes
      this.#evict()
      entry = { context: this.#buildOrRefuse(pair, authority), bytes }
    }
    this.#entries.delete(key)
    this.#entries.set(key, entry)
    return entry.context
  }

  #evict(): void {
    for (const key of this.#entries.keys()) {
      if (this.#bytes <= this.#maxBytes) return
      this.#free(key)
    }
  }

  /** Frees the contexts of a key pair that was replaced or removed. */
  forget({ fingerprint }: SharedKeyPair): void {
    for (const key of this.#entries.keys()) if (key.startsWith(fingerprint)) this.#free(key)
  }

  #free(key: string): void {
    const { context, bytes } = this.#entries.get(key)!
    this.#entries.delete(key)
    this.#bytes -= bytes
    // The garbage collector does not see OpenSSL's memory, and would free it too late.
    const handle = context.context as { close(): void }
    handle.close()
  }

  #buildOrRefuse(pair: SharedKeyPair, authority: SharedAuthority | undefined): SecureContext {
    try {
      return this.#build(pair, authority)
    } catch {
      // Key pairs are tested when they are stored. One that still fails has no certificate and trusts no client.
      return createSecureContext({ ca: [] })
    }
  }
}

export class LazyCertificate implements ServerCertificate {
  readonly #cache: ContextCache
  readonly #pair: SharedKeyPair
  readonly #authority: SharedAuthority | undefined

  constructor(cache: ContextCache, pair: SharedKeyPair, authority: SharedAuthority | undefined) {
    this.#cache = cache
    this.#pair = pair
    this.#authority = authority
  }

  /** Includes the authority, because `node:tls` verifies the client with the selected context. */
  get context(): SecureContext {
    return this.#cache.get(this.#pair, this.#authority)
  }

  get keyPairContext(): SecureContext {
    return this.#cache.get(this.#pair, undefined)
  }

  get ocspResponse(): Buffer | undefined {
    return ocspResponseOf(this.#pair)
  }
}
