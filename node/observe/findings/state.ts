/** The two states of a cluster: whether traffic is served, and whether it would survive the failure of a node. Pure. */
import { coded } from '../../../messages/message.ts'
import type { ComparedNode } from '../../base/ipc/measurements.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import type { ClusterOverview, OverviewState, NodeView, PoolView, ServiceView } from '../schemas.ts'
import { withAnnouncerProblems } from '../takeover/announcers.ts'
import { earlySigns } from './early-signs.ts'
import { holderFaults } from './holder-faults.ts'
import { lostListeners, type ServiceModel } from './lost-listeners.ts'
import { redundancyOf } from './redundancy.ts'
import { viewsByListener } from '../serving-pools.ts'
import { type Measured, takeoversOf } from '../takeover/takeovers.ts'
import { withUnchecked } from './unchecked.ts'

type Traffic = OverviewState['traffic']

/** A service is failing from this share of errors on, unless they are as rare as one or two in five seconds. */
const failingRatio = 0.05
const minErrorsPerSecond = 0.5
const maxReasons = 20

/** The state of the pools that listeners use. The maps are by listener. */
interface PoolSummary {
  readonly listeners: ConfigurationDocument['listeners']
  readonly maps: ConfigurationDocument['maps']
  readonly poolsByListener: ReadonlyMap<string, readonly PoolView[]>
  readonly members: ReadonlyMap<string, { readonly up: number; readonly total: number }>
  readonly down: ReadonlySet<PoolView>
  readonly failing: ReadonlySet<PoolView>
  readonly slow: ReadonlySet<PoolView>
}

/** Overviews between two reports share their list of pools. */
const summaries = new WeakMap<readonly PoolView[], PoolSummary>()

/**
 * Adds `state` and `takeovers`, to each node its faults, to each active-active VIP its announcers' problems, and to
 * each listener the members of its pools.
 */
export function withState(
  overview: ClusterOverview,
  document: ConfigurationDocument,
  measured: Measured = {},
  services?: ServiceModel,
): ClusterOverview {
  let summary = summaries.get(overview.pools)
  if (summary?.listeners !== document.listeners || summary.maps !== document.maps)
    summaries.set(overview.pools, (summary = summarize(document, overview.pools)))
  const { members } = summary
  const listeners = overview.listeners.map((view) => ({
    ...view,
    members: members.get(view.name) ?? { up: 0, total: 0 },
  }))
  const compared = measured.comparison?.nodes ?? []
  const nodes = overview.nodes.map((node) => withFaults(node, compared))
  const vips = withAnnouncerProblems(overview, compared)
  const full = { ...overview, listeners, nodes, vips, takeovers: takeoversOf(overview, document, measured) }
  const traffic = withUnchecked(trafficOf(overview, document, summary, compared, services), overview, measured)
  return { ...full, state: { traffic, redundancy: redundancyOf(full, document, compared) } }
}

function withFaults(node: NodeView, compared: readonly ComparedNode[]): NodeView {
  const { faults } = compared.find(({ id, measured }) => id === node.id && measured) ?? {}
  if (faults === undefined) return node
  return { ...node, faults: faults.map(({ kind, reason, shared }) => ({ kind, ...coded('text', reason), shared })) }
}

function summarize(document: ConfigurationDocument, views: readonly PoolView[]): PoolSummary {
  const poolsByListener = viewsByListener(document, views)
  const members = new Map<string, { up: number; total: number }>()
  const down = new Set<PoolView>()
  const failing = new Set<PoolView>()
  const slow = new Set<PoolView>()
  for (const [listener, pools] of poolsByListener) {
    const counts: { up: number; total: number; failing?: number; slow?: number; standby?: number } = { up: 0, total: 0 }
    members.set(listener, counts)
    for (const pool of pools) {
      counts.up += pool.up
      counts.total += pool.members.length
      for (const member of pool.members) {
        if (member.failure !== undefined) counts.failing = (counts.failing ?? 0) + 1
        if (member.slow === true) counts.slow = (counts.slow ?? 0) + 1
        if (member.standby === true) counts.standby = (counts.standby ?? 0) + 1
      }
      if (pool.maintenance !== undefined) continue
      if (isDown(pool)) down.add(pool)
      else if (isFailing(pool.service)) failing.add(pool)
      else if (pool.members.some((member) => member.slow)) slow.add(pool)
    }
  }
  return { listeners: document.listeners, maps: document.maps, poolsByListener, members, down, failing, slow }
}

function isFailing(service: ServiceView | undefined): boolean {
  return (
    service !== undefined && service.errorRatio >= failingRatio && service.serverErrorsPerSecond >= minErrorsPerSecond
  )
}

const succeeds = (service: ServiceView | undefined): boolean =>
  service !== undefined && service.requestsPerSecond > 0 && service.errorRatio < 1

function isDown({ up, members, circuit, service }: PoolView): boolean {
  if (up > 0 && circuit !== 'open') return false
  // Real traffic outweighs the health checks: a pool may be configured to use members that fail them.
  if (service !== undefined && service.requestsPerSecond > 0 && service.errorRatio === 0) return false
  return circuit === 'open' || !members.some(({ health }) => health === 'up' || health === 'checking')
}

const hasProblemOn = (node: string, problems: readonly string[]): boolean =>
  problems.some((problem) => problem.startsWith(`${node}: `))

function trafficOf(
  overview: ClusterOverview,
  document: ConfigurationDocument,
  { poolsByListener, down, failing, slow }: PoolSummary,
  compared: readonly ComparedNode[],
  services: ServiceModel | undefined,
): Traffic {
  if (document.listeners.length === 0) return { state: 'idle', reasons: [] }
  const dataNodes = overview.nodes.filter(({ role }) => role === 'node')
  const reporting = dataNodes.filter(({ report }) => report !== null).map(({ id }) => id)
  const vips = new Map(overview.vips.map((vip) => [vip.name, vip]))
  const views = new Map(overview.listeners.map((view) => [view.name, view]))
  const unheld = new Set<string>()
  const reasons: Traffic['reasons'][number][] = []
  const servingNodes = (listener: Listener): readonly string[] => {
    const vip = vips.get(listener.vip ?? '')
    return vip === undefined ? reporting : (vip.holders ?? [vip.holder])
  }
  const withClosedPort = document.listeners.flatMap((listener) => {
    const problems = views.get(listener.name)?.problems ?? []
    return problems.length === 0 ? [] : servingNodes(listener).filter((id) => hasProblemOn(id, problems))
  })
  const lost = services && lostListeners(compared, overview, services)
  const used = new Set(document.listeners.map(({ vip }) => vip))
  const faults = holderFaults(compared, overview, used, new Set(withClosedPort))
  let unavailable = 0
  for (const listener of document.listeners) {
    const { name } = listener
    const { problems = [], service } = views.get(name) ?? {}
    const vip = vips.get(listener.vip ?? '')
    const pools = poolsByListener.get(name)!
    // A standby that cannot listen costs redundancy, not traffic.
    const serving = servingNodes(listener)
    const closed = serving.filter((id) => hasProblemOn(id, problems)).length
    if (vip?.holder === '') unheld.add(vip.name)
    if (closed > 0) reasons.push({ code: 'listener-down', object: name })
    else if (isFailing(service) && !pools.some((pool) => down.has(pool) || isFailing(pool.service)))
      reasons.push({ code: 'listener-errors', object: name })
    const hasLocalRoute = (): boolean =>
      listener.routes.some(
        (route) => (route.pool ?? route.pools ?? route.poolMap) === undefined && route.rewrite?.last !== true,
      )
    const hasNoPool = pools.length > 0 && pools.every((pool) => down.has(pool)) && !hasLocalRoute()
    // Clients on the VIP's own network need no gateway.
    const isCutOff = faults.cutOff.has(listener.vip ?? '') && (service?.requestsPerSecond ?? 0) === 0
    const cannotServe = (id: string): boolean => {
      const loss = lost?.get(id)?.get(name)
      return (
        hasProblemOn(id, problems) ||
        (!succeeds(service) && (loss === 'listener' || (loss === 'pools' && !hasLocalRoute())))
      )
    }
    if (vip?.holder === '' || isCutOff || (serving.length > 0 && serving.every(cannotServe)) || hasNoPool) unavailable++
  }
  // A node that is cut off cannot know whether the others hold the VIPs.
  if (unheld.size > 0 && overview.leader === '' && reporting.length < dataNodes.length)
    return { state: 'unknown', reasons: [] }
  const all: Traffic['reasons'][number][] = [
    ...faults.reasons,
    ...[...unheld].map((object) => ({ code: 'vip-unheld', object }) as const),
    ...[...down].slice(0, maxReasons).map(({ name }) => ({ code: 'pool-down', object: name }) as const),
    ...[...failing].map(({ name }) => ({ code: 'pool-errors', object: name }) as const),
    ...reasons,
    ...[...slow].map(({ name }) => ({ code: 'pool-slow', object: name }) as const),
  ]
  if (all.length === 0) all.push(...earlySigns(overview, document, poolsByListener))
  const state = unavailable === document.listeners.length ? 'down' : all.length > 0 ? 'impaired' : 'served'
  return { state, reasons: all.slice(0, maxReasons) }
}
