/** What a node tells the others about its use of connection limits. */
import type { PoolPlan } from '../../traffic/proxy/route/table.ts'
import { memberQueue, type Shared } from '../../traffic/proxy/shared/memory.ts'
import { maxReportedSources, type SourceCount } from '../../traffic/proxy/shared/other-nodes.ts'

/** `member` is empty for the limit of the pool itself. `isAwaited`: a queued request could use a slot. */
export type SlotCount = readonly [pool: string, member: string, active: number, isAwaited: boolean]

/** It replaces the node's previous report. Limits that are not in use are left out. */
export interface Report {
  readonly slots: readonly SlotCount[]
  readonly sources: readonly SourceCount[]
}

/** With the sources, a report must fit into a gossip message. */
const maxSlotBytes = 160 * 1024
const rowBytes = 12

/** @param pools those with a limit */
export function slotCounts(
  shared: Pick<Shared, 'active' | 'poolActive' | 'waiting' | 'hasWaiters'>,
  pools: readonly PoolPlan[],
): SlotCount[] {
  const rows: SlotCount[] = []
  let bytes = 0
  const add = (row: SlotCount): void => {
    if ((row[2] > 0 || row[3]) && (bytes += row[0].length + row[1].length + rowBytes) <= maxSlotBytes) rows.push(row)
  }
  for (const { name, slot, maxConnections, members } of pools) {
    const active = shared.poolActive(slot)
    const isAwaited = shared.waiting(slot) > 0
    if (active === 0 && !isAwaited) continue
    if (maxConnections > 0) add([name, '', active, isAwaited])
    for (const member of members) {
      if (member.maxConnections === 0) continue
      const hasWaiters = isAwaited && (shared.hasWaiters(slot) || shared.hasWaiters(memberQueue(member.slot)))
      add([name, member.name, shared.active(member.slot), hasWaiters])
    }
  }
  return rows
}

const isCount = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0 && Number(value) < 2 ** 24
const isSlotCount = (row: unknown): boolean =>
  Array.isArray(row) && typeof row[0] === 'string' && typeof row[1] === 'string' && isCount(row[2])
const isSourceCount = (row: unknown): boolean =>
  Array.isArray(row) && Number.isInteger(row[0]) && Number.isInteger(row[1]) && isCount(row[2])

/** A report may come from another version. */
export function isReport(value: unknown): value is Report {
  const { slots, sources } = (value ?? {}) as Partial<Record<keyof Report, unknown>>
  if (!Array.isArray(slots) || !Array.isArray(sources) || sources.length > maxReportedSources) return false
  return slots.every(isSlotCount) && sources.every(isSourceCount)
}
