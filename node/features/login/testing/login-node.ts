/** For tests: the login filters on fake connections, the real service, and a scripted provider. */
import { hash } from 'node:crypto'
import { mock } from 'node:test'
import type { ExecutionContext } from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { Page } from '../../../observe/metrics/metrics.ts'
import { ServiceChannels } from '../../../traffic/proxy/control/channels.ts'
import { HttpClient } from '../../../traffic/proxy/http1/client.ts'
import { FakeConnection, FakeProxy } from '../../../traffic/proxy/testing/fake-transport.ts'
import { until } from '../../../traffic/proxy/testing/proxy.ts'
import type { ServiceContext } from '../../../services/context.ts'
import { testContext } from '../../../services/testing/context.ts'
import { LoginService } from '../service/service.ts'
import { CookieJar } from './cookie-jar.ts'
import { ScriptedProvider } from './scripted-provider.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

export const sessionName = 'haechi-oidc.sso'

const memberResponse =
  'HTTP/1.1 200 OK\r\nConnection: close\r\nCDN-Cache-Control: max-age=60\r\nContent-Length: 0\r\n\r\n'

export function documentOf(issuer: string, provider: object = {}, listener: object = {}): object {
  const common = { issuer, clientId: 'app', claimHeaders: [{ claim: 'sub', header: 'X-User' }] }
  const admins = { provider: 'sso', claims: [{ name: 'groups', values: ['admins'] }] }
  const routes = [
    { name: 'other', hosts: ['other'], pool: 'web' },
    { name: 'staff', hosts: ['app'], paths: ['/staff'], pool: 'web', auth: { provider: 'staff' } },
    { name: 'public', paths: ['/public'], pool: 'web' },
    { name: 'admin', hosts: ['app'], paths: ['/admin'], pool: 'web', auth: admins },
    { name: 'shadow', paths: ['/.haechi'], redirect: { status: 301, path: '/shadowed' } },
    { name: 'app', hosts: ['app', 'wiki'], pool: 'web', auth: { provider: 'sso' } },
  ]
  return {
    haechi: 1,
    authProviders: {
      oidc: [
        { name: 'sso', ...common, ...provider },
        { name: 'staff', ...common },
      ],
    },
    pools: [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'm', address: '192.0.2.10', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, routes, ...listener }],
  }
}

export interface Reply {
  readonly status: number
  readonly location: string
  readonly text: string
  /** The request that reached the member; empty: none did. */
  readonly seen: string
}

export interface Visit {
  readonly host?: string
  readonly method?: string
  /** Lines, in place of those of a navigation. */
  readonly headers?: string
  readonly from?: string
  readonly worker?: number
  /** The member responds after this. */
  readonly hold?: Promise<void>
}

export interface NodeOptions extends Partial<Pick<ServiceContext, 'nodeId' | 'peers' | 'cluster' | 'kept'>> {
  readonly clusterSecret?: string
  readonly workers?: number
  /** Long by default, so that a busy machine changes no result. */
  readonly refreshWaitMs?: number
}

export class Node {
  readonly service: LoginService
  readonly log: string[] = []
  /** While true, the service gets no messages from the workers. */
  isServiceBusy = false
  readonly #workers: FakeProxy[]
  readonly #channels: ServiceChannels

  constructor(
    t: ExecutionContext,
    document: object,
    { clusterSecret = 'one', workers = 1, refreshWaitMs = 30_000, ...context }: NodeOptions = {},
  ) {
    this.#workers = Array.from({ length: workers }, () => new FakeProxy(document))
    const channels = new ServiceChannels(workers, (index, post) => {
      const worker = this.#workers[index]!.runtime.channels
      if (post.type === 'channel-state') worker.setState(post.name, structuredClone(post.state))
      else if (post.type === 'channel') worker.get(post.name).onMessage?.(structuredClone(post.message))
    })
    this.#channels = channels
    for (const index of this.#workers.keys()) this.#connect(index)
    this.service = new LoginService(
      testContext({
        log: (_level, line) => this.log.push(line),
        channels,
        key: (purpose) => hash('sha256', clusterSecret + purpose, 'buffer'),
        ...context,
      }),
      refreshWaitMs,
    )
    t.teardown(() => this.service.stop())
    this.configure(document)
  }

  #connect(index: number): void {
    this.#workers[index]!.runtime.channels.post = (name, message) => {
      if (!this.isServiceBusy) this.#channels.get(name).onMessage?.(index, structuredClone(message))
    }
  }

  replaceWorker(index: number, document: object): void {
    const worker = (this.#workers[index] = new FakeProxy(document))
    this.#connect(index)
    this.#channels.workerStarted(index)
    worker.listener.onUpdate!()
  }

  /** Only changes of the providers take effect. */
  configure(document: object): void {
    const checked = validateDocument(document)
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    this.service.configure(effectiveOf(checked.document))
    for (const { listener } of this.#workers) listener.onUpdate!()
  }

  async visit(jar: CookieJar, target: string, visit: Visit = {}): Promise<Reply> {
    const { host = 'app', method = 'GET', headers = 'Accept: text/html\r\n', from = '192.0.2.1' } = visit
    const proxy = this.#workers[visit.worker ?? 0]!
    const client = new FakeConnection()
    client.endpoints = { ...client.endpoints, source: from }
    proxy.shared.openConnection(0, 1000)
    void new HttpClient(proxy.router, client, 80, () => undefined)
    const cookie = jar.header === '' ? '' : `Cookie: ${jar.header}\r\n`
    client.receives(`${method} ${target} HTTP/1.1\r\nHost: ${host}\r\n${headers}${cookie}\r\n`)
    let seen = ''
    // Of parallel requests that were paused, each may respond for another.
    await until('a response', async () => {
      const member = proxy.connections.pop()
      if (member !== undefined) {
        member.connects()
        await visit.hold
        member.receives(memberResponse)
        seen = member.sent
      }
      return client.sent !== ''
    })
    const text = client.sent
    jar.store([...text.matchAll(/Set-Cookie: (.*)/g)].map((found) => found[1]!))
    const location = /Location: (.*)/.exec(text)?.[1] ?? ''
    return { status: Number(text.slice(9, 12)), location, text, seen }
  }

  async status(jar: CookieJar, target: string, visit?: Visit): Promise<number> {
    return (await this.visit(jar, target, visit)).status
  }

  get metrics(): string {
    const page = new Page()
    this.service.metrics(page)
    return page.text()
  }
}

export async function setUp(t: ExecutionContext, settings: object = {}, listener: object = {}) {
  const provider = new ScriptedProvider()
  await provider.start()
  t.teardown(() => provider.close())
  const node = new Node(t, documentOf(provider.issuer, settings, listener))
  const jar = new CookieJar()
  /** @returns the callback's target */
  const begin = async (target = '/', claims: object = {}, visit?: Visit): Promise<string> =>
    provider.authorize((await node.visit(jar, target, visit)).location, claims)
  const logIn = async (target?: string, claims?: object, visit?: Visit): Promise<Reply> =>
    node.visit(jar, await begin(target, claims, visit), visit)
  return { provider, node, jar, begin, logIn }
}

/** For serial tests. @returns a function that moves `Date.now` forward */
export function useClock(t: ExecutionContext): (minutes: number) => void {
  let nowEpochMs = Date.now()
  const now = mock.method(Date, 'now', () => nowEpochMs)
  t.teardown(() => now.mock.restore())
  return (minutes) => void (nowEpochMs += minutes * 60_000)
}
