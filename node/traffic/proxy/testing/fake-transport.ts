/**
 * For tests: connections without a kernel. The test controls when a peer connects, sends and closes, and how much
 * output is accepted. That lets it reach states that real sockets reach only by chance.
 */
import { validateDocument } from '../../../config/validate.ts'
import { filters } from '../../../features/filters.ts'
import type { FilterFactory } from '../http/filter.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import { compileMap } from '../maps/compile.ts'
import { activateMaps } from '../runtime/maps.ts'
import { Router } from '../http/router.ts'
import { HttpClient } from '../http1/client.ts'
import { Http2Client } from '../http2/client.ts'
import { MemberPool } from '../listener/upstreams.ts'
import { ConcurrencyLimits } from '../control/concurrency-limits.ts'
import { KeptFilterMemory } from '../control/filter-memory.ts'
import { poolsOf } from '../pool/pool-set.ts'
import { ListenerRuntime, Runtime } from '../runtime/runtime.ts'
import { compileTable } from '../route/compiler.ts'
import type { RouteTable } from '../route/table.ts'
import type { DescriptorLimits } from '../shared/descriptors.ts'
import { errorCodes, type ErrorCode } from '../shared/error-codes.ts'
import { allocate, ListenerField, Shared } from '../shared/memory.ts'
import type { Connection, ConnectionOwner, Endpoints, Transport } from '../transport/transport.ts'
import { noOwner } from '../transport/accepted.ts'
import { indexSitePlans } from '../route/site-table.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

export class FakeConnection implements Connection {
  owner: ConnectionOwner = noOwner
  endpoints: Endpoints = { source: '192.0.2.1', sourcePort: 40000, destination: '192.0.2.2', destinationPort: 80 }
  readonly address: string
  /** The bytes sent before everything else, such as a PROXY header. */
  first = ''
  /** The written buffers themselves, for tests of memory use. */
  readonly held: Buffer[] = []
  /** What was written. */
  sent = ''
  /**
   * The bytes that the kernel has accepted. They are read only at that time, which exposes a buffer that was reused too
   * early.
   */
  taken = ''
  /** The kernel takes nothing: writes return false. */
  stuck = false
  /** Bytes that the peer has taken; tests say how many. */
  acknowledged = 0
  delivery: Connection['delivery']
  paused = false
  isEnded = false
  isClosed = false
  isAborted = false

  constructor(address = '') {
    this.address = address
  }
  get remoteAddress(): string {
    return this.endpoints.source
  }
  announce(endpoints: Endpoints): void {
    this.endpoints = endpoints
  }
  get flushed(): boolean {
    return this.held.length === 0
  }
  write(data: Buffer): boolean {
    if (this.isEnded || this.isClosed) throw new Error('a write after the end')
    this.sent += data.toString('latin1')
    if (!this.stuck && this.held.length === 0) {
      this.taken += data.toString('latin1')
      return true
    }
    this.held.push(data)
    return false
  }
  pause(): void {
    this.paused = true
  }
  resume(): void {
    this.paused = false
  }
  end(): void {
    this.isEnded = true
  }
  close(): void {
    if (this.isClosed) return
    this.isClosed = true
    queueMicrotask(() => this.owner.closed(this, ''))
  }
  abort(): void {
    this.isAborted = true
    this.close()
  }

  // — what the peer does —

  receives(text: string): void {
    const bytes = Buffer.from(text, 'latin1')
    // The buffer is the transport's: valid during the call only.
    this.owner.received(this, bytes, 0, bytes.length)
    bytes.fill(0x21)
  }
  connects(): void {
    this.owner.connected(this)
  }
  peerEnds(): void {
    this.owner.ended(this)
  }
  breaks(error: string): void {
    this.isClosed = true
    this.owner.closed(this, error)
  }
  drains(): void {
    this.stuck = false
    for (const data of this.held) this.taken += data.toString('latin1')
    this.held.length = 0
    this.owner.drained(this)
  }
}

/** One listener and its runtime, on fakes. */
export class FakeProxy {
  readonly connections: FakeConnection[] = []
  readonly shared: Shared
  readonly runtime: Runtime
  readonly listener: ListenerRuntime
  readonly members: MemberPool
  readonly router: Router
  readonly table: RouteTable

  /** @param extraFilters run before the product's */
  constructor(input: unknown, extraFilters: readonly FilterFactory[] = [], descriptorLimits?: DescriptorLimits) {
    const checked = validateDocument(input)
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    const document = effectiveOf(checked.document)
    let next = 0
    let pools = 0
    const compiled = compileTable(
      1,
      document,
      { listener: () => 0, route: () => 0, pool: () => pools++, member: () => next++ },
      new KeptFilterMemory(),
    )
    const limits = new ConcurrencyLimits(1)
    const table = limits.configure(document, compiled)
    // Tests set the limit themselves.
    limits.stop()
    this.table = table
    // Only the rows that the table uses: the full set takes 100 MB, and randomized tests make thousands of fakes.
    const trafficSizes = { codes: errorCodes, listeners: 1, routes: 1, pools, members: next }
    this.shared = new Shared(allocate(1, descriptorLimits, trafficSizes), 0)
    for (let slot = 0; slot < next; slot++) this.shared.setHealth(slot, 'up')
    const transport: Transport = {
      listen: () => Promise.reject(new Error('a fake does not listen')),
      secure: () => {
        throw new Error('a fake has no TLS')
      },
      connect: (host, port, owner, _tls, first) => {
        const connection = new FakeConnection(`${host}:${port}`)
        connection.first = first?.toString('latin1') ?? ''
        connection.owner = owner
        this.connections.push(connection)
        return connection
      },
    }
    this.runtime = new Runtime(transport, this.shared, 'test', 0, 'which-member')
    this.runtime.channels.setState(
      'maps',
      checked.document.maps?.map((map) => atOnce(compileMap(map))),
    )
    activateMaps(this.runtime.channels)
    this.runtime.sites = indexSitePlans(table.sites)
    this.listener = new ListenerRuntime(table.listeners[0]!, poolsOf(table.pools, this.shared), this.runtime)
    this.members = new MemberPool(this.runtime)
    this.router = new Router(this.runtime, this.listener, this.members, [...extraFilters, ...filters])
  }

  /** A document with one listener `web` and one pool of this many members. */
  static with(
    members: number,
    listener: object = {},
    pool: object = {},
    extraFilters: readonly FilterFactory[] = [],
  ): FakeProxy {
    return new FakeProxy(
      {
        haechi: 1,
        pools: [
          {
            name: 'web',
            healthCheck: { type: 'none' },
            members: Array.from({ length: members }, (_, i) => ({
              name: `m${i}`,
              address: `192.0.2.${10 + i}`,
              port: 80,
            })),
            ...pool,
          },
        ],
        listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', ...listener }],
      },
      extraFilters,
    )
  }

  /** A fresh HTTP client of the listener. */
  client(port = this.listener.plan.port, source?: string): FakeConnection {
    const connection = new FakeConnection()
    if (source !== undefined) connection.announce({ ...connection.endpoints, source })
    this.shared.openConnection(0, 1000)
    void new HttpClient(this.router, connection, port, () => undefined)
    return connection
  }

  /**
   * A fresh HTTP/2 client of the listener, before its preface. Frames are written in the next turn of the event loop.
   */
  http2Client(): FakeConnection {
    const connection = new FakeConnection()
    this.shared.openConnection(0, 1000)
    void new Http2Client(this.router, connection, this.listener.plan.port, () => undefined)
    return connection
  }

  /** The newest connection to a member. */
  get last(): FakeConnection {
    return this.connections.at(-1)!
  }

  /** Advances the coarse clock, and checks every deadline. */
  passes(ms: number): void {
    this.runtime.sweep(this.runtime.nowMs + ms)
  }

  errors(): Partial<Record<ErrorCode, number>> {
    const counted = errorCodes.map((code, i): [string, number] => [
      code,
      this.shared.listenerTotal(0, ListenerField.errors + i),
    ])
    return Object.fromEntries(counted.filter(([, count]) => count > 0))
  }

  /** Active exchanges of all members. */
  active(): number {
    let sum = 0
    for (let slot = 0; slot < 16; slot++) sum += this.shared.active(slot)
    return sum
  }
}
