/**
 * One visitor's HTTP/2 connection. h2load cannot vary the host, cookie and address by connection, and `node:http2` costs
 * more than the proxies do, so this client writes its own frames. It checks each response's status and length.
 */
import { connect, createSecureContext, type ConnectionOptions, type TLSSocket } from 'node:tls'
import { Flag, frame, FrameType, preface, windowUpdate } from '../../proxy/http2-frames.ts'
import { ports } from '../../proxy/systems.ts'
import { browserCookies, browserHeaders, type Resource } from '../content.ts'

export type OnResponse = (isCorrect: boolean) => void

/** Chrome's flow-control windows: 6 MiB for a stream, 15 MiB for the connection. */
const settings = frame(FrameType.settings, 0, 0, Buffer.from([0, 4, 0, 0x60, 0, 0]))
const windowBytes = 15 * 2 ** 20
/** From HPACK's static table (RFC 7541, appendix A). */
const getOverHttps = '\x82\x87'
const pathName = '\x04'
const status200 = 0x88
const firstDynamicIndex = 62

const secureContext = createSecureContext({ ciphers: 'TLS_AES_128_GCM_SHA256', ecdhCurve: 'X25519' })
const readBuffer = Buffer.alloc(64 * 1024)
const literal = (text: string): string => String.fromCharCode(text.length) + text

export class Browser {
  readonly #socket: TLSSocket
  readonly #streams = new Map<number, { missingBytes: number; isOk: boolean; onResponse: OnResponse }>()
  /** The first request adds its fields to the dynamic table, and later ones refer to them. */
  #fields: string
  readonly #indexedFields: string
  #nextStream = 1
  #unacknowledgedBytes = 0
  /** The header of the frame that is being read, and how much of the frame has arrived. */
  readonly #header = Buffer.alloc(9)
  #headerBytes = 0
  #payloadBytes = 0

  /** A connection that fails or ends before `close` ends the benchmark. */
  constructor(host: string, localAddress: string, servername: string, cookie: string) {
    const fields = [
      [':authority', servername],
      ...Object.entries(browserHeaders),
      ...[...browserCookies, cookie].map((pair) => ['cookie', pair]),
    ]
    this.#fields = fields.map((field) => `\x40${field.map(literal).join('')}`).join('')
    this.#indexedFields = String.fromCharCode(
      ...fields.map((_, index) => 0x80 | (firstDynamicIndex + index)).toReversed(),
    )
    this.#socket = connect({
      host,
      port: ports.tls,
      localAddress,
      servername,
      ALPNProtocols: ['h2'],
      secureContext,
      rejectUnauthorized: false,
      onread: { buffer: readBuffer, callback: (length: number) => this.#read(length) },
    } as ConnectionOptions)
    this.#socket.on('end', () => this.#socket.destroy(new Error(`${host} closed the connection for ${servername}`)))
    this.#socket.setNoDelay().write(Buffer.concat([preface, settings, windowUpdate(windowBytes)]))
  }

  /** Sends the requests at once. `onResponse` is called for each. */
  request(resources: readonly Resource[], onResponse: OnResponse): void {
    const frames = resources.map(({ path, bytes }) => {
      const id = this.#nextStream
      this.#nextStream += 2
      this.#streams.set(id, { missingBytes: bytes, isOk: false, onResponse })
      const block = `${getOverHttps}${pathName}${literal(`${path}/catalog/item-${id}?v=3f9a1c`)}${this.#fields}`
      this.#fields = this.#indexedFields
      return frame(FrameType.headers, Flag.endHeaders | Flag.endStream, id, Buffer.from(block, 'latin1'))
    })
    if (this.#unacknowledgedBytes > windowBytes / 2) {
      frames.push(windowUpdate(this.#unacknowledgedBytes))
      this.#unacknowledgedBytes = 0
    }
    this.#socket.write(Buffer.concat(frames))
  }

  close(): void {
    this.#socket.destroy()
  }

  #read(end: number): void {
    const header = this.#header
    for (let at = 0; at < end;) {
      while (this.#headerBytes < header.length && at < end) header[this.#headerBytes++] = readBuffer[at++]!
      if (this.#headerBytes < header.length) return
      const length = header.readUIntBE(0, 3)
      const id = header.readUInt32BE(5)
      if (header[3] === FrameType.headers && this.#payloadBytes === 0 && at < end)
        this.#streams.get(id)!.isOk = readBuffer[at] === status200
      const taken = Math.min(length - this.#payloadBytes, end - at)
      at += taken
      this.#payloadBytes += taken
      if (this.#payloadBytes < length) return
      this.#headerBytes = this.#payloadBytes = 0
      this.#onFrame(header[3]!, header[4]!, id, length)
    }
  }

  #onFrame(type: number, flags: number, id: number, length: number): void {
    if (type === FrameType.settings && flags !== Flag.ack) this.#socket.write(frame(type, Flag.ack, 0))
    const stream = this.#streams.get(id)
    if (stream === undefined) return
    if (type === FrameType.data) {
      stream.missingBytes -= length
      this.#unacknowledgedBytes += length
    }
    if (type !== FrameType.reset && (flags & Flag.endStream) === 0) return
    this.#streams.delete(id)
    stream.onResponse(type === FrameType.data && stream.isOk && stream.missingBytes === 0)
  }
}
