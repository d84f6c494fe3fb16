/** The console in a browser: writing, testing and applying a script. */
import { opened, wholePage, seriousFaults, signIn, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const [language, scheme] of [
  ['en', 'light'],
  ['ko', 'dark'],
] as const) {
  withBrowser(
    `an administrator writes, tests and applies a script, and an operator reads it: ${language}`,
    async (t) => {
      await opened({ language, scheme, width: 1280 }, async ({ page, errors }) => {
        await page.goto('/scripts')
        await page.getByTestId('new-script').click()
        await page.getByTestId('object-name').fill('hello')
        await page.getByTestId('object-name-done').click()
        const editor = page.getByTestId('script-source').getByRole('textbox')
        await editor.locator('.cm-line').nth(1).click()
        await page.keyboard.type('\nhaechi.cou')
        await page.getByRole('option', { name: /^count/ }).click()
        await page.keyboard.type("('greeted') = =")
        await editor
          .locator('.cm-line')
          .nth(2)
          .locator('.cm-lintRange-error, .cm-lintPoint-error')
          .first()
          .waitFor({ state: 'attached' })
        await wholePage(page, `script-error-${language}`)
        for (let left = 4; left > 0; left--) await page.keyboard.press('Backspace')
        await page.keyboard.press('Tab')
        t.false(await editor.evaluate((element) => element === document.activeElement))

        await page.getByTestId('script-attach').click()
        const listener = await page.getByTestId('script-usage').locator('input').first().inputValue()
        await page.getByTestId('route-test-run').click()
        await page.getByTestId('script-result').getByText('x-example: hello').waitFor()
        await page.getByTestId('script-result').getByText('greeted +1').waitFor()
        t.deepEqual(await seriousFaults(page), [])
        await wholePage(page, `script-${language}`)
        await page.getByTestId('draft-review').click()
        await page.getByTestId('apply').and(page.locator(':enabled')).click()
        await page.getByTestId('applied').waitFor()
        await page.goto(`/listeners/${listener}`)
        await page.getByTestId('listener-scripts').getByText('hello').first().waitFor()
        t.deepEqual(errors, [])

        await page.context().clearCookies()
        await signIn(page, 'kim')
        await page.goto('/scripts/hello')
        await editor.getByText('greeted').click()
        await page.keyboard.type('zzz')
        t.is(await editor.getAttribute('aria-readonly'), 'true')
        t.notRegex(await editor.innerText(), /zzz/)
      })
    },
  )
}
