/** Which settings of the identity provider are in force, so that nobody replaces what he has not seen. Pure. */
import { sha256Hex } from '../config/values/sha256.ts'
import type { StoredProvider } from './types.ts'

/** Of what they are and not of when they were set: it is the same on a node that has them from an older snapshot. 32 hexadecimal digits, or `none`. */
export function providerVersion(provider: StoredProvider | undefined): string {
  if (provider === undefined) return 'none'
  const settings = new TextEncoder().encode(`${provider.settings}\n`)
  const bytes = new Uint8Array(settings.length + provider.sealedSecret.length)
  bytes.set(settings)
  bytes.set(provider.sealedSecret, settings.length)
  return sha256Hex(bytes).slice(0, 32)
}
