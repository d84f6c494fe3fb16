/**
 * Turns the probes of this node's ports (`node/cluster/probes`) into faults. A port that its firewall blocks is a fault only
 * while another node's lets the same probe pass, because a firewall may admit the VIP alone. Pure.
 */
import { faultsMessages } from '../../../messages/en/faults.ts'
import type { Reason } from '../../../messages/reason.ts'
import { isDown, portKey, type CheckResults, type NetworkPorts } from '../probes/results.ts'
import type { Fault, ProbedVip } from '../../base/ipc/measurements.ts'
import {
  hasService,
  numbersOf,
  serviceSetOf,
  type ListenerServices,
  type Port,
  type ServiceList,
  type ServiceSet,
} from '../../base/ipc/services.ts'
import { hasWorked, type Probed } from './path-faults.ts'

interface ProbedListener extends ListenerServices {
  readonly port: Port
  /** Of its port in the results. */
  readonly key: string
}

export interface PortFindings {
  readonly faults: readonly Fault[]
  /** See `Measurement.suspected`. */
  readonly suspected: readonly Fault[]
  readonly unchecked: readonly Reason[]
  /** See `Measurement.openPorts`. */
  readonly open: ServiceSet
}

/** Clients that came without a pause of `gapMs` for `steadyMs` are missed for `missedMs` after they stop. */
const arrivals = { gapMs: 5000, steadyMs: 2500, missedMs: 300_000 } as const

export class PortFaults {
  /** The networks of the VIPs, each with its distinct ports. */
  networks: readonly NetworkPorts[] = []
  #digest = ''
  /** By position in the list of services. */
  #listeners: readonly (ProbedListener | undefined)[] = []
  /** The ports that clients reach although their probes fail. */
  readonly #reached = new Set<string>()
  /** The ports whose probes have passed on any node. */
  readonly #passed = new Set<string>()
  /** By port: the start and the end of its latest run of new clients. */
  readonly #runs = new Map<string, { readonly fromMs: number; toMs: number }>()
  #keys: readonly string[] = []
  #last: { readonly results: CheckResults; readonly peers: string; readonly findings: PortFindings } | undefined

  /** `vips`: those on a real network. */
  configure(vips: readonly ProbedVip[], list: ServiceList): void {
    const networks = new Map<string, { interface: string; isV6: boolean; ports: Map<string, Port> }>()
    const networkOf = new Map(
      vips.map(({ name, address, interface: device }) => {
        const isV6 = address.includes(':')
        const key = `${device} ${isV6}`
        if (!networks.has(key)) networks.set(key, { interface: device, isV6, ports: new Map() })
        return [name, networks.get(key)!] as const
      }),
    )
    this.#listeners = list.listeners.map((listener) => {
      const [{ port }, network] = [listener, networkOf.get(listener.vip)]
      if (port === undefined || network === undefined) return undefined
      const key = portKey(network, port)
      network.ports.set(key, port)
      return { ...listener, port, key }
    })
    this.networks = [...networks.values()].map((network) => ({ ...network, ports: [...network.ports.values()] }))
    const keys = new Set(this.#listeners.flatMap((one) => one?.key ?? []))
    this.#keys = [...keys]
    for (const set of [this.#reached, this.#passed, this.#runs])
      for (const key of set.keys()) if (!keys.has(key)) set.delete(key)
    this.#digest = list.digest
    this.#last = undefined
  }

  /** Records new clients of the listeners at these positions. Those of the first failed probe may be older than it. */
  accepted(positions: readonly number[], nowMs: number): void {
    const results = this.#last?.results
    for (const at of positions) {
      const key = this.#listeners[at]?.key ?? ''
      const run = this.#runs.get(key)
      if (run !== undefined && nowMs - run.toMs < arrivals.gapMs) run.toMs = nowMs
      else this.#runs.set(key, { fromMs: nowMs, toMs: nowMs })
      const state = results?.get(key)
      if (this.#reached.has(key) || (state !== 'failing' && !isDown(state))) continue
      this.#reached.add(key)
      this.#last = undefined
    }
  }

  /** Whether a port without a working probe has never been reached, or has lost its steady clients. */
  lacksEvidence(results: CheckResults, nowMs: number): boolean {
    return this.#keys.some((key) => {
      if (hasWorked(results.get(key))) return false
      const run = this.#runs.get(key)
      if (run === undefined) return !this.#passed.has(key)
      const silentMs = nowMs - run.toMs
      return run.toMs - run.fromMs >= arrivals.steadyMs && silentMs >= arrivals.gapMs && silentMs < arrivals.missedMs
    })
  }

  /** Whether a port fails its probe and has never had a client. */
  isUnreached(results: CheckResults): boolean {
    return this.#keys.some((key) => isDown(results.get(key)) && !this.#runs.has(key))
  }

  /** Does work for each listener only if something has changed. */
  find({ results, peers }: Probed): PortFindings {
    const elsewhere = peers.flatMap(({ digest, openPorts }) => (digest === this.#digest ? (openPorts ?? []) : []))
    if (this.#last?.results !== results || this.#last.peers !== elsewhere.join())
      this.#last = { results, peers: elsewhere.join(), findings: this.#evaluate(results, elsewhere) }
    return this.#last.findings
  }

  #evaluate(results: CheckResults, elsewhere: readonly ServiceSet[]): PortFindings {
    for (const key of this.#reached) if (results.get(key) === 'up') this.#reached.delete(key)
    const listeners = this.#listeners.flatMap((one) => (one === undefined || this.#reached.has(one.key) ? [] : one))
    const open = listeners.filter(({ key }) => results.get(key) === 'up')
    const doubtful = listeners.filter(({ key }) => !hasWorked(results.get(key)))
    const isBlocked = ({ key, first }: ProbedListener): boolean =>
      isDown(results.get(key)) && elsewhere.some((set) => hasService(set, first))
    const blocked = doubtful.filter(isBlocked)
    for (const { key } of [...open, ...blocked]) this.#passed.add(key)
    const unknown = doubtful.filter((listener) => !isBlocked(listener))
    const ports = [...new Set(unknown.map(({ port }) => textOfPort(port)))]
    const listed = ports.length > maxListedPorts ? [...ports.slice(0, maxListedPorts), '…'] : ports
    return {
      faults: faultsOf(blocked),
      suspected: faultsOf(unknown.filter(({ key }) => isDown(results.get(key)) && this.#passed.has(key))),
      unchecked: ports.length === 0 ? [] : [faultsMessages.portsUnchecked({ ports: listed.join(', ') })],
      open: serviceSetOf(open.map(({ first }) => first)),
    }
  }
}

const maxListedPorts = 8
const textOfPort = ({ number, protocol }: Port): string => `${number}/${protocol}`

const faultsOf = (listeners: readonly ProbedListener[]): Fault[] =>
  [...Map.groupBy(listeners, ({ port }) => port.isForwarded).values()].map(faultOf)

function faultOf(listeners: readonly ProbedListener[]): Fault {
  const { name, port } = listeners[0]!
  const message = port.isForwarded ? faultsMessages.forwardingBlocked : faultsMessages.portBlocked
  const first = message({ name, port: textOfPort(port) })
  const more = new Set(listeners.map((listener) => listener.name)).size - 1
  const scopes = [...Map.groupBy(listeners, ({ scope }) => scope)].map(([scope, list]) => [scope, list.length] as const)
  return {
    kind: 'listener',
    reason: more === 0 ? first : faultsMessages.moreListeners({ name, reason: first, more }),
    scopes: Object.fromEntries(scopes),
    services: serviceSetOf(numbersOf(listeners)),
  }
}
