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
