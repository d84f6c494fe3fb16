/** Browser tests share a tab (fixture/browser.ts). What one of them leaves there must not reach the next. */
import { opened, settled, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

withBrowser('bug: a draft that was stored while the page closed appeared in the next test', async (t) => {
  await opened({}, async ({ page }) => {
    await page.goto('/pools/shop')
    await page.getByLabel('Weight of shop-1').fill('9')
    await page.waitForFunction(() => sessionStorage.getItem('haechi.draft') !== null)
    // The console stores its draft on `pagehide`. This does the same, as late as a busy machine would.
    await page.evaluate(() => {
      const draft = sessionStorage.getItem('haechi.draft')!
      addEventListener('pagehide', () => {
        const untilMs = performance.now() + 350
        while (performance.now() < untilMs);
        sessionStorage.setItem('haechi.draft', draft)
      })
    })
  })
  await opened({ scene: 'empty' }, async ({ page }) => {
    await page.goto('/pools')
    await settled(page)
    t.is(await page.evaluate(() => sessionStorage.getItem('haechi.draft')?.slice(0, 40)), undefined)
  })
})
