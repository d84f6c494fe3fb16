/**
 * The Haechi cluster of a lab: node1, node2 and the witness, each with its own data directory, started with the same
 * commands that an operator uses; and what a drill can do to each of them.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterOverview, ConfigView, JoinToken, NodeReport } from '../../node/api/contract/types.ts'
import { apiRequest, isApiReady, type ApiAnswer, type ApiRequestOptions } from './api.ts'
import { datacenterDocument } from './datacenter.ts'
import { hardwareEnvironment } from './hardware.ts'
import type { Lab, LabHost } from './lab.ts'
import { defaultWorkers, hasRealTiming, isTest, timingEnvironment } from './node-defaults.ts'
import { linksOf, ports } from './plan.ts'
import { commandLine, isAlive, processTree, recordTree, signal, signalTree } from './processes.ts'
import { Hopeless, waitFor, waitForStart, type Starting } from './wait.ts'

export interface ClusterOptions {
  /** The configuration document to begin with; default: `seedDocument`. */
  readonly document?: unknown
}

/** What a cluster of the lab is configured with: a VIP of each family with an HTTP listener, three backends. */
export function seedDocument(lab: Lab): Record<string, unknown> {
  if (lab.plan.kind === 'datacenter') return { ...datacenterDocument() }
  const members = lab
    .hosts()
    .filter((host) => host.plan.kind === 'backend')
    .map((host) => ({ name: host.name, address: host.address, port: ports.backend }))
  return {
    haechi: 1,
    vips: [
      { name: 'front', address: lab.plan.vip, prefixLength: 24 },
      { name: 'front6', address: lab.plan.vip6, prefixLength: 64 },
    ],
    pools: [{ name: 'web', members, healthCheck: { type: 'http', path: '/health', interval: '1s', rise: 1 } }],
    // Probes tell by Via which node responded.
    listeners: [
      { name: 'http', vip: 'front', port: ports.listener, protocol: 'http', pool: 'web', via: true },
      { name: 'http6', vip: 'front6', port: ports.listener, protocol: 'http', pool: 'web', via: true },
    ],
  }
}

/** A healthy cluster, as `waitHealthy` found it. */
export interface Health {
  /** Node that holds the VIPs; of several groups the first one's. */
  readonly holder: string
  readonly leader: string
  readonly term: number
  readonly revision: number
}

/** One member of the cluster on its host. The heart is the parent process, its child the data plane. */
export class LabNode {
  readonly host: LabHost
  /** Data directory. */
  readonly directory: string
  /** The source tree that its next command runs, and the Node.js for it. Default: this one. */
  checkout: { readonly directory: string; readonly node: string } | undefined
  /** The entry point of the `haechi` command, within that tree. */
  program = 'node/cli/main.ts'
  readonly #lab: Lab
  /** Start from the test runner's compiled code even with simulated hardware, which is much faster. */
  usesRunnerCache = false
  /** Undefined: the product's default. */
  workers: number | undefined
  /** It has been started since the cluster was last healthy. */
  isStarting = false

  constructor(lab: Lab, host: LabHost) {
    this.#lab = lab
    this.host = host
    this.directory = join(lab.directory, 'data', host.name)
    if (isTest() || lab.plan.kind === 'datacenter') this.workers = defaultWorkers
  }

  get name(): string {
    return this.host.name
  }
  get socketPath(): string {
    return join(this.directory, 'api.sock')
  }
  get witness(): boolean {
    return this.host.plan.kind === 'witness'
  }

  /** Arguments of the `haechi` command as run on this host. */
  command(...args: string[]): string[] {
    return [this.checkout?.node ?? process.execPath, join(this.checkout?.directory ?? '', this.program), ...args]
  }

  /** Runs `haechi start` unless it is running, and waits for a node's API. `env`: extra variables. */
  async start(env: NodeJS.ProcessEnv = {}): Promise<void> {
    this.launch(env)
    if (!this.witness) await waitForStart(`the API of ${this.name}`, startOf(this), () => isApiReady(this.socketPath))
  }

  /** As `start`, but returns at once, for callers that measure or disturb the start. */
  launch(env: NodeJS.ProcessEnv = {}): void {
    if (this.heartPid() !== undefined) return
    this.isStarting = true
    const hardware = hardwareEnvironment(this.#lab, this.name)
    // With simulated storage faults the compile cache stays in the data directory, where they reach it as in
    // production.
    const cache = this.usesRunnerCache || Object.keys(hardware).length === 0 ? runnerEnvironment() : {}
    const workers = this.workers === undefined ? [] : ['--workers', String(this.workers)]
    this.host.spawn(this.command('start', '--dir', this.directory, ...workers), {
      sharesSession: !hasRealTiming(),
      daemon: this.name,
      env: { ...serviceEnvironment(), ...timingEnvironment(), ...hardware, ...cache, ...env },
    })
  }

  /** Ends it as an operator does (SIGTERM), and waits. */
  async stop(): Promise<void> {
    const pid = this.heartPid()
    if (pid === undefined) return
    const tree = recordTree(pid)
    signal(pid, 'SIGTERM')
    await waitFor(`end of ${this.name}`, () => (tree.some(isAlive) ? 'still running' : true), { timeoutMs: 50_000 })
  }

  hasEnded(): boolean {
    return this.heartPid() === undefined
  }

  /** Pid of the heart, undefined when it does not run. */
  heartPid(): number | undefined {
    return this.#lab.processes.get(this.name)?.pid
  }

  /** Pid of the data-plane process, undefined when there is none. */
  childPid(): number | undefined {
    const heart = this.heartPid()
    if (heart === undefined) return undefined
    return processTree(heart).find((pid) => pid !== heart && /node\/main\.[jt]s/.test(commandLine(pid)))
  }

  /** SIGKILL to the heart, its child and all else below it. */
  kill9Tree(): void {
    const heart = this.#heart()
    signalTree(heart, 'SIGKILL')
    signal(-heart, 'SIGKILL')
  }

  /** SIGKILL to the data-plane process alone. @throws Error when there is none. */
  kill9Child(): void {
    const pid = this.childPid()
    if (pid === undefined) throw new Error(`${this.name} has no data-plane process`)
    signal(pid, 'SIGKILL')
  }

  /** SIGSTOP to the whole tree, heart first. */
  freezeTree(): void {
    signalTree(this.#heart(), 'SIGSTOP')
  }

  /** SIGSTOP or SIGCONT to the heart alone, or to the data-plane process alone; nothing when it does not run. */
  signalHeart(name: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void {
    const pid = this.heartPid()
    if (pid !== undefined) signal(pid, name)
  }
  signalChild(name: 'SIGSTOP' | 'SIGCONT' | 'SIGKILL'): void {
    const pid = this.childPid()
    if (pid !== undefined) signal(pid, name)
  }

  /** SIGCONT to the whole tree. */
  thaw(): void {
    signalTree(this.#heart(), 'SIGCONT')
  }

  linkDown(): Promise<void> {
    return this.host.linkDown()
  }
  linkUp(): Promise<void> {
    return this.host.linkUp()
  }

  /** A request to this node's API over its unix socket, as local administrator. @throws Error without a response. */
  api(method: string, path: string, body?: unknown, options?: ApiRequestOptions): Promise<ApiAnswer> {
    return apiRequest(this.socketPath, method, path, body, options)
  }

  /** GET that must succeed. @throws Error with the status and the response. */
  async get<T>(path: string, options?: ApiRequestOptions): Promise<T> {
    const answer = await this.api('GET', path, undefined, options)
    if (answer.status !== 200) throw new Error(`${this.name}: GET ${path}: ${answer.status} ${describe(answer.body)}`)
    return answer.body as T
  }

  /** The last lines of its log, for messages about what went wrong. */
  logTail(lines = 8): string {
    try {
      return readFileSync(this.#lab.logFile(this.name), 'utf8').trimEnd().split('\n').slice(-lines).join('\n')
    } catch {
      return ''
    }
  }

  #heart(): number {
    const pid = this.heartPid()
    if (pid === undefined) throw new Error(`${this.name} does not run`)
    return pid
  }
}

/**
 * The environment that a service manager would give, with the system's PATH instead of npm's. Keeps HAECHI_TRANSPORT.
 */
export function serviceEnvironment(): NodeJS.ProcessEnv {
  const { HAECHI_TRANSPORT: transport } = process.env
  return {
    PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
    LANG: 'C.UTF-8',
    HOME: '/root',
    ...(transport === undefined ? {} : { HAECHI_TRANSPORT: transport }),
  }
}

/**
 * The test runner's compile cache and bundle, if there are any. Without them every new node compiles the whole product.
 */
function runnerEnvironment(): NodeJS.ProcessEnv {
  const names = ['NODE_COMPILE_CACHE', ...('TEST_PROGRAMS' in process.env ? ['TEST_PROGRAMS', 'NODE_OPTIONS'] : [])]
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => names.includes(name)))
}

/** A response's body in one line. */
export function describe(body: unknown): string {
  return (typeof body === 'string' ? body : JSON.stringify(body)).slice(0, 400)
}

export class Cluster {
  readonly #lab: Lab
  readonly #nodes: ReadonlyMap<string, LabNode>

  constructor(lab: Lab) {
    this.#lab = lab
    const members = lab.hosts().filter((host) => host.plan.kind === 'node' || host.plan.kind === 'witness')
    this.#nodes = new Map(members.map((host) => [host.name, new LabNode(lab, host)]))
  }

  node(name: string): LabNode {
    const node = this.#nodes.get(name)
    if (node === undefined) throw new Error(`no node ${name}; there are ${[...this.#nodes.keys()].join(', ')}`)
    return node
  }

  /** Nodes and witness. */
  nodes(): readonly LabNode[] {
    return [...this.#nodes.values()]
  }

  /** The nodes without the witness. */
  serving(): readonly LabNode[] {
    return this.nodes().filter((node) => !node.witness)
  }

  async start(options: ClusterOptions): Promise<void> {
    await this.form()
    await this.#seed(options)
    await this.waitHealthy(30_000)
  }

  /** Starts all nodes and joins those that are not members yet. Applies no configuration. */
  async form(timeoutMs = 30_000): Promise<void> {
    const first = this.node('node1')
    if (!existsSync(join(first.directory, 'identity.json'))) await this.#init(first)
    first.launch()
    for (const node of this.nodes()) {
      if (node === first || existsSync(join(node.directory, 'identity.json'))) node.launch()
    }
    await this.#answering(first, timeoutMs)
    for (const node of this.nodes()) {
      if (!existsSync(join(node.directory, 'identity.json'))) await this.join(first, node, timeoutMs)
    }
    for (const node of this.serving()) await this.#answering(node, timeoutMs)
  }

  async #init(node: LabNode): Promise<void> {
    this.#lab.log(`${node.name}: haechi init`)
    // Only the parent: the command wants to make the data directory itself.
    mkdirSync(join(this.#lab.directory, 'data'), { recursive: true, mode: 0o700 })
    await this.#run(node, 'init', '--dir', node.directory, '--name', node.name, ...addresses(node))
  }

  /**
   * Takes a node out of the cluster, through another one, and empties its data directory: what an operator does before
   * a machine comes back with nothing on its disk (`join`). The node must not run.
   *
   * @throws Error when the cluster does not let it go in time.
   */
  async expel(through: LabNode, node: LabNode, timeoutMs = 30_000): Promise<void> {
    await waitFor(
      `removal of ${node.name}`,
      async () => {
        const answer = await through.api('DELETE', `/nodes/${node.name}`, undefined, { timeoutMs: 5000 })
        return answer.status < 300 || answer.status === 404 ? true : `${answer.status} ${describe(answer.body)}`
      },
      { timeoutMs, everyMs: 250 },
    )
    // Its content only: the directory may be a mount point.
    for (const name of readdirSync(node.directory)) rmSync(join(node.directory, name), { recursive: true, force: true })
  }

  /** Makes an empty machine a node of the cluster, with a token of `through`, starts it and waits until it votes. */
  async join(through: LabNode, node: LabNode, timeoutMs = 30_000): Promise<void> {
    this.#lab.log(`${node.name}: haechi node join`)
    const role = node.witness ? 'witness' : 'node'
    const token = await waitFor(
      `join token for ${node.name}`,
      async () => {
        const answer = await through.api('POST', '/nodes/tokens', { role, ttlMinutes: 10 })
        return answer.status < 300 ? (answer.body as JoinToken) : `${answer.status} ${describe(answer.body)}`
      },
      { timeoutMs: 15_000, everyMs: 200, allowsForLoad: true },
    )
    await this.#run(
      node,
      'node',
      'join',
      token.token,
      '--dir',
      node.directory,
      '--name',
      node.name,
      '--role',
      role,
      ...addresses(node),
    )
    node.launch()
    await waitForStart(
      `${node.name} a voter`,
      startOf(node),
      async () => {
        const found = (await through.get<ClusterOverview>('/status')).nodes.find((view) => view.id === node.name)
        return found?.voter === true ? true : `${describe(found ?? 'not a member')}`
      },
      { timeoutMs, everyMs: 100 },
    )
  }

  async #run(node: LabNode, ...args: string[]): Promise<void> {
    const result = await node.host.exec(node.command(...args), { timeoutMs: 240_000 })
    // The output may contain the one-time password, so it is shown only on failure.
    if (result.code !== 0)
      throw new Error(`${node.name}: haechi ${args[0]}: ${(result.stderr || result.stdout).trim()}`)
  }

  async #answering(node: LabNode, timeoutMs: number): Promise<void> {
    await waitForStart(
      `${node.name} responding on its API`,
      startOf(node),
      async () => (await node.get<ClusterOverview>('/status')).quorum || 'no leader',
      { timeoutMs, everyMs: 100 },
    )
  }

  /** Puts the first document in place; a cluster that has one keeps it, unless another one is asked for. */
  async #seed(options: ClusterOptions): Promise<void> {
    const node = this.node('node1')
    const current = await node.get<ConfigView>('/config')
    const empty = current.document.listeners.length === 0 && current.document.pools.length === 0
    if (!empty && options.document === undefined) return
    await this.apply(options.document ?? seedDocument(this.#lab), node, 'lab: first configuration')
  }

  /** Applies a document on top of whatever is current, through `node`. @throws Error with the problems it has. */
  async apply(document: unknown, node: LabNode, comment = ''): Promise<number> {
    return await waitFor(
      'configuration applied',
      async () => {
        const { revision } = await node.get<ConfigView>('/config')
        const query = comment === '' ? '' : `?comment=${encodeURIComponent(comment)}`
        const answer = await node.api('PUT', `/config${query}`, document, { headers: { 'If-Match': `"${revision}"` } })
        if (answer.status === 422) throw new Hopeless(describe(answer.body))
        if (answer.status !== 200) return `${answer.status} ${describe(answer.body)}`
        return (answer.body as { revision: number }).revision
      },
      { timeoutMs: 10_000, everyMs: 100, allowsForLoad: node.isStarting },
    )
  }

  /**
   * Waits until the cluster is as it should be: every member up and voting, one holder of every VIP that each node
   * knows, the same revision active and the same entries applied on every node, all pools with members up.
   * `isLogGrowing`: entries keep coming, so each node must only reach the highest index that was applied at first.
   */
  async waitHealthy(timeoutMs = 30_000, isLogGrowing = false): Promise<Health> {
    let wantedIndex: number | undefined
    const allowsForLoad = this.nodes().some((node) => node.isStarting)
    const health = await waitFor(
      'a healthy cluster',
      async () => {
        for (const node of this.nodes()) if (node.hasEnded()) return `${node.name} does not run: ${node.logTail(3)}`
        const overviews = await Promise.all(
          this.serving().map((node) => node.get<ClusterOverview>('/status', { timeoutMs: 3000 })),
        )
        const applied = overviews.flatMap(({ nodes }) => nodes.map(({ report }) => report?.appliedIndex ?? 0))
        if (isLogGrowing) wantedIndex ??= Math.max(...applied)
        return judge(overviews, this.nodes().length, wantedIndex)
      },
      { timeoutMs, everyMs: 100, allowsForLoad },
    )
    for (const node of this.nodes()) node.isStarting = false
    return health
  }
}

const startOf = (node: LabNode): Starting => ({ hasEnded: () => node.hasEnded(), log: () => node.logTail(20) })

function addresses(node: LabNode): string[] {
  const { address } = linksOf(node.host.plan).find(({ network }) => network === 'management') ?? node.host
  const args = ['--address', `${address}:${ports.consensus}`]
  if (!node.witness) args.push('--api', `${address}:${ports.api}`)
  return args
}

/**
 * Longer than any heartbeat interval. `reachable` tolerates 2 s of silence, and would include a node that was just
 * killed.
 */
const unheardMs = 500

/** Returns the cluster's health, or what it lacks. The views of all nodes must agree. */
export function judge(overviews: readonly ClusterOverview[], members: number, wantedIndex?: number): Health | string {
  const [first] = overviews
  if (first === undefined) return 'no node answers'
  const own: NodeReport[] = []
  for (const view of overviews) {
    if (!view.quorum) return `${view.self} knows no leader`
    if (view.dynamicQuorum !== undefined) return `${view.self} sees ${view.dynamicQuorum.anchor} as the anchor node`
    if (view.nodes.length !== members) return `${view.self} sees ${view.nodes.length} members, not ${members}`
    for (const node of view.nodes) {
      if (!node.voter) return `${node.id} is no voter`
      if (!node.reachable || (view.self === view.leader && (node.lastHeardAgoMs ?? 0) > unheardMs))
        return `${view.self} does not hear ${node.id}`
    }
    if (view.leader !== first.leader || view.term !== first.term) return 'the nodes name different leaders'
    if (view.revision !== first.revision) return 'the nodes have different revisions'
    const report = view.nodes.find((node) => node.self)?.report
    if (!report) return `${view.self} has no report of itself`
    if (report.degraded !== '') return `${view.self} is degraded: ${report.degraded}`
    if (report.revisionInForce !== view.revision) return `${view.self} has applied revision ${report.revisionInForce}`
    own.push(report)
    for (const vip of view.vips) {
      if (vip.holders !== undefined) {
        if (vip.holders.length < overviews.length)
          return `${view.self} sees ${vip.name} held by ${vip.holders.join(' and ') || 'nobody'} alone`
        continue
      }
      if (vip.holder === '') return `${view.self} sees nobody hold ${vip.name}`
      if (vip.holder !== first.vips.find(({ group, holders }) => holders === undefined && group === vip.group)?.holder)
        return `the VIPs${vip.group === undefined ? '' : ` of ${vip.group}`} have different holders`
      if (vip.error !== '') return `${vip.name}: ${vip.error}`
    }
    for (const pool of view.pools) {
      const waiting = pool.members.find((member) => member.health === 'checking' || member.health === 'down')
      if (waiting !== undefined) return `${view.self} sees member ${waiting.name} ${waiting.health}`
    }
  }
  const leastIndex = wantedIndex ?? Math.max(...own.map(({ appliedIndex }) => appliedIndex))
  if (own.some(({ appliedIndex }) => appliedIndex < leastIndex)) return 'the nodes have applied different entries'
  const holder = (first.vips.find(({ holders }) => holders === undefined) ?? first.vips[0])?.holder
  if (holder === undefined) return 'no VIP is configured'
  return { holder, leader: first.leader, term: first.term, revision: first.revision }
}
