/** A site whose application lives below a prefix. */
import test from 'ava'
import { newerFields } from '../../../config/levels.ts'
import { expandedOf } from '../../../config/testing/revisions.ts'
import { validateInput } from '../../../config/typed.ts'
import { FakeProxy } from '../testing/fake-transport.ts'

function documentWith(fields: object) {
  const site = { name: 'shop', hosts: ['shop.test'], listen: ['127.0.0.1'], servers: ['192.0.2.1:8080'], ...fields }
  const result = validateInput({ sites: [{ rewrite: { prefix: '/app/' }, ...site }] })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

/** The request line that the server gets, and the response that the client gets for these fields. */
function exchange(site: object, target: string, fields: string = ''): { line: string; response: string } {
  const proxy = new FakeProxy(documentWith({ healthCheck: { type: 'none' }, ...site }))
  const client = proxy.client()
  client.receives(`GET ${target} HTTP/1.1\r\nHost: shop.test\r\n\r\n`)
  const member = proxy.last
  member.connects()
  member.receives(`HTTP/1.1 302 Found\r\n${fields}Content-Length: 0\r\n\r\n`)
  return { line: (member.first + member.sent).split(' ')[1]!, response: client.sent }
}

const paths = [
  { path: '/slow', timeouts: { serverIdle: '5m' } },
  { path: '/feed', exact: true, timeouts: { serverIdle: '5m' } },
  { path: '/admin', rewrite: { host: 'internal' } },
  { path: '/api', servers: ['192.0.2.2:9000'], healthCheck: { type: 'none' } },
]

for (const [target, sent] of [
  ['/', '/app/'],
  ['/cart?a=1', '/app/cart?a=1'],
  ['/slow/x', '/app/slow/x'],
  ['/feed', '/app/feed'],
  ['/admin/x', '/app/admin/x'],
])
  test(`${target} arrives as ${sent}, and its redirects and cookies lose the prefix`, (t) => {
    for (const location of ['/app/login', 'http://shop.test/app/login', 'http://192.0.2.1:8080/app/login']) {
      const { line, response } = exchange({ paths }, target, `Location: ${location}\r\nSet-Cookie: a=1; Path=/app\r\n`)
      t.is(line, sent)
      t.regex(response, /Location: (http:\/\/shop\.test)?\/login\r/)
      t.regex(response, /Set-Cookie: a=1; Path=\/\r/)
    }
  })

test('a path with servers of its own, and a redirect to another host, keep their paths', (t) => {
  t.like(exchange({ paths }, '/api/x'), { line: '/api/x' })
  t.regex(exchange({ paths }, '/api/x', 'Location: /app/y\r\n').response, /Location: \/app\/y\r/)
  t.regex(exchange({}, '/', 'Location: https://other.test/app/y\r\n').response, /other\.test\/app\/y\r/)
})

test('the check asks for the rewritten front page, and for a written path as it is', (t) => {
  const checked = (site: object): string => expandedOf(documentWith(site)).pools[0]!.healthCheck.path
  t.is(checked({}), '/app/')
  t.is(checked({ rewrite: { prefix: '/' } }), '/')
  t.is(checked({ healthCheck: { path: '/healthz' } }), '/healthz')
})

test('the prefix waits for the end of an upgrade', (t) => {
  t.deepEqual(newerFields(documentWith({}), 11), [{ field: '/sites/0', level: 12 }])
})
