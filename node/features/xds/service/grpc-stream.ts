/** gRPC messages and status on one HTTP/2 stream, with its buffers counted. */
import type { ServerHttp2Stream } from 'node:http2'
import { grpcStatusNames } from '../../../config/values/grpc.ts'
import { prefixBytes } from './protocol.ts'
import type { EndReason } from './thread-messages.ts'

const statusOf = {
  unauthenticated: 'unauthenticated',
  limit: 'resource-exhausted',
  slow: 'resource-exhausted',
  unavailable: 'unavailable',
  unsupported: 'unimplemented',
  malformed: 'invalid-argument',
} as const
const responseHeaders = { ':status': 200, 'content-type': 'application/grpc' }
/** How long the status may wait for a client that does not read. */
const lingerMs = 2000

interface StreamOwner {
  /** Whether a request of this size may be buffered. */
  reserve(bytes: number): boolean
  onMessage(message: Buffer): void
  /** Called once. Without a reason, the client has ended the stream. */
  onEnd(reason: EndReason | undefined): void
}

export class GrpcStream {
  /** When the incomplete request and the unsent response began; `Infinity` without one. */
  readingSinceMs = Infinity
  writingSinceMs = Infinity
  readonly #stream: ServerHttp2Stream
  readonly #owner: StreamOwner
  readonly #prefix = Buffer.alloc(prefixBytes)
  /** What is being filled: the prefix, or a message. */
  #buffer = this.#prefix
  #filled = 0
  #hasEnded = false

  constructor(stream: ServerHttp2Stream, owner: StreamOwner) {
    this.#stream = stream
    this.#owner = owner
    stream.on('data', (chunk: Buffer) => this.#read(chunk))
    for (const event of ['end', 'error', 'close']) stream.on(event, () => this.end())
  }

  #read(chunk: Buffer): void {
    for (let at = 0; !this.#hasEnded;) {
      const buffer = this.#buffer
      const copied = chunk.copy(buffer, this.#filled, at)
      at += copied
      this.#filled += copied
      if (this.#filled < buffer.length) return
      this.#filled = 0
      if (buffer === this.#prefix) this.#beginMessage()
      else {
        this.#buffer = this.#prefix
        this.readingSinceMs = Infinity
        this.#owner.onMessage(buffer)
      }
    }
  }

  #beginMessage(): void {
    const length = this.#prefix.readUInt32BE(1)
    if (this.#prefix[0] !== 0) return this.end('unsupported', 'compressed requests are not supported')
    if (!this.#owner.reserve(length)) return this.end('limit', `a request of ${length} bytes is too large`)
    this.#buffer = Buffer.allocUnsafe(length)
    this.readingSinceMs = performance.now()
  }

  write(frame: Buffer, onSent: () => void): void {
    if (this.#stream.destroyed || this.#stream.closed) return this.end()
    if (!this.#stream.headersSent) this.#stream.respond(responseHeaders, { waitForTrailers: true })
    this.writingSinceMs = performance.now()
    this.#stream.write(frame, () => {
      this.writingSinceMs = Infinity
      if (!this.#hasEnded) onSent()
    })
  }

  /** `message` is ASCII without `%`. */
  end(reason?: EndReason, message = ''): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#buffer = this.#prefix
    this.#owner.onEnd(reason)
    const stream = this.#stream
    if (stream.destroyed || stream.closed || this.writingSinceMs !== Infinity) return void stream.destroy()
    const status = {
      'grpc-status': reason === undefined ? 0 : grpcStatusNames.indexOf(statusOf[reason]),
      'grpc-message': message,
    }
    if (stream.headersSent) stream.once('wantTrailers', () => stream.sendTrailers(status)).end()
    else stream.respond({ ...responseHeaders, ...status }, { endStream: true })
    const timer = setTimeout(() => stream.destroy(), lingerMs)
    stream.once('close', () => clearTimeout(timer))
  }
}
