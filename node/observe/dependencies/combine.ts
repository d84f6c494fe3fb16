/** One record for a service that Haechi uses in several ways. Pure. */
import type { Contact } from './dependency.ts'

/** While one use fails, the successes of the others do not count. */
export function combineContacts(contacts: readonly Contact[]): Contact {
  const failing = contacts.filter(({ isFailing }) => isFailing)
  let lastSuccessEpochMs: number | undefined
  let lastFailure: Contact['lastFailure']
  for (const one of failing.length > 0 ? failing : contacts) {
    if ((one.lastSuccessEpochMs ?? 0) > (lastSuccessEpochMs ?? 0)) lastSuccessEpochMs = one.lastSuccessEpochMs
    if ((one.lastFailure?.atEpochMs ?? 0) > (lastFailure?.atEpochMs ?? 0)) lastFailure = one.lastFailure
  }
  return { lastSuccessEpochMs, lastFailure, isFailing: failing.length > 0 }
}
