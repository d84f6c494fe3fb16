/** Tells the workers which source addresses this node has, and reports pools that have none. */
import { textOf, type Message } from '../../../../messages/message.ts'
import type { VipStatus } from '../../../../vip/kernel/types.ts'
import type { EffectiveDocument, Pool } from '../../../config/schema/document.ts'
import type { Page, Sample } from '../../../observe/metrics/metrics.ts'
import { isHostAddress } from '../../../traffic/proxy/pool/host-addresses.ts'
import { isHandedOver, SourceState, type SourceAddress } from '../../../traffic/proxy/route/source-plan.ts'
import type { PoolPlan, RouteTable } from '../../../traffic/proxy/route/table.ts'
import type { FailedPools, Service, ServiceContext } from '../../../services/context.ts'
import { snatMessages } from '../messages/en.ts'
import { vipsWithoutFallback } from '../fallback.ts'

/** A VIP that is still held this long after its hand-over began stays here. */
const leavingMs = 3000

export class SnatService implements Service {
  readonly #context: Pick<ServiceContext, 'log' | 'cluster'>
  #addresses = new Map<string, SourceAddress>()
  #pools = new Map<string, readonly SourceAddress[]>()
  /** An unchanged pool keeps its plan, so that it is not sent to the workers again. */
  readonly #plans = new WeakMap<PoolPlan, PoolPlan>()
  #vips: ReadonlySet<string> = new Set()
  /** Set while a pool has source addresses. */
  #document: EffectiveDocument | undefined
  #withoutFallback: readonly string[] | undefined
  #statuses: readonly VipStatus[] = []
  /** The VIPs that are about to be handed over, and until when. */
  readonly #leaving = new WeakMap<SourceAddress, number>()
  #failed = { pools: [] as readonly string[], sinceMs: 0 }
  #problem: Message | undefined

  constructor(context: Pick<ServiceContext, 'log' | 'cluster'>) {
    this.#context = context
  }

  #readDocument({ pools, vips }: EffectiveDocument): void {
    const before = this.#addresses
    this.#addresses = new Map()
    this.#pools = new Map()
    const sourceOf = (address: string): SourceAddress => {
      const source = this.#addresses.get(address) ??
        before.get(address) ?? { address, state: new Uint8Array(new SharedArrayBuffer(2)) }
      this.#addresses.set(address, source)
      return source
    }
    for (const { name, sourceAddresses } of pools)
      if (sourceAddresses?.length) this.#pools.set(name, sourceAddresses.map(sourceOf))
    // `haechi run` manages no VIPs.
    this.#vips = new Set(this.#context.cluster === undefined ? [] : vips.map(({ address }) => address))
    this.everySecond()
  }

  extendTable(document: EffectiveDocument, table: RouteTable): RouteTable {
    this.#readDocument(document)
    this.#document = this.#pools.size === 0 ? undefined : document
    this.#withoutFallback = undefined
    if (this.#pools.size === 0) return table
    const byClient = new Set(document.pools.filter(selectsByClient).map(({ name }) => name))
    const pools = table.pools.map((plan) => {
      const sources = this.#pools.get(plan.name)
      if (sources === undefined) return plan
      const known = this.#plans.get(plan)?.sources
      const keepsSource = byClient.has(plan.name)
      if (
        this.#plans.get(plan)?.keepsSource !== keepsSource ||
        known?.length !== sources.length ||
        known.some((source, index) => source !== sources[index])
      )
        this.#plans.set(plan, { ...plan, sources, keepsSource })
      return this.#plans.get(plan)!
    })
    return { ...table, pools }
  }

  useVips(statuses: readonly VipStatus[]): void {
    this.#statuses = statuses
    if (this.#addresses.size === 0) return
    const byAddress = new Map(statuses.map((status) => [status.address, status]))
    const isDraining = statuses.some(({ drain }) => drain !== undefined)
    const wasPaused = statuses.some(({ drain }) => drain?.unlimited === true)
    for (const [address, source] of this.#addresses) {
      if (!this.#vips.has(address)) continue
      const status = byAddress.get(address)
      if (status?.state !== 'held') this.#leaving.delete(source)
      source.state.set([
        this.#stateOf(source, status, wasPaused || (isDraining && isHandedOver(source))),
        Number(status?.drainers !== undefined),
      ])
    }
  }

  /** @param hasClients this node still serves clients from the time when it had the address */
  #stateOf(source: SourceAddress, status: VipStatus | undefined, hasClients: boolean): number {
    if (status?.state === 'held')
      return performance.now() < (this.#leaving.get(source) ?? 0) ? SourceState.draining : SourceState.owned
    if (status?.drain !== undefined) return SourceState.draining
    return hasClients ? SourceState.released : SourceState.standby
  }

  vipsLeaving(addresses: readonly string[] | undefined): void {
    for (const address of addresses ?? this.#vips) {
      const source = this.#addresses.get(address)
      if (source !== undefined) this.#leaving.set(source, performance.now() + leavingMs)
    }
    this.useVips(this.#statuses)
  }

  limitIdleClients(addresses: Set<string>): void {
    if (this.#document === undefined) return
    this.#withoutFallback ??= vipsWithoutFallback(this.#document)
    for (const address of this.#withoutFallback) addresses.delete(address)
  }

  everySecond(): void {
    this.useVips(this.#statuses)
    for (const { address, state } of this.#addresses.values())
      if (!this.#vips.has(address)) state[0] = isHostAddress(address) ? SourceState.owned : SourceState.missing
    const names: string[] = []
    for (const [name, sources] of this.#pools)
      if (sources.every(({ state }) => state[0] === SourceState.missing)) names.push(name)
    const problem = names.length === 0 ? undefined : snatMessages.missing({ name: names[0]!, total: names.length })
    if (problem !== undefined && this.#problem === undefined) this.#context.log('warn', textOf(problem))
    this.#problem = problem
    if (names.join() !== this.#failed.pools.join()) this.#failed = { pools: names, sinceMs: performance.now() }
  }

  failedPools(): readonly FailedPools[] {
    const { pools, sinceMs } = this.#failed
    return this.#problem === undefined ? [] : [{ pools, reason: this.#problem, forMs: performance.now() - sinceMs }]
  }

  problems(): readonly Message[] {
    return this.#problem === undefined ? [] : [this.#problem]
  }

  metrics(page: Page): void {
    if (this.#addresses.size === 0) return
    page.gauge(
      'haechi_source_address_available',
      'Whether this node has a source address of a SNAT pool.',
      [...this.#addresses.values()].map(({ address, state }): Sample => [
        { address },
        Number(state[0] === SourceState.owned),
      ]),
    )
  }
}

function selectsByClient({ sourceAddressSelection = 'auto', persistence, balance, hash }: Pool): boolean {
  if (sourceAddressSelection !== 'auto') return sourceAddressSelection === 'client'
  return (persistence?.type ?? 'none') !== 'none' || (balance === 'hash' && (hash?.on ?? 'source') === 'source')
}
