/** The drills that a cluster in service runs on itself: what each does, and when it must not begin. Pure. */
import { drillsMessages } from '../../../messages/en/drills.ts'
import { type Message, messageAt, textOf } from '../../../messages/message.ts'
import type { ClusterOverview, NodeView } from '../../observe/schemas.ts'
import type { DrillKind } from './schemas.ts'
import { vipListeners } from '../../config/schema/vip-listeners.ts'
import type { EffectiveDocument } from '../../config/schema/document.ts'
import { drillTargets } from './targets.ts'

/** What each drill does and how it affects clients. Shown for confirmation before it starts. */
export const drills: Readonly<Record<DrillKind, { readonly what: string; readonly traffic: string }>> = {
  'hand-over': {
    what: 'Another node takes over as planned, and hands back.',
    traffic: 'Expect two interruptions of about 20 ms. Open connections drain.',
  },
  'data-plane-kill': {
    what: 'The data plane of the node that holds the VIP is killed. The node hands over its VIPs and restarts the data plane.',
    traffic: 'Requests in flight are lost and connections close. New requests succeed after about 50 ms.',
  },
  'data-plane-freeze': {
    what: 'The data plane of the node that holds the VIP is frozen. The node detects this after 3 s, kills the data plane and hands over.',
    traffic: 'Expect no responses for about 3 s. Requests in flight are lost and connections close.',
  },
  'service-kill': {
    what: 'All processes of the node that holds the VIP are killed. The lease expires, another node takes over, and the service manager restarts the node.',
    traffic: 'Requests in flight are lost and connections close. New requests succeed after about 300 ms.',
  },
}

export const drillKinds = Object.keys(drills) as DrillKind[]

/** The listener that the report names, and to which the waiting client connects. */
export interface ProbedListener {
  readonly name: string
  readonly address: string
  readonly port: number
  /** Send requests to all sites of the VIP. Otherwise only connect, which proves less: the kernel accepts for a frozen process too. */
  readonly http: boolean
}

export interface DrillPlan {
  readonly vip: string
  readonly listener: ProbedListener
  /** The node that holds the VIP and gets the fault. */
  readonly holder: string
  /** The node that measures. It also takes over if there is no third node. */
  readonly observer: string
}

export type Planned =
  | { readonly ok: true; readonly plan: DrillPlan }
  | { readonly ok: false; readonly obstacles: readonly string[]; readonly obstaclesCoded: readonly Message[] }

/**
 * Assigns the roles of a drill, or lists all obstacles.
 * @param running another drill is in progress
 * @param document an effective document
 */
export function planDrill(
  overview: ClusterOverview,
  kind: DrillKind,
  running: boolean,
  document: EffectiveDocument,
): Planned {
  const obstacles: Message[] = []
  if (running) obstacles.push(drillsMessages.running())
  if (!overview.quorum) obstacles.push(drillsMessages.noQuorum())
  if (overview.dynamicQuorum !== undefined) obstacles.push(drillsMessages.anchored())
  for (const node of overview.nodes) {
    if (!node.reachable) obstacles.push(drillsMessages.nodeUnreachable({ name: node.id }))
    else if (!node.voter) obstacles.push(drillsMessages.nodeJoining({ name: node.id }))
    else if (node.role === 'node') obstacles.push(...notFit(node, overview.revision))
  }
  const versions = new Set(overview.nodes.flatMap(({ report }) => report?.version ?? []))
  if (versions.size > 1) obstacles.push(drillsMessages.mixedVersions())
  const found = probedVip(overview, document)
  const holder = overview.nodes.find(({ id }) => id === found?.holder)
  const observer = overview.nodes.findLast(({ id, role }) => role === 'node' && id !== found?.holder)
  if (found === undefined) obstacles.push(drillsMessages.nothingToProbe())
  else if (observer === undefined) obstacles.push(drillsMessages.noStandby())
  if (kind === 'service-kill' && holder !== undefined && holder.report?.restarts !== true) {
    obstacles.push(drillsMessages.noRestart({ name: holder.id }))
  }
  if (obstacles.length > 0 || found === undefined || observer === undefined)
    return { ok: false, obstacles: obstacles.map(textOf), obstaclesCoded: obstacles }
  return { ok: true, plan: { ...found, observer: observer.id } }
}

function notFit({ id, report }: NodeView, revision: number): Message[] {
  if (report === null) return [drillsMessages.nodeSilent({ name: id })]
  if (report.degraded !== '') return [drillsMessages.nodeDegraded({ name: id, reason: messageAt(report, 'degraded') })]
  return report.revisionInForce === revision ? [] : [drillsMessages.revisionPending({ name: id, revision })]
}

/**
 * The first held VIP that has a listener. Requests to servers are preferred, because they prove the most, and then a VIP
 * that is known to be meant for clients. Only `document` shows the ports that disabled listeners reserve.
 */
function probedVip(overview: ClusterOverview, document: EffectiveDocument): Omit<DrillPlan, 'observer'> | undefined {
  const index = vipListeners(overview)
  const ports = vipListeners(document)
  const used = new Set(overview.nodes.flatMap(({ report }) => report?.wildcardClients?.map(({ vip }) => vip) ?? []))
  let best: { readonly rank: number; readonly plan: Omit<DrillPlan, 'observer'> } | undefined
  for (const { name: vip, address, holder, mode } of overview.vips) {
    if (holder === '' || mode !== 'active-passive') continue
    const forwarding = new Set(drillTargets(document, vip).map(({ listener }) => listener))
    for (const listener of index.of(vip)) {
      const { name, protocol, problems } = listener
      const http = protocol === 'http' || protocol === 'https'
      if (http && !forwarding.has(name)) continue
      const rank = 2 * Number(http) + Number(index.boundTo(vip).includes(listener) || used.has(vip))
      if (protocol === 'udp' || problems.length > 0 || rank <= (best?.rank ?? -1)) continue
      const port = ports.portOn(vip, listener)
      if (port !== undefined) best = { rank, plan: { vip, holder, listener: { name, address, port, http } } }
    }
  }
  return best?.plan
}
