/** The console in a browser: a listener admits clients by SPIFFE id. */
import { en } from '../../node/features/spiffe/console/en.ts'
import { ko } from '../../node/features/spiffe/console/ko.ts'
import { opened, screenshot, seriousFaults, settled, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const tls = { certificates: ['shop'], clientAuth: { mode: 'required', authority: 'partners' } }
const allow = ['spiffe://example.org/ns/shop/sa/checkout', 'spiffe://example.org/ns/ops/*']

for (const [language, { fields }, protocol, header] of [
  ['en', en, 'https', 'X-Spiffe-Id'],
  ['ko', ko, 'tcp', undefined],
] as const)
  withBrowser(`${language}: a listener for ${protocol} gets SPIFFE ids`, async (t) => {
    await opened({ language }, async ({ page, errors, fixture }) => {
      fixture.otherApplies((document) => {
        const pools = [...document.pools, { name: 'mesh', members: [] }]
        const listener = { name: 'mesh', address: '127.0.0.1', port: 15443, pool: 'mesh', protocol, tls }
        return { ...document, pools, listeners: [...document.listeners, listener] }
      }, 'mesh')
      await page.goto('/listeners/mesh')
      await settled(page)
      const form = page.getByTestId('filter-spiffe')
      for (const section of [page.getByTestId('listener-filters'), form])
        await section.locator('.h-fold').first().click()
      await form.getByTestId('filter-mode').click()
      await page.getByRole('option').first().click()
      const input = (name: 'allow' | 'header') => form.getByLabel(fields.spiffe[name][0], { exact: true }).first()
      for (const id of allow) {
        await input('allow').fill(id)
        await input('allow').press('Enter')
      }
      if (header !== undefined) await input('header').fill(header)
      await screenshot(page, `spiffe-clients-${language}`)
      t.deepEqual(await seriousFaults(page), [])
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      const { document } = await (await page.request.get('/api/v1/config')).json()
      t.like(document.listeners.at(-1).spiffe, { allow, header })
      t.deepEqual(errors, [])
    })
  })
