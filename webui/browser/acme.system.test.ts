/** The console in a browser: managed certificates. The fixture orders nothing, so the tests supply the state. */
import type { Page } from 'playwright-core'
import type { ManagedCertificate } from '../../node/features/acme/api-schemas.ts'
import {
  opened,
  overflow,
  screenshot,
  seriousFaults,
  settled,
  unfold,
  wholePage,
  withBrowser,
} from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const dayMs = 86_400_000
const reason = 'DNS problem: NXDOMAIN looking up A for shop.example.com'
const ordering: ManagedCertificate = {
  name: 'shop-example-com',
  state: 'ordering',
  hosts: ['shop.example.com'],
  account: 'main',
  challenge: 'http-01',
  notAfterEpochMs: null,
  nextRenewalEpochMs: null,
  renewalSource: null,
  nextAttemptEpochMs: null,
  failures: 0,
  lastError: '',
}
const valid: ManagedCertificate = {
  ...ordering,
  state: 'valid',
  notAfterEpochMs: Date.now() + 20 * dayMs,
  nextRenewalEpochMs: Date.now() + 5 * dayMs,
  renewalSource: 'ari',
}
const failed: ManagedCertificate = {
  ...valid,
  state: 'failed',
  failures: 1,
  lastError: reason,
  nextAttemptEpochMs: Date.now() + 600_000,
}

async function apply(page: Page): Promise<void> {
  await page.getByTestId('draft-review').click()
  await page.getByTestId('changes').waitFor()
  await page.getByTestId('apply').click()
  await page.getByTestId('applied-close').click()
}

for (const language of ['en', 'ko'] as const) {
  withBrowser(`a listener gets a certificate automatically (${language})`, async (t) => {
    await opened({ language }, async ({ page, fixture, errors }) => {
      let status = ordering
      await page.route('**/api/v1/acme/certificates', (route) => route.fulfill({ json: [status] }))
      await page.goto('/listeners/web')
      await page.getByTestId('listener-protocol').click()
      await page.getByRole('option', { name: 'HTTPS' }).click()
      await page.getByTestId('acme-get').click()
      await page.getByTestId('acme-get-hosts').fill('https://shop.example.com')
      await page.getByTestId('acme-get-submit').click()
      const invalid = page.getByRole('dialog').locator('.mantine-InputWrapper-error')
      await invalid.first().waitFor()
      t.is(await invalid.count(), 3, 'host name, e-mail address and terms')
      await page.getByTestId('acme-get-hosts').fill('Shop.example.com')
      await page.getByTestId('acme-get-email').fill('ops@example.com')
      await page.getByTestId('acme-get-terms').check()
      t.deepEqual(await seriousFaults(page), [])
      await screenshot(page, `acme-dialog-${language}`)
      await page.getByTestId('acme-get-submit').click()
      await apply(page)
      const { acme, listeners } = fixture.current.document
      t.like(acme, {
        accounts: [{ email: 'ops@example.com', agreeToTerms: true }],
        certificates: [{ name: 'shop-example-com', hosts: ['shop.example.com'] }],
      })
      t.deepEqual(listeners[0]!.tls!.certificates, ['shop-example-com'])

      await page.getByTestId('acme-not-issued').waitFor()
      await screenshot(page.getByTestId('listener-tls'), `acme-listener-${language}`)
      await page.getByTestId('acme-not-issued').getByRole('link').click()
      const state = (name: string) =>
        page.getByTestId('acme-state-shop-example-com').and(page.locator(`[data-state=${name}]`))
      await state('ordering').waitFor()
      status = failed
      await state('failed').getByText(reason).waitFor()

      await unfold(page)
      await page.getByTestId('acme-certificates').locator('.h-toggle').click()
      await page.getByTestId('acme-certificates-0-keyType').click()
      await page.getByRole('option', { name: 'RSA 2048' }).click()
      await page.getByTestId('acme-accounts-0-externalAccount').press('Space')
      await page.getByTestId('acme-accounts-0-keyId').fill('kid-1')
      await page.getByTestId('acme-accounts-0-hmacKey').fill('aG1hYy1rZXktb2YtdGhlLXRlc3Q')
      await page.getByTestId('acme-add-dnsProviders').click()
      const provider = {
        server: '192.0.2.53',
        zone: 'example.com',
        keyName: 'acme',
        tsigSecret: 'dHNpZy1rZXktb2YtdGVzdHM=',
      }
      for (const [field, value] of Object.entries(provider))
        await page.getByTestId(`acme-dnsProviders-0-${field}`).fill(value)
      await page.getByTestId('acme-renew-shop-example-com').focus()
      t.deepEqual(await seriousFaults(page), [])
      t.is(await overflow(page), 0)
      await wholePage(page, `acme-certificates-${language}`)
      status = valid
      const renewal = page.waitForResponse('**/acme/certificates/shop-example-com/renew')
      await page.getByTestId('acme-renew-shop-example-com').click()
      t.is((await renewal).status(), 202)
      await state('valid').waitFor()
      await apply(page)
      const edited = fixture.current.document.acme!
      t.like(edited, { certificates: [{ keyType: 'rsa-2048' }], dnsProviders: [{ server: '192.0.2.53' }] })
      t.regex(edited.accounts[0]!.externalAccount!.hmacKey, /^sealed:/)
      t.regex(edited.dnsProviders[0]!.secret, /^sealed:/)
      t.deepEqual(errors, [])
    })
  })
}

withBrowser('an operator cannot add an ACME account', async (t) => {
  await opened({ user: 'kim' }, async ({ page }) => {
    await page.goto('/certificates')
    await settled(page)
    await unfold(page)
    for (const id of ['acme-get', 'acme-add-accounts', 'acme-add-dnsProviders'])
      t.is(await page.getByTestId(id).getAttribute('aria-disabled'), 'true', id)
  })
})
