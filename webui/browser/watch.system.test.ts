/** The console in a browser: a change that must be confirmed, and reverting one revision. */
import { opened, screenshot, seriousFaults, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const language of ['en', 'ko'] as const) {
  withBrowser(`a watched change is confirmed, and reverted after a later one: ${language}`, async (t) => {
    await opened({ language }, async ({ page, fixture, errors }) => {
      const weightOf = (at: number) =>
        fixture.current.document.pools.find(({ name }) => name === 'shop')!.members[at]!.weight
      const review = async (member: string, weight: string) => {
        await page.getByLabel(new RegExp(`Weight of ${member}|${member}.*가중치`)).fill(weight)
        await page.getByTestId('draft-review').click()
      }
      const apply = async () => {
        await page.getByTestId('apply').click()
        await page.getByTestId('applied-close').click()
        await page.getByRole('dialog').waitFor({ state: 'detached' })
        return fixture.current.revision
      }
      const original = weightOf(0)
      await page.goto('/pools/shop')
      await review('shop-1', '55')
      await page.getByTestId('watch-guard').check()
      await page.getByTestId('watch-confirmWithin').check()
      await screenshot(page, `watch-review-${language}`)
      const revision = await apply()
      await page
        .getByRole('timer')
        .getByText(/[34]:\d\d.*[01]:\d\d/)
        .waitFor()
      await screenshot(page, `watch-banner-${language}`)
      if (language === 'en') t.deepEqual(await seriousFaults(page), [])
      await page.getByTestId('watch-confirm').click()
      await page.getByTestId('watch-watching').waitFor({ state: 'detached' })
      await review('shop-2', '66')
      await apply()
      await page.goto(`/revisions/${revision}`)
      await page.getByTestId('revert').click()
      await page.getByRole('dialog').getByTestId('changes').waitFor()
      await screenshot(page, `revert-${language}`)
      await page.getByTestId('confirm').click()
      await page.waitForURL(`**/revisions/${revision + 2}`)
      t.deepEqual([weightOf(0), weightOf(1), errors], [original, 66, []])
      await page.goto('/revisions/2?undo')
      await page.getByTestId('revert-conflict').waitFor()
      await screenshot(page, `revert-conflict-${language}`)
    })
  })
}
