/**
 * Computes the desired node of each VIP group. The leader recomputes it after every change. It is only a target:
 * consensus guarantees that a VIP never has two holders (`../../../consensus/core/claims.ts`).
 */
import type { NodeId } from '../../../consensus/core/types.ts'
import type { DesiredPlacement } from '../../base/ipc/link.ts'
import type { ComparedGroup } from '../../base/ipc/measurements.ts'

/** The group of all VIPs that have no other. It stays with the leader. */
export const defaultGroup = 'default'

export interface Candidate {
  readonly id: NodeId
  /** For how long the node has been healthy. Negative if its health is unknown. */
  readonly healthyMs: number
}

export interface Situation {
  readonly groups: readonly DesiredPlacement[]
  /** Balance the groups that have no preferred node, instead of placing them on the leader. */
  readonly spread: boolean
  readonly leader: NodeId
  /** The nodes that can hold VIPs now. */
  readonly candidates: readonly Candidate[]
  /** By group. A group that has not been compared yet may go to any candidate. */
  readonly compared: ReadonlyMap<string, Pick<ComparedGroup, 'holder' | 'eligible' | 'standbys'>>
  /** Where each group was placed last. */
  readonly placed: ReadonlyMap<string, NodeId>
  /** An operator's manual placements, which override preferences and balancing. */
  readonly pinned: ReadonlyMap<string, NodeId>
  /** The groups that had to leave a node and have not returned, each with that node (`nextDisplaced`). */
  readonly displaced: ReadonlyMap<string, NodeId>
}

/** Balancing moves groups only to a node that has been healthy for this long. */
export const balanceDelayMs = 30_000

/** The candidates that the comparison allows for a group; failing those, its current node, or the best standby. */
function candidatesFor({ candidates, compared, placed }: Situation, group: string): readonly Candidate[] {
  const verdict = compared.get(group)
  if (verdict === undefined) return candidates
  const current = placed.get(group)
  // The group may have moved since it was compared.
  const eligible = verdict.holder === current ? verdict.eligible : [...verdict.eligible, current]
  for (const ids of [eligible, [current], ...verdict.standbys.map(({ id }) => [id])]) {
    const found = candidates.filter(({ id }) => ids.includes(id))
    if (found.length > 0) return found
  }
  return candidates
}

/** Returns each group's node. Without any candidate, a group keeps its previous node or is omitted. */
export function place(situation: Situation): Map<string, NodeId> {
  const { groups, placed } = situation
  const result = new Map<string, NodeId>()
  const load = (id: NodeId) => [...result.values()].filter((node) => node === id).length
  const leastLoaded = (candidates: readonly Candidate[]) =>
    candidates.toSorted((a, b) => load(a.id) - load(b.id) || (a.id < b.id ? -1 : 1))[0]?.id
  const balanced: DesiredPlacement[] = []

  // First place the groups that have a target or can stay. Then distribute the rest.
  const unplaced: DesiredPlacement[] = []
  for (const group of groups) {
    const candidates = candidatesFor(situation, group.name)
    const find = (id: NodeId | undefined) => candidates.find((candidate) => candidate.id === id)
    const now = find(placed.get(group.name))
    const pinned = situation.candidates.find(({ id }) => id === situation.pinned.get(group.name))
    const preferred = find(group.preferred)
    const isBalanced = group.preferred === '' && situation.spread && group.name !== defaultGroup
    const leader = group.preferred === '' && !isBalanced ? find(situation.leader) : undefined
    const moves =
      preferred !== undefined && (now === undefined || (group.preempt && preferred.healthyMs >= group.preemptDelayMs))
    const next = pinned ?? (moves ? preferred : undefined) ?? leader ?? now
    if (next === undefined) unplaced.push(group)
    else result.set(group.name, next.id)
    if (isBalanced && pinned === undefined) balanced.push(group)
  }
  for (const { name } of unplaced) {
    const candidates = candidatesFor(situation, name)
    const leader = situation.spread ? undefined : candidates.find(({ id }) => id === situation.leader)
    const next = leader?.id ?? leastLoaded(candidates) ?? placed.get(name)
    if (next !== undefined) result.set(name, next)
  }

  // Each move makes the load more even, so this ends.
  for (let hasMoved = balanced.length > 0; hasMoved;) hasMoved = balance(situation, balanced, result)
  return result
}

/** Moves groups from busier nodes to the node with the fewest, unless that has only just recovered. True if any moved. */
function balance(situation: Situation, balanced: readonly DesiredPlacement[], result: Map<string, NodeId>): boolean {
  const { groups, candidates } = situation
  const before = new Map(result)
  const displaced = nextDisplaced(situation, result)
  const load = (id: NodeId): number => [...result.values()].filter((node) => node === id).length
  const targetsOf = (name: string): NodeId[] =>
    candidatesFor(situation, name)
      .filter(({ id, healthyMs }) => healthyMs >= balanceDelayMs && load(result.get(name) ?? '') >= load(id) + 2)
      .map(({ id }) => id)
  for (const { name } of balanced) {
    const origin = displaced.get(name)
    if (origin !== undefined && targetsOf(name).includes(origin)) result.set(name, origin)
  }

  // A displaced group may still be held down. Its place stays free, so that no group that never failed moves instead.
  const returning = new Map(
    groups.flatMap((group): [string, NodeId][] => {
      const origin = candidates.find(({ id }) => id === displaced.get(group.name))?.id
      const returns = balanced.includes(group) || (group.preempt && group.preferred === origin)
      return origin !== undefined && returns ? [[group.name, origin]] : []
    }),
  )
  const futureLoad = (id: NodeId): number =>
    [...result].filter(([name, node]) => (returning.get(name) ?? node) === id).length
  // Groups whose node is still out go first: they have been moved before.
  for (const { name } of balanced.toSorted((a, b) => Number(displaced.has(b.name)) - Number(displaced.has(a.name)))) {
    const [to] = targetsOf(name)
      .filter((id) => futureLoad(result.get(name)!) >= futureLoad(id) + 2)
      .toSorted((a, b) => load(a) - load(b))
    if (to !== undefined) result.set(name, to)
  }
  return balanced.some(({ name }) => result.get(name) !== before.get(name))
}

/** `Situation.displaced` after the groups have moved to `next`. */
export function nextDisplaced(situation: Situation, next: ReadonlyMap<string, NodeId>): Map<string, NodeId> {
  const displaced = new Map<string, NodeId>()
  for (const [name, to] of next) {
    const from = situation.placed.get(name) ?? to
    const hadToLeave = from !== to && !candidatesFor(situation, name).some(({ id }) => id === from)
    const origin = situation.displaced.get(name) ?? (hadToLeave ? from : to)
    if (origin !== to && !situation.pinned.has(name)) displaced.set(name, origin)
  }
  return displaced
}
