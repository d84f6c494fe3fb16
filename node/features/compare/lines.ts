/** Streams the lines of a file that may be gzip-compressed or in UTF-16. Each character of a line is one byte. */
import { pipeline } from 'node:stream'
import { createGunzip } from 'node:zlib'
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js'

/** A longer line is cut to one byte more than this. */
export const maxLineBytes: number = 64 * 1024

type Chunks = AsyncIterable<Buffer>

/** Throws if the input cannot be read or decompressed. */
export async function* readLines(input: Chunks): AsyncGenerator<string> {
  let rest = ''
  let afterReturn = false
  for await (const chunk of decode(input)) {
    if (chunk.length === 0) continue
    const text = chunk.toString('latin1', afterReturn && chunk[0] === 0x0a ? 1 : 0)
    afterReturn = chunk.at(-1) === 0x0d
    const lines = (rest + text).split(/\r\n|\r|\n/).map((line) => line.slice(0, maxLineBytes + 1))
    rest = lines.pop()!
    yield* lines
  }
  if (rest !== '') yield rest
}

async function* decode(input: Chunks, mayBeGzip = true): AsyncGenerator<Buffer> {
  const iterator = input[Symbol.asyncIterator]()
  let head = Buffer.alloc(0)
  while (head.length < 2) {
    const next = await iterator.next()
    if (next.done === true) break
    head = Buffer.concat([head, next.value])
  }
  async function* whole(): AsyncGenerator<Buffer> {
    yield head
    yield* { [Symbol.asyncIterator]: () => iterator }
  }
  const encoding = getBOMEncoding(head)
  if (head.toString('hex', 0, 2) === '1f8b' && mayBeGzip) {
    // Errors reach the reader through the last stream.
    yield* decode(
      pipeline(whole(), createGunzip(), () => undefined),
      false,
    )
  } else if (encoding !== null && encoding !== 'utf-8') {
    const decoder = new TextDecoder(encoding)
    for await (const chunk of whole()) yield Buffer.from(decoder.decode(chunk, { stream: true }))
  } else yield* whole()
}
