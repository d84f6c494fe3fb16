/** Long-lived connections: those of a database pool, WebSockets and downloads. None reconnects by itself. */
import { connect, type Socket } from 'node:net'
import { monotonicMs } from '../measure/clock.ts'
import { patienceMs } from './browser.ts'
import type { BreakRecord, ConnectionType } from './records.ts'
import { vip, type Site } from './sites.ts'

/** A new connection is busy, so that even the shortest pause meets its packets. Later it is quiet, to save CPU time. */
const busyMs: number = 10_000
const pingEveryMs = { busy: 250, quiet: 2000 } as const
/** At the end, a connection that has received nothing for this long counts as broken. */
const finalSilenceMs: number = 5000
/** An empty, masked ping (RFC 6455, section 5.5.2), which a database also echoes. */
const ping: Buffer = Buffer.from([0x89, 0x80, 1, 2, 3, 4])

/** The database echoes it in full segments. */
const largeQuery: Buffer = Buffer.alloc(20_000)

const upgrade: string =
  'Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n'
export type LongType = Exclude<ConnectionType, 'limited'>

const openings: Record<LongType, (host: string) => { request: string; reply: string }> = {
  database: () => ({ request: '', reply: 'backend' }),
  'small-mtu': () => ({ request: '', reply: 'backend' }),
  websocket: (host) => ({ request: `GET /socket HTTP/1.1\r\nHost: ${host}\r\n${upgrade}\r\n`, reply: 'HTTP/1.1 101' }),
  download: (host) => ({ request: `GET /download HTTP/1.1\r\nHost: ${host}\r\n\r\n`, reply: 'HTTP/1.1 200' }),
}

export class LongConnection {
  readonly site: Site
  readonly type: LongType
  isOpen: boolean = true
  /** The client's `address:port`; empty until it is connected. */
  endpoint: string = ''
  readonly #socket: Socket
  readonly #onBreak: (record: BreakRecord) => void
  readonly #openedMs: number = monotonicMs()
  #lastDataMs: number = this.#openedMs
  #query: Buffer = ping
  #timer: NodeJS.Timeout | undefined

  constructor(site: Site, type: LongType, localAddress: string, onBreak: (record: BreakRecord) => void) {
    this.site = site
    this.type = type
    this.#onBreak = onBreak
    const { request, reply } = openings[type](site.host)
    this.#socket = connect({ host: vip, port: site.port, localAddress, noDelay: true })
    this.#socket.on('connect', () => (this.endpoint = `${localAddress}:${this.#socket.localPort}`))
    this.#socket.write(request)
    this.#socket.once('data', (data: Buffer) => data.toString('latin1').startsWith(reply) || this.#break(false))
    this.#socket.on('data', () => (this.#lastDataMs = monotonicMs()))
    this.#socket.on('error', () => {}).on('close', () => this.#break(false))
    this.#schedule()
  }

  /** A node remembers a path's MTU, so only the first large response depends on ICMP. Call this after an event. */
  enlarge(): void {
    if (this.type === 'small-mtu') this.#query = largeQuery
  }

  close(): void {
    if (monotonicMs() - this.#lastDataMs > finalSilenceMs) this.#break(true)
    this.#destroy()
  }

  #schedule(): void {
    const isBusy = monotonicMs() - this.#openedMs < busyMs
    this.#timer = setTimeout(() => this.#tick(), isBusy ? pingEveryMs.busy : pingEveryMs.quiet)
  }

  #tick(): void {
    if (monotonicMs() - this.#lastDataMs > patienceMs) return this.#break(true)
    // A download only waits, so it learns of a failure only from a reset.
    if (this.type !== 'download' && this.#socket.bytesRead > 0) this.#socket.write(this.#query)
    this.#schedule()
  }

  #break(isSilent: boolean): void {
    if (!this.isOpen) return
    const atMs = isSilent ? this.#lastDataMs + pingEveryMs.quiet : monotonicMs()
    this.#onBreak({ site: this.site.name, type: this.type, endpoint: this.endpoint, atMs, isSilent })
    this.#destroy()
  }

  #destroy(): void {
    this.isOpen = false
    clearTimeout(this.#timer)
    this.#socket.destroy()
  }
}
