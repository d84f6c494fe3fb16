/** A new user switches a sticky site from blue to green and back, in the console of a real node, while visitors click. */
import { once } from 'node:events'
import { createServer, get, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import test, { type ExecutionContext } from 'ava'
import type { Page } from 'playwright-core'
import { demand } from '../../testing/demands.ts'
import { freePort } from '../../testing/ports.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openConsole, password, screenshot, whyNoBrowser } from './browser.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

demand('whole-core')

const address: string = '127.29.98.71'
const maxClicks: number = 8

/** Servers that respond with their names. A request for `/slow` waits for `release`. */
async function startServers(t: ExecutionContext, colour: string, release: Promise<void>): Promise<string[]> {
  const start = async (name: string): Promise<string> => {
    const server = createServer(({ url }, response) => {
      if (url === '/slow') void release.then(() => response.end(name))
      else response.end(name)
    }).listen(0, '127.0.0.1')
    t.teardown(() => server.close().closeAllConnections())
    await once(server, 'listening')
    return `127.0.0.1:${(server.address() as AddressInfo).port}`
  }
  return [await start(`${colour}1`), await start(`${colour}2`)]
}

/** A visitor who keeps the cookie. Each call gives the name of the server, or else the status or the error. */
function newVisitor(port: number): (path?: string) => Promise<string> {
  let cookie = ''
  const click = async (path: string): Promise<string> => {
    const request = get({ host: address, port, path, agent: false, headers: { host: 'shop.test', cookie } })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    cookie = response.headers['set-cookie']?.[0]?.split(';')[0] ?? cookie
    const body = await text(response)
    return response.statusCode === 200 ? body : String(response.statusCode)
  }
  return (path = '/') => click(path).catch(String)
}

/** Goes from the Overview to the site's Edit dialog, and applies a change. @returns the number of clicks */
async function clicksOf(page: Page, origin: string, name: string, edit: () => Promise<void>): Promise<number> {
  await page.goto(origin)
  await page.evaluate("window.clicks = 0; addEventListener('pointerdown', () => window.clicks++, true)")
  await page.locator('nav a[href="/sites"]').first().click()
  await page.locator('main a[href="/sites/shop.test"]').first().click()
  await page.getByTestId('site-edit').click()
  await edit()
  await page.locator('[data-testid=site-apply]:enabled').waitFor()
  await screenshot(page, `real-site-${name}`)
  await page.getByTestId('site-apply').click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  return page.evaluate<number>('window.clicks')
}

const withBrowser = skipIf(test.serial, whyNoBrowser())

withBrowser('a sticky site switches to green and back in few clicks, and no request or session is lost', async (t) => {
  t.timeout(400_000)
  const slow = Promise.withResolvers<void>()
  const [blue, green] = [await startServers(t, 'blue', slow.promise), await startServers(t, 'green', slow.promise)]
  const [port, closedPort] = [await freePort(), await freePort()]
  const cluster = new LoopbackCluster('127.29.98.70', ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const site = async (...words: string[]): Promise<string> => {
    const { code, output } = await cluster.haechi('node1', 'site', ...words, '--yes')
    t.is(code, 0, output)
    return output
  }
  await site('publish', 'shop.test', '--to', ...blue, '--no-tls', '--address', address, '--http-port', String(port))
  await site('sticky', 'shop.test')
  t.is((await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })).status, 200)
  const origin = `http://${cluster.apiAddress('node1')}`
  const { page, errors } = await openConsole(t, `${origin}/sites`)

  const faults: string[] = []
  const sessions: { readonly click: () => Promise<string>; readonly server: string }[] = []
  const arrive = async (colour: string): Promise<void> => {
    await until(`new visitors reach ${colour}`, async () => (await newVisitor(port)()).startsWith(colour))
    for (const click of [newVisitor(port), newVisitor(port)]) sessions.push({ click, server: await click() })
  }
  const clickAll = async (): Promise<void> => {
    const first = await newVisitor(port)()
    if (!/^(blue|green)\d$/.test(first)) faults.push(`a new visitor got ${first}`)
    for (const { click, server } of sessions) {
      const now = await click()
      if (now !== server) faults.push(`a visitor of ${server} got ${now}`)
    }
  }
  const stop = new AbortController()
  t.teardown(() => stop.abort())
  await arrive('blue')
  const load = (async (): Promise<void> => {
    for (; !stop.signal.aborted; await sleep(50)) await clickAll()
  })()

  const there = await clicksOf(page, origin, 'switch', async () => {
    await page.getByTestId('site-servers').click()
    await page.getByTestId('site-servers').fill(`127.0.0.1:${closedPort}`)
    await page.getByTestId('site-force').waitFor()
    t.true(await page.getByTestId('site-apply').isDisabled())
    await screenshot(page, 'real-site-switch-refused')
    await page.getByTestId('site-servers').fill(green.join(' '))
  })
  await arrive('green')
  await screenshot(page, 'real-site-switched')
  const back = await clicksOf(page, origin, 'switch-back', () => page.getByTestId('site-move-back').click())
  await arrive('blue')
  stop.abort()
  await load
  await clickAll()
  t.log(`${there} clicks for the switch, and ${back} to go back`)
  t.true(Math.max(there, back) <= maxClicks)

  await page.getByTestId('site-canary').click()
  t.is(await page.getByTestId('canary-servers').inputValue(), '')
  await screenshot(page, 'real-site-canary')

  // Without a drain, the old servers leave at once, and still finish their requests.
  const running = newVisitor(port)('/slow')
  const output = await site('edit', 'shop.test', '--to', ...green)
  t.true(output.includes(`To go back: haechi site edit shop.test --to ${blue.join(' ')}`), output)
  await arrive('green')
  slow.resolve()
  t.regex(await running, /^blue/)
  t.deepEqual([faults, errors], [[], []])
})
