/** The pool's page in a browser: its summarized sections, what opens them, and the words of its review. */
import type { Page } from 'playwright-core'
import { opened, overflow, screenshot, seriousFaults, settled, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const headOf = (page: Page, section: string) => page.getByTestId(section).locator('.h-fold').first()
const untilOpen = (page: Page, section: string) =>
  headOf(page, section).and(page.locator('[aria-expanded=true]')).waitFor()

/** What a screen reader says after the name of a section's button. */
const descriptionOf = (page: Page, section: string): Promise<string> =>
  headOf(page, section).evaluate((button) =>
    (button.getAttribute('aria-describedby') ?? '')
      .split(' ')
      .map((id) => document.getElementById(id)?.textContent)
      .join(' '),
  )

withBrowser(
  "a new pool's page with two members shows at most 15 inputs, and says what each section holds",
  async (t) => {
    await opened({}, async ({ page, errors }) => {
      await page.goto('/pools')
      await page.getByTestId('new-pool').first().click()
      await page.getByTestId('object-name').fill('wiki')
      await page.getByTestId('object-name-done').click()
      for (const n of [1, 2]) {
        await page.getByTestId('add-member').click()
        await page.getByLabel(`Address of wiki-${n}`).fill(`10.0.0.${n}`)
      }
      const inputs = page.locator('main :is(input:not([type=hidden]), textarea, select)')
      t.log(`new: ${await inputs.count()} inputs`)
      t.true((await inputs.count()) <= 15)
      t.is(await descriptionOf(page, 'pool-connections'), 'Round robin')
      t.is(await descriptionOf(page, 'persistence'), 'Off')
      t.regex(await descriptionOf(page, 'health-check'), /^TCP · every \d+s · Rise \d · Fall \d$/)
      await wholePage(page, 'pool-new')

      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied-close').click()
      await page.reload()
      await settled(page)
      t.log(`applied: ${await inputs.count()} inputs`)
      t.true((await inputs.count()) <= 15)
      t.deepEqual(errors, [])
    })
  },
)

withBrowser('a link, Ctrl+K, an error and the link of an error open a section', async (t) => {
  await opened({}, async ({ page, errors }) => {
    await page.goto('/pools/shop#maintenance')
    await untilOpen(page, 'maintenance')
    await headOf(page, 'maintenance').and(page.locator(':focus')).waitFor()

    await page.keyboard.press('Control+k')
    await page.getByPlaceholder('Page, VIP, listener, pool or action').fill('balancing algorithm shop')
    await page.getByRole('dialog').getByText('Balancing algorithm').first().click()
    await untilOpen(page, 'pool-connections')
    await headOf(page, 'pool-connections').and(page.locator(':focus')).waitFor()

    await page.getByLabel('Connect timeout').fill('soon')
    await page.goto('/pools')
    await page.getByTestId('draft-review').click()
    await page.getByRole('link', { name: 'Pool shop › Connect timeout' }).click()
    await untilOpen(page, 'pool-connections')
    await page.getByLabel('Connect timeout').fill('7s')
    await page.getByText('1 problem').waitFor({ state: 'detached' })
    t.is(await headOf(page, 'pool-connections').getAttribute('aria-expanded'), 'true', 'it stays open')
    t.is(await headOf(page, 'health-check').getAttribute('aria-expanded'), 'false')
    t.deepEqual(errors, [])
  })
})

for (const [language, width, label, edited, place] of [
  ['en', 1440, 'Path', 'edited', 'Pool shop › Health check › Path'],
  ['ko', 390, '경로', '수정됨', '풀 shop › 헬스 체크 › 경로'],
] as const) {
  withBrowser(`${language}: a section edited by keyboard is marked, and the review names its field`, async (t) => {
    await opened({ language, width }, async ({ page, errors }) => {
      await page.goto('/pools/shop')
      await settled(page)
      await headOf(page, 'health-check').press('Enter')
      await page.getByTestId('health-check').getByLabel(label, { exact: true }).fill('/ready')
      await headOf(page, 'health-check').press('Space')
      t.regex(await descriptionOf(page, 'health-check'), new RegExp(`^${edited} HTTP /ready · `))
      t.notRegex(await descriptionOf(page, 'pool-connections'), new RegExp(edited))
      t.true((await overflow(page)) <= 0)
      t.deepEqual(await seriousFaults(page), [])
      await wholePage(page, `pool-summaries-${language}`)
      await page.getByTestId('draft-review').click()
      await page.getByTestId('changes').getByText(place).waitFor()
      await page.getByTestId('effects').waitFor()
      t.notRegex(await page.getByRole('dialog').innerText(), /pools\/shop|healthCheck/)
      await screenshot(page, `pool-review-${language}`)
      t.deepEqual(errors, [])
    })
  })
}
