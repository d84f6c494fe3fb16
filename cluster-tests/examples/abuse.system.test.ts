/** Bans and the challenge page in `haechi run`, with a real browser. */
import test from 'ava'
import { Client } from '../../node/traffic/proxy/testing/proxy.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, whyNoBrowser } from '../e2e/browser.ts'
import { startExample, until, type Example } from './example.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

async function statuses(example: Example, from: string, path: string, count: number): Promise<number[]> {
  const found: number[] = []
  while (found.length < count) found.push((await example.request({ from, path })).status)
  return found
}

/** A request behind a PROXY header. @returns the status, or 0 for a connection that ended without one */
async function proxied(header: string, path: string): Promise<number> {
  const client = new Client(8080, '127.43.0.1', '127.43.0.60')
  client.send(`PROXY ${header}\r\nGET ${path} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n`)
  await client.ends()
  client.close()
  return Number(client.text.slice(9, 12))
}

test.serial('abuse: errors ban a client from the whole listener, but neither exempt clients nor a proxy', async (t) => {
  const example = await startExample(t, 'abuse')
  t.deepEqual(await statuses(example, '127.43.0.50', '/admin', 4), [403, 403, 403, 403])
  await until('the ban is logged', () => example.log().includes('127.43.0.50 is banned from listener front for 3600 s'))
  await until('its connections are reset', () =>
    example.request({ from: '127.43.0.50' }).then(
      () => false,
      () => true,
    ),
  )
  for (const from of ['127.43.1.9', '127.43.2.7']) {
    await statuses(example, from, '/admin', 6)
    t.deepEqual(await statuses(example, from, '/', 1), [200])
  }
  t.deepEqual(await statuses(example, '127.43.0.51', '/api', 6), [200, 200, 200, 200, 200, 429])

  await example.change({ '    port: 8080\n': '    port: 8080\n    proxyProtocol: accept\n' })
  for (let i = 1; i <= 4; i++) t.is(await proxied(`TCP6 2001:db8::${i} 2001:db8:1::1 4000 80`, '/admin'), 403)
  t.is(await proxied('TCP6 2001:db8::99 2001:db8:1::1 4000 80', '/'), 0)
  t.is(await proxied('TCP4 127.43.0.50 192.0.2.2 4000 80', '/'), 0, 'a ban survives a change')
  t.is(await proxied('TCP4 192.0.2.1 192.0.2.2 4000 80', '/'), 200)
  for (let i = 0; i < 6; i++) t.is(await proxied('UNKNOWN', '/admin'), 403)
  t.is(await proxied('UNKNOWN', '/'), 200)
})

skipIf(test.serial, whyNoBrowser())('abuse: Chromium passes the challenge over plain HTTP', async (t) => {
  // Every client is challenged, so the route must not inherit the listener's threshold.
  const changes = { 'challenge:\n          requests: 2\n': 'clear: [challenge.requests]\n        challenge:\n' }
  const example = await startExample(t, 'abuse', { changes })
  // A loopback address would be a secure context, and a name is not.
  const browser = await launchBrowser([
    '--no-proxy-server',
    '--host-resolver-rules=MAP shop.test 127.43.0.1, MAP * ~NOTFOUND',
  ])
  t.teardown(() => browser.close())
  const url = 'http://shop.test:8080/search?q=tea#results'

  const page = await browser.newPage()
  await page.goto(url, { waitUntil: 'commit' })
  await page.getByText('shop1').waitFor({ timeout: 60_000 })
  t.is(page.url(), url)
  t.false(await page.evaluate('isSecureContext'))
  t.is((await page.reload())!.status(), 200)

  const withoutCookies = await browser.newPage({ locale: 'ko-KR' })
  await withoutCookies.addInitScript(`Object.defineProperty(document, 'cookie', { get: () => '', set: () => {} })`)
  await withoutCookies.goto(url)
  await withoutCookies.getByRole('status').getByText('쿠키가 필요합니다').waitFor({ timeout: 60_000 })
  t.is(example.seen.filter(({ target }) => target === '/search?q=tea').length, 2)
})
