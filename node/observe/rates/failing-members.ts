/** Finds the members that fail live traffic, and describes how. Members without failures cost nothing. Pure. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { MemberCounters } from '../counters.ts'
import { MemberMap } from '../rows/member-map.ts'
import { increase } from '../rows/totals.ts'
import type { MemberView } from '../schemas.ts'

/** The moving sums cover about this many attempts, and at least about two reports. */
const windowAttempts = 30
const minPercent = 10
/** Three failures in quick succession, of which the first two have decayed a little. */
const minFailures = 2.5
/** A request is counted at its start and its failure at its end, so a member that fails all can be just below 100. */
const allPercent = 98
const forgetAfterMs = 30_000
/** Failures that only `serverErrorsTotal` counts: a gRPC error status in a 200, and the expiry of a deadline. */
const requestCauses: ReadonlySet<string> = new Set(['200', 'route-timeout', 'grpc-timeout'])
const certificateRejected = 'certificate-rejected'
const certificateUnverified = 'certificate-unverified'

interface Entry {
  readonly pool: string
  readonly member: string
  attempts: number
  failures: number
  /** The status or error code of the latest failure; empty if retries hid it. */
  cause: string
  failedMs: number
}

export class FailingMembers {
  readonly #entries = new MemberMap<Entry>()
  /** Ordered by `failedMs`. */
  readonly #byAge = new Set<Entry>()

  /** Adds what a member has done between two reports of one node. `nowMs` is monotonic. */
  add(row: MemberCounters, old: MemberCounters | undefined, nowMs: number): void {
    const { pool, member, lastError = '' } = row
    const connectFailures = increase(old?.connectFailuresTotal, row.connectFailuresTotal)
    const errors = increase(old?.errorsTotal, row.errorsTotal)
    const serverErrors = increase(old?.serverErrorsTotal, row.serverErrorsTotal ?? 0)
    const failures = Math.max(connectFailures + errors, requestCauses.has(lastError) ? serverErrors : 0)
    let entry = this.#entries.get(pool, member)
    if (entry !== undefined && old !== undefined && old.health !== 'up' && row.health === 'up') {
      // The member has returned to service, so its earlier failures no longer describe it.
      entry.attempts = entry.failures = 0
    }
    if (failures > 0) {
      entry ??= { pool, member, attempts: 0, failures: 0, cause: '', failedMs: 0 }
      entry.cause =
        connectFailures > errors + serverErrors ? 'member-connect-failed' : serverErrors > 0 ? lastError : ''
      if (2 * increase(old?.certificateRejectionsTotal, row.certificateRejectionsTotal ?? 0) >= failures)
        entry.cause = certificateRejected
      if (2 * increase(old?.unverifiedCertificatesTotal, row.unverifiedCertificatesTotal ?? 0) >= failures)
        entry.cause = certificateUnverified
      entry.failedMs = nowMs
      this.#entries.set(pool, member, entry)
      this.#byAge.delete(entry)
      this.#byAge.add(entry)
    }
    if (entry === undefined) return
    const attempts = increase(old?.requestsTotal, row.requestsTotal) + connectFailures
    const kept = Math.max(0.5, 1 - attempts / windowAttempts)
    entry.attempts = entry.attempts * kept + attempts
    entry.failures = entry.failures * kept + failures
  }

  /** Forgets the members whose failures have ended. @returns their pools */
  expire(nowMs: number): string[] {
    const pools: string[] = []
    for (const entry of this.#byAge) {
      if (nowMs - entry.failedMs < forgetAfterMs) break
      this.#byAge.delete(entry)
      this.#entries.delete(entry.pool, entry.member)
      pools.push(entry.pool)
    }
    return pools
  }

  failureOf(pool: string, member: string): MemberView['failure'] {
    const entry = this.#entries.get(pool, member)
    if (entry === undefined || entry.failures < minFailures) return undefined
    const exact = (100 * entry.failures) / entry.attempts
    if (exact < minPercent) return undefined
    const percent = exact >= allPercent ? 100 : Math.round(exact)
    return { percent, ...coded('text', describe(entry, percent)) }
  }
}

function describe({ member, cause }: Entry, percent: number): Message {
  const requests = percent === 100 ? alarmsMessages.allRequests() : alarmsMessages.someRequests({ percent })
  if (Number(cause) >= 500) return alarmsMessages.memberReturns({ member, status: cause, requests })
  if (cause === certificateRejected) return alarmsMessages.clientCertificateRejected({ member, requests })
  if (cause === certificateUnverified) return alarmsMessages.certificateUnverified({ member, requests })
  if (cause === '') return alarmsMessages.memberFails({ member, requests })
  return alarmsMessages.memberFailsWith({ member, requests, cause: cause === '200' ? 'grpc-status' : cause })
}
