/**
 * The pools of the overview. A view is rebuilt only when its configuration, a reported row or a rate has changed, and
 * stays the same object while its content does. Pure.
 */
import type { Member, Pool } from '../../config/schema/document.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import type { MemberCounters, MemberHealth } from '../counters.ts'
import { bucketCount } from '../traffic/histogram.ts'
import { type Latency, latencyOf } from '../traffic/latency.ts'
import type { Rates } from '../rates/rates.ts'
import type { NodeReport } from '../report.ts'
import { isSameData } from '../rows/diff.ts'
import { withRows } from '../rows/next-list.ts'
import type { DiscoveryView, MemberView, PoolView, ServiceView } from '../schemas.ts'
import { mergedLatency, serviceKey, type ServiceKind, serviceView } from '../rates/services.ts'
import { ReportIndex } from './report-index.ts'
import { noMaintenance } from '../../config/schema/maintenance.ts'

type Sources = ReadonlyMap<string, readonly DiscoveryView[]>
type Writable<Value> = { -readonly [Key in keyof Value]: Value[Key] }

interface Entry {
  pool: Pool
  discovery: readonly DiscoveryView[] | undefined
  view: PoolView | undefined
  /** The pool's index in the document. */
  position: number
  /** The members of `view` while they are up to date. */
  members: PoolView['members'] | undefined
}

export class PoolViews {
  readonly #rates: Rates
  #sample = 0
  #pools: readonly Pool[] = []
  #sources: Sources | undefined
  #inMaintenance = noMaintenance.pools
  #entries = new Map<string, Entry>()
  readonly #outdated = new Set<Entry>()
  #nodeIds: readonly string[] = []
  #indexes: readonly ReportIndex[] = []
  /** By position. `#views` is a copy that callers may keep. */
  #current: (PoolView | undefined)[] = []
  #views: readonly PoolView[] | undefined
  /** The positions at which `#current` differs from `#views`. */
  #rebuilt: number[] = []

  constructor(rates: Rates) {
    this.#rates = rates
  }

  /** Finds the outdated views. @param reports the first one that has a member decides its health */
  update(pools: readonly Pool[], sources: Sources | undefined, reports: readonly NodeReport[]): void {
    if (pools !== this.#pools || sources !== this.#sources) this.#configure(pools, sources)
    const invalidate = (pool: string, isMember = false): void => {
      const entry = this.#entries.get(pool)
      if (entry === undefined) return
      if (isMember) entry.members = undefined
      this.#outdated.add(entry)
    }
    const nodeIds = reports.map(({ id }) => id)
    const changed = isSameData(nodeIds, this.#nodeIds) ? this.#rates.poolsChangedSince(this.#sample) : undefined
    for (const pool of changed?.members ?? this.#entries.keys()) invalidate(pool, true)
    for (const pool of changed?.averages ?? []) invalidate(pool)
    this.#sample = this.#rates.samples
    this.#indexes = nodeIds.map((id) => this.#indexes[this.#nodeIds.indexOf(id)] ?? new ReportIndex())
    this.#nodeIds = nodeIds
    reports.forEach((report, at) => this.#indexes[at]!.update(report, invalidate, this.#indexes[at - 1]))
  }

  /** @param pools those whose routes are all in maintenance */
  useMaintenance(pools: ReadonlySet<string>): void {
    if (pools === this.#inMaintenance) return
    for (const [name, entry] of this.#entries)
      if (pools.has(name) !== this.#inMaintenance.has(name)) this.#outdated.add(entry)
    this.#inMaintenance = pools
  }

  /** Rebuilds the outdated views. Other methods may be called between the steps. */
  *rebuild(): Steps {
    for (const entry of this.#outdated) {
      const view = this.#poolView(entry)
      this.#outdated.delete(entry)
      const hasNewMember = view.members.some((member, at) => member !== entry.view?.members[at])
      if (hasNewMember || !isSameData(view, entry.view)) {
        this.#current[entry.position] = entry.view = view
        this.#rebuilt.push(entry.position)
      }
      entry.members = entry.view?.members
      yield
    }
  }

  all(): readonly PoolView[] {
    atOnce(this.rebuild())
    const current = this.#current as PoolView[]
    this.#views =
      this.#views === undefined ? current.slice() : withRows(this.#views, this.#rebuilt, (at) => current[at]!)
    this.#rebuilt = []
    return this.#views
  }

  /** The traffic of a pool or listener on all nodes; undefined while there is none. */
  service(kind: ServiceKind, name: string): ServiceView | undefined {
    const perSecond = this.#rates.service(serviceKey(kind, name))
    const counts = mergedLatency(this.#indexes.map(({ services }) => services[kind].get(name)))
    return perSecond[0] === 0 && counts === undefined ? undefined : serviceView(perSecond, counts)
  }

  #configure(pools: readonly Pool[], sources: Sources | undefined): void {
    const entries = new Map<string, Entry>()
    this.#current = []
    for (const pool of pools) {
      const discovery = sources?.get(pool.name)
      const entry = this.#entries.get(pool.name) ?? {
        pool,
        discovery,
        view: undefined,
        members: undefined,
        position: 0,
      }
      if (entry.view === undefined || entry.pool !== pool || !isSameData(entry.discovery, discovery))
        this.#outdated.add(Object.assign(entry, { pool, discovery, members: undefined }))
      entry.position = this.#current.push(entry.view) - 1
      entries.set(pool.name, entry)
    }
    for (const entry of this.#outdated) if (!entries.has(entry.pool.name)) this.#outdated.delete(entry)
    this.#entries = entries
    this.#pools = pools
    this.#sources = sources
    this.#views = undefined
  }

  #poolView({ pool, discovery, view: before, members: current }: Entry): PoolView {
    const { name } = pool
    const members = current ?? pool.members.map((member, at) => this.#memberView(pool, member, before?.members[at]))
    const view: Writable<PoolView> = {
      name,
      balance: pool.balance,
      requestsPerSecond: members.reduce((sum, member) => sum + member.requestsPerSecond, 0),
      active: members.reduce((sum, member) => sum + member.active, 0),
      up: members.reduce((sum, member) => sum + Number(member.health === 'up'), 0),
      circuit: this.#first(({ circuits }) => circuits.get(name))?.state ?? 'none',
      latency: this.#first((index) => latencyIn(index, name)) ?? null,
      members,
    }
    const limit = this.#first(({ limits }) => limits.get(name))
    if (limit !== undefined) {
      const { pool: _pool, ...concurrencyLimit } = limit
      view.concurrencyLimit = concurrencyLimit
      view.shedPerSecond = this.#rates.shed(name)
    }
    if (pool.maintenance?.enabled === true) view.maintenance = 'pool'
    else if (this.#inMaintenance.has(name)) view.maintenance = 'routes'
    if (discovery !== undefined) view.discovery = discovery
    const service = this.service('pool', name)
    if (service !== undefined) view.service = service
    return view
  }

  #first<Value>(find: (index: ReportIndex) => Value | undefined): Value | undefined {
    for (const index of this.#indexes) {
      const value = find(index)
      if (value !== undefined) return value
    }
    return undefined
  }

  #memberView(
    { name: pool, persistence, rdpRoutingToken }: Pool,
    member: Member,
    before: MemberView | undefined,
  ): MemberView {
    let first: MemberCounters | undefined
    let active = 0
    for (const { members } of this.#indexes) {
      const counters = members.get(pool, member.name)
      first ??= counters
      active += counters?.active ?? 0
    }
    const { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond } = this.#rates.member(pool, member.name)
    const view: Writable<MemberView> = {
      name: member.name,
      address: member.address,
      port: member.port,
      weight: member.weight,
      health: first?.health ?? unreported(member),
      healthSinceEpochMs: first?.healthSinceEpochMs ?? 0,
      lastProbe: first?.lastProbe ?? '',
      active,
      requestsPerSecond,
      errorsPerSecond,
      serverErrorsPerSecond,
    }
    if (first?.lastProbeCoded !== undefined) view.lastProbeCoded = first.lastProbeCoded
    if (first?.slow === true) view.slow = true
    if (first?.standby === true) view.standby = true
    if (first?.weightFactor !== undefined && first.weightFactor < 1) view.weightFactor = first.weightFactor
    const failure = view.health === 'up' ? this.#rates.failing.failureOf(pool, member.name) : undefined
    if (failure !== undefined) view.failure = failure
    const latencyMs = this.#rates.latencies.meanMs(pool, member.name)
    if (latencyMs !== undefined) view.latencyMs = latencyMs
    if (view.health === 'draining' || view.health === 'disabled') {
      const recent = view.health === 'draining' ? this.#rates.recent.of(pool, member.name) : undefined
      // Without persistence, a client can still be bound to the member, as by NTLM.
      const isSticky = persistence !== undefined || rdpRoutingToken
      if (recent !== undefined && (isSticky || recent.clients > 0)) view.sticky = recent
      view.drained = first !== undefined && active + requestsPerSecond === 0 && view.sticky === undefined
    }
    return before !== undefined && isSameMember(view, before) ? before : view
  }
}

/** Several times faster than `isSameData`. */
function isSameMember(a: MemberView, b: MemberView): boolean {
  return (
    a.requestsPerSecond === b.requestsPerSecond &&
    a.errorsPerSecond === b.errorsPerSecond &&
    a.serverErrorsPerSecond === b.serverErrorsPerSecond &&
    a.latencyMs === b.latencyMs &&
    a.failure?.text === b.failure?.text &&
    a.active === b.active &&
    a.health === b.health &&
    a.drained === b.drained &&
    a.sticky?.clients === b.sticky?.clients &&
    a.sticky?.quietAtEpochMs === b.sticky?.quietAtEpochMs &&
    a.slow === b.slow &&
    a.standby === b.standby &&
    a.healthSinceEpochMs === b.healthSinceEpochMs &&
    a.lastProbe === b.lastProbe &&
    isSameData(a.lastProbeCoded, b.lastProbeCoded) &&
    a.name === b.name &&
    a.address === b.address &&
    a.port === b.port &&
    a.weight === b.weight &&
    a.weightFactor === b.weightFactor
  )
}

/** A report has percentiles for its first pools only. The others follow from their histograms. */
function latencyIn({ latencies, services }: ReportIndex, pool: string): Latency | undefined {
  const reported = latencies.get(pool)
  if (reported !== undefined) return { p50Ms: reported.p50Ms, p90Ms: reported.p90Ms, p99Ms: reported.p99Ms }
  const counts = services.pool.get(pool)?.latencyBuckets
  return counts?.length === bucketCount ? latencyOf(counts) : undefined
}

function unreported(member: Member): MemberHealth {
  if (member.state === 'disabled') return 'disabled'
  return member.state === 'drain' ? 'draining' : 'checking'
}
