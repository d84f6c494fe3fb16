/** The console in a browser: the SPIFFE ids of a pool's members. */
import { opened, screenshot, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const [language, nameCheck] of [
  ['en', 'Check the name'],
  ['ko', '이름 확인'],
] as const) {
  withBrowser(`${language}: SPIFFE ids replace the name check, and ask for an authority`, async (t) => {
    await opened({ scene: 'busy', language }, async ({ page, errors }) => {
      await page.goto('/pools/static')
      const panel = page.getByTestId('pool-tls')
      await panel.getByRole('button').first().click()
      await panel.getByRole('switch').first().press('Space')
      await panel.getByText(nameCheck, { exact: true }).waitFor()
      await panel.getByPlaceholder('spiffe://example.org/web').fill('spiffe://example.org/ns/shop/*')
      await page.keyboard.press('Enter')
      await panel.getByText(nameCheck, { exact: true }).waitFor({ state: 'detached' })
      await panel.getByText(/verify.+authority/).waitFor()
      await screenshot(page, `spiffe-members-${language}`)
      t.deepEqual(errors, [])
    })
  })
}
