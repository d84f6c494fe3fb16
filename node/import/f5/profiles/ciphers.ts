/** The versions and ciphers of an SSL profile as `tls.profile` and `tls.ciphers`. Pure. */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import { importsMessages } from '../../../../messages/en/imports.ts'
import { suitesOf } from '../../draft/cipher-string.ts'
import type { Part } from '../../draft/draft.ts'
import { policyFields } from '../../draft/tls-policy.ts'
import type { Context } from '../file/context.ts'
import type { Properties } from '../file/properties.ts'

/** BIG-IP's spellings that differ from OpenSSL's. */
const spellings: readonly (readonly [RegExp, string])[] = [
  // These exclude a version, not the suites that it introduced.
  [/[!-](D?TLSV|SSLV)[\d_]+/g, ''],
  [/TLSV[\d_]+|NATIVE/g, 'ALL'],
  [/ECDHE_ECDSA/g, 'ECDSA'],
  [/\bAES(?![\w-])/g, 'CBC'],
  [/AES-GCM/g, 'AESGCM'],
  [/-CBC-/g, '-'],
  [/POLY1305-SHA256/g, 'POLY1305'],
  [/(?<!\w-)CHACHA20-POLY1305/g, 'CHACHA20'],
]

/** The lowest version, as a minor number. TLS 1.0 and 1.1 are imported only where the profile allows nothing newer. */
export function minVersionOf(profile: Properties): number {
  const options = profile.list('options')
  if (!options.includes('no-tlsv1.2')) return 2
  return options.includes('no-tlsv1.3') ? 0 : 3
}

/** @param profiles the first one decides */
export function tlsPolicyOf(side: 'listener' | 'pool', profiles: readonly Properties[], context: Context): Part {
  const minVersion = minVersionOf(profiles[0]!)
  if (minVersion < 2) context.note('differs', profiles[0]!.at('options'), importsMessages.insecureTls())
  for (const profile of minVersion < 3 ? profiles : [])
    context.note('differs', profile.entry('ciphers') ?? profile.at('cipher-group'), bigipMessages.ciphers())
  const written = profiles[0]!.value('ciphers')?.toUpperCase() ?? 'DEFAULT'
  const text = spellings.reduce((result, [from, to]) => result.replace(from, to), written)
  return policyFields(side, minVersion, written === 'DEFAULT' ? [] : suitesOf(text))
}
