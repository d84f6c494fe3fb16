/** The console in a browser: objects that a Kubernetes controller manages. */
import { validateDocument } from '../../node/config/validate.ts'
import { opened, screenshot, settled, unfold, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const managedBy = 'kubernetes/prod/Service/shop/web'
const name = 'k8s-shop-web'

for (const [language, note] of [
  ['en', `Read-only: managed by ${managedBy}`],
  ['ko', `읽기 전용: ${managedBy}`],
] as const) {
  withBrowser(`a managed pool is marked and cannot be edited (${language})`, async (t) => {
    await opened({ language }, async ({ fixture, page, errors }) => {
      fixture.otherApplies((document) => {
        const result = validateDocument({ ...document, pools: [...document.pools, { name, managedBy }] })
        if (!result.ok) throw new Error(result.problems[0]!.message)
        return result.document
      }, '')
      await page.goto('/pools')
      await page.getByTestId('managed').waitFor()
      await screenshot(page, `managed-list-${language}`)
      await page.getByRole('link', { name }).click()
      await page.getByText(note).waitFor()
      await settled(page)
      await unfold(page)
      for (const button of ['remove', 'add-member'])
        t.is(await page.getByTestId(button).first().getAttribute('aria-disabled'), 'true')
      t.true((await page.locator('main input:visible').count()) > 0)
      t.is(await page.locator('main input:visible:not([readonly]):not(:disabled)').count(), 0)
      await screenshot(page, `managed-pool-${language}`)
      t.deepEqual(errors, [])
    })
  })
}
