/** The error that each invalid frame causes (RFC 9113 §4 to §6). */
import test from 'ava'
import { Code, codeName, Flag, Frame, Setting } from '../../../base/http2/frames.ts'
import { FakeProxy } from '../testing/fake-transport.ts'
import * as peer from '../testing/http2-peer.ts'

const { block, codesOf, frame, headers, requestFields, setting, turn, u32 } = peer
const get = (id = 1) => headers(id, requestFields())
const post = (more = []) => headers(1, requestFields(more, { ':method': 'POST' }), false)
const data = (payload, flags = 0) => frame(Frame.data, flags, 1, payload)
const window = (id, increment) => frame(Frame.windowUpdate, 0, id, u32(increment))
const cancel = (id) => frame(Frame.reset, 0, id, u32(Code.CANCEL))
const begun = frame(Frame.headers, Flag.endStream, 1, block(requestFields()))
const continued = (count) => frame(Frame.continuation, 0, 1).repeat(count - 1) + frame(Frame.continuation, 4, 1)
const largestIncrement = 2 ** 31 - 1 - 65_535
const full = data('a'.repeat(16_384))

async function errorsAfter(bytes, preface = peer.clientPreface): Promise<string> {
  const client = FakeProxy.with(1).http2Client()
  client.receives(preface + bytes)
  await turn()
  const named = (type, scope) => codesOf(client, type).map((code) => `${scope} ${codeName(code)}`)
  return [...named(Frame.reset, 'stream'), ...named(Frame.goaway, 'connection')].join() || 'no error'
}

const cases = {
  'no error': {
    'the largest windows': get() + window(0, largestIncrement) + window(1, largestIncrement),
    'a full receive window': post() + full.repeat(3) + data('a'.repeat(16_383)),
    'padding that fills a frame': post() + data('\x02ab', Flag.padded),
    'a padded body of the stated length': post([['content-length', '1']]) + data('\x02abc', Flag.padded | 1),
    '32 CONTINUATION frames': begun + continued(32),
    'settings at their limits': setting(Setting.maxFrameSize, 16_384) + setting(Setting.initialWindowSize, 2 ** 31 - 1),
  },
  'connection PROTOCOL_ERROR': {
    'an even stream id': get(2),
    'stream id 0': get(0),
    'a lower stream id': get(3) + get(1),
    'DATA on an idle stream': data('a'),
    'DATA on an even stream': get(3) + frame(Frame.data, 0, 2, 'a'),
    'a reset of an idle stream': cancel(1),
    'a window for an idle stream': window(1, 1),
    'an empty window for the connection': window(0, 0),
    'padding beyond DATA': post() + data('\x03ab', Flag.padded),
    'padding over a priority': frame(Frame.headers, Flag.padded | Flag.priority | 5, 1, `\x01${u32(0)}a`),
    'CONTINUATION without HEADERS': continued(1),
    'CONTINUATION of another stream': begun + frame(Frame.continuation, 4, 3),
    'another frame inside a field block': begun + data('a'),
    PUSH_PROMISE: get() + frame(Frame.pushPromise, 4, 1, u32(2)),
    'SETTINGS on a stream': frame(Frame.settings, 0, 1),
    'PING on a stream': frame(Frame.ping, 0, 1, '12345678'),
    'GOAWAY on a stream': frame(Frame.goaway, 0, 1, u32(0, 0)),
    'PRIORITY on the connection': frame(Frame.priority, 0, 0, `${u32(1)}a`),
    'PRIORITY on itself': frame(Frame.priority, 0, 1, `${u32(1)}a`),
    'a frame size below the minimum': setting(Setting.maxFrameSize, 16_383),
    'a frame size above the maximum': setting(Setting.maxFrameSize, 2 ** 24),
    'an invalid push setting': setting(Setting.enablePush, 2),
  },
  'connection FRAME_SIZE_ERROR': {
    'a frame of 16,385 bytes': post() + data('a'.repeat(16_385)),
    'padded DATA without a length': post() + data('', Flag.padded),
    'a short priority in HEADERS': frame(Frame.headers, Flag.priority | 5, 1, u32(0)),
    ...Object.fromEntries(
      [
        ['reset', 1, [3, 5]],
        ['priority', 1, [4, 6]],
        ['windowUpdate', 0, [3, 5]],
        ['ping', 0, [7, 9]],
        ['settings', 0, [5, 7]],
        ['goaway', 0, [7]],
      ].flatMap(([type, id, lengths]) =>
        lengths.map((length) => [`${type} of ${length} bytes`, get() + frame(Frame[type], 0, id, 'a'.repeat(length))]),
      ),
    ),
    'an acknowledgement with settings': frame(Frame.settings, Flag.ack, 0, 'a'.repeat(6)),
  },
  'connection FLOW_CONTROL_ERROR': {
    "an overflow of the connection's window": window(0, largestIncrement + 1),
    'an initial window above the maximum': setting(Setting.initialWindowSize, 2 ** 31),
    "a setting that overflows a stream's window":
      get() + window(1, largestIncrement) + setting(Setting.initialWindowSize, 65_536),
  },
  'connection STREAM_CLOSED': { 'HEADERS on a cancelled stream': get() + cancel(1) + get() },
  'connection COMPRESSION_ERROR': { 'an index beyond the table': frame(Frame.headers, 5, 1, '\xbe') },
  'stream STREAM_CLOSED': {
    'DATA after the end': get() + data('a'),
    'HEADERS after the end': get() + get(),
    'DATA on a cancelled stream': post() + cancel(1) + data('a'),
  },
  'stream FLOW_CONTROL_ERROR': {
    "an overflow of a stream's window": get() + window(1, largestIncrement + 1),
    'padding beyond the receive window': post() + full.repeat(3) + data(`\xff${'a'.repeat(16_383)}`, Flag.padded),
  },
  'stream PROTOCOL_ERROR': {
    'an empty window for a stream': get() + window(1, 0),
    'HEADERS that depend on themselves': frame(
      Frame.headers,
      Flag.priority | 5,
      1,
      `${u32(1)}a${block(requestFields())}`,
    ),
    'one byte beyond the length': post([['content-length', '1']]) + data('ab'),
    'data with a length of 0': post([['content-length', '0']]) + data('a'),
    'a length of 1 without a body': headers(1, requestFields([['content-length', '1']])),
    'trailers before the length is reached': post([['content-length', '2']]) + data('a') + headers(1, [['a', 'b']]),
    'trailers that do not end the stream': post() + headers(1, [['a', 'b']], false),
  },
}
for (const [expected, list] of Object.entries(cases))
  for (const [title, bytes] of Object.entries(list))
    test(`${title}: ${expected}`, async (t) => void t.is(await errorsAfter(bytes), expected))

test('a connection begins with the preface and SETTINGS', async (t) => {
  const start = peer.clientPreface.slice(0, 24)
  for (const preface of [peer.clientPreface.replace('SM', 'SN'), start, start + frame(Frame.settings, Flag.ack, 0)])
    t.is(await errorsAfter(get(), preface), 'connection PROTOCOL_ERROR')
})
