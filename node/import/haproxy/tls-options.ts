/** The TLS version and cipher options of one `bind` or `server` line. Pure. */
import { haproxyMessages } from '../../../messages/en/haproxy.ts'
import { importsMessages } from '../../../messages/en/imports.ts'
import { suitesOf } from '../draft/cipher-string.ts'
import type { Draft, Part } from '../draft/draft.ts'
import { minorVersionOf, policyFields } from '../draft/tls-policy.ts'
import type { Line } from './lines.ts'

/** A global cipher string applies to every server, and is evaluated once. */
const evaluated = new WeakMap<Line, { readonly text: string; readonly suites: readonly string[] }>()

export class TlsOptions {
  #minVersion: number | undefined
  #maxVersion = 3
  #excludesTls12 = false
  #suites: readonly string[] = []

  /** Consumes an option. @returns false if it is of another kind */
  take(option: string, value: () => string, line: Line, draft: Draft): boolean {
    const isForced = /^force-(sslv3|tlsv1[0-3])$/.test(option)
    if (isForced || option === 'ssl-min-ver' || option === 'ssl-max-ver') {
      const name = isForced ? option.slice('force-'.length) : value()
      if (!/^(sslv3|tlsv1\.?[0-3])$/i.test(name)) return false
      const version = minorVersionOf(name)
      if (option !== 'ssl-max-ver') this.#minVersion = version
      if (option !== 'ssl-min-ver') this.#maxVersion = version
      if (version < 2) draft.note('differs', line, importsMessages.insecureTls())
      else if (version === 2 && option !== 'ssl-min-ver') draft.note('differs', line, importsMessages.tlsVersions())
    } else if (option === 'no-tlsv12') this.#excludesTls12 = true
    else if (option === 'no-tlsv13') draft.note('differs', line, importsMessages.tlsVersions())
    else if (option === 'ciphers') {
      const text = value()
      if (evaluated.get(line)?.text !== text) evaluated.set(line, { text, suites: suitesOf(text) })
      this.#suites = evaluated.get(line)!.suites
      if (this.#suites.length === 0) draft.note('differs', line, importsMessages.noKnownCiphers())
    } else if (/^(ciphersuites|curves|ecdhe|sigalgs)$/.test(option)) {
      noteFixedAlgorithms(value(), line, draft)
    } else return /^no-(sslv3|tlsv1[01])$/.test(option)
    return true
  }

  /** Fields of `tls`. HAProxy ignores `no-tlsv12` beside an explicit version. */
  fields(side: 'listener' | 'pool'): Part {
    const minVersion = this.#minVersion ?? Math.min(this.#maxVersion, this.#excludesTls12 ? 3 : 2)
    return policyFields(side, minVersion, this.#suites)
  }
}

/** No client fails if the list has only the three TLS 1.3 suites that Haechi offers, as Debian's file does. */
export function noteFixedAlgorithms(list: string, line: Line, draft: Draft): void {
  const isOffered = /^(TLS_(AES_\d+_GCM|CHACHA20_POLY1305)_SHA\d+:?)+$/.test(list)
  draft.note(isOffered ? 'needless' : 'differs', line, haproxyMessages.ciphers())
}
