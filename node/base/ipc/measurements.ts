/** What nodes measure about their ability to serve, and the result of comparing them (`../../cluster/failover/compare.ts`). */
import type { NodeId } from '../../../consensus/core/types.ts'
import { isMessage, type Reason } from '../../../messages/reason.ts'
import type { ServiceSet } from './services.ts'

export const faultKinds = [
  'leaving', // The machine is about to restart.
  'vip', // VIPs cannot be placed: no interface, no carrier, an address conflict.
  'gateway',
  'network', // The node reaches its peers on fewer VIP networks than another node does.
  'tracked',
  'workers',
  'loss',
  'listener',
  'pool', // All members are down here, and some are up on another node.
  'move', // After the last move of the VIPs to this node, services that had clients got none or failed.
  'unspecified', // The node is degraded, and its measurement has not arrived yet.
] as const
export type FaultKind = (typeof faultKinds)[number]

/** A scope is the name of a VIP group, or this prefix and an active-active VIP. Alone: all other active-active VIPs. */
export const activeActiveScope = '@'

export function scopeOf(vip: { readonly name: string; readonly mode: string; readonly group?: string }): string {
  return vip.mode === 'active-active' ? activeActiveScope + vip.name : (vip.group ?? 'default')
}

/** A VIP and the interface on which its clients arrive. */
export interface ProbedVip {
  readonly name: string
  readonly address: string
  readonly interface: string
}

/** Something that a node lacks. One fault covers all objects with the same cause, so its size does not follow theirs. */
export interface Fault {
  readonly kind: FaultKind
  readonly reason: Reason
  /** The number of affected VIPs, pools or listeners by scope. Absent: the fault affects every scope. */
  readonly scopes?: Readonly<Record<string, number>>
  /** The affected services, numbered as by `Measurement.digest`. Absent: all services of its scopes. */
  readonly services?: ServiceSet
  /** The entry of `Measurement.probes` that the fault comes from. */
  readonly probe?: string
  /** The fault is reported but moves nothing (`membersOutOfReach: stay`, or `awaitsClients`). */
  readonly advisory?: boolean
}

/** Whether a gateway's probe fails on a new holder, and no client has yet shown whether that matters. */
export const awaitsClients = ({ kind, advisory }: Fault): boolean =>
  advisory === true && (kind === 'gateway' || kind === 'tracked')

/** How many objects of a scope a fault affects. */
export function weightOf({ scopes }: Fault, scope: string): number {
  if (scopes === undefined) return 1
  return Object.hasOwn(scopes, scope) ? scopes[scope]! : 0
}

/** `poor`: most probes are lost. */
export type ProbeState = 'up' | 'lossy' | 'poor' | 'down'

/** What a node gossips. */
export interface Measurement {
  readonly faults: readonly Fault[]
  /** Gateways and tracked addresses that have a result, by address. */
  readonly probes: Readonly<Record<string, ProbeState>>
  /** The number of configured VIPs. It differs between nodes while they apply a change. */
  readonly vips: number
  /** That of the node's `ServiceList`. */
  readonly digest?: string
  /** The states of the checks of routes and gateways (`CheckState`), by name. */
  readonly checks?: Readonly<Record<string, string>>
  /** The first service of each listener whose port the node's firewall lets pass. */
  readonly openPorts?: ServiceSet
  /** What the node's probes could not verify. */
  readonly unchecked?: readonly Reason[]
  /** Probes that have worked and now fail on every node, while no client arrives. They move nothing. */
  readonly suspected?: readonly Fault[]
  /** For some port or network, neither a probe nor a client shows that it is reachable. */
  readonly lacksEvidence?: boolean
  /** The probe of some port or network fails, and no client has ever connected there. */
  readonly isUnreached?: boolean
}

export interface ComparedFault extends Fault {
  /** No other ready node is known to be free of the fault, so no move would help. */
  readonly shared: boolean
}

export interface ComparedNode extends Pick<Measurement, 'lacksEvidence' | 'isUnreached'> {
  readonly id: NodeId
  /** False: the node is silent, or cannot serve at all. */
  readonly ready: boolean
  /** False for a silent node, and for one whose measurement is late. */
  readonly measured: boolean
  /** The most severe first. */
  readonly faults: readonly ComparedFault[]
  /** What no probe could verify on this node. It is no fault, and moves nothing. */
  readonly unchecked: readonly Reason[]
}

export interface ComparedGroup {
  /** `default` for the VIPs without a group. */
  readonly name: string
  /** Empty if there is none. */
  readonly holder: NodeId
  /** The node that should hold the group: `holder`, unless another node has a lasting advantage. */
  readonly target: NodeId
  /** Why `target` differs from `holder`, or empty. */
  readonly reason: Reason
  /** The nodes that serve as well as `target` and are not held down. Preferences and balancing choose among them. */
  readonly eligible: readonly NodeId[]
  /** The other ready nodes, the best first, each with what would break if it took over from `holder` now. */
  readonly standbys: readonly { readonly id: NodeId; readonly wouldBreak: readonly Fault[] }[]
}

export interface Comparison {
  /** All voting nodes and the local one, without witnesses. */
  readonly nodes: readonly ComparedNode[]
  readonly groups: readonly ComparedGroup[]
  /** By active-active scope: the nodes that should withdraw their route if one of `better` announces it. */
  readonly withdrawals: Readonly<Record<string, readonly Withdrawal[]>>
}

export interface Withdrawal {
  readonly id: NodeId
  readonly better: readonly NodeId[]
  readonly reason: Reason
}

const isRecordOf = (value: unknown, isValid: (entry: unknown) => boolean): boolean =>
  typeof value === 'object' && value !== null && Object.values(value).every(isValid)

const isText = (value: unknown): boolean => typeof value === 'string'
const isReason = (value: unknown): boolean => isText(value) || isMessage(value)

export function isFault(value: unknown): value is Fault {
  const { kind, reason, scopes = {}, probe = '', services = '' } = (value ?? {}) as Partial<Fault>
  return (
    faultKinds.includes(kind!) &&
    isReason(reason) &&
    isRecordOf(scopes, Number.isSafeInteger) &&
    typeof probe === 'string' &&
    typeof services === 'string'
  )
}

/** Parses a gossiped measurement; undefined if it is malformed. Faults that only a later release knows are dropped. */
export function parseMeasurement(text: string): Measurement | undefined {
  try {
    const { faults, probes, vips, digest, checks, openPorts, unchecked, suspected, lacksEvidence, isUnreached } =
      JSON.parse(text) as Measurement
    if (!isRecordOf(probes, isText) || !Number.isSafeInteger(vips)) return undefined
    return {
      faults: faults.filter(isFault),
      probes,
      vips,
      ...(typeof digest === 'string' && { digest }),
      ...(checks !== undefined && isRecordOf(checks, isText) && { checks }),
      ...(typeof openPorts === 'string' && { openPorts }),
      ...(unchecked !== undefined && { unchecked: unchecked.filter(isReason) }),
      ...(suspected !== undefined && { suspected: suspected.filter(isFault) }),
      ...(lacksEvidence === true && { lacksEvidence }),
      ...(isUnreached === true && { isUnreached }),
    }
  } catch {
    return undefined
  }
}
