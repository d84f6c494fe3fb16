/** A new user gives a path its own body limit and timeout in the console of a real node. Real requests judge it. */
import { once } from 'node:events'
import { createServer, type IncomingMessage, request } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { isDeepStrictEqual } from 'node:util'
import test, { type ExecutionContext } from 'ava'
import type { Locator } from 'playwright-core'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { demand } from '../../testing/demands.ts'
import { freePort } from '../../testing/ports.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { openConsole, password, screenshot, settled, whyNoBrowser } from './browser.ts'
import { until } from './dev-cluster.ts'
import { LoopbackCluster } from './loopback-cluster.ts'

demand('whole-core')

const address = '127.29.98.71'
const host = 'shop.test'
const slowMs = 3000
const maxClicks = 8

/** The outcome is the name of the server that responded, or else the status. */
type Visit = readonly [path: string, bodyKib: number, outcome: string | number]

/** A request for `?slow` takes longer than the pool's timeout. */
async function startServer(t: ExecutionContext, name: string): Promise<number> {
  const server = createServer((incoming, response) => {
    incoming
      .resume()
      .on('end', () => setTimeout(() => response.end(name), incoming.url!.endsWith('?slow') ? slowMs : 0))
  }).listen(0, '127.0.0.1')
  t.teardown(() => server.close().closeAllConnections())
  await once(server, 'listening')
  return (server.address() as AddressInfo).port
}

async function visit(port: number, [path, bodyKib]: Visit): Promise<Visit> {
  const sent = request({ host: address, port, path, method: 'POST', agent: false, headers: { host } })
  sent.on('error', () => undefined).end(Buffer.alloc(bodyKib * 1024))
  const [response] = (await once(sent, 'response')) as [IncomingMessage]
  const body = await text(response)
  return [path, bodyKib, response.statusCode === 200 ? body : response.statusCode!]
}

/** Waits for the node to apply the last change, and asserts the outcomes. */
async function judge(t: ExecutionContext, port: number, expected: readonly Visit[]): Promise<void> {
  const visitAll = () => Promise.all(expected.map((one) => visit(port, one)))
  await until('the change applies', async () => isDeepStrictEqual(await visitAll(), expected)).catch(() => undefined)
  t.deepEqual(await visitAll(), expected)
}

const withBrowser = skipIf(test.serial, whyNoBrowser())

withBrowser(
  `a path gets a higher body limit and timeout in at most ${maxClicks} clicks, as one revision`,
  async (t) => {
    t.timeout(400_000)
    const [shop, reports, port] = [await startServer(t, 'shop'), await startServer(t, 'reports'), await freePort()]
    const cluster = new LoopbackCluster('127.29.98.70', ['node1'])
    t.teardown(() => cluster.destroy())
    await cluster.create()
    t.is((await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })).status, 200)
    const config = async () => (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
    const empty = await config()
    const document = {
      ...empty.document,
      pools: [{ name: 'shop', serverIdleTimeout: '1s', members: [{ name: 'a', address: '127.0.0.1', port: shop }] }],
      listeners: [
        {
          name: 'web',
          address,
          port,
          maxRequestBodyBytes: 8192,
          routes: [{ name: 'shop', hosts: [host], pool: 'shop' }],
        },
      ],
      sites: [{ name: 'shop', hosts: [host], maxRequestBodyBytes: 4096 }],
    }
    const stored = await cluster.api('node1', 'PUT', '/config', document, { 'if-match': `"${empty.revision}"` })
    t.is(stored.status, 200, JSON.stringify(stored.body))
    const elsewhere: Visit[] = [
      ['/', 1, 'shop'],
      ['/', 6, 413],
      ['/uploads', 6, 413],
      ['/?slow', 0, 504],
    ]
    const plain: Visit[] = [...elsewhere, ['/upload/a', 6, 413], ['/upload/a?slow', 0, 504]]
    const raised = (server: string): Visit[] => [...elsewhere, ['/upload/a?slow', 16, server], ['/upload/a', 17, 413]]
    const before = await config()

    const { page, errors } = await openConsole(t, `http://${cluster.apiAddress('node1')}/`)
    await judge(t, port, plain)
    const dialog = page.getByRole('dialog')
    let clicks = 0
    const click = async (target: Locator, typed = ''): Promise<void> => {
      clicks++
      await target.click()
      await page.keyboard.type(typed)
    }
    const apply = async (picture: string): Promise<void> => {
      await page.locator('[data-testid=site-apply]:enabled').waitFor()
      await screenshot(page, picture)
      await click(page.getByTestId('site-apply'))
      await dialog.waitFor({ state: 'detached' })
    }
    await click(page.getByTestId('overview-sites').getByRole('link', { name: host }))
    await click(page.getByRole('button', { name: 'Add path' }))
    await dialog.getByText('The change is applied at once').waitFor()
    t.is(await dialog.locator('[aria-invalid=true], .h-status-bad').count(), 0)
    await click(dialog.getByLabel('Path', { exact: true }), '/upload')
    await click(dialog.getByLabel('Body limit'), '16 KB')
    await click(dialog.getByLabel('Response timeout'), '1m')
    await apply('real-path-editor')
    t.log(`${clicks} clicks from the Overview`)
    t.true(clicks <= maxClicks)
    t.is((await config()).revision, before.revision + 1)
    await judge(t, port, raised('shop'))

    const row = page.getByTestId('site-paths').locator('[data-row="/upload"]')
    await row.getByText('1m', { exact: true }).waitFor()
    await row.getByRole('button', { name: 'Edit' }).click()
    await dialog.getByLabel('Target').selectOption('Other servers')
    await dialog.getByLabel('Servers', { exact: true }).fill(`127.0.0.1:${reports}`)
    await apply('real-path-servers')
    await judge(t, port, raised('reports'))
    await settled(page)
    await screenshot(page, 'real-path-table', { fullPage: true })

    await row.getByRole('button', { name: 'Remove path' }).click()
    await apply('real-path-removal')
    await judge(t, port, plain)
    // The path's own servers made the site an entry. Nothing else remains of the path.
    t.deepEqual((await config()).document, {
      ...before.document,
      listeners: [{ ...before.document.listeners[0], routes: [] }],
      sites: [{ ...before.document.sites[0], listen: [{ listener: 'web' }], pool: 'shop', rewriteRedirects: false }],
    })
    t.deepEqual(errors, [])
  },
)
