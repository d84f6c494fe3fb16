/** What one node's status report says about each pool, kept up to date from the rows that changed. Pure. */
import type { ConcurrencyCounters, MemberCounters, PoolCircuit, ServiceCounters } from '../counters.ts'
import type { PoolLatency } from '../traffic/latency.ts'
import type { NodeReport } from '../report.ts'
import { diffRows, isSameData } from '../rows/diff.ts'
import { MemberMap } from '../rows/member-map.ts'

export class ReportIndex {
  readonly members = new MemberMap<MemberCounters>()
  readonly services = { pool: new Map<string, ServiceCounters>(), listener: new Map<string, ServiceCounters>() }
  readonly circuits = new Map<string, PoolCircuit>()
  readonly limits = new Map<string, ConcurrencyCounters>()
  readonly latencies = new Map<string, PoolLatency>()
  #report: NodeReport | undefined

  /**
   * Calls `onChanged` with the pool of each row that differs from the previous report.
   * @param preferred another node's index. For the members that it has, only changes of load and health count here.
   */
  update(report: NodeReport, onChanged: (pool: string, isMember?: boolean) => void, preferred?: ReportIndex): void {
    const before = this.#report
    if (report === before) return
    this.#report = report
    diffRows(
      before?.members ?? [],
      report.members,
      (row, old) => {
        this.members.set(row.pool, row.member, row)
        if (
          row.active !== old?.active ||
          row.health !== old.health ||
          preferred?.members.get(row.pool, row.member) === undefined
        )
          onChanged(row.pool, true)
      },
      (row) => (this.members.delete(row.pool, row.member), onChanged(row.pool, true)),
    )
    // A newer version may report other kinds.
    diffRows(
      before?.services ?? [],
      report.services ?? [],
      (row) => (this.services[row.kind]?.set(row.name, row), onChanged(row.name)),
      (row) => (this.services[row.kind]?.delete(row.name), onChanged(row.name)),
    )
    const follow = <Item extends { readonly pool: string }>(
      byPool: Map<string, Item>,
      old: readonly Item[] = [],
      rows: readonly Item[] = [],
    ): void =>
      diffRows(
        old,
        rows,
        (row, previous) => {
          if (isSameData(row, previous)) return
          byPool.set(row.pool, row)
          onChanged(row.pool)
        },
        (row) => (byPool.delete(row.pool), onChanged(row.pool)),
      )
    follow(this.circuits, before?.circuits, report.circuits)
    follow(this.limits, before?.concurrencyLimits, report.concurrencyLimits)
    follow(this.latencies, before?.latencies, report.latencies)
  }
}
