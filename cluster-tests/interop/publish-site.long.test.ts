/** Publishing, changing and removing sites on a real node with a VIP: the console in Chromium, the CLI, Pebble and Knot. */
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type RequestListener, type Server } from 'node:http'
import { createServer as createTlsServer, get } from 'node:https'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import type { ExecutionContext } from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import type { Listener } from '../../node/config/schema/document.ts'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { freePort } from '../../testing/ports.ts'
import { launchBrowser, newPage, password, screenshot, signIn } from '../e2e/browser.ts'
import { LoopbackCluster } from '../e2e/loopback-cluster.ts'
import { waitFor } from '../lab/wait.ts'
import { startKnot } from './knot.ts'
import { startPebble } from './pebble.ts'
import { testWith } from './programs.ts'

const isRoot = process.getuid?.() === 0

const application: RequestListener = ({ url, headers: { host = '' } }, response) => {
  response.statusCode = host.startsWith('broken.') && url === '/' ? 500 : 200
  response.end(`this is ${host.split('.')[0]}`)
}

async function listen(t: ExecutionContext, server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening')
  t.teardown(() => server.close().closeAllConnections())
  return (server.address() as AddressInfo).port
}

/** A cluster that has only a VIP, Knot as its resolver, and the CA of Pebble's directory. */
async function start(t: ExecutionContext, network: string, ports: { httpPort?: number; tlsPort?: number }) {
  const vip = `${network}.100`
  const knot = await startKnot(t, { zones: { 'example.test': [`* A ${vip}`, 'app A 127.0.0.1'] } })
  const pebble = await startPebble(t, { dns: knot, blockedHosts: ['blocked.example.test'], ...ports })
  const cluster = new LoopbackCluster(`${network}.1`, ['node1'])
  t.teardown(() => cluster.destroy())
  await cluster.create()
  const put = (path: string, body: object, headers = {}) =>
    waitFor(
      `PUT ${path}`,
      async () => {
        const response = await cluster.api('node1', 'PUT', path, body, headers)
        return response.status < 300 || JSON.stringify(response.body)
      },
      { timeoutMs: 60_000, everyMs: 200 },
    )
  const config = async () => (await cluster.api('node1', 'GET', '/config')).body as ConfigView
  const change = async (path: string, body: object) => put(path, body, { 'if-match': `"${(await config()).revision}"` })
  await put('/users/kim', { role: 'administrator', password, mustChangePassword: false })
  await put('/certificates/pebble', { kind: 'authority', certificates: pebble.authorityPem })
  await change('/config', {
    vips: [{ name: 'main', address: vip, interface: 'lo' }],
    dns: { resolvers: [{ address: knot.address, port: knot.port }] },
  })
  const visit = async (host: string, path = '/', localAddress?: string): Promise<string> => {
    const request = get({
      host: vip,
      port: pebble.tlsPort,
      path,
      headers: { host },
      ca: pebble.rootPem,
      agent: false,
      localAddress,
    })
    const [response] = (await once(request, 'response')) as [IncomingMessage]
    return `${response.statusCode} ${await text(response)}`
  }
  const server = `app.example.test:${await listen(t, createServer(application))}`
  return { cluster, pebble, server, put, config, change, visit }
}

testWith(
  'pebble',
  'knotd',
  'chromium',
)('an HTTPS site with an ACME certificate takes at most 8 clicks and one apply', async (t) => {
  const { cluster, pebble, server, config, change, visit } = await start(
    t,
    '127.28.44',
    isRoot ? { httpPort: 80, tlsPort: 443 } : {},
  )
  const before = await config()
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const page = await newPage(browser)
  // The default directory is a public CA, so only an account that names Pebble may reach the node.
  await page.route(
    ({ pathname }) => pathname === '/api/v1/sites',
    (route) => {
      const body = route.request().postData() ?? ''
      return body.includes('newAccount') && !body.includes(pebble.directoryUrl) ? route.abort() : route.continue()
    },
  )
  await signIn(page, `http://${cluster.apiAddress('node1')}/`, 'kim')
  await page.evaluate('window.clicks = 0; addEventListener("pointerdown", () => window.clicks++, true)')
  /** Types only where the focus is, so that a click into a field counts too. */
  const type = (field: string, value: string) => page.locator(`[data-testid=publish-${field}]:focus`).fill(value)
  const click = (name: string) => page.getByTestId(`publish-${name}`).click()
  const begin = async (host: string): Promise<void> => {
    await click('site')
    await type('hosts', host)
    await click('servers')
    await type('servers', `http://${server}/`)
  }
  const finish = async (name: string): Promise<void> => {
    await page.getByTestId('publish-steps').waitFor()
    await screenshot(page, `publish-${name}-form`, { fullPage: true })
    await click('submit')
    const result = page.getByTestId('site-test')
    await result.and(page.locator('[data-state=warning], [data-state=failed]')).waitFor({ timeout: 120_000 })
    t.regex(await result.innerText(), /must trust Pebble.*responded with status 200.*redirects to HTTPS/s, cluster.log)
    await screenshot(page, `publish-${name}-result`)
  }

  await begin('Shop.example.test')
  await click('other-ca')
  await type('directory', pebble.directoryUrl)
  await click('authority')
  await page.getByRole('option', { name: 'pebble' }).click()
  await click('terms')
  if (!isRoot) {
    await page.getByTestId('publish-httpsPort').fill(String(pebble.tlsPort))
    await page.getByTestId('publish-httpPort').fill(String(pebble.httpPort))
  }
  await finish('first')
  const clicks = await page.evaluate<number>('window.clicks')
  t.log(`${clicks} clicks`)
  t.true(clicks > 0 && clicks <= 8)
  t.is((await config()).revision, before.revision + 1)
  t.is(await visit('shop.example.test'), '200 this is shop')

  // The second site must pass the last route, and stay behind the one before it.
  const listener = (await cluster.api<Listener>('node1', 'GET', '/listeners/https')).body
  const guards = [
    { name: 'no-admin', paths: ['/admin'], respond: { status: 403, body: 'no admin' } },
    { name: 'rest', respond: { status: 403 } },
  ]
  await change('/listeners/https', { ...listener, routes: [...listener.routes, ...guards] })
  await begin('bücher.example.test')
  await page.getByTestId('site-bypass').click()
  await finish('second')
  t.is((await cluster.api<Listener[]>('node1', 'GET', '/listeners')).body.length, 2)
  t.is(await visit('xn--bcher-kva.example.test'), '200 this is xn--bcher-kva')
  t.is(await visit('xn--bcher-kva.example.test', '/admin'), '403 no admin')
  await page.getByRole('link', { name: 'Sites', exact: true }).first().click()
  await page.locator('[data-row="shop.example.test"]').getByText('1 of 1 up').waitFor()
  await screenshot(page, 'publish-list')
})

testWith('pebble', 'knotd')('haechi site publish reports what a visitor would get', async (t) => {
  const { cluster, pebble, server, put, config, visit } = await start(t, '127.28.45', {})
  const expect = async (code: number, output: RegExp, ...args: string[]): Promise<void> => {
    const result = await cluster.haechi('node1', 'site', ...args)
    t.regex(result.output, output)
    t.is(result.code, code, result.output)
  }
  const ports = ['--https-port', String(pebble.tlsPort), '--http-port', String(pebble.httpPort)]
  const publish = (name: string, to = server): string[] => ['publish', `${name}.example.test`, '--to', to, ...ports]
  const issuer = await makeCertificate('Own root', { ca: true })
  const own = await makeCertificate('own', {
    issuer,
    names: ['own', 'broken', 'dead'].map((name) => `${name}.example.test`),
  })
  const file = join(cluster.directory, 'own.pem')
  writeFileSync(file, own.pem + own.keyPem)

  const { revision } = await config()
  await expect(
    0,
    /Add pool own-example-test.*nothing was changed/s,
    ...publish('own'),
    '--cert-file',
    file,
    '--dry-run',
  )
  await expect(1, /not valid for other.example.test/, ...publish('other'), '--cert-file', file)
  await expect(1, /comment/, ...publish('own'), '--cert-file', file, '--comment', 'x'.repeat(501))
  t.is((await config()).revision, revision)
  t.is(((await cluster.api('node1', 'GET', '/certificates')).body as unknown[]).length, 1)

  const account = ['--agree-to-terms', '--acme-directory', pebble.directoryUrl, '--acme-authority', 'pebble']
  await expect(0, /status 200.*redirects to HTTPS/s, ...publish('shop'), '--acme', ...account)
  t.is(await visit('shop.example.test'), '200 this is shop')
  await expect(1, /could not be issued.*is published .* but did not pass/s, ...publish('blocked'), '--acme')

  const app = await makeCertificate('app', { issuer, names: ['app.example.test'] })
  const secure = `https://app.example.test:${await listen(t, createTlsServer({ cert: app.pem, key: app.keyPem }, application))}`
  await put('/certificates/root', { kind: 'authority', certificates: issuer.pem })
  await expect(
    0,
    /trust Own root.*status 200/s,
    ...publish('own', secure),
    '--cert-file',
    file,
    '--server-authority',
    'root',
  )
  const stored = ['--certificate', 'own-example-test']
  await expect(1, /failed .*responded with status 500/, ...publish('broken'), ...stored, '--health-path', '/health')
  await expect(1, /failed .*status 50.*refused/, ...publish('dead', `127.0.0.1:${await freePort()}`), ...stored)
  await expect(0, /"status": 200/, 'test', 'SHOP.example.test', '--json')
  await expect(0, /shop.example.test:\d+\/ +127.28.45.100 +https, http +shop-example-test/, 'list')
})

testWith(
  'pebble',
  'knotd',
  'chromium',
)('a name takes at most 6 clicks, maintenance 4 and removal 5', async (t) => {
  const { cluster, pebble, server, put, config, visit } = await start(t, '127.28.46', {})
  const [shop, www, tester] = ['shop.example.test', 'www.example.test', '127.28.46.7']
  const haechi = async (...args: string[]): Promise<string> => {
    const { code, output } = await cluster.haechi('node1', ...args)
    t.is(code, 0, output)
    return output
  }
  const gets = (expected: RegExp, ...request: Parameters<typeof visit>) =>
    waitFor(
      `${request.join(' ')} to get ${expected}`,
      async () => {
        const response = await visit(...request).catch(String)
        return expected.test(response) || response
      },
      { timeoutMs: 60_000, everyMs: 200 },
    )
  await put('/certificates/root', { kind: 'authority', certificates: pebble.rootPem })
  const before = await config()
  const ports = ['--https-port', String(pebble.tlsPort), '--http-port', String(pebble.httpPort)]
  const acme = ['--acme', '--agree-to-terms', '--acme-directory', pebble.directoryUrl, '--acme-authority', 'pebble']
  await haechi('site', 'publish', shop, '--to', server, ...ports, ...acme, '--monitor', '--monitor-authority', 'root')
  await haechi('site', 'rule', shop, '/admin', '--status', '403')

  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const page = await newPage(browser)
  await signIn(page, `http://${cluster.apiAddress('node1')}/`, 'kim')
  await page.evaluate('addEventListener("pointerdown", () => window.clicks++, true)')
  /** Types only where the focus is, so that a click into a field would count too. */
  const task = async (button: string, maxClicks: number, typed?: string): Promise<void> => {
    const { revision } = await config()
    await page.locator('nav a[href="/"]').click()
    await page.evaluate('window.clicks = 0')
    await page.locator('nav a[href="/sites"]').click()
    await page.getByTestId('site-list').getByRole('link', { name: shop, exact: true }).click()
    await page.getByTestId(button).click()
    if (typed !== undefined) await page.locator('input:focus').fill(typed)
    await page.locator('[data-testid=site-apply]:enabled').waitFor()
    await screenshot(page, `real-${button}`)
    await page.getByTestId('site-apply').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    const clicks = await page.evaluate<number>('window.clicks')
    t.log(`${button}: ${clicks} clicks`)
    t.true(clicks > 0 && clicks <= maxClicks)
    t.is((await config()).revision, revision + 1)
  }

  await task('site-edit', 6, `${shop} ${www}`)
  await gets(/^200 this is www/, www)
  t.is(await visit(www, '/ADMIN/users'), '403 ')

  await task('site-maintenance', 4, tester)
  await gets(/^503 .*maintenance/, www)
  t.is(await visit(shop, '/', tester), '200 this is shop')
  t.is(await visit(shop, '/admin', tester), '403 ')
  t.like((await cluster.api('node1', 'POST', '/monitors/shop-example-test/run')).body, { state: 'maintenance' })
  t.regex(await haechi('status'), /Traffic served.*Maintenance shop.example.test/s)
  await page.locator('nav a[href="/"]').click()
  await page.getByTestId('in-maintenance').getByText(shop).waitFor()
  await screenshot(page, 'real-overview-maintenance')
  await haechi('site', 'maintenance', www, 'off')
  await gets(/^200/, shop)

  // This server passes its health check, and fails all other requests.
  const failing = createServer(({ url }, response) => response.writeHead(url === '/' ? 200 : 500).end())
  await haechi('site', 'rule', shop, '/next', '--to', `127.0.0.1:${await listen(t, failing)}`)
  await gets(/^500/, www, '/next')
  await haechi('site', 'rule', shop, '/next', '--remove')
  const { revision } = await config()
  const members = [{ name: 'next', address: '127.0.0.1', port: (failing.address() as AddressInfo).port }]
  await put('/pools/next', { name: 'next', members }, { 'if-match': `"${revision}"` })
  const load = setInterval(() => void visit(shop, '/cart').catch(String), 50)
  const step = await cluster.haechi('node1', 'site', 'canary', shop, 'next', '50').finally(() => clearInterval(load))
  t.is(step.code, 5, step.output)
  await haechi('site', 'canary', shop, 'next', '0')
  await haechi('site', 'edit', shop, '--remove-host', www, '--accept-effect', 'all')
  t.regex(await haechi('site', 'show', shop), /next +0%.*\/admin +status 403/s)
  t.regex(
    await haechi('site', 'remove', shop, '--dry-run', '--accept-effect', 'all'),
    /\[x\] Remove monitor.*\[ \] Remove VIP main/s,
  )

  await task('site-remove', 5)
  // The next site can use the ACME account.
  const { document } = await config()
  t.deepEqual({ ...document, acme: undefined }, { ...before.document, acme: undefined })
  t.like(document.acme, { accounts: [{ name: 'main' }, undefined], certificates: [undefined] })
})
