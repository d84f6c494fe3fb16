/** Implements the API's view of the node on top of the parts of the child process. */
import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { encodeCommand } from '../state/encoding/command.ts'
import type { Actor } from '../state/types.ts'
import { coded, type Message, messageAt } from '../../messages/message.ts'
import type { ProposeResult } from '../../consensus/contract/consensus.ts'
import { caFingerprint } from '../../consensus/identity/identity.ts'
import { provisionalRefusal } from '../api/auth/provisional.ts'
import type { NodeContext } from '../api/core/context.ts'
import { People } from '../api/core/presence.ts'
import { expiries } from '../traffic/certificates/describe.ts'
import { tryResolved } from '../traffic/discovery/try-member.ts'
import type { ToHeart } from '../base/ipc/link.ts'
import { AccessSearch } from '../observe/access-search/search.ts'
import { droppedLogLines } from '../observe/node-log/log-sink.ts'
import { metricsPage } from '../observe/metrics/metrics.ts'
import { tailOf, type RecentLog } from '../observe/node-log/recent-log.ts'
import { ClusterRequests } from '../observe/requests/cluster.ts'
import { watchLoopDelay } from '../observe/scrape/loop-delay.ts'
import { Scrapes } from '../observe/scrape/scrapes.ts'
import { version } from '../operations/support/version.ts'
import { Witnesses } from '../operations/updates/witnesses.ts'
import { MemoryService } from '../services/memory/service.ts'
import type { ClusterPlane } from './cluster-plane.ts'
import type { Monitoring } from './monitoring.ts'
import { eachMember, type ReportSummary } from './own-report.ts'
import type { Parts } from './parts.ts'
import { poolsInMaintenance } from '../observe/usage/maintenance.ts'
import { runningRevision } from '../state/passive.ts'
import { vipsInUse } from '../operations/backup/vips-in-use.ts'

/** How much of the access log a new viewer gets. */
const accessTailBytes = 256 * 1024

interface Options extends Pick<
  Parts,
  'identity' | 'directory' | 'heart' | 'replica' | 'proposals' | 'access' | 'reports' | 'log'
> {
  readonly plane: Pick<
    ClusterPlane,
    | 'proxy'
    | 'forwarding'
    | 'direct'
    | 'health'
    | 'dns'
    | 'members'
    | 'sessions'
    | 'memberQuestion'
    | 'services'
    | 'peers'
    | 'peerLink'
  >
  readonly monitoring: Pick<
    Monitoring,
    'overview' | 'overviewInSlices' | 'assessment' | 'findings' | 'history' | 'alarms' | 'state'
  >
  readonly recentLog: RecentLog
  readonly serveAlone: NodeContext['serveAlone']
  ownSummary(): ReportSummary
}

export function createContext(options: Options): NodeContext {
  const { directory, heart, replica, proposals, access, plane, monitoring, reports, recentLog, ownSummary } = options
  const { proxy, health, dns } = plane
  const accessLogPath = join(directory, 'access.log')
  const loopDelayMs = watchLoopDelay()
  const command = async (make: (id: number) => ToHeart): ReturnType<NodeContext['handOver']> => {
    const result = await heart.request(make)
    return result.ok ? { ok: true } : { ok: false, ...coded('detail', messageAt(result, 'detail')) }
  }
  const auditCommand = (actor: Actor, action: string, detail: Message): Uint8Array => {
    const entry = { id: randomUUID(), actor, atEpochMs: Date.now(), action, ...coded('detail', detail) }
    return encodeCommand({ kind: 'audit', ...entry })
  }
  const confirmAccess: NodeContext['confirmAccess'] = () => access.confirm()
  return {
    selfId: options.identity.id,
    directory,
    version,
    log: options.log,
    state: () => replica.state,
    accessState: () => access.state,
    confirmAccess,
    awaitReplay: () => access.awaitReplay(),
    submit: async (submission, id) =>
      (await provisionalRefusal({ confirmAccess }, submission.actor)) ?? proposals.submit(submission, id),
    readBarrier: (limitMs) => proposals.readBarrier(false, limitMs),
    heart: () => heart.status,
    overview: (history) => monitoring.overview(history),
    assessment: () => monitoring.assessment(),
    overviewInSlices: (history) => monitoring.overviewInSlices(history),
    history: monitoring.history,
    onChange: (listener) => reports.subscribe(listener),
    people: new People(),
    witnesses: new Witnesses(),
    alarms: () => monitoring.alarms.view(),
    alarmHistory: () => monitoring.alarms.history(),
    testAlarms: (destination, by) => monitoring.alarms.test(destination, by),
    handOver: (to, group) => command((id) => ({ type: 'transfer', id, to, ...(group === undefined ? {} : { group }) })),
    goOnAlone: (actor, detail) =>
      command((id) => ({ type: 'go-on-alone', id, command: auditCommand(actor, 'node.remove', detail) })),
    keepHistory: (node, actor, detail) =>
      command((id) => ({
        type: 'keep-history',
        id,
        node,
        command: auditCommand(actor, 'cluster.keep-history', detail),
      })),
    serveAlone: options.serveAlone,
    overrideAnchor: (anchor) => command((id) => ({ type: 'override-anchor', id, anchor })),
    removeNode: (peerId) => heart.request((id) => ({ type: 'remove-peer', id, peerId })) as Promise<ProposeResult>,
    joinAnchor: () => ({
      caFingerprint: caFingerprint(directory),
      addresses: replica.state.membership.voters.filter((peer) => peer.role === 'node').map((peer) => peer.address),
    }),
    restart: () => void command((id) => ({ type: 'restart', id })),
    sessionTable: () => proxy.sessions,
    logs: {
      get lines() {
        return recentLog.lines
      },
      watch: (listener) => recentLog.watch(listener),
      accessTail: () => tailOf(accessLogPath, accessTailBytes),
      watchAccess: (listener) => proxy.watchAccessLog(listener),
    },
    requests: new ClusterRequests({ nodeId: options.identity.id, feed: proxy.requests, ...plane.peerLink }),
    accessSearch: new AccessSearch({ nodeId: options.identity.id, path: accessLogPath, peers: plane.peers }),
    services: plane.services,
    memoryWarnings: (revision) => plane.services.get(MemoryService).warningsOf(revision),
    tryMember: (pool, member, limitMs) =>
      tryResolved(dns, replica.state.active.effective, pool, member, (one) => health.tryMember(pool, one, limitMs)),
    vipsInUse,
    memberQuestion: plane.memberQuestion,
    scrapes: new Scrapes(),
    *metrics() {
      const summary = ownSummary()
      // An empty piece lets the event loop turn.
      yield ''
      yield* metricsPage({
        certificates: expiries(replica.state.certificates),
        report: { ...summary, members: eachMember(plane) },
        state: monitoring.state,
        findings: monitoring.findings,
        poolsInMaintenance: poolsInMaintenance(replica.state.active.expanded),
        heart: heart.status,
        revision: replica.state.revision,
        sessions: replica.state.sessionCount,
        sessionTable: plane.sessions.counters,
        traffic: proxy.traffic(),
        discovery: plane.members.view(runningRevision(replica.state).effective, replica.state.discovery).sources,
        droppedLogLines: droppedLogLines(),
        loopDelayMs: loopDelayMs(),
        alarms: replica.caughtUp ? monitoring.alarms.view() : undefined,
      }).pieces()
      yield* plane.services.metrics().pieces()
    },
  }
}
