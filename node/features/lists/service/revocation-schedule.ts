/** When a CA publishes its next revocation list, when to download it, and when it is late. */
import { graceMsOf, type RevocationList } from '../../../base/x509/crl.ts'
import type { Deadline } from '../../../observe/dependencies/dependency.ts'

export type Period = Pick<RevocationList, 'thisUpdateEpochMs' | 'nextUpdateEpochMs' | 'nextPublishEpochMs'>

/** How long before the end of a list the CA issued its successor, for the last two lists. */
export type Leads = readonly number[]

/** Two leads that differ by more are no schedule: a revocation has caused one of the lists. */
const sameLeadMs = 5 * 60_000
/** A shorter overlap gives nobody time to act on a warning, and a CA's own timer varies by a good part of it. */
const minLeadMs = 3_600_000
/** The time that a CA gets to put a list on its server. */
const publishMs = 30_000
/** Most CAs have published by then, so one download at this time before the end needs no grace period. */
const lastCallMs = 120_000
/** While clients are about to be refused, or are. */
const maxOverdueWaitMs = 300_000

export function leadsAfter(leads: Leads, previous: Period, next: Period): Leads {
  if (previous.nextUpdateEpochMs === undefined) return []
  return [...leads.slice(-1), previous.nextUpdateEpochMs - next.thisUpdateEpochMs]
}

/** The time that the list announces, or that follows from the CA's habit. Without either, it is the list's end. */
function publicationOf(list: Period, leads: Leads): { readonly epochMs: number; readonly isGuess: boolean } {
  const { thisUpdateEpochMs: start, nextUpdateEpochMs: end = Infinity, nextPublishEpochMs: announced } = list
  if (announced !== undefined && announced > start && announced <= end) return { epochMs: announced, isGuess: false }
  const leadMs = Math.min(...leads)
  const isHabit = leads.length === 2 && Math.max(...leads) - leadMs <= sameLeadMs && leadMs >= minLeadMs
  // A CA that issues a list for each revocation has long leads, but none when nothing is revoked.
  return isHabit
    ? { epochMs: end - Math.min(leadMs, (end - start) / 10), isGuess: true }
    : { epochMs: end, isGuess: false }
}

/** It ends when clients are refused. */
export function deadlineOf(list: Period, leads: Leads): Deadline {
  const { thisUpdateEpochMs: startEpochMs, nextUpdateEpochMs = Infinity } = list
  const { epochMs, isGuess } = publicationOf(list, leads)
  const graceMs = graceMsOf(list)
  const deadline = { startEpochMs, endEpochMs: nextUpdateEpochMs + graceMs, renewalDueEpochMs: epochMs }
  return isGuess ? { ...deadline, criticalEpochMs: nextUpdateEpochMs + graceMs / 4 } : deadline
}

/** The time from a download until the next one that this list calls for. It doubles while the CA is late. */
export function nextDownloadInMs(list: Period, leads: Leads, downloadedEpochMs: number): number {
  const { nextUpdateEpochMs: end = Infinity } = list
  const graceMs = graceMsOf(list)
  const slackMs = Math.min(publishMs, graceMs / 8)
  const after = (epochMs: number): number =>
    downloadedEpochMs < epochMs + slackMs ? epochMs + slackMs - downloadedEpochMs : downloadedEpochMs - epochMs
  if (downloadedEpochMs >= end) return Math.min(after(end), maxOverdueWaitMs)
  const untilLastCallMs = end - Math.min(lastCallMs, graceMs) - downloadedEpochMs
  return Math.min(
    after(publicationOf(list, leads).epochMs),
    after(end),
    untilLastCallMs > 0 ? untilLastCallMs : Infinity,
  )
}
