/** The TLS versions and cipher suites of another product as `tls.profile` and `tls.ciphers`. Pure. */
import { allCiphers, compatibleCiphers } from '../../config/values/tls-policy.ts'
import type { Part } from './draft.ts'

/** The minor number of a version, such as 2 for `TLSv1.2` or `tlsv12`. SSL counts as TLS 1.0. */
export const minorVersionOf = (name: string): number => Number(/^tlsv1[._]?([1-3])$/i.exec(name)?.[1] ?? 0)

/**
 * @param minVersion as `minorVersionOf`
 * @param suites empty: the default. Towards members, the other products offer all suites unless they are restricted.
 */
export function policyFields(side: 'listener' | 'pool', minVersion: number, suites: readonly string[]): Part {
  if (minVersion >= 3) return { profile: 'modern' }
  const hasAll = suites.length === 0 ? side === 'pool' || minVersion < 2 : suites.length === allCiphers.length
  if (minVersion < 2) return { profile: 'insecure', ...(!hasAll && { ciphers: [...suites] }) }
  if (hasAll) return { profile: 'legacy' }
  return suites.length === 0 || suites.join() === compatibleCiphers.join() ? {} : { ciphers: [...suites] }
}
