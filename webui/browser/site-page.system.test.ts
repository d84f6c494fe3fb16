/** The console in a browser: the filter switches on the page of a site. */
import type { ConfigView } from '../../node/api/contract/types.ts'
import { opened, screenshot, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

withBrowser('switches edit the routes of a site, and a provider is created in place', async (t) => {
  await opened({ scene: 'edge' }, async ({ page, errors }) => {
    const config = async () => ((await (await page.request.get('/api/v1/config')).json()) as ConfigView).document
    const [before] = (await config()).listeners
    await page.goto('/sites/API.example.com')
    for (const title of ['Mean latency', 'Cache hit ratio'])
      await page.getByTestId('site-traffic').locator('.h-plots').getByText(title).first().waitFor()
    const toggle = (name: string) => page.getByTestId(`filter-${name}`).getByRole('switch').first().press('Space')
    await page.getByTestId('filter-cache').getByText('Inherited from listener web').waitFor()
    await toggle('cache')
    await page.getByText('Off here, on for listener web').waitFor()
    await page.getByTestId('filter-waf').getByRole('button', { name: 'Inherit' }).click()
    await page.getByText('WAF (Block)').waitFor()
    for (const name of ['rateLimit', 'auth']) await toggle(name)

    await page.getByTestId('new-provider').click()
    await page.getByTestId('object-name-done').click()
    await page.getByRole('dialog', { name: 'oidc (OpenID Connect)' }).getByRole('button', { name: 'Cancel' }).click()
    await page.getByTestId('new-provider').click()
    await page.getByTestId('provider-type').click()
    await page.getByRole('option', { name: 'Basic authentication' }).click()
    await page.getByTestId('object-name-done').click()
    await page.getByLabel('Users 1: User name').fill('tester')
    await page.getByLabel('Users 1: Password', { exact: true }).fill('a long enough password')
    await screenshot(page, 'site-provider')
    await page.getByTestId('provider-done').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    t.deepEqual(await seriousFaults(page), [])
    await wholePage(page, 'site-filters')

    await page.getByTestId('draft-review').click()
    await page.getByTestId('apply').click()
    await page.getByTestId('applied-close').click()
    const { listeners, authProviders } = await config()
    const [api, ...others] = listeners[0]!.routes
    t.like(api, {
      cache: { enabled: false },
      waf: undefined,
      auth: { provider: 'basic' },
      rateLimit: { requests: 100 },
    })
    t.deepEqual({ ...listeners[0], routes: others }, { ...before, routes: before!.routes.slice(1) })
    t.deepEqual([authProviders?.oidc, authProviders?.basic[0]?.users[0]?.name], [[], 'tester'])
    t.deepEqual(errors, [])
  })
})

withBrowser('switches copy the shared routes of a site, and leave the settings of those routes alone', async (t) => {
  await opened({ scene: 'edge' }, async ({ page, errors }) => {
    const get = async (path: string) => (await page.request.get(`/api/v1${path}`)).json()
    const { document, revision } = await get('/config')
    const [{ name: pool }] = document.pools
    const access = { allowSources: ['10.0.0.0/8'] }
    const routes = [
      { name: 'admin', paths: ['/admin'], pool, access },
      { name: 'blog', hosts: ['news.test'], paths: ['/blog'], pool },
    ]
    const listeners = [{ name: 'imported', address: '192.0.2.250', port: 8099, pool, routes }, ...document.listeners]
    const headers = { 'if-match': `"${revision}"`, 'x-csrf-token': (await get('/session')).csrfToken }
    const response = await page.request.put('/api/v1/config', { headers, data: { ...document, listeners } })
    t.is(response.status(), 200, await response.text())

    await page.goto('/sites/news.test')
    await page.getByText('keep their own access setting').waitFor()
    for (const name of ['access', 'access', 'rateLimit'])
      await page.getByTestId(`filter-${name}`).getByRole('switch').first().press('Space')
    await wholePage(page, 'site-shared-routes')
    for (const id of ['draft-review', 'apply', 'applied-close']) await page.getByTestId(id).click()
    const limited = { hosts: ['news.test'], rateLimit: { requests: 100 } }
    t.like((await get('/config')).document.listeners[0].routes, [
      { ...limited, paths: ['/admin'], access: { ...access, enabled: undefined } },
      { name: 'admin', access, rateLimit: undefined },
      { ...limited, name: 'blog' },
      { ...limited, name: 'news-test-default', access: undefined },
    ])
    t.deepEqual(errors, [])
  })
})
