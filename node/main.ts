/**
 * Wiring of the child process; `child/README.md` describes the parts. The child owns no durable state: after a start
 * the heart replays snapshot and log to it. When the link to the heart closes, it closes the fence and exits.
 */
import { flushCompileCache } from 'node:module'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { every } from '../libc/ticker.ts'
import { closeFenceNow } from '../vip/fence/close.ts'
import { LeaseMap } from '../vip/fence/lease-map.ts'
import { loadMailer } from './operations/alarms/mail.ts'
import { tcpPortAt } from './changes/cluster-endpoints.ts'
import { EndedDrains } from './changes/ended-drains.ts'
import { Scheduler } from './changes/scheduler.ts'
import { WatchRunner } from './changes/watch-runner.ts'
import { AuthorityService } from './cluster/certificate-authority/service.ts'
import { Access } from './child/access.ts'
import { createContext } from './child/api-context.ts'
import { ApiListener } from './child/api-listener.ts'
import { createClusterPlane, type ClusterPlane } from './child/cluster-plane.ts'
import { FailoverSettings } from './child/failover-settings.ts'
import { configureHeap } from './child/heap.ts'
import { HeartClient } from './child/heart-client.ts'
import { Monitoring } from './child/monitoring.ts'
import { buildReport, buildSummary, type ReportSources } from './child/own-report.ts'
import { linksEveryMs } from './child/placement/server-links.ts'
import { Proposals } from './child/proposals.ts'
import { Readiness } from './child/readiness.ts'
import { Reconciler } from './child/reconciler.ts'
import { Replica } from './child/replica.ts'
import { reportEveryMs, Reports } from './child/reports.ts'
import { ServeAloneRequests } from './child/serve-alone.ts'
import { ChildStop } from './child/stop.ts'
import { DrillRunner } from './operations/drills/runner.ts'
import { noteOf, shownRevisions } from './base/ipc/fork.ts'
import { aliveEveryMs, Link, type ToChild, type ToHeart } from './base/ipc/link.ts'
import { admit, type AdmissionOptions } from './cluster/membership/admission.ts'
import { IncompleteJoins } from './cluster/membership/incomplete-joins.ts'
import { hasDataPlane } from './observe/gossip/gossip.ts'
import { gossipTypeOf, type GossipType } from './observe/gossip/types.ts'
import { History } from './observe/history/history.ts'
import { createLog } from './observe/node-log/log.ts'
import { RecentLog } from './observe/node-log/recent-log.ts'
import { defaultWorkers } from './traffic/proxy/control/default-workers.ts'
import { raiseThisThread } from './traffic/proxy/worker/thread-priority.ts'
import { QuicService } from './services/quic-steering/service.ts'
import { setStorageStalled } from './base/threads/storage-flag.ts'
import { lockCode } from './state/disk-stalls/locked-code.ts'
import { NodeUpdates } from './operations/updates/node.ts'
import { runningRevision } from './state/passive.ts'
import { openDataDirectory } from './child/data-directory.ts'
import { endStartup } from './base/disk/startup.ts'
import { closeDescriptor } from './base/disk/kernel-files.ts'

configureHeap()

const text = { type: 'string' } as const
const { values } = parseArgs({ options: { dir: text, api: text, workers: text, sentinel: text, 'lease-map': text } })
if (values.dir === undefined) throw new Error('--dir is missing: the heart starts this process')
const directory = values.dir
const sentinel = values.sentinel === undefined ? undefined : Number(values.sentinel)
const leaseMap = values['lease-map'] === undefined ? undefined : new LeaseMap(Number(values['lease-map']))
const startedEpochMs = Date.now()
const recentLog = new RecentLog(join(directory, 'node.log'))
const log = createLog('node', { also: recentLog.add })
const identity = openDataDirectory(directory)
const nodeId = identity.id
const apiAddress = values.api ?? identity.apiAddress
const node = { directory, identity, log }

const isStopping = (): boolean => stop.isStopping
const send = (message: ToHeart): void => void link.send(message)
const appliedRevision = (): number => reconciler.appliedRevision
const reportSources = (): ReportSources => {
  const parts = { replica, plane, readiness, reconciler, monitoring, api, updates }
  return { identity, startedEpochMs, heart: heart.status, people: context.people, ...parts }
}
const ownReport = (): ReturnType<typeof buildReport> => buildReport(reportSources())
const ownSummary = (): ReturnType<typeof buildSummary> => buildSummary(reportSources())

const heart = new HeartClient(send)
const settings = new FailoverSettings(send, nodeId)
const reports = new Reports({ nodeId, ownReport, broadcast: (data) => send({ type: 'gossip', data }) })
const replica: Replica = new Replica({
  log,
  send,
  onRestored: () => plane.sessions.restored(),
  onOutcome: (outcome) => proposals.settle(outcome),
  onOutcomesLost: (reason) => proposals.abandon(reason),
  onMembership: () => reports.notify(),
  onRevision: () => {
    send({ type: 'revisions', revisions: replica.state.revisions(undefined, shownRevisions).map(noteOf) })
    reconciler.reconcile()
  },
  onDiscovery: () => reconciler.refreshMembers(),
  onApplied: (live) => {
    plane.useRestoredSecrets()
    if (live) void plane.certificates.feed(replica.state)
    if (live) plane.services.call('stateChanged')
    if (live) reconciler.stateChanged()
    drills.applied(live)
  },
  onOutdated: () => reports.publishChange(),
})
const proposals = new Proposals(nodeId, heart, replica)
const access = new Access(heart, replica)
const cluster = { heart, replica, proposals, access }
const history = new History({ directory: join(directory, 'history'), log })
const plane: ClusterPlane = createClusterPlane({
  ...node,
  ...cluster,
  reports,
  history,
  workers: values.workers === undefined ? defaultWorkers((text) => log('info', text)) : Number(values.workers),
  apiAddress,
  sentinel,
  leaseMap,
  appliedRevision,
  refreshMembers: () => reconciler.refreshMembers(),
  onProxyFailed: (reason) => {
    readiness.fail(reason)
    setTimeout(() => process.exit(1), 100) // The heart starts a new child.
  },
  onWorkersChanged: () => readiness.reportFaults(),
  isStopping,
})
const stop: ChildStop = new ChildStop({
  plane,
  onStopping: () => reconciler.watchNames(),
  close: () => Promise.all([api.close?.(), monitoring.history.close()]),
})
recentLog.watch((line) => plane.services.call('useLogLine', line))
const hasFailedToApply = (): boolean => reconciler.failure !== ''
const readiness = new Readiness({ ...node, ...cluster, reports, plane, appliedRevision, hasFailedToApply })
const onSettled = (): void => reports.publishChangeSoon()
const reconciler = new Reconciler({
  log,
  heart,
  replica,
  plane,
  settings,
  readiness,
  isStopping,
  onSettled,
  beforeListening: (document) => api.bindBefore(document, tcpPortAt(apiAddress), nodeId),
})
const monitoring = new Monitoring({ ...node, heart, replica, reports, reconciler, plane, history })
const serveAlone = new ServeAloneRequests({ ...node, ...cluster })
const context = createContext({ ...node, ...cluster, plane, monitoring, reports, recentLog, ownSummary, serveAlone })
const drills = new DrillRunner(context, log)
const scheduler = new Scheduler(context, log)
const endedDrains = new EndedDrains(context)
const watches = new WatchRunner(context, log)
const updates = new NodeUpdates(context, log, (leaving) => send({ type: 'leaving', leaving }))
const api = new ApiListener()
const incompleteJoins = new IncompleteJoins()
const admission: AdmissionOptions = {
  ...node,
  ...cluster,
  incompleteJoins,
  membership: () => heart.status?.consensus.membership,
  addPeer: (peer) => heart.request((id) => ({ type: 'add-peer', id, peer })),
  removePeer: (peerId) => heart.request((id) => ({ type: 'remove-peer', id, peerId })),
}
const gossipReceivers: Record<GossipType, { hear(from: string, data: Uint8Array): void }> = {
  natFlows: plane.forwarding,
  directFlows: plane.direct,
  requests: context.requests,
  services: plane.peers,
  report: {
    hear: (from, data) => {
      const { alarms, alarmHistory } = reports.receive(from, data) ?? {}
      settings.sendHolders(reports.others())
      if (alarmHistory !== undefined) monitoring.alarms.heardHistory(alarmHistory)
      if (alarms !== undefined) monitoring.alarms.heard(from, alarms)
    },
  },
}
const link = new Link<ToChild, ToHeart>(new Socket({ fd: 3, readable: true, writable: true }), receive, onHeartLost)

function receive(message: ToChild): void {
  switch (message.type) {
    case 'status': {
      const hasChanged = heart.receiveStatus(message)
      const { storage, vips } = heart.status!
      setStorageStalled(storage?.[nodeId]?.state === 'stalled')
      reconciler.watchNames()
      if (message.sameVips === undefined) {
        const held = vips.filter(({ state }) => state === 'held').map(({ address }) => address)
        plane.forwarding.hold(held)
        plane.direct.hold(held)
      }
      plane.services.call('useVips', vips, message.status.consensus.leader !== '')
      if (hasChanged) reports.publishVipChange(vips.length)
      return
    }
    case 'reply':
      return heart.receiveReply(message.id, message.result)
    case 'gossip':
      if (hasDataPlane(replica.state.membership, message.from))
        gossipReceivers[gossipTypeOf(message.data)].hear(message.from, message.data)
      return
    case 'certificates': {
      if (message.from === nodeId) api.useCertificate(message.certificate + message.ca)
      const heard = plane.services.get(AuthorityService).heard(message)
      return void heard.then((renewed) => renewed && send({ type: 'renewed', to: message.from, ...renewed }))
    }
    case 'log':
      if (!message.again || !recentLog.has(message.line)) recentLog.add(message.line)
      return
    case 'join':
      return void admit(message.request, admission).then((result) =>
        send({ type: 'join-reply', id: message.id, result }),
      )
    case 'leaving':
      plane.services.call('vipsLeaving', message.addresses)
      return send({ type: 'finished', id: message.id })
    case 'hold':
      return void reconciler.hold(message.id, message.addresses)
    case 'finish': {
      const { id, limitMs, addresses } = message
      const relayed = new Set(message.relay.addresses)
      plane.services.call('limitIdleClients', relayed)
      const relay = { ...message.relay, addresses: [...relayed] }
      return void plane.proxy.finish(limitMs, addresses, relay).then(() => send({ type: 'finished', id }))
    }
    case 'count-quic': {
      const connections = plane.services.get(QuicService).connections(message.address)
      return send({ type: 'quic-connections', id: message.id, connections })
    }
    case 'close-quic': {
      const { id, address } = message
      return void plane.proxy.closeHttp3(address).then(() => send({ type: 'quic-connections', id, connections: 0 }))
    }
    case 'drain':
      return void stop.drain(message.drainMs).then(() => send({ type: 'finished', id: message.id }))
    case 'stop':
      return void stop.exit(message.drainMs, message.lost)
    default:
      return replica.receive(message)
  }
}

/** Runs in several turns of the event loop, because each step takes milliseconds with thousands of pools. */
async function everySecond(): Promise<void> {
  const own = reports.publish()
  await sleep(1)
  const others = reports.others()
  readiness.checkReports(reconciler.expansion.document, own, others)
  settings.retryInterfaces(runningRevision(replica.state).effective)
  settings.sendHolders(others)
  const heard = new Set([own, ...others].flatMap(({ heard = [] }) => heard.map((peer) => peer.id)))
  incompleteJoins.look(replica.state.membership.learners, heard, performance.now())
  access.tick()
  plane.sessions.everySecond()
  plane.services.call('everySecond')
  if (replica.isCurrent) plane.certificates.tick(replica.state, heart.isLeader)
  readiness.checkActiveActive()
  monitoring.measure()
  if (replica.isCurrent) {
    if (replica.state.clusterId !== '') void proposals.raiseOldLevel()
    scheduler
      .tick(Date.now())
      .catch(({ message, stack }: Error) => log('error', `scheduled changes: ${message}`, { stack }))
    endedDrains
      .tick(Date.now())
      .catch(({ message, stack }: Error) => log('error', `drained servers: ${message}`, { stack }))
    updates.tick()
    void serveAlone.tick()
    void watches.tick()
  }
  await monitoring.record(own, (overview) => readiness.reportUse(overview))
}

/** Without the heart, nothing renews this node's lease. */
function onHeartLost(): void {
  leaseMap?.closeAll()
  if (stop.isExiting) return
  plane.activeActive.abandon()
  log('error', 'the heart has gone: fence closed, ending', { fence: closeFenceNow() })
  process.exit(1)
}

// The heart decides when to stop; a signal to the whole process group must not race it.
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => undefined)
// Before anything slow, so that a slow start is not mistaken for a hang.
every(aliveEveryMs, () => send({ type: 'alive' }))
send({ type: 'alive' })
await plane.start()
endStartup(log)
if (sentinel !== undefined) closeDescriptor(sentinel)
every(reportEveryMs, () => void everySecond())
every(linksEveryMs, () => readiness.checkLinks())
void monitoring.history.open(Date.now())
void loadMailer()
void lockCode('all', log)
await api.open({
  address: apiAddress,
  consoleDirectory: fileURLToPath(new URL('../webui/dist', import.meta.url)),
  context,
  log,
  keyPair: plane.keyPair,
  isStopping,
  afterAttempt: () => {
    flushCompileCache() // Node.js writes it only at a clean exit, and a restart after a crash needs it most.
    raiseThisThread() // Not earlier: the start uses much CPU time, which other nodes on this machine may need.
    send({ type: 'up' })
  },
})
