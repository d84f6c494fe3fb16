/** Exactly which bytes the chunked coding accepts in each position, and where a body ends. */
import test from 'ava'
import { Head, Method } from '../http/message/head.ts'
import { Body, Framing, isKept, responseFraming } from './body.ts'
import { ChunkedReader, chunkOf, writeChunk } from './chunked.ts'

const bytesOf = (text) => Buffer.from(text, 'latin1')
const allBytes = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte))
const matching = (pattern) => allBytes.filter((char) => pattern.test(char))

/** Whether the text is exactly one complete body. It must not depend on how the text is split. */
function accepts(text, lenient = false): boolean {
  const bytes = bytesOf(text)
  const whole = new ChunkedReader(lenient)
  const isAccepted = whole.read(bytes, 0, bytes.length) === bytes.length && whole.done
  const single = new ChunkedReader(lenient)
  const isAcceptedByByte = bytes.every((_, at) => single.read(bytes, at, at + 1) === at + 1) && single.done
  if (isAccepted !== isAcceptedByByte) throw new Error(`the result depends on the split: ${JSON.stringify(text)}`)
  return isAccepted
}

const token = /[!#$%&'*+.^_`|~\w-]/
const value = /[\t -~\x80-\xff]/

// `@` stands for the byte.
for (const [title, template, strict, lenient = strict] of [
  ['before a size', '@1\r\na\r\n0\r\n\r\n', /0/, /[0 \t]/],
  ['as a size', '@\r\n\r\n', /0/],
  ['after a size', '1@\r\na\r\n0\r\n\r\n', /;/, /[; \t]/],
  ['inside a size', '0@1\r\na\r\n0\r\n\r\n', /0/],
  ['in an extension', '1;a@b\r\na\r\n0\r\n\r\n', value],
  ["in place of a size's CR", '1@\na\r\n0\r\n\r\n', /\r/, /[\r; \t]/],
  ["after a size's CR", '1\r@a\r\n0\r\n\r\n', /\n/],
  ["after an extension's CR", '1;a\r@a\r\n0\r\n\r\n', /\n/],
  ["in place of the data's CR", '1\r\na@\n0\r\n\r\n', /\r/],
  ["after the data's CR", '1\r\na\r@0\r\n\r\n', /\n/],
  ["as a trailer's name", '0\r\n@: b\r\n\r\n', token],
  ["at the end of a trailer's name", '0\r\na@: b\r\n\r\n', new RegExp(`:|${token.source}`)],
  ["in a trailer's value", '0\r\na: b@c\r\n\r\n', value],
  ["after a trailer's CR", '0\r\na: b\r@\r\n', /\n/],
  ['after the last CR', '0\r\n\r@', /\n/],
])
  test(`the bytes that are accepted ${title}`, (t) => {
    const accepted = (isLenient) =>
      allBytes.filter((char) =>
        accepts(
          template.replace('@', () => char),
          isLenient,
        ),
      )
    t.deepEqual(accepted(false), matching(strict))
    t.deepEqual(accepted(true), matching(lenient))
  })

const end = '0\r\n\r\n'
const extended = (length) => `1;${'e'.repeat(length)}\r\na\r\n`
for (const [title, text, strict, lenient = strict] of [
  ['sizes in both letter cases', `a\r\n${'x'.repeat(10)}\r\nF\r\n${'x'.repeat(15)}\r\n${end}`, true],
  ['a size of 15 digits in each chunk', `${'1'.padStart(15, '0')}\r\na\r\n`.repeat(3) + end, true],
  ['a size of 16 digits', `${'1'.padStart(16, '0')}\r\na\r\n${end}`, false, true],
  ['a size of 31 digits', `${'1'.padStart(31, '0')}\r\na\r\n${end}`, false],
  ['no size', `\r\n\r\n`, false],
  ['an extension without a size', `;a\r\n\r\n`, false],
  ['an extension of 256 bytes', extended(256) + end, true],
  ['an extension of 257 bytes', extended(257) + end, false],
  ['16 KiB of extensions', extended(256).repeat(64) + end, true],
  ['more than 16 KiB of extensions', extended(256).repeat(64) + extended(1) + end, false],
  ['257 bytes of padding', `1${' '.repeat(257)}\r\na\r\n${end}`, false],
  ['8 KiB of trailers', `0\r\na:${'b'.repeat(8189)}\r\n\r\n`, true],
  ['a longer trailer value', `0\r\na:${'b'.repeat(8190)}\r\n\r\n`, false],
  ['a longer trailer name', `0\r\n${'a'.repeat(8191)}:\r\n\r\n`, false],
  ['a trailer that begins like a forbidden one', '0\r\nx-client-cert-fingerprints: a\r\n\r\n', true],
  ['bare LFs throughout', '1\na\n0\na: b\n\n', false, true],
  ['a bare LF after data only', `1\r\na\n${end}`, false],
  ['a bare LF after data, with one after an earlier size', `1\na\n1\r\na\n${end}`, false],
])
  test(`${title}: ${strict ? 'accepted' : lenient ? 'accepted only from a member' : 'refused'}`, (t) => {
    t.deepEqual([accepts(text), accepts(text, true)], [strict, lenient])
  })

test('a size beyond 2^53 - 1 is refused at once', (t) => {
  const read = (text) => new ChunkedReader().read(bytesOf(text), 0, text.length)
  t.deepEqual([read('1fffffffffffff'), read('20000000000000')], [14, -1])
})

test('no trailer changes framing, routing or the identity of the client, in any spelling', (t) => {
  const names = `content-length transfer-encoding host connection trailer upgrade te keep-alive proxy-connection expect
    x-forwarded-for x-forwarded-proto x-forwarded-host x-forwarded-port forwarded x-real-ip
    x-client-cert-verified x-client-cert-subject x-client-cert-fingerprint`.split(/\s+/)
  for (const name of names.flatMap((one) => [one, one.toUpperCase(), one.replaceAll('-', '_')]))
    t.false(accepts(`0\r\na: b\r\n${name}: 1\r\n\r\n`), name)
})

test('a sloppy response is passed on in the strict form', (t) => {
  const [body, bytes] = [new Body(true), bytesOf('1 \na\n0\n\n')]
  body.begin(Framing.chunked, -1)
  body.read(bytes, 0, bytes.length)
  let sent = ''
  body.deliver(bytes, 0, bytes.length, { data: (data, from, to) => (sent += data.toString('latin1', from, to)) }, true)
  t.is(sent, `1\r\na\r\n${end}`)
})

test('a body ends before the next message, and leaves nothing behind for it', (t) => {
  const body = new Body()
  for (let round = 0; round < 2; round++) {
    const text = `${extended(256).repeat(64)}0\r\na: ${'b'.repeat(8000)}\r\n\r\n`
    const seen = { data: '', trailers: '' }
    const bytes = bytesOf(`${text}GET /`)
    body.begin(Framing.chunked, -1)
    t.is(body.read(bytes, 0, bytes.length), text.length)
    const stream = {
      data: (data, from, to) => (seen.data += data.toString('latin1', from, to)),
      trailers: (fields) => (seen.trailers += fields),
    }
    body.deliver(bytes, 0, text.length, stream, false)
    t.deepEqual(seen, { data: 'a'.repeat(64), trailers: `a: ${'b'.repeat(8000)}\r\n` })
  }
  const bytes = bytesOf('abcGET /')
  body.begin(Framing.length, 3)
  t.deepEqual([body.read(bytes, 0, 2), body.done, body.read(bytes, 2, 8), body.done], [2, false, 3, true])
  body.begin(Framing.none, -1)
  t.deepEqual([body.read(bytes, 0, 8), body.done], [0, true])
  body.begin(Framing.close, -1)
  t.deepEqual([body.read(bytes, 0, 8), body.done], [8, false])
})

test('a written chunk states its length, and empty data does not end the body', (t) => {
  const data = Buffer.alloc(4097, 'a')
  for (const length of [0, 1, 9, 10, 15, 16, 255, 256, 4096])
    for (const last of [false, true]) {
      const expected = (length === 0 ? '' : `${length.toString(16)}\r\n${'a'.repeat(length)}\r\n`) + (last ? end : '')
      const target = Buffer.alloc(5000)
      t.is(target.toString('latin1', 0, writeChunk(target, 0, data, 1, length + 1, last)), expected)
      t.is(String(chunkOf(data, 1, length + 1, last)), expected)
    }
})

for (const [method, text, framing, kept] of [
  ['get', '1.1 200 OK\r\nContent-Length: 1', 'length', true],
  ['get', '1.1 200 OK\r\nContent-Length: 0', 'none', true],
  ['get', '1.1 200 OK\r\nTransfer-Encoding: chunked', 'chunked', true],
  ['get', '1.1 200 OK', 'close', false],
  ['get', '1.1 205 OK\r\nContent-Length: 1', 'length', true],
  ['head', '1.1 200 OK\r\nContent-Length: 1', 'none', true],
  ['head', '1.1 200 OK\r\nTransfer-Encoding: chunked', 'none', true],
  ['get', '1.1 304 OK\r\nContent-Length: 1', 'none', true],
  ['get', '1.1 204 OK', 'none', true],
  ['get', '1.1 204 OK\r\nContent-Length: 1', 'none', false],
  ['get', '1.1 204 OK\r\nTransfer-Encoding: chunked', 'none', false],
  ['get', '1.1 200 OK\r\nContent-Length: 1\r\nConnection: a, Close', 'length', false],
  ['get', '1.0 200 OK\r\nContent-Length: 1', 'length', false],
  ['get', '1.0 200 OK\r\nContent-Length: 1\r\nConnection: keep-alive', 'length', true],
])
  test(`the response ${JSON.stringify(text)} to ${method} has the framing "${framing}"`, (t) => {
    const [head, bytes] = [new Head(), bytesOf(`HTTP/${text}\r\n\r\n`)]
    t.is(head.parseResponse(bytes, 0, bytes.length, 10), 0)
    t.is(responseFraming(head, Method[method]), Framing[framing])
    t.is(isKept(head, Framing[framing]), kept)
  })
