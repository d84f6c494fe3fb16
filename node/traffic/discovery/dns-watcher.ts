/** Looks up the DNS names of a document again and again, and publishes each result that differs from the stored one. */
import { dnsKey, hasNamedMembers, hostNamesOf } from '../../config/rules/dns.ts'
import { defaultDns, type Dns } from '../../config/schema/dns.ts'
import { same } from '../../config/values/same.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { Contact, Dependency } from '../../observe/dependencies/dependency.ts'
import { maxDiscoveryUpdates, type DiscoveryResults, type DiscoveryUpdate } from '../../state/discovery.ts'
import { ObsoleteHold } from './dns-hold.ts'
import type { DnsLookup } from './dns-lookup.ts'

export interface DnsWatcherOptions {
  readonly lookup: DnsLookup['lookup']
  readonly results: () => DiscoveryResults
  /** Stores the updates. Resolves with true once `results` has them; else they are published again later. */
  readonly publish: (updates: readonly DiscoveryUpdate[]) => Promise<boolean>
}

interface Watched {
  readonly name: string
  readonly hold: ObsoleteHold
  timer?: NodeJS.Timeout
  /** The outcome of the latest lookup. */
  latest?: DiscoveryUpdate
}

const lookupsAtOnce = 32
/** Endpoints in one command, so that it stays small. */
const endpointsPerBatch = 512
/** Nodes apply commands that arrive together in one pass over the document. */
const batchesAtOnce = 16
/** While lookups are queued, results wait this long for each of them, up to `maxGatherMs`. */
const gatherPerLookupMs = 0.1
const maxGatherMs = 500
const publishRetryMs = 1000

export class DnsWatcher {
  readonly #options: DnsWatcherOptions
  readonly #watched = new Map<string, Watched>()
  /** Names whose lookup is due, in order. */
  readonly #due = new Set<Watched>()
  #document: ConfigurationDocument | undefined
  #settings: Dns = defaultDns
  #running = 0
  #isPublishing = false
  #publishTimer: NodeJS.Timeout | undefined

  constructor(options: DnsWatcherOptions) {
    this.#options = options
  }

  /** Follows the names of this document from now on. Undefined: none, because another node resolves them. */
  watch(document: ConfigurationDocument | undefined): void {
    if (document === this.#document) return
    this.#document = document
    const settings = document?.dns ?? defaultDns
    const names = document === undefined ? new Set<string>() : hostNamesOf(document)
    const hasNewSettings = !same(settings, this.#settings)
    this.#settings = settings
    for (const watched of this.#watched.values()) {
      if (names.has(watched.name) && !hasNewSettings) continue
      clearTimeout(watched.timer)
      this.#due.delete(watched)
      this.#watched.delete(watched.name)
    }
    for (const name of names) {
      if (this.#watched.has(name)) continue
      const watched = { name, hold: new ObsoleteHold(settings) }
      this.#watched.set(name, watched)
      this.#due.add(watched)
    }
    this.#startLookups()
    // A revision in between may have dropped the stored result of a name that is still watched.
    this.#publishIn(0)
  }

  /** The resolvers fail only while no name resolves, so that one broken zone does not count against them. */
  dependencies({ lastSuccessEpochMs, lastFailure, isFailing }: Contact): Dependency[] {
    if (this.#watched.size === 0) return []
    const failsAll = isFailing && [...this.#watched.values()].every(({ latest }) => latest?.error !== '')
    const { pools } = this.#document!
    return [
      {
        kind: 'dns',
        name: 'resolvers',
        contact: { lastSuccessEpochMs, lastFailure, isFailing: failsAll },
        ownFinding: 'discovery-failing',
        affects: () => ({ pools: pools.filter(hasNamedMembers).map(({ name }) => name) }),
      },
    ]
  }

  #startLookups(): void {
    for (const watched of this.#due) {
      if (this.#running >= lookupsAtOnce) return
      this.#due.delete(watched)
      this.#running++
      void this.#refresh(watched).finally(() => {
        this.#running--
        this.#startLookups()
      })
    }
  }

  async #refresh(watched: Watched): Promise<void> {
    const key = dnsKey(watched.name)
    const previous = this.#options.results().get(key)?.endpoints
    const lookup = await this.#options
      .lookup(watched.name, this.#settings, previous)
      .catch(({ message }: Error) => ({ endpoints: null, error: message, refreshMs: publishRetryMs }))
    if (this.#watched.get(watched.name) !== watched) return
    const stored = this.#options.results().get(key)?.endpoints ?? []
    const { refreshMs, ...outcome } = watched.hold.apply(lookup, stored, performance.now())
    watched.latest = { key, ...outcome }
    watched.timer = setTimeout(() => {
      this.#due.add(watched)
      this.#startLookups()
    }, refreshMs).unref()
    if (this.#differs(watched.latest)) this.#publishIn(this.#gatherMs)
  }

  #differs({ key, endpoints, error }: DiscoveryUpdate): boolean {
    const stored = this.#options.results().get(key)
    return stored === undefined || stored.error !== error || (endpoints !== null && !same(stored.endpoints, endpoints))
  }

  #publishIn(delayMs: number): void {
    if (this.#isPublishing || this.#publishTimer !== undefined) return
    this.#publishTimer = setTimeout(() => void this.#publish(), delayMs)
  }

  get #gatherMs(): number {
    return Math.min(maxGatherMs, this.#due.size * gatherPerLookupMs)
  }

  /** The changed results, divided into commands. */
  *#batches(): Generator<DiscoveryUpdate[]> {
    let updates: DiscoveryUpdate[] = []
    let endpoints = 0
    for (const { latest } of this.#watched.values()) {
      if (latest === undefined || !this.#differs(latest)) continue
      updates.push(latest)
      endpoints += latest.endpoints?.length ?? 0
      if (updates.length < maxDiscoveryUpdates && endpoints < endpointsPerBatch) continue
      yield updates
      updates = []
      endpoints = 0
    }
    if (updates.length > 0) yield updates
  }

  async #publish(): Promise<void> {
    this.#publishTimer = undefined
    const batches: DiscoveryUpdate[][] = []
    for (const updates of this.#batches()) if (batches.push(updates) === batchesAtOnce) break
    if (batches.length === 0) return
    this.#isPublishing = true
    const outcomes = await Promise.all(batches.map((updates) => this.#options.publish(updates)))
    this.#isPublishing = false
    const isStored = outcomes.every(Boolean) && !batches.flat().some((update) => this.#differs(update))
    this.#publishIn(isStored ? this.#gatherMs : publishRetryMs)
  }
}
