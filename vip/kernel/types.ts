/**
 * The interface of the VIP module. It knows leases and addresses, and nothing of Raft or HTTP. All times are
 * milliseconds on this process's `performance.now()` clock (CLOCK_MONOTONIC).
 */
import type { Message } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'

export type VipLog = (
  level: 'debug' | 'info' | 'warn' | 'error',
  message: string,
  fields?: Record<string, unknown>,
) => void

/** A VIP as wanted by the configuration, already resolved for this node. */
export interface VipSpec {
  readonly name: string
  /** Textual IPv4 or IPv6 address, canonical form. */
  readonly address: string
  readonly prefixLength: number
  /** Interface that gets the address. */
  readonly interface: string
  /** `kernel`: address, fence and ARP/NA; needs CAP_NET_ADMIN and CAP_NET_RAW. `bind`: see `../announce/bind.ts`. */
  readonly announcer: 'kernel' | 'bind'
  /** Kernel mode: do not claim an address that another machine has (`../conflict/detection.ts`). Default: true. */
  readonly detectDuplicates?: boolean
  /** Kernel mode: `failover.conflictTimeout`, the same for all VIPs. Default: 5 s. */
  readonly conflictTimeoutMs?: number
  /** Kernel mode: the VRID (1 to 255) of a virtual MAC address (`../fence/virtual-mac.ts`). Default: none. */
  readonly virtualMac?: number
}

/** `acquiring`: the fence is being opened and the address added. `failed`: the VIP cannot be held (see `error`). */
export type VipState = 'released' | 'acquiring' | 'held' | 'failed'

/** Established connections that a node still serves after their VIP has moved. */
export interface DrainStatus {
  readonly connections: number
  /** Time until the remaining connections are reset; 0 if the drain is `unlimited`. */
  readonly remainingMs: number
  /** A pause has moved the VIP, so the connections continue for as long as they last. */
  readonly unlimited?: boolean
}

/** The frames of `node` do not reach these interfaces of this node, so it cannot relay draining connections. */
export interface MissingRelay {
  readonly node: string
  readonly interfaces: readonly string[]
}

export interface DrainPlan {
  /** How long connections may go on after the hand-over. */
  readonly timeoutMs: number
  /** The nodes that may take over the VIPs. Draining happens only if all of them can forward packets to this node. */
  readonly peers: readonly string[]
  /** How long to wait for the other nodes to confirm that they forward the draining connections. */
  readonly limitMs: number
  /** The addresses to hand over. Default: all. */
  readonly only?: readonly string[] | undefined
  /** Nobody has asked for this hand-over. VIPs that came from a paused node then drain without a deadline. */
  readonly mayUndoPause?: boolean
}

/** An nftables feature that the kernel lacks: table owners, owned tables that outlive a process, or the egress hook. */
export type FenceGap = 'owner' | 'persistence' | 'egress'

export interface VipStatus {
  readonly name: string
  readonly address: string
  readonly state: VipState
  /** When the VIP entered this state, in wall-clock time. For display only. */
  readonly sinceEpochMs: number
  /** The state before this one was `held`. */
  readonly wasHeld?: true
  /** Milliseconds of kernel-enforced lease left at the time of the call; 0 when none. */
  readonly fenceRemainingMs: number
  readonly announcements: number
  /** How often this node has repaired its fence after another program changed it. Same for all VIPs; absent if 0. */
  readonly fenceRepairs?: number
  /** What the kernel refused when the fence was set up. Same for all VIPs; absent if nothing. */
  readonly fenceGaps?: readonly FenceGap[]
  /** Why the VIP is not held, or a problem with a held VIP, such as an address conflict. */
  readonly error: string
  readonly errorCoded?: Message
  /** The state is `failed` for a reason that a lease would not fix, such as a link that is down. */
  readonly obstructed: boolean
  /** Present only during a drain. */
  readonly drain?: DrainStatus
  /** The other nodes that drain connections of this VIP, or may do so when their pause ends. Absent: none. */
  readonly drainers?: readonly string[]
}

export interface VipSummary {
  /** While this stays the same, so does `status()`, except for `fenceRemainingMs`. Undefined during a drain with a deadline. */
  readonly version: number | undefined
  /** The `fenceRemainingMs` of every open VIP. */
  readonly fenceRemainingMs: number
}

/** The right to serve VIPs until `untilMs`. `only` limits it to some addresses (not names, which can be reused). */
export type VipLease = {
  readonly term: number
  readonly untilMs: number
  readonly only?: ReadonlySet<string> | undefined
} | null

/** A gateway on a VIP's network, or an address that the operator tracks, and whether it replies to probes. */
export interface GatewayState {
  readonly interface: string
  readonly address: string
  readonly isTracked: boolean
  readonly state: 'unknown' | 'up' | 'down'
}

export interface VipManager {
  /**
   * Sets the VIPs. Idempotent. A removed VIP is closed first, and then its address is removed. Once it resolves, the
   * fence guards every listed address, with or without a lease.
   */
  configure(vips: readonly VipSpec[]): Promise<void>
  /** Sets, renews or ends (null) the lease, and updates the fence synchronously. VIPs also need `setReady(true)`. */
  lease(lease: VipLease): void
  /** Sets whether this node can serve. False blocks and releases all VIPs, and ends all drains unless `hasDataPlane`. */
  setReady(ready: boolean, hasDataPlane?: boolean): void
  /** Sets how long the connections of a silent node are protected from resets. Initially 0. */
  setPauseTolerance(ms: number): void
  /** Restarts the announcements of the held VIPs, or of those in `only`. Repeated calls cause at most one in 2 s. */
  announceAgain(only?: readonly string[]): void
  /** Sets the gateways that each announcement asks. One that is new or replies again restarts the announcements. */
  setGateways(gateways: readonly GatewayState[]): void
  /**
   * Prepares a hand-over: for `ms`, or until the fence closes, new TCP connections are held back for the next holder.
   * Other traffic continues. `only` limits this to some addresses. Returns false if no kernel-mode VIP is held, or if
   * the kernel refuses.
   */
  blockNewConnections(ms: number, only?: readonly string[]): boolean
  /**
   * Lets the open TCP connections outlive the hand-over. Resolves when the peers relay them. Call it after
   * `blockNewConnections`. An additional earlier call does most of the work while clients can still connect.
   */
  prepareDrain(plan: DrainPlan): Promise<void>
  /** The addresses of the held VIPs whose connections are expected to outlive this hand-over. */
  relayable(plan: DrainPlan): string[]
  /** Delivers a message that another node has passed to its `sendDrainMessage`. */
  drainMessage(from: string, data: Uint8Array): void
  /** The nodes to which a hand-over would reset the open connections. */
  missingRelays(): MissingRelay[]
  /** Gives every drain a deadline of at most `timeoutMs` from now. */
  limitDrains(timeoutMs: number): void
  /** As `endDrains`, for the drains without a deadline. */
  endUnlimitedDrains(): void
  /** Ends all drains now: their connections are reset. */
  endDrains(): void
  /** Stops serving all VIPs until a lease of a higher term arrives. Resolves when the kernel or data plane confirms. */
  close(): Promise<void>
  /** Resolves when this node has stopped serving every VIP that its current lease does not cover. */
  settled(): Promise<void>
  /** The MAC addresses with which this node claims VIPs, 6 bytes each. Other nodes pass them to `introduce`. */
  macs(): Uint8Array
  /** Records another node's MAC addresses, so that its claims do not count as address conflicts. */
  introduce(node: string, macs: Uint8Array): void
  /** Sets the VIP addresses that other nodes hold. From then on, a node's claim of any other new VIP is a conflict. */
  setHeldElsewhere(addresses: readonly string[]): void
  status(): readonly VipStatus[]
  /** Takes constant time, unlike `status`. */
  summary(): VipSummary
  /** The addresses of the VIPs that this node has released and still drains. */
  draining(): string[]
  /** False while this node has a lease but cannot unblock its VIPs in nftables. A process restart may fix that. */
  works(): boolean
  /** Registers a listener for every state change of any VIP. */
  onChange(listener: (status: readonly VipStatus[]) => void): void
  /** Calls `close`, removes the addresses, and deletes the nftables tables unless a guarded address remains. */
  stop(): Promise<void>
}

/** The output of `VipMachine`. After a mere renewal, `open`, `drains` and `states` are the same arrays as before. */
export interface Desired {
  /** The VIPs to serve until `untilMs`. All others must be closed and their addresses removed. */
  readonly open: readonly VipSpec[]
  /** When the lease for the `open` VIPs ends; 0 if there are none. */
  readonly untilMs: number
  /** Held VIPs for which an announcement is due now. Each announcement is returned only once. */
  readonly announce: readonly VipSpec[]
  /** VIPs whose established connections may continue without a lease. The deadline is set when the VIP is released, and may be Infinity. */
  readonly drains: readonly { readonly spec: VipSpec; readonly deadlineMs: number | undefined }[]
  readonly states: readonly {
    readonly spec: VipSpec
    readonly state: VipState
    readonly error: Reason
    readonly obstructed: boolean
  }[]
  /** When the next `tick` is due; Infinity: never. */
  readonly wakeMs: number
}
