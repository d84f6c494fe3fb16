/** A QUIC endpoint of the addon without the proxy, which records what happens on it, and a plain UDP client for it. */
import { createCipheriv, createHmac, randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import { createSecureContext } from 'node:tls'
import { ReceiveWindow, type WindowPath } from '../../../node/traffic/proxy/shared/receive-window.ts'
import { WindowBudget } from '../../../node/traffic/proxy/shared/window-budget.ts'
import { openEndpoint } from '../../../node/traffic/proxy/transport/quic/endpoint.ts'
import type {
  CloseReason,
  QuicConnection,
  QuicFields,
  QuicSettings,
  QuicStream,
  QuicStreamHandler,
} from '../../../node/traffic/proxy/transport/quic/quic.ts'

export interface KeyPair {
  readonly cert: string
  readonly key: string
}

function linesOf(fields: QuicFields): string[] {
  const lines: string[] = []
  fields.feed({
    classify: () => 0,
    field: (_kind, bytes, start, _nameEnd, end) => lines.push(bytes.toString('latin1', start, end)) > 0,
  })
  return lines
}

export class Request implements QuicStreamHandler {
  readonly stream: QuicStream
  lines: string[] = []
  truncated = false
  readonly chunks: Buffer[] = []
  reset: { code: number; source: string } | undefined
  /** Response bytes given to the stream so far. */
  sent = 0
  onEnd = (): void => undefined
  onWritable = (): void => undefined
  readonly #serve: (request: Request) => void

  constructor(stream: QuicStream, serve: (request: Request) => void) {
    this.stream = stream
    this.#serve = serve
  }

  get path(): string {
    return this.lines.find((line) => line.startsWith(':path: '))?.slice(7) ?? ''
  }

  onHead(fields: QuicFields, last: boolean): void {
    this.lines = linesOf(fields)
    this.truncated = fields.truncated
    this.#serve(this)
    if (last) this.onEnd()
  }
  onData(bytes: Buffer, start: number, end: number, last: boolean): void {
    this.chunks.push(Buffer.from(bytes.subarray(start, end)))
    if (last) this.onEnd()
  }
  openWindow(path: WindowPath): ReceiveWindow {
    return new ReceiveWindow(new WindowBudget(), path, Buffer.from('127.0.0.1'))
  }

  onTrailers(): void {
    this.onEnd()
  }
  onReset(code: number, source: string): void {
    this.reset = { code, source }
  }

  sendHead(status: number, lines = ''): void {
    this.stream.sendHead(status, Buffer.from(lines), lines.length, false)
  }

  /** Sends status 200 and the body, as fast as the stream takes it. */
  respond(body: Buffer): void {
    this.sendHead(200)
    this.onWritable = () => {
      while (this.sent < body.length) {
        const start = this.sent
        this.sent = Math.min(body.length, start + 20_000)
        if (!this.stream.send(body, start, this.sent, false)) return
      }
      this.stream.finish()
    }
    this.onWritable()
  }
}

export class Server {
  readonly endpoint: ReturnType<typeof openEndpoint>
  readonly settings: QuicSettings
  readonly connections: QuicConnection[] = []
  readonly requests: Request[] = []
  readonly closes: CloseReason[] = []
  readonly failures: string[] = []
  /** The client's port after each migration. */
  readonly migrations: number[] = []
  admits = true
  keeps = true

  constructor(host: string, pair: KeyPair, serve: (request: Request) => void, more: Partial<QuicSettings> = {}) {
    const context = createSecureContext(pair)
    this.settings = {
      maxStreams: 100,
      maxHeadBytes: 16_384,
      maxHandshakes: 1000,
      handshakeMs: 60_000,
      idleMs: 60_000,
      tls: { default: { context, ocspResponse: undefined }, needsName: false, clientCertificate: 'none', alpn: ['h3'] },
      ...more,
    }
    this.endpoint = openEndpoint(host, 0, this.settings, {
      admits: () => this.admits,
      onHandshakeFailed: (_address, _port, reason) => void this.failures.push(reason),
      onConnection: (connection) => {
        if (!this.keeps) return undefined
        this.connections.push(connection)
        return {
          onStream: (stream) => this.requests[this.requests.push(new Request(stream, serve)) - 1]!,
          onMigrated: () => void this.migrations.push(connection.port),
          onClose: (reason) => void this.closes.push(reason),
        }
      },
    })
  }
}

export class UdpClient {
  readonly received: Buffer[] = []
  readonly socket = createSocket('udp4').on('message', (packet) => this.received.push(packet))
  readonly #host: string
  readonly #port: number

  constructor(host: string, port: number) {
    this.#host = host
    this.#port = port
  }

  send(packet: Buffer): Promise<unknown> {
    return new Promise((resolve) => this.socket.send(packet, this.#port, this.#host, resolve))
  }
}

/** RFC 9001 §5.2. */
const initialSalt = Buffer.from('38762cf7f55934b34d179ae6a4c80cadccbb7f0a', 'hex')

/** HKDF-Expand-Label of TLS 1.3, for at most 32 bytes. */
function expand(secret: Buffer, label: string, length: number): Buffer {
  const info = Buffer.from([0, length, 6 + label.length, ...Buffer.from(`tls13 ${label}`), 0, 1])
  return createHmac('sha256', secret).update(info).digest().subarray(0, length)
}

/** A valid Initial packet of 1,200 bytes with the first byte of a ClientHello, which leaves a handshake pending. */
export function beginningOfHandshake(): Buffer {
  const id = randomBytes(8)
  const secret = expand(createHmac('sha256', initialSalt).update(id).digest(), 'client in', 32)
  const [headerBytes, tagBytes] = [19, 16]
  const payload = Buffer.alloc(1200 - headerBytes - tagBytes)
  // A CRYPTO frame at offset 0 with one byte. The rest is padding.
  payload.set([0x06, 0, 1, 0x01])
  const length = 1 + payload.length + tagBytes
  // No source id, no token, and packet number 0, so the nonce is the IV.
  const header = Buffer.from([0xc0, 0, 0, 0, 1, id.length, ...id, 0, 0, 0x40 | (length >> 8), length & 0xff, 0])
  const cipher = createCipheriv('aes-128-gcm', expand(secret, 'quic key', 16), expand(secret, 'quic iv', 12))
  const sealed = Buffer.concat([cipher.setAAD(header).update(payload), cipher.final(), cipher.getAuthTag()])
  const mask = createCipheriv('aes-128-ecb', expand(secret, 'quic hp', 16), null).update(sealed.subarray(3, 19))
  header[0]! ^= mask[0]! & 0x0f
  header[headerBytes - 1]! ^= mask[1]!
  return Buffer.concat([header, sealed])
}
