/** The form of lists from a URL, in a browser. */
import { en } from '../../node/features/lists/console/en.ts'
import { ko } from '../../node/features/lists/console/ko.ts'
import { demand } from '../../testing/demands.ts'
import { opened, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'

demand('whole-core')

for (const [language, words] of [
  ['en', en],
  ['ko', ko],
] as const) {
  withBrowser(`${language}: an access list gets a source`, async (t) => {
    await opened({ language }, async ({ page, fixture }) => {
      fixture.otherApplies((document) => ({ ...document, accessLists: [{ name: 'cdn', prefixes: [] }] }), '')
      await page.goto('/listeners')
      const panel = page.getByTestId('list-sources')
      await panel.getByRole('button', { name: words.title }).click()
      await panel.getByRole('button', { name: words.addAddresses }).click()
      await panel.getByLabel(words.accessList, { exact: true }).fill('cdn')
      await panel.getByPlaceholder('https://example.com/list').fill('https://cdn.example.com/ips')
      await page.keyboard.press('Enter')
      await wholePage(page, `list-sources-${language}`)
      t.deepEqual(await seriousFaults(page), [])
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      await page.reload()
      await page.getByTestId('access-list-downloaded').waitFor()
      t.deepEqual(fixture.current.document.listSources, [{ accessList: 'cdn', urls: ['https://cdn.example.com/ips'] }])
    })
  })
}
