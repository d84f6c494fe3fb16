/** What members and clients get through an imported nginx file. */
import test from 'ava'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { FakeProxy } from '../../traffic/proxy/testing/fake-transport.ts'
import { convert } from '../import.ts'

const pass = 'proxy_pass http://192.0.2.10;'
const handshake = 'Connection: Upgrade\r\nUpgrade: websocket\r\n'

function imported(server: string) {
  const result = convert(`server { ${server} }`, 'nginx')
  if (typeof result === 'string' || result.problems.length > 0) throw new Error(JSON.stringify(result))
  return {
    document: result.document as ConfigurationDocument,
    codes: result.notes.map(({ whyCoded }) => whyCoded?.code),
  }
}

function send(server: string, target: string, fields: string) {
  const proxy = new FakeProxy(imported(server).document)
  const client = proxy.client()
  client.receives(`GET ${target} HTTP/1.1\r\nHost: a.test\r\n${fields}\r\n`)
  const member = proxy.last
  member.connects()
  return { client, member }
}

test('bug: only a location that sets Upgrade opens a tunnel to its member', (t) => {
  const server = `location / { ${pass} }
    location /ws { ${pass} proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade; }`
  for (const [path, upgrades, status] of [
    ['/', false, '502'],
    ['/ws', true, '101'],
  ] as const) {
    const { client, member } = send(server, path, handshake)
    t.true(member.sent.startsWith(`GET ${path} `))
    t.is(/upgrade/i.test(member.sent), upgrades)
    member.receives(`HTTP/1.1 101 Switching Protocols\r\n${handshake}\r\n`)
    t.is(client.sent.slice(9, 12), status)
  }
})

test('bug: `Host $host` does not refuse an HTTP/1.0 request without Host', (t) => {
  for (const host of ['$host', '$host:$server_port']) {
    const proxy = new FakeProxy(imported(`listen 8080; location / { ${pass} proxy_set_header Host ${host}; }`).document)
    const client = proxy.client()
    client.receives('GET /up HTTP/1.0\r\n\r\n')
    t.is(client.sent, '')
    proxy.last.connects()
    t.regex(proxy.last.sent, /^GET \/up .*\r\nHost: 192\.0\.2\.10\b/s)
  }
})
