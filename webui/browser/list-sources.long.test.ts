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

withBrowser('pasted nginx deny lines become prefixes, and mixed rules are refused with their line', async (t) => {
  await opened({ language: 'en' }, async ({ page, fixture }) => {
    fixture.otherApplies((document) => ({ ...document, accessLists: [{ name: 'blocked', prefixes: [] }] }), '')
    await page.goto('/listeners')
    const field = page.getByTestId('access-list-prefixes')
    await field.fill('deny 192.0.2.0/24;\nallow 192.0.2.7;')
    await field.blur()
    await page
      .getByTestId('access-lists')
      .getByText(/^allow 192\.0\.2\.7;: .* depends on their order/)
      .waitFor()
    await field.fill('deny 192.0.2.0/24; # spam\ndeny 2001:db8::/32;')
    await field.blur()
    await page.getByTestId('draft-review').click()
    await page.getByTestId('apply').click()
    await page.getByTestId('applied').waitFor()
    t.like(fixture.current.document.accessLists, [{ prefixes: ['192.0.2.0/24', '2001:db8::/32'] }])
  })
})
