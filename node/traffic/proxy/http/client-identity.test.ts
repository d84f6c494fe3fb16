/** Which sources a listener with `clientAddress` trusts to send forwarding headers. */
import test from 'ava'
import { validateDocument } from '../../../config/validate.ts'
import { explainClient } from '../control/explain-client.ts'
import { explainRequest } from '../control/explain-filters.ts'
import { WorkerPersistence } from '../pool/persistence.ts'
import { FakeConnection, FakeProxy } from '../testing/fake-transport.ts'
import * as h2 from '../testing/http2-peer.ts'
import { revisionOf } from '../../../config/testing/revisions.ts'

const peer = new FakeConnection().remoteAddress
const trusting = { trusted: [peer, '10.0.0.0/8'] }
const distrusting = { trusted: ['10.0.0.0/8'] }
const https = 'X-Forwarded-Proto: https'

/** Returns what the client has received so far in response. */
function send(client: FakeConnection, path: string, ...lines: string[]): string {
  const before = client.sent.length
  client.receives([`GET ${path} HTTP/1.1`, 'Host: a.test', ...lines, '', ''].join('\r\n'))
  return client.sent.slice(before)
}

test('bug: append drops the forwarding headers of an untrusted source', (t) => {
  const names = [
    'x-forwarded-for',
    'x-forwarded-proto',
    'x-forwarded-host',
    'forwarded',
    'x-real-ip',
    'x-client-cert-verified',
    'cf-connecting-ip',
  ]
  for (const trust of [trusting, distrusting])
    for (const version of [1, 2]) {
      const proxy = FakeProxy.with(1, {
        forwardedHeaders: 'append',
        clientAddress: { ...trust, header: 'CF-Connecting-IP' },
      })
      if (version === 1) send(proxy.client(), '/', ...names.map((name) => `${name}: 203.0.113.99`))
      else
        proxy
          .http2Client()
          .receives(h2.clientPreface + h2.headers(1, h2.requestFields(names.map((name) => [name, '203.0.113.99']))))
      proxy.last.connects()
      t.regex(proxy.last.sent, /^GET /)
      t.is(proxy.last.sent.split('203.0.113.99').length - 1, trust === trusting ? names.length : 0)
    }
})

test('bug: https reported by a trusted proxy causes no redirect loop, and the cookie gets Secure', (t) => {
  for (const forwardedHeaders of ['replace', 'append']) {
    const routes = [{ name: 'old', paths: ['/old'], redirect: { status: 302, path: '/new' } }]
    const listener = { forwardedHeaders, redirectToHttps: 443, routes }
    const proxy = FakeProxy.with(1, { ...listener, clientAddress: trusting }, { persistence: { type: 'cookie' } })
    new WorkerPersistence(new Uint8Array(32), 0, () => undefined).equip(proxy.listener.pools.get(0)!)
    const client = proxy.client()
    t.regex(send(client, '/old', https), /^HTTP\/1.1 302[^]*Location: https:\/\/a.test\/new/)
    t.regex(send(client, '/'), /^HTTP\/1.1 308/)
    t.is(send(client, '/', https, 'X-Client-Cert-Verified: NONE'), '')
    proxy.last.connects()
    t.deepEqual(proxy.last.sent.match(/X-Forwarded-Proto.*/g), [https])
    t.is(proxy.last.sent.includes('X-Client-Cert'), forwardedHeaders === 'append')
    proxy.last.receives('HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n')
    t.regex(client.sent, /Set-Cookie: .*Secure/)
    t.regex(send(FakeProxy.with(1, { ...listener, clientAddress: distrusting }).client(), '/', https), /^HTTP\/1.1 308/)
  }
})

test('the scheme is the one that the first trusted proxy has seen', (t) => {
  const routes = [{ name: 'all', paths: ['/'], respond: { body: '<$scheme>', variables: true } }]
  for (const [header, expected, ...lines] of [
    ['X-Forwarded-For', 'https', 'X-Forwarded-Proto: HTTPS'],
    ['X-Forwarded-For', 'https', 'X-Forwarded-Proto: wss'],
    ['X-Forwarded-For', 'http', 'X-Forwarded-Proto: httpsx'],
    ['X-Forwarded-For', 'http', https, 'X-Forwarded-Proto: http', 'X-Forwarded-For: 203.0.113.1'],
    ['X-Forwarded-For', 'https', `${https} , http`, 'X-Forwarded-For: 203.0.113.1, 10.0.0.1'],
    ['X-Forwarded-For', 'https', https, 'X-Forwarded-For: 203.0.113.1, 10.0.0.1'],
    ['X-Forwarded-For', 'http', 'Forwarded: for=203.0.113.1;proto=https'],
    ['Forwarded', 'https', 'Forwarded: for=203.0.113.1;Proto="https", for=10.0.0.1;proto=http'],
    ['Forwarded', 'http', https, 'Forwarded: for=203.0.113.2;proto=https, for=203.0.113.1;proto=http'],
  ]) {
    const proxy = FakeProxy.with(1, { routes, clientAddress: { ...trusting, header } })
    t.true(send(proxy.client(), '/', ...lines).endsWith(`<${expected}>`), lines.join())
  }
})

test('the route tester takes the scheme from a trusted proxy only', async (t) => {
  const listeners = [
    { name: 'web', address: '127.0.0.1', port: 80, pool: 'web', redirectToHttps: 443, clientAddress: trusting },
  ]
  const result = validateDocument({ pools: [{ name: 'web', members: [] }], listeners })
  if (!result.ok) return t.fail()
  const { document } = result
  const listener = document.listeners[0]!
  for (const source of [peer, '203.0.113.99']) {
    const sent = {
      method: 'GET',
      target: '/',
      host: 'a.test',
      source,
      headers: [{ name: 'X-Forwarded-Proto', value: 'https' }],
    }
    const { secure } = await explainClient(document, listener, sent)
    const { action, filters } = await explainRequest(revisionOf(document), listener, { ...sent, secure })
    t.is(action, source === peer ? 'pools' : 'redirect')
    t.is(
      filters.some(({ name }) => name === 'redirectToHttps'),
      source !== peer,
    )
  }
})
