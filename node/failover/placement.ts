/**
 * Which node each group of VIPs should be with. Only a desired placement: that a VIP never has two holders is consensus's matter
 * (`../../consensus/core/claims.ts`). The leader decides it anew whenever something changes. Pure.
 */
import type { NodeId } from '../../consensus/core/types.ts'
import type { DesiredPlacement } from '../ipc/link.ts'

/** VIPs without a group are in this one. It is with the leader, like the VIPs of a cluster without groups. */
export const defaultGroup = 'default'

export interface Candidate {
  readonly id: NodeId
  /** 0 for a node that is well; a node gets something only if there is none with a lower grade. */
  readonly grade: number
  /** For how long it has been well, as far as is known; negative: it is not known whether it is. */
  readonly wellMs: number
}

export interface Situation {
  readonly groups: readonly DesiredPlacement[]
  /** Groups without a preferred node are balanced, not with the leader. */
  readonly spread: boolean
  readonly leader: NodeId
  /** Those that can hold VIPs now. */
  readonly candidates: readonly Candidate[]
  /** Where each group was placed last. */
  readonly placed: ReadonlyMap<string, NodeId>
  /** Where an operator wants it, in spite of everything else that is wished. */
  readonly pinned: ReadonlyMap<string, NodeId>
}

/** Groups are balanced again when a node has been well for this long. */
export const balanceDelayMs = 30_000

/** Every group's node. A group that nobody can hold stays where it is, or is left out. */
export function place(situation: Situation): Map<string, NodeId> {
  const { groups, placed } = situation
  const best = Math.min(...situation.candidates.map(({ grade }) => grade))
  const candidates = situation.candidates.filter(({ grade }) => grade === best)
  const find = (id: NodeId | undefined) => candidates.find((candidate) => candidate.id === id)
  const result = new Map<string, NodeId>()
  const load = (id: NodeId) => [...result.values()].filter((node) => node === id).length
  const leastLoaded = () => candidates.toSorted((a, b) => load(a.id) - load(b.id) || (a.id < b.id ? -1 : 1))[0]?.id
  const balanced: DesiredPlacement[] = []

  // First what is well where it is, or belongs somewhere: the rest is spread around that.
  const homeless: DesiredPlacement[] = []
  for (const group of groups) {
    const now = find(placed.get(group.name))
    const pinned = find(situation.pinned.get(group.name))
    const preferred = find(group.preferred)
    const isBalanced = group.preferred === '' && situation.spread && group.name !== defaultGroup
    const leader = group.preferred === '' && !isBalanced ? find(situation.leader) : undefined
    const moves =
      preferred !== undefined && (now === undefined || (group.preempt && preferred.wellMs >= group.preemptDelayMs))
    const next = pinned ?? (moves ? preferred : undefined) ?? leader ?? now
    if (next === undefined) homeless.push(group)
    else result.set(group.name, next.id)
    if (isBalanced && pinned === undefined) balanced.push(group)
  }
  for (const { name } of homeless) {
    const next = (situation.spread ? undefined : find(situation.leader)?.id) ?? leastLoaded() ?? placed.get(name)
    if (next !== undefined) result.set(name, next)
  }

  // One that has much gives to one that has little, but not to one that has only just come back.
  for (const { name } of balanced) {
    const from = result.get(name)
    const to = candidates
      .filter(({ wellMs }) => wellMs >= balanceDelayMs)
      .toSorted((a, b) => load(a.id) - load(b.id))[0]
    if (from !== undefined && to !== undefined && load(from) >= load(to.id) + 2) result.set(name, to.id)
  }
  return result
}
