/** How long an advantage must last, and how long a node that lost its VIPs waits for them. Pure. */
import { backoff } from '../../../libc/backoff.ts'
import { faultKinds, weightOf, type Fault, type FaultKind } from '../../base/ipc/measurements.ts'

/** Time for the other node to notice and report the same fault. For other kinds, their source has waited already. */
const holdMs: Readonly<Partial<Record<FaultKind, number>>> = {
  vip: 200,
  gateway: 700,
  tracked: 700,
  workers: 1500,
  loss: 4000,
  listener: 1500,
  unspecified: 500,
}
/** Nodes notice the end of a shared fault, and apply a configuration, at most this far apart. */
const skewMs = 3000
const minHoldDownMs = 30_000
const maxHoldDownMs = 300_000
/** After a network fault, the preemption delay is multiplied by this, because ports tend to fail again. */
const holdDownFactor = 10
/** A node may lose its VIPs to one kind of fault this often before moves back to it are delayed. */
const freeDisplacements = 2
/** Clients do not reach a node with one of these. */
const outageKinds: readonly FaultKind[] = ['vip', 'gateway', 'network', 'move']
const networkKinds: readonly FaultKind[] = [...outageKinds, 'tracked', 'loss']

/** The history of one node in one scope. */
export interface History {
  /** For each kind of fault: the affected objects, and when their number last rose and fell. */
  readonly kinds: ReadonlyMap<FaultKind, { readonly count: number; readonly roseMs: number; readonly fellMs: number }>
  /** When another node was last better. */
  readonly behindMs: number
  readonly isBehind: boolean
  /** The fault to which it last lost its VIPs, how often in a row, and whether it has recovered and failed since. */
  readonly displaced:
    | { readonly kind: FaultKind; readonly atMs: number; readonly count: number; readonly relapsed: boolean }
    | undefined
}

/** `displacedBy`: the fault because of which the node has just lost the VIPs. */
export function nextHistory(
  before: History | undefined,
  now: { faults: readonly Fault[]; scope: string; isBehind: boolean; displacedBy: FaultKind | undefined },
  nowMs: number,
): History {
  const kinds = faultKinds.map((kind) => {
    const count = now.faults.reduce((sum, fault) => sum + (fault.kind === kind ? weightOf(fault, now.scope) : 0), 0)
    const old = before?.kinds.get(kind) ?? { count: 0, roseMs: -Infinity, fellMs: -Infinity }
    return [
      kind,
      count === old.count ? old : { ...old, count, [count > old.count ? 'roseMs' : 'fellMs']: nowMs },
    ] as const
  })
  const behindMs = before?.behindMs ?? -Infinity
  let displaced = nowMs - behindMs < maxHoldDownMs ? before?.displaced : undefined
  // One recovery clears several faults, and not at the same instant.
  if (displaced && now.isBehind && !before!.isBehind && nowMs - behindMs > skewMs)
    displaced = { ...displaced, relapsed: true }
  if (now.displacedBy !== undefined && now.displacedBy !== 'leaving') {
    const count = displaced?.kind === now.displacedBy ? displaced.count + 1 : 1
    displaced = { kind: now.displacedBy, atMs: nowMs, count, relapsed: displaced !== undefined }
  }
  return { kinds: new Map(kinds), behindMs: now.isBehind ? nowMs : behindMs, isBehind: now.isBehind, displaced }
}

/** Whether a node has recovered too recently to get VIPs that another node serves as well. */
export function isHeldDown({ behindMs, displaced }: History, preemptDelayMs: number, nowMs: number): boolean {
  let waitMs = 0
  if (displaced?.relapsed === true) waitMs = maxHoldDownMs
  else if (displaced !== undefined && networkKinds.includes(displaced.kind))
    waitMs = Math.min(Math.max(holdDownFactor * preemptDelayMs, minHoldDownMs), maxHoldDownMs)
  return nowMs - behindMs < Math.max(waitMs, preemptDelayMs)
}

export interface Advantage {
  /** The worse node's fault that makes the difference. */
  readonly fault: Fault
  readonly sinceMs: number
  /** The two nodes have applied different configurations. */
  readonly isChanging: boolean
}

/** Whether the advantage of the node with the history `better` justifies a move now. */
export function isLasting(advantage: Advantage, worse: History, better: History, nowMs: number): boolean {
  const { kind } = advantage.fault
  if (kind === 'leaving') return true
  const faultMs = worse.kinds.get(kind)!.roseMs
  // A node that gets VIPs in spite of an earlier bad move needs time to learn whether an operator has forced them on it.
  const isStale = kind === 'move' && faultMs < advantage.sinceMs
  const mayFollow = isStale || advantage.isChanging || better.kinds.get(kind)!.fellMs > faultMs
  if (nowMs - advantage.sinceMs < Math.max(holdMs[kind] ?? 0, mayFollow ? skewMs : 0)) return false
  const { displaced, behindMs } = better
  if (displaced === undefined) return true
  // The VIPs came here in spite of these faults, so the other node's recovery has to last.
  const hasNewFault = [...worse.kinds.values()].some(({ roseMs }) => roseMs >= displaced.atMs)
  const hasRecovered = better.kinds.get(displaced.kind)!.fellMs >= better.kinds.get(displaced.kind)!.roseMs
  if (hasRecovered && !hasNewFault && !outageKinds.includes(kind)) return !isHeldDown(better, 0, nowMs)
  // A fault that follows the VIPs, such as loss from overload, backs off. A node that no client reaches never waits.
  const excess = displaced.kind === kind ? displaced.count - freeDisplacements : 0
  if (excess <= 0 || outageKinds.includes(kind)) return true
  // It ends before `nextHistory` forgets the displacements, which would restart the count.
  const maxBackOffMs = maxHoldDownMs - minHoldDownMs
  return nowMs - behindMs >= backoff(minHoldDownMs, excess - 1, maxBackOffMs)
}
