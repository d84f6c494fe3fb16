/** The console in a browser: HTTP/2 and HTTP/3 of a listener, HTTP/2 of a pool, and the gRPC retries of a route. */
import type { Page } from 'playwright-core'
import type { ConfigurationDocument } from '../../node/api/contract/types.ts'
import { opened, screenshot, seriousFaults, settled, unfold, withBrowser } from '../fixture/browser.ts'
import { useShopCertificate } from '../fixture/certificates.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

/** @returns the configuration after the draft is applied */
async function apply(page: Page): Promise<ConfigurationDocument> {
  await page.getByTestId('draft-review').click()
  await page.getByTestId('changes').waitFor()
  await page.getByTestId('apply').click()
  await page.getByTestId('applied').waitFor()
  const response = await page.request.get('/api/v1/config')
  return ((await response.json()) as { document: ConfigurationDocument }).document
}

withBrowser('a listener, a route and a pool are set up for gRPC', async (t) => {
  await opened({}, async ({ page, errors }) => {
    await page.goto('/listeners/web')
    await settled(page)
    await page.getByTestId('route-open').first().click()
    await unfold(page)
    await page.getByTestId('http2-on').press('Space')
    await page.getByTestId('http2-streams').fill('250')
    await screenshot(page.getByTestId('listener-http2'), 'listener-http2')
    await page.getByTestId('route-retries').press('Space')
    await page.getByTestId('route-grpc-statuses').press('ArrowDown')
    await page.getByRole('option', { name: 'unavailable' }).click()
    await page.keyboard.press('Escape')
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page.getByTestId('route-details'), 'route-grpc')

    await page.goto('/pools/shop#pool-connections')
    await page.getByTestId('pool-protocol').click()
    await page.getByRole('option', { name: 'HTTP/2', exact: true }).click()
    await screenshot(page, 'pool-protocol')

    const { listeners, pools } = await apply(page)
    const listener = listeners.find(({ name }) => name === 'web')!
    t.deepEqual(listener.http2, { cleartext: true, maxConcurrentStreams: 250 })
    t.deepEqual(listener.routes[0]!.retries?.grpcStatuses, ['unavailable'])
    t.is(pools.find(({ name }) => name === 'shop')!.protocol, 'http2')
    t.deepEqual(errors, [])
  })
})

for (const [language, scene, expected] of [
  ['en', 'busy', /Served.*18,204.*412,930/s],
  ['ko', 'troubled', /제공하지 않음.*haechi-1.*libngtcp2\.so\.16 라이브러리/s],
] as const) {
  withBrowser(`${language}, ${scene}: HTTP/3 is switched on, and the listener's page shows its status`, async (t) => {
    await opened({ language, scene }, async ({ page, fixture, errors }) => {
      useShopCertificate(fixture)
      await page.goto('/listeners/web')
      await settled(page)
      const status = page.getByTestId('listener-http3')
      t.is(await status.count(), 0)
      await page.getByTestId('listener-http2').getByRole('button').first().click()
      await page.getByTestId('http3-on').press('Space')
      await screenshot(page.getByTestId('listener-http2'), `listener-http3-switch-${language}`)
      t.true((await apply(page)).listeners.find(({ name }) => name === 'web')!.http3)

      await page.goto('/listeners/web')
      t.regex(await status.innerText(), expected)
      await screenshot(page, `listener-http3-${language}`)
      if (scene === 'troubled') {
        await page.goto('/')
        await page.getByText(/HTTP\/3.*libngtcp2/).waitFor()
      }
      t.deepEqual(errors, [])
    })
  })
}
