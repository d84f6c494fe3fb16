/** Finds the configured members whose discovered addresses all fail on this node. Pure: time is an argument. */
import { configuredNameOf } from '../../config/values/host-name.ts'
import type { MemberCounters } from '../../observe/counters.ts'

export type MemberRow = Pick<MemberCounters, 'pool' | 'member' | 'health' | 'requestsTotal' | 'connectFailuresTotal'>

interface Seen {
  readonly row: MemberRow
  /** When connections last failed; -Infinity if one has succeeded since. */
  readonly failedMs: number
}

/** Without a health check, only clients reveal a failure. On a quiet site, theirs must last until the next one comes. */
const connectFailureMs = 60_000

export class FailingMembers {
  /** By `pool/member`. Undefined until the first update, whose totals may be old. */
  #seen: ReadonlyMap<string, Seen> | undefined

  /**
   * Returns `pool/member` of each member that is down, ejected or unreachable, such as `shop/app@10.0.0.7`.
   * `shop/app` is among them if all its addresses in service are.
   * @param rows all members of the pools that have had a failure
   */
  update(rows: Iterable<MemberRow>, nowMs: number): ReadonlySet<string> {
    const seen = new Map<string, Seen>()
    const failsAll = new Map<string, boolean>()
    for (const row of rows) {
      const { pool, member, health } = row
      const failedMs = this.#failedMs(row, nowMs)
      seen.set(`${pool}/${member}`, { row, failedMs })
      if (health === 'draining' || health === 'disabled') continue
      const key = `${pool}/${configuredNameOf(member)}`
      const fails = health === 'down' || health === 'ejected' || nowMs - failedMs < connectFailureMs
      failsAll.set(`${pool}/${member}`, fails)
      failsAll.set(key, fails && failsAll.get(key) !== false)
    }
    this.#seen = seen
    return new Set([...failsAll].flatMap(([key, fails]) => (fails ? key : [])))
  }

  #failedMs(row: MemberRow, nowMs: number): number {
    if (this.#seen === undefined) return -Infinity
    const before = this.#seen.get(`${row.pool}/${row.member}`)
    if (before === undefined) return row.connectFailuresTotal > 0 ? nowMs : -Infinity
    const failures = row.connectFailuresTotal - before.row.connectFailuresTotal
    // A refused UDP session counts as a request too.
    if (row.requestsTotal - before.row.requestsTotal > failures) return -Infinity
    return failures > 0 ? nowMs : before.failedMs
  }
}
