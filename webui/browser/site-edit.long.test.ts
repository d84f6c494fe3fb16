/** The console in a browser: the dialogs that change a site, among thousands of sites and on a phone. */
import { demand } from '../../testing/demands.ts'
import { opened, screenshot, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { addManySites } from '../fixture/many.ts'
import { expandedOf } from '../../node/config/testing/revisions.ts'

demand('whole-core')

for (const { name, size, ...options } of [
  { name: 'large', size: 3980, language: 'en', width: 1440 },
  { name: 'phone', size: 4, language: 'ko', width: 390 },
] as const) {
  withBrowser(`${name}: a site gets a rule, a canary and maintenance, and is removed without its pool`, async (t) => {
    await opened(options, async ({ page, fixture }) => {
      await addManySites(fixture, size)
      const routes = () =>
        expandedOf(fixture.current.document).listeners[0]!.routes.filter(({ hosts }) =>
          hosts.includes('site-1.example.test'),
        )
      const apply = async (dialog: string): Promise<void> => {
        await page.locator('[data-testid=site-apply]:enabled').waitFor()
        await screenshot(page, `site-${dialog}-${name}`)
        if (name === 'phone') t.deepEqual(await seriousFaults(page), [])
        await page.getByTestId('site-apply').click()
        await page.getByRole('dialog').waitFor({ state: 'detached' })
      }
      await page.goto('/sites/site-1.example.test')
      await page.getByTestId('site-adopt').click()
      await apply('adopt')
      await page.getByTestId('site-add-path').click()
      await page.getByTestId('path-path').fill('/api/*')
      await page.getByTestId('path-kind').selectOption('servers')
      await page.getByTestId('path-target').fill('192.0.2.31:8080')
      await page.getByTestId('path-prefix').fill('/')
      await page.getByTestId('site-preview').getByText('/api/page').waitFor()
      await apply('edit')
      t.like(routes(), [
        { paths: ['/api'], pool: 'site-1-example-test-api', rewrite: { prefix: '/' } },
        { pool: 'pool-1' },
      ])

      await page.getByTestId('site-canary').click()
      await page.getByTestId('canary-pool').click()
      await page.getByRole('option', { name: 'pool-2', exact: true }).click()
      await page.getByTestId('canary-5').click()
      await apply('canary')
      t.like(routes()[1]!.pools, [{ weight: 95 }, { pool: 'pool-2', weight: 5 }])
      t.like(await (await page.request.get('/api/v1/config/watches')).json(), [{ state: 'watching' }])

      await page.getByTestId('site-shares').getByTestId('site-canary').click()
      await page.getByTestId('canary-0').click()
      await page.getByTestId('canary-finish').check()
      await apply('finish')
      t.like(routes()[1], { pool: 'pool-1', pools: undefined })

      await page.getByTestId('site-maintenance').click()
      await page.getByTestId('site-allow').fill('203.0.113.0/24')
      await apply('maintenance')
      await page.getByTestId('site-in-maintenance').getByText('203.0.113.0/24').waitFor()
      t.true(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth))
      await wholePage(page, `site-page-${name}`)

      await page.getByTestId('site-remove').click()
      await page.getByRole('checkbox', { name: /pool-1/ }).uncheck()
      await apply('remove')
      const pools = new Set(expandedOf(fixture.current.document).pools.map((pool) => pool.name))
      t.deepEqual([routes(), pools.has('pool-1'), pools.has('site-1-example-test-api')], [[], true, false])
    })
  })
}
