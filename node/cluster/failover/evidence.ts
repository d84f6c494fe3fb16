/** Decides which faults of a node count against it in a comparison with another node. Pure. */
import type { NodeId } from '../../../consensus/core/types.ts'
import type { Fault, FaultKind, Measurement } from '../../base/ipc/measurements.ts'

export interface MeasuredNode extends Measurement {
  readonly id: NodeId
  readonly ready: boolean
  /** False while its measurement is late. Its only faults are then `unspecified` and `network`. */
  readonly measured: boolean
  /** Its latest report is overdue, so it may have a fault that is not known yet. */
  readonly stale: boolean
  /** It reaches no peer on a VIP network, and the fault may be at either end. */
  readonly cutOff: boolean
}

/** After all nodes had trouble with an address, differences between them are ignored for this long. */
const doubtMs = { outage: 3000, loss: 15_000 }
/** A node that gets no reply for this long, while another gets most, is at fault even if the address is in doubt. */
const certainMs = 20_000

/** An address that is itself at fault, as a gateway that restarts or limits its replies. */
interface Doubt {
  readonly untilMs: number
  /** Since when each node has been without a reply while another had one. */
  readonly downSinceMs: ReadonlyMap<NodeId, number>
}
export type Doubts = ReadonlyMap<string, Doubt>

export function nextDoubts(before: Doubts, ready: readonly MeasuredNode[], nowMs: number): Doubts {
  const doubts = new Map<string, Doubt>()
  for (const probe of new Set(ready.flatMap(({ probes }) => Object.keys(probes)))) {
    const states = ready.flatMap(({ probes }) => probes[probe] ?? [])
    const isOutage = states.every((state) => state === 'down')
    const isShared = states.length > 1 && !states.includes('up')
    const old = before.get(probe)
    const untilMs = Math.max(old?.untilMs ?? 0, isShared ? nowMs + (isOutage ? doubtMs.outage : doubtMs.loss) : 0)
    if (untilMs <= nowMs) continue
    // A node can lose every race for the few replies of a gateway that limits them.
    const isScarce = states.every((state) => state === 'down' || state === 'poor')
    const down = isScarce ? [] : ready.filter(({ probes }) => probes[probe] === 'down')
    doubts.set(probe, { untilMs, downSinceMs: new Map(down.map(({ id }) => [id, old?.downSinceMs.get(id) ?? nowMs])) })
  }
  return doubts
}

/** Whether a fault that a probe found lies with `node`: `other` must have measured the same address as better. */
export function isConfirmed(
  { probe = '' }: Fault,
  [node, other]: readonly [MeasuredNode, MeasuredNode],
  doubts: Doubts,
  nowMs: number,
): boolean {
  const doubt = doubts.get(probe)
  const state = other.probes[probe] ?? 'down'
  if (doubt === undefined) return state === 'up'
  return state !== 'down' && nowMs - (doubt.downSinceMs.get(node.id) ?? nowMs) >= certainMs
}

/** The faults for which a node reports itself degraded. */
const degradingKinds: ReadonlySet<FaultKind> = new Set(['vip', 'workers', 'listener', 'pool'])

/** @param isTarget the VIPs would move to `node`, so its faults count even if they are in doubt */
export function faultsAgainst(
  [node, other]: readonly [MeasuredNode, MeasuredNode],
  doubts: Doubts,
  nowMs: number,
  isTarget: boolean,
): Fault[] {
  const counts = (fault: Fault): boolean =>
    fault.probe === undefined ||
    (isTarget ? (other.probes[fault.probe] ?? 'down') !== 'down' : isConfirmed(fault, [node, other], doubts, nowMs))
  const faults = node.faults.filter((fault) => (isTarget || !fault.advisory) && counts(fault))
  // A node without a measurement does not say what it lacks, so it is never known to be better than one that is degraded too.
  const isOpaque = other.faults.some(({ kind }) => kind === 'unspecified')
  const degrading = isOpaque ? faults.find(({ kind }) => degradingKinds.has(kind)) : undefined
  if (degrading === undefined) return faults
  return [...faults.filter(({ kind }) => !degradingKinds.has(kind)), { kind: 'unspecified', reason: degrading.reason }]
}
