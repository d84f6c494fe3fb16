/** For tests: a real proxy before four servers, and visitors that keep their cookies, key and address. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import type { SessionUpdate } from '../../../state/sessions/keeper.ts'
import { followRenames, noNames, type PersistenceNames } from '../../../config/change/persistence-names.ts'
import { Backend, Client, TestProxy } from './proxy.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

/** The persistence settings that work with HTTP. */
export const httpPersistence: Readonly<Record<string, object>> = {
  cookie: { type: 'cookie' },
  'cookie of one name': { type: 'cookie', cookieName: 'server' },
  'prefix-cookie': { type: 'prefix-cookie', cookieName: 'sid' },
  'app-cookie': { type: 'app-cookie', cookieName: 'sid' },
  header: { type: 'header', header: 'X-Key' },
  source: { type: 'source' },
  group: { type: 'source', group: 'store' },
}

let sessions: number = 0
let rounds: number = 0

/** Responds with its number, and starts a session unless the request has one of its own. */
function startServer(number: number): Promise<Backend> {
  return Backend.start((socket, data) => {
    const cookie = data.includes(`sid=${number}-`) ? '' : `Set-Cookie: sid=${number}-${++sessions}\r\n`
    socket.write(`HTTP/1.1 200 OK\r\nContent-Length: 1\r\n${cookie}\r\n${number}`)
  })
}

export class StickySite {
  readonly proxy: TestProxy
  readonly replicated: readonly SessionUpdate[]
  readonly #servers: readonly Backend[]
  #document: EffectiveDocument | undefined
  #names: PersistenceNames = noNames
  #revision = 0
  #visitors = 0

  private constructor(proxy: TestProxy, servers: readonly Backend[], replicated: readonly SessionUpdate[]) {
    this.proxy = proxy
    this.#servers = servers
    this.replicated = replicated
  }

  static async start(): Promise<StickySite> {
    const servers = await Promise.all([0, 1, 2, 3].map(startServer))
    const replicated: SessionUpdate[] = []
    const proxy = await TestProxy.start(1, { replicate: (update) => replicated.push(update) })
    return new StickySite(proxy, servers, replicated)
  }

  /** Removes all pools with their entries and health, so that tests can share the proxy. */
  async reset(): Promise<void> {
    const { proxy } = this.proxy
    for (const { pool, member } of proxy.members()) proxy.setMemberHealth(pool, member, 'checking')
    await this.apply([], { routes: [{ name: 'none', respond: { status: 404 } }] })
  }

  async stop(): Promise<void> {
    await this.proxy.stop()
    await Promise.all(this.#servers.map((server) => server.close()))
  }

  /** @param members the number of each member's server, by name */
  pool(name: string, members: Readonly<Record<string, number>>, fields: object): object {
    const list = Object.entries(members).map(([member, server]) => ({
      name: member,
      address: '127.0.0.1',
      port: this.#servers[server]!.port,
    }))
    return { name, members: list, ...fields }
  }

  /** Follows renames, as a node does. Reports no health, so new members are `checking`. */
  async apply(pools: readonly object[], listener: object): Promise<void> {
    const listeners = [{ name: 'web', address: '127.0.0.1', port: this.proxy.port, ...listener }]
    const checked = validateDocument({ haechi: 1, pools, listeners })
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    const document = effectiveOf(checked.document)
    this.#names = followRenames(this.#document ?? document, document, this.#names)
    this.#document = document
    await this.proxy.proxy.apply(++this.#revision, document, this.#names)
  }

  visitors(count: number): Visitor[] {
    return Array.from({ length: count }, () => new Visitor(this.proxy.port, `127.0.1.${++this.#visitors}`))
  }
}

export class Visitor {
  readonly cookies: Map<string, string> = new Map()
  readonly address: string
  readonly #port: number

  constructor(port: number, address: string) {
    this.#port = port
    this.address = address
  }

  /** @returns the number of the server that has responded */
  async click(path: string = '/'): Promise<number> {
    const client = new Client(this.#port, '127.0.0.1', this.address)
    const cookies = [...this.cookies].map(([name, value]) => `${name}=${value}`).join('; ')
    const fields = `X-Key: ${this.address}\r\n${cookies && `Cookie: ${cookies}\r\n`}`
    client.send(`GET ${path} HTTP/1.1\r\nHost: a\r\n${fields}Connection: close\r\n\r\n`)
    await client.ends()
    client.close()
    for (const [line, name, value] of client.text.matchAll(/^Set-Cookie: ([^=]+)=([^;\r]*).*/gm))
      if (line.includes('Max-Age=0')) this.cookies.delete(name!)
      else this.cookies.set(name!, value!)
    return Number(client.text.at(-1))
  }
}

/** One click of each visitor, in an order that alternates, so that round robin cannot look like persistence. */
export async function serversOf(visitors: readonly Visitor[], path?: string): Promise<number[]> {
  const servers: number[] = []
  const order = [...visitors.keys()]
  for (const at of ++rounds % 2 === 0 ? order : order.toReversed()) servers[at] = await visitors[at]!.click(path)
  return servers
}
