/** docs/examples/http2.yaml: HTTP/2 for clients, with members of both versions. */
import { once } from 'node:events'
import { connect, createSecureServer, type ClientHttp2Session } from 'node:http2'
import { createServer } from 'node:https'
import { text } from 'node:stream/consumers'
import test from 'ava'
import { TestAuthority } from '../../node/traffic/proxy/testing/certificates.ts'
import { allUp, startExample, until, type Seen } from './example.ts'
import { certificateDirectory, secureExchange } from './tls.ts'

const get = (session: ClientHttp2Session, path: string): Promise<string> => text(session.request({ ':path': path }))

test('clients get HTTP/2 unless it is turned off, and each member the version that it has', async (t) => {
  const authority = await TestAuthority.create('backend')
  const www = await authority.issue('www', ['www.example.com'])
  const api = await authority.issue('api', ['api.internal'])
  const keys = { cert: api.chain, key: api.key }
  const members = [
    createSecureServer(keys, ({ httpVersion }, response) => response.end(`api1 ${httpVersion}`)),
    createServer(keys, ({ httpVersion }, response) => response.end(`api2 ${httpVersion}`)),
  ]
  for (const [index, server] of members.entries()) {
    await once(server.listen(9443, `127.26.0.2${index + 1}`), 'listening')
    t.teardown(() => void server.close())
  }
  const directory = certificateDirectory(t, { 'backend.ca.pem': authority.pem, 'www.pem': www.chain + www.key })
  const example = await startExample(t, 'http2', { members: ['web'], arguments: ['--certificates', directory] })
  await allUp(example)

  const trust = { host: '127.26.0.1', ca: authority.pem, servername: 'www.example.com' }
  const session = connect('https://www.example.com:8443', trust)
  t.teardown(() => session.destroy())
  await once(session, 'remoteSettings')
  t.is(session.remoteSettings.maxConcurrentStreams, 200)
  t.like(JSON.parse(await get(session, '/index.html')) as Seen, { member: 'web1', target: '/index.html' })
  const both = [await get(session, '/api'), await get(session, '/api')]
  t.deepEqual(both.toSorted(), ['api1 2.0', 'api2 1.1'])
  await until('the request is logged', () => example.log().includes('"GET /index.html HTTP/2.0" 200 '))
  session.destroy()

  const legacy = await secureExchange(
    { ...trust, port: 8444, ALPNProtocols: ['h2', 'http/1.1'] },
    'GET / HTTP/1.1\r\nHost: www.example.com\r\n\r\n',
  )
  t.is(legacy.alpn, 'http/1.1')
  t.regex(legacy.text, /^HTTP\/1\.1 200 /)
})
