/** The SNMP settings in a browser. */
import { en } from '../../node/features/snmp/console/en.ts'
import { ko } from '../../node/features/snmp/console/ko.ts'
import { opened, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const [language, words] of [
  ['en', en],
  ['ko', ko],
] as const) {
  withBrowser(`${language}: SNMP is turned on with a user and a receiver`, async (t) => {
    await opened({ language }, async ({ page, fixture }) => {
      await page.goto('/alarms')
      await page.getByTestId('snmp').getByRole('button', { name: words.title }).click()
      const field = (label: string) => page.getByTestId('snmp').getByLabel(label, { exact: true }).first()
      await page.getByTestId('snmp-on').check({ force: true })
      await field(words.allowedSources).fill('127.0.0.1')
      await page.keyboard.press('Enter')
      await page.getByTestId('snmp-add-users').click()
      await page.getByTestId('snmp-add-receivers').click()
      for (const label of [words.name, words.user]) await field(label).fill('monitor')
      for (const label of [words.authPassword, words.privacyPassword]) await field(label).fill('long enough')
      await field(words.address).fill('127.0.0.1')
      await wholePage(page, `snmp-${language}`)
      t.deepEqual(await seriousFaults(page), [])
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      t.like(fixture.current.document.snmp, { allowedSources: ['127.0.0.1'], receivers: [{ user: 'monitor' }] })
    })
  })
}
