/** The Alarms page in a browser: history, thresholds and webhook formats. */
import { opened, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const [language, pool] of [
  ['en', 'Pool shop'],
  ['ko', '풀 shop'],
] as const) {
  withBrowser(
    `${language}: the history is listed, and thresholds and a PagerDuty destination are applied`,
    async (t) => {
      await opened({ language }, async ({ page, fixture, errors }) => {
        await page.goto('/alarms')
        await page.getByTestId('alarm-history').getByText('witness').last().waitFor()
        await page.getByTestId('add-webhooks').click()
        await page.getByTestId('webhook-format-1').click()
        await page.getByRole('option', { name: 'PagerDuty' }).click()
        t.is(await page.getByTestId('webhook-url-1').inputValue(), 'https://events.pagerduty.com/v2/enqueue')
        await page.getByTestId('webhook-url-1').fill('https://pagerduty.example.com/v2/enqueue')
        await page.getByTestId('webhook-key-1').fill('0123456789abcdef0123456789abcdef')
        await page.getByTestId('add-thresholds').click()
        await page.getByRole('option', { name: pool, exact: true }).click()
        await page.getByTestId('threshold-latencyMs').fill('500')
        await page.getByTestId('threshold-minRequests').fill('')
        t.deepEqual(await seriousFaults(page), [])
        await wholePage(page, `alarm-settings-${language}`)
        await page.getByTestId('draft-review').click()
        await page.getByTestId('apply').click()
        await page.getByTestId('applied').waitFor()
        const { pools, alarms } = fixture.current.document
        t.deepEqual(pools.find(({ name }) => name === 'shop')?.alarms, { errorRatePercent: 5, latencyMs: 500 })
        t.is(alarms?.webhooks[1]?.format, 'pagerduty')
        t.regex(alarms?.webhooks[1]?.routingKey ?? '', /^sealed:/)
        t.deepEqual(errors, [])
      })
    },
  )
}
