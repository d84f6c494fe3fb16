/** The conditions of a site's paths beside the listener's rules and WebDAV, on the fake transport. */
import test from 'ava'
import { FakeProxy } from '../testing/fake-transport.ts'

function proxyWith(paths: object[], rules: object[] = []): FakeProxy {
  return new FakeProxy({
    pools: [{ name: 'web', healthCheck: { type: 'none' }, members: [{ name: 'a', address: '192.0.2.10', port: 80 }] }],
    listeners: [{ name: 'web', address: '127.0.0.1', port: 80, pool: 'web', rules }],
    sites: [{ name: 'shop', hosts: ['shop.test'], paths }],
  })
}

/** @returns the status of a local reply, or else the request that the member gets */
function send(proxy: FakeProxy, line: string, ...fields: string[]): string {
  const client = proxy.client()
  client.receives([`${line} HTTP/1.1`, 'Host: shop.test', ...fields, '\r\n'].join('\r\n'))
  if (client.sent !== '') return client.sent.split(' ')[1]!
  proxy.last.connects()
  return proxy.last.sent
}

const match = { headers: [{ name: 'X-A' }] }
const removal = [{ removeHeader: 'X-A' }]

test('bug: a guard holds for the headers and the query that a request had before the rules of its listener', (t) => {
  const proxy = proxyWith([{ path: '/h', match, deny: true }], removal)
  t.is(send(proxy, 'GET /h', 'X-A: 1'), '403')
  t.regex(send(proxy, 'GET /h'), /^GET \/h /)
  const byQuery = proxyWith(
    [{ path: '/h', match: { query: [{ name: 'a' }] }, deny: true }],
    [{ setQuery: { value: '' } }],
  )
  t.is(send(byQuery, 'GET /h?a=1'), '403')
  t.regex(send(byQuery, 'GET /h?b=1'), /^GET \/h /)
})

test('a header that a rule removes gives a request neither the exception nor the headers of a path', (t) => {
  const excepted = proxyWith(
    [
      { path: '/h', deny: true },
      { path: '/h', match, except: ['deny'] },
    ],
    removal,
  )
  t.is(send(excepted, 'GET /h', 'X-A: 1'), '403')
  const headers = { setRequest: [{ name: 'X-Role', value: 'admin' }] }
  t.notRegex(send(proxyWith([{ path: '/h', match, headers }], removal), 'GET /h', 'X-A: 1'), /^\d|admin/)
})

test('a COPY neither reads a path that refuses GET, nor writes one that refuses PUT', (t) => {
  const refusing = (path: string, method: string) => ({ path, match: { methods: [method] }, deny: true })
  const proxy = proxyWith([refusing('/inbox', 'GET'), refusing('/archive', 'PUT')])
  t.is(send(proxy, 'COPY /inbox/a', 'Destination: /b'), '403')
  t.is(send(proxy, 'COPY /b', 'Destination: /archive/a'), '403')
  t.regex(send(proxy, 'COPY /archive/a', 'Destination: /inbox/a'), /^COPY /)
})
