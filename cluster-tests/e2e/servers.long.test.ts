/** A server in three pools of a real cluster is drained in the console and with the CLI; routes and listeners are disabled. */
import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, newPage, password, screenshot, signIn, whyNoBrowser } from './browser.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const [first, second, vip] = ['127.13.165.11', '127.13.165.12', '127.13.165.100']
const url = `http://${vip}:18165`
const cluster = new LoopbackCluster('127.13.165.1')
const held: ServerResponse[] = []
const machines = [first, second].map((address) =>
  createServer((request, response) => {
    if (request.url === '/hold' && address === first) held.push(response)
    else response.end(address)
  }).listen(18166, address),
)
const listening = Promise.all(machines.map((machine) => once(machine, 'listening')))

const config = async (): Promise<ConfigView> => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
const haechi = (line: string) => cluster.haechi('node2', ...line.split(' '))

async function applied(): Promise<void> {
  const { revision } = await config()
  await cluster.until(
    'node1',
    `revision ${revision}`,
    ({ nodes, vips }) =>
      vips[0]?.holder !== '' &&
      nodes.every(({ role, report }) => role !== 'node' || (report?.revisionInForce ?? 0) >= revision),
  )
}

async function respondingMachines(): Promise<string[]> {
  await applied()
  const paths = ['/', '/api', '/images'].flatMap((path) => Array<string>(6).fill(path))
  const responses = await Promise.all(paths.map((path) => fetchOnce(url + path)))
  return [...new Set(responses.map(({ body }) => body))].sort()
}

test.before(async (t) => {
  t.timeout(180_000)
  await listening
  await cluster.create()
  const pool = (name: string, ...addresses: string[]) => ({
    name,
    healthCheck: { type: 'none' },
    members: addresses.map((address, at) => ({ name: `server-${at + 1}`, address, port: 18166 })),
  })
  const routes = [
    { name: 'admin', description: '관리자 차단', paths: ['/admin'], respond: { status: 403 } },
    ...['api', 'images'].map((name) => ({ name, paths: [`/${name}`], pool: name })),
  ]
  const document = {
    vips: [{ name: 'main', address: vip }],
    pools: [
      pool('web', first, second),
      pool('api', second, first),
      pool('images', first, second),
      pool('spare', '::1'),
    ],
    listeners: [{ name: 'web', description: 'Storefront', vip: 'main', port: 18165, pool: 'web', routes }],
  }
  const response = await cluster.api('node1', 'PUT', '/config', document, {
    'if-match': `"${(await config()).revision}"`,
  })
  t.is(response.status, 200, JSON.stringify(response.body))
  await applied()
})

test.after.always(async () => {
  for (const machine of machines) machine.close().closeAllConnections()
  await cluster.destroy()
})

const withBrowser = skipIf(test.serial, whyNoBrowser())

withBrowser('three clicks from the Overview drain a server in three pools, in one revision', async (t) => {
  t.timeout(180_000)
  await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const page = await newPage(browser)
  await signIn(page, `http://${cluster.apiAddress('node1')}/`, 'admin')
  const before = await config()
  await page.getByRole('navigation').getByRole('link', { name: 'Servers' }).click()
  await page.getByTestId(`drain-${first}`).click()
  await page.getByText('Affected pools: 3').waitFor()
  await page.getByTestId('confirm').click()
  await page.getByText('Drained', { exact: true }).waitFor()
  t.is((await config()).revision, before.revision + 1)
  t.deepEqual(await respondingMachines(), [second])

  await page.getByTestId(`drain-${second}`).click()
  await page.getByTestId('effects').waitFor()
  t.is(await page.getByText('has no available member left').count(), 3)
  await screenshot(page, 'servers-last')
  await page.getByRole('button', { name: 'Cancel' }).click()
  await page.getByTestId(`enable-${first}`).click()
  await page.getByTestId('confirm').click()
  await page.getByTestId(`drain-${first}`).waitFor()
  t.deepEqual((await config()).document, before.document)
  t.deepEqual(await respondingMachines(), [first, second])
})

test.serial('drain --wait returns after the last request, and enable restores the document', async (t) => {
  t.timeout(180_000)
  const before = await config()
  const requests = Array.from({ length: 6 }, () => fetch(`${url}/hold`).then((response) => response.text()))
  await until('a held request', async () => held.length > 0)
  const late = await haechi(`server drain ${first} --timeout 2s`)
  t.is(late.code, 1)
  t.regex(late.output, /is not drained after 2s/)
  for (const response of held) response.end('finished')
  t.true((await Promise.all(requests)).includes('finished'))
  t.regex((await haechi(`server drain ${first} --wait`)).output, /no active connections.*Pools: web, api, images/)
  t.regex((await haechi('server list')).output, /165\.11 +drain +0\/3/)
  t.regex((await haechi('member enable web/server-1')).output, /warning: its server has the state drain/)
  t.is((await haechi(`server drain ${second}`)).code, 1)
  t.is((await haechi('server disable [0:0::0001]')).code, 0)
  const together = await Promise.all([first, '::1'].map((address) => haechi(`server enable ${address}`)))
  t.like(together, [{ code: 0 }, { code: 0 }])
  t.deepEqual((await config()).document, before.document)
})

test.serial('an unknown address, a port and an SRV name are refused', async (t) => {
  const headers = { 'if-match': `"${(await config()).revision}"` }
  for (const [address, code] of [
    ['127.13.165.13', 'not-found'],
    [`${first}:18166`, 'invalid-request'],
    ['_a._tcp.test', 'invalid-request'],
  ])
    t.like(await cluster.api('node1', 'PUT', `/servers/${address}`, { state: 'drain' }, headers), { body: { code } })
})

test.serial('disabling a guard is a hard effect, and a disabled listener closes without a fault', async (t) => {
  t.timeout(180_000)
  t.is((await fetchOnce(`${url}/admin`)).status, 403)
  t.regex((await haechi('listener disable web --route admin')).output, /nothing was changed.*route admin is disabled/s)
  await haechi('listener disable web --route admin --accept-effect all')
  await applied()
  t.is((await fetchOnce(`${url}/admin`)).status, 200)
  await haechi('listener disable web --accept-effect all')
  await applied()
  await t.throwsAsync(fetchOnce(url), { code: 'ECONNREFUSED' })
  t.like((await cluster.api('node1', 'GET', '/status')).body, {
    disabledListeners: ['web'],
    state: { traffic: { state: 'idle' } },
  })
  t.regex((await haechi('listener enable web')).output, /nothing was changed.*route admin/s)
  await haechi('listener enable web --accept-effect all')
  await applied()
  t.deepEqual(await respondingMachines(), [first, second])
})
