/** A real cluster on loopback. It needs no privileges. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { joinCluster, loadIdentity } from '../../consensus/identity/identity.ts'
import type { ClusterOverview, JoinToken } from '../../node/api/contract/types.ts'
import { initNode } from '../../node/cli/commands/cluster/init.ts'
import { commandLevel } from '../../node/state/level.ts'
import { apiRequest, isApiReady, type ApiAnswer } from '../lab/api.ts'
import { commandLine, processTree } from '../lab/processes.ts'
import { waitForStart, type Starting } from '../lab/wait.ts'
import { untilWith } from '../../testing/until.ts'
import { cli, NodeProcess, type NodeProcessOptions } from './node-process.ts'

const until = untilWith({ everyMs: 25, retriesErrors: true })
const restartDelayMs: number = 2000

export interface LoopbackOptions extends NodeProcessOptions {
  /** The APIs listen from `basePort + 1`, and consensus from `basePort + 11`. Default: 17900. */
  readonly basePort?: number
  /** A member that ends is restarted, as by systemd. Default: it stays down until `start`. */
  readonly restarts?: boolean
  /** The directory of another checkout, whose code creates and runs the members. */
  readonly source?: string
}

/** An earlier release cannot use a data directory that has the current command level. */
async function setupOf(source: string | undefined) {
  const own = { initNode, joinCluster, commandLevel }
  if (source === undefined) return own
  const files = ['node/cli/commands/cluster/init.ts', 'consensus/identity/identity.ts', 'node/state/level.ts']
  return Object.assign({}, ...(await Promise.all(files.map((file) => import(join(source, file)))))) as typeof own
}

export class LoopbackCluster {
  readonly directory = mkdtempSync(join(tmpdir(), 'haechi-e2e-'))
  /** The one-time password of `admin`. */
  password = ''
  readonly basePort: number
  readonly #host: string
  readonly #ids: readonly string[]
  readonly #options: LoopbackOptions
  readonly #running = new Map<string, NodeProcess>()
  readonly #lines: string[] = []
  #restarts: boolean

  /** `host`: a loopback address that no other test uses. The member named `witness` is one. */
  constructor(host: string, ids: readonly string[] = ['node1', 'node2', 'witness'], options: LoopbackOptions = {}) {
    const { source } = options
    this.#options = source === undefined ? options : { program: join(source, 'node/cli/main.ts'), ...options }
    this.basePort = options.basePort ?? 17_900
    this.#restarts = options.restarts ?? false
    this.#host = host
    this.#ids = ids
  }

  /** The last lines that the members logged. */
  get log(): string {
    return this.#lines.slice(-80).join('\n')
  }

  /** Everything that the members logged. */
  get wholeLog(): string {
    return this.#lines.join('\n')
  }

  /** The process id of a running member's control process. */
  pid(id: string): number {
    return this.#running.get(id)!.pid
  }

  /** The process id of a running node's data plane. Throws if there is none. */
  childPid(id: string): number {
    const pid = processTree(this.pid(id)).find((one) => /node\/main\.[jt]s/.test(commandLine(one)))
    if (pid === undefined) throw new Error(`${id} has no data-plane process`)
    return pid
  }

  apiAddress(id: string): string {
    return id === 'witness' ? '' : `${this.#host}:${this.basePort + 1 + this.#ids.indexOf(id)}`
  }

  /**
   * Creates and starts all members, and waits until they vote and every node's API responds. `beforeStart` may add files
   * to the first member's directory.
   */
  async create(beforeStart?: () => void): Promise<void> {
    const [first = '', ...others] = this.#ids
    const optionsOf = (id: string) => ({
      id,
      directory: join(this.directory, id),
      apiAddress: this.apiAddress(id),
      address: `${this.#host}:${this.basePort + 11 + this.#ids.indexOf(id)}`,
    })
    const setup = await setupOf(this.#options.source)
    this.password = (await setup.initNode(optionsOf(first))).password
    beforeStart?.()
    this.launch(first)
    const started = new Map([[first, this.#starting(first)]])
    const untilVotes = (id: string): Promise<true> =>
      waitForStart(`${id} votes`, started.get(id)!, async () =>
        (await this.#status(first)).nodes.some((node) => node.id === id && node.voter),
      )
    await untilVotes(first)
    for (const id of others) {
      const role = id === 'witness' ? 'witness' : 'node'
      const { token } = await waitForStart(`a join token for ${id}`, started.get(first)!, async () => {
        const response = await this.api<JoinToken>(first, 'POST', '/nodes/tokens', { role })
        return response.status === 201 && response.body
      })
      await setup.joinCluster({ ...optionsOf(id), token, role, commandLevel: setup.commandLevel })
      this.launch(id)
      started.set(id, this.#starting(id))
      await untilVotes(id)
    }
    // The control process votes before the data plane, which serves the API, has started.
    for (const id of others.filter((one) => one !== 'witness'))
      await waitForStart(`${id} reports a quorum`, started.get(id)!, async () => (await this.#status(id)).quorum)
  }

  #starting(id: string): Starting {
    const node = this.#running.get(id)!
    return { hasEnded: () => node.hasEnded(), log: () => this.log }
  }

  async #status(id: string): Promise<ClusterOverview> {
    return (await this.api<ClusterOverview>(id, 'GET', '/status')).body
  }

  /** Starts a member, and waits until its API responds. A witness has none. `overrides` apply to this run only. */
  async start(id: string, overrides: NodeProcessOptions = {}): Promise<void> {
    const directory = join(this.directory, id)
    this.launch(id, overrides)
    if (loadIdentity(directory).role === 'witness') return
    await waitForStart(`the API of ${id}`, this.#starting(id), () => isApiReady(join(directory, 'api.sock')))
  }

  /** As `start`, without the wait: for a test of the start itself, or of a member that must not become ready. */
  launch(id: string, overrides: NodeProcessOptions = {}): void {
    const env = { ...this.#options.env, ...overrides.env, ...(this.#restarts ? { HAECHI_RESTARTS: '1' } : {}) }
    const keep = (text: string): void => void this.#lines.push(`${id}: ${text.trimEnd()}`)
    const node = new NodeProcess(join(this.directory, id), keep, { ...this.#options, ...overrides, env })
    this.#running.set(id, node)
    void node.exited.then(() => {
      this.#running.delete(id)
      if (this.#restarts) setTimeout(() => this.#restarts && this.launch(id), restartDelayMs).unref()
    })
  }

  /** Kills all processes of a member, like a power failure. */
  kill(id: string): Promise<void> {
    return this.#running.get(id)!.kill()
  }

  /** Stops all processes of a member, which keeps its memory but hears nothing. @returns what lets it run again */
  freeze(id: string): () => void {
    const node = this.#running.get(id)!
    node.signalAll('SIGSTOP')
    return () => node.signalAll('SIGCONT')
  }

  /** A clean stop. */
  stop(id: string): Promise<void> {
    return this.#running.get(id)!.stop()
  }

  /** Stops all members cleanly, without restarts. Their data stays. */
  async stopAll(): Promise<void> {
    this.#restarts = false
    await Promise.all([...this.#running.values()].map((node) => node.stop()))
  }

  /** A request over the node's unix socket, as local administrator. */
  api<T = unknown>(
    id: string,
    method: string,
    path: string,
    body?: unknown,
    headers: Record<string, string> = {},
  ): Promise<ApiAnswer<T>> {
    return apiRequest(join(this.directory, id, 'api.sock'), method, path, body, { headers, timeoutMs: 30_000 })
  }

  /** Waits until the status of node `id` meets a condition, and returns it. */
  until(id: string, what: string, isMet: (status: ClusterOverview) => boolean): Promise<ClusterOverview> {
    return until(`${id}: ${what}`, async () => {
      const status = await this.#status(id)
      return isMet(status) && status
    }).catch((error: Error) => {
      throw new Error(`${error.message}\n${this.log}`)
    })
  }

  /** Runs the `haechi` command on node `id`. */
  async haechi(id: string, ...args: string[]): Promise<{ readonly code: number; readonly output: string }> {
    const env = { ...process.env, HAECHI_DIR: join(this.directory, id), NO_COLOR: '1' }
    const child = spawn(process.execPath, [cli, ...args], { env })
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (data: Buffer) => (output += data.toString()))
    const [code] = (await once(child, 'close')) as [number]
    return { code, output }
  }

  async destroy(): Promise<void> {
    this.#restarts = false
    await Promise.all([...this.#running.keys()].map((id) => this.kill(id)))
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 5 })
  }
}
