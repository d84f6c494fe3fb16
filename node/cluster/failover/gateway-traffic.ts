/** Decides from real traffic which gateways count for placement, and which of their probes. The caller passes in the time. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { GatewayMeasurement } from '../../../vip/gateways/monitor.ts'
import { isDown, pathKey, type TrafficSource, type Watch } from '../probes/results.ts'
import { GatewayRecord, type GatewayCheck } from './gateway-record.ts'
import type { Probed } from './path-faults.ts'

/** Bounds the kernel's rules, and the time to write them. Other gateways are judged by their probes alone. */
const maxWatches = 16

/** A gateway, and what is known of its network. */
export interface NetworkGateway {
  readonly gateway: GatewayMeasurement
  /** Its entry in `Measurement.probes`. */
  readonly probe: string
  /** Clients are sent to this node. */
  readonly holds: boolean
  readonly hasDefaultRoute: boolean
  /** With `forward: direct`, the members respond, so this node cannot see which routes the clients use. */
  readonly hasDirectReturn: boolean
  /** Such a client has arrived since the last measurement. */
  readonly hasDirectClient: boolean
}

export interface Judgement {
  /** By `gatewayKey`. `unused`: nothing depends on the gateway. `unprobed`: its silence means nothing. */
  readonly exempt: Map<string, 'unused' | 'unprobed'>
  /** For `Measurement.checks`. */
  readonly checks: Record<string, string>
  readonly unchecked: Reason[]
}

type Address = Pick<Watch, 'interface' | 'address'>
export const gatewayKey = (one: Address): string => `${one.interface} ${one.address}`

function failingChecks(gateway: GatewayMeasurement, probed: Probed | undefined): GatewayCheck[] {
  const [echo, transit] = (['echo', 'transit'] as const).map((check) => probed?.results.get(pathKey(gateway, check)))
  const fails = (state: string | undefined): boolean => state === 'failing' || isDown(state)
  const failing: GatewayCheck[] = gateway.isSilent || gateway.state === 'down' ? ['neighbour'] : []
  if (fails(echo)) failing.push('echo')
  if (fails(transit)) failing.push('transit')
  return failing
}

export class GatewayTraffic {
  readonly #source: TrafficSource
  #records = new Map<string, GatewayRecord>()

  constructor(source: TrafficSource) {
    this.#source = source
  }

  recordOf(gateway: Address): GatewayRecord | undefined {
    return this.#records.get(gatewayKey(gateway))
  }

  /** Call it for each measurement. `vips`: their addresses, in the same array until they change. */
  judge(gateways: readonly NetworkGateway[], vips: readonly string[], nowMs: number, probed?: Probed): Judgement {
    for (const [watch, times] of this.#source.read(nowMs)) this.recordOf(watch)?.observe(times)
    this.#records = new Map(
      gateways.map(({ gateway }) => [gatewayKey(gateway), this.recordOf(gateway) ?? new GatewayRecord()]),
    )
    const wanted = gateways.flatMap(({ gateway, holds, hasDirectClient }) => {
      const record = this.recordOf(gateway)!
      record.hasEchoed ||= probed?.results.get(pathKey(gateway, 'echo')) === 'up'
      if (hasDirectClient) record.observeDirectClient()
      record.update(gateway, failingChecks(gateway, probed), holds, nowMs)
      return record.watches(gateway)
    })
    const urgency = (watch: Watch): number => (watch.subject === 'use' ? 1 : this.recordOf(watch)!.isContested ? 2 : 0)
    if (wanted.length > maxWatches) wanted.sort((a, b) => urgency(b) - urgency(a))
    const unobserved = this.#source.watch(wanted.slice(0, maxWatches), vips) ? wanted.slice(maxWatches) : wanted
    const maybeUsed = new Set(unobserved.filter(({ subject }) => subject === 'use').map(gatewayKey))
    const judgement: Judgement = { exempt: new Map(), checks: {}, unchecked: [] }
    for (const one of gateways) this.#enter(judgement, one, maybeUsed.has(gatewayKey(one.gateway)), probed?.peers ?? [])
    return judgement
  }

  #enter(
    { exempt, checks, unchecked }: Judgement,
    one: NetworkGateway,
    mayBeUsed: boolean,
    peers: Probed['peers'],
  ): void {
    const { gateway, probe } = one
    const record = this.recordOf(gateway)!
    const names = { address: gateway.address, device: gateway.interface }
    /** Gossips a fact, and returns whether any node knows it. */
    const share = (fact: string, isKnownHere: boolean): boolean => {
      if (isKnownHere) checks[`${probe} ${fact}`] = 'up'
      return isKnownHere || peers.some((peer) => peer.checks?.[`${probe} ${fact}`] === 'up')
    }
    const repliesElsewhere = peers.some(({ probes }) => probes[probe] === 'up')
    record.isContested = gateway.state === 'down' && repliesElsewhere
    const isNeeded =
      mayBeUsed ||
      one.hasDirectReturn ||
      (!one.hasDefaultRoute && peers.length > 0 && (repliesElsewhere || gateway.state === 'up'))
    if (gateway.isDefault === false && !share('used', record.isUsed) && !isNeeded) {
      record.isContested = false
      exempt.set(gatewayKey(gateway), 'unused')
      if (gateway.state === 'down') unchecked.push(faultsMessages.unusedRoute(names))
      return
    }
    const isOverruled = record.overrules('neighbour')
    const servesSilently = share('clients', isOverruled)
    // Many routers ignore requests from outside their subnet. A reply to any standby shows that this one does not.
    const ignoresProbes = gateway.isOffSubnet
      ? !share('standby', record.hasRepliedToStandby)
      : servesSilently && !one.holds
    const isMeaningless = ignoresProbes && !record.hasReplied && !record.failsClients
    if (!isMeaningless && !(isOverruled && gateway.state === 'down')) return
    exempt.set(gatewayKey(gateway), 'unprobed')
    unchecked.push(faultsMessages.gatewayUnchecked(names))
  }
}
