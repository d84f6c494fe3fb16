/**
 * Feeds `VipMachine` with events, in batches, and passes its output to kernel mode and bind mode. A lease renewal that
 * changes nothing else takes constant time, whatever the number of VIPs.
 */
import { setImmediate as nextTurn } from 'node:timers/promises'
import { nodeMessages } from '../messages/en/node.ts'
import { coded, textOf } from '../messages/message.ts'
import type { Reason } from '../messages/reason.ts'
import { BindAnnouncer, defaultBindLockPort } from './announce/bind.ts'
import { ClusterMacs } from './conflict/cluster-macs.ts'
import { SilentNodes } from './handover/silent-nodes.ts'
import { Gateways } from './holding/gateways.ts'
import { hasLeftoverFence, KernelMode, type KernelModeOptions } from './kernel-mode.ts'
import { parsedAddress } from './kernel/parsed-addresses.ts'
import { forEachInSlices } from './kernel/slices.ts'
import { SyscallError } from './kernel/syscalls.ts'
import type {
  DrainPlan,
  GatewayState,
  MissingRelay,
  VipLease,
  VipManager,
  VipSpec,
  VipStatus,
  VipSummary,
  Desired,
} from './kernel/types.ts'
import { VipMachine, type VipEvent } from './machine.ts'
import { ReportedStates } from './reported-states.ts'

export interface VipManagerOptions extends KernelModeOptions {
  /** Bind mode: listen on exactly these VIP addresses. Resolves with an error text, or empty. */
  readonly listenChange?: (addresses: readonly string[]) => Promise<Reason>
  readonly bindLockPort?: number
}

/** Retry delay after the fence could not be installed. */
const setUpRetryMs = 2000
/** With more VIPs than this, each step of the set-up gets its own turn of the event loop. */
const maxVipsPerTurn = 64

export function createVipManager(options: VipManagerOptions): VipManager {
  return new Manager(options)
}

class Manager implements VipManager {
  readonly #options: VipManagerOptions
  readonly #machine = new VipMachine()
  readonly #bind: BindAnnouncer
  /** Created for the first kernel-mode VIP, because it needs network privileges. */
  #kernel: KernelMode | undefined
  readonly #macs = new ClusterMacs()
  readonly #gateways = new Gateways()
  readonly #silent: SilentNodes
  readonly #reported: ReportedStates
  readonly #listeners: ((status: readonly VipStatus[]) => void)[] = []
  #specs: readonly VipSpec[] = []
  /** These count the calls of `configure` and `#setUp`, so that an unfinished one can give way to a newer one. */
  #configurations = 0
  #setUps = 0
  /** The names of the bind-mode VIPs, by address. */
  #bindNames: ReadonlyMap<string, string> = new Map()
  #desired: Desired = { open: [], untilMs: 0, announce: [], drains: [], states: [], wakeMs: Infinity }
  readonly #batches: (readonly VipEvent[])[] = []
  #working = false
  #wake: NodeJS.Timeout | undefined
  #setUpRetry: NodeJS.Timeout | undefined
  #stopped = false

  constructor(options: VipManagerOptions) {
    this.#options = options
    this.#reported = new ReportedStates(options.log)
    this.#silent = new SilentNodes((node) => options.presenceOf?.(node))
    this.#bind = new BindAnnouncer({
      lockPort: options.bindLockPort ?? defaultBindLockPort,
      clock: () => performance.now(),
      listenChange: options.listenChange ?? (() => Promise.resolve(nodeMessages.dataPlaneNotRunning())),
      report: (errors) =>
        this.#handle(
          [...errors].map(([address, error]) => {
            const name = this.#bindNames.get(address) ?? ''
            return error === '' ? { type: 'acquired', name } : { type: 'blocked', name, error }
          }),
        ),
    })
  }

  async configure(vips: readonly VipSpec[]): Promise<void> {
    const configuration = ++this.#configurations
    const specs: VipSpec[] = []
    // Kernel mode uses the canonical form. Bind mode keeps the spelling, by which the data plane knows the address.
    const parsing = forEachInSlices(vips, (spec) =>
      specs.push({ ...spec, ...(spec.announcer === 'kernel' && { address: parsedAddress(spec.address).canonical }) }),
    )
    if (specs.length < vips.length) await parsing
    if (this.#stopped || configuration !== this.#configurations) return
    this.#clearOpenFailure()
    this.#specs = specs
    // Release the removed VIPs first, so that nftables still blocks them while their addresses are being removed.
    this.#handle([{ type: 'configure', vips: specs }])
    await this.#setUp()
    await Promise.all([this.#bind.settled(), this.#kernel?.removed()])
  }

  lease(lease: VipLease): void {
    if (lease !== null) this.#kernel?.checkOnRenewal()
    else this.#clearOpenFailure()
    this.#handle([{ type: 'lease', lease }])
  }

  setReady(ready: boolean, hasDataPlane = ready): void {
    this.#clearOpenFailure()
    this.#handle([{ type: 'ready', ready, hasDataPlane }])
  }

  setPauseTolerance(ms: number): void {
    this.#silent.toleranceMs = ms
  }

  announceAgain(only?: readonly string[]): void {
    this.#kernel?.announceAgain(this.#kernel.held(only?.map((address) => parsedAddress(address).canonical)))
  }

  setGateways(gateways: readonly GatewayState[]): void {
    const missed = this.#gateways.update(gateways, this.#desired.open)
    this.#kernel?.announceAgain(missed)
  }

  blockNewConnections(ms: number, only?: readonly string[]): boolean {
    return this.#kernel?.blockNewConnections(ms, only) ?? false
  }

  async prepareDrain({ timeoutMs, peers, limitMs, only, mayUndoPause = false }: DrainPlan): Promise<void> {
    const kernel = this.#kernel
    if (kernel?.drains?.isSupportedBy(peers) !== true) return
    const specs = kernel.held(only)
    const { paths } = kernel.drains
    this.#handle(
      specs.map(({ name, interface: device }) =>
        // Without a relay, the drain only resets the connections.
        timeoutMs === 0 || peers.every((id) => paths.isMissing(id, device))
          ? { type: 'drain', name, timeoutMs: 0 }
          : { type: 'drain', name, timeoutMs, mayUndoPause },
      ),
    )
    if (timeoutMs === 0) return
    await kernel.drains.begin(specs, peers, limitMs)
  }

  relayable({ timeoutMs, peers, only }: DrainPlan): string[] {
    const drains = this.#kernel?.drains
    if (timeoutMs === 0 || drains?.isSupportedBy(peers) !== true) return []
    return this.#kernel!.held(only).flatMap((spec) => (drains.canRelay(spec, peers) ? spec.address : []))
  }

  drainMessage(from: string, data: Uint8Array): void {
    // After a pause, the messages that have queued up can come before the timer that ends the lease.
    if (performance.now() >= this.#desired.wakeMs) this.#handle([{ type: 'tick' }])
    this.#kernel?.drains?.received(from, data)
  }

  missingRelays(): MissingRelay[] {
    return this.#kernel?.drains?.paths.missing() ?? []
  }

  limitDrains(timeoutMs: number): void {
    this.#handle([{ type: 'limit-drains', timeoutMs }])
  }

  endUnlimitedDrains(): void {
    const unlimited = this.#desired.drains.filter(({ deadlineMs }) => deadlineMs === Infinity)
    this.#handle(unlimited.map(({ spec }) => ({ type: 'drained', name: spec.name })))
  }

  endDrains(): void {
    this.#handle(this.#desired.drains.map(({ spec }) => ({ type: 'drained', name: spec.name })))
  }

  async close(): Promise<void> {
    this.#clearOpenFailure()
    this.#handle([{ type: 'close' }])
    await this.settled()
  }

  async settled(): Promise<void> {
    // If the kernel did not confirm the change, wait until its own timeouts have closed the fence.
    const openForMs = this.#kernel?.fenceFailed === true ? this.#kernel.untilMs - performance.now() : 0
    if (openForMs > 0) await new Promise((resolve) => setTimeout(resolve, Math.ceil(openForMs)))
    await this.#bind.settled()
  }

  macs(): Uint8Array {
    return this.#macs.own
  }

  introduce(node: string, macs: Uint8Array): void {
    this.#macs.introduce(node, macs)
  }

  setHeldElsewhere(addresses: readonly string[]): void {
    this.#macs.heldElsewhere = addresses.map((address) => parsedAddress(address).canonical)
  }

  status(): readonly VipStatus[] {
    const { fenceRemainingMs } = this.summary()
    const open = new Set(this.#desired.open)
    const fenceStatus = this.#kernel?.fenceStatus
    const drains = this.#kernel?.drains?.status()
    return this.#desired.states.map(({ spec }) => {
      const { name, address } = spec
      const { state, error, obstructed, sinceEpochMs, wasHeld, announcements } = this.#reported.of(name)
      return {
        name,
        address,
        state,
        sinceEpochMs,
        ...(wasHeld && { wasHeld }),
        fenceRemainingMs: open.has(spec) ? fenceRemainingMs : 0,
        announcements,
        obstructed,
        ...coded('error', error),
        ...fenceStatus,
        ...drains?.get(address),
      }
    })
  }

  summary(): VipSummary {
    const drainsVersion = this.#kernel?.drains === undefined ? 0 : this.#kernel.drains.version
    const { fenceRepairs = 0, fenceGaps = [] } = this.#kernel?.fenceStatus ?? {}
    return {
      // There are at most two gaps. Their number can fall, which must not cancel out another change.
      version:
        drainsVersion === undefined
          ? undefined
          : 3 * (this.#reported.version + fenceRepairs + drainsVersion) + fenceGaps.length,
      fenceRemainingMs: Math.max(0, Math.floor(this.#desired.untilMs - performance.now())),
    }
  }

  draining(): string[] {
    return this.#desired.drains.flatMap(({ spec, deadlineMs }) => (deadlineMs === undefined ? [] : spec.address))
  }

  works(): boolean {
    return this.#kernel?.openFailed !== true
  }

  onChange(listener: (status: readonly VipStatus[]) => void): void {
    this.#listeners.push(listener)
  }

  async stop(): Promise<void> {
    if (this.#stopped) return
    await this.close()
    await this.#kernel?.finish(() => this.endDrains())
    this.#stopped = true
    clearTimeout(this.#wake)
    const kernel = this.#kernel
    this.#kernel = undefined
    await kernel?.dispose()
    clearTimeout(this.#setUpRetry)
  }

  #clearOpenFailure(): void {
    if (this.#kernel !== undefined) this.#kernel.openFailed = false
  }

  /** Feeds a batch of events, and any batches that it causes, to `VipMachine` in order. Then notifies the listeners. */
  #handle(events: readonly VipEvent[]): void {
    if (this.#stopped || events.length === 0) return
    this.#batches.push(events)
    if (this.#working) return
    this.#working = true
    try {
      for (let next = this.#batches.shift(); next !== undefined; next = this.#batches.shift())
        this.#apply(this.#machine.stepAll(next, performance.now()))
    } finally {
      this.#working = false
    }
    this.#scheduleTick()
    if (this.#reported.update(this.#desired.states)) this.#notify()
  }

  #notify(): void {
    const status = this.status()
    for (const listener of this.#listeners) listener(status)
  }

  #apply(desired: Desired): void {
    const before = this.#desired
    this.#desired = desired
    this.#kernel?.apply(desired)
    if (desired.open !== before.open)
      this.#bind.want(desired.open.filter(({ announcer }) => announcer === 'bind').map(({ address }) => address))
  }

  /** Prepares each VIP's mode, and tells `VipMachine` which VIPs it may hold. */
  async #setUp(): Promise<void> {
    clearTimeout(this.#setUpRetry)
    const setUp = ++this.#setUps
    const steps = this.#setUpSteps()
    while (!this.#stopped && setUp === this.#setUps && steps.next().done !== true)
      if (this.#specs.length > maxVipsPerTurn) await nextTurn()
  }

  *#setUpSteps(): Generator<void, void> {
    const { bind = [], kernel = [] } = Object.groupBy(this.#specs, ({ announcer }) => announcer)
    this.#bindNames = new Map(bind.toReversed().map(({ address, name }) => [address, name]))
    this.#handle(bind.map(({ name }) => ({ type: 'guarded', name })))
    if (kernel.length === 0 && this.#kernel === undefined && !hasLeftoverFence(this.#options.tableName)) return
    yield
    const error = yield* this.#configureKernel(kernel)
    if (error === '') return
    this.#options.log('error', `VIPs cannot be held: ${textOf(error)}`)
    this.#handle(kernel.map(({ name }) => ({ type: 'refused', name, error })))
    this.#retrySetUp()
  }

  #retrySetUp(): void {
    clearTimeout(this.#setUpRetry)
    this.#setUpRetry = setTimeout(() => void this.#setUp(), setUpRetryMs)
  }

  *#configureKernel(specs: readonly VipSpec[]): Generator<void, Reason> {
    try {
      this.#kernel ??= new KernelMode(this.#options, {
        macs: this.#macs,
        silent: this.#silent,
        changed: () => this.#notify(),
        gatewaysOf: (spec) => this.#gateways.of(spec),
        desired: () => this.#desired,
        handle: (events) => this.#handle(events),
        announced: (name) => this.#reported.announced(name),
        setUp: () => void this.#setUp(),
        retrySetUp: () => this.#retrySetUp(),
      })
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
      if (error.code === 'EPROTONOSUPPORT') return nodeMessages.noNftables({ code: error.code })
      return nodeMessages.noNetworkPermission({ error: error.message })
    }
    return yield* this.#kernel.configure(specs)
  }

  /** Schedules the next `tick` event of `VipMachine`, such as for the end of the lease or the next announcement. */
  #scheduleTick(): void {
    clearTimeout(this.#wake)
    if (this.#stopped || this.#desired.wakeMs === Infinity) return
    this.#wake = setTimeout(
      () => this.#handle([{ type: 'tick' }]),
      Math.max(0, Math.ceil(this.#desired.wakeMs - performance.now())),
    )
  }
}
