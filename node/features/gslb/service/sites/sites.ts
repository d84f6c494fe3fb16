/** The state of all sites and targets, as this node sees it. README.md describes the flow. */
import { networkInterfaces } from '../../../../../libc/last-known.ts'
import type { Message } from '../../../../../messages/message.ts'
import type { Peers } from '../../../../services/peers.ts'
import type { Log } from '../../../../observe/node-log/log.ts'
import { connectCheck, Probes, type ProbeOptions, type ProbeSettings } from './probes.ts'
import { RemoteSite } from './remote-site.ts'
import { ReportServer } from './report-server.ts'
import { encodeReport } from './report.ts'
import { RoundTrips } from './round-trips.ts'
import type { RttSampler } from './rtt-sampler.ts'
import { probePortOf, siteTargetState } from './target-state.ts'
import type { LocalState, RoundTripTimes, SitesSettings, SiteState, TargetSettings, TargetState } from './types.ts'

export interface SitesOptions extends ProbeOptions {
  readonly log: Log
  readonly peers: Peers
  /** Called at every interval, and by `configure` and `refresh`. */
  readonly localState: () => LocalState
  /** A site's status or report, a target's state or the round-trip times have changed. Not called by `configure`. */
  readonly onChange: () => void
  /** Left out: the kernel's measurements. */
  readonly rttSampler?: RttSampler | undefined
}

const defaultIntervalMs = 1000
const noSettings: Required<SitesSettings> = {
  site: '',
  sites: [],
  secrets: [],
  targets: [],
  vips: [],
  intervalMs: defaultIntervalMs,
  timeoutMs: 3 * defaultIntervalMs,
}

export class Sites {
  readonly #options: SitesOptions
  readonly #probes: Probes
  readonly #roundTrips: RoundTrips
  readonly #remotes = new Map<string, RemoteSite>()
  #settings = noSettings
  #targets = new Map<string, TargetSettings>()
  #local: LocalState = { drained: false, listeners: [], challenges: [] }
  #servers: ReportServer[] = []
  #unheld: ReadonlySet<string> = new Set()
  #timer: NodeJS.Timeout | undefined
  /** What the servers, the probes and the last `onChange` were based on. */
  readonly #keys = { servers: '', probes: '', state: '' }
  readonly #loggedStatus = new Map<string, string>()

  /** Starts nothing before `configure`. */
  constructor(options: SitesOptions) {
    const { log: _log, peers, localState: _localState, onChange, rttSampler, ...probeOptions } = options
    this.#options = options
    this.#probes = new Probes(probeOptions, onChange)
    this.#roundTrips = new RoundTrips(peers, onChange, rttSampler)
  }

  /** Keeps what is known about the sites and targets that remain. Undefined: GSLB is not in use. */
  configure(given: SitesSettings | undefined): void {
    const intervalMs = given?.intervalMs ?? defaultIntervalMs
    const settings = { ...noSettings, ...given, intervalMs, timeoutMs: given?.timeoutMs ?? 3 * intervalMs }
    this.#settings = settings
    this.#targets = new Map(settings.targets.map((target) => [target.key, target]))
    const measured = settings.targets.flatMap(({ site, measuresLatency }) => (measuresLatency && site ? [site] : []))
    this.#roundTrips.configure(settings.site, new Set(measured))
    if (given !== undefined) this.#local = this.#options.localState()
    this.#configureServers()
    this.#configureRemotes()
    this.#keys.probes = ''
    this.#configureProbes()
    clearInterval(this.#timer)
    if (given !== undefined) this.#timer = setInterval(() => this.#runRound(), intervalMs).unref()
  }

  /** Loopback VIPs that this node does not hold. It leaves their report port to the holder, on the same machine. */
  setUnheld(addresses: ReadonlySet<string>): void {
    this.#unheld = addresses
    this.#configureServers()
  }

  /** Reads the local state now instead of at the next interval. */
  refresh(): void {
    if (this.#settings.sites.length === 0) return
    this.#local = this.#options.localState()
    this.#update()
  }

  stateOf(key: string): TargetState {
    const target = this.#targets.get(key)
    const probed = this.#probes.stateOf(key)
    if (target === undefined) return { health: 'checking', source: 'none' }
    if (target.site === undefined) return probed ?? { health: 'up', source: 'none' }
    return siteTargetState(target, this.#siteState(target.site), probed)
  }

  /** In the order of the settings. */
  sites(): SiteState[] {
    return this.#settings.sites.map(({ name }) => this.#siteState(name))
  }

  /** The same object until its content changes. */
  roundTripTimes(): RoundTripTimes {
    return this.#roundTrips.times
  }

  /** Faults of this node. Those of other sites are in `sites()`. */
  problems(): Message[] {
    return [...this.#servers, this.#roundTrips].flatMap(({ error }) => error ?? [])
  }

  stop(): void {
    this.configure(undefined)
    this.#probes.stop()
  }

  #siteState(name: string): SiteState {
    if (name === this.#settings.site) return { name, status: 'local', report: this.#local }
    return this.#remotes.get(name)?.state ?? { name, status: 'unreachable' }
  }

  #runRound(): void {
    this.refresh()
    const { site, targets } = this.#settings
    const own = targets.filter((target) => target.site === site && target.measuresLatency === true)
    const isMeasured = (name: string): boolean => own.some(({ listener }) => listener === name)
    const ports = this.#local.listeners.filter(({ name, tcp }) => tcp && isMeasured(name)).map(({ port }) => port)
    this.#roundTrips.runRound([...new Set(ports)])
  }

  #update(): void {
    this.#configureProbes()
    const states = this.sites()
    for (const state of states) this.#logStatus(state)
    const key = JSON.stringify(states.map(({ status, report }) => [status, report]))
    if (key === this.#keys.state) return
    this.#keys.state = key
    this.#options.onChange()
  }

  #logStatus({ name, status, error }: SiteState): void {
    if (status === 'local' || status === 'connecting' || status === this.#loggedStatus.get(name)) return
    this.#loggedStatus.set(name, status)
    if (status === 'reporting') this.#options.log('info', `GSLB site ${name} is reporting`)
    else this.#options.log('warn', `GSLB site ${name} does not report`, { cause: error?.text })
  }

  #configureServers(): void {
    const { site, sites, secrets, vips, timeoutMs } = this.#settings
    const own = sites.length > 1 ? sites.find(({ name }) => name === site) : undefined
    const all = own === undefined ? [] : listenAddresses(own.addresses, vips)
    const addresses = all.filter((address) => address === undefined || !this.#unheld.has(address))
    const key = JSON.stringify([own, addresses, secrets, timeoutMs])
    if (key === this.#keys.servers) return
    this.#keys.servers = key
    for (const server of this.#servers) server.stop()
    const createReporter = (): (() => string) => {
      const nextSamples = this.#roundTrips.createReader()
      return () => encodeReport({ ...this.#local, site, samples: nextSamples() })
    }
    this.#servers = addresses.map(
      (address) =>
        new ReportServer({ address, port: own!.port, secrets, idleTimeoutMs: 10 * timeoutMs, createReporter }),
    )
  }

  #configureRemotes(): void {
    const { site: ownSite, sites, secrets, intervalMs, timeoutMs } = this.#settings
    const others = sites.filter(({ name, addresses }) => name !== ownSite && addresses.length > 0)
    for (const [name, remote] of this.#remotes) {
      if (others.some((site) => site.name === name)) continue
      remote.stop()
      this.#remotes.delete(name)
      this.#loggedStatus.delete(name)
    }
    for (const { name, addresses, port } of others) {
      const remote =
        this.#remotes.get(name) ??
        new RemoteSite(name, {
          onUpdate: () => this.#update(),
          onSamples: (samples) => this.#roundTrips.receive(name, samples),
        })
      this.#remotes.set(name, remote)
      remote.configure({ site: { name, addresses, port }, secrets, intervalMs, timeoutMs })
    }
  }

  /** Plain addresses are always probed, and the targets of another site while its report is overdue. */
  #configureProbes(): void {
    const overdue = new Map([...this.#remotes].filter(([, remote]) => remote.isOverdue))
    const key = JSON.stringify([...overdue.keys()])
    if (key === this.#keys.probes) return
    this.#keys.probes = key
    const probes = new Map<string, ProbeSettings>()
    for (const target of this.#targets.values()) {
      const { key: targetKey, address, site, healthCheck } = target
      if (site === undefined) {
        const given = healthCheck?.type === 'none' ? undefined : healthCheck
        const port = target.port ?? given?.port
        if (given !== undefined && port !== undefined) probes.set(targetKey, { address, port, check: given })
      } else if (overdue.has(site)) {
        const port = probePortOf(target, overdue.get(site)!.state.report ?? this.#local)
        const check = connectCheck(Math.ceil(this.#settings.timeoutMs / 3))
        if (port !== undefined) probes.set(targetKey, { address, port, check })
      }
    }
    this.#probes.configure(probes)
  }
}

/** The site's addresses that this node has or can get. If there is none, they are translated by NAT: listen on all. */
function listenAddresses(addresses: readonly string[], vips: readonly string[]): (string | undefined)[] {
  const local = Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address))
  const own = addresses.filter((address) => [...vips, ...local].includes(address) || address.startsWith('127.'))
  return own.length > 0 ? own : [undefined]
}
