/** For tests: the cache filter with its service, on fake connections. An Age field makes a response stale. */
import { validateDocument } from '../../../config/validate.ts'
import { ServiceChannels } from '../../../traffic/proxy/control/channels.ts'
import type { CacheChannel } from '../filter/channel.ts'
import { Blocks, Control } from '../filter/store/blocks.ts'
import type { FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { FakeProxy, type FakeConnection } from '../../../traffic/proxy/testing/fake-transport.ts'
import { testContext } from '../../../services/testing/context.ts'
import { purgeEverything, type Purge } from '../service/purge-log.ts'
import { CacheService } from '../service/service.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

export const fresh = 'Cache-Control: max-age=600'
export const expired = ['Cache-Control: max-age=10', 'Age: 20', 'ETag: "v1"']
export const mebibyte = 1024 * 1024
export const video = '0123456789'.repeat(10_000)

export function documentOf(listener: object, more: object = {}): object {
  const members = [{ name: 'a', address: '192.0.2.10', port: 80 }]
  return {
    haechi: 1,
    cacheStore: { maxBytes: mebibyte },
    pools: [{ name: 'web', healthCheck: { type: 'none' }, members }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', cache: {}, ...listener }],
    ...more,
  }
}

export const bodyOf = ({ sent }: FakeConnection): string => sent.slice(sent.indexOf('\r\n\r\n') + 4)
export const statusOf = ({ sent }: FakeConnection): number => Number(sent.slice(9, 12))
export const fieldOf = ({ sent }: FakeConnection, name: string): string | undefined =>
  new RegExp(`^${name}: (.*)\r$`, 'im').exec(sent)?.[1]
export const headOf = (fields: readonly string[], status = 200): string =>
  [`HTTP/1.1 ${status} X`, 'Connection: close', ...fields, '\r\n'].join('\r\n')

/** Every request to the member has a connection of its own. */
export class Site {
  readonly proxy: FakeProxy
  readonly service: CacheService
  readonly channels = new ServiceChannels(1, (_worker, message) => {
    if (message.type === 'channel-state') this.proxy.runtime.channels.setState(message.name, message.state)
  })

  /** @param filter takes the place of the product's cache filter */
  constructor(listener: object = {}, filter?: FilterFactory, more: object = {}) {
    const input = documentOf(listener, more)
    const checked = validateDocument(input)
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    this.proxy =
      filter === undefined ? new FakeProxy(input) : new FakeProxy(documentOf({ cache: { enabled: false } }), [filter])
    this.service = new CacheService(testContext({ channels: this.channels }))
    this.service.configure(effectiveOf(checked.document))
  }

  get forwarded(): number {
    return this.proxy.connections.length
  }

  send(line: string, ...fields: string[]): FakeConnection {
    const client = this.proxy.client()
    const host = fields.some((field) => field.startsWith('Host:')) ? [] : ['Host: shop.test']
    client.receives([`${line.startsWith('/') ? 'GET ' : ''}${line} HTTP/1.1`, ...host, ...fields, '\r\n'].join('\r\n'))
    return client
  }

  /** The newest member connection, established. */
  member(): FakeConnection {
    this.proxy.last.connects()
    return this.proxy.last
  }

  /** @returns the request that the member got */
  respond(fields: readonly string[], body = 'body', status = 200): string {
    const member = this.member()
    member.receives(
      status === 304 ? headOf(fields, status) : headOf([...fields, `Content-Length: ${body.length}`], status) + body,
    )
    return member.sent
  }

  fill(target: string, fields: readonly string[] = [fresh], body = 'body', ...request: string[]): FakeConnection {
    const client = this.send(target, ...request)
    this.respond(fields, body)
    return client
  }

  /** Whether the request is served at once. If not, its client leaves. */
  hits(line: string, ...fields: string[]): boolean {
    const client = this.send(line, ...fields)
    const isHit = fieldOf(client, 'cache-status')?.includes('; hit') === true
    client.breaks('ECONNRESET')
    return isHit
  }

  /** A request whose client takes nothing until `drains`. The member responds if it is asked. */
  download(target: string, respond: () => unknown = () => this.respond([fresh], video)): FakeConnection {
    const { forwarded } = this
    const client = this.proxy.client()
    client.stuck = true
    client.receives(`GET ${target} HTTP/1.1\r\nHost: shop.test\r\n\r\n`)
    if (this.forwarded > forwarded) respond()
    return client
  }

  /** The memory that transfers hold. */
  get pinnedBytes(): number {
    const blocks = new Blocks(this.proxy.runtime.channels.get<CacheChannel>('cache').state!.memory, 1)
    return blocks.words[Control.pinned]! * blocks.blockBytes
  }

  purge(purge: Partial<Purge>): Promise<void> {
    return this.service.purgeLocally({ ...purgeEverything, all: false, ...purge })
  }
}
