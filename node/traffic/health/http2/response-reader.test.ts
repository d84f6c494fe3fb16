import test from 'ava'
import * as fc from 'fast-check'
import { frame } from '../../../base/http2/frames.ts'
import { randomness } from '../../../config/fixture/documents.ts'
import { readGrpcCheck } from './grpc.ts'
import { ResponseReader } from './response-reader.ts'

const hex = (text: string): Buffer => Buffer.from(text.replaceAll(' ', ''), 'hex')
const literal = (name: string, value: string): Buffer =>
  Buffer.concat([Buffer.of(0, name.length), Buffer.from(name), Buffer.of(value.length), Buffer.from(value)])
const times = (count: number, one: Buffer): Buffer[] => Array.from({ length: count }, () => one)

const settings = frame(4, 0, 0)
const ping = frame(6, 0, 0, Buffer.from('12345678'))
const grpcBlock = Buffer.concat([hex('88'), literal('content-type', 'application/grpc')])
const head = frame(1, 4, 1, grpcBlock)
const trailers = (status: string): Buffer => frame(1, 5, 1, literal('grpc-status', status))

/** The fault of the reader, or else the gRPC result. */
function read(pieces: readonly Buffer[], sent: Buffer[] = []): string | undefined {
  const reader = new ResponseReader((bytes) => sent.push(bytes))
  for (const piece of pieces) {
    const fault = reader.push(piece)
    if (fault !== undefined) return fault.text
  }
  const result = reader.status === 0 ? undefined : readGrpcCheck(reader)
  return result !== undefined && 'fault' in result ? result.fault.text : result?.servingStatus
}

/** With a graceful GOAWAY, an extension, a 103, padding, priority and CONTINUATION. */
const elaborate = Buffer.concat([
  settings,
  ping,
  frame(7, 0, 0, hex('7fffffff 00000000')),
  frame(0x42, 0xff, 7, hex('00')),
  frame(1, 4, 1, literal(':status', '103')),
  frame(1, 8 | 32, 1, Buffer.concat([hex('02 0000000010'), grpcBlock.subarray(0, 5), hex('0000')])),
  frame(9, 4, 1, grpcBlock.subarray(5)),
  frame(0, 8, 1, hex('01 000000 00')),
  frame(0, 0, 1, hex('0002 0801')),
  trailers('0'),
  frame(3, 0, 1, hex('00000000')),
])

test('a response is read byte by byte, and SETTINGS and PING are acknowledged', (t) => {
  const sent: Buffer[] = []
  t.is(
    read(
      [...elaborate].map((byte) => Buffer.of(byte)),
      sent,
    ),
    'SERVING',
  )
  t.deepEqual(sent, [frame(4, 1, 0), frame(6, 1, 0, Buffer.from('12345678'))])
})

test('a damaged response has the same result however it is split', async (t) => {
  const changes = fc.array(fc.tuple(fc.nat(elaborate.length - 1), fc.nat(255)), { maxLength: 3 })
  await fc.assert(
    fc.property(changes, fc.nat(elaborate.length), (damage, cut) => {
      const bytes = Buffer.from(elaborate)
      for (const [at, byte] of damage) bytes[at] = byte
      // The quoted bytes are those that have arrived.
      const resultOf = (...pieces: Buffer[]): string | undefined => read(pieces)?.replace(/^(not HTTP\/2).*/, '$1')
      return resultOf(bytes) === resultOf(bytes.subarray(0, cut), bytes.subarray(cut))
    }),
    randomness(t, 2000),
  )
  t.pass()
})

const stored = Buffer.concat([hex('40 01 61 7f 81 1e'), Buffer.alloc(3968, 'v')])
const faults: Record<string, [Buffer[], RegExp]> = {
  'a frame above 16 KiB': [[hex('004001 00 00 00000001')], /FRAME_SIZE_ERROR/],
  'DATA before HEADERS': [[frame(0, 1, 1)], /DATA/],
  'padding beyond the frame': [[head, frame(0, 8, 1, hex('01'))], /DATA/],
  'another stream': [[frame(1, 5, 3, hex('88'))], /HEADERS/],
  'an interrupted field block': [[frame(1, 0, 1, hex('88')), ping], /CONTINUATION/],
  'CONTINUATION alone': [[frame(9, 4, 1, hex('88'))], /CONTINUATION/],
  'an invalid field block': [[frame(1, 5, 1, hex('80'))], /COMPRESSION_ERROR/],
  'no status': [[frame(1, 5, 1)], /:status/],
  'two statuses': [[frame(1, 5, 1, hex('88 8e'))], /:status/],
  'trailers that do not end the stream': [[head, frame(1, 4, 1)], /HEADERS/],
  'server push': [[frame(5, 4, 1, hex('00000002'))], /PUSH_PROMISE/],
  'a reset': [[frame(3, 0, 1, hex('00000007'))], /reset the stream: REFUSED_STREAM/],
  'GOAWAY before the request': [[frame(7, 0, 0, hex('00000000 00000000'))], /GOAWAY: NO_ERROR/],
  'GOAWAY with an error': [[frame(7, 0, 0, hex('00000001 0000000b'))], /GOAWAY: ENHANCE_YOUR_CALM/],
  'endless PING': [times(32, ping), /more than 32/],
  'endless CONTINUATION': [[frame(1, 0, 1), ...times(5, frame(9, 0, 1, Buffer.alloc(16_384)))], /exceeds 65536/],
  'endless empty frames': [[frame(1, 0, 1), Buffer.concat(times(30_000, frame(9, 0, 1)))], /exceeds 262144/],
  'a field block that expands': [[frame(1, 4, 1, Buffer.concat([stored, Buffer.alloc(20, 0xbe)]))], /exceeds 65536/],
}
for (const [title, [frames, expected]] of Object.entries(faults))
  test(`a probe fails on ${title}`, (t) => t.regex(read([settings, ...frames]) ?? '', expected))

test('a gRPC check needs one valid message and status 0', (t) => {
  const resultOf = (body: string, end = trailers('0')): string =>
    read([settings, head, frame(0, 0, 1, hex(body)), end])!
  t.is(resultOf('00 00000000'), 'UNKNOWN')
  t.is(resultOf('00 00000002 0809'), '9')
  t.is(resultOf('00 00000017 11 0000000000000000 1d 00000000 22 02 0802 2805 088100'), 'SERVING')
  for (const body of [
    '',
    '01 00000002 0801',
    '00 00000003 0801',
    '00 00000002 0801 00 00000002 0802',
    '00 00000003 080108',
    '00 00000004 0801 1205',
    '00 00000003 0801 0f',
  ])
    t.regex(resultOf(body), /no valid health message/, body)
  t.is(resultOf('00 00000002 0801', trailers('14')), 'gRPC status UNAVAILABLE')
  t.regex(resultOf('00 00000002 0801', trailers('')), /no valid grpc-status/)
  t.regex(resultOf('00 00000002 0801', frame(0, 1, 1)), /no valid grpc-status/)
})
