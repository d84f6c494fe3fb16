/** The drills that a cluster in service runs on itself: what each does, and when it must not begin. Pure. */
import type { ClusterOverview, NodeView } from '../observe/schemas.ts'
import type { DrillKind } from './schemas.ts'

/** What is done, and what clients notice of it: asked before each drill. */
export const drills: Readonly<Record<DrillKind, { readonly what: string; readonly traffic: string }>> = {
  'hand-over': {
    what: 'Another node takes over as planned, and hands back.',
    traffic: 'Expect two interruptions of about 20 ms. Open connections drain.',
  },
  'data-plane-kill': {
    what: 'The data plane of the node that holds the VIP is killed; its heart hands over and starts it again.',
    traffic: 'Requests under way are lost, connections end. New ones are answered after some 50 ms.',
  },
  'data-plane-freeze': {
    what: 'The data plane of the node that holds the VIP is frozen; its heart notices after 3 s, ends it and hands over.',
    traffic: 'Nothing is answered for some 3 s. Requests under way are lost, connections end.',
  },
  'service-kill': {
    what: 'All processes of the node that holds the VIP are killed; the lease runs out, another node takes over, and the service manager starts the killed one again.',
    traffic: 'Requests under way are lost, connections end. New ones are answered after some 300 ms.',
  },
}

export const drillKinds = Object.keys(drills) as DrillKind[]

/** Where the VIP is asked while the drill goes on. */
export interface ProbedListener {
  readonly name: string
  readonly address: string
  readonly port: number
  /** Requests are sent; else connections are opened, which says less: the kernel takes them for a process that stands still. */
  readonly http: boolean
}

export interface DrillPlan {
  readonly vip: string
  readonly listener: ProbedListener
  /** Holds the VIP, and is what the fault strikes. */
  readonly holder: string
  /** Measures, and takes over where there is no third one. */
  readonly observer: string
}

export type Planned =
  | { readonly ok: true; readonly plan: DrillPlan }
  | { readonly ok: false; readonly obstacles: readonly string[] }

/** Who does what, or everything that stands in the way, a sentence each. `running`: a drill goes on. */
export function planDrill(overview: ClusterOverview, kind: DrillKind, running: boolean): Planned {
  const obstacles: string[] = []
  if (running) obstacles.push('Another drill is running.')
  if (!overview.quorum) obstacles.push('The cluster has no quorum.')
  if (overview.dynamicQuorum !== undefined)
    obstacles.push('The cluster has an anchor node: wait for the normal quorum.')
  for (const node of overview.nodes) {
    if (!node.reachable) obstacles.push(`${node.id} does not answer.`)
    else if (!node.voter) obstacles.push(`${node.id} is still joining.`)
    else if (node.role === 'node') obstacles.push(...notFit(node, overview.revision))
  }
  const versions = new Set(overview.nodes.flatMap(({ report }) => report?.version ?? []))
  if (versions.size > 1) obstacles.push('The nodes run different versions: finish the upgrade first.')
  const found = probedVip(overview)
  const holder = overview.nodes.find(({ id }) => id === found?.holder)
  const observer = overview.nodes.findLast(({ id, role }) => role === 'node' && id !== found?.holder)
  if (found === undefined) obstacles.push('No node holds a VIP with a listener by which it could be measured.')
  else if (observer === undefined) obstacles.push('There is no other node to take over.')
  if (kind === 'service-kill' && holder !== undefined && holder.report?.restarts !== true) {
    obstacles.push(
      `Nothing is known to start the service on ${holder.id} again when it ends: see HAECHI_RESTARTS in the documentation of drills.`,
    )
  }
  if (obstacles.length > 0 || found === undefined || observer === undefined) return { ok: false, obstacles }
  return { ok: true, plan: { ...found, observer: observer.id } }
}

function notFit({ id, report }: NodeView, revision: number): string[] {
  if (report === null) return [`${id} does not report.`]
  if (report.degraded !== '') return [`${id} is degraded: ${report.degraded}.`]
  return report.revisionInForce === revision ? [] : [`${id} does not have revision ${revision} in force yet.`]
}

/** The first VIP that is held and has a listener; one that speaks HTTP says most. */
function probedVip({ vips, listeners }: ClusterOverview): Omit<DrillPlan, 'observer'> | undefined {
  const found = vips.flatMap(({ name: vip, address, holder, mode }) =>
    holder === '' || mode !== 'active-passive'
      ? []
      : listeners.flatMap((listener): Omit<DrillPlan, 'observer'>[] => {
          const { name, port, protocol, problems } = listener
          if (listener.address !== address || protocol === 'udp' || problems.length > 0) return []
          return [{ vip, holder, listener: { name, address, port, http: protocol === 'http' } }]
        }),
  )
  return found.find(({ listener }) => listener.http) ?? found[0]
}
