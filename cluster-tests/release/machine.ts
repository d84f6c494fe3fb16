/** One cluster member on loopback, run through the command line of any checkout. */
import { execFile } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { dirname, join } from 'node:path'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import { untilWith } from '../../testing/until.ts'
import { request, type ApiRequest } from '../../node/cli/core/client.ts'
import { NodeProcess } from '../e2e/node-process.ts'
import { isApiReady } from '../lab/api.ts'
import { timingEnvironment } from '../lab/node-defaults.ts'
import { waitForStart } from '../lab/wait.ts'
import type { Checkout } from './checkout.ts'
import { freePort } from '../../testing/ports.ts'
import { staging } from '../lab/staging.ts'

const waitLimitMs: number = 120_000

/** Repeats `attempt` until it neither throws nor returns false or undefined. */
export const until = untilWith({ timeoutMs: waitLimitMs, everyMs: 100, retriesErrors: true, acceptsEmpty: true })

/** A random loopback address. Other tests cannot take a port on it while a member restarts. */
export function loopbackAddress(): string {
  return `127.${randomInt(1, 255)}.${randomInt(256)}.${randomInt(1, 255)}`
}

const programOf = ({ directory }: Checkout): string => join(directory, 'node/cli/main.ts')

/** A node or witness with its data directory. */
export class Machine {
  readonly id: string
  readonly role: 'node' | 'witness'
  readonly directory: string
  /** Set by `create`; empty for a witness. */
  apiAddress: string = ''
  /** The end of what its processes have logged. */
  log: string = ''
  /** By default, nothing listens there. */
  agentSocket: string
  #process: NodeProcess | undefined
  #isStarting: boolean = false

  constructor(parent: string, id: string, role: 'node' | 'witness') {
    this.id = id
    this.role = role
    this.directory = join(parent, id)
    this.agentSocket = join(parent, 'no-agent.sock')
  }

  /** Creates and starts the member, in a new cluster or in that of `existing`, and waits for a node's API. */
  async create(checkout: Checkout, existing?: Machine): Promise<void> {
    const host = loopbackAddress()
    const identity = ['--name', this.id, '--address', `${host}:${await freePort()}`]
    if (this.role === 'node') {
      this.apiAddress = `${host}:${await freePort()}`
      identity.push('--api', this.apiAddress)
    }
    if (existing === undefined) await this.cli(checkout, 'init', ...identity)
    else {
      const { token } = await existing.call<{ token: string }>('POST', '/nodes/tokens', { role: this.role })
      await this.cli(checkout, 'node', 'join', token, '--role', this.role, ...identity)
    }
    await this.start(checkout)
  }

  /** Starts its processes, and waits for a node's API. */
  async start(checkout: Checkout): Promise<void> {
    this.launch(checkout)
    await this.#waitForApi()
  }

  async #waitForApi(): Promise<void> {
    if (!this.#isStarting) return
    const starting = { hasEnded: () => this.#process!.hasEnded(), log: () => this.log }
    const socketPath = join(this.directory, 'api.sock')
    await waitForStart(`the API of ${this.id}`, starting, () => isApiReady(socketPath), { timeoutMs: waitLimitMs })
    this.#isStarting = false
  }

  /** Runs a command on this member's data directory and returns its output. Rejects unless it exits with 0. */
  async cli(checkout: Checkout, ...words: string[]): Promise<string> {
    const options = { env: this.#environment(), timeout: waitLimitMs }
    return (await promisify(execFile)(checkout.node, [programOf(checkout), '--dir', this.directory, ...words], options))
      .stdout
  }

  /** As `start`, but returns at once, for callers that measure or disturb the start. The next `call` waits. */
  launch(checkout: Checkout): void {
    this.#isStarting = this.role === 'node'
    const options = { node: checkout.node, program: programOf(checkout), env: this.#environment() }
    this.#process = new NodeProcess(this.directory, (text) => (this.log = (this.log + text).slice(-4000)), options)
  }

  /** The process id of the control process. */
  get pid(): number {
    return this.#process!.pid
  }

  /** Like a power failure. */
  async kill(): Promise<void> {
    await this.#process?.kill()
  }

  async stop(): Promise<void> {
    await this.#process?.stop()
  }

  /**
   * Calls the API as the local administrator. Retries while the node is starting, has no quorum or is busy, and
   * rejects on any other error. With `isConditional`, sends the current configuration revision as If-Match. A Buffer is
   * sent as a file.
   */
  async call<T>(
    method: string,
    path: string,
    body?: unknown,
    isConditional: boolean = false,
    headers: Readonly<Record<string, string>> = {},
  ): Promise<T> {
    await this.#waitForApi()
    const target = { socketPath: join(this.directory, 'api.sock') }
    const what = `${method} ${path} on ${this.id}`
    const response = await until(what, async () => {
      let outgoing: ApiRequest = { method, path: `/api/v1${path}`, headers }
      if (isConditional) {
        const { revision } = await this.call<{ revision: number }>('GET', '/config')
        outgoing = { ...outgoing, headers: { ...headers, 'if-match': `"${revision}"` } }
      }
      const incoming = await staging(outgoing.path, (next) =>
        request(target, { ...outgoing, path: next, ...contentOf(body) }),
      )
      if ([412, 429, 503, 504].includes(incoming.status)) throw new Error(JSON.stringify(incoming.body))
      return incoming
    })
    if (response.status >= 300) throw new Error(`${what}: ${response.status} ${JSON.stringify(response.body)}`)
    return response.body as T
  }

  /** Returns the status of a sign-in. Waits while the node is busy or has no quorum. */
  signIn(name: string, password: string): Promise<number> {
    return until(`${name} to sign in`, async () => {
      const outgoing = { method: 'POST', path: '/api/v1/session', body: { name, password } }
      const { status } = await request({ url: `http://${this.apiAddress}` }, outgoing)
      return status !== 429 && status < 503 && status
    })
  }

  /**
   * Without the developer's own Haechi settings, which could point a command at another cluster, and without the
   * harness's timing, which a release would not share.
   */
  #environment(): NodeJS.ProcessEnv {
    const removed = Object.keys({ ...process.env, ...timingEnvironment() }).filter((name) => name.startsWith('HAECHI_'))
    const parent = dirname(this.directory)
    return {
      NODE_COMPILE_CACHE: join(parent, 'compile-cache'),
      ...process.env,
      ...Object.fromEntries(removed.map((name) => [name, undefined])),
      HAECHI_LOG: 'plain',
      HAECHI_AGENT: this.agentSocket,
    }
  }
}

const contentOf = (body: unknown): Pick<ApiRequest, 'body' | 'stream'> =>
  Buffer.isBuffer(body) ? { stream: { from: Readable.from(body), bytes: body.length } } : { body }
