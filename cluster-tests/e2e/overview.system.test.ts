/**
 * The Overview on real nodes with real traffic: members that return 500, a dead member, and a failover.
 *
 * With HAECHI_PICTURES=1 the traffic runs long enough to fill the charts, and the Overview's pictures are written.
 */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import type { Page } from 'playwright-core'
import type { HistoryView } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, newPage, password, screenshot, signIn, whyNoBrowser } from './browser.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'
import { demand } from '../../testing/demands.ts'

demand('real-timing')

const vip = '127.13.27.100'
const url = `http://${vip}:18127`
const isPictured = process.env['HAECHI_PICTURES'] === '1'

/** Members that return 500 to every second request while `isFailing`. */
class Members {
  isFailing = false
  /** This member returns 500 to every request but its health check. */
  broken = ''
  readonly servers: Server[] = []
  #requests = 0

  async add(name: string): Promise<{ name: string; address: string; port: number }> {
    const server = createServer((request, response) => {
      if (this.isFailing && request.url === '/' && this.#requests++ % 2 === 0) response.statusCode = 500
      if (this.broken === name && request.url === '/') response.statusCode = 500
      response.end(name)
    })
    this.servers.push(server.listen(0, '127.0.0.1'))
    await once(server, 'listening')
    return { name, address: '127.0.0.1', port: (server.address() as AddressInfo).port }
  }

  stop(servers: readonly Server[] = this.servers): void {
    for (const server of servers) server.close().closeAllConnections()
  }
}

/** Sends about 50 requests per second, a fifth of them to `/api`, until the returned function is called. */
function startTraffic(): () => void {
  let sent = 0
  const timer = setInterval(
    () => void fetchOnce(sent++ % 5 === 0 ? `${url}/api` : `${url}/`).catch(() => undefined),
    20,
  )
  return () => clearInterval(timer)
}

async function configure(cluster: LoopbackCluster, members: Members): Promise<void> {
  const healthCheck = { type: 'http', path: '/health', interval: '1s', timeout: '1s', fall: 2 }
  const pool = async (name: string, count: number) => ({
    name,
    healthCheck,
    members: await Promise.all(Array.from({ length: count }, (_, at) => members.add(`${name}-${at + 1}`))),
  })
  const routes = [{ name: 'api', paths: ['/api'], pool: 'api' }]
  const document = {
    haechi: 1,
    vips: [{ name: 'main', address: vip, prefixLength: 32, interface: 'lo' }],
    pools: [await pool('shop', 3), await pool('api', 2)],
    listeners: [{ name: 'web', vip: 'main', port: Number(new URL(url).port), pool: 'shop', routes }],
  }
  const file = join(cluster.directory, 'config.json')
  writeFileSync(file, JSON.stringify(document))
  const { code, output } = await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes')
  if (code !== 0) throw new Error(output)
}

function shows(page: Page, traffic: string, redundancy: string): Promise<void> {
  return page.locator(`[data-testid=cluster-state][data-traffic=${traffic}][data-redundancy=${redundancy}]`).waitFor()
}

const withBrowser = skipIf(test.serial, whyNoBrowser())

withBrowser(
  'the Overview names a failing pool within 5 s, an alarm follows, and a failover is no outage',
  async (t) => {
    t.timeout(600_000)
    const cluster = new LoopbackCluster('127.13.27.1')
    const members = new Members()
    t.teardown(() => cluster.destroy())
    t.teardown(() => members.stop())
    const browser = await launchBrowser()
    t.teardown(() => browser.close())
    await cluster.create()
    await configure(cluster, members)
    t.is((await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })).status, 200)
    const { vips } = await cluster.until('node1', 'it serves', ({ state }) => state?.traffic.state === 'served')
    const [holder, standby] = vips[0]!.holder === 'node1' ? ['node1', 'node2'] : ['node2', 'node1']
    t.teardown(startTraffic())
    const page = await newPage(browser)
    await signIn(page, `http://${cluster.apiAddress(standby)}/`, 'admin')
    await shows(page, 'served', 'redundant')
    const row = (pool: string) => page.getByTestId('pools').locator(`[data-row=${pool}]`)
    const errorRate = async (pool: string) => parseFloat(await row(pool).getByTestId('error-rate').innerText())
    t.is(await errorRate('shop'), 0)
    if (isPictured) await takePicture(page, 'overview-healthy', 62_000)

    members.isFailing = true
    const failingMs = performance.now()
    const notice = page.getByTestId('attention').getByText(/^Pool shop has a high error rate: \d+/)
    await until('the Overview names the pool', () => notice.isVisible())
    const noticedMs = Math.round(performance.now() - failingMs)
    t.log(`the Overview named the pool after ${noticedMs} ms`)
    t.true(noticedMs <= 5000, `${noticedMs} ms`)
    await shows(page, 'impaired', 'redundant')
    await until('the error rate approaches 50 %', async () => Math.abs((await errorRate('shop')) - 50) < 10)
    t.is(await errorRate('api'), 0)
    await screenshot(page, 'real-overview-errors')
    const failing = (await cluster.haechi(standby, 'status')).output
    t.regex(failing, /^Traffic partly failing \(pool shop returns errors\)\nRedundancy intact$/m)
    t.regex(failing, /^pool shop +3 of 3 .* [3-5]\d\.\d % /m)
    const overviewUrl = page.url()
    await page.goto(new URL('/alarms', overviewUrl).href)
    await page.getByText('Pool shop has a high error rate.').first().waitFor({ timeout: 60_000 })
    await screenshot(page, 'real-alarm-errors')

    members.isFailing = false
    members.broken = 'shop-2'
    const namesCulprit = async (testId: string) => {
      await page
        .getByTestId(testId)
        .getByText('shop-2 returns 500 to all requests')
        .first()
        .waitFor({ timeout: 60_000 })
      await page.getByTestId(testId).getByRole('button', { name: 'Drain shop-2' }).waitFor()
      await screenshot(page, `real-culprit-${testId}`)
    }
    await namesCulprit('alarm-list')
    const desktop = page.viewportSize()!
    await page.setViewportSize({ width: 375, height: 900 })
    await page.goto(new URL('/pools/shop', overviewUrl).href)
    await namesCulprit('failing-members')
    for (const part of [
      page.getByTestId('member-editor').getByText('Failing').first(),
      page.getByTestId('actions-shop-2'),
    ]) {
      const { x, width } = (await part.boundingBox())!
      t.true(x + width <= 375, 'a phone shows the status and the actions of a member')
    }
    await page.setViewportSize(desktop)
    await page.goto(overviewUrl)
    await namesCulprit('attention')

    members.broken = ''
    await page.getByTestId('attention').getByText('shop-2 returns 500').first().waitFor({ state: 'detached' })
    members.stop(members.servers.slice(0, 1))
    await page.getByTestId('chart-events').getByText('Member shop/shop-1: Down').waitFor()
    await shows(page, 'served', 'redundant')
    if (isPictured) await sleep(8000)

    await cluster.kill(holder)
    await page.getByTestId('chart-events').getByText(`VIP main moved from ${holder} to ${standby}`).waitFor()
    await shows(page, 'served', 'lost')
    t.regex(await page.getByTestId('header-states').innerText(), /^Traffic\s+Served\s+Redundancy\s+Lost$/)
    t.is(await page.getByTestId('attention').locator('.h-status-bad').count(), 0)
    t.is((await fetchOnce(url)).status, 200)
    const failedOver = await cluster.haechi(standby, 'status')
    t.is(failedOver.code, 0)
    t.regex(failedOver.output, new RegExp(`^Traffic served\\nRedundancy lost \\(${holder} is unreachable`, 'm'))

    const history = (await cluster.api(standby, 'GET', '/history?series=cluster&range=5m')).body as HistoryView
    t.like(history.events!.at(-1), { kind: 'failover', object: 'main', from: holder, to: standby })
    t.true(history.values['serverErrorsPerSecond']!.some((errors) => errors !== null && errors > 5))
    if (isPictured) await takePicture(page, 'overview', 10_000)
  },
)

async function takePicture(page: Page, name: string, afterMs: number): Promise<void> {
  const [overviewUrl, viewport] = [page.url(), page.viewportSize()!]
  await sleep(afterMs)
  await page.setViewportSize({ width: 1280, height: 1012 })
  await page.goto(`${overviewUrl}?range=60s`)
  await page.getByTestId('pools').waitFor()
  await sleep(2000)
  for (const notice of await page.getByRole('button', { expanded: true }).all()) await notice.click()
  await page.mouse.move(0, 0)
  await page.screenshot({ path: join(import.meta.dirname, `../../docs/pictures/${name}.png`) })
  await page.setViewportSize(viewport)
  await page.goto(overviewUrl)
}
