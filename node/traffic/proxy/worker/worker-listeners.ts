/** Keeps a worker's sockets in step with its table, and removed ones until their clients have finished. */
import { performance } from 'node:perf_hooks'
import { coded, type Coded, type Message } from '../../../../messages/message.ts'
import type { PortUse } from '../../../config/values/port-use.ts'
import { Listening } from '../listener/listener.ts'
import { ServedListener } from '../listener/served-listener.ts'
import type { MemberPool } from '../listener/upstreams.ts'
import type { PoolSet } from '../pool/pool-set.ts'
import type { ListenerPlan, PlacePlan } from '../route/table.ts'
import type { Runtime } from '../runtime/runtime.ts'
import type { DatagramTransport } from '../transport/datagrams.ts'

/** Why a listener does not listen. `address`: only this one of its several addresses is affected. */
export type ListenerFailure = { readonly listener: string; readonly address?: string } & Coded<'error'>

/** A listener of the new table. */
interface Wanted {
  readonly plan: ListenerPlan
  /** Without the VIPs that must not be listened on. */
  readonly places: readonly PlacePlan[]
  /** Its addresses that are open already, or have inherited their sockets. */
  readonly open: Map<string, Listening>
  /** If it keeps none of its addresses: the former ones. They stay until a new one is open. */
  readonly former: Listening[]
}

export class WorkerListeners {
  /** The addresses that have sockets. */
  readonly open = new Set<Listening>()
  /** Removed addresses whose clients are still draining. */
  readonly leaving = new Set<Listening>()
  readonly #runtime: Runtime
  readonly #members: MemberPool
  readonly #datagrams: DatagramTransport
  readonly #apiPort: PortUse | undefined

  constructor(runtime: Runtime, members: MemberPool, datagrams: DatagramTransport, apiPort: PortUse | undefined) {
    this.#runtime = runtime
    this.#members = members
    this.#datagrams = datagrams
    this.#apiPort = apiPort
  }

  /**
   * Opens and closes sockets. Call `settle` afterwards.
   * @param held the VIP addresses that may be listened on; undefined: all
   */
  async update(plans: readonly ListenerPlan[], pools: PoolSet, held?: readonly string[]): Promise<ListenerFailure[]> {
    const addresses = held && new Set(held)
    const isHeld = ({ isVip, address }: PlacePlan): boolean => !isVip || addresses?.has(address) !== false
    // By slot, which stays with an HTTP listener that gets another name.
    const wanted = new Map<number, Wanted>()
    for (const plan of plans) {
      const places = plan.places.filter(isHeld)
      if (places.length > 0) wanted.set(plan.slot, { plan, places, open: new Map(), former: [] })
    }
    const unwanted: Listening[] = []
    for (const listening of this.open) {
      const { slot, protocol } = listening.runtime.plan
      const one = wanted.get(slot)
      const place = one?.places.find(({ address }) => address === listening.place.address)
      if (place === undefined || one!.plan.protocol !== protocol) unwanted.push(listening)
      else one!.open.set((listening.place = place).address, listening)
    }
    // The swap: from here on new requests use the new table. Those in progress keep the routes that they began with.
    for (const { plan, open } of wanted.values())
      for (const listener of listenersOf(open.values()))
        if (samePorts(listener.runtime.plan, plan)) listener.update(plan, pools)
    // A listener that cannot move keeps its older plan, but must not miss a site's new guard.
    for (const { runtime } of this.open) runtime.followSites()
    this.#dismiss(unwanted, wanted, pools, isHeld)
    const failures: ListenerFailure[] = []
    // After a failover, single ports must not wait for large ranges.
    for (const one of [...wanted.values()].sort(
      ({ plan: a }, { plan: b }) => a.portEnd - a.port - (b.portEnd - b.port),
    ))
      failures.push(...(await this.#listen(one, pools)))
    return failures
  }

  #dismiss(
    unwanted: readonly Listening[],
    wanted: ReadonlyMap<number, Wanted>,
    pools: PoolSet,
    isHeld: (place: PlacePlan) => boolean,
  ): void {
    if (unwanted.length === 0) return
    const moved = new Set([...wanted.values()].filter(({ open }) => open.size === 0))
    const successors = new Map<string, readonly [Wanted, PlacePlan]>()
    for (const one of wanted.values())
      for (const place of one.places) successors.set(endpointOf(place, one.plan), [one, place])
    for (const listening of unwanted) {
      const { place, runtime } = listening
      const own = wanted.get(runtime.plan.slot)
      // A moved listener is removed only after a new address is bound, so a failure leaves it. Not on a lost VIP.
      if (own !== undefined && moved.has(own) && isHeld(place)) {
        own.former.push(listening)
        continue
      }
      // An address keeps its sockets if its listener is renamed, or if it goes to another listener.
      const [heir, heirPlace] = successors.get(endpointOf(place, runtime.plan)) ?? []
      if (heir !== undefined && !heir.open.has(place.address) && runtime.plan.protocol !== 'udp') {
        const successor = this.#add(heir, heirPlace!, pools)
        if (successor.runtime.tlsError === undefined) successor.inheritPorts(listening, heir.plan)
      }
      this.remove(listening, !isHeld(place))
    }
  }

  #add({ plan, open }: Wanted, place: PlacePlan, pools: PoolSet): Listening {
    const listener =
      open.values().next().value?.listener ?? new ServedListener(plan, pools, this.#runtime, this.#members)
    const listening = new Listening(listener, place, this.#datagrams)
    open.set(place.address, listening)
    return listening
  }

  /** A listener keeps its old sockets and its old table only if none of its addresses can be opened as planned. */
  async #listen(wanted: Wanted, pools: PoolSet): Promise<ListenerFailure[]> {
    const { plan, places, open, former } = wanted
    const all = places.map((place) => open.get(place.address) ?? this.#add(wanted, place, pools))
    const failures: ListenerFailure[] = []
    const fail = (error: Message, where?: { address: string }): void =>
      void failures.push({ listener: plan.name, ...where, ...coded('error', error) })
    const { tlsError } = all[0]!.runtime
    if (tlsError !== undefined) fail(tlsError)
    let isOpen = false
    for (const listening of all) {
      // Binding thousands of listeners is progress, although the timer may not get a turn.
      this.#runtime.shared.turn()
      if (tlsError !== undefined && !listening.listens) continue
      const previous = listening.listens ? listening : former[0]
      const error = listening.listensOn(plan) ? undefined : await listening.listen(plan, previous, this.#apiPort)
      if (error === undefined) isOpen = true
      else fail(error, plan.places.length > 1 ? { address: listening.place.address } : undefined)
    }
    if (isOpen) {
      for (const listener of listenersOf(all)) if (listener.runtime.plan !== plan) listener.update(plan, pools)
      // Also closes the ports that are left from a failed rebind.
      for (const listening of all) listening.leaveOthers(plan)
      for (const listening of former) this.remove(listening, false)
    }
    for (const listening of all) {
      if (listening.listens) this.open.add(listening)
      else if (this.open.has(listening)) this.remove(listening, false)
      else listening.listener.parts.delete(listening)
    }
    return failures
  }

  /** Stops listening on an address. The parameters are those of `Listening.remove`. */
  remove(listening: Listening, lost: boolean, limitMs?: number): void {
    this.open.delete(listening)
    listening.remove(performance.now(), lost, limitMs)
    // Also without clients: the kernel may have accepted one that the transport has not reported yet.
    this.leaving.add(listening)
  }

  settle(): void {
    this.#clearDatagramPorts()
    this.#recheckAll()
  }

  /** A draining UDP socket would take datagrams from its successor on the port. */
  #clearDatagramPorts(): void {
    for (const listening of [...this.leaving, ...this.open]) {
      if (!listening.drainsDatagrams) continue
      for (const other of this.open)
        if (other.runtime.plan.protocol === 'udp' || other.runtime.plan.http3) listening.yieldTo(other)
    }
  }

  /** For the listeners that have kept an older plan. A renamed or moved one follows the lists of its successor. */
  #recheckAll(): void {
    const current = listenersOf(this.open)
    for (const { recheck } of current) recheck.update()
    if (this.leaving.size === 0) return
    const successors = new Map<string, Listening>()
    for (const listening of this.open) {
      const { place, runtime } = listening
      successors.set(runtime.plan.name, listening).set(endpointOf(place, runtime.plan), listening)
    }
    for (const { listener, place } of this.leaving) {
      if (current.has(listener)) continue
      const { recheck } = listener
      const { plan } = recheck.guarding
      const successor = successors.get(plan.name) ?? successors.get(endpointOf(place, plan))
      recheck.guarding = successor?.runtime ?? recheck.guarding
      recheck.update()
    }
  }

  /** Closes what has not finished in time. */
  sweep(nowMs: number): void {
    for (const listening of this.leaving) {
      listening.sweep(nowMs)
      if (!listening.over) continue
      this.leaving.delete(listening)
      listening.listener.parts.delete(listening)
    }
  }
}

const listenersOf = (addresses: Iterable<Listening>): Set<ServedListener> =>
  new Set(Array.from(addresses, ({ listener }) => listener))

const endpointOf = ({ address }: PlacePlan, { port, protocol }: ListenerPlan): string =>
  `${address} ${port} ${protocol}`

const samePorts = (a: ListenerPlan, b: ListenerPlan): boolean => a.port === b.port && a.portEnd === b.portEnd
