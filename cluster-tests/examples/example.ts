/**
 * Runs an example of docs/examples as an operator would (`haechi run --config FILE`), with a small HTTP server at the
 * address of each of its members. Each group of examples has loopback addresses of its own, so that tests may run at
 * the same time.
 */
import {
  createServer,
  request as httpRequest,
  type Agent,
  type IncomingHttpHeaders,
  type Server,
  type ServerResponse,
} from 'node:http'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { untilWith } from '../../testing/until.ts'
import { parseYaml } from '../../node/config/yaml/yaml.ts'
import type { ExpandedDocument } from '../../node/config/schema/document.ts'
import { isUnixAddress, socketPathOf } from '../../node/config/values/unix-address.ts'
import { startHaechi, type StandaloneOptions } from '../lab/standalone.ts'
import { addressesOf } from '../../node/config/values/listener-address.ts'
import { expandedOf } from '../../node/config/testing/revisions.ts'

const root = join(import.meta.dirname, '../..')

/** What a member's server saw of a request; it is also the JSON body of its response. */
export interface Seen {
  readonly member: string
  readonly method: string
  readonly target: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

export interface ExampleAnswer {
  readonly status: number
  readonly headers: IncomingHttpHeaders
  readonly text: string
  /** The body as what the member saw; undefined when the response is not a member's. */
  readonly seen: Seen | undefined
}

export interface ExampleRequest {
  readonly method?: string
  readonly path?: string
  readonly headers?: Record<string, string>
  readonly body?: string
  /** Name of the listener; default: the first one. */
  readonly listener?: string
  /** Address to connect from, of loopback. */
  readonly from?: string
  /** Default: a new connection, which any worker may accept. */
  readonly agent?: Agent
}

export interface Example {
  /** With the listeners and pools of its sites. */
  readonly document: ExpandedDocument
  readonly pid: number
  /** Everything that the process has logged. */
  log(): string
  /** All requests that members saw so far, in order. */
  readonly seen: readonly Seen[]
  request(options?: ExampleRequest): Promise<ExampleAnswer>
  /** Ends a member's server with all its connections; `startMember` brings it back. */
  stopMember(pool: string, member: string): Promise<void>
  startMember(pool: string, member: string): Promise<void>
  /**
   * Replaces text in the running configuration, as an editor does, and has it read again (SIGHUP); resolves when it is
   * active.
   */
  change(changes: Changes, failingListener?: string): Promise<void>
}

/** Text replacements. Each key must occur in the text. */
export type Changes = Readonly<Record<string, string>>

export const until = untilWith({ everyMs: 10 })

/** Waits until every member has passed its first check. Before that, only some members get traffic. */
export async function allUp(example: Example): Promise<void> {
  const checked = example.document.pools.filter((pool) => pool.healthCheck.type !== 'none')
  const lines = checked.flatMap((pool) =>
    pool.members.filter(({ state }) => state === 'enabled').map((member) => `member ${pool.name}/${member.name} is up`),
  )
  await until('all members are up', () => lines.every((line) => example.log().includes(line)))
}

export interface ExampleOptions extends StandaloneOptions {
  /** Replacements made before the start, such as shorter timeouts. */
  readonly changes?: Changes
  /** `false`: start no members, because the test has its own servers. A list: start only the members of these pools. */
  readonly members?: boolean | readonly string[]
  /** A custom handler. It returns false to fall back to the echo response. */
  readonly answer?: (seen: Seen, response: ServerResponse) => boolean
}

/** Starts `docs/examples/NAME.yaml`; everything ends with the test. */
export function startExample(t: ExecutionContext, name: string, options: ExampleOptions = {}): Promise<Example> {
  return startText(t, name, readFileSync(join(root, 'docs/examples', `${name}.yaml`), 'utf8'), options)
}

function documentOf(name: string, text: string): ExpandedDocument {
  const parsed = parseYaml(text)
  if (!parsed.ok)
    throw new Error(`${name}: ${parsed.problems.map(({ field, message }) => `${field}: ${message}`).join('; ')}`)
  return expandedOf(parsed.document)
}

/** @throws when there is nothing to change */
export function changed(text: string, changes: Changes): string {
  let result = text
  for (const [before, after] of Object.entries(changes)) {
    if (!result.includes(before)) throw new Error(`there is no "${before}" to change`)
    result = result.replaceAll(before, after)
  }
  return result
}

/** Starts any document, from a file of its own that ends with the test, too. */
export async function startText(
  t: ExecutionContext,
  name: string,
  original: string,
  options: ExampleOptions = {},
): Promise<Example> {
  let text = changed(original, options.changes ?? {})
  const document = documentOf(name, text)
  const servers = new Map<string, Server>()
  const seen: Seen[] = []
  const startMember = async (poolName: string, memberName: string): Promise<void> => {
    const member = document.pools.find((pool) => pool.name === poolName)?.members.find((one) => one.name === memberName)
    if (member === undefined) throw new Error(`${name} has no member ${poolName}/${memberName}`)
    const server = createServer((request, response) => {
      const chunks: Buffer[] = []
      request.on('data', (chunk: Buffer) => chunks.push(chunk))
      request.on('end', () => {
        const what: Seen = {
          member: memberName,
          method: request.method ?? '',
          target: request.url ?? '',
          headers: request.headers,
          body: Buffer.concat(chunks).toString(),
        }
        seen.push(what)
        if (options.answer?.(what, response) === true) return
        response.setHeader('Content-Type', 'application/json')
        response.end(JSON.stringify(what))
      })
    })
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject)
      if (isUnixAddress(member.address)) server.listen(socketPathOf(member.address), resolve)
      else server.listen(member.port, member.address, resolve)
    })
    servers.set(`${poolName}/${memberName}`, server)
  }
  const stopMember = async (poolName: string, memberName: string): Promise<void> => {
    const server = servers.get(`${poolName}/${memberName}`)
    if (server === undefined) return
    servers.delete(`${poolName}/${memberName}`)
    server.closeAllConnections()
    await new Promise((resolve) => server.close(resolve))
  }
  t.teardown(() => Promise.all([...servers.keys()].map((key) => stopMember(key.split('/')[0]!, key.split('/')[1]!))))
  if (options.members !== false) {
    const started = new Set<string>()
    for (const pool of document.pools) {
      if (typeof options.members === 'object' && !options.members.includes(pool.name)) continue
      for (const member of pool.members) {
        const place = `${member.address} ${member.port}`
        if (started.has(place)) continue
        started.add(place)
        await startMember(pool.name, member.name)
      }
    }
  }

  const haechi = await startHaechi(t, text, options)
  const log = (): string => haechi.output()

  const request = (what: ExampleRequest = {}): Promise<ExampleAnswer> => {
    const listener =
      what.listener === undefined
        ? document.listeners[0]!
        : document.listeners.find((one) => one.name === what.listener)!
    return new Promise((resolve, reject) => {
      const outgoing = httpRequest(
        {
          host: addressesOf(listener, document)[0]!,
          port: listener.port,
          method: what.method ?? 'GET',
          path: what.path ?? '/',
          headers: what.headers ?? {},
          agent: what.agent ?? false,
          ...(what.from === undefined ? {} : { localAddress: what.from }),
        },
        (incoming) => {
          const chunks: Buffer[] = []
          incoming.on('data', (chunk: Buffer) => chunks.push(chunk))
          incoming.once('error', reject)
          incoming.on('end', () => {
            const text = Buffer.concat(chunks).toString()
            let body: Seen | undefined
            try {
              body = JSON.parse(text) as Seen
            } catch {
              body = undefined
            }
            resolve({ status: incoming.statusCode ?? 0, headers: incoming.headers, text, seen: body })
          })
        },
      )
      outgoing.once('error', reject)
      outgoing.end(what.body)
    })
  }
  const change = async (changes: Changes, failingListener = ''): Promise<void> => {
    text = changed(text, changes)
    writeFileSync(haechi.file, text)
    const before = log().length
    haechi.process.kill('SIGHUP')
    const listeners = documentOf(name, text).listeners.filter((listener) => listener.name !== failingListener)
    await until('the change is active', () =>
      listeners.every((listener) => log().includes(`listener ${listener.name}: `, before)),
    )
  }
  return { document, pid: haechi.process.pid!, log, seen, request, startMember, stopMember, change }
}
