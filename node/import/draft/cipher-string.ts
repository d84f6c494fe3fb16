/** Evaluates an OpenSSL cipher string (openssl-ciphers(1)) over the suites that Haechi supports. Pure. */
import { allCiphers } from '../../config/values/tls-policy.ts'

/** The keywords that select any supported suite. As in OpenSSL, an unknown word selects none. */
const keywords = new Map(
  Object.entries({
    'ALL DEFAULT HIGH': /./,
    'ECDH ECDHE EECDH kECDHE kEECDH': /^ECDHE/,
    'DH DHE EDH kDHE kEDH': /^DHE/,
    'RSA kRSA': /^AES/,
    aRSA: /^AES|-RSA-/,
    'ECDSA aECDSA': /ECDSA/,
    AES: /AES/,
    AES128: /AES128/,
    AES256: /AES256/,
    AESGCM: /GCM/,
    CHACHA20: /CHACHA20/,
    CBC: /\d-SHA/,
    'SHA SHA1': /SHA$/,
    SHA256: /\d-SHA256/,
    SHA384: /\d-SHA384/,
    SSLv3: /^(AES|DHE).*SHA$/,
    'TLSv1 TLSv1.0': /^ECDHE.*SHA$/,
    'TLSv1.2': /\d$/,
  }).flatMap(([words, pattern]) => words.split(' ').map((word) => [word, pattern] as const)),
)
const maxLength = 8192

/** The selected suites, in Haechi's order of preference. */
export function suitesOf(text: string): string[] {
  if (text.length > maxLength) return []
  const selected = new Set<string>()
  const banned = new Set<string>()
  for (const [, operator, term] of text.matchAll(/([!+@-]?)([^:,;\s@!]+)/g)) {
    const words = term!.split('+')
    for (const suite of allCiphers) {
      if (!words.every((word) => keywords.get(word)?.test(suite) ?? word === suite)) continue
      if (operator === '') selected.add(suite)
      else if (operator === '-') selected.delete(suite)
      else if (operator === '!') banned.add(suite)
    }
  }
  return allCiphers.filter((suite) => selected.has(suite) && !banned.has(suite))
}
