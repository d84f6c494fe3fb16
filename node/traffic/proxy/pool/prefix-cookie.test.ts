/** Persistence by a prefix in the application's cookie. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { Head } from '../http/message/head.ts'
import { PrefixCookie } from './prefix-cookie.ts'
import { Stick } from './stick.ts'
import { FakeProxy } from '../testing/fake-transport.ts'

const persistence = { type: 'prefix-cookie', cookieName: 'ID' }
const members = [
  { name: 'a' },
  { name: 'b', cookiePrefix: 's2' },
  { name: 'c', cookiePrefix: 'dns' },
  { name: 'd', cookiePrefix: 'dns' },
]
const cookie = new PrefixCookie({ persistence, members })
const addedOf = (head) => head.added.toString('latin1', 0, head.addedLength)

test('a prefix chooses the member and is removed, also from a Cookie that a filter has set', (t) => {
  for (const [sent, named, forwarded] of [
    ['ID=a~1', 0, 'ID=1'],
    ['x=a~0; ID=s2~1~2; IDS=a~3', 1, 'x=a~0; ID=1~2; IDS=a~3'],
    ['ID=gone~1;ID=s2~"2"; ID=a~', 1, 'ID=1;ID="2"; ID='],
    ['ID=1; x=~', -1, 'ID=1; x=~'],
    ['ID=dns~1', 2, 'ID=1'],
    ['ID=dns/d~1', 3, 'ID=1'],
  ]) {
    for (const isAdded of [false, true]) {
      const [head, stick, line] = [new Head(), new Stick(), `Cookie: ${sent}\r\n`]
      const bytes = Buffer.from(`GET / HTTP/1.1\r\nHost: a\r\n${isAdded ? '' : line}\r\n`)
      head.parseRequest(bytes, 0, bytes.length, 10)
      if (isAdded) head.addLines(Buffer.from(`${line}A: b\r\n`))
      cookie.read(stick, head, bytes)
      t.is(stick.named, named, sent)
      if (isAdded) t.is(addedOf(head), `Cookie: ${forwarded}\r\nA: b\r\n`)
      else t.is(head.valueAt(1), forwarded)
    }
  }
})

test('Set-Cookie gets the prefix and keeps its attributes, also after a rewrite, but stays removed', (t) => {
  const head = new Head()
  const bytes = Buffer.from(
    'HTTP/1.1 200 OK\r\nSet-Cookie: ID=0\r\nset-cookie: ID=1; Secure\r\nSet-Cookie: IDS=2\r\n\r\n',
  )
  head.parseResponse(bytes, 0, bytes.length, 10)
  head.remove(0)
  head.addLines(Buffer.from('Set-Cookie:ID=3\r\n'))
  cookie.onResponse(new Stick(), 3, head)
  t.is(addedOf(head), 'Set-Cookie:ID=dns/d~3\r\nSet-Cookie: ID=dns/d~1; Secure\r\n')
})

test('prefix cookies need a cookie name, and settings without effect are refused', (t) => {
  const validate = (persistence, cookiePrefix = 's1') =>
    validateDocument({
      haechi: 1,
      pools: [{ name: 'web', persistence, members: [{ name: 'a', address: '10.0.0.1', port: 80, cookiePrefix }] }],
    })
  const faults = (...args) => validate(...args).problems.map(({ field }) => field.split('/').at(-1))
  t.true(validate(persistence).ok)
  t.deepEqual(faults({ type: 'prefix-cookie', ttl: '1h', group: 'g' }), ['cookieName', 'ttl', 'group'])
  t.deepEqual(faults({ type: 'cookie' }), ['cookiePrefix'])
  for (const prefix of ['', 'a~', 'a;', 'a b']) t.deepEqual(faults(persistence, prefix), ['cookiePrefix'])
})

test('a subrequest goes to the member of the prefix without it, and leaves the request unchanged', (t) => {
  const placed = members.map((member, at) => ({ ...member, address: `10.0.0.${at + 1}`, port: 80 }))
  const pools = [
    { name: 'web', members: [placed[0]] },
    { name: 'copy', members: placed, persistence },
  ].map((pool) => ({ ...pool, healthCheck: { type: 'none' } }))
  const routes = [{ name: 'all', pool: 'web', mirror: { pool: 'copy' } }]
  const proxy = new FakeProxy({
    haechi: 1,
    pools,
    listeners: [{ name: 'front', address: '127.0.0.1', port: 80, routes }],
  })
  proxy.listener.pools.named('copy').persistence = cookie
  proxy.client().receives('GET / HTTP/1.1\r\nHost: a\r\nCookie: ID=s2~1\r\n\r\n')
  for (const connection of proxy.connections) connection.connects()
  t.deepEqual(proxy.connections.map(({ address, sent }) => `${address} ${/ID=\S+/.exec(sent)}`).toSorted(), [
    '10.0.0.1:80 ID=s2~1',
    '10.0.0.2:80 ID=1',
  ])
})
