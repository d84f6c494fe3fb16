/**
 * Applies the output of `VipMachine` to the kernel. To acquire: open the fence, add the address, announce. To release:
 * close the fence, remove the address. The fence changes within the call; the work for each address follows in slices.
 */
import { isNetworkLocked } from '../libc/network-lock.ts'
import { every } from '../libc/ticker.ts'
import { nodeMessages } from '../messages/en/node.ts'
import type { Reason } from '../messages/reason.ts'
import type { ClusterMacs } from './conflict/cluster-macs.ts'
import { Neighbours } from './conflict/neighbours.ts'
import { ConflictWatch } from './conflict/watch.ts'
import { Fence, type FenceOptions } from './fence/fence.ts'
import type { LeaseMap } from './fence/lease-map.ts'
import { defaultTable } from './fence/ruleset.ts'
import { watchSavedRulesets } from './fence/saved-rulesets.ts'
import { Drains } from './handover/drains.ts'
import { encodeMessage } from './handover/messages.ts'
import type { QuicConnections } from './handover/quic-drains.ts'
import type { Presence, SilentNodes } from './handover/silent-nodes.ts'
import { SynRelay } from './handover/syn-relay.ts'
import { Guard } from './holding/guard.ts'
import { HeldAddresses, type Outcome } from './holding/held-addresses.ts'
import { Links } from './holding/links.ts'
import { addressRenewMs, Addresses, shortAddressRenewMs, type Link } from './kernel/addresses.ts'
import { Announcer } from './kernel/packets.ts'
import { SyscallError } from './kernel/syscalls.ts'
import type { Desired, VipLog, VipSpec, VipStatus } from './kernel/types.ts'
import type { VipEvent } from './machine.ts'

export interface KernelModeOptions {
  readonly log: VipLog
  /** Sends a drain message to all other nodes. If this is absent, connections are not drained at a hand-over. */
  readonly sendDrainMessage?: (data: Uint8Array) => void
  /** If this is absent, only drain messages show that another node is alive. */
  readonly presenceOf?: (node: string) => Presence | undefined
  /** Access to the data plane's QUIC connections. If this is absent, only TCP connections are drained. */
  readonly quic?: QuicConnections
  /** The copy of the VIP leases for eBPF programs. It is updated together with the nftables fence. */
  readonly leaseMap?: LeaseMap | undefined
  readonly tableName?: string
  /** For tests: makes the fence behave as on kernels that lack some nftables features. */
  readonly fence?: Pick<FenceOptions, 'asOnOldKernels' | 'asWithoutOwners' | 'asWithoutNftables'>
}

/** Interval of the checks for link changes and address conflicts. A holder also checks links at each lease renewal. */
const pollEveryMs = 100
/** Retry delay after an address could not be added. */
const addressRetryMs = 1000
/** Retry delay after a lease could not be written to the nftables fence. */
const fenceRetryMs = 20

/** What kernel mode needs from the manager. */
interface Owner {
  readonly macs: ClusterMacs
  readonly silent: SilentNodes
  readonly gatewaysOf: (spec: VipSpec) => readonly string[]
  readonly desired: () => Desired
  readonly handle: (events: readonly VipEvent[]) => void
  readonly announced: (name: string) => void
  /** Reports a change of the status that `VipMachine` does not know. */
  readonly changed: () => void
  /** Calls `configure` again, now or after a delay. */
  readonly setUp: () => void
  readonly retrySetUp: () => void
}

/** The kernel interfaces that need network privileges. */
interface Kernel {
  readonly fence: Fence
  readonly addresses: Addresses
  readonly announcer: Announcer
  readonly neighbours: Neighbours
}

function openKernel({ tableName: table = defaultTable, fence: kind, leaseMap }: KernelModeOptions): Kernel {
  const addresses = new Addresses()
  try {
    const announcer = new Announcer()
    const neighbours = new Neighbours()
    const fence = new Fence({ clock: () => performance.now(), table, ...kind, leaseMap })
    return { addresses, announcer, fence, neighbours }
  } catch (error) {
    addresses.dispose()
    throw error
  }
}

/** Whether an earlier process left its tables behind. They may block addresses that now have another use. */
export function hasLeftoverFence(table = defaultTable): boolean {
  try {
    const fence = new Fence({ clock: () => performance.now(), table })
    const left = fence.exists()
    fence.dispose()
    return left
  } catch (error) {
    if (!(error instanceof SyscallError)) throw error
    return false
  }
}

export class KernelMode {
  readonly #options: KernelModeOptions
  readonly #owner: Owner
  readonly #log: VipLog
  readonly #kernel: Kernel
  readonly #links: Links
  readonly #held: HeldAddresses
  readonly #guard: Guard
  readonly #conflicts: ConflictWatch
  readonly #synRelay: SynRelay
  /** The first VIP with each address. */
  #byAddress = new Map<string, VipSpec>()
  /** The last `Desired.open`, its kernel-mode VIPs, and their addresses. A renewal reuses all three. */
  #open: readonly VipSpec[] = []
  #wanted: readonly VipSpec[] = []
  #wantedAddresses: readonly string[] = []
  /** A notification has arrived since all links were queried. */
  #areLinksStale = false
  #stopPolling: (() => void) | undefined
  #stopSavedRulesetCheck: (() => void) | undefined
  drains: Drains | undefined
  /** The kernel has not confirmed the last change of the fence. */
  fenceFailed = false
  /** The last attempt to open the fence failed, and this node should still hold VIPs. */
  openFailed = false

  /** @throws SyscallError without network privileges or nftables */
  constructor(options: KernelModeOptions, owner: Owner) {
    this.#options = options
    this.#owner = owner
    const log = (this.#log = options.log)
    const { fence, addresses, announcer, neighbours } = (this.#kernel = openKernel(options))
    const links = (this.#links = new Links(addresses, fence, log))
    const linkOf = (device: string): Link | undefined => links.get(device)
    this.#held = new HeldAddresses({
      addresses,
      announcer,
      log,
      linkOf,
      renewMs: () => (fence.protection === 'owner' ? addressRenewMs : shortAddressRenewMs),
      report: (outcomes) => this.#report(outcomes),
      gatewaysOf: owner.gatewaysOf,
      announced: owner.announced,
    })
    this.#guard = new Guard({
      fence,
      addresses,
      links,
      log,
      held: this.#held,
      draining: () => owner.desired().drains.map(({ spec }) => spec),
      recreated: () => this.#restoreDrains(),
      retry: owner.retrySetUp,
    })
    this.#conflicts = new ConflictWatch({
      neighbours,
      log,
      linkOf,
      macs: owner.macs,
      local: () => this.#guard.local,
      isGuarded: (address) => fence.guarded.has(address),
      claimed: (claim) => this.#synRelay.claimed(claim),
      defend: (specs) => this.#held.announce(specs),
      report: (verdicts) => owner.handle(verdicts.map((verdict) => ({ type: 'conflict', ...verdict }))),
    })
    this.#synRelay = new SynRelay({
      listen: () => this.#conflicts.receive(),
      isMember: (mac) => owner.macs.all.has(mac),
      send: (address, make) => this.#sendFrame(address, make),
    })
  }

  /** The time until which the fence may be open. */
  get untilMs(): number {
    return this.#kernel.fence.untilMs
  }

  get fenceStatus(): Pick<VipStatus, 'fenceRepairs' | 'fenceGaps'> {
    return this.#guard.status
  }

  /**
   * Puts these VIPs under the fence, then tells `VipMachine` which it may hold. Returns an error, or empty. At each
   * `yield`, the caller may let other events run, or abandon it for a newer configuration.
   */
  *configure(specs: readonly VipSpec[]): Generator<void, Reason> {
    this.#byAddress = new Map()
    for (const spec of specs) if (!this.#byAddress.has(spec.address)) this.#byAddress.set(spec.address, spec)
    this.#links.configure(specs)
    // `VipMachine` must know that an address has left the fence before any verdict can let it claim that address.
    const { taken } = this.#conflicts
    this.#owner.handle(
      specs.flatMap(({ name, address }) => {
        const error = taken.get(address)
        return error === undefined || this.#guard.taken.has(address) ? [] : { type: 'refused', name, error }
      }),
    )
    const failure = this.#guard.configure(this.#byAddress.keys(), taken)
    if (failure !== '') return failure
    yield
    this.#checkLinks('all')
    yield
    this.#conflicts.configure(this.#byAddress)
    yield
    this.#conflicts.check()
    yield
    this.#owner.handle(
      specs.map((spec) => {
        const error = this.#refusalOf(spec)
        return error === '' ? { type: 'guarded', name: spec.name } : { type: 'refused', name: spec.name, error }
      }),
    )
    if (this.#stopPolling === undefined) this.#start(specs[0]?.interface ?? '')
    this.drains?.paths.configure(specs)
    yield
    this.#kernel.fence.expect([...this.#byAddress.keys()].filter((address) => this.#kernel.fence.guarded.has(address)))
    return ''
  }

  #start(device: string): void {
    this.#warmUp(device)
    this.#stopSavedRulesetCheck = watchSavedRulesets((message) => this.#log('warn', message))
    this.#openDrains()
    this.#stopPolling = every(pollEveryMs, () => this.#poll())
  }

  apply({ open, untilMs, announce }: Desired): void {
    this.#guard.verify()
    if (open !== this.#open) this.#want(open)
    this.fenceFailed = !(this.#wanted.length === 0 ? this.#closeFence() : this.#openFence(untilMs))
    if (this.fenceFailed) return this.#held.hold([], 0)
    this.#held.hold(this.#wanted, untilMs)
    this.#held.announce(announce)
  }

  /** Checks links and unresolved conflicts during a lease renewal, which wakes this process anyway. */
  checkOnRenewal(): void {
    this.#areLinksStale ||= this.#kernel.addresses.linksChanged()
    if (this.#areLinksStale && this.#mayQueryLinks()) this.#checkLinks('all')
    if (this.#conflicts.isUndecided) this.#conflicts.check()
  }

  /** The held VIPs, or those of them that have one of the addresses in `only`. */
  held(only?: readonly string[]): VipSpec[] {
    const addresses = only && new Set(only)
    return this.#held.specs.filter(({ address }) => addresses?.has(address) ?? true)
  }

  announceAgain(specs: readonly VipSpec[]): void {
    this.#owner.handle(specs.map(({ name }) => ({ type: 'announce', name })))
  }

  blockNewConnections(ms: number, only?: readonly string[]): boolean {
    const addresses = this.held(only).map(({ address }) => address)
    this.#startSynRelay(addresses)
    return addresses.length > 0 && this.#kernel.fence.blockSyns(addresses, ms) === ''
  }

  /** Resolves when the addresses of released VIPs are off their interfaces. */
  removed(): Promise<void> {
    return new Promise((resolve) => this.#held.afterRemovals(resolve))
  }

  /** Waits for the work that follows the release of all VIPs. `endDrains` is called once SYNs are relayed. */
  async finish(endDrains: () => void): Promise<void> {
    await this.#synRelay.settled()
    endDrains()
    const { drains } = this
    this.drains = undefined
    await drains?.dispose()
  }

  /** Removes the remaining addresses and the fence, and closes the sockets. */
  async dispose(): Promise<void> {
    const { fence, addresses, announcer, neighbours } = this.#kernel
    this.#stopPolling?.()
    this.#synRelay.stop()
    this.#conflicts.stop()
    this.#stopSavedRulesetCheck?.()
    this.#held.hold([], 0)
    await this.removed()
    this.#guard.uninstall()
    this.#links.dispose()
    fence.dispose()
    addresses.dispose()
    announcer.close()
    neighbours.close()
  }

  #want(open: readonly VipSpec[]): void {
    const before = new Set(this.#wanted)
    this.#open = open
    this.#wanted = open.filter(({ announcer }) => announcer === 'kernel')
    this.#wantedAddresses = this.#wanted.map(({ address }) => address)
    this.drains?.follow(this.#wanted.flatMap((spec) => (before.has(spec) ? [] : spec.address)))
    const wanted = new Set(this.#wanted)
    const { kept = [], released = [] } = Object.groupBy(this.#held.specs, (spec) =>
      wanted.has(spec) ? 'kept' : 'released',
    )
    this.#conflicts.setHeld(kept)
    this.#startSynRelay(released.map(({ address }) => address))
  }

  #report(outcomes: readonly Outcome[]): void {
    for (const { spec, error } of outcomes) if (error === '') this.#synRelay.cancel(spec.address)
    this.#conflicts.setHeld(this.#held.specs)
    this.#owner.handle(
      outcomes.map(({ spec: { name }, error }) =>
        error === '' ? { type: 'acquired', name } : { type: 'failed', name, error, retryMs: addressRetryMs },
      ),
    )
  }

  #closeFence(): boolean {
    const code = this.untilMs === 0 ? '' : this.#kernel.fence.close()
    if (code === 'ENOENT') this.#guard.reinstall()
    else if (code !== '')
      this.#log('error', `the fence could not be closed (${code}); the kernel closes it when the lease ends`)
    return code === ''
  }

  /** Opens the fence for exactly the wanted VIPs. False: that failed, and no VIP may be served. */
  #openFence(untilMs: number): boolean {
    const { fence } = this.#kernel
    let code = fence.open(this.#wantedAddresses, untilMs)
    // `nft flush ruleset` or a firewall reload removed the tables. Reinstall and reopen them at once.
    if (code === 'ENOENT' && this.#guard.reinstall()) code = fence.open(this.#wantedAddresses, untilMs)
    this.openFailed = code !== ''
    if (code === '') return true
    if (code === 'EXPIRED' || code === 'SLOW') {
      // The lease has nearly expired, or the process or the kernel was too slow. Wait for the next renewal.
      if (code === 'SLOW')
        this.#log(
          'warn',
          'the kernel took too long to renew the fence; VIPs are released until the next renewal of the lease',
        )
      this.#owner.handle([{ type: 'lease', lease: null }])
      return false
    }
    const error = nodeMessages.fenceNotOpened({ code })
    this.#log('error', error.text)
    this.#owner.handle(this.#wanted.map(({ name }) => ({ type: 'failed', name, error, retryMs: fenceRetryMs })))
    return false
  }

  #refusalOf(spec: VipSpec): Reason {
    const { address } = spec
    if (this.#guard.isOccupied(address)) return nodeMessages.addressOccupied({ address })
    const taken = this.#guard.taken.get(address)
    if (taken !== undefined) return taken
    if (spec.virtualMac !== undefined && this.#links.virtualMacError !== '') return this.#links.virtualMacError
    if (spec.interface === '') return nodeMessages.noSubnet({ address })
    const first = this.#byAddress.get(address)!
    return first === spec ? '' : nodeMessages.duplicateAddress({ name: first.name, address })
  }

  /**
   * Runs the takeover code once, so that clients do not wait for its compilation at the first real takeover. This has
   * no effect: the addresses are reserved for documentation, the kernel rejects their prefixes, and no frame is sent.
   */
  #warmUp(device: string): void {
    const { fence, addresses, announcer } = this.#kernel
    const link = this.#links.get(device)
    if (link === undefined || fence.untilMs > 0) return
    const unused = [
      ['192.0.2.1', 33],
      ['2001:db8::1', 129],
    ] as const
    for (const leaseMs of [1000, 1040])
      fence.open(
        unused.map(([address]) => address),
        performance.now() + leaseMs,
      )
    fence.close()
    for (const [address, prefixLength] of unused) {
      addresses.put(address, prefixLength, device, 1)
      announcer.send(link.index, [announcer.unsolicited(address, device, link.mac)], () => false)
    }
  }

  /** Periodic check. It queries the links, because the kernel may delay link notifications by up to a second. */
  #poll(): void {
    if (this.#guard.verify()) this.#owner.handle([{ type: 'tick' }])
    this.#areLinksStale ||= this.#kernel.addresses.linksChanged()
    if (this.#mayQueryLinks()) this.#checkLinks(this.#areLinksStale ? 'all' : 'some')
    const hasOccupationChanged = !isNetworkLocked() && this.#guard.hasOccupationChanged()
    this.#conflicts.check()
    if (hasOccupationChanged || this.#conflicts.taken !== this.#guard.taken) this.#owner.setUp()
  }

  /** A holder that may have lost a link does wait for the kernel's lock: its lease then expires, and the VIPs move. */
  #mayQueryLinks(): boolean {
    return !isNetworkLocked() || this.#links.hasCarrierChanged(this.#wanted)
  }

  #checkLinks(which: 'all' | 'some'): void {
    if (which === 'all') this.#areLinksStale = false
    this.#owner.handle(this.#links.check(which).map((change) => ({ type: 'link', ...change })))
    const reconnected = this.#links.takeReconnected()
    if (which === 'all') this.#owner.macs.setOwn(this.#links.hostMacs(), this.#links.virtualMacs())
    if (reconnected.length > 0) this.announceAgain(this.#wanted.filter((spec) => reconnected.includes(spec.interface)))
  }

  #openDrains(): void {
    const { sendDrainMessage, tableName: table = defaultTable, quic, log } = this.#options
    const { fence, addresses } = this.#kernel
    if (sendDrainMessage === undefined) return
    this.drains = new Drains({
      fence,
      addresses,
      table,
      log,
      quic,
      silent: this.#owner.silent,
      desired: this.#owner.desired,
      changed: this.#owner.changed,
      keep: () => this.#keep(),
      followsPause: (taken) => {
        const specs = this.#specsOf(taken)
        this.#owner.handle(specs.map(({ name }) => ({ type: 'follows-pause', name })))
        // A machine whose clock stood still has just replied to the ARP requests that had queued up.
        this.announceAgain(specs)
      },
      drained: (done) => this.#owner.handle(this.#specsOf(done).map(({ name }) => ({ type: 'drained', name }))),
      send: (message) => sendDrainMessage(encodeMessage(message)),
      members: () => this.#owner.macs.ofNodes(),
      linkOf: (address) => this.#ethernetLinkOf(address),
    })
  }

  #specsOf(addresses: readonly string[]): VipSpec[] {
    return addresses.flatMap((address) => this.#byAddress.get(address) ?? [])
  }

  /** Returns the VIPs that have begun to drain. */
  #keep(): VipSpec[] {
    const draining = (): VipSpec[] => this.#owner.desired().drains.map(({ spec }) => spec)
    const before = new Set(draining())
    if (this.#owner.silent.toleranceMs > 0) this.#owner.handle([{ type: 'keep' }])
    return draining().filter((spec) => !before.has(spec))
  }

  /** Puts the draining connections back into nftables after a repair, but only after the more urgent lease renewal. */
  #restoreDrains(): void {
    if (this.#owner.desired().drains.length > 0) setImmediate(() => this.drains?.restorePermit())
  }

  #ethernetLinkOf(address: string): (Link & { readonly device: string }) | undefined {
    const device = this.#byAddress.get(address)?.interface ?? ''
    const link = this.#links.get(device)
    return link?.announces === true ? { ...link, device } : undefined
  }

  #startSynRelay(addresses: readonly string[]): void {
    if (addresses.length === 0) return
    try {
      this.#synRelay.start(addresses)
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
      this.#log('warn', `SYNs cannot be relayed, so connecting clients must retransmit: ${error.message}`)
    }
  }

  #sendFrame(address: string, make: (from: Buffer) => Buffer | undefined): void {
    const link = this.#ethernetLinkOf(address)
    const frame = link?.running === true ? make(link.mac) : undefined
    if (link !== undefined && frame !== undefined) this.#kernel.neighbours.send(link.index, frame)
  }
}
