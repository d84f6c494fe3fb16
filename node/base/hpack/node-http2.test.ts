/** Both directions against `node:http2`, which uses nghttp2. The connections are in memory. */
import { EventEmitter, once } from 'node:events'
import { connect, performServerHandshake, sensitiveHeaders, type OutgoingHttpHeaders } from 'node:http2'
import { duplexPair, type Duplex } from 'node:stream'
import test from 'ava'
import * as fc from 'fast-check'
import { randomness } from '../../config/fixture/documents.ts'
import { writeIndexed, writeLines } from './encoder.ts'
import { staticTable } from './static-table.ts'
import { fieldDecoder, type Field } from './testing/fields.ts'

const [headersFrame, settingsFrame, continuationFrame] = [1, 4, 9]
const [endStream, ack, endHeaders] = [1, 1, 4]
const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'
const pseudoFields: Field[] = [
  [':method', 'GET'],
  [':scheme', 'http'],
  [':authority', 'example.com'],
  [':path', '/'],
]

function frame(type: number, flags: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  const head = Buffer.of(0, 0, 0, type, flags, 0, 0, 0, 0)
  head.writeUIntBE(payload.length, 0, 3)
  head.writeUInt32BE(stream, 5)
  return Buffer.concat([head, payload])
}

/** Emits `block` for each field block of a client, and `ack` for each acknowledgement of settings. */
function readClient(wire: Duplex): EventEmitter {
  const events = new EventEmitter()
  let received = Buffer.alloc(0)
  let at = preface.length
  const fragments: Buffer[] = []
  wire.on('data', (data: Buffer) => {
    received = Buffer.concat([received, data])
    while (at + 9 <= received.length && at + 9 + received.readUIntBE(at, 3) <= received.length) {
      const [type, flags] = [received[at + 3]!, received[at + 4]!]
      const payload = received.subarray(at + 9, (at += 9 + received.readUIntBE(at, 3)))
      if (type === settingsFrame && flags === ack) events.emit('ack')
      if (type !== headersFrame && type !== continuationFrame) continue
      fragments.push(payload)
      if (flags & endHeaders) events.emit('block', Buffer.concat(fragments.splice(0)))
    }
  })
  return events
}

interface Request {
  readonly fields: readonly Field[]
  /** Values of SETTINGS_HEADER_TABLE_SIZE that the client gets before it sends the request. */
  readonly tableSizes?: readonly number[]
  readonly isSensitive?: boolean
}

/** The blocks in which node:http2 sends these requests on one connection. */
async function blocksOf(requests: readonly Request[]): Promise<Buffer[]> {
  const [near, far] = duplexPair()
  const client = connect('http://example.com', {
    createConnection: () => near,
    strictSingleValueFields: false,
  } as object)
  const events = readClient(far)
  client.on('error', (error) => events.emit('error', error))
  const blocks: Buffer[] = []
  try {
    // Until it has the server's settings, the client opens at most 100 streams.
    far.write(frame(settingsFrame, 0, 0))
    await once(events, 'ack')
    for (const { fields, tableSizes = [], isSensitive = false } of requests) {
      for (const size of tableSizes) {
        far.write(frame(settingsFrame, 0, 0, Buffer.of(0, 1, 0, 0, size >> 8, size & 0xff)))
        await once(events, 'ack')
      }
      const raw = Object.assign([...pseudoFields, ...fields].flat(), {
        [sensitiveHeaders]: isSensitive ? fields.map(([name]) => name) : [],
      })
      client.request(raw as unknown as OutgoingHttpHeaders).on('error', (error) => client.destroy(error))
      blocks.push(...((await once(events, 'block')) as [Buffer]))
    }
  } finally {
    client.destroy()
  }
  return blocks
}

/** The fields that a node:http2 server reads from each of these blocks on one connection. */
async function fieldsOf(blocks: readonly Buffer[]): Promise<Field[][]> {
  const [near, far] = duplexPair()
  const server = performServerHandshake(near)
  far.resume().write(Buffer.concat([Buffer.from(preface), frame(settingsFrame, 0, 0)]))
  const all: Field[][] = []
  for (const [index, block] of blocks.entries()) {
    for (let at = 0; at < block.length; at += 16_384) {
      const flags = (at === 0 ? endStream : 0) | (at + 16_384 >= block.length ? endHeaders : 0)
      far.write(
        frame(at === 0 ? headersFrame : continuationFrame, flags, 2 * index + 1, block.subarray(at, at + 16_384)),
      )
    }
    const raw = (await once(server, 'stream', { signal: AbortSignal.timeout(60_000) }))[3] as string[]
    all.push(raw.flatMap((name, at): Field[] => (at % 2 === 0 ? [[name, raw[at + 1]!]] : [])))
  }
  server.destroy()
  return all
}

function encode(fields: readonly Field[]): Buffer {
  const lines = Buffer.from(fields.map(([name, value]) => `${name}: ${value}\r\n`).join(''), 'latin1')
  const target = Buffer.alloc(2 * lines.length)
  return target.subarray(0, writeLines(target, 0, lines))
}

/** node:http2 refuses the others in a request, or checks their values. */
const freeNames = staticTable
  .map(([name]) => name)
  .filter((name) => !/^(:|host$|content-length$|transfer-encoding$)/.test(name))
const name = fc.oneof(fc.constantFrom(...freeNames), fc.stringMatching(/^x[a-z0-9!#$%&'*+.^_`|~-]{0,40}$/))
const textOf = (min: number, max: number, maxLength: number): fc.Arbitrary<string> =>
  fc.array(fc.integer({ min, max }), { maxLength, size: 'max' }).map((codes) => String.fromCharCode(...codes))
const value = fc.oneof(
  textOf(0x21, 0x7e, 40),
  textOf(0x80, 0xff, 40),
  // nghttp2 uses the Huffman code only where it is shorter.
  fc.tuple(textOf(0x80, 0xff, 8), fc.nat(1500)).map(([rare, count]) => `${rare}${'e'.repeat(count)}${rare}`),
)
const field: fc.Arbitrary<Field> = fc.tuple(name, value)

test('the decoder reads what node:http2 sends, with a dynamic table that fills and changes its size', async (t) => {
  const request = fc.record({
    picks: fc.array(fc.nat(), { maxLength: 16 }),
    tableSizes: fc.oneof(
      { weight: 6, arbitrary: fc.constant([]) },
      { weight: 1, arbitrary: fc.array(fc.oneof(fc.nat(5000), fc.constantFrom(0, 4096)), { maxLength: 3 }) },
    ),
    isSensitive: fc.nat(9).map((one) => one === 9),
  })
  const seen = { sizeUpdates: 0, reuses: 0, evictions: 0 }
  await fc.assert(
    fc.asyncProperty(
      fc.array(field, { minLength: 1, maxLength: 80, size: 'max' }),
      fc.array(request, { minLength: 10, maxLength: 40, size: 'max' }),
      async (stock, plans) => {
        const requests = plans.map((plan) => ({ ...plan, fields: plan.picks.map((at) => stock[at % stock.length]!) }))
        const decode = fieldDecoder()
        for (const [at, block] of (await blocksOf(requests)).entries()) {
          const fields = JSON.stringify([...pseudoFields, ...requests[at]!.fields])
          if (JSON.stringify(decode(block)) !== fields) return false
          // `:authority` is the third field, and the first that is stored.
          if (block[0]! >> 5 === 1) seen.sizeUpdates++
          else if (block[2]! >= 0x80) seen.reuses++
          else if (at > 0) seen.evictions++
        }
        return true
      },
    ),
    randomness(t, 30),
  )
  t.true(Math.min(...Object.values(seen)) > 0, JSON.stringify(seen))
})

test('the Huffman codes of the bytes 1 to 255, at every bit offset and at the end of a string', async (t) => {
  const requests = Array.from({ length: 255 }, (_, at) => {
    const char = String.fromCharCode(at + 1)
    // The code of "0" has 5 bits.
    const fields = Array.from({ length: 8 }, (_, n): Field => ['x', `0${char}${'0'.repeat(40 + n)}${char}`])
    return { fields }
  })
  const decode = fieldDecoder()
  for (const [at, block] of (await blocksOf(requests)).entries()) {
    t.deepEqual(decode(block), [...pseudoFields, ...requests[at]!.fields])
    t.false(block.includes('0000'), 'the Huffman code was used')
  }
})

test('the static table is that of node:http2', async (t) => {
  const indexed = (index: number): Buffer => Buffer.of(0x80 | index)
  const free = staticTable.flatMap(([one], at) => (freeNames.includes(one) ? [at + 1] : []))
  const block = Buffer.alloc(free.length)
  for (const [at, index] of free.entries()) writeIndexed(block, at, index)
  const requests = [
    Buffer.concat([encode(pseudoFields), block]),
    // The remaining names of a request get a valid value.
    Buffer.concat([...[3, 7, 5].map(indexed), Buffer.from('010161' + '0f170161' + '0f0d0130', 'hex')]),
  ]
  t.deepEqual(await fieldsOf(requests), requests.map(fieldDecoder()))
})

test('node:http2 reads what the encoder writes', async (t) => {
  const anyCase = fc.tuple(field, fc.boolean()).map(([[n, v], upper]): Field => [upper ? n.toUpperCase() : n, v])
  await fc.assert(
    fc.asyncProperty(fc.array(fc.array(anyCase, { maxLength: 40, size: 'max' }), { maxLength: 5 }), async (lists) => {
      const requests = lists.map((fields) => [...pseudoFields, ...fields])
      const expected = requests.map((fields) => fields.map(([n, v]) => [n.toLowerCase(), v]))
      return JSON.stringify(await fieldsOf(requests.map(encode))) === JSON.stringify(expected)
    }),
    randomness(t, 40),
  )
  t.pass()
})
