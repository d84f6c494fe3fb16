/** The console in a browser: the sidebar, the More page, and the setup when its port is in use. */
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { demand } from '../../testing/demands.ts'
import { opened, overflow, seriousFaults, settled, wholePage, withBrowser } from '../fixture/browser.ts'
import '../fixture/features.ts'
import { places } from '../src/shell/places.ts'
import { expandedOf } from '../../node/config/testing/revisions.ts'

demand('whole-core')

withBrowser('a new cluster has at most 15 sidebar entries, and More lists every other page', async (t) => {
  await opened({ scene: 'empty' }, async ({ page, errors }) => {
    await page.goto('/more')
    await settled(page)
    t.true((await page.locator('.h-nav a').count()) <= 15)
    const links = await page.locator('.h-nav a, main a').evaluateAll((all) => all.map((a) => a.getAttribute('href')))
    t.deepEqual(links.sort(), ['/more', ...places().map(({ href }) => href)].sort())
    t.deepEqual(await seriousFaults(page), [])
    await wholePage(page, 'more')
    await page.setViewportSize({ width: 390, height: 844 })
    await wholePage(page, 'more-phone')
    t.true((await overflow(page)) <= 0)
    await page.getByRole('link', { name: 'Maps Lookup tables' }).click()
    await page.waitForURL('**/maps')
    t.is(await page.locator('.h-nav a[data-active]').getAttribute('href'), '/more')
    t.deepEqual(errors, [])
  })
})

withBrowser('with port 443 in use, the Exchange template offers another VIP or a site on that listener', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    const click = async (...ids: string[]): Promise<void> => {
      for (const id of ids) await page.getByTestId(id).click()
    }
    const publish = async (host: string): Promise<void> => {
      const issuer = await makeCertificate('Test root', { ca: true })
      const { pem, keyPem } = await makeCertificate(host, { issuer, names: [`${host}.test`] })
      await page.getByTestId('publish-hosts').fill(`${host}.test`)
      await click('publish-source-stored', 'upload-key-pair')
      await page.getByTestId('certificate-name').fill(host)
      await page.getByTestId('certificate-pem').fill(pem)
      await page.getByTestId('certificate-key').fill(keyPem)
      await click('certificate-put', 'certificate-confirm')
      await page.getByTestId('publish-steps').waitFor()
      await click('publish-submit')
      await page.getByTestId('site-test').waitFor()
    }
    const port = page.getByTestId('setup-port')
    const moveTo = async (vip: RegExp): Promise<void> => {
      await page.getByRole('radio', { name: vip }).check()
      await click('setup-next', 'setup-next')
      t.is(await port.inputValue(), '443')
    }
    await page.goto('/sites?publish&servers=10.20.1.11:8080')
    await publish('blog')
    await page.locator('nav a[href="/"]').click()
    await click('set-up-service', 'setup-next', 'setup-next', 'setup-template-exchange')
    await page.getByTestId('setup-server').fill('mail1.test')
    await click('setup-add-server', 'setup-next')
    t.is(await port.inputValue(), '443')
    t.true(await page.getByTestId('setup-next').isDisabled())
    await wholePage(page, 'setup-port-in-use')

    await click('setup-other-vip')
    await moveTo(/internal/)
    t.true(await page.getByTestId('setup-next').isEnabled())
    await click('setup-step-address')
    await moveTo(/public/)
    await click('publish-site')
    await publish('mail')
    const { listeners, pools } = expandedOf(fixture.current.document)
    const hosts = listeners.filter((one) => one.port === 443).map(({ routes }) => routes.flatMap((one) => one.hosts))
    t.deepEqual(hosts, [['blog.test', 'mail.test']])
    t.like(pools.at(-1), {
      members: [{ address: 'mail1.test', port: 443 }],
      healthCheck: { path: '/owa/healthcheck.htm' },
    })
    t.truthy(pools.at(-1)?.tls)
  })
})
