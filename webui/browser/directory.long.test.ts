/** The console in a browser: directory sign-in is set up, tested before it is applied, and applied. */
import { freePort } from '../../testing/ports.ts'
import { opened, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const [language, result] of [
  ['en', 'Failed step: Connection'],
  ['ko', '실패한 단계: 연결'],
] as const)
  withBrowser(`the Test button names the step that failed (${language})`, async (t) => {
    await opened({ width: 1280, language }, async ({ page, errors }) => {
      const enter = async (field: string, text: string): Promise<void> => {
        await page.getByTestId(`directory-${field}`).fill(text)
        await page.keyboard.press('Enter')
      }
      await page.goto('/directory')
      await page.getByTestId('directory-type').click()
      await page.getByRole('option', { name: 'LDAP' }).click()
      await enter('servers', `ldaps://127.0.0.1:${await freePort()}`)
      await enter('baseDn', 'dc=example,dc=com')
      await enter('viewer', 'cn=all staff,dc=example,dc=com')
      await page.getByTestId('directory-test-name').fill('kim')
      await enter('test-password', 'a password')
      await page.getByText(result).waitFor()
      await wholePage(page, `directory-${language}`)
      t.deepEqual(await seriousFaults(page), [])
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').and(page.locator(':enabled')).click()
      await page.getByTestId('applied').waitFor()
      t.deepEqual(errors, [])
    })
  })
