/** The service of global load balancing: passes the state of sites and targets to the zones and the DNS server. */
import { setTimeout as sleep } from 'node:timers/promises'
import { gslbMessages } from '../messages/en.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import { openPassword } from '../../../traffic/certificates/passwords.ts'
import type { ConfigurationDocument, EffectiveDocument } from '../../../config/schema/document.ts'
import type { Gslb } from '../schema.ts'
import { same } from '../../../config/values/same.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'
import type { ListenerCounters } from '../../../observe/counters.ts'
import { ContactRecords } from '../../../observe/dependencies/contact-records.ts'
import type { Dependency } from '../../../observe/dependencies/dependency.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import { GeoService } from '../../geo/service/exports.ts'
import { DnsServer } from './server/server.ts'
import type { DnsListenerStatus } from './server/types.ts'
import type { RttSampler } from './sites/rtt-sampler.ts'
import { Sites } from './sites/sites.ts'
import type { LocalState, TxtRecord } from './sites/types.ts'
import type { ZoneState } from './zones/zones.ts'
import { FirstChecks } from './first-checks.ts'
import { LocalListeners } from './local-listeners.ts'
import { dnsMetrics, siteMetrics, targetMetrics } from './metrics.ts'
import { dnsListenersOf, targetsOf, type NamedTarget } from './settings.ts'
import { drainsOf, siteViewsOf, targetViewOf, type SiteView, type TargetView } from './site-views.ts'
import { hasSeveralPlaces } from '../../../config/values/listener-address.ts'
import { errorFieldsOf } from '../../../observe/listener-errors.ts'

/** How long a new ACME challenge waits for the other sites. */
const challengeWaitMs = 20_000
/** The other nodes of a site ask for reports on their own, once a second. */
const challengeSpreadMs = 1500
/** Changes within this time share one update, which goes through all targets and empties the server's cache. */
const publishDelayMs = 50

export class GslbService implements Service {
  readonly #context: ServiceContext
  readonly #geo: GeoService
  readonly #rttSampler: RttSampler | undefined
  readonly #local: LocalListeners
  readonly #contacts = new ContactRecords()
  readonly #firstChecks = new FirstChecks()
  #gslb: Gslb | undefined
  #vips: ConfigurationDocument['vips'] = []
  /** After the first `listen`, with the listeners that the proxy does not get. */
  #document: EffectiveDocument | undefined
  #sites: Sites | undefined
  #server: DnsServer<ZoneState> | undefined
  #targets: readonly NamedTarget[] = []
  #siteViews: ReadonlyMap<string, SiteView> = new Map()
  #ownChallenges: readonly TxtRecord[] = []
  #problem: Message | undefined
  #publishTimer: NodeJS.Timeout | undefined
  #state: ZoneState = {
    zones: [],
    targets: new Map(),
    roundTrips: new Map(),
    challenges: [],
    countryDatabase: undefined,
    counters: new Map(),
  }

  constructor(context: ServiceContext, rttSampler?: RttSampler) {
    this.#rttSampler = rttSampler
    this.#context = context
    this.#geo = context.services.get(GeoService)
    this.#local = new LocalListeners(context.nodeId)
  }

  /** What this node's responses are based on. */
  get state(): ZoneState {
    return this.#state
  }

  configure(document: EffectiveDocument): void {
    const { gslb, vips } = document
    // Other sites can ask for a report before `listen`, and take a listener that is missing from it as down.
    this.#document ??= document
    if (same(gslb, this.#gslb) && (gslb === undefined || same(vips, this.#vips))) return
    const { log, peers, sealer } = this.#context
    this.#gslb = gslb
    this.#vips = vips
    this.#targets = gslb === undefined ? [] : targetsOf(gslb)
    this.#firstChecks.retain(new Set(this.#targets.map(({ key }) => key)))
    const sealed = [gslb?.secret, gslb?.previousSecret].filter((secret) => secret !== undefined)
    const secrets = sealed.flatMap((secret) => openPassword(secret, sealer, 'gslb-secret') ?? [])
    this.#problem = secrets.length < sealed.length ? gslbMessages.secretUnusable() : undefined
    this.#sites ??= new Sites({
      log,
      peers,
      openPassword: (password) => openPassword(password, sealer, 'check-password'),
      rttSampler: this.#rttSampler,
      localState: () => this.#localState(),
      onChange: () => this.#publishSoon(),
    })
    this.#sites.configure(
      gslb && {
        site: gslb.site ?? '',
        sites: gslb.sites,
        secrets,
        targets: this.#targets,
        vips: vips.map(({ address }) => address),
      },
    )
    const counterOf = (key: string): Float64Array =>
      this.#state.counters.get(key) ?? new Float64Array(new SharedArrayBuffer(8))
    const counters = new Map(this.#targets.map(({ key }) => [key, counterOf(key)]))
    this.#publish({ zones: gslb?.zones ?? [], counters })
  }

  /** Opens and closes the `dns` listeners. */
  async listen(document: EffectiveDocument, held?: readonly string[]): Promise<void> {
    this.#document = document
    this.#sites?.refresh()
    this.#publish()
    const vips = document.vips.map(({ address }) => address)
    const unheld = new Set(vips).difference(new Set(held ?? vips))
    this.#sites?.setUnheld(unheld)
    const listeners = dnsListenersOf(document)
      .map((one) => ({ ...one, addresses: one.addresses.filter((address) => !unheld.has(address)) }))
      .filter(({ addresses }) => addresses.length > 0)
    if (this.#server === undefined && listeners.length > 0) {
      const script = new URL('./dns-thread.ts', import.meta.url)
      this.#server = new DnsServer<ZoneState>({ script, log: this.#context.log })
      this.#server.update(this.#state)
    }
    await this.#server?.listen(listeners)
  }

  async setHeld(held: readonly string[]): Promise<void> {
    if (this.#document !== undefined) await this.listen(this.#document, held)
  }

  /** Publishes this site's ACME challenges. Resolves when the reachable sites serve them too, or after a timeout. */
  async setDnsChallenges(challenges: readonly TxtRecord[]): Promise<void> {
    const added = challenges.filter(({ value }) => !this.#ownChallenges.some((known) => known.value === value))
    this.#ownChallenges = challenges
    this.#sites?.refresh()
    this.#publish()
    const others = () => this.#sites?.sites().filter(({ status }) => status === 'reporting') ?? []
    if (added.length === 0 || others().length === 0) return
    const isKnown = (): boolean =>
      others().every(({ report }) => added.every(({ value }) => report?.knownChallenges?.includes(value)))
    for (let waitedMs = 0; !isKnown() && waitedMs < challengeWaitMs; waitedMs += 100) await sleep(100)
    await sleep(challengeSpreadMs)
  }

  everySecond(): void {
    if (this.#gslb !== undefined) this.#publish()
  }

  sites(): SiteView[] {
    return [...this.#siteViews.values()]
  }

  dependencies(): Dependency[] {
    const remote = this.sites().filter(({ isLocal }) => !isLocal)
    this.#contacts.retain(remote.map(({ name }) => name))
    return remote.map(({ name, isReachable, isChecking, error }) => {
      const contact = this.#contacts.of(name)
      if (isReachable) contact.succeeded(Date.now())
      else if (!isChecking) contact.failed(Date.now(), error ?? '')
      const affects = () => ({ sites: this.#targets.filter(({ site }) => site === name).map((target) => target.name) })
      return { kind: 'gslb-site', name, contact, affects }
    })
  }

  targets(): (NamedTarget & TargetView)[] {
    return this.#targets.map((target) => ({ ...target, ...this.#viewOf(target) }))
  }

  dnsListeners(): readonly DnsListenerStatus[] {
    return this.#server?.status() ?? []
  }

  /** For the node's report. A query counts as a request. */
  ownListeners(): ListenerCounters[] {
    const hasSeveral = (name: string): boolean =>
      this.#document!.listeners.some((one) => one.name === name && hasSeveralPlaces(one))
    return this.dnsListeners().map(({ name, problem, failures, counters }) => ({
      name,
      connections: counters.openConnections,
      connectionsTotal: counters.connections,
      requestsTotal: counters.udpQueries + counters.tcpQueries,
      responsesTotal: [0, 0, 0, 0, 0],
      bytesInTotal: counters.bytesIn,
      bytesOutTotal: counters.bytesOut,
      errorsTotal: {},
      ...(failures.size > 0 && hasSeveral(name)
        ? errorFieldsOf([...failures].map(([address, error]) => ({ address, ...coded('error', error) })))
        : coded('error', problem ?? '')),
    }))
  }

  problems(): Message[] {
    return [...(this.#problem === undefined ? [] : [this.#problem]), ...(this.#sites?.problems() ?? [])]
  }

  metrics(page: Page): void {
    dnsMetrics(page, this.dnsListeners())
    siteMetrics(page, this.sites())
    const { counters } = this.#state
    targetMetrics(
      page,
      this.targets().map((target) => ({ ...target, responses: counters.get(target.key)?.[0] ?? 0 })),
    )
  }

  async stop(): Promise<void> {
    clearTimeout(this.#publishTimer)
    this.#sites?.stop()
    await this.#server?.stop()
  }

  #viewOf({ key, site = '' }: NamedTarget): TargetView {
    const state = this.#firstChecks.limit(key, this.#sites!.stateOf(key), performance.now())
    return targetViewOf(state, this.#siteViews.get(site))
  }

  #localState(): LocalState {
    const drains = this.#gslb === undefined ? [] : drainsOf(this.#gslb)
    const site = this.#gslb?.site
    const used = new Set(this.#targets.filter((target) => target.site === site).map(({ listener }) => listener))
    const listeners = this.#document && this.#local.report(this.#document, this.#context.reports(), performance.now())
    return {
      drained: drains.includes(site ?? ''),
      drains,
      // A report has room for a limited number of listeners.
      listeners: listeners?.toSorted((a, b) => Number(used.has(b.name)) - Number(used.has(a.name))) ?? [],
      challenges: this.#ownChallenges,
      knownChallenges: this.#state.challenges.map(({ value }) => value),
    }
  }

  #publishSoon(): void {
    this.#publishTimer ??= setTimeout(() => {
      this.#publishTimer = undefined
      this.#publish()
    }, publishDelayMs).unref()
  }

  /** Sends the server only what has changed, because every update empties its cache. */
  #publish(configured: Partial<ZoneState> = {}): void {
    if (this.#sites === undefined) return
    const before = this.#state
    const states = this.#sites.sites()
    this.#siteViews = this.#gslb === undefined ? new Map() : siteViewsOf(this.#gslb, states, this.#siteViews)
    const views = this.targets()
    const changed = views.filter(({ key, status }) => before.targets.get(key) !== status)
    this.#logChanges(changed.filter(({ key }) => before.targets.has(key)))
    const ofOthers = states.flatMap(({ status, report }) => (status === 'reporting' ? (report?.challenges ?? []) : []))
    const challenges = [...this.#ownChallenges, ...ofOthers]
    const roundTrips = this.#sites.roundTripTimes()
    const { countryDatabase } = this.#geo
    const update: Partial<ZoneState> = {
      ...configured,
      ...(changed.length > 0 && { targets: new Map(views.map(({ key, status }) => [key, status])) }),
      ...(!same(challenges, before.challenges) && { challenges }),
      ...(roundTrips !== before.roundTrips && { roundTrips }),
      ...(countryDatabase !== before.countryDatabase && { countryDatabase }),
    }
    if (Object.keys(update).length === 0) return
    this.#state = { ...before, ...update }
    this.#server?.update(update)
  }

  #logChanges(targets: readonly (NamedTarget & TargetView)[]): void {
    for (const { name, address, status, reason } of targets) {
      const detail = typeof reason === 'string' ? reason : reason.text
      this.#context.log(status === 'down' ? 'warn' : 'info', `GSLB target ${address} of ${name} is ${status}`, {
        detail,
      })
    }
  }
}
