/**
 * Turns the checks of routes and gateways (`node/cluster/probes`) into faults. A check that fails here is a fault only while it
 * works on another node. Otherwise the network may forbid the probe, and the result is "not checked". If it has worked
 * before and no client has arrived since, an outage is suspected. Clients that connect through a gateway overrule its checks. Pure.
 */
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { GatewayMeasurement } from '../../../vip/gateways/monitor.ts'
import { isDown, pathKey, routeKey, type CheckResults, type CheckState, type PathCheck } from '../probes/results.ts'
import type { Fault, Measurement } from '../../base/ipc/measurements.ts'
import type { GatewayRecord } from './gateway-record.ts'

export interface Probed {
  readonly results: CheckResults
  /** The current measurements of the other nodes. */
  readonly peers: readonly Measurement[]
}

/** What is known about the clients of a gateway. `isForced`: an operator has forced VIPs of its network on this node. */
interface Clients {
  readonly record: GatewayRecord | undefined
  readonly isForced: boolean
}

const isPassing = (state: string | undefined): boolean => state === 'up' || state === 'lossy' || state === 'poor'
/** Whether a check has worked lately, so that its subject counts as checked. */
export const hasWorked = (state: CheckState | undefined): boolean => state !== undefined && !isDown(state)

/** The findings of one measurement. */
export class PathFindings {
  /** The states to gossip, under names that are alike on all nodes. */
  readonly checks: Record<string, CheckState> = {}
  readonly unchecked: Reason[] = []
  /** The checks that fail through a fault of this node. */
  readonly confirmed = new Set<string>()
  /** The forwarding checks that pass on another node, and so must keep running here; by `pathKey`. */
  readonly awaited = new Set<string>()
  /** By the first VIP of a network. */
  readonly suspected = new Map<string, Fault>()
  /** The checks that have passed on any node, each with the first VIP of its network. */
  readonly #passed: Map<string, string>
  /** The networks, by their first VIP, on which a gateway has forwarded a probe or a client has connected. */
  readonly verified: Set<string>
  readonly #probed: Probed
  readonly #paused = new Set<string>()
  readonly #confirmedBefore: ReadonlySet<string>

  constructor(probed: Probed, before: PathFindings | undefined) {
    this.#probed = probed
    this.#confirmedBefore = before?.confirmed ?? new Set()
    this.#passed = before === undefined ? new Map() : before.#passed
    this.verified = before?.verified ?? new Set()
  }

  /** Records a new client on the network of this VIP. The checks that fail nevertheless say nothing about clients. */
  reached(vip: string): void {
    this.verified.add(vip)
    for (const [check, network] of this.#passed)
      if (network === vip && (this.checks[check] === 'failing' || isDown(this.checks[check])))
        this.#passed.delete(check)
  }

  /** `name`: the network's first VIP. A network on which no node has a default route needs none. */
  route(
    network: { readonly interface: string; readonly isV6: boolean },
    name: string,
    isNeeded: boolean,
  ): Fault | undefined {
    const check = `${name} route`
    this.#enter(check, routeKey(network))
    if (this.#hasStopped(check, name))
      this.suspected.set(name, { kind: 'gateway', reason: faultsMessages.routeLost({ device: network.interface }) })
    if (!isNeeded || !this.#isConfirmed(check, '', true)) return undefined
    return { kind: 'gateway', reason: faultsMessages.noDefaultRoute({ name, device: network.interface }) }
  }

  /**
   * The fault of a gateway that replies to ARP or neighbour discovery: `gateway` if it drops this node's packets, and
   * `tracked` if it drops the large ones, since some clients are then still served.
   * @param probe its entry in `Measurement.probes`
   * @param isLossless whether those replies are complete
   * @param vip the first one of its network
   */
  gateway(
    target: GatewayMeasurement,
    probe: string,
    isLossless: boolean,
    vip: string,
    clients: Clients,
  ): Fault | undefined {
    const { address: name, interface: device } = target
    const state = (check: PathCheck): CheckState | undefined => this.#enter(`${probe} ${check}`, pathKey(target, check))
    const fails = (check: PathCheck): boolean => this.#isConfirmed(`${probe} ${check}`, probe, isLossless)
    const [echo, transit] = [state('echo'), state('transit')]
    const large = [state('large-echo'), state('large-transit')]
    const isOverruled = (check: 'echo' | 'transit'): boolean => clients.record?.overrules(check) === true
    if (!isOverruled('transit') && this.#passesElsewhere(`${probe} transit`))
      this.awaited.add(pathKey(target, 'transit'))
    if (isPassing(transit) || isOverruled('transit')) this.verified.add(vip)
    const stopped = (['echo', 'transit'] as const).filter(
      (check) => !isOverruled(check) && this.#hasStopped(`${probe} ${check}`, vip),
    )
    if (stopped.length > 0 && !hasWorked(transit))
      this.suspected.set(vip, { kind: 'gateway', reason: faultsMessages.forwardingStopped({ name, device }) })
    // The small packets show that the network allows this probe.
    else if (hasWorked(transit) && large.every(isDown) && (transit === 'up' || !isLossless))
      this.suspected.set(vip, { kind: 'tracked', reason: faultsMessages.largePackets({ name, device }) })
    // A gateway that forwards this node's packets need not reply to its echo requests.
    for (const check of hasWorked(transit) ? [] : (['transit', 'echo'] as const)) {
      const drops = this.#drops(check, probe, isLossless, clients)
      if (drops !== undefined && check === 'transit') this.awaited.add(pathKey(target, check))
      if (drops !== undefined)
        return { kind: 'gateway', reason: faultsMessages.gatewayDrops({ name, device }), ...drops }
    }
    const isTooLarge =
      (hasWorked(transit) && fails('large-transit')) || (hasWorked(echo) && !hasWorked(large[1]) && fails('large-echo'))
    if (!hasWorked(transit)) this.unchecked.push(faultsMessages.forwardingUnchecked({ address: name }))
    if (isTooLarge) return { kind: 'tracked', reason: faultsMessages.largePackets({ name, device }) }
    if (!large.some(hasWorked)) this.unchecked.push(faultsMessages.mtuUnchecked({ address: name }))
    return undefined
  }

  /** The fault of a tracked address that replies to ARP or neighbour discovery. */
  tracked(target: GatewayMeasurement, isLossless: boolean, clients: Clients): Fault | undefined {
    const { address: name } = target
    this.#enter(`${name} echo`, pathKey(target, 'echo'))
    const drops = this.#drops('echo', name, isLossless, clients)
    return drops && { kind: 'tracked', reason: faultsMessages.trackedDrops({ name }), ...drops }
  }

  /** Undefined unless a check of small packets is a fault. */
  #drops(
    check: 'echo' | 'transit',
    probe: string,
    isLossless: boolean,
    { record, isForced }: Clients,
  ): Pick<Fault, 'advisory'> | undefined {
    const name = `${probe} ${check}`
    if (record !== undefined && isDown(this.checks[name]) && this.#passesElsewhere(name)) record.isContested = true
    if (record?.overrules(check) || this.#paused.has(name) || !this.#isConfirmed(name, probe, isLossless))
      return undefined
    return record?.awaitsClients(check, isForced) ? { advisory: true } : {}
  }

  #passesElsewhere(check: string): boolean {
    return this.#probed.peers.some(({ checks }) => isPassing(checks?.[check]) || checks?.[check] === 'missed')
  }

  #enter(check: string, key: string): CheckState | undefined {
    const state = this.#probed.results.get(key)
    if (state === 'paused') this.#paused.add(check)
    // Other nodes see a paused check as dead.
    if (state !== undefined) this.checks[check] = state === 'paused' ? 'dead' : state
    return state
  }

  #hasStopped(check: string, vip: string): boolean {
    const passesElsewhere = this.#confirmedBefore.has(check)
    if (passesElsewhere || isPassing(this.checks[check])) this.#passed.set(check, vip)
    return isDown(this.checks[check]) && this.#passed.has(check)
  }

  #isConfirmed(check: string, probe: string, isLossless: boolean): boolean {
    const own = this.checks[check]
    if (!isDown(own)) return false
    const { peers } = this.#probed
    const others = peers.flatMap(({ checks }) => checks?.[check] ?? [])
    const isWitness = ({ checks, probes }: Measurement): boolean => {
      const state = checks?.[check]
      // A node whose link is lossy is a witness too. Other loss may be a rate limit, which needs longer evidence.
      const isExplained = isPassing(state) && (probes[probe] ?? 'up') !== 'up'
      if (own === 'dead') return state === 'up' || state === 'lossy' || isExplained
      return isLossless && (state === 'up' || isExplained)
    }
    // A known fault stays while the witness loses a probe or restarts, but not once the check fails everywhere.
    const isKnown = this.#confirmedBefore.has(check) && (others.length === 0 || !others.every(isDown))
    // No node without this gateway can be a witness. The same failure at another gateway is evidence instead.
    const isAlike = (other: string): boolean => other !== check && other.endsWith(check.slice(probe.length))
    const isImplied =
      peers.length > 0 &&
      peers.every(({ probes }) => probes[probe] === 'down') &&
      [...this.#confirmedBefore].some(isAlike)
    if (isKnown || isImplied || peers.some(isWitness)) this.confirmed.add(check)
    return this.confirmed.has(check)
  }
}
