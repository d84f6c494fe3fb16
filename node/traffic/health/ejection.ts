/**
 * Outlier ejection: members that fail live traffic get none for a time. Decides which and for how long; the workers
 * count `consecutive failures`, and probes continue meanwhile. Pure.
 */

export interface EjectionPolicy {
  /** Consecutive failures that eject a member. */
  readonly failures: number
  /** The clients that those failures must come from. Above 1, a member is also compared with the others. */
  readonly minimumClients?: number
  /** The first ejection; the n-th in a row takes n times as long, at most `maxEjectionMs`. Milliseconds. */
  readonly ejectionMs: number
  readonly maxEjectionMs: number
  /** Largest share of the candidates that may be ejected at once, percent. */
  readonly maxEjected: number
}

/** The ejection state of one member. */
export interface Ejection {
  /** 0: it is not ejected. */
  readonly untilMs: number
  /** The number of recent ejections. It drops by one for each ejection time that passes without another. */
  readonly times: number
  /** When the member was last ejected or released, or `times` last dropped. */
  readonly changedMs: number
}
export const neverEjected: Ejection = { untilMs: 0, times: 0, changedMs: 0 }

/** Ejection by error rate, in addition to consecutive failures. */
export interface ErrorRate {
  /** The percentage of failed requests that ejects a member. */
  readonly share: number
  readonly windowMs: number
  /** The error rate is ignored with fewer requests in the window. */
  readonly minimumRequests: number
}

/** Whether the error rate is high enough for an ejection. */
export function failsTooOften(requests: number, failures: number, { share, minimumRequests }: ErrorRate): boolean {
  return requests >= minimumRequests && failures * 100 >= share * requests
}

export interface EjectionInput {
  /** It would get traffic: enabled, with a weight, and not down by the active check. */
  readonly candidate: boolean
  /** Failures in a row now. */
  readonly failures: number
  /** The number of clients that got those failures. */
  readonly clients?: number
  /** Where members are compared: how many of those failures it had while others succeeded (`comparison.ts`). */
  readonly ownFailures?: number
  /** Its error rate is too high. */
  readonly failing?: boolean
  /** A health check has shown that the cause of its ejection is gone. */
  readonly hasRecovered?: boolean
}

/**
 * The ejections after one evaluation of the pool. At most the allowed share of candidates is ejected (one always may
 * be, of two or more), and never all: when others go down, those whose ejection ends first return.
 * @param before per member
 * @param nowMs > 0, monotonic
 */
export function ejectMembers(
  before: readonly Ejection[],
  members: readonly EjectionInput[],
  policy: EjectionPolicy,
  nowMs: number,
): Ejection[] {
  const after = before.map((one, at) => {
    // A member that is down or disabled is released: its health check or the operator decides when it returns.
    if (one.untilMs > 0 && (!members[at]!.candidate || members[at]!.hasRecovered === true || nowMs >= one.untilMs))
      return { ...one, untilMs: 0, changedMs: nowMs }
    if (one.untilMs === 0 && one.times > 0 && nowMs - one.changedMs >= policy.ejectionMs)
      return { ...one, times: one.times - 1, changedMs: nowMs }
    return one
  })
  const candidates = members.filter((member) => member.candidate).length
  const { minimumClients = 1 } = policy
  const hasFailed = ({ failures, clients = 1 }: EjectionInput): boolean =>
    failures >= policy.failures && clients >= minimumClients
  const serving = members.filter(({ candidate }, at) => candidate && after[at]!.untilMs === 0)
  const failsAlone = (member: EjectionInput): boolean =>
    hasFailed(member) && (member.ownFailures ?? member.failures) >= policy.failures
  // When all the others fail too, an ejected member may be the last good one.
  const allowed =
    candidates < 2 || (minimumClients > 1 && serving.every(hasFailed))
      ? 0
      : Math.min(candidates - 1, Math.max(1, Math.floor((candidates * policy.maxEjected) / 100)))
  const ejected = [...after.keys()]
    .filter((at) => after[at]!.untilMs > 0)
    .toSorted((a, b) => after[a]!.untilMs - after[b]!.untilMs || a - b)
  let count = ejected.length
  for (const at of ejected) {
    if (count <= allowed) break
    after[at] = { ...after[at]!, untilMs: 0, changedMs: nowMs }
    count--
  }
  // Eject the worst first. A member released in this evaluation is not ejected again.
  const failing = [...members.keys()]
    .filter(
      (at) =>
        members[at]!.candidate &&
        (failsAlone(members[at]!) || members[at]!.failing === true) &&
        after[at]!.untilMs === 0 &&
        before[at]!.untilMs === 0,
    )
    .toSorted((a, b) => members[b]!.failures - members[a]!.failures || a - b)
  for (const at of failing) {
    if (count >= allowed) break
    const times = after[at]!.times + 1
    after[at] = { untilMs: nowMs + Math.min(policy.maxEjectionMs, policy.ejectionMs * times), times, changedMs: nowMs }
    count++
  }
  return after
}
