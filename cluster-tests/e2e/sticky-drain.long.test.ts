/** A server with sticky clients of every kind is drained on a real cluster, through a failover and a restart. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import test from 'ava'
import type { ClusterOverview, ConfigView } from '../../node/api/contract/types.ts'
import type { ServerView } from '../../node/features/servers/api-schemas.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, newPage, password, screenshot, signIn, whyNoBrowser } from './browser.ts'
import { fetchOnce, until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

const [first, second, vip] = ['127.13.166.11', '127.13.166.12', '127.13.166.100']
const cluster = new LoopbackCluster('127.13.166.1')
const machines = [first, second].map((address) =>
  createServer((request, response) => {
    if (request.headers.cookie === undefined) response.setHeader('set-cookie', `SID=${address}`)
    response.end(address)
  }).listen(18266, address),
)
const listening = Promise.all(machines.map((machine) => once(machine, 'listening')))

const kinds = [
  { type: 'cookie' },
  { type: 'prefix-cookie', cookieName: 'SID' },
  { type: 'app-cookie', cookieName: 'SID' },
  { type: 'header', header: 'x-user' },
  { type: 'source' },
  { type: 'source' },
  undefined,
]
const [tcp, plain] = [5, 6]
const jars = kinds.map(() => new Map<string, string>())

/** One request of each pool's user. Returns the machines that have responded. */
const visit = (): Promise<string[]> =>
  Promise.all(
    jars.map(async (jar, at) => {
      const headers = { 'x-user': 'one', ...(jar.size > 0 && { cookie: [...jar.values()].join('; ') }) }
      const response = await fetchOnce(`http://${vip}:${18270 + at}/`, { headers }).catch(() => undefined)
      for (const line of [response?.headers['set-cookie'] ?? []].flat())
        jar.set(line.split('=')[0]!, line.split(';')[0]!)
      return response?.body ?? ''
    }),
  )
const served = (): Promise<void> =>
  until('all pools to respond', async () => (await visit()).every((body) => body.startsWith('127.')))
const staying = kinds.map((_, at) => (at === plain ? second : first))
const moved = kinds.map(() => second)

const config = async (): Promise<ConfigView> => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
const haechi = (line: string, id = 'node2') => cluster.haechi(id, ...line.split(' '))
const server = async (id: string) => (await cluster.api<ServerView>(id, 'GET', `/servers/${first}`)).body
const everywhere = (health: string) => (status: ClusterOverview) =>
  status.nodes.every(({ role, report }) => role !== 'node' || report?.revisionInForce === status.revision) &&
  status.pools.every(({ members }) => members[0]?.health === health)
let isVisiting = true

test.before(async (t) => {
  t.timeout(180_000)
  await listening
  await cluster.create()
  const document = {
    failover: { timing: 'wan' },
    vips: [{ name: 'main', address: vip }],
    servers: [{ address: second, state: 'drain' }],
    pools: kinds.map((persistence, at) => ({
      name: `p${at}`,
      persistence,
      healthCheck: { type: 'none' },
      members: [first, second].map((address, index) => ({
        name: `server-${index + 1}`,
        address,
        port: 18266,
        ...(persistence?.type === 'prefix-cookie' && { cookiePrefix: `s${index}` }),
      })),
    })),
    listeners: kinds.map((_, at) => ({
      name: `l${at}`,
      vip: 'main',
      port: 18270 + at,
      protocol: at === tcp ? 'tcp' : 'http',
      pool: `p${at}`,
    })),
  }
  const response = await cluster.api('node1', 'PUT', '/config', document, {
    'if-match': `"${(await config()).revision}"`,
  })
  t.is(response.status, 200, JSON.stringify(response.body))
  await served()
  t.is((await haechi(`server enable ${second}`)).code, 0)
  void (async () => {
    while (isVisiting) await Promise.all([visit(), sleep(200)])
  })()
})

test.after.always(async () => {
  isVisiting = false
  for (const machine of machines) machine.close().closeAllConnections()
  await cluster.destroy()
})

test.serial('drain --wait succeeds for a busy member without persistence, and fails with sticky clients', async (t) => {
  t.timeout(180_000)
  const startMs = performance.now()
  t.is((await haechi(`member drain p${plain}/server-1 --timeout 20s`)).code, 0)
  t.log(`without persistence: ${Math.round(performance.now() - startMs)} ms`)
  for (const id of ['node1', 'node2']) {
    const { code, output } = await haechi(`server drain ${first} --timeout 5s`, id)
    t.is(code, 1)
    t.regex(output, /sticky clients: at least 1, drained at/)
  }
  const { drained, members } = await server('node1')
  t.false(drained)
  t.deepEqual(
    members.map(({ sticky }) => sticky?.clients),
    kinds.map((_, at) => (at === plain ? undefined : 1)),
  )
  t.deepEqual(await visit(), staying)
})

skipIf(test.serial, whyNoBrowser())('the console shows the clients that remain, and sets a deadline', async (t) => {
  t.timeout(180_000)
  await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const page = await newPage(browser)
  await signIn(page, `http://${cluster.apiAddress('node1')}/`, 'admin')
  await page.getByRole('navigation').getByRole('link', { name: 'Servers' }).click()
  await page.getByText('At least 1 sticky client remains.').waitFor()
  t.is(await page.getByText('Drained', { exact: true }).count(), 0)
  await page.getByTestId(`deadline-${first}`).click()
  await page.getByTestId('drain-deadline').selectOption({ label: 'In 1 h' })
  await screenshot(page, 'drain-deadline')
  await page.getByTestId('confirm').click()
  await page.getByText(/^Deadline: /).waitFor()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await screenshot(page, 'drain-sticky-clients')
  const leftMs = Date.parse((await server('node1')).disableAt!) - Date.now()
  t.true(leftMs > 50 * 60_000 && leftMs <= 60 * 60_000, String(leftMs))

  t.is((await haechi('member drain p0/server-1')).code, 0)
  await page.goto(`http://${cluster.apiAddress('node1')}/pools/p0`)
  await page.getByTestId('deadline-server-1').click()
  await page.getByTestId('drain-deadline').selectOption({ label: 'In 4 h' })
  await page.getByTestId('confirm').click()
  await page.getByText(/^Deadline: /).waitFor()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  await screenshot(page, 'drain-member')
})

test.serial('the clients stay through a failover, move at the deadline, and stay away after a restart', async (t) => {
  t.timeout(300_000)
  t.regex((await haechi(`server drain ${first} --deadline 40s`)).output, /Deadline for sticky clients: /)
  const { disableAt } = await server('node2')
  const holder = (await cluster.until('node1', 'a holder', ({ vips }) => vips[0]?.holder !== '')).vips[0]!.holder
  const other = holder === 'node1' ? 'node2' : 'node1'
  await cluster.kill(holder)
  await cluster.until(other, 'the failover', ({ vips }) => vips[0]?.holder === other)
  await served()
  t.deepEqual(await visit(), staying)
  t.false((await server(other)).drained)
  cluster.launch(holder)
  t.is((await haechi(`server drain ${first} --timeout 90s`, other)).code, 0)
  t.true(Date.now() >= Date.parse(disableAt!))
  t.deepEqual(await visit(), moved)
  t.like(await server(other), { state: 'drain', disableAt, drained: true })

  await cluster.until(holder, 'the restarted node', everywhere('disabled'))
  await cluster.kill(other)
  await cluster.until(holder, 'the second failover', ({ vips }) => vips[0]?.holder === holder)
  await cluster.until(holder, 'the members', ({ pools }) =>
    pools.every(({ members }) => members[0]?.health === 'disabled'),
  )
  cluster.launch(other)
  t.is((await haechi(`server enable ${first}`, holder)).code, 0)
  for (const at of [0, plain]) t.is((await haechi(`member enable p${at}/server-1`, holder)).code, 0)
  await cluster.until(holder, 'the server in service', everywhere('up'))
  t.notRegex(JSON.stringify(await config()), /disableAt/)
})
