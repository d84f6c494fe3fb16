/**
 * A node for tests of the API, the CLI and the console. It applies commands to the real state machine at once, and the
 * test sets the consensus status.
 */
import { createHash, randomBytes, randomUUID } from 'node:crypto'
import { join } from 'node:path'
import type { Message } from '../../../messages/message.ts'
import type { ProposeErrorCode, ProposeResult } from '../../../consensus/contract/consensus.ts'
import { balancedTiming, type Entry, type NodeId, type Peer } from '../../../consensus/core/types.ts'
import { defaultVersions, type Versions } from '../../../consensus/contract/versions.ts'
import { Alarms } from '../../operations/alarms/alarms.ts'
import { sealerOf } from '../../traffic/certificates/seal.ts'
import type { ConfigurationDocument, Member, Pool } from '../../config/schema/document.ts'
import type { HeartStatus } from '../../base/ipc/link.ts'
import { History } from '../../observe/history/history.ts'
import { metricsPage } from '../../observe/metrics/metrics.ts'
import { Scrapes } from '../../observe/scrape/scrapes.ts'
import type { ConcurrencyCounters, PoolCircuit } from '../../observe/counters.ts'
import { buildOverview, Rates } from '../../observe/overview/overview.ts'
import { AccessSearch } from '../../observe/access-search/search.ts'
import { Peers } from '../../services/peers.ts'
import { ClusterRequests } from '../../observe/requests/cluster.ts'
import { Services } from '../../services/services.ts'
import { testOptions } from '../../services/testing/context.ts'
import * as features from '../../features/services.ts'
import { assess } from '../../observe/findings/assess.ts'
import { encodeCommand } from '../../state/encoding/command.ts'
import { emptyParts, writeSnapshot } from '../../state/encoding/snapshot.ts'
import { commandLevel, oldestPeer } from '../../state/level.ts'
import { ClusterState } from '../../state/machine/state.ts'
import type { Actor, Command, Outcome, StoredUser, UserRole } from '../../state/types.ts'
import type { MachineFacts } from '../../operations/updates/facts.ts'
import { Witnesses } from '../../operations/updates/witnesses.ts'
import { ApiTokens } from '../auth/api-token.ts'
import { People } from '../core/presence.ts'
import type { NodeContext, ReadBarrier, Submission, SubmitResult } from '../core/context.ts'
import { hashPassword } from '../auth/password.ts'
import { SecondFactors } from '../auth/second-factors.ts'
import type { Access } from '../auth/guard.ts'
import type { RouteOptions } from '../core/route-kit.ts'
import { TestRequestFeed } from './request-feed.ts'
import { apiLimits, build, maxBodyBytes } from '../server.ts'
import { SessionRecord } from '../auth/session-record.ts'
import { SignInAudit } from '../auth/sign-in-audit.ts'
import { SignInLimit } from '../auth/sign-in-limit.ts'
import { SignedSessions } from '../auth/signed-session.ts'
import type { DynamicQuorumView, NodeReport } from '../contract/types.ts'
import { runningRevision } from '../../state/passive.ts'

export const clusterId = '6f2c1b34-5a0e-4c1d-9d35-0a4b9c1d2e3f'
export const passwords: Readonly<Record<UserRole, string>> = {
  viewer: 'viewer password 1',
  operator: 'operator password 2',
  administrator: 'administrator password 3',
}
/** Names of the three users that every test node has. */
export const userNames: Readonly<Record<UserRole, string>> = { viewer: 'vera', operator: 'olga', administrator: 'anna' }

const defaultPeers: readonly Peer[] = [
  { id: 'n1', role: 'node', address: '192.0.2.1:7400', apiAddress: '192.0.2.1:8443' },
  { id: 'n2', role: 'node', address: '192.0.2.2:7400', apiAddress: '192.0.2.2:8443' },
  { id: 'w', role: 'witness', address: '192.0.2.3:7400', apiAddress: '' },
]

const upSinceEpochMs = Date.now() - 1000

export const emptyDocument: ConfigurationDocument = { haechi: 1, vips: [], pools: [], listeners: [] }

const hashes = new Map<string, string>()
async function hashed(password: string): Promise<string> {
  const known = hashes.get(password) ?? (await hashPassword(password))
  hashes.set(password, known)
  return known
}

export class TestNode implements NodeContext {
  readonly selfId: NodeId
  readonly version = '0.0.0-test'
  readonly directory: string
  readonly sessionKey = randomBytes(32).toString('base64url')
  readonly commands: Command[] = []
  /** Simulated data plane status: the members' share of their weight, and circuit breakers. */
  weightFactor = 1
  grpcResponsesTotal: Record<string, number> = {}
  http3: NodeReport['listeners'][number]['http3']
  circuits: PoolCircuit[] = []
  concurrencyLimits: ConcurrencyCounters[] = []
  transport: NonNullable<NodeReport['transport']> = { name: 'io_uring' }
  /** When set, every submission is refused with it. */
  refusal: { readonly code: ProposeErrorCode; readonly retrySafe: boolean } | undefined
  handOvers: NodeId[] = []
  leader: NodeId
  removed: NodeId[] = []
  /** Members that were probed on request. */
  tried: string[] = []
  readonly memberQuestion = 'which-member'
  /** Whether this node has lost its peer, and the requests to continue alone. */
  alone = false
  wentOn: string[] = []
  dynamicQuorum: DynamicQuorumView | undefined
  /** Why consensus refuses an override; empty: it succeeds. */
  overrideDetail = ''
  handOverDetail = ''
  /** The versions that the nodes have announced. A node without an entry is disconnected. */
  versions: Readonly<Record<NodeId, Versions>>
  readonly listeners = new Set<() => void>()
  readonly people = new People()
  readonly witnesses = new Witnesses()
  /** This machine's status, if it is an appliance. */
  appliance: MachineFacts | undefined
  /** Supplies the result of each read barrier. */
  barrier: () => ReadBarrier | Promise<ReadBarrier> = () => ({ ok: true })
  /** Starts at the previous release's level. Takes commands of the next level, too, so that upgrades can be tested before there is one. */
  readonly #state = ClusterState.restore(
    writeSnapshot({ ...emptyParts(), level: oldestPeer.commandLevel }),
    commandLevel + 1,
  )
  /** The shared session table, where a test has one. */
  keeper: ReturnType<NodeContext['sessionTable']>
  readonly #rates = new Rates()
  #sampledMs = 0
  readonly history: History
  #alarms: Alarms | undefined
  readonly #peers: readonly Peer[]
  #index = 0

  /** This node is the first of `peers`. */
  constructor(directory: string, peers: readonly Peer[] = defaultPeers) {
    this.#peers = peers
    this.selfId = this.leader = peers[0]!.id
    this.versions = Object.fromEntries(
      peers.map(({ id }) => [id, { ...defaultVersions, commandLevel: oldestPeer.commandLevel }]),
    )
    this.directory = directory
    this.history = new History({ directory: join(directory, 'history'), log: () => undefined, reserveBytes: 0 })
  }

  /** A node whose cluster has one user of each role. */
  static async create(directory: string, document: ConfigurationDocument = emptyDocument): Promise<TestNode> {
    const node = new TestNode(directory)
    node.applyMembership()
    const administrator = await storedUser(userNames.administrator, 'administrator', passwords.administrator)
    const system = { name: 'system', from: '', node: 'n1' }
    await node.submit({
      kind: 'init',
      actor: system,
      clusterId,
      user: administrator,
      secrets: { sessionKey: node.sessionKey },
      document,
    })
    for (const role of ['viewer', 'operator'] as const) {
      const user = await storedUser(userNames[role], role, passwords[role])
      await node.submit({ kind: 'user-put', actor: system, user })
    }
    return node
  }

  applyMembership(): void {
    this.#apply({ type: 'membership', data: Buffer.from(JSON.stringify({ voters: this.#peers, learners: [] })) })
  }

  state(): ClusterState {
    return this.#state
  }

  async submit(submission: Submission, id: string = randomUUID()): Promise<SubmitResult> {
    if (this.refusal !== undefined)
      return { ok: false, refusal: { ok: false, ...this.refusal, detail: 'as the test says' } }
    return { ok: true, outcome: this.commit({ ...submission, id, atEpochMs: Date.now() } as Command) }
  }

  protected commit(command: Command): Outcome {
    this.commands.push(command)
    const level = Math.max(command.level ?? 1, this.#state.level)
    const outcome = this.#apply({ type: 'command', data: encodeCommand({ ...command, level }) })
    if (outcome === undefined) throw new Error('a command has an outcome')
    return outcome
  }

  accessState(): ClusterState {
    return this.state()
  }

  confirmAccess: NodeContext['confirmAccess'] = async () => ({ ok: true, isConfirmed: true })
  awaitReplay: NodeContext['awaitReplay'] = async () => true

  async readBarrier(): Promise<ReadBarrier> {
    return this.barrier()
  }

  #apply({ type, data }: Pick<Entry, 'type' | 'data'>): Outcome | undefined {
    this.#index++
    return this.#state.apply({ index: this.#index, term: 1, type, data })
  }

  changed(): void {
    for (const listener of this.listeners) listener()
  }

  comparison: HeartStatus['comparison']

  heart(): HeartStatus {
    return {
      comparison: this.comparison,
      fork: this.fork,
      consensus: {
        ...(this.unlistedForks && { unlistedForks: this.unlistedForks }),
        id: this.selfId,
        nodeRole: 'node',
        clusterId,
        role: 'leader',
        term: 3,
        leader: this.refusal === undefined ? this.leader : '',
        commitIndex: this.#index,
        lastIndex: this.#index,
        firstIndex: 1,
        snapshotIndex: 0,
        leaseRemainingMs: 180,
        membership: { voters: this.#peers, learners: [] },
        peers: this.#peers.slice(1).map((peer) => {
          const versions = this.versions[peer.id]
          const connected = versions !== undefined
          return {
            peer,
            voter: true,
            connected,
            lastHeardAgoMs: 12,
            matchIndex: this.#index,
            protocol: connected ? 1 : null,
            versions: versions ?? null,
          }
        }),
        versions: this.versions[this.selfId] ?? defaultVersions,
        timing: balancedTiming,
        ...(this.dynamicQuorum === undefined ? {} : { quorum: this.dynamicQuorum }),
      },
      ...(this.alone ? { pair: { state: 'alone', obstacle: '' } } : {}),
      vips: this.#state.document.vips.map((vip) => ({
        name: vip.name,
        address: vip.address,
        state: 'held' as const,
        sinceEpochMs: Date.now() - 60_000,
        fenceRemainingMs: 150,
        announcements: 5,
        error: '',
        obstructed: false,
      })),
      loopGapMs: 1,
      loopGapMaxMs: 12,
      residentBytes: 50_000_000,
      heartPid: 4242,
    }
  }

  report(): NodeReport {
    const document = this.#state.active.expanded
    return {
      id: 'n1',
      atEpochMs: Date.now(),
      startedEpochMs: Date.now() - 3_600_000,
      revisionInForce: this.#state.revision,
      degraded: '',
      people: this.people.list,
      appliedIndex: this.#index,
      vips: this.heart().vips.map((vip) => ({ ...vip, leaseRemainingMs: vip.fenceRemainingMs })),
      listeners: document.listeners.map(({ name }) => ({
        name,
        connections: 2,
        connectionsTotal: 10,
        requestsTotal: 100,
        responsesTotal: [0, 90, 0, 5, 5],
        bytesInTotal: 1000,
        bytesOutTotal: 10_000,
        errorsTotal: { 'member-timeout': 5 },
        grpcResponsesTotal: this.grpcResponsesTotal,
        ...(this.http3 && { http3: this.http3 }),
        error: '',
      })),
      members: document.pools.flatMap((pool) =>
        pool.members.map((member) => ({
          pool: pool.name,
          member: member.name,
          active: 1,
          requestsTotal: 50,
          connectFailuresTotal: 0,
          errorsTotal: 0,
          health: 'up' as const,
          healthSinceEpochMs: upSinceEpochMs,
          lastProbe: '200 in 3 ms',
          weightFactor: this.weightFactor,
        })),
      ),
      circuits: this.circuits,
      concurrencyLimits: this.concurrencyLimits,
      transport: this.transport,
      ...(this.appliance === undefined ? {} : { appliance: this.appliance }),
      heartPid: 4242,
      heartLoopGapMs: 1,
      heartResidentBytes: 50_000_000,
      residentBytes: 100_000_000,
      version: this.version,
      stateHash: '',
    }
  }

  async overviewInSlices(history: boolean) {
    return this.overview(history)
  }

  overview(history: boolean) {
    // A fixed interval, so that the rates do not depend on how fast the test runs.
    this.#rates.add(Date.now(), new Map([['n1', this.report()]]), (this.#sampledMs += 100))
    const overview = buildOverview({
      self: 'n1',
      clusterId,
      atEpochMs: Date.now(),
      revision: this.#state.revision,
      document: runningRevision(this.#state).effective,
      heart: this.heart(),
      reports: new Map([['n1', this.report()]]),
      rates: this.#rates,
      history,
    })
    return this.#assess(overview).overview
  }

  async assessment() {
    return this.#assess(this.overview(false))
  }

  #assess(overview: ReturnType<typeof buildOverview>) {
    return assess({
      overview,
      document: runningRevision(this.#state).effective,
      isPassive: this.#state.isPassive,
      measured: this.heart(),
    })
  }

  /** Created on first use, so that tests can set up keys and receivers before. */
  alarmsOf(more: Partial<ConstructorParameters<typeof Alarms>[0]> = {}): Alarms {
    this.#alarms ??= new Alarms({
      nodeId: this.selfId,
      log: () => undefined,
      sealer: sealerOf(this.directory),
      state: () => this.#state,
      assessment: () => this.#assess(this.overview(false)),
      told: () => undefined,
      ...more,
    })
    return this.#alarms
  }

  alarms() {
    return this.alarmsOf().view()
  }

  alarmHistory() {
    return this.alarmsOf().history()
  }

  testAlarms(destination: string, by: string) {
    return this.alarmsOf().test(destination, by)
  }

  async handOver(to: NodeId, group?: string) {
    this.handOvers.push(group === undefined ? to : `${group} to ${to}`)
    if (this.handOverDetail === '') this.leader = to !== '' ? to : this.leader === 'n1' ? 'n2' : 'n1'
    return this.handOverDetail === '' ? ({ ok: true } as const) : ({ ok: false, detail: this.handOverDetail } as const)
  }

  async goOnAlone(actor: Actor, detail: Message) {
    this.wentOn.push(`${actor.name}: ${detail.text}`)
    return { ok: true } as const
  }

  serveAloneStatus: HeartStatus['serveAlone']
  readonly serveAlone = {
    record: async () => undefined,
    start: async () => {
      this.serveAloneStatus = { state: 'serving', reason: '' }
      return { ok: true } as const
    },
    end: async () => {
      this.serveAloneStatus = undefined
    },
  }

  fork: HeartStatus['fork']
  unlistedForks: HeartStatus['consensus']['unlistedForks']
  keepHistory: NodeContext['keepHistory'] = async (_node, actor, { text: detail }) => {
    this.fork = undefined
    await this.submit({ kind: 'audit', actor, action: 'cluster.keep-history', detail })
    return { ok: true }
  }

  async overrideAnchor() {
    if (this.overrideDetail !== '') return { ok: false, detail: this.overrideDetail } as const
    this.dynamicQuorum = undefined
    return { ok: true } as const
  }

  async removeNode(id: NodeId): Promise<ProposeResult> {
    this.removed.push(id)
    return { ok: true, index: this.#index, term: 1 }
  }

  restart(): void {
    throw new Error('a test node has no process to restart')
  }

  joinAnchor() {
    return {
      caFingerprint: createHash('sha256').update('ca').digest('hex'),
      addresses: ['192.0.2.1:7400', '192.0.2.2:7400'],
    }
  }

  sessionTable() {
    return this.keeper
  }

  /** The simulated contents of the node's log and access log. */
  logLines: string[] = []
  accessLog = ''
  readonly logWatchers = new Set<(line: string) => void>()
  readonly accessWatchers = new Set<(piece: Buffer) => void>()

  readonly requestFeed = new TestRequestFeed()
  #requests: ClusterRequests | undefined

  get requests(): ClusterRequests {
    const link = { nodeId: this.selfId, feed: this.requestFeed, otherNodes: () => [] }
    return (this.#requests ??= new ClusterRequests({ ...link, broadcast: () => undefined }))
  }

  get accessSearch(): AccessSearch {
    return new AccessSearch({ nodeId: this.selfId, path: join(this.directory, 'access.log'), peers: new Peers() })
  }

  readonly memoryWarnings = (): never[] => []

  #services: Services | undefined

  /** The real services, without workers and without other nodes. */
  get services(): Services {
    const cluster = {
      state: () => this.state(),
      isCurrent: () => true,
      isLeader: () => true,
      probeMark: 'a-probe',
      isStopping: () => false,
      readBarrier: () => this.readBarrier(),
      accessState: () => this.accessState(),
      confirmAccess: async () => true,
      directory: this.directory,
      systemActor: { name: 'system', from: this.selfId, node: this.selfId },
      submit: (submission: Submission) => this.submit(submission),
      reportChanged: () => undefined,
      history: this.history,
    }
    this.#services ??= new Services(Object.values(features), testOptions({ nodeId: this.selfId, cluster }))
    this.#services.configure(this.state().active.effective)
    return this.#services
  }

  get logs(): NodeContext['logs'] {
    const watch =
      <T>(watchers: Set<T>) =>
      (told: T) => {
        watchers.add(told)
        return () => watchers.delete(told)
      }
    return {
      lines: this.logLines,
      accessTail: async () => this.accessLog,
      watch: watch(this.logWatchers),
      watchAccess: watch(this.accessWatchers),
    }
  }

  /** The addresses on which another machine responds. */
  foreignAddresses: readonly string[] = []

  async vipsInUse() {
    return this.foreignAddresses
  }

  async tryMember({ name, healthCheck: { type } }: Pool, member: Member) {
    this.tried.push(`${type} ${name}/${member.name} ${member.address}:${member.port}`)
    return { success: true, detail: '200 in 3 ms', durationMs: 3 }
  }

  readonly scrapes = new Scrapes()

  metrics(): Iterable<string> {
    return metricsPage({
      report: this.report(),
      state: this.overview(false).state,
      heart: this.heart(),
      revision: this.#state.revision,
    }).pieces()
  }

  onChange(listener: () => void): () => void {
    this.listeners.add(listener)
    return () => this.listeners.delete(listener)
  }
}

export async function storedUser(
  name: string,
  role: UserRole,
  password: string,
  more: Partial<StoredUser> = {},
): Promise<StoredUser> {
  return { name, role, passwordHash: await hashed(password), mustChangePassword: false, generation: 1, ...more }
}

/** A route and who may use it. */
interface RouteAccess {
  /** It is no read, and its handler runs without a quorum. */
  readonly writesLocally: boolean
  readonly method: string
  readonly url: string
  readonly access: Access
  /** Bytes. */
  readonly bodyLimit: number
}

/** Every route that the API guards, and who may use it. */
export async function listRoutes(context: NodeContext): Promise<readonly RouteAccess[]> {
  const routes: RouteAccess[] = []
  const app = await notListening(context, ({ method, url, config, bodyLimit = maxBodyBytes }) => {
    if (method !== 'HEAD')
      routes.push({
        method: String(method),
        url,
        access: config?.access ?? 'public',
        bodyLimit,
        writesLocally: method !== 'GET' && config?.changes !== false && config?.needsQuorum !== true,
      })
  })
  await app.close()
  return routes
}

/** What `/api/docs/json` gives. */
export async function openApiDocument(context: NodeContext): Promise<Readonly<Record<string, unknown>>> {
  const app = await notListening(context)
  try {
    return (await app.inject('/api/docs/json')).json()
  } finally {
    await app.close()
  }
}

function notListening(context: NodeContext, onRoute?: Parameters<typeof build>[3]): ReturnType<typeof build> {
  return build(routeOptionsOf(context), { consoleDirectory: context.directory }, apiLimits, onRoute)
}

/** What `build` needs for plain HTTP without a log. */
export function routeOptionsOf(context: NodeContext): RouteOptions {
  const services = { context, log: () => undefined, now: () => performance.now() }
  const record = new SessionRecord(() => context.state())
  return {
    ...services,
    record,
    local: false,
    tls: false,
    sessions: new SignedSessions(() => context.state(), record),
    apiTokens: new ApiTokens(context, services.log),
    secondFactors: new SecondFactors(context, new SignInLimit(), services.now, services.log),
    signInLimit: new SignInLimit(),
    signInAudit: new SignInAudit(services),
  }
}
