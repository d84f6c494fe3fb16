/**
 * A streaming encoder on the worker's own thread. node:zlib's streams use libuv's thread pool, which a stalled disk can
 * fill, and its synchronous functions take only whole bodies. So this drives a stream's native handle as they do. The
 * handle is not a public interface: Node.js is pinned, and `compression.test.ts` fails if it changes.
 */
import { constants, createBrotliCompress, createGzip, createZstdCompress, type Gzip } from 'node:zlib'
import { copy } from '../../../traffic/proxy/http/message/bytes.ts'
import type { Encoding } from './counters.ts'

/** `flush`: the client can decode everything so far. */
export const Step = { more: 0, flush: 1, finish: 2 } as const

/** By `Step`. */
const operations = {
  gzip: [constants.Z_NO_FLUSH, constants.Z_SYNC_FLUSH, constants.Z_FINISH],
  br: [constants.BROTLI_OPERATION_PROCESS, constants.BROTLI_OPERATION_FLUSH, constants.BROTLI_OPERATION_FINISH],
  zstd: [constants.ZSTD_e_continue, constants.ZSTD_e_flush, constants.ZSTD_e_end],
} as const

interface NativeStream {
  readonly _handle: {
    writeSync(
      operation: number,
      input: Buffer,
      at: number,
      length: number,
      output: Buffer,
      to: number,
      room: number,
    ): void
  }
  /** After a write: the room left in the output, and the input left. */
  readonly _writeState: Uint32Array
  reset(): void
}

/** A window of 256 KiB bounds the memory of a stream here and in its client. */
const windowBits = 18
/** The stream's own output buffer is never used. */
const chunkSize = constants.Z_MIN_CHUNK
/** With room for what the largest piece can grow by. */
const output = Buffer.allocUnsafeSlow(72 * 1024)

/** Idle gzip encoders by level. The other two cannot be reused, because their `reset` builds a new context. */
const idleGzip: (Encoder[] | undefined)[] = []
/** After a burst, all but a few idle encoders of each level are freed. */
const trimAfterMs = 10_000
const keptIdle = 4
let trimTimer: NodeJS.Timeout | undefined

export class Encoder {
  readonly #encoding: Encoding
  readonly #level: number
  /** Output that is not worth a write of its own, such as the gzip header: `[0, #heldLength)`. */
  readonly #held = Buffer.alloc(16)
  #heldLength = 0
  readonly #stream: Gzip & NativeStream

  static take(encoding: Encoding, level: number): Encoder {
    return (encoding === 'gzip' ? idleGzip[level]?.pop() : undefined) ?? new Encoder(encoding, level)
  }

  private constructor(encoding: Encoding, level: number) {
    this.#encoding = encoding
    this.#level = level
    this.#stream = createStream(encoding, level) as Gzip & NativeStream
    // `write` sees the failure.
    this.#stream.on('error', () => undefined)
  }

  /** The library has failed, for example for lack of memory. */
  get failed(): boolean {
    return this.#stream.destroyed
  }

  /** Encodes `[start, end)`. `sink` may release the encoder, which ends the call. @param step one of `Step` */
  write(input: Buffer, start: number, end: number, step: number, sink: EncoderSink): void {
    const { _handle: handle, _writeState: state } = this.#stream
    const operation = operations[this.#encoding][step]!
    for (let left = end - start, isDone = false; !isDone && sink.isOpen;) {
      const from = copy(output, 0, this.#held, 0, this.#heldLength)
      this.#heldLength = 0
      handle.writeSync(operation, input, end - left, left, output, from, output.length - from)
      if (this.failed) return
      const length = output.length - state[0]!
      left = state[1]!
      isDone = length < output.length && left === 0
      const last = isDone && step === Step.finish
      if (step === Step.more && length <= this.#held.length) this.#heldLength = copy(this.#held, 0, output, 0, length)
      else if (length > 0 || last) sink.onOutput(output, length, last)
    }
  }

  release(): void {
    const idle = this.#encoding === 'gzip' && !this.failed ? (idleGzip[this.#level] ??= []) : undefined
    if (idle === undefined) return void this.#stream.destroy()
    this.#stream.reset()
    // Node destroys a stream that is reset after incomplete output.
    if (this.failed) return
    this.#heldLength = 0
    if (idle.push(this) > keptIdle) trimTimer ??= setTimeout(() => Encoder.#trim(), trimAfterMs).unref()
  }

  static #trim(): void {
    trimTimer = undefined
    for (const idle of idleGzip) for (const encoder of idle?.splice(keptIdle) ?? []) encoder.#stream.destroy()
  }
}

export interface EncoderSink {
  /** False once it has released the encoder. */
  readonly isOpen: boolean
  /** @param bytes `[0, length)`, valid during the call */
  onOutput(bytes: Buffer, length: number, last: boolean): void
}

function createStream(encoding: Encoding, level: number): unknown {
  if (encoding === 'gzip') return createGzip({ chunkSize, level })
  if (encoding === 'br') {
    const params = { [constants.BROTLI_PARAM_QUALITY]: level, [constants.BROTLI_PARAM_LGWIN]: windowBits }
    return createBrotliCompress({ chunkSize, params })
  }
  const params = { [constants.ZSTD_c_compressionLevel]: level, [constants.ZSTD_c_windowLog]: windowBits }
  return createZstdCompress({ chunkSize, params })
}
