/** What the rows of the table share: the form of a row, the node under test, and ways to make a service fail. */
import { once } from 'node:events'
import { createServer as createHttpServer, type RequestListener } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { connect, createServer, type Socket } from 'node:net'
import type { FindingCode } from '../../../node/observe/conditions.ts'
import type { Keys } from '../../../node/operations/alarms/testing/receivers.ts'
import { freePort } from '../../../testing/ports.ts'
import { type Answer, fetchOnce } from '../../e2e/dev-cluster.ts'
import type { LoopbackCluster } from '../../e2e/loopback-cluster.ts'
import type { Owner } from '../programs.ts'

export const front = '127.13.71.1'
export const sitesPort = 8080
/** Routed to `lo`, for clients that refuse loopback addresses or bypass the outbound proxy for them. */
export const testNetwork = { prefix: '198.18.71.0/24', direct: '198.18.71.1', proxied: '198.18.71.2' }

export interface Stage extends Owner {
  readonly cluster: LoopbackCluster
  /** For servers at `testNetwork.direct`. The node trusts its CA like a public one. */
  readonly publicKeys: Keys
}

/** Causes a fault, and returns its repair. */
export type Fault = () => Promise<() => Promise<unknown>>

export interface Running {
  /** Merged into the document. */
  readonly settings?: object
  /** Routes of the listener at `sitesPort`. */
  readonly routes?: readonly object[]
  /** Runs once the document is applied. */
  readonly prepare?: () => Promise<unknown>
  /** Does what makes Haechi use the service, such as a login. Called repeatedly. */
  readonly use?: () => Promise<unknown>
  /** The service stops accepting Haechi's credential. A text says why there is none. */
  readonly revoke: Fault | string
  readonly stop: Fault
}

export interface Row {
  /** The entry's name in the register. */
  readonly name: string | RegExp
  readonly finding: FindingCode
  /** Matches the finding's object and cause, with a space between them. */
  readonly names: RegExp
  readonly sites: readonly string[]
  /** It cannot run beside the rows without this flag. */
  readonly isExclusive?: true
  readonly programs: readonly string[]
  start(stage: Stage): Promise<Running>
}

export const siteOf = (host: string, more: object = {}): object => ({
  name: host.replaceAll('.', '-'),
  hosts: [host],
  ...('pool' in more ? {} : { respond: { status: 200 } }),
  ...more,
})

export const visit = (host: string, target = '/', headers: Record<string, string> = {}): Promise<Answer> =>
  fetchOnce(`http://${front}:${sitesPort}${target}`, { headers: { host, ...headers }, timeoutMs: 30_000 })

export async function call({ cluster }: Stage, method: string, path: string, body?: object): Promise<void> {
  const tag = path === '/provider' ? (await cluster.api('node1', 'GET', path)).headers['etag'] : undefined
  const response = await cluster.api('node1', method, path, body, tag === undefined ? {} : { 'if-match': String(tag) })
  if (response.status >= 300) throw new Error(`${method} ${path}: ${JSON.stringify(response.body)}`)
}

export const putAuthority = (stage: Stage, name: string, certificates: string): Promise<void> =>
  call(stage, 'PUT', `/certificates/${name}`, { kind: 'authority', certificates })

export const faultOf =
  (cause: () => unknown, repair: () => unknown): Fault =>
  async () => {
    await cause()
    return async () => repair()
  }

export interface Relay {
  readonly port: number
  /** Closes the port and its connections, as the end of a program does. */
  readonly stop: Fault
  /** Leads to another server, which does not know Haechi's credential. */
  divertTo(port: number): Fault
  dropConnections(): void
}

/** A TCP port in front of a server that cannot be started again with its state. */
export async function startRelay(owner: Owner, port: number, host = '127.0.0.1', own = '127.0.0.1'): Promise<Relay> {
  const sockets = new Set<Socket>()
  let target = { port, host }
  const server = createServer((near) => {
    const far = connect(target)
    for (const [one, other] of [
      [near, far],
      [far, near],
    ] as const) {
      sockets.add(one)
      one.on('error', () => other.destroy()).on('close', () => sockets.delete(one))
      one.pipe(other)
    }
  })
  const ownPort = await freePort()
  const dropConnections = (): void => sockets.forEach((socket) => socket.destroy())
  const open = (): Promise<unknown> => once(server.listen(ownPort, own), 'listening')
  const close = (): void => {
    server.close()
    dropConnections()
  }
  const leadTo = (next: typeof target) => (): void => {
    target = next
    dropConnections()
  }
  await open()
  owner.teardown(close)
  return {
    port: ownPort,
    stop: faultOf(close, open),
    divertTo: (other) => faultOf(leadTo({ port: other, host: '127.0.0.1' }), leadTo({ port, host })),
    dropConnections,
  }
}

/** An HTTP server of the test. While its credential is revoked, it responds to everything with 401. */
export async function startHttp(
  owner: Owner,
  serve: RequestListener = (request, response) => void request.resume().on('end', () => response.end()),
  host = '127.0.0.1',
  keys?: Keys,
): Promise<{ readonly url: string; readonly port: number; readonly revoke: Fault; readonly stop: Fault }> {
  let isRevoked = false
  const listener: RequestListener = (request, response) => {
    if (isRevoked) request.resume().on('end', () => response.writeHead(401).end())
    else serve(request, response)
  }
  const server = keys === undefined ? createHttpServer(listener) : createHttpsServer(keys, listener)
  const port = await freePort()
  const open = (): Promise<unknown> => once(server.listen(port, host), 'listening')
  const close = (): void => server.close().closeAllConnections()
  const setRevoked = (value: boolean) => (): boolean => (isRevoked = value)
  await open()
  owner.teardown(close)
  return {
    url: `${keys === undefined ? 'http' : 'https'}://${host}:${port}`,
    port,
    revoke: faultOf(setRevoked(true), setRevoked(false)),
    stop: faultOf(close, open),
  }
}

/** For a `use` that is costly. */
export function occasionally(use: () => Promise<unknown>): () => Promise<unknown> {
  let atMs = -Infinity
  return async () => {
    if (performance.now() - atMs < 15_000) return
    atMs = performance.now()
    await use()
  }
}

/** Merges two parts of a document. */
export function merged(a: unknown, b: unknown): unknown {
  if (Array.isArray(a) && Array.isArray(b)) return [...a, ...b]
  if (a === undefined || b === undefined) return a ?? b
  const [first, second] = [a, b] as Record<string, unknown>[]
  return Object.fromEntries(Object.keys({ ...first, ...second }).map((key) => [key, merged(first![key], second![key])]))
}
