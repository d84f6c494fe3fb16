/**
 * Two visitors for each site: `node visitors.ts ROOT_CERTIFICATE`, on the client's host. Each checks that its member
 * stays the same, that it gets its own content, and that guards refuse what they should. Standard output gets one
 * `VisitorReport` a second, as JSON. It ends with standard input.
 */
import { createHmac, randomInt, randomUUID } from 'node:crypto'
import { monitorEventLoopDelay } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { createSecureContext } from 'node:tls'
import { monotonicMs } from '../../drills/measure/clock.ts'
import { Connection, type Request, type Response } from './connection.ts'
import { contentOf } from './content.ts'
import { jwtSecret, sites, userHeader, type Site } from './sites.ts'
import { maxPauseMs, timeoutMs, type Anomaly, type VisitorReport } from './verdict.ts'

/** The group that the nodes select. By default a client also computes a second key share, which stays unused. */
const secureContext = createSecureContext({ ca: process.argv[2]!, ecdhCurve: 'X25519MLKEM768' })
const requestsPerConnection = 20
const requestsPerSession = 150
const attack = `?q=${encodeURIComponent('<script>alert(1)</script>')}`
const stalls = monitorEventLoopDelay()
stalls.enable()
let requests = 0
let anomalies: Anomaly[] = []

function tokenOf(user: string): string {
  const parts = [{ alg: 'HS256' }, { sub: user, exp: Math.floor(Date.now() / 1000) + 3600 }]
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  return `${signed}.${createHmac('sha256', jwtSecret).update(signed).digest('base64url')}`
}

/** A user from the first request on. */
class Session {
  readonly #site: Site
  readonly #usesHttp2: boolean
  readonly #user = randomUUID().replaceAll('-', '')
  readonly #token = tokenOf(this.#user)
  readonly #cookies = new Map<string, string>()
  #connection: Connection | undefined
  #member: { readonly name: string; readonly sinceMs: number; readonly lastMs: number } | undefined

  constructor(site: Site, usesHttp2: boolean) {
    this.#site = site
    this.#usesHttp2 = usesHttp2
  }

  async run(): Promise<void> {
    for (let left = randomInt(1, 2 * requestsPerSession); left > 0; left--) {
      await sleep(randomInt(maxPauseMs))
      const [request, status] = this.#nextRequest()
      const sentMs = monotonicMs()
      const problem = await this.#send(request).then(
        (response) => this.#check(request, status, response),
        (error: Error) => ({ kind: 'failed' as const, detail: error.message }),
      )
      requests++
      if (problem === undefined) continue
      const detail = `${this.#site.name} ${this.#usesHttp2 ? 'h2' : 'h1'} ${request.method} ${request.path}: ${problem.detail}`
      anomalies.push({ ...problem, detail, sentMs, doneMs: monotonicMs() })
    }
    this.#connection?.close()
  }

  /** With the status that it must get. */
  #nextRequest(): [Request, number] {
    const cookie = [...this.#cookies].map((pair) => pair.join('=')).join('; ')
    const anonymous = {
      [userHeader]: this.#user,
      'user-agent': 'Mozilla/5.0',
      accept: '*/*',
      'accept-encoding': 'gzip',
      ...(cookie !== '' && { cookie }),
    }
    const headers = this.#site.hasAuth ? { ...anonymous, authorization: `Bearer ${this.#token}` } : anonymous
    const page: Request = { method: 'GET', path: '/account', headers, body: '' }
    const shared = { ...page, path: `/shared/${randomInt(3)}` }
    const choice = randomInt(100)
    if (choice < 2 && this.#site.hasWaf) return [{ ...page, path: shared.path + attack }, 403]
    if (choice < 4 && this.#site.hasAuth) return [{ ...shared, headers: anonymous }, 401]
    if (choice < 35) return [shared, 200]
    if (choice < 85) return [page, 200]
    const form = { ...headers, 'content-type': 'application/x-www-form-urlencoded' }
    return [{ ...page, method: 'POST', headers: form, body: `note=order${randomInt(1e9)}` }, 200]
  }

  /** Like a browser, it sends a request again if a reused connection turns out to be closed. */
  async #send(request: Request): Promise<Response> {
    const reused = this.#connection
    if (reused?.isOpen === true && reused.requests < requestsPerConnection) {
      try {
        return await reused.send(request, timeoutMs)
      } catch (error) {
        if ((error as Error).message.includes('timeout')) throw error
      }
    }
    reused?.close()
    this.#connection = new Connection(this.#site, secureContext, this.#usesHttp2)
    return this.#connection.send(request, timeoutMs)
  }

  #check(request: Request, wanted: number, response: Response): Omit<Anomaly, 'sentMs' | 'doneMs'> | undefined {
    const { status, headers, body } = response
    for (const line of headers['set-cookie'] ?? [])
      this.#cookies.set(...(line.split(/[=;]/, 2) as [name: string, value: string]))
    if (status !== wanted)
      return { kind: status === 200 ? 'open-guard' : 'failed', detail: `${status} ${body.slice(0, 80).trim()}` }
    if (status !== 200) return undefined
    const isShared = request.path.startsWith('/shared/')
    if (body !== contentOf(this.#site.name, request.path, isShared ? '' : this.#user, request.body))
      return { kind: 'wrong-body', detail: body.split('\n', 1)[0]! }
    if (this.#site.hasScript && headers['x-script-user'] !== this.#user)
      return { kind: 'wrong-body', detail: `the script saw the user ${String(headers['x-script-user'])}` }
    // A cached response names the member that someone else was sent to.
    if (isShared) return undefined
    const [before, name, nowMs] = [this.#member, String(headers['x-member']), monotonicMs()]
    this.#member = { name, sinceMs: before?.name === name ? before.sinceMs : nowMs, lastMs: nowMs }
    if (before === undefined || before.name === name) return undefined
    return { kind: 'wrong-member', detail: `${this.#site.persistence}: ${before.name}, then ${name}`, before }
  }
}

async function visit(site: Site, usesHttp2: boolean): Promise<never> {
  for (;;) await new Session(site, usesHttp2).run()
}

for (const site of sites) for (const usesHttp2 of [false, true]) void visit(site, usesHttp2)
setInterval(() => {
  process.stdout.write(
    `${JSON.stringify({ requests, anomalies, longestStallMs: stalls.max / 1e6 } satisfies VisitorReport)}\n`,
  )
  anomalies = []
  stalls.reset()
}, 1000)
process.stdin.resume().once('end', () => process.exit(0))
