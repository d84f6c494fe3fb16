/** The console in a browser: the client restrictions and TLS passthrough of a route. */
import { opened, screenshot, seriousFaults, settled, withBrowser } from '../fixture/browser.ts'
import { useShopCertificate } from '../fixture/certificates.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

withBrowser('a route gets client restrictions, and offers TLS passthrough', async (t) => {
  await opened({}, async ({ page, errors, fixture }) => {
    useShopCertificate(fixture)
    await page.goto('/listeners/web')
    await settled(page)
    await page.getByTestId('route-open').first().click()
    const route = page.getByTestId('route-details')
    const passthrough = route.getByRole('switch', { name: /TLS passthrough/ })
    await passthrough.press('Space')
    await route.getByRole('switch', { name: /TLS passthrough/, checked: true }).press('Space')
    const access = route.getByTestId('filter-access')
    for (const section of [route.getByTestId('route-filters'), access]) await section.locator('.h-fold').first().click()
    await access.getByTestId('filter-mode').click()
    await page.getByRole('option', { name: 'Own settings' }).click()
    const allowed = access.getByLabel('Allowed networks', { exact: true }).first()
    await allowed.fill('10.0.0.0/8')
    await allowed.press('Enter')
    await screenshot(route, 'route-access')
    t.deepEqual(await seriousFaults(page), [])
    await page.getByTestId('draft-review').click()
    await page.getByTestId('apply').click()
    await page.getByTestId('applied').waitFor()
    const { document } = await (await page.request.get('/api/v1/config')).json()
    t.like(document.listeners[0].routes[0], { access: { allowSources: ['10.0.0.0/8'] }, passthrough: undefined })
    t.deepEqual(errors, [])
  })
})
