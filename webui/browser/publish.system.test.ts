/** The console in a browser: publishing a site, and uploading a certificate where it is needed. */
import type { Page } from 'playwright-core'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { opened, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'
import { expandedOf } from '../../node/config/testing/revisions.ts'

demand('whole-core')

async function upload(page: Page, name: string): Promise<void> {
  const issuer = await makeCertificate('Test root', { ca: true })
  const { pem, keyPem } = await makeCertificate(name, { issuer, names: [`${name}.test`] })
  await page.getByTestId('upload-key-pair').click()
  await page.getByTestId('certificate-name').fill(name)
  await page.getByTestId('certificate-pem').fill(pem)
  await page.getByTestId('certificate-key').fill(keyPem)
  await page.getByTestId('certificate-put').click()
  await page.getByTestId('certificate-confirm').click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
}

withBrowser('the setup refuses plain HTTP on port 443, and hands over to an HTTPS site', async (t) => {
  await opened({ language: 'ko', scene: 'empty', user: 'kim' }, async ({ page, fixture }) => {
    const next = page.getByTestId('setup-next')
    const { revision } = fixture.current
    await page.goto('/setup?step=address')
    await page.getByTestId('setup-address').fill('10.20.0.100/24')
    await next.click()
    await page.getByTestId('setup-server').fill('App.test:8080')
    await page.getByTestId('setup-add-server').click()
    await next.click()
    await page.getByTestId('setup-port').fill('443')
    await next.and(page.locator(':disabled')).waitFor()
    await wholePage(page, 'publish-setup-ko')
    await page.getByTestId('publish-site').click()

    await page.getByTestId('publish-hosts').fill('blog.test')
    await page.getByTestId('publish-source-stored').check()
    await upload(page, 'shop')
    await page.getByTestId('publish-preview').getByText('blog.test에 유효하지 않습니다').waitFor()
    await page.getByTestId('publish-hosts').fill('https://Shop.test/')
    await page.getByTestId('publish-steps').waitFor()
    await wholePage(page, 'publish-form-ko')
    await page.getByTestId('publish-submit').click()
    await page.locator('[data-testid=site-test][data-state=ok]').waitFor()
    t.is(fixture.current.revision, revision + 1)
    t.like(fixture.current.document, {
      vips: [{ address: '10.20.0.100', prefixLength: 24 }],
      sites: [{ hosts: ['shop.test'], certificate: 'shop', servers: [{ address: 'app.test', port: 8080 }] }],
    })
    t.deepEqual([fixture.current.document.pools, fixture.current.document.listeners], [[], []])

    // The setup's emptied draft must not hide the new listener.
    await page.goto('/listeners/https')
    await upload(page, 'blog')
    await page.getByTestId('draft-review').click()
    await page.getByTestId('changes').waitFor()
    await page.getByTestId('apply').click()
    await page.getByTestId('applied').waitFor()
    const { document } = fixture.current
    t.deepEqual(
      document.listeners.map(({ routes, tls }) => [routes, tls?.certificates]),
      [[[], ['blog']]],
    )
    t.deepEqual(expandedOf(document).listeners[0]?.tls?.certificates, ['blog', 'shop'])
  })
})
