/**
 * Three nodes in this process, wired as `node/main.ts` does it: the real replica, services, discovery, API, findings and
 * alarms. Consensus is a list of entries, and each node's proxy is one worker on fake connections.
 */
import { randomBytes, randomUUID } from 'node:crypto'
import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { defaultVersions } from '../../../../consensus/contract/versions.ts'
import { balancedTiming, type Entry, type Peer } from '../../../../consensus/core/types.ts'
import { loadIdentity } from '../../../../consensus/identity/identity.ts'
import { apiLimits, build } from '../../../../node/api/server.ts'
import { emptyDocument, routeOptionsOf, storedUser } from '../../../../node/api/testing/node.ts'
import type { HeartStatus, ToHeart } from '../../../../node/base/ipc/link.ts'
import { atOnce } from '../../../../node/base/slices/steps.ts'
import { Access } from '../../../../node/child/access.ts'
import { createContext } from '../../../../node/child/api-context.ts'
import { type ClusterPlane, createClusterPlane } from '../../../../node/child/cluster-plane.ts'
import { HeartClient } from '../../../../node/child/heart-client.ts'
import { Monitoring } from '../../../../node/child/monitoring.ts'
import { buildReport, buildSummary, type ReportSources } from '../../../../node/child/own-report.ts'
import { Proposals } from '../../../../node/child/proposals.ts'
import { Replica } from '../../../../node/child/replica.ts'
import type { Reports } from '../../../../node/child/reports.ts'
import { ServeAloneRequests } from '../../../../node/child/serve-alone.ts'
import { initNode } from '../../../../node/cli/commands/cluster/init.ts'
import type { CookieJar } from '../../../../node/features/login/testing/cookie-jar.ts'
import type { FindingView } from '../../../../node/observe/finding-schemas.ts'
import { History } from '../../../../node/observe/history/history.ts'
import type { Log } from '../../../../node/observe/node-log/log.ts'
import { RecentLog } from '../../../../node/observe/node-log/recent-log.ts'
import type { NodeReport } from '../../../../node/observe/report.ts'
import { BudgetService } from '../../../../node/services/budget/service.ts'
import { encodeCommand } from '../../../../node/state/encoding/command.ts'
import { commandLevel } from '../../../../node/state/level.ts'
import { runningRevision } from '../../../../node/state/passive.ts'
import type { Command, Submission } from '../../../../node/state/types.ts'
import { HttpClient } from '../../../../node/traffic/proxy/http1/client.ts'
import { FakeConnection, FakeProxy } from '../../../../node/traffic/proxy/testing/fake-transport.ts'
import type { SteppedClock } from './clock.ts'

const peers: readonly Peer[] = [1, 2, 3].map((i) => ({
  id: `node${i}`,
  role: 'node',
  address: `127.13.72.${i}:7400`,
  apiAddress: `127.13.72.${i}:7443`,
}))
/** Those of the filters that authenticate. */
const channelNames = ['auth', 'auth-results', 'login']

export interface Response {
  readonly status: number
  readonly location: string
}

export class Node {
  readonly id: string
  readonly heart = new HeartClient((message) => this.#cluster.receive(this, message))
  readonly replica: Replica
  readonly plane: ClusterPlane
  readonly monitoring: Monitoring
  readonly api: ReturnType<typeof build>
  readonly report: () => NodeReport
  readonly #cluster: SteppedCluster
  readonly #states = new Map<string, unknown>()
  #worker: FakeProxy | undefined
  #applied: unknown
  #appliedRevision = 0

  constructor(cluster: SteppedCluster, { id, address, apiAddress }: Peer, directory: string) {
    this.#cluster = cluster
    this.id = id
    const { heart } = this
    const ignore = (): void => undefined
    const identity = { ...loadIdentity(directory), id, address, apiAddress }
    const log: Log = (level, text, fields) =>
      level === 'debug' ||
      cluster.log(`${new Date().toISOString()} ${id} ${level} ${text} ${JSON.stringify(fields ?? {})}`)
    const replica: Replica = (this.replica = new Replica({
      onRestored: ignore,
      onOutcomesLost: ignore,
      onMembership: ignore,
      onOutdated: ignore,
      log,
      send: ignore,
      onRevision: ignore,
      onOutcome: (outcome) => proposals.settle(outcome),
      onDiscovery: () => this.#refreshMembers(),
      onApplied: () => void this.#reconcile(),
    }))
    const proposals = new Proposals(id, heart, replica)
    const publish = (): NodeReport => cluster.publish(this)
    // The real exchange drops reports that are older than a step.
    const reports = {
      fresh: () => cluster.reports,
      clockOffsets: () => new Map(),
      notify: ignore,
      publish,
      publishChangeSoon: ignore,
      subscribe: () => ignore,
    } as unknown as Reports
    const parts = { directory, identity, log, heart, replica, proposals, reports, access: new Access(heart, replica) }
    const history = new History({ directory: join(directory, 'history'), log })
    const plane = (this.plane = createClusterPlane({
      ...parts,
      history,
      workers: 1,
      apiAddress,
      sentinel: undefined,
      onProxyFailed: ignore,
      onWorkersChanged: ignore,
      appliedRevision: () => this.#appliedRevision,
      refreshMembers: () => this.#refreshMembers(),
      isStopping: () => false,
    }))
    const reconciler = {
      get expansion() {
        return plane.members.view(runningRevision(replica.state).effective, replica.state.discovery)
      },
    }
    const monitoring = (this.monitoring = new Monitoring({ ...parts, reconciler, plane, history }))
    const startedEpochMs = Date.now()
    const sources = (): ReportSources => ({
      identity,
      replica,
      plane,
      monitoring,
      startedEpochMs,
      heart: heart.status,
      readiness: { proxyFailure: '', unreachable: new Map(), troubles: [] },
      reconciler: { failure: '', appliedRevision: this.#appliedRevision },
      api: { failure: '' },
      people: { list: [] },
      updates: { machine: undefined },
    })
    this.report = () => buildReport(sources())
    const context = createContext({
      ...parts,
      plane,
      monitoring,
      recentLog: new RecentLog(join(directory, 'node.log')),
      ownSummary: () => buildSummary(sources()),
      serveAlone: new ServeAloneRequests(parts),
    })
    this.api = build({ ...routeOptionsOf(context), log, local: true }, { consoleDirectory: directory }, apiLimits)
    for (const name of channelNames) {
      const channel = plane.proxy.channels.get(name)
      channel.publish = (state) => {
        this.#states.set(name, state)
        this.#worker?.runtime.channels.setState(name, structuredClone(state))
      }
      channel.send = (_worker, message) =>
        this.#worker?.runtime.channels.get(name).onMessage?.(structuredClone(message))
    }
  }

  #refreshMembers(): void {
    const { state } = this.replica
    this.plane.members.update(runningRevision(state).effective, state.discovery)
  }

  async #reconcile(): Promise<void> {
    const { plane, replica } = this
    const { services } = plane
    await plane.certificates.feed(replica.state)
    const running = runningRevision(replica.state).effective
    if (running !== this.#applied) {
      this.#applied = running
      const document = plane.members.update(running, replica.state.discovery)
      atOnce(services.prepare(document))
      services.configure(document)
      plane.discover(this.heart.isLeader ? running : undefined)
      if (running.listeners.length > 0 && this.#appliedRevision !== replica.state.revision) this.#startWorker(running)
      this.#appliedRevision = replica.state.revision
    }
    services.call('stateChanged')
  }

  #startWorker(document: object): void {
    const worker = (this.#worker = new FakeProxy(document))
    const { channels } = worker.runtime
    channels.post = (name, message) => this.plane.proxy.channels.get(name).onMessage?.(0, structuredClone(message))
    for (const [name, state] of this.#states) channels.setState(name, structuredClone(state))
    worker.listener.onUpdate!()
  }

  /** A browser's request to the first listener. @param onSubrequest is called for each request to a member */
  async visit(url: string, jar: CookieJar, header = '', onSubrequest?: () => void): Promise<Response> {
    const { host, pathname, search } = new URL(url)
    const worker = this.#worker!
    const client = new FakeConnection()
    worker.shared.openConnection(0, 1000)
    void new HttpClient(worker.router, client, 80, () => undefined)
    const head = `Host: ${host}\r\nAccept: text/html\r\nConnection: close\r\nCookie: ${jar.header}\r\n${header}`
    client.receives(`GET ${pathname}${search} HTTP/1.1\r\n${head}\r\n`)
    await this.#cluster.runUntil(() => {
      for (const member of worker.connections.splice(0)) {
        onSubrequest?.()
        member.connects()
        member.receives('HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 0\r\n\r\n')
      }
      return client.sent !== ''
    })
    jar.store([...client.sent.matchAll(/Set-Cookie: (.*)/g)].map((found) => found[1]!))
    return { status: Number(client.sent.slice(9, 12)), location: /Location: (.*)/.exec(client.sent)?.[1] ?? '' }
  }

  /** A request to the API, as local administrator. */
  async call(method: 'GET' | 'PUT' | 'POST', path: string, payload?: object, headers: Record<string, string> = {}) {
    const api = await this.api
    let isDone = false
    const request = { method, url: `/api/v1${path}`, headers, ...(payload && { payload }) }
    const response = api.inject(request).finally(() => (isDone = true))
    await this.#cluster.runUntil(() => isDone)
    return response
  }
}

export class SteppedCluster {
  readonly nodes: Node[] = []
  readonly reports = new Map<string, NodeReport>()
  readonly lines: string[] = []
  readonly #clock: SteppedClock
  #index = 0

  constructor(clock: SteppedClock) {
    this.#clock = clock
  }

  async start(directory: string): Promise<void> {
    const first = join(directory, 'first')
    await initNode({ ...peers[0]!, directory: first })
    const { clusterId } = loadIdentity(first)
    for (const peer of peers) {
      cpSync(first, join(directory, peer.id), { recursive: true })
      const node = new Node(this, peer, join(directory, peer.id))
      node.heart.receiveStatus({ type: 'status', status: statusOf(peer.id, clusterId) })
      node.replica.receive({ type: 'caught-up', index: 0 })
      this.nodes.push(node)
    }
    const actor = { name: 'system', from: '', node: peers[0]!.id }
    const user = await storedUser('admin', 'administrator', randomUUID())
    const document = emptyDocument
    const submissions: Submission[] = [
      {
        kind: 'init',
        actor,
        clusterId,
        user,
        secrets: { sessionKey: randomBytes(32).toString('base64url') },
        document,
      },
      {
        kind: 'raise-level',
        actor,
        to: commandLevel,
        support: peers.map(({ id }) => ({ id, commandLevel, version: '' })),
      },
    ]
    this.#commit('membership', Buffer.from(JSON.stringify({ voters: peers, learners: [] })))
    for (const one of submissions)
      this.#commit('command', encodeCommand({ ...one, id: randomUUID(), atEpochMs: Date.now() } as Command))
    // The other services that need a start watch the host, several times a second.
    for (const { plane } of this.nodes) plane.services.get(BudgetService).start()
    await this.step(1000)
  }

  async stop(): Promise<void> {
    for (const { plane } of this.nodes) {
      plane.discover(undefined)
      void plane.services.wait('stop')
    }
    await this.#clock.advance(60_000)
  }

  log(line: string): void {
    if (this.lines.push(line) > 60) this.lines.shift()
  }

  /** Does what the control process of `node` does with a message. */
  receive(node: Node, message: ToHeart): void {
    if (message.type === 'gossip')
      for (const other of this.nodes)
        if (other !== node) setImmediate(() => other.plane.peers.hear(node.id, message.data))
    if (message.type !== 'propose' && message.type !== 'read-index' && message.type !== 'access-index') return
    setImmediate(() => {
      if (message.type === 'propose') this.#commit('command', message.data)
      node.heart.receiveReply(message.id, { ok: true, index: this.#index, term: 1 })
    })
  }

  #commit(type: Entry['type'], data: Uint8Array): void {
    const entries = [{ index: ++this.#index, term: 1, type, data }]
    for (const { replica } of this.nodes) replica.receive({ type: 'entries', entries })
  }

  publish(node: Node): NodeReport {
    const report = node.report()
    this.reports.set(node.id, report)
    for (const { id, monitoring } of this.nodes)
      if (id !== node.id && report.alarms) monitoring.alarms.heard(node.id, report.alarms)
    return report
  }

  /** Lets time pass, and then does what each node does once a second. Only the leader evaluates the alarms. */
  async step(ms: number): Promise<void> {
    await this.#clock.advance(ms)
    for (const node of this.nodes) {
      const { plane, replica, heart } = node
      plane.services.call('everySecond')
      plane.certificates.tick(replica.state, heart.isLeader)
      this.publish(node)
    }
    this.nodes[0]!.monitoring.alarms.tick()
    await this.#clock.settle()
  }

  async runUntil(isDone: () => boolean): Promise<void> {
    await this.#clock.settle()
    for (let steps = 0; !isDone(); steps++) {
      if (steps === 120) throw new Error(`A request got no response within two minutes.\n${this.lines.join('\n')}`)
      await this.step(1000)
    }
  }

  /** As of the last evaluation of the alarms. */
  get findings(): readonly FindingView[] {
    return this.nodes[0]!.monitoring.findings.findings ?? []
  }
}

function statusOf(id: string, clusterId: string): HeartStatus {
  const leader = peers[0]!.id
  const versions = { ...defaultVersions, commandLevel }
  const link = { voter: true, connected: true, lastHeardAgoMs: 10, matchIndex: 1, protocol: 1, versions }
  return {
    consensus: {
      id,
      clusterId,
      leader,
      nodeRole: 'node',
      role: id === leader ? 'leader' : 'follower',
      term: 1,
      commitIndex: 1,
      lastIndex: 1,
      firstIndex: 1,
      snapshotIndex: 0,
      leaseRemainingMs: 180,
      membership: { voters: peers, learners: [] },
      peers: peers.filter((peer) => peer.id !== id).map((peer) => ({ peer, ...link })),
      versions,
      timing: balancedTiming,
    },
    vips: [],
    loopGapMs: 1,
    loopGapMaxMs: 1,
    residentBytes: 0,
    heartPid: process.pid,
  }
}
