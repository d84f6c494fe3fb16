/**
 * The API under random requests, in rounds: each is a fresh node with the real API and the real replicated state, and
 * some requests one after the other. After each of them: no failure of the node's own, a response as the OpenAPI
 * document says, and a refused change has changed nothing.
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { Agent, request as httpRequest } from 'node:http'
import { generateKeyPairSync } from 'node:crypto'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { apiLimits, createApi } from '../../node/api/server.ts'
import { SessionRecord } from '../../node/api/auth/session-record.ts'
import { SignedSessions } from '../../node/api/auth/signed-session.ts'
import { Contract } from '../../node/api/testing/contract.ts'
import { clusterId, openApiDocument, passwords, storedUser, TestNode, userNames } from '../../node/api/testing/node.ts'
import type { ApiProblem, ApplyResult } from '../../node/api/contract/types.ts'
import { commandLevel } from '../../node/state/level.ts'
import { type ApiRequest, arbitraryRequest } from './api-requests.ts'

export interface ApiFuzzOutcome {
  readonly requests: number
  /** Requests that got 2xx. A low count means poor coverage. */
  readonly taken: number
  /** Operations that were never answered with 2xx, such as `GET /api/v1/pools/{name}`. */
  readonly neverTaken: readonly string[]
  /** The failure, its minimal reproduction and its replay command; undefined if there was none. */
  readonly fault: string | undefined
}

const requestsPerRound = 100
const system = { name: 'system', from: '', node: 'n1' }

export interface ApiFuzzOptions {
  /** The fast-check path that replays one failure. */
  readonly path?: string
  /** The time limit, which also applies to shrinking. */
  readonly interruptAfterTimeLimit?: number
  /** Disables shrinking. */
  readonly endOnFailure?: boolean
}

export async function fuzzApi(seed: number, count: number, options: ApiFuzzOptions = {}): Promise<ApiFuzzOutcome> {
  const contract = await contractOf()
  const taken = new Map<string, number>(contract.operations.map(({ method, path }) => [`${method} ${path}`, 0]))
  let requests = 0
  const round = fc.asyncProperty(
    fc.array(arbitraryRequest(contract), { minLength: 1, maxLength: requestsPerRound, size: 'max' }),
    async (sequence) => {
      const world = await World.start(contract)
      try {
        for (const request of sequence) {
          const status = await world.check(request)
          requests++
          const key = `${request.operation.method} ${request.operation.path}`
          if (status < 300) taken.set(key, taken.get(key)! + 1)
        }
      } finally {
        await world.stop()
      }
    },
  )
  // Rounds are a bit less than half full on average.
  const numRuns = Math.ceil(count / (requestsPerRound * 0.4))
  const { interruptAfterTimeLimit: limitMs, ...parameters } = options
  type Round = typeof round extends fc.Property<infer Values> ? Values : never
  const { promise: details, resolve } = Promise.withResolvers<fc.RunDetails<Round>>()
  const plugins: fc.Plugin<Round>[] = [() => ({ onAllRunsComplete: resolve })]
  if (limitMs !== undefined) plugins.push(fc.interruptAfterTimeLimit(limitMs))
  // The default plugins would throw on a failure, which is reported below.
  await fc.assert(round, { seed, numRuns, ...parameters, plugins, noDefaultPlugins: true })
  const result = await details
  const all = [...taken.values()].reduce((sum, one) => sum + one, 0)
  const neverTaken = [...taken].filter(([, times]) => times === 0).map(([key]) => key)
  if (!result.failed) return { requests, taken: all, neverTaken, fault: undefined }
  const [sequence = []] = result.counterexample ?? []
  const replay = `replay: npm run fuzz -- --target api --seed ${result.seed} --path ${result.counterexamplePath}`
  const fault = [
    String((result.errorInstance as Error | null)?.stack ?? result.errorInstance),
    'requests:',
    ...sequence.map((one) => `  ${words(one)}`),
    replay,
  ]
  return { requests, taken: all, neverTaken, fault: fault.join('\n') }
}

async function contractOf(): Promise<Contract> {
  const directory = mkdtempSync(join(tmpdir(), 'haechi-fuzz-'))
  try {
    const document = await openApiDocument(new TestNode(directory))
    // Exclude routes that connect to a host named in the request.
    const paths = Object.entries(document['paths'] as object).filter(([path]) => !/\/(try|provider)(\/|$)/.test(path))
    return new Contract({ ...document, paths: Object.fromEntries(paths) })
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

interface Answer {
  readonly status: number
  readonly contentType: string
  readonly body: unknown
}

class World {
  readonly #directory: string
  readonly #node: TestNode
  readonly #api: Awaited<ReturnType<typeof createApi>>
  readonly #contract: Contract
  readonly #sessions: SignedSessions
  readonly #failures: string[]
  readonly #agent = new Agent({ keepAlive: true, maxSockets: 1 })

  private constructor(
    directory: string,
    node: TestNode,
    api: Awaited<ReturnType<typeof createApi>>,
    contract: Contract,
    failures: string[],
  ) {
    this.#directory = directory
    this.#node = node
    this.#api = api
    this.#contract = contract
    this.#failures = failures
    const record = new SessionRecord(() => node.state())
    this.#sessions = new SignedSessions(
      () => ({ secrets: node.state().secrets, clusterId, user: (name) => node.state().user(name) }),
      record,
    )
  }

  static async start(contract: Contract): Promise<World> {
    const directory = mkdtempSync(join(tmpdir(), 'haechi-fuzz-'))
    writeFileSync(
      join(directory, 'ca.key'),
      generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }),
    )
    const node = await TestNode.create(directory)
    // Send no alarms, whatever destinations a generated document has.
    node.testAlarms = async () => ({ ok: true, text: '200' })
    await node.submit({
      kind: 'raise-level',
      actor: system,
      to: commandLevel,
      support: ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' })),
    })
    const failures: string[] = []
    const limits = { ...apiLimits, requestsPerMinute: 1e9 }
    const api = await createApi(
      node,
      { host: '127.0.0.1', port: 0, socketPath: join(directory, 'api.sock'), consoleDirectory: directory },
      (level, message, fields) => {
        if (level === 'error')
          failures.push(`${message} ${String((fields?.['error'] as Error | undefined)?.stack ?? '')}`)
      },
      limits,
    )
    return new World(directory, node, api, contract, failures)
  }

  async stop(): Promise<void> {
    this.#agent.destroy()
    await this.#api.close()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  /** Makes a request and throws when anything about it is wrong. Returns the status. */
  async check(request: ApiRequest): Promise<number> {
    const { operation, as } = request
    const headers: Record<string, string> = {
      ...request.headers,
      ...(request.body === undefined
        ? {}
        : { 'content-type': request.contentType, 'content-length': String(Buffer.byteLength(request.body)) }),
    }
    if (as !== 'nobody') headers['authorization'] = `Bearer ${await this.#token(as)}`
    // Certificates have their own versions, and If-Match is optional for them.
    const untagged =
      request.ifMatch === 'left out' || (request.ifMatch === 'current' && operation.path.includes('/certificates/'))
    if (!untagged)
      headers['if-match'] = request.ifMatch === 'current' ? `"${this.#node.state().revision}"` : request.ifMatch
    const url = this.#url(request)
    const before = this.#fingerprint()
    const answer = await this.#ask(operation.method, url, headers, request.body)
    const after = this.#fingerprint()
    const fail = (what: string): never => {
      throw new Error(
        `${what}\n${operation.method} ${url} → ${answer.status} ${JSON.stringify(answer.body).slice(0, 1000)}\n${this.#failures.join('\n')}`,
      )
    }
    // The other node exists only in the membership, so a task for it cannot arrive.
    const isForAbsentNode = answer.status === 502 && /^\/api\/v1\/system\/n2\b/.test(url)
    if (answer.status >= 500 && !isForAbsentNode) fail('the node failed')
    const mayChange =
      operation.method !== 'GET' && answer.status < 400 && as !== 'nobody' && request.query['dryRun'] !== 'true'
    if (!mayChange && before !== after) fail(`something was changed: ${before} → ${after}`)
    const [path] = url.split('?')
    if (/json\b/.test(answer.contentType)) {
      const fault = this.#contract.fault(operation.method, path!, answer.status, answer.contentType, answer.body)
      if (fault !== '') fail(fault)
    }
    if (answer.status >= 400) this.#checkProblem(answer, fail)
    const result = answer.body as Partial<ApplyResult> | null
    if (mayChange && typeof result?.changed === 'boolean' && result.revision !== this.#node.state().revision)
      fail('the answer names another revision than the active one')
    return answer.status
  }

  #checkProblem({ contentType, status, body }: Answer, fail: (what: string) => never): void {
    if (!contentType.startsWith('application/problem+json')) fail('an error without application/problem+json')
    const { code, problems } = body as ApiProblem
    // A validation error must name the field.
    if ((code === 'invalid-request' || status === 422) && (problems ?? []).length === 0)
      fail('the field at fault is not named')
  }

  /** What a refused request must leave as it was. The audit log may say that it was refused. */
  #fingerprint(): string {
    const state = this.#node.state()
    const { document, revision, users, certificates, level, membership } = state
    return JSON.stringify([
      revision,
      document,
      users,
      certificates.map(({ name, index }) => [name, index]),
      level,
      membership,
      state.sessionCount,
      this.#node.removed,
      this.#node.handOvers,
    ])
  }

  /** A valid token for the role, even if earlier requests changed or removed its user. */
  async #token(role: 'viewer' | 'operator' | 'administrator'): Promise<string> {
    const name = userNames[role]
    const known = this.#node.state().user(name)
    if (known?.role !== role || known.mustChangePassword) {
      await this.#node.submit({
        kind: 'user-put',
        actor: system,
        user: await storedUser(name, role, passwords[role], { generation: (known?.generation ?? 0) + 1 }),
      })
    }
    return (await this.#sessions.issue(this.#node.state().user(name)!))!.token
  }

  #url({ operation, path, query }: ApiRequest): string {
    const filled = operation.path.replaceAll(/\{(\w+)\}/g, (_, name: string) => {
      const value = path[name]!
      if (typeof value === 'string') return encodeURIComponent(value)
      const there = this.#existing(operation.path)
      return encodeURIComponent(there[value % Math.max(1, there.length)] ?? `new-${value}`)
    })
    const search = String(new URLSearchParams(query))
    return search === '' ? filled : `${filled}?${search}`
  }

  /** The existing objects that a path parameter can name, and sometimes a new name. */
  #existing(path: string): readonly string[] {
    const state = this.#node.state()
    const names = (list: readonly { readonly name: string }[] | undefined): string[] => [
      ...(list ?? []).map(({ name }) => name),
      'new',
    ]
    if (path.includes('/revisions/')) return state.revisions(undefined, 10).map(({ revision }) => String(revision))
    if (path.includes('/users/')) return names(state.users)
    if (path.includes('/certificates/')) return names(state.certificates)
    if (path.includes('/nodes/')) return ['n2', 'w', 'n1', 'n9']
    if (path.includes('/silences/')) return this.#node.alarms().silences.map(({ id }) => id)
    if (path.includes('/pools/')) return names(state.document.pools)
    if (path.includes('/vips/')) return names(state.document.vips)
    if (path.includes('/listeners/')) return names(state.document.listeners)
    if (path.includes('/site-policies/')) return names(state.document.sites)
    return names(state.document.accessLists)
  }

  #ask(
    method: string,
    path: string,
    headers: Readonly<Record<string, string>>,
    body: string | undefined,
  ): Promise<Answer> {
    return new Promise((resolve, reject) => {
      const { hostname, port } = new URL(this.#api.url)
      const outgoing = httpRequest(
        { host: hostname, port, method, path, headers, agent: this.#agent, timeout: 60_000 },
        (incoming) => {
          const contentType = incoming.headers['content-type'] ?? ''
          const status = incoming.statusCode ?? 0
          if (contentType.startsWith('text/event-stream')) {
            // An event stream never ends.
            incoming.destroy()
            resolve({ status, contentType, body: null })
            return
          }
          const parts: Buffer[] = []
          incoming.on('data', (part: Buffer) => parts.push(part))
          incoming.on('error', reject)
          incoming.on('end', () => {
            const text = Buffer.concat(parts).toString()
            resolve({ status, contentType, body: /json\b/.test(contentType) && text !== '' ? JSON.parse(text) : text })
          })
        },
      )
      outgoing.on('timeout', () => outgoing.destroy(new Error(`${method} ${path} was not answered`)))
      outgoing.on('error', reject)
      outgoing.end(body)
    })
  }
}

function words({ operation, as, path, query, headers, ifMatch, contentType, body }: ApiRequest): string {
  const short = (text: string): string =>
    text.length > 2000 ? `${text.slice(0, 2000)}… (${text.length} characters)` : text
  return `${operation.method} ${operation.path} as ${as} ${JSON.stringify({ path, query, headers, ifMatch })} ${body === undefined ? '' : `${contentType} ${short(JSON.stringify(body))}`}`
}
