/**
 * The overview of the cluster, made of what every node last reported about itself. Pure.
 *
 * Nothing here decides anything: who holds a VIP is decided by the lease alone, and this is only what the nodes last
 * said about it.
 */
import { alarmsMessages } from '../../messages/en/alarms.ts'
import { about, clauses } from '../../messages/en/common.ts'
import { coded, type Message, messageAt, textOf } from '../../messages/message.ts'
import { withinLength } from '../../messages/reason.ts'
import type {
  ClusterOverview,
  DiscoveryView,
  ExpiringCertificate,
  ListenerView,
  MemberView,
  NodeView,
  PoolView,
  RouteView,
  ServiceView,
  VipView,
} from './schemas.ts'
import { maxCodedLength, type NodeReport } from './report.ts'
import type { ConfigurationDocument, Listener, Member, Pool } from '../config/schema/document.ts'
import type { HeartStatus } from '../ipc/link.ts'
import type { ConcurrencyCounters, ListenerCounters, MemberCounters, MemberHealth } from './counters.ts'
import { MemberFinder } from './members/finder.ts'
import { Rates } from './rates.ts'
import { mergedLatencies, serviceKey, serviceView, type ServiceKind } from './services.ts'

export { Rates }

/** A node that was not heard from for this long is not reachable. Milliseconds. */
export const freshMs = 2000

export interface OverviewInput {
  readonly self: string
  readonly clusterId: string
  /** Wall-clock milliseconds since the epoch: when the overview is made. */
  readonly atEpochMs: number
  readonly revision: number
  /** With discovered members in the place of DNS names. */
  readonly document: ConfigurationDocument
  /** The state of the DNS names, by pool. */
  readonly sources?: ReadonlyMap<string, readonly DiscoveryView[]>
  /** Undefined until the heart has spoken. */
  readonly heart: HeartStatus | undefined
  /** The newest report of every node by id, this node's own included; without those that are too old to be a fact. */
  readonly reports: ReadonlyMap<string, NodeReport>
  readonly rates: Rates
  /** Certificates that expire soon or have expired, the most urgent first; left out: none. */
  readonly expiring?: readonly ExpiringCertificate[]
  /** With the last five minutes of traffic; else only the newest point. */
  readonly history: boolean
}

/** Certificates in one overview: whoever has more of them to renew looks at the list. */
const maxExpiring = 50

export function buildOverview(input: OverviewInput): ClusterOverview {
  const { heart, document, rates, expiring = [] } = input
  const fresh = [...input.reports.values()]
  const vips = document.vips.map(({ name, address, mode, group }) => ({
    ...vipView(name, address, mode, fresh),
    ...(group === undefined ? {} : { group }),
  }))
  // The node whose word on a member's health counts is the one that takes the traffic, else the leader, else this one.
  const holder = vips.find((vip) => vip.holder !== '')?.holder ?? ''
  const order = [holder, heart?.consensus.leader ?? '', input.self]
  const byWord = fresh.toSorted((a, b) => rank(order, a.id) - rank(order, b.id))
  const dynamicQuorum = heart?.consensus.quorum
  const latencies = mergedLatencies(fresh)
  const withService = <View extends { readonly name: string }>(
    kind: ServiceKind,
    view: View,
  ): View & { service?: ServiceView } => {
    const key = serviceKey(kind, view.name)
    const service = serviceView(rates.service(key), latencies.get(key))
    return service.requestsPerSecond === 0 && service.latency === null ? view : { ...view, service }
  }
  return {
    clusterId: input.clusterId,
    self: input.self,
    atEpochMs: input.atEpochMs,
    revision: input.revision,
    leader: heart?.consensus.leader ?? '',
    term: heart?.consensus.term ?? 0,
    quorum: (heart?.consensus.leader ?? '') !== '' && dynamicQuorum?.state !== 'alone',
    ...(dynamicQuorum === undefined ? {} : { dynamicQuorum }),
    ...(heart === undefined ? {} : { timing: heart.consensus.timing }),
    ...(heart?.pair === undefined || (heart.pair.state === 'together' && heart.pair.obstacle === '')
      ? {}
      : { pair: heart.pair }),
    nodes: nodeViews(input),
    vips,
    listeners: listenerViews(document.listeners, document, byWord, rates).map((view) => withService('listener', view)),
    pools: poolViews(document.pools, byWord, rates).map((pool) => {
      const discovery = input.sources?.get(pool.name)
      return withService('pool', discovery === undefined ? pool : { ...pool, discovery })
    }),
    ...(expiring.length === 0 ? {} : { expiring: expiring.slice(0, maxExpiring).map(expiringView) }),
    traffic: rates.traffic(input.history),
  }
}

/** `what` is a certificate's subject, which needs no translation, unless it is the revocation list that has expired. */
function expiringView(certificate: ExpiringCertificate): ExpiringCertificate {
  const whatCoded = alarmsMessages.revocationList()
  return certificate.what === whatCoded.text ? { whatCoded, ...certificate } : certificate
}

function rank(order: readonly string[], id: string): number {
  const at = order.indexOf(id)
  return at < 0 ? order.length : at
}

function nodeViews(input: OverviewInput): NodeView[] {
  const { heart, self, reports } = input
  if (heart === undefined) return []
  const { membership, peers, leader } = heart.consensus
  const views: NodeView[] = []
  for (const [voter, list] of [
    [true, membership.voters],
    [false, membership.learners],
  ] as const) {
    for (const peer of list) {
      const own = peer.id === self
      const status = peers.find((candidate) => candidate.peer.id === peer.id)
      const ago = own ? 0 : heardAgo(peer.id, status?.lastHeardAgoMs ?? null, reports)
      const storage = new Map(Object.entries(heart.storage ?? {})).get(peer.id)
      views.push({
        id: peer.id,
        role: peer.role,
        address: peer.address,
        apiAddress: peer.apiAddress,
        voter,
        leader: peer.id === leader,
        self: own,
        reachable: ago !== null && ago <= freshMs,
        lastHeardAgoMs: ago,
        ...(own || status?.paths === undefined ? {} : { paths: status.paths }),
        ...(storage === undefined ? {} : { storage }),
        matchIndex: own ? heart.consensus.lastIndex : (status?.matchIndex ?? null),
        report: reports.get(peer.id) ?? null,
      })
    }
  }
  return views.toSorted((a, b) => (a.id < b.id ? -1 : 1))
}

/** Followers hardly talk to each other, and a witness sends no reports: what any node has heard counts for all. */
function heardAgo(id: string, direct: number | null, reports: ReadonlyMap<string, NodeReport>): number | null {
  let least = direct ?? Infinity
  for (const report of reports.values()) {
    for (const heard of report.heard ?? []) if (heard.id === id) least = Math.min(least, heard.agoMs)
  }
  return Number.isFinite(least) ? Math.round(least) : null
}

function vipView(name: string, address: string, mode: string, fresh: readonly NodeReport[]): VipView {
  let holder: { readonly id: string; readonly vip: NodeReport['vips'][number] } | undefined
  const errors: Message[] = []
  const holders: string[] = []
  const draining: NonNullable<VipView['draining']>[number][] = []
  for (const report of fresh) {
    const vip = report.vips.find((candidate) => candidate.name === name)
    if (vip === undefined) continue
    if (vip.error !== '') errors.push(about(report.id, messageAt(vip, 'error')))
    if (vip.drain !== undefined) draining.push({ node: report.id, ...vip.drain })
    if (vip.state === 'held') holders.push(report.id)
    // Reports are up to a second old: right after a hand-over two may claim it, and the later claim is the true one.
    if (vip.state === 'held' && (holder === undefined || vip.sinceEpochMs > holder.vip.sinceEpochMs))
      holder = { id: report.id, vip }
  }
  return {
    name,
    address,
    mode,
    holder: holder?.id ?? '',
    ...(mode === 'active-active' ? { holders: holders.toSorted() } : {}),
    ...(draining.length === 0 ? {} : { draining }),
    sinceEpochMs: holder?.vip.sinceEpochMs ?? 0,
    leaseRemainingMs: holder?.vip.leaseRemainingMs ?? 0,
    ...coded('error', errors.length === 0 ? '' : withinLength(clauses(errors), maxCodedLength)),
  }
}

function listenerViews(
  listeners: readonly Listener[],
  document: ConfigurationDocument,
  reports: readonly NodeReport[],
  rates: Rates,
): ListenerView[] {
  const addresses = new Map(document.vips.map((vip) => [vip.name, vip.address]))
  const found = index(
    reports,
    (report) => report.listeners,
    (listener) => listener.name,
  )
  return listeners.map((listener) => {
    const counters = found.get(listener.name) ?? []
    const problems = counters
      .filter(({ item }) => item.error !== '')
      .map(({ report, item }) => about(report.id, messageAt(item, 'error')))
    for (const { report, item } of counters)
      if (item.transparent?.problem) problems.push(about(report.id, messageAt(item.transparent, 'problem')))
    return {
      name: listener.name,
      address: listener.address ?? addresses.get(listener.vip ?? '') ?? '',
      port: listener.port,
      ...(listener.portEnd === undefined ? {} : { portEnd: listener.portEnd }),
      protocol: listener.protocol,
      connections: counters.reduce((sum, { item }) => sum + item.connections, 0),
      ...rates.listener(listener.name),
      problems: problems.map(textOf),
      ...(problems.length === 0 ? {} : { problemsCoded: problems }),
      ...(counters.some(({ item }) => item.http3 !== undefined) ? { http3: http3View(counters) } : {}),
      ...(listener.forward === 'direct' ? { direct: directView(counters) } : {}),
      ...totalsOf(counters, 'errorsTotal'),
      ...totalsOf(counters, 'grpcResponsesTotal'),
      ...(counters.some(({ item }) => item.routes !== undefined) ? { routes: routeViews(listener, rates) } : {}),
    }
  })
}

function http3View(counters: readonly Found<ListenerCounters>[]): NonNullable<ListenerView['http3']> {
  const nodes = counters.flatMap(({ report, item }) =>
    item.http3 === undefined ? [] : [{ id: report.id, ...item.http3 }],
  )
  const problems = nodes.filter(({ error }) => error !== '').map((node) => about(node.id, messageAt(node, 'error')))
  return {
    serving: nodes.some(({ serving }) => serving),
    connectionsTotal: nodes.reduce((sum, node) => sum + node.connectionsTotal, 0),
    requestsTotal: nodes.reduce((sum, node) => sum + node.requestsTotal, 0),
    problems: problems.map(textOf),
    ...(problems.length === 0 ? {} : { problemsCoded: problems }),
  }
}

function directView(counters: readonly Found<ListenerCounters>[]): NonNullable<ListenerView['direct']> {
  const nodes = counters.flatMap(({ report, item }) =>
    item.direct === undefined ? [] : [{ id: report.id, ...item.direct }],
  )
  const dropsTotal: Record<string, number> = {}
  for (const [reason, count] of nodes.flatMap((node) => Object.entries(node.dropsTotal)))
    dropsTotal[reason] = (dropsTotal[reason] ?? 0) + count
  const byMember = Map.groupBy(
    nodes.flatMap(({ id, members }) => members.map((member) => ({ id, ...member }))),
    ({ member }) => member,
  )
  return {
    nodes: nodes.map((node) => ({ id: node.id, attach: node.attach, interface: node.interface })),
    packetsTotal: nodes.reduce((sum, node) => sum + node.packetsTotal, 0),
    dropsTotal,
    members: [...byMember].map(([member, rows]) => {
      const total = (field: 'flows' | 'flowsTotal' | 'packetsTotal' | 'bytesTotal'): number =>
        rows.reduce((sum, row) => sum + row[field], 0)
      const problems = rows.filter(({ error }) => error !== '').map((row) => about(row.id, messageAt(row, 'error')))
      return {
        member,
        flows: total('flows'),
        flowsTotal: total('flowsTotal'),
        packetsTotal: total('packetsTotal'),
        bytesTotal: total('bytesTotal'),
        problems: problems.map(textOf),
        ...(problems.length === 0 ? {} : { problemsCoded: problems }),
      }
    }),
  }
}

/** Since the start of each node, summed over the nodes; nothing when there were none. */
function totalsOf(
  counters: readonly Found<ListenerCounters>[],
  field: 'errorsTotal' | 'grpcResponsesTotal',
): Pick<ListenerView, typeof field> {
  const sums: Record<string, number> = {}
  for (const { item } of counters)
    for (const [code, count] of Object.entries(item[field] ?? {})) sums[code] = (sums[code] ?? 0) + count
  return Object.keys(sums).length === 0 ? {} : { [field]: sums }
}

function routeViews(listener: Listener, rates: Rates): RouteView[] {
  return listener.routes.flatMap(({ name }) => {
    const now = rates.route(listener.name, name)
    return now.requestsPerSecond === 0 ? [] : [{ name, ...now }]
  })
}

/**
 * The overview without what each node counted for each listener and member: their sums are in it, and with thousands of members
 * this is most of the bytes.
 */
export function withoutCounters(overview: ClusterOverview): ClusterOverview {
  const nodes = overview.nodes.map((node) =>
    node.report === null ? node : { ...node, report: { ...node.report, listeners: [], members: [], services: [] } },
  )
  return { ...overview, nodes }
}

function poolViews(pools: readonly Pool[], reports: readonly NodeReport[], rates: Rates): PoolView[] {
  const finders = reports.map((report) => new MemberFinder(report.members))
  const circuits = index(
    reports,
    (report) => report.circuits ?? [],
    (circuit) => circuit.pool,
  )
  const limits = index(
    reports,
    (report) => report.concurrencyLimits ?? [],
    (limit) => limit.pool,
  )
  const latencies = index(
    reports,
    (report) => report.latencies ?? [],
    (latency) => latency.pool,
  )
  return pools.map((pool) => {
    const latency = latencies.get(pool.name)?.[0]?.item
    const members = pool.members.map((member) => memberView(pool, member, finders, rates))
    return {
      name: pool.name,
      balance: pool.balance,
      requestsPerSecond: members.reduce((sum, member) => sum + member.requestsPerSecond, 0),
      active: members.reduce((sum, member) => sum + member.active, 0),
      up: members.filter((member) => member.health === 'up').length,
      circuit: circuits.get(pool.name)?.[0]?.item.state ?? 'none',
      ...limitView(limits.get(pool.name)?.[0]?.item, rates),
      latency: latency === undefined ? null : { p50Ms: latency.p50Ms, p90Ms: latency.p90Ms, p99Ms: latency.p99Ms },
      members,
    }
  })
}

function limitView(
  counters: ConcurrencyCounters | undefined,
  rates: Rates,
): Pick<PoolView, 'concurrencyLimit' | 'shedPerSecond'> {
  if (counters === undefined) return {}
  const { pool, ...concurrencyLimit } = counters
  return { concurrencyLimit, shedPerSecond: rates.shed(pool) }
}

/** @param finders one for each report, the one whose health counts first */
function memberView(
  pool: Pool,
  member: Member,
  finders: readonly MemberFinder<MemberCounters>[],
  rates: Rates,
): MemberView {
  let first: MemberCounters | undefined
  let active = 0
  for (const finder of finders) {
    const counters = finder.find(pool.name, member.name)
    first ??= counters
    active += counters?.active ?? 0
  }
  const { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond } = rates.member(pool.name, member.name)
  const view: MemberView = {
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
  const lastProbeCoded = first?.lastProbeCoded
  const weightFactor = first?.weightFactor ?? 1
  // Most members have neither, and a spread costs more than all the rest.
  if (lastProbeCoded === undefined && weightFactor >= 1) return view
  return {
    ...view,
    ...(lastProbeCoded === undefined ? {} : { lastProbeCoded }),
    ...(weightFactor < 1 ? { weightFactor } : {}),
  }
}

function unreported(member: Member): MemberHealth {
  if (member.state === 'disabled') return 'disabled'
  return member.state === 'drain' ? 'draining' : 'checking'
}

interface Found<T> {
  readonly report: NodeReport
  readonly item: T
}

/** One pass over the reports, so that an overview of thousands of members stays linear. Keeps the order of `reports`. */
function index<T>(
  reports: readonly NodeReport[],
  items: (report: NodeReport) => readonly T[],
  key: (item: T) => string,
): Map<string, Found<T>[]> {
  const map = new Map<string, Found<T>[]>()
  for (const report of reports) {
    for (const item of items(report)) {
      const name = key(item)
      const list = map.get(name)
      if (list === undefined) map.set(name, [{ report, item }])
      else list.push({ report, item })
    }
  }
  return map
}
