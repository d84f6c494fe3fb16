/** Looks up the DNS names of a document again and again, and publishes each result that differs from the stored one. */
import { dnsKey, hasNamedMembers } from '../../config/rules/dns.ts'
import { defaultDns, type Dns } from '../../config/schema/dns.ts'
import { durationMs } from '../../config/values/duration.ts'
import { isHostName } from '../../config/values/host-name.ts'
import { same } from '../../config/values/same.ts'
import type { ExpandedDocument, Member, Pool } from '../../config/schema/document.ts'
import type { Contact, Dependency } from '../../observe/dependencies/dependency.ts'
import {
  maxDiscoveryUpdates,
  type DiscoveryResults,
  type DiscoveryUpdate,
  type Endpoint,
  type OtherFamily,
} from '../../state/discovery.ts'
import { allowsOtherFamily, chooseFamily, otherEndpoints, type NamedMember, type Probe } from './dns-family.ts'
import { ObsoleteHold } from './dns-hold.ts'
import type { DnsLookup, Lookup } from './dns-lookup.ts'
import { Rotation } from './dns-rotation.ts'
import { FailingMembers, type MemberRow } from './failing-members.ts'
import { nameOf } from './members.ts'
import { WorkQueue } from './work-queue.ts'

export interface DnsWatcherOptions {
  readonly lookup: DnsLookup['lookup']
  readonly results: () => DiscoveryResults
  /** Stores the updates. Resolves with true once `results` has them; else they are published again later. */
  readonly publish: (updates: readonly DiscoveryUpdate[]) => Promise<boolean>
  readonly probe: Probe
  /** All members of those `pools` in which a member is down or ejected, or has ever failed to connect. */
  readonly membersAfterFailures: (pools: ReadonlySet<string>) => Iterable<MemberRow>
}

interface Watched {
  readonly name: string
  users: readonly NamedMember[]
  readonly hold: ObsoleteHold
  rotation: Rotation
  otherFamily: OtherFamily | undefined
  /** The configured ports that are new or have failed since the last check of the family. */
  suspectPorts: Set<number>
  /** When the last lookup ended. Monotonic, like the next. */
  lookedUpMs: number
  /** When the name has its whole `retryBudget` again. */
  budgetFullMs: number
  /** Undefined while a lookup is queued or running. */
  timer?: NodeJS.Timeout | undefined
  /** The outcome of the latest lookup. */
  latest?: DiscoveryUpdate
}

const lookupsAtOnce = 32
/** They have their own queue, because a family without a route makes each of them wait for a timeout. */
const familyChecksAtOnce = 16
const failurePollMs = 1000
/**
 * Early lookups of one failing name. The burst covers the two minutes of a replacement at the default `minTtl`. After
 * it, a server that stays down costs one lookup a minute, which is also the longest delay once it has a new address.
 */
const retryBudget = { burst: 24, refillMs: 60_000 } as const
/** For all names together, since a lost network makes all of them fail. */
const retriesPerPoll = 50
/** Endpoints in one command, so that it stays small. */
const endpointsPerBatch = 512
/** Nodes apply commands that arrive together in one pass over the document. */
const batchesAtOnce = 16
/** While lookups are queued, results wait this long for each of them, up to `maxGatherMs`. */
const gatherPerLookupMs = 0.1
const maxGatherMs = 500
const publishRetryMs = 1000

const keyOf = ({ pool, member }: NamedMember): string => `${pool.name}/${member.name}`
const needsSameMembers = ({ persistence, balance }: Pool): boolean =>
  balance === 'hash' || (persistence?.type ?? 'none') !== 'none'

export class DnsWatcher {
  readonly #options: DnsWatcherOptions
  readonly #watched = new Map<string, Watched>()
  readonly #lookups = new WorkQueue(lookupsAtOnce, (watched: Watched) => this.#refresh(watched))
  readonly #familyChecks = new WorkQueue(familyChecksAtOnce, (watched: Watched) => this.#checkFamily(watched))
  /** The names of the pools that have members with DNS names. */
  #pools: ReadonlySet<string> = new Set()
  /** Those members, by `pool/member`. */
  #members: ReadonlyMap<string, Member> = new Map()
  #failingMembers = new FailingMembers()
  /** The result of its last update. */
  #failing: ReadonlySet<string> = new Set()
  #failureTimer: NodeJS.Timeout | undefined
  #document: ExpandedDocument | undefined
  #settings: Dns = defaultDns
  #isPublishing = false
  #publishTimer: NodeJS.Timeout | undefined

  constructor(options: DnsWatcherOptions) {
    this.#options = options
  }

  /** Follows the names of this document from now on. Undefined: none, because another node resolves them. */
  watch(document: ExpandedDocument | undefined): void {
    if (document === this.#document) return
    const hasTakenOver = this.#document === undefined
    this.#document = document
    const settings = document?.dns ?? defaultDns
    const members = (document?.pools.filter(hasNamedMembers) ?? []).flatMap((pool) =>
      pool.members.flatMap((member) => (isHostName(member.address) ? { pool, member } : [])),
    )
    const names = Map.groupBy(members, ({ member }) => member.address)
    const hasNewSettings = !same(settings, this.#settings)
    const hasNewFamily = !hasTakenOver && settings.family !== this.#settings.family
    this.#settings = settings
    for (const watched of this.#watched.values()) {
      if (names.has(watched.name) && !hasNewSettings) continue
      clearTimeout(watched.timer)
      this.#lookups.delete(watched)
      this.#familyChecks.delete(watched)
      this.#watched.delete(watched.name)
    }
    for (const [name, users] of names) {
      const watched = this.#watched.get(name) ?? this.#add(name, users, hasNewFamily)
      const knownPorts = new Set(watched.users.map(({ member }) => member.port))
      for (const { member } of users) if (!knownPorts.has(member.port)) watched.suspectPorts.add(member.port)
      watched.users = users
      if (watched.suspectPorts.size > 0 && watched.timer !== undefined) this.#familyChecks.add(watched)
    }
    this.#pools = new Set(members.map(({ pool }) => pool.name))
    this.#members = new Map(members.map((one) => [keyOf(one), one.member]))
    if (names.size > 0) this.#failureTimer ??= setInterval(() => this.#retryFailing(), failurePollMs).unref()
    else {
      clearInterval(this.#failureTimer)
      this.#failureTimer = undefined
      this.#failingMembers = new FailingMembers()
      this.#failing = new Set()
    }
    this.#lookups.start()
    this.#familyChecks.start()
    // A revision in between may have dropped the stored result of a name that is still watched.
    this.#publishIn(0)
  }

  #add(name: string, users: readonly NamedMember[], hasNewFamily: boolean): Watched {
    const stored = hasNewFamily ? undefined : this.#options.results().get(dnsKey(name))
    const watched: Watched = {
      name,
      users,
      hold: new ObsoleteHold(this.#settings),
      rotation: new Rotation(stored),
      otherFamily: allowsOtherFamily(this.#settings) ? stored?.otherFamily : undefined,
      suspectPorts: new Set(stored === undefined ? users.map(({ member }) => member.port) : []),
      lookedUpMs: -Infinity,
      budgetFullMs: -Infinity,
    }
    this.#watched.set(name, watched)
    this.#lookups.add(watched)
    return watched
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

  /** Looks up the names whose addresses all fail before their TTL ends, because the server may have a new address. */
  #retryFailing(): void {
    const nowMs = performance.now()
    this.#failing = this.#failingMembers.update(this.#options.membersAfterFailures(this.#pools), nowMs)
    const minTtlMs = durationMs(this.#settings.minTtl)
    const due = new Set<Watched>()
    for (const key of this.#failing) {
      const member = this.#members.get(key)
      if (member === undefined) continue
      const watched = this.#watched.get(member.address)!
      watched.suspectPorts.add(member.port)
      const hasBudget = watched.budgetFullMs - nowMs <= (retryBudget.burst - 1) * retryBudget.refillMs
      if (hasBudget && watched.timer !== undefined && nowMs - watched.lookedUpMs >= minTtlMs) due.add(watched)
    }
    for (const watched of [...due].toSorted((a, b) => a.lookedUpMs - b.lookedUpMs).slice(0, retriesPerPoll)) {
      watched.budgetFullMs = Math.max(watched.budgetFullMs, nowMs) + retryBudget.refillMs
      this.#lookUp(watched)
    }
  }

  #lookUp(watched: Watched): void {
    clearTimeout(watched.timer)
    watched.timer = undefined
    this.#lookups.add(watched)
    this.#lookups.start()
  }

  #lookup(name: string, settings: Dns, previous: readonly Endpoint[] | undefined): Promise<Lookup> {
    return this.#options
      .lookup(name, settings, previous)
      .catch(({ message }: Error) => ({ endpoints: null, error: message, refreshMs: publishRetryMs }))
  }

  async #refresh(watched: Watched): Promise<void> {
    const key = dnsKey(watched.name)
    const lookup = await this.#lookupAll(watched, this.#options.results().get(key)?.endpoints)
    if (this.#watched.get(watched.name) !== watched) return
    const stored = this.#options.results().get(key)?.endpoints ?? []
    watched.lookedUpMs = performance.now()
    const { refreshMs, ...outcome } = watched.hold.apply(lookup, stored, watched.lookedUpMs)
    watched.timer = setTimeout(() => this.#lookUp(watched), refreshMs).unref()
    this.#setLatest(watched, { key, ...outcome })
    if (watched.suspectPorts.size === 0 && watched.otherFamily === undefined) return
    this.#familyChecks.add(watched)
    this.#familyChecks.start()
  }

  /** A lookup, with the records that a rotating name omits. */
  async #lookupAll(watched: Watched, previous: readonly Endpoint[] | undefined): Promise<Lookup> {
    const { name, users } = watched
    const settings = this.#settings
    const lookup = await this.#lookup(name, settings, previous)
    if (settings.holdObsolete !== undefined || !users.some(({ pool }) => needsSameMembers(pool))) {
      watched.rotation = new Rotation(undefined)
      return lookup
    }
    if (lookup.endpoints === null) return lookup
    // While all addresses fail, the cause is one that they share, and their sessions may outlast it.
    const isDead = (endpoint: Endpoint): boolean =>
      users.some(
        (one) =>
          this.#failing.has(`${one.pool.name}/${nameOf(one.member.name, endpoint)}`) && !this.#failing.has(keyOf(one)),
      )
    const askAgain = async (): Promise<Lookup['endpoints']> => (await this.#lookup(name, settings, previous)).endpoints
    return { ...lookup, endpoints: await watched.rotation.apply(lookup.endpoints, askAgain, isDead) }
  }

  /** Follows the addresses of the other family while a port uses them, and moves the ports that have no server. */
  async #checkFamily(watched: Watched): Promise<void> {
    const { name, users, suspectPorts, otherFamily, latest } = watched
    const preferred = latest?.endpoints ?? undefined
    if (preferred === undefined) return
    watched.suspectPorts = new Set()
    if (!allowsOtherFamily(this.#settings)) return
    const both = await this.#lookup(name, { ...this.#settings, family: 'both' }, otherFamily?.endpoints)
    if (both.endpoints === null) return
    const other = otherEndpoints(preferred, both.endpoints)
    // A state that names one address would not hold for the server's other address.
    const addresses = new Set([...preferred, ...other].map(({ address }) => address))
    const hasStates =
      users.some(({ member }) => (member.overrides ?? []).length > 0) ||
      this.#document?.servers?.some(({ address }) => addresses.has(address)) === true
    const suspects = users.filter(({ member }) => member.state !== 'disabled' && suspectPorts.has(member.port))
    const ports = otherFamily?.ports.filter((port) => users.some(({ member }) => member.port === port)) ?? []
    const chosen = await chooseFamily(hasStates ? [] : suspects, { preferred, other }, ports, this.#options.probe)
    watched.otherFamily = chosen
    this.#setLatest(watched, watched.latest!)
  }

  #setLatest(watched: Watched, { otherFamily: _other, isRotating: _rotating, ...outcome }: DiscoveryUpdate): void {
    const { otherFamily, rotation } = watched
    watched.latest = {
      ...outcome,
      ...(otherFamily && { otherFamily }),
      ...(rotation.isRotating && { isRotating: true }),
    }
    if (this.#differs(watched.latest)) this.#publishIn(this.#gatherMs)
  }

  #differs({ key, endpoints, error, otherFamily, isRotating }: DiscoveryUpdate): boolean {
    const stored = this.#options.results().get(key)
    if (stored?.error !== error || stored.isRotating !== isRotating) return true
    return !same(stored.otherFamily, otherFamily) || (endpoints !== null && !same(stored.endpoints, endpoints))
  }

  #publishIn(delayMs: number): void {
    if (this.#isPublishing || this.#publishTimer !== undefined) return
    this.#publishTimer = setTimeout(() => void this.#publish(), delayMs)
  }

  get #gatherMs(): number {
    return Math.min(maxGatherMs, this.#lookups.size * gatherPerLookupMs)
  }

  /** The changed results, divided into commands. */
  *#batches(): Generator<DiscoveryUpdate[]> {
    let updates: DiscoveryUpdate[] = []
    let endpoints = 0
    for (const { latest } of this.#watched.values()) {
      if (latest === undefined || !this.#differs(latest)) continue
      updates.push(latest)
      endpoints += (latest.endpoints?.length ?? 0) + (latest.otherFamily?.endpoints.length ?? 0)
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
