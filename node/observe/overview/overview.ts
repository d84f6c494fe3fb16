/**
 * The overview of the cluster, made of what every node last reported about itself. Pure.
 *
 * Nothing here decides anything: who holds a VIP is decided by the lease alone, and this is only what the nodes last
 * said about it.
 */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { about, clauses } from '../../../messages/en/common.ts'
import { coded, type Message, messageAt, textOf } from '../../../messages/message.ts'
import { withinLength } from '../../../messages/reason.ts'
import type {
  ClusterOverview,
  DiscoveryView,
  ExpiringCertificate,
  ListenerView,
  NodeView,
  RouteView,
  VipView,
} from '../schemas.ts'
import { maxCodedLength, type NodeReport } from '../report.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { disabledListenersOf } from '../../config/schema/effective.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import type { ListenerCounters } from '../counters.ts'
import { Rates } from '../rates/rates.ts'
import { PoolViews } from './pool-views.ts'
import { addressesOf } from '../../config/values/listener-address.ts'
import { maintenanceIn } from '../usage/maintenance.ts'
import { stateViews } from './state-views.ts'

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
  readonly document: EffectiveDocument
  /** The state of the DNS names, by pool. */
  readonly sources?: ReadonlyMap<string, readonly DiscoveryView[]>
  /** Undefined until the heart's first status. */
  readonly heart: HeartStatus | undefined
  /** The newest report of every node by id, including this one. Stale reports are left out. */
  readonly reports: ReadonlyMap<string, NodeReport>
  readonly rates: Rates
  /** Certificates that expire soon or have expired, the most urgent first; left out: none. */
  readonly expiring?: readonly ExpiringCertificate[]
  /** With the last five minutes of traffic; else only the newest point. */
  readonly history: boolean
}

/** The most expiring certificates in an overview. The certificate list has all of them. */
const maxExpiring = 50
const maxSitesInMaintenance = 50

/** Gives `views` the current configuration and reports. Returns the reports, the one that decides health first. */
export function updateViews(input: OverviewInput, views: PoolViews): NodeReport[] {
  // That is the node that takes the traffic, else the leader, else this one.
  const holder = vipViews(input).find((vip) => vip.holder !== '')?.holder ?? ''
  const order = [holder, input.heart?.consensus.leader ?? '', input.self]
  const ranked = [...input.reports.values()].sort((a, b) => rank(order, a.id) - rank(order, b.id))
  views.update(input.document.pools, input.sources, ranked)
  views.useMaintenance(maintenanceIn(input.document).pools)
  return ranked
}

function vipViews({ document, reports }: OverviewInput): VipView[] {
  const fresh = [...reports.values()].map(({ id, vips }) => ({ id, vips: new Map(vips.map((vip) => [vip.name, vip])) }))
  return document.vips.map(({ name, address, mode, group }) => ({
    ...vipView(name, address, mode, fresh),
    ...(group === undefined ? {} : { group }),
  }))
}

/**
 * @param views pass the same ones each time, so that only changed pools are rebuilt
 * @param ranked the result of `updateViews`, if that has been called for `input`
 */
export function buildOverview(
  input: OverviewInput,
  views: PoolViews = new PoolViews(input.rates),
  ranked: readonly NodeReport[] = updateViews(input, views),
): ClusterOverview {
  const { heart, document, rates, expiring = [] } = input
  const disabledListeners = disabledListenersOf(document).map(({ name }) => name)
  const dynamicQuorum = heart?.consensus.quorum
  const { sites } = maintenanceIn(document)
  const operationalState = document.operationalState === undefined ? [] : stateViews(document.operationalState)
  return {
    clusterId: input.clusterId,
    self: input.self,
    atEpochMs: input.atEpochMs,
    revision: input.revision,
    leader: heart?.consensus.leader ?? '',
    term: heart?.consensus.term ?? 0,
    quorum: (heart?.consensus.leader ?? '') !== '' && dynamicQuorum?.state !== 'alone',
    ...(dynamicQuorum === undefined ? {} : { dynamicQuorum }),
    ...(heart === undefined ? {} : quorumExceptions(heart)),
    ...(heart === undefined ? {} : { timing: heart.consensus.timing }),
    ...(heart?.pair === undefined || (heart.pair.state === 'together' && heart.pair.obstacle === '')
      ? {}
      : { pair: heart.pair }),
    nodes: nodeViews(input),
    vips: vipViews(input),
    listeners: listenerViews(document.listeners, document, ranked, rates).map((view) => {
      const service = views.service('listener', view.name)
      return service === undefined ? view : { ...view, service }
    }),
    ...(disabledListeners.length > 0 && { disabledListeners }),
    pools: views.all(),
    ...(sites.size === 0 ? {} : { sitesInMaintenance: [...sites].slice(0, maxSitesInMaintenance) }),
    ...(operationalState.length > 0 && { operationalState }),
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
      const storageRewrites = new Map(Object.entries(heart.storageRewrites ?? {})).get(peer.id)
      const lastPause = new Map(Object.entries(heart.pauses ?? {})).get(peer.id)
      const slowWriteMs = new Map(Object.entries(heart.slowDisks ?? {})).get(peer.id)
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
        ...(lastPause === undefined ? {} : { lastPause }),
        ...(own || status?.paths === undefined ? {} : { paths: status.paths }),
        ...(storage === undefined ? {} : { storage }),
        ...(status?.repairing && { repairing: true }),
        ...(slowWriteMs === undefined ? {} : { slowWriteMs }),
        ...(storageRewrites === undefined ? {} : { storageRewrites }),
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

/** A node's VIPs by name. */
interface ReportedVips {
  readonly id: string
  readonly vips: ReadonlyMap<string, NodeReport['vips'][number]>
}

function vipView(name: string, address: string, mode: string, fresh: readonly ReportedVips[]): VipView {
  let holder: { readonly id: string; readonly vip: NodeReport['vips'][number] } | undefined
  const errors: Message[] = []
  const errorNodes: string[] = []
  let hasConflict = false
  const holders: string[] = []
  const draining: NonNullable<VipView['draining']>[number][] = []
  for (const report of fresh) {
    const vip = report.vips.get(name)
    if (vip === undefined) continue
    if (vip.error !== '') {
      errors.push(about(report.id, messageAt(vip, 'error')))
      errorNodes.push(report.id)
      hasConflict ||= vip.errorKind === 'foreign-claim'
    }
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
    ...(errors.length > 0 && { errorNodes, hasConflict }),
  }
}

function listenerViews(
  listeners: readonly Listener[],
  document: EffectiveDocument,
  reports: readonly NodeReport[],
  rates: Rates,
): ListenerView[] {
  const found = index(
    reports,
    (report) => report.listeners,
    (listener) => listener.name,
  )
  return listeners.map((listener) => {
    const counters = found.get(listener.name) ?? []
    const addresses = addressesOf(listener, document)
    return {
      name: listener.name,
      address: addresses[0] ?? '',
      ...(addresses.length > 1 && { addresses }),
      port: listener.port,
      ...(listener.portEnd === undefined ? {} : { portEnd: listener.portEnd }),
      protocol: listener.protocol,
      connections: counters.reduce((sum, { item }) => sum + item.connections, 0),
      ...rates.listener(listener.name),
      ...listenerProblems(counters, addresses),
      ...(counters.some(({ item }) => item.http3 !== undefined) ? { http3: http3View(counters) } : {}),
      ...(listener.forward === 'direct' ? { direct: directView(counters) } : {}),
      ...totalsOf(counters, 'errorsTotal'),
      ...totalsOf(counters, 'grpcResponsesTotal'),
      ...(counters.some(({ item }) => item.routes !== undefined) ? { routes: routeViews(listener, rates) } : {}),
    }
  })
}

function listenerProblems(
  counters: readonly Found<ListenerCounters>[],
  addresses: readonly string[],
): Pick<ListenerView, 'problems' | 'problemsCoded' | 'problemNodes' | 'problemAddresses' | 'lacksReturnPath'> {
  const closed = counters.filter(({ item }) => item.error !== '')
  const unrouted = counters.filter(({ item }) => item.transparent?.problem)
  if (closed.length + unrouted.length === 0) return { problems: [] }
  const problemsCoded = [
    ...closed.map(({ report, item }) => about(report.id, messageAt(item, 'error'))),
    ...unrouted.map(({ report, item }) => about(report.id, messageAt(item.transparent!, 'problem'))),
  ]
  const problemNodes = [...closed, ...unrouted].map(({ report }) => report.id)
  const failed = [...closed.map(({ item }) => item.failedAddresses), ...unrouted.map(() => undefined)]
  const where = addresses.length > 1 && { problemAddresses: failed.map((some) => [...(some ?? addresses)]) }
  return {
    problems: problemsCoded.map(textOf),
    problemsCoded,
    problemNodes,
    ...where,
    lacksReturnPath: closed.length === 0,
  }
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

/** The position of each route by name. Only a few of thousands have traffic in a given second. */
const routePositions = new WeakMap<Listener['routes'], ReadonlyMap<string, number>>()

function routeViews(listener: Listener, rates: Rates): RouteView[] {
  const { routes } = listener
  const taken = [...rates.routesTaken(listener.name)]
  if (taken.length === 0) return []
  const positions = routePositions.get(routes) ?? new Map(routes.map(({ name }, at) => [name, at]))
  routePositions.set(routes, positions)
  const views: RouteView[] = []
  for (const at of new Int32Array(taken.flatMap((name) => positions.get(name) ?? [])).sort()) {
    const { name } = routes[at]!
    const { requestsPerSecond, errorsPerSecond, serverErrorsPerSecond } = rates.route(listener.name, name)
    if (requestsPerSecond > 0) views.push({ name, requestsPerSecond, errorsPerSecond, serverErrorsPerSecond })
  }
  return views
}

/**
 * The overview with only the sums of the per-node listener and member counters. With thousands of members, those
 * counters are most of the bytes.
 */
export function withoutCounters(overview: ClusterOverview): ClusterOverview {
  const nodes = overview.nodes.map((node) =>
    node.report === null
      ? node
      : { ...node, report: { ...node.report, listeners: [], members: [], services: [], dependencies: [] } },
  )
  return { ...overview, nodes }
}

interface Found<T> {
  readonly report: NodeReport
  readonly item: T
}

/** One pass over the reports, in their order, so that an overview of thousands of listeners stays linear. */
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

/** The ways in which this node serves, or could serve, without a majority. */
function quorumExceptions({
  consensus,
  serveAlone,
}: HeartStatus): Pick<ClusterOverview, 'serveAlone' | 'anchorsOnStop'> {
  return {
    ...(consensus.anchorsOnStop === true ? { anchorsOnStop: true } : {}),
    ...(serveAlone === undefined ? {} : { serveAlone }),
  }
}
