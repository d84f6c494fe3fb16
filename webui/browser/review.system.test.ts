/** The review of a draft in a browser: replayed requests, and what was not assessed. */
import { RequestSamples } from '../../node/changes/review/sample/service.ts'
import { recorded } from '../../node/changes/review/testing/requests.ts'
import { opened, screenshot, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const texts = {
  en: [/38 % of the last minute's requests would get 403 from route admin/, /Not assessed .* what the WAF blocks/],
  ko: [/38%가 라우트 admin 때문에 403 응답/, /평가하지 않음: WAF가 차단하는 요청/],
}

for (const language of ['en', 'ko'] as const) {
  withBrowser(`the review shows shares, examples and what was not assessed (${language})`, async (t) => {
    await opened({ language }, async ({ page, fixture, errors }) => {
      fixture.services.get(RequestSamples).add([...recorded(38, 'GET /admin/<b>users'), ...recorded(62, 'GET /')])
      const { document } = fixture.current
      const admin = { name: 'admin', paths: ['/admin'], respond: { status: 403 } }
      const listeners = document.listeners.map((listener) =>
        listener.name === 'web' ? { ...listener, waf: {}, routes: [admin, ...listener.routes] } : listener,
      )
      await page.goto('/configuration')
      await page.getByTestId('edit-yaml').click()
      await page.getByTestId('yaml-text').fill(JSON.stringify({ ...document, listeners }))
      await page.getByTestId('take-over').and(page.locator(':enabled')).click()
      await page.getByTestId('draft-review').click()
      const effects = page.getByTestId('effects')
      for (const text of [...texts[language], 'GET shop.example/admin/<b>users'])
        await effects.getByText(text).waitFor()
      await screenshot(page, `review-${language}-light`)
      t.is(await effects.locator('.h-status-ok').count(), 0)
      t.deepEqual(errors, [])
    })
  })
}

withBrowser('Apply accepts the hard effects of the review, and asks about one that arises after it', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    const samples = fixture.services.get(RequestSamples)
    samples.add(recorded(50, 'GET /admin'))
    const { document, revision } = fixture.current
    const denials = ['admin', 'shop'].map((name) => ({
      name: `no-${name}`,
      paths: [`/${name}`],
      respond: { status: 403 },
    }))
    const listeners = document.listeners.map((listener) =>
      listener.name === 'web' ? { ...listener, routes: [...denials, ...listener.routes] } : listener,
    )
    await page.goto('/configuration')
    await page.getByTestId('edit-yaml').click()
    await page.getByTestId('yaml-text').fill(JSON.stringify({ ...document, listeners }))
    await page.getByTestId('take-over').and(page.locator(':enabled')).click()
    await page.getByTestId('draft-review').click()
    await page
      .getByTestId('effects')
      .getByText(/403 from route no-admin/)
      .waitFor()
    samples.add(recorded(50, 'GET /shop'))

    await page.getByTestId('apply').click()
    t.regex(await page.getByTestId('hard-effects').innerText(), /^[^\n]*403 from route no-shop\.$/)
    await screenshot(page, 'hard-effects-en-light')
    await page.getByRole('dialog', { name: 'This change has hard effects' }).getByText('Cancel').click()
    await page.getByText('Nothing was changed, because the hard effects were not confirmed.').waitFor()
    t.is(fixture.current.revision, revision)
    await page.getByTestId('apply').click()
    await page.getByTestId('accept-effects').click()
    await page.getByTestId('applied').waitFor()
  })
})
