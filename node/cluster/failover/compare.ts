/**
 * Compares the nodes' measurements: who should hold each VIP group, what each node lacks, and what would break if a
 * holder failed. Pure. Every node runs it, so a new leader has the same history as the old one.
 * docs/internals/placement.md explains the decision.
 */
import type { NodeId } from '../../../consensus/core/types.ts'
import {
  activeActiveScope,
  type ComparedGroup,
  type ComparedNode,
  type Comparison,
  type Fault,
  type FaultKind,
  type Withdrawal,
  faultKinds,
  weightOf,
} from '../../base/ipc/measurements.ts'
import { numbersOf, type ServiceList } from '../../base/ipc/services.ts'
import { covers, weigh, type ScopeServices } from './advantage.ts'
import { isHeldDown, isLasting, nextHistory, type Advantage, type History } from './damping.ts'
import { faultsAgainst, isConfirmed, nextDoubts, type Doubts, type MeasuredNode } from './evidence.ts'

/** Only these faults justify a move to a node that clients may be unable to reach. */
const urgentKinds: readonly FaultKind[] = ['leaving', 'vip', 'gateway', 'move', 'unspecified']

export interface HeldGroup {
  readonly name: string
  readonly holder: NodeId
  /** 0 without a preferred node. */
  readonly preemptDelayMs: number
}

export interface WeighedServices {
  readonly digest: string
  readonly scopes: ReadonlyMap<string, ScopeServices>
}

/** @param weights the recent clients of each service */
export function weighServices({ digest, listeners }: ServiceList, weights: readonly number[]): WeighedServices {
  const scopes = [...Map.groupBy(listeners, ({ scope }) => scope)].map(([scope, list]): [string, ScopeServices] => {
    const numbers = numbersOf(list)
    const isUsed = numbers.some((number) => weights[number]! > 0)
    return [scope, { numbers, weights: numbers.map((number) => (isUsed ? weights[number]! : 1)) }]
  })
  return { digest, scopes: new Map(scopes) }
}

interface Input {
  /** Of equal nodes, the first is chosen. */
  readonly nodes: readonly MeasuredNode[]
  readonly groups: readonly HeldGroup[]
  readonly services: WeighedServices
  readonly nowMs: number
}

interface ScopeMemory {
  /** The last known holder, and the one before it. */
  readonly holder: NodeId
  readonly previous: NodeId
  readonly histories: ReadonlyMap<NodeId, History>
  /** By the worse node, then by the better one. */
  readonly advantages: ReadonlyMap<NodeId, ReadonlyMap<NodeId, Advantage>>
  /** By node: the others that would serve some service better, used or not. */
  readonly lacking: ReadonlyMap<NodeId, ReadonlySet<NodeId>>
}

export interface Memory {
  readonly doubts: Doubts
  readonly scopes: ReadonlyMap<string, ScopeMemory>
}

interface Result {
  readonly comparison: Comparison
  /** For the next call. */
  readonly memory: Memory
  /** The result stays the same until the nodes or the groups change. */
  readonly isSettled: boolean
}

interface Context {
  readonly ready: readonly MeasuredNode[]
  readonly services: WeighedServices
  readonly doubts: Doubts
  readonly nowMs: number
}

export function compare({ nodes, groups, services, nowMs }: Input, before: Memory | undefined): Result {
  const ready = nodes.filter((node) => node.ready)
  const doubts = nextDoubts(before?.doubts ?? new Map(), ready, nowMs)
  const context: Context = { ready, services, doubts, nowMs }
  const scopes = new Map<string, ScopeMemory>()
  const advance = (scope: string, holder: NodeId): ScopeMemory => {
    scopes.set(scope, nextScope(context, scope, holder, before?.scopes.get(scope)))
    return scopes.get(scope)!
  }
  const named = ready.flatMap(({ faults }) => faults.flatMap((fault) => Object.keys(fault.scopes ?? {})))
  const announced = new Set([activeActiveScope, ...named.filter((scope) => scope.startsWith(activeActiveScope))])
  const comparison: Comparison = {
    nodes: nodes.map((node) => describeNode(context, node, groups)),
    groups: groups.map((group) => placeGroup(context, group, advance(group.name, group.holder))),
    withdrawals: Object.fromEntries([...announced].map((scope) => [scope, withdrawals(context, advance(scope, ''))])),
  }
  const isSettled =
    doubts.size === 0 &&
    comparison.groups.every(({ eligible }) => eligible.length === ready.length) &&
    [...scopes.values()].every(({ advantages }) => advantages.size === 0)
  return { comparison, memory: { doubts, scopes }, isSettled }
}

function nextScope(context: Context, scope: string, holder: NodeId, before: ScopeMemory | undefined): ScopeMemory {
  const { ready, services, doubts, nowMs } = context
  const hasMoved = holder !== '' && holder !== before?.holder
  const histories = new Map(before?.histories)
  const advantages = new Map<NodeId, Map<NodeId, Advantage>>()
  const lacking = new Map(ready.map(({ id }) => [id, new Set<NodeId>()]))
  for (const node of ready) {
    const known = before?.advantages.get(node.id)
    const better = new Map<NodeId, Advantage>()
    for (const other of ready) {
      if (other === node) continue
      const own = faultsAgainst([node, other], doubts, nowMs, false)
      const isNumbered = node.digest === services.digest && other.digest === services.digest
      const numbered = isNumbered ? services.scopes.get(scope) : undefined
      const { cause: fault, lacksAny } = weigh(own, faultsAgainst([other, node], doubts, nowMs, true), scope, numbered)
      if (lacksAny) lacking.get(node.id)!.add(other.id)
      if (fault === undefined) continue
      const old = known?.get(other.id)
      const sinceMs = !hasMoved && old?.fault.kind === fault.kind ? old.sinceMs : nowMs
      const isChanging =
        node.digest === undefined || other.digest === undefined
          ? other.measured && other.vips !== node.vips
          : !isNumbered
      better.set(other.id, { fault, sinceMs, isChanging })
    }
    if (better.size > 0) advantages.set(node.id, better)
    const cause = hasMoved && before?.holder === node.id ? (better.get(holder) ?? known?.get(holder)) : undefined
    const now = { faults: node.faults, scope, isBehind: better.size > 0, displacedBy: cause?.fault.kind }
    histories.set(node.id, nextHistory(histories.get(node.id), now, nowMs))
  }
  const previous = (hasMoved ? before?.holder : before?.previous) ?? ''
  return { holder: holder || (before?.holder ?? ''), previous, histories, advantages, lacking }
}

/** The ready nodes, the best first. Each criterion only breaks the ties of the one before it. */
function ranked({ ready }: Context, { advantages, lacking }: ScopeMemory): MeasuredNode[] {
  const nodesBetterForClients = ({ id }: MeasuredNode): number => advantages.get(id)?.size ?? 0
  const nodesBetterForAnyService = ({ id }: MeasuredNode): number => lacking.get(id)!.size
  return ready.toSorted(
    (a, b) =>
      nodesBetterForClients(a) - nodesBetterForClients(b) || nodesBetterForAnyService(a) - nodesBetterForAnyService(b),
  )
}

/** The nodes to which `id` should give way, the best first, and why. */
function outranking(context: Context, memory: ScopeMemory, id: NodeId): Withdrawal | undefined {
  const { histories, advantages } = memory
  const own = advantages.get(id)
  if (own === undefined) return undefined
  const better = ranked(context, memory).filter((other) => {
    const advantage = own.get(other.id)
    if (advantage === undefined || other.stale) return false
    const mayBeUnreachable = other.cutOff && !Object.values(other.probes).includes('up')
    if (mayBeUnreachable && !urgentKinds.includes(advantage.fault.kind)) return false
    return isLasting(advantage, histories.get(id)!, histories.get(other.id)!, context.nowMs)
  })
  if (better.length === 0) return undefined
  return { id, better: better.map((node) => node.id), reason: own.get(better[0]!.id)!.fault.reason }
}

function withdrawals(context: Context, memory: ScopeMemory): Withdrawal[] {
  return context.ready.flatMap(({ id }) => outranking(context, memory, id) ?? [])
}

function placeGroup(context: Context, { name, holder, preemptDelayMs }: HeldGroup, memory: ScopeMemory): ComparedGroup {
  const nodes = ranked(context, memory)
  const current = nodes.find(({ id }) => id === holder)
  const move = outranking(context, memory, holder)
  // A bad move is undone to the node that is known to have served the clients.
  const { previous } = memory
  const isUndo =
    move?.better.includes(previous) === true && memory.advantages.get(holder)!.get(previous)!.fault.kind === 'move'
  const target = isUndo ? previous : (move?.better[0] ?? (current ?? nodes[0])?.id ?? holder)
  const isEligible = (id: NodeId): boolean =>
    id === target ||
    (!isUndo &&
      !memory.advantages.has(id) &&
      !memory.lacking.get(id)!.has(target) &&
      !isHeldDown(memory.histories.get(id)!, preemptDelayMs, context.nowMs))
  const wouldBreak = (node: MeasuredNode): Fault[] =>
    visibleFaults(context, node).filter(
      (fault) => weightOf(fault, name) > 0 && (current === undefined || isFreeOf(context, fault, node, current)),
    )
  return {
    name,
    holder,
    target,
    reason: move?.reason ?? '',
    eligible: nodes.map(({ id }) => id).filter(isEligible),
    standbys: nodes.filter((node) => node !== current).map((node) => ({ id: node.id, wouldBreak: wouldBreak(node) })),
  }
}

/** Whether `other` is known not to have a fault of `node`. */
function isFreeOf({ doubts, nowMs }: Context, fault: Fault, node: MeasuredNode, other: MeasuredNode): boolean {
  return fault.probe === undefined ? !covers(other.faults, fault) : isConfirmed(fault, [node, other], doubts, nowMs)
}

/** The most severe first. A route that has gone from all nodes was removed on purpose, and is no fault. */
function visibleFaults({ ready }: Context, node: MeasuredNode): Fault[] {
  return node.faults
    .filter(({ probe }) => probe === undefined || [node, ...ready].some(({ probes }) => probe in probes))
    .toSorted((a, b) => faultKinds.indexOf(a.kind) - faultKinds.indexOf(b.kind))
}

function describeNode(context: Context, node: MeasuredNode, groups: readonly HeldGroup[]): ComparedNode {
  const faults = visibleFaults(context, node).map((fault) => ({
    ...fault,
    shared: !context.ready.some((other) => other !== node && isFreeOf(context, fault, node, other)),
  }))
  // Only a node that clients are sent to can tell that none arrive.
  const serves = (scope: string): boolean =>
    scope.startsWith(activeActiveScope) || groups.some(({ name, holder }) => name === scope && holder === node.id)
  for (const fault of node.suspected ?? [])
    if (Object.keys(fault.scopes ?? {}).some(serves)) faults.push({ ...fault, shared: true })
  const { id, ready, measured, unchecked = [], lacksEvidence, isUnreached } = node
  return {
    id,
    ready,
    measured,
    faults,
    unchecked,
    ...(lacksEvidence && { lacksEvidence }),
    ...(isUnreached && { isUnreached }),
  }
}
