/** Which member connections may carry another client's request, and which fields cross the proxy. */
import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'

const get = (fields = '') => `GET / HTTP/1.1\r\nHost: a\r\n${fields}\r\n`
const ok = 'HTTP/1.1 200 OK\r\n'
const plain = `${ok}Content-Length: 1\r\n\r\na`
const chunked = `${ok}Transfer-Encoding: chunked\r\n\r\n`

function exchange(request, response) {
  const proxy = FakeProxy.with(1)
  const client = proxy.client()
  client.receives(request)
  const member = proxy.last
  member.connects()
  member.receives(response)
  return { proxy, client, member }
}

for (const [title, request, response, isShared] of [
  ['an exact response', get(), plain, true],
  ['an exact chunked response', get(), `${chunked}0\r\n\r\n`, true],
  ['bytes after a body', get(), `${plain}b`, false],
  ['bytes after the last chunk', get(), `${chunked}0\r\n\r\nb`, false],
  ['bytes after a response without a body', get(), `${ok}Content-Length: 0\r\n\r\nb`, false],
  ['a sloppy head', get(), `${ok}Content-Length : 1\r\n\r\na`, false],
  ['sloppy chunks', get(), `${chunked}0\n\n`, false],
  [
    'a response before the end of the request',
    'POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\na',
    plain,
    false,
  ],
  ['NTLM credentials', get('Authorization: NTLM a\r\n'), plain, false],
  [
    'a declined upgrade with a body',
    'POST / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: tcp\r\nContent-Length: 1\r\n\r\na',
    plain,
    false,
  ],
])
  test(`after ${title}, another client ${isShared ? 'gets' : 'does not get'} the member connection`, (t) => {
    const { proxy, client } = exchange(request, response)
    t.true(client.sent.startsWith(ok))
    proxy.client().receives(get())
    t.is(proxy.connections.length, isShared ? 1 : 2)
  })

test('hop-by-hop fields, and those that Connection names, cross the proxy in neither direction', (t) => {
  const fields = 'Connection: x-hop\r\nX-Hop: 1\r\nKeep-Alive: 1\r\nProxy-Connection: a\r\nUpgrade: a\r\nX-End: 1\r\n'
  const { client, member } = exchange(get(`${fields}TE: gzip\r\n`), `${ok}${fields}Content-Length: 0\r\n\r\n`)
  for (const { sent } of [client, member]) {
    t.notRegex(sent, /hop|keep-alive|proxy-connection|upgrade|gzip/i)
    t.regex(sent, /^X-End: 1\r$/m)
  }
})

test('a truncated or malformed response body never looks complete to the client', (t) => {
  for (const response of [`${ok}Content-Length: 2\r\n\r\na`, `${chunked}1\r\na\r\n`, `${chunked}1\r\nab`]) {
    const { client, member } = exchange(get(), response)
    if (!member.isClosed) member.peerEnds()
    t.true(client.isClosed || client.isEnded || client.sent.startsWith('HTTP/1.1 502'))
    t.false(client.sent.endsWith('\r\n0\r\n\r\n'))
  }
})

test('nothing that follows a malformed request is forwarded', (t) => {
  for (const bad of [get('Content-Length: x\r\n'), `${get('Transfer-Encoding: chunked\r\n')}x\r\n`]) {
    const proxy = FakeProxy.with(1)
    const client = proxy.client()
    client.receives(`${bad}GET /next HTTP/1.1\r\nHost: a\r\n\r\n`)
    for (const member of proxy.connections) member.connects()
    t.regex(client.sent, /^HTTP\/1.1 400 /)
    t.true(client.isEnded || client.isClosed)
    t.deepEqual(
      proxy.connections.filter(({ isClosed }) => !isClosed),
      [],
    )
  }
})
