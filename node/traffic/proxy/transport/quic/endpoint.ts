/** Opens a thread's QUIC sockets, and passes the addon's events to endpoint, connection and stream handlers. */
import { constants } from 'node:os'
import { getSystemErrorName } from 'node:util'
import { withWords } from '../../../../base/bytes/words.ts'
import { loadQuicAddon } from './load.ts'
import {
  addressBytes,
  closeReasons,
  connectionIdBytes,
  EventType,
  eventWords,
  Flag,
  resetSources,
  streamWindow,
  Word,
  type CoreExports,
  type Native,
  type NativeSettings,
} from './native.ts'
import {
  H3Code,
  quicCounterNames,
  type OpenEndpoint,
  type QuicConnection,
  type QuicConnectionHandler,
  type QuicCounters,
  type QuicEndpointHandler,
  type QuicSettings,
} from './quic.ts'
import { Fields, Stream, type StreamOwner } from './stream.ts'
import type { SessionFacts } from './tls-facts.ts'

const addressOf = (bytes: Buffer, at: number): Uint8Array => new Uint8Array(bytes.subarray(at, at + 16))
const portOf = (bytes: Buffer, at: number): number => bytes.readUInt16BE(at + 16)
const idOf = (bytes: Buffer, at: number): string => bytes.toString('hex', at, at + connectionIdBytes)

function systemError(errno: number): NodeJS.ErrnoException {
  const code = getSystemErrorName(errno)
  return Object.assign(new Error(`the QUIC socket failed with ${code}`), { code, errno })
}

class Connection implements QuicConnection, StreamOwner {
  address: Uint8Array
  port: number
  readonly localAddress: Uint8Array
  readonly localPort: number
  connectionId: string
  readonly handshake: SessionFacts
  readonly native: Native
  readonly streams: (Stream | undefined)[]
  openStreams = 0
  shortestRoundTripMs = Infinity
  /** ngtcp2 announces credit only in steps of half the initial window, so a smaller window would stall. */
  readonly minWindow = streamWindow
  /** Requests that are still in the batch of events are not served. */
  isClosing = false
  /** Undefined: the connection was refused. */
  handler: QuicConnectionHandler | undefined = undefined
  /** -1 once closed, which the addon ignores. */
  slot: number

  constructor({ native, streams, bytes }: Dispatcher, slot: number, addressesAt: number, handshake: SessionFacts) {
    this.address = addressOf(bytes, addressesAt)
    this.port = portOf(bytes, addressesAt)
    this.localAddress = addressOf(bytes, addressesAt + addressBytes)
    this.localPort = portOf(bytes, addressesAt + addressBytes)
    this.connectionId = idOf(bytes, addressesAt + 2 * addressBytes)
    this.handshake = handshake
    this.native = native
    this.streams = streams
    this.slot = slot
  }

  countReset(): void {
    this.native.countReset(this.slot)
  }

  refundReset(): void {
    this.native.refundReset(this.slot)
  }

  shutdown(): void {
    this.native.shutdown(this.slot)
  }

  close(code: number): void {
    this.native.close(this.slot, code)
    this.isClosing = true
  }
}

class Dispatcher {
  readonly native: Native
  readonly bytes: Buffer
  readonly endpoints = new Map<number, QuicEndpointHandler>()
  readonly streams: (Stream | undefined)[] = []
  lastEndpointId = 0
  readonly #connections: (Connection | undefined)[] = []
  readonly #events: Int32Array
  readonly #fields: Fields

  constructor() {
    const native = loadQuicAddon<CoreExports>().start(
      (from, to) => this.#dispatch(from, to),
      (id, port) => this.endpoints.get(id)?.admits(this.bytes.subarray(0, 16), port) ?? false,
    )
    if (native === undefined) throw systemError(-constants.errno.ENOMEM)
    this.native = native
    this.bytes = withWords(Buffer.from(native.bytes))
    this.#events = new Int32Array(native.events)
    this.#fields = new Fields(this.bytes)
  }

  #dispatch(from: number, to: number): void {
    let next = from
    try {
      while (next < to) this.#handle(eventWords * next++)
    } finally {
      // A handler has thrown. In case the thread survives that, the other handlers still get their events.
      if (next < to) this.#dispatch(next, to)
    }
  }

  #handle(at: number): void {
    const events = this.#events
    const flags = events[at + Word.flags]!
    const slot = events[at + Word.slot]!
    const value = events[at + Word.value]!
    const start = events[at + Word.start]!
    const end = events[at + Word.end]!
    const last = (flags & Flag.last) !== 0
    const truncated = (flags & Flag.truncated) !== 0
    const owner = events[at + Word.owner]!
    switch (events[at + Word.type]) {
      case EventType.head:
        return this.#onHead(this.#connections[owner], slot, 4 * value, this.#fields.select(start, end, truncated), last)
      case EventType.data:
        return this.streams[slot]?.receiveData(this.bytes, start, end, last)
      case EventType.trailers:
        return this.streams[slot]?.receiveTrailers(this.#fields.select(start, end, truncated))
      case EventType.writable:
        return this.streams[slot]?.handler!.onWritable()
      case EventType.reset:
        return this.streams[slot]?.receiveReset(value, resetSources[flags]!)
      case EventType.connection:
        return this.#onConnection(this.endpoints.get(owner), slot, start)
      case EventType.migrated:
        return this.#onMigrated(this.#connections[slot], start)
      case EventType.idChanged:
        return this.#onIdChanged(this.#connections[slot], start)
      case EventType.closed:
        return this.#onClosed(slot, value)
      case EventType.failed:
        return this.#onFailed(this.endpoints.get(owner), start, end)
    }
  }

  #onHead(connection: Connection | undefined, slot: number, id: number, fields: Fields, last: boolean): void {
    if (connection?.handler === undefined || connection.isClosing)
      return this.native.release(slot, H3Code.REQUEST_REJECTED)
    const stream = new Stream(connection, slot, id)
    stream.handler = connection.handler.onStream(stream)
    if (stream.isOpen) stream.handler.onHead(fields, last)
  }

  #onConnection(endpoint: QuicEndpointHandler | undefined, slot: number, addressesAt: number): void {
    const facts = this.native.facts(slot)
    // It has ended within this batch.
    if (facts === undefined) return
    const connection = (this.#connections[slot] = new Connection(this, slot, addressesAt, facts))
    connection.handler = endpoint?.onConnection(connection)
    if (connection.handler === undefined) connection.close(0)
  }

  #onMigrated(connection: Connection | undefined, at: number): void {
    if (connection === undefined) return
    connection.address = addressOf(this.bytes, at)
    connection.port = portOf(this.bytes, at)
    connection.handler?.onMigrated()
  }

  #onIdChanged(connection: Connection | undefined, at: number): void {
    if (connection === undefined) return
    connection.connectionId = idOf(this.bytes, at)
    connection.handler?.onIdChanged?.()
  }

  #onClosed(slot: number, reason: number): void {
    const connection = this.#connections[slot]
    this.#connections[slot] = undefined
    this.native.releaseConnection(slot)
    if (connection === undefined) return
    connection.slot = -1
    connection.handler?.onClose(closeReasons[reason]!)
  }

  #onFailed(endpoint: QuicEndpointHandler | undefined, start: number, end: number): void {
    const { bytes } = this
    const reason = bytes.toString('latin1', start + addressBytes, end)
    endpoint?.onHandshakeFailed(addressOf(bytes, start), portOf(bytes, start), reason)
  }
}

let dispatcher: Dispatcher | undefined

const maxTimeoutMs = 2 ** 31 - 1

function nativeSettings(settings: QuicSettings): NativeSettings {
  const { maxStreams, maxHeadBytes, maxHandshakes, handshakeMs, idleMs, tls } = settings
  return [
    maxStreams,
    maxHeadBytes,
    maxHandshakes,
    Math.min(handshakeMs, maxTimeoutMs),
    Math.min(idleMs, maxTimeoutMs),
    tls,
  ]
}

/** Also throws as `loadQuicAddon` does. */
export const openEndpoint: OpenEndpoint = (host, port, settings, handler) => {
  const { native, endpoints } = (dispatcher ??= new Dispatcher())
  const id = ++dispatcher.lastEndpointId
  const bound = native.open(id, ...nativeSettings(settings), host, port)
  if (bound < 0) throw systemError(bound)
  endpoints.set(id, handler)
  const readCounters = (): QuicCounters =>
    Object.fromEntries(quicCounterNames.map((name, index) => [name, native.counter(id, index)])) as QuicCounters
  let finalCounters: QuicCounters | undefined
  return {
    port: bound,
    configure(next) {
      const errno = native.configure(id, ...nativeSettings(next))
      if (errno < 0) throw systemError(errno)
    },
    setAccepting: (accepting) => native.setAccepting(id, accepting ? 1 : 0),
    counters: () => finalCounters ?? readCounters(),
    close() {
      finalCounters ??= {
        ...readCounters(),
        connections: 0,
        pendingHandshakes: 0,
        waitingHandshakes: 0,
        bufferedBytes: 0,
      }
      endpoints.delete(id)
      native.closeEndpoint(id)
    },
  }
}
