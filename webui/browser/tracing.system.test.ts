/** The console in a browser: the collector that traces are exported to. */
import type { ConfigurationDocument } from '../../node/api/contract/types.ts'
import { opened, screenshot, seriousFaults, settled, unfold, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

for (const language of ['en', 'ko'] as const) {
  withBrowser(`an administrator sets up the trace export (${language})`, async (t) => {
    await opened({ language }, async ({ page, errors }) => {
      await page.goto('/listeners')
      await settled(page)
      await unfold(page)
      await page.getByTestId('tracing-on').press('Space')
      await page.getByTestId('tracing-endpoint').fill('https://collector.example.com:4318')
      await page.getByTestId('tracing-maxClientTracesPerSecond').fill('0')
      await page.getByTestId('tracing-add-header').click()
      await page.getByTestId('tracing-secret-0').fill('Bearer hush')
      t.deepEqual(await seriousFaults(page), [])
      await screenshot(page.getByTestId('tracing'), `tracing-${language}`)

      await page.getByTestId('draft-review').click()
      await page.getByTestId('changes').waitFor()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      const response = await page.request.get('/api/v1/config')
      const { tracing } = ((await response.json()) as { document: ConfigurationDocument }).document
      t.like(tracing, { endpoint: 'https://collector.example.com:4318', maxClientTracesPerSecond: 0 })
      t.regex(tracing!.headers![0]!.secret, /^sealed:/)
      t.deepEqual(errors, [])
    })
  })
}
