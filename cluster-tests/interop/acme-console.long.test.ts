/** From an empty listener to valid HTTPS in a browser: the real console, a real node, Pebble and Knot. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage } from 'node:http'
import { get } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { launchBrowser, password, screenshot, signIn } from '../e2e/browser.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { waitFor } from '../lab/wait.ts'
import { startKnot } from './knot.ts'
import { startPebble } from './pebble.ts'
import { testWith } from './programs.ts'

const address = '127.28.9.1'
const host = 'shop.example.test'

testWith(
  'pebble',
  'knotd',
  'chromium',
)('a new listener gets its certificate through the console', async (t) => {
  const knot = await startKnot(t, { zones: { 'example.test': [`shop A ${address}`] } })
  const pebble = await startPebble(t, { dns: knot })
  const member = createServer((_, response) => response.end('from the member')).listen(0, '127.0.0.1')
  await once(member, 'listening')
  t.teardown(() => member.close().closeAllConnections())
  const cluster = new LoopbackCluster(address, ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const put = (path: string, body: object) =>
    waitFor(
      `PUT ${path}`,
      async () => {
        const response = await cluster.api('node1', 'PUT', path, body)
        return response.status < 300 || JSON.stringify(response.body)
      },
      { timeoutMs: 60_000, everyMs: 200 },
    )
  await put('/users/kim', { role: 'administrator', password, mustChangePassword: false })
  await put('/certificates/pebble', { kind: 'authority', certificates: pebble.authorityPem })
  const { port } = member.address() as AddressInfo
  const file = join(cluster.directory, 'config.json')
  const pools = [{ name: 'shop', members: [{ name: 'a', address: '127.0.0.1', port }] }]
  writeFileSync(file, JSON.stringify({ haechi: 1, pools }))
  t.like(await cluster.haechi('node1', 'config', 'apply', '-f', file, '--yes', '--accept-effect', 'all'), { code: 0 })

  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const page = await browser.newPage({ locale: 'en-GB', reducedMotion: 'reduce' })
  const choose = async (testId: string, name: string): Promise<void> => {
    await page.getByTestId(testId).click()
    await page.getByRole('option', { name, exact: true }).click()
  }
  // The default directory is a public CA, so only a document that names Pebble may reach the node.
  await page.route(
    ({ pathname }) => pathname === '/api/v1/config',
    (route) => (route.request().postData()?.includes(pebble.directoryUrl) === false ? route.abort() : route.continue()),
  )
  await signIn(page, `http://${cluster.apiAddress('node1')}/listeners`, 'kim')
  await page.getByTestId('new-listener').first().click()
  await page.getByTestId('object-name-done').click()
  await page.getByTestId('listener-address').fill(address)
  await choose('listener-protocol', 'HTTPS')
  await page.getByTestId('listener-port').fill(String(pebble.tlsPort))
  await choose('listener-pool', 'shop')
  await page.getByTestId('acme-get').click()
  await page.getByTestId('acme-get-hosts').fill(host)
  await page.getByTestId('acme-get-email').fill('ops@example.test')
  await page.getByTestId('acme-get-terms').check()
  await page.getByTestId('acme-get-submit').click()

  await page.getByRole('link', { name: 'Certificates', exact: true }).click()
  await page.getByTestId('acme-accounts-0-directory').fill(pebble.directoryUrl)
  await choose('acme-accounts-0-authority', 'pebble')
  await page.getByTestId('draft-review').click()
  await page.getByTestId('changes').waitFor()
  await page.getByTestId('apply').click()
  await page.getByTestId('applied-close').click()

  const state = page.getByTestId('acme-state-shop-example-test')
  await state.and(page.locator('[data-state=valid], [data-state=failed]')).waitFor({ timeout: 90_000 })
  t.is(await state.innerText(), 'Valid', cluster.log)
  await page.getByTestId('certificate-list').getByText(host).waitFor()
  await screenshot(page, 'acme-issued', { fullPage: true })
  const fetchPage = async (): Promise<string> => {
    const request = get({ host: address, port: pebble.tlsPort, servername: host, ca: pebble.rootPem, agent: false })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    return text(response)
  }
  await pebble.until('the listener serves verified HTTPS', async () => (await fetchPage()) === 'from the member')
  await pebble.until('one certificate is issued', () => pebble.issuedCount() === 1)

  await page.getByTestId('acme-renew-shop-example-test').click()
  await pebble.until('"Renew now" orders another', () => pebble.issuedCount() === 2)
  t.is(await fetchPage(), 'from the member')
})
