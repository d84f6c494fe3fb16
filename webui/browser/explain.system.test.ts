/** The console in a browser: from a reference id or the list of refusals to the responsible setting. */
import { sampleRefusals } from '../../node/features/explain/testing/refusals.ts'
import { ExplainService } from '../../node/features/services.ts'
import { opened, overflow, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { validateDocument } from '../../node/config/validate.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const language of ['en', 'ko'] as const) {
  withBrowser(`a pasted id and a search both lead to the explanation: ${language}`, async (t) => {
    await opened({ language, width: 1280 }, async ({ page, fixture, errors }) => {
      const records = sampleRefusals()
      for (const record of records) fixture.services.get(ExplainService).add(record)
      await page.goto('/explain')
      const rows = page.getByTestId('refusals').locator('tbody tr')
      await rows.nth(1).getByText('/api/<img/src=x>').waitFor()
      await wholePage(page, `refusals-${language}`)
      await page.getByTestId('explain-id').fill(`504 Gateway Timeout Reference: ${records[0]!.id}`)
      await page.keyboard.press('Enter')
      await page.getByTestId('explain-attempts').getByText('192.0.2.11:80').waitFor()
      if (language === 'en') t.deepEqual(await seriousFaults(page), [])
      t.is(await overflow(page), 0)
      await wholePage(page, `explanation-${language}`)

      await page.goBack()
      await rows.nth(1).waitFor()
      await page.getByTestId('refusals-status').fill('429')
      await page.keyboard.press('Enter')
      await rows.nth(1).waitFor({ state: 'detached' })
      await rows.getByRole('link').click()
      const cause = page.getByTestId('explain-cause')
      await cause.getByText(language === 'en' ? 'The limit was used up' : '한도를 모두').waitFor()
      await cause.getByRole('link', { name: 'listeners/web/routes/api/rateLimit' }).click()
      await page.getByTestId('route-action').waitFor()
      await wholePage(page, `explained-route-${language}`)

      await page.keyboard.press('Control+k')
      await page.getByRole('dialog').locator('input').fill(records[0]!.id)
      await page.getByRole('dialog').getByText(records[0]!.id, { exact: true }).click()
      await page.getByTestId('explain-attempts').waitFor()
      t.deepEqual(errors, [])
    })
  })
}

withBrowser("a site's refusal links to its path, which the route tester shows too", async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    const sites = [{ name: 'shop', hosts: ['www.example.com'], paths: [{ path: '/.git', deny: true }] }]
    const rules = [{ description: 'Drop the prefix', setPath: { regex: '^/app(/.*)', value: '$1' } }]
    const responseRules = [{ statuses: ['4xx'], removeHeader: 'X-Haechi-Error' }]
    fixture.otherApplies((document) => {
      const listeners = document.listeners.map((one) => (one.name === 'web' ? { ...one, rules, responseRules } : one))
      return validateDocument({ ...document, listeners, sites }).document
    }, 'deny a path')
    const record = { ...sampleRefusals()[1]!, setting: 'sites/shop/paths//.git/deny' }
    fixture.services.get(ExplainService).add(record)
    await page.goto('/explain')
    await page.getByTestId('refusals').locator('tbody tr').getByRole('link').click()
    await page.getByTestId('explain-cause').getByRole('link', { name: record.setting }).click()
    await page.getByTestId('site-access').getByText('/.git').first().waitFor()

    await page.goto('/listeners/web')
    await page.getByTestId('route-test-url').fill('http://www.example.com/app/.GIT/config')
    await page.getByTestId('route-test-run').click()
    await page.getByText('Site shop denies /.git to every client.').waitFor()
    t.regex(await page.getByTestId('route-test-sites').innerText(), /other spelling, or rewritten\)\s+Denied path/)
    t.regex(
      await page.getByTestId('route-test-rules').innerText(),
      /Request rule 1: Drop the prefix.*Set path \/\.GIT.*Response rule 1/s,
    )
    await wholePage(page, 'route-test-rules')
    t.deepEqual(errors, [])
  })
})
