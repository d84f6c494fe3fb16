/** Header variables, response rewrites, body limit, error page and the member without a port of the example. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import test from 'ava'
import { startExample, until } from './example.ts'

test('http-application: variables, rewrites, body limit, error page, member without a port', async (t) => {
  const { request, stopMember, log } = await startExample(t, 'http-application', {
    members: ['shop'],
    answer: (seen, response) => {
      response.setHeader('Location', 'http://shop.internal:9001/cart')
      response.setHeader('Set-Cookie', 'id=1; Domain=shop.internal; Path=/')
      if (response.req.url === '/downloads') response.write(' '.repeat(12_000))
      response.end(JSON.stringify({ ...seen, body: String(seen.body.length) }))
      return true
    },
  })
  const page = await request({
    path: '/shop/',
    from: '127.12.5.99',
    headers: { Host: 'www.example.com:8080', 'X-Real-IP': '10.0.0.1' },
  })
  t.like(page.seen.headers, { 'x-real-ip': '127.12.5.99', 'x-forwarded-host': 'www.example.com:8080' })
  t.is(page.headers.location, 'http://www.example.com:8080/shop/cart')
  t.deepEqual(page.headers['set-cookie'], ['id=1; Domain=example.com; Path=/shop/; Secure; HttpOnly; SameSite=Lax'])
  t.regex(page.headers.via, /^1\.1 /)

  const body = 'x'.repeat(1_048_577)
  t.is((await request({ method: 'POST', path: '/shop/', body })).status, 413)
  t.is((await request({ method: 'POST', path: '/uploads', body })).seen.body, '1048577')

  const startedMs = performance.now()
  t.true((await request({ path: '/downloads' })).text.length > 12_000)
  t.true(performance.now() - startedMs >= 100)
  t.like(await request({ path: '/old' }), { status: 410, headers: { 'cache-control': 'max-age=3600' } })

  const legacy = createServer(({ headers }, response) => response.end(headers.cookie)).listen(8080, '127.12.5.12')
  t.teardown(() => legacy.close().closeAllConnections())
  await once(legacy, 'listening')
  t.is((await request({ path: '/legacy', headers: { Cookie: 'JSESSIONID=s1~a' } })).text, 'JSESSIONID=a')

  t.regex((await request({ path: '/shop/../legacy' })).text, /<p>Quote [0-9a-f]{32} when/)

  await stopMember('shop', 'shop')
  t.like(await request({ path: '/shop/' }), {
    status: 502,
    headers: { 'retry-after': '120' },
    text: '<h1>We will be right back</h1>',
  })
  await until('the log has the cause', () =>
    log().includes('member-connect-failed on listener front, member shop/shop: ECONNREFUSED'),
  )
})
