/**
 * Gathers the frames of one connection, and writes them after the current events have been handled, so that many
 * streams share one TLS record and one system call. It holds no buffer between writes.
 */
import { wordBuffer } from '../../../base/bytes/words.ts'
import { copy } from '../http/message/bytes.ts'
import type { Connection } from '../transport/transport.ts'
import { Flag, Frame, frameHeaderBytes, maxFrameBytes } from '../../../base/http2/frames.ts'

const smallBytes = 4096
const largeBytes = 4 * (frameHeaderBytes + maxFrameBytes) + smallBytes
const spareSmall: Buffer[] = []
const spareLarge: Buffer[] = []
const nothing = Buffer.alloc(0)

function recycle(buffer: Buffer): void {
  if (buffer.length === smallBytes && spareSmall.length < 256) spareSmall.push(buffer)
  else if (buffer.length === largeBytes && spareLarge.length < 32) spareLarge.push(buffer)
}

const waiting: FrameWriter[] = []

/** Writes what all connections of the worker have gathered. */
export function flushAll(): void {
  for (let writer = waiting.pop(); writer !== undefined; writer = waiting.pop()) writer.flush()
}

export class FrameWriter {
  /** The kernel did not take a write. DATA frames wait until it has. */
  congested = false
  /** Bytes written while congested. */
  backlog = 0
  /** The next field block begins by emptying the peer's dynamic table, as it has asked for a smaller one. */
  resizesTable = false
  readonly #connection: Connection
  #buffer: Buffer = nothing
  #length = 0

  constructor(connection: Connection) {
    this.#connection = connection
  }

  /** Bytes that wait for the next `flush`. */
  get gathered(): number {
    return this.#length
  }

  /** Writes a frame header. @returns the position of the payload in `#buffer` */
  #begin(type: number, flags: number, id: number, length: number): number {
    if (this.#length + frameHeaderBytes + length > this.#buffer.length) this.#makeRoom(frameHeaderBytes + length)
    const buffer = this.#buffer
    const at = this.#length
    buffer[at] = 0
    buffer[at + 1] = length >> 8
    buffer[at + 2] = length
    buffer[at + 3] = type
    buffer[at + 4] = flags
    buffer[at + 5] = id >> 24
    buffer[at + 6] = id >> 16
    buffer[at + 7] = id >> 8
    buffer[at + 8] = id
    this.#length = at + frameHeaderBytes + length
    return at + frameHeaderBytes
  }

  #makeRoom(bytes: number): void {
    if (this.#buffer === nothing) this.#schedule()
    else if (this.#buffer.length === largeBytes) this.flush()
    const old = this.#buffer
    this.#buffer =
      this.#length + bytes <= smallBytes
        ? (spareSmall.pop() ?? wordBuffer(smallBytes))
        : (spareLarge.pop() ?? wordBuffer(largeBytes))
    if (old === nothing) return
    old.copy(this.#buffer, 0, 0, this.#length)
    recycle(old)
  }

  /** io_uring delivers a whole batch of events in one call; `net` makes one call per socket. */
  #schedule(): void {
    if (waiting.push(this) > 1) return
    if (this.#connection.writePart === undefined) setImmediate(flushAll)
    else process.nextTick(flushAll)
  }

  /** @param bytes the payload is `[start, end)`, at most `maxFrameBytes` */
  frame(type: number, flags: number, id: number, bytes: Buffer, start = 0, end = bytes.length): void {
    const at = this.#begin(type, flags, id, end - start)
    copy(this.#buffer, at, bytes, start, end)
  }

  /** A frame whose payload is one 32-bit number. */
  number(type: number, id: number, value: number): void {
    const at = this.#begin(type, 0, id, 4)
    this.#buffer.writeUInt32BE(value, at)
  }

  /** A field block, `[0, length)`, as HEADERS and CONTINUATION frames. */
  headers(id: number, block: Buffer, length: number, last: boolean): void {
    const prefix = this.resizesTable ? 1 : 0
    let end = Math.min(length, maxFrameBytes - prefix)
    const flags = (last ? Flag.endStream : 0) | (end === length ? Flag.endHeaders : 0)
    const at = this.#begin(Frame.headers, flags, id, prefix + end)
    if (this.resizesTable) this.#buffer[at] = 0x20
    this.resizesTable = false
    copy(this.#buffer, at + prefix, block, 0, end)
    while (end < length) {
      const start = end
      end = Math.min(length, start + maxFrameBytes)
      this.frame(Frame.continuation, end === length ? Flag.endHeaders : 0, id, block, start, end)
    }
  }

  /** Bytes that are no frame, before the first one. */
  preface(bytes: Buffer): void {
    this.#makeRoom(bytes.length)
    this.#length = bytes.copy(this.#buffer)
  }

  flush(): void {
    const buffer = this.#buffer
    const length = this.#length
    if (buffer === nothing) return
    const connection = this.#connection
    this.#buffer = nothing
    this.#length = 0
    if (this.congested) this.backlog += length
    const copies = connection.writePart !== undefined || connection.copies === true
    // A connection that holds bytes gets a compact copy, or every small write would pin a whole buffer.
    const isCopied = copies || !connection.flushed
    const ok =
      connection.writePart?.(buffer, 0, length) ??
      connection.write(isCopied && !copies ? Buffer.from(buffer.subarray(0, length)) : buffer.subarray(0, length))
    if (!ok) this.congested = true
    if (isCopied || connection.flushed) recycle(buffer)
  }

  /** The connection is gone: what was gathered is dropped. */
  discard(): void {
    recycle(this.#buffer)
    this.#buffer = nothing
    this.#length = 0
  }
}
