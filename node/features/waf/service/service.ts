/** Runs the engines for the rule sets in use, tells the workers where they are, and keeps the events. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { TSchema } from 'typebox'
import { about } from '../../../../messages/en/common.ts'
import { wafMessages } from '../messages/en.ts'
import { coded, type Message } from '../../../../messages/message.ts'
import { exclusionLists } from '../exclusion-lists.ts'
import { wildcardExclusions } from '../rules.ts'
import type { ConfigurationDocument, EffectiveDocument } from '../../../config/schema/document.ts'
import { listenersUsing, usesOf } from '../../../config/schema/filter-settings.ts'
import { wafEngineDefaults } from '../values.ts'
import type { Finding } from '../../../observe/findings/finding.ts'
import type { Page } from '../../../observe/metrics/metrics.ts'
import type { ServiceChannel } from '../../../traffic/proxy/control/channels.ts'
import type { WafChannel } from '../filter/protocol.ts'
import type { ServiceContext, Service } from '../../../services/context.ts'
import { FileService } from '../../../services/file-service.ts'
import { EvidenceStore } from '../review/evidence.ts'
import { hostsByRoute } from '../review/site.ts'
import type { Evidence, NodeEvidence } from '../review/views.ts'
import type { WafExclusion } from '../schema.ts'
import { Activity } from './activity.ts'
import { EnginePool, type Program } from './engine-pool.ts'
import { WafEvents } from './events.ts'
import { outdatedRules } from './outdated.ts'
import { actionListsOf } from './rules/exclusions.ts'
import { WafEvent, WafRuleSetStatus, type WafEventFilter } from './views.ts'
import { disk } from '../../../base/disk/disk.ts'

const importSchemaCheck = disk.lazy(() => import('typebox/schema'))

/** Requests keep the table that they began with, so the engines of a rule set outlive its last use. */
const lingerSeconds = 60
const preloadWaitMs = 20_000

/** Exclusions that a change is about to add. */
interface Preload {
  readonly ruleSets: readonly string[]
  readonly exclusions: readonly WafExclusion[]
}

const aboutRuleSet = (name: string, message: Message): Message => about(name === '' ? 'WAF' : `WAF ${name}`, message)

export interface FromCluster<Item> {
  readonly items: readonly Item[]
  /** The nodes that did not respond. */
  readonly missing: readonly string[]
}

export class WafService implements Service {
  readonly #context: ServiceContext
  readonly #files: FileService
  readonly #channel: ServiceChannel<WafChannel>
  readonly #activity = new Activity()
  readonly #events: WafEvents
  readonly #evidence = new EvidenceStore()
  /** Of `block` mode. They never support a proposal. */
  readonly #refusals = new EvidenceStore()
  /** Maps each preload to the second until which it stays loaded without a change that uses them. */
  readonly #preloads = new Map<Preload, number>()
  #seconds = 0
  /** By the name of the rule set; the installed one has the empty name. */
  readonly #pools = new Map<string, EnginePool>()
  /** The exclusions of each rule set in use. */
  #used = new Map<string, Set<string>>()
  /** The names of the listeners that block with each rule set. */
  #listeners = new Map<string, Set<string>>()
  /** The rule sets of the node's first document. Later ones load on all nodes at once, so their start moves no VIP. */
  #initial: ReadonlySet<EnginePool> | undefined
  readonly #unusedSeconds = new Map<string, number>()
  #engine: NonNullable<ConfigurationDocument['wafEngine']> = wafEngineDefaults
  /** The keys of the exclusions that have had their warning. */
  #warned = new Set<string>()
  #isStopped = false

  constructor(context: ServiceContext) {
    const files = context.services.get(FileService)
    this.#context = context
    this.#files = files
    this.#events = new WafEvents(context)
    this.#channel = context.channels.get<WafChannel>('waf')
    this.#channel.onMessage = (_worker, message) => {
      if (message.type === 'report') {
        this.#activity.add(message.counts, message.events)
        this.#events.add(message.events)
      } else if ('reports' in message) {
        const store = message.type === 'evidence' ? this.#evidence : this.#refusals
        for (const report of message.reports) store.add(report, performance.now())
      } else if (message.type === 'slow') this.#pools.get(message.ruleSet)?.scaleUp()
      else for (const pool of this.#pools.values()) pool.killStuck(message.path)
    }
    files.onChange(() => this.#configurePools())
    context.peers.listen('waf-status', () => this.#localStatus())
    context.peers.listen('waf-evidence', (_from, routes) => this.#localEvidence(routes as string[]))
    context.peers.listen('waf-refusals', (_from, routes) => this.#refusals.evidenceOf(routes as string[]))
    context.peers.listen('waf-preload', (_from, preload) => this.#startPreload(preload as Preload))
  }

  configure(document: EffectiveDocument): void {
    const uses = usesOf(document, 'waf')
    this.#engine = document.wafEngine ?? wafEngineDefaults
    this.#used = new Map()
    this.#listeners = new Map()
    for (const [name, ofRuleSet] of Map.groupBy(uses, ({ settings }) => settings.ruleSet ?? '')) {
      this.#used.set(name, new Set())
      // `detect` neither delays nor refuses requests.
      const blocking = ofRuleSet.filter(({ settings }) => settings.mode !== 'detect')
      if (blocking.length > 0)
        this.#listeners.set(name, new Set(listenersUsing(document, blocking).map((listener) => listener.name)))
    }
    for (const { exclusions, ruleSets } of exclusionLists(document))
      for (const actions of exclusions.flatMap(actionListsOf))
        for (const name of ruleSets) this.#used.get(name)?.add(actions)
    const listeners = listenersUsing(document, uses)
    this.#activity.useListeners(listeners.map(({ name }) => name))
    const hosts = hostsByRoute(new Set(listeners))
    for (const store of [this.#evidence, this.#refusals]) store.useRoutes(hosts)
    this.#warnOfWildcards(document)
    this.#configurePools()
    this.#initial ??= new Set(this.#pools.values())
  }

  /** A new exclusion with `*` is refused, but a stored revision may have one. */
  #warnOfWildcards(document: EffectiveDocument): void {
    const found = wildcardExclusions(document)
    for (const { key, field, path } of found)
      if (!this.#warned.has(key)) this.#context.log('warn', about(field, wafMessages.pathWildcard()).text, { path })
    this.#warned = new Set(found.map(({ key }) => key))
  }

  everySecond(): void {
    this.#events.everySecond()
    if (++this.#seconds % 3600 === 0)
      for (const store of [this.#evidence, this.#refusals]) store.expire(performance.now())
    for (const [preload, until] of this.#preloads)
      if (this.#seconds > until && this.#preloads.delete(preload)) this.#configurePools()
    for (const [name, pool] of this.#pools) {
      pool.everySecond()
      const seconds = this.#used.has(name) ? 0 : (this.#unusedSeconds.get(name) ?? 0) + 1
      this.#unusedSeconds.set(name, seconds)
      if (seconds < lingerSeconds) continue
      this.#pools.delete(name)
      this.#unusedSeconds.delete(name)
      this.#publish()
      void pool.stop()
    }
  }

  problems(): Message[] {
    return this.#poolsInUse().flatMap(({ fault, screenFault, status: { name } }) =>
      [fault, screenFault].flatMap((one) => (one === undefined ? [] : [aboutRuleSet(name, one)])),
    )
  }

  advisories(): Finding[] {
    return outdatedRules(this.#poolsInUse().map(({ version }) => version))
  }

  failedListeners(): Map<string, Message> {
    const failed = new Map<string, Message>()
    for (const [name, listeners] of this.#listeners) {
      const pool = this.#pools.get(name)
      if (pool === undefined) continue
      const { phase } = pool.state
      if (phase === 'running' || (phase === 'starting' && this.#initial?.has(pool) !== true)) continue
      const cause = aboutRuleSet(name, pool.fault ?? wafMessages.loading())
      for (const listener of listeners) failed.set(listener, cause)
    }
    return failed
  }

  /** Of each rule set on each node. */
  status(): Promise<FromCluster<WafRuleSetStatus>> {
    return this.#gather('waf-status', null, WafRuleSetStatus, () => this.#localStatus())
  }

  /** Of all nodes, newest first. */
  async events(filter: WafEventFilter): Promise<FromCluster<WafEvent>> {
    const { missing } = await this.#context.peers.query('waf-events', { limit: 1 }, 2000)
    return { items: await this.#events.list(filter), missing }
  }

  /** What each node has seen on these routes in `detect` mode. */
  async evidence(routes: readonly string[]): Promise<FromCluster<NodeEvidence>> {
    const { byNode, missing } = await this.#context.peers.query('waf-evidence', routes, 2000)
    const items = [this.#localEvidence(routes)]
    const unknown = [...missing]
    for (const [node, response] of byNode)
      if (Array.isArray((response as NodeEvidence | null)?.scans)) items.push(response as NodeEvidence)
      else unknown.push(node)
    return { items, missing: unknown }
  }

  /** What the nodes have refused on these routes in `block` mode. */
  async refusals(routes: readonly string[]): Promise<Evidence[]> {
    const { byNode } = await this.#context.peers.query('waf-refusals', routes, 2000)
    return [this.#refusals.evidenceOf(routes), ...([...byNode.values()] as Evidence[])]
  }

  /**
   * Has all nodes load exclusions, which do nothing until a route has them. A switch to `block` takes effect at once,
   * so engines without them would refuse the requests that they allow. @returns the nodes that have not loaded them
   */
  async preload(preload: Preload): Promise<string[]> {
    const deadlineMs = performance.now() + preloadWaitMs
    this.#startPreload(preload)
    const { peers } = this.#context
    // The message can be lost, and such a node is ready with its old rules.
    let unaware = preload.exclusions.length === 0 ? [] : peers.otherNodes
    for (; ; await sleep(250)) {
      unaware = (await peers.query('waf-preload', preload, 2000, unaware)).missing
      const { items } = await this.status()
      const lacking = items.filter(
        ({ node, name, state }) => (state !== 'ready' || unaware.includes(node)) && preload.ruleSets.includes(name),
      )
      if (lacking.every(({ state }) => state === 'failed') || performance.now() > deadlineMs)
        return [...new Set(lacking.map(({ node }) => node))]
    }
  }

  #startPreload(preload: Preload): null {
    // This throws for an entry of another version, which would otherwise fail every later `configure`.
    for (const exclusion of preload.exclusions) actionListsOf(exclusion)
    this.#preloads.set(preload, this.#seconds + lingerSeconds)
    this.#configurePools()
    return null
  }

  metrics(page: Page): void {
    const pools = this.#poolsInUse()
    const samples = (value: (pool: EnginePool) => number) =>
      pools.map((pool) => [{ rule_set: pool.status.name }, value(pool)] as const)
    this.#activity.metrics(page)
    page.gauge(
      'haechi_waf_engines',
      'WAF engine processes that are ready.',
      samples((pool) => pool.status.engines),
    )
    page.counter(
      'haechi_waf_engine_failures_total',
      'WAF engine processes that crashed, exceeded a time limit or could not load their rules.',
      samples((pool) => pool.failures),
    )
    page.counter(
      'haechi_waf_screen_requests_total',
      'Inspections that the WAF screen proved clean, or referred to ModSecurity.',
      pools.flatMap(({ status, screenTotals }) =>
        (['screened', 'referred'] as const).map(
          (result) => [{ rule_set: status.name, result }, screenTotals[result]] as const,
        ),
      ),
    )
    page.counter(
      'haechi_waf_screen_disagreements_total',
      'Sampled requests that the WAF screen passed, but in which ModSecurity matched a rule.',
      samples((pool) => pool.screenTotals.disagreements),
    )
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await Promise.all([...this.#pools.values()].map((pool) => pool.stop()))
  }

  #configurePools(): void {
    if (this.#isStopped || this.#channel.workers === 0) return
    for (const [name, used] of this.#used) {
      const coming = [...this.#preloads.keys()].flatMap((one) => (one.ruleSets.includes(name) ? one.exclusions : []))
      const exclusions = new Set([...used, ...coming.flatMap(actionListsOf)])
      const pool = this.#pools.get(name) ?? new EnginePool(name, this.#context.log, () => this.#publish())
      this.#pools.set(name, pool)
      pool.configure(
        { file: this.#fileOf(name), exclusions: [...exclusions].sort(), usesScreen: this.#engine.screen !== false },
        this.#engine.processes,
      )
    }
    this.#publish()
  }

  #fileOf(name: string): Program['file'] {
    if (name === '') return undefined
    const file = this.#files.get(name)
    return file?.kind === 'waf-rules' ? file : 'missing'
  }

  #publish(): void {
    const { maxQueuedRequests, maxQueuedBytes } = this.#engine
    const ruleSets = new Map([...this.#pools].map(([name, pool]) => [name, pool.state]))
    this.#channel.publish(ruleSets.size === 0 ? undefined : { ruleSets, maxQueuedRequests, maxQueuedBytes })
  }

  #poolsInUse(): EnginePool[] {
    return [...this.#used.keys()].flatMap((name) => this.#pools.get(name) ?? [])
  }

  #localEvidence(routes: readonly string[]): NodeEvidence {
    const nowMs = performance.now()
    return {
      ...this.#evidence.evidenceOf(routes),
      node: this.#context.nodeId,
      ageMs: this.#evidence.ageOf(routes, nowMs),
      scans: this.#evidence.scansOf(routes, nowMs),
    }
  }

  #localStatus(): WafRuleSetStatus[] {
    return this.#poolsInUse().map(({ status: { problem, ...status } }) => ({
      node: this.#context.nodeId,
      ...status,
      ...coded('problem', problem),
    }))
  }

  async #gather<Item>(topic: string, query: unknown, schema: TSchema, local: () => Item[]): Promise<FromCluster<Item>> {
    const { byNode, missing } = await this.#context.peers.query(topic, query, 2000)
    const remote = [...byNode.values()].flat()
    if (remote.length === 0) return { items: local(), missing }
    const { Check } = await importSchemaCheck()
    return { items: [...local(), ...(remote.filter((item) => Check(schema, item)) as Item[])], missing }
  }
}
