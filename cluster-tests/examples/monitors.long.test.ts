/** The example's monitors on a one-node cluster: in the CLI, in the console, and after a restart. */
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import test from 'ava'
import type { MonitorView } from '../../node/features/monitors/api-schemas.ts'
import { createShop } from '../../node/features/monitors/testing/shop.ts'
import { freePort } from '../../testing/ports.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { newPage, openConsole, password, screenshot, signIn, whyNoBrowser } from '../e2e/browser.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { waitFor } from '../lab/wait.ts'

const cluster = new LoopbackCluster('127.47.4.1', ['node1'])
const shop = createShop()
const shopPort = (): string => String((shop.address() as AddressInfo).port)
const views = async (): Promise<MonitorView[]> => (await cluster.api('node1', 'GET', '/monitors')).body as MonitorView[]
const patience = { timeoutMs: 200_000, everyMs: 500 }

test.before(async (t) => {
  t.timeout(240_000)
  await once(shop.listen(0, '127.0.0.1'), 'listening')
  await cluster.create()
  await cluster.until('node1', 'it leads', ({ leader }) => leader === 'node1')
  const port = String(await freePort())
  const example = readFileSync(join(import.meta.dirname, '../../docs/examples', 'monitors.yaml'), 'utf8')
  const file = join(cluster.directory, 'document.yaml')
  writeFileSync(
    file,
    example.replaceAll(/8080|9001/g, (found) => (found === '8080' ? port : shopPort())),
  )
  const applied = await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes')
  t.is(applied.code, 0, applied.output)
  await waitFor('all pass', async () => (await views()).every(({ state }) => state === 'passed'), patience)
})
test.after.always(async () => {
  await cluster.destroy()
  shop.close().closeAllConnections()
})

test.serial('the CLI names the step that fails', async (t) => {
  t.timeout(120_000)
  await fetch(`http://127.0.0.1:${shopPort()}/break`)
  const { code, output } = await cluster.haechi('node1', 'monitor', 'run', 'login')
  t.is(code, 1)
  t.regex(output, /Step 2: the response does not contain/)
  t.regex(
    (await cluster.haechi('node1', 'monitor', 'list', '--site', 'SHOP.test')).output,
    /home +passed[^]*login +failed/,
  )
})

skipIf(test.serial, whyNoBrowser())('the page of a site shows, runs and adds monitors', async (t) => {
  t.timeout(300_000)
  await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })
  const url = `http://${cluster.apiAddress('node1')}`
  const { page, errors } = await openConsole(t, `${url}/sites/shop.test`)
  await page.getByTestId('run-login').click()
  await page.getByText('below the target of 99.9%').waitFor()
  await screenshot(page, 'monitors-site-en')
  await page.getByTestId('add-monitor').click()
  await page.getByRole('dialog').getByRole('button', { name: 'Add monitor' }).click()
  await page.getByLabel('Required text').fill('Welcome')
  await page.getByTestId('draft-review').click()
  await page.getByTestId('apply').and(page.locator(':enabled')).click()
  await page.getByTestId('applied').waitFor()
  t.like((await cluster.api('node1', 'POST', '/monitors/monitor/run')).body, { state: 'passed' })
  t.deepEqual(errors, [])
  await page.close()

  const korean = await newPage(page.context().browser()!, { language: 'ko', scheme: 'dark' })
  await signIn(korean, `${url}/monitors?name=login`, 'admin')
  await korean.getByText('2단계: 응답에').waitFor()
  await korean.getByLabel('가용성 목표').waitFor()
  await screenshot(korean, 'monitors-editor-ko', { fullPage: true })
})

test.serial('the totals survive a restart', async (t) => {
  t.timeout(300_000)
  const { upMs } = (await views())[1]!.availability
  t.true(upMs > 0)
  const appliedIndex = async (): Promise<number> =>
    (await cluster.until('node1', 'a report', ({ nodes }) => nodes[0]!.report !== null)).nodes[0]!.report!.appliedIndex
  await cluster.api('node1', 'POST', '/monitors/login/run')
  const before = await appliedIndex()
  await waitFor('the next write', async () => (await appliedIndex()) > before, patience)
  await cluster.kill('node1')
  await cluster.start('node1')
  await waitFor('the totals', async () => (await views().catch(() => []))[1]?.availability?.upMs === upMs, patience)
})
