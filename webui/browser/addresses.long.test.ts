/** The console in a browser: the client address, the connection rate and a member on a Unix socket. */
import { opened, screenshot, withBrowser } from '../fixture/browser.ts'
import { newListener, newPool } from '../src/draft/model/operations.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const language of ['en', 'ko'] as const) {
  withBrowser(`${language}: the address settings are edited, and a Unix socket clears the port`, async (t) => {
    await opened({ scene: 'busy', language }, async ({ page, fixture, errors }) => {
      const members = [{ name: 'a', address: '10.20.0.31', port: 8873, weight: 1, state: 'enabled' as const }]
      const listener = { ...newListener('origin'), vip: 'internal', port: 8873, pool: 'origin' }
      fixture.otherApplies(
        (old) => ({
          ...old,
          pools: [...old.pools, { ...newPool('origin'), members }],
          listeners: [...old.listeners, listener],
        }),
        'origin',
      )
      await page.goto('/pools/origin')
      await page.getByPlaceholder('10.0.0.10', { exact: true }).first().fill('unix:/run/app.sock')
      await page.locator('input[value="8873"]').waitFor({ state: 'detached' })
      await page.locator('input[value="unix:/run/app.sock"]').waitFor()

      await page.goto('/listeners/origin')
      for (const id of ['listener-access', 'listener-client-address']) {
        await page.getByTestId(id).getByRole('button').first().click()
        await page.getByTestId(id).getByRole('switch').last().press('Space')
      }
      await page.getByTestId('listener-access').locator('input[value="20"]').waitFor()
      await page.locator('input[value="X-Forwarded-For"]').waitFor()
      await page.getByTestId('listener-client-address').getByRole('switch').last().press('Space')
      await screenshot(page, `client-address-${language}`)
      t.deepEqual(errors, [])
    })
  })
}
