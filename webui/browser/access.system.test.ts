/** The console in a browser: sign-in, identity providers, certificates, the guided setup and joining nodes. */
import { verifyPassword } from '../../node/api/auth/password.ts'
import { startTestProvider } from '../../node/api/testing/provider.ts'
import { describe } from '../../node/traffic/certificates/describe.ts'
import { opened, openOverview, screenshot, seriousFaults, settled, signIn, withBrowser } from '../fixture/browser.ts'
import { keyPair, useShopCertificate } from '../fixture/certificates.ts'
import { testSecondFactor, testSetup } from '../fixture/localized-tests.ts'
import { fixturePassword } from '../fixture/scenes.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

testSecondFactor('en', 'light')
testSetup('en', 'light')

withBrowser('sign-in: wrong password, too many attempts, forced change, viewer', async (t) => {
  await opened({ user: null }, async ({ page, fixture }) => {
    await page.goto('/pools')
    await page.getByLabel('User name').fill('newcomer')
    const attempt = async (password: string) => {
      await page.locator('input[autocomplete=current-password]').fill(password)
      await page.getByTestId('sign-in').click()
    }
    await attempt('wrong')
    t.is(await page.getByTestId('sign-in-error').innerText(), 'Incorrect user name or password.')
    await attempt(fixturePassword)
    await page.getByRole('heading', { name: 'Choose your password' }).waitFor()
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'change-password-en-light')
    await page.getByLabel('Current password').fill(fixturePassword)
    await page.getByLabel('New password', { exact: true }).fill('short')
    await page.getByTestId('change-password').click()
    await page.getByText('At least 10 characters are needed.').waitFor()
    await page.getByLabel('New password', { exact: true }).fill('a longer one of mine')
    await page.getByLabel('Confirm new password').fill('a longer one of mine')
    await page.getByTestId('change-password').click()
    // After sign-in, the originally requested page opens.
    await page.getByRole('heading', { name: 'Pools', level: 1 }).waitFor()
    t.true(await verifyPassword('a longer one of mine', fixture.state().user('newcomer')?.passwordHash))
    await page.getByTestId('user-menu').click()
    await page.getByTestId('sign-out').click()
    await page.getByLabel('User name').fill('admin')
    for (let n = 0; n < 6; n++) {
      await attempt('wrong')
      await page.getByTestId('sign-in-error').waitFor()
    }
    t.regex(await page.getByTestId('sign-in-error').innerText(), /^Too many attempts\. Try again in \d+ s\.$/)
    t.true(await page.getByTestId('sign-in').isDisabled())
  })
  await opened({ user: 'park' }, async ({ page, errors }) => {
    await page.goto('/pools/shop')
    await page.getByText('changes require the Operator role').waitFor()
    t.is(await page.getByTestId('add-member').getAttribute('aria-disabled'), 'true')
    t.true(await page.getByLabel('Port of shop-1').evaluate((field: HTMLInputElement) => field.readOnly))
    await screenshot(page, 'pool-viewer-en-light')
    await page.goto('/users')
    await page.getByText('Only administrators can manage users').waitFor()
    t.deepEqual(errors, [])
  })
})

withBrowser('an identity provider is set, and offered at the sign-in', async (t) => {
  const { issuer, close } = await startTestProvider([])
  t.teardown(close)
  await opened({}, async ({ page, errors, fixture }) => {
    await page.goto('/users')
    await page.getByTestId('edit-provider').click()
    await page.getByTestId('provider-label').fill('Example Inc.')
    await page.getByTestId('provider-issuer').fill(issuer)
    await page.getByTestId('provider-clientId').fill('haechi')
    await page.getByTestId('provider-secret').fill('a secret')
    await page.getByTestId('provider-operator').fill('netops')
    await page.getByTestId('provider-operator').press('Enter')
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'provider-en-light')
    await page.getByTestId('save-provider').click()
    await page.getByTestId('provider').getByText('Example Inc.').waitFor()
    t.like(fixture.provider, { issuer, roles: { viewer: [], operator: ['netops'], administrator: [] }, others: null })
    await page.getByTestId('user-menu').click()
    await page.getByTestId('sign-out').click()
    t.is(await page.getByTestId('sign-in-provider').getAttribute('href'), '/api/v1/session/provider/begin?to=%2Fusers')
    t.deepEqual(errors, [])
    await page.goto('/?refused=role')
    await page.getByText('None of your groups at the identity provider is mapped to a role').waitFor()
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'sign-in-refused-en-light')
  })
})

withBrowser('bug: concurrent edits of the identity provider show a conflict and overwrite nothing', async (t) => {
  const { issuer, close } = await startTestProvider([])
  t.teardown(close)
  await opened({ language: 'ko' }, async ({ page, errors, fixture }) => {
    const before = {
      label: 'Example',
      issuer,
      clientId: 'haechi',
      scopes: 'openid',
      nameClaim: 'name',
      roleClaim: 'groups',
      roles: { viewer: [], operator: ['netops'], administrator: ['netadmins', 'interns'] },
      others: null,
      authority: '',
      url: '',
    }
    fixture.provider = before
    await page.goto('/users')
    await page.getByTestId('edit-provider').click()
    await page.getByTestId('provider-label').fill('Example Inc.')
    const theirs = { ...before, roles: { ...before.roles, administrator: ['netadmins'] } }
    fixture.provider = theirs
    await page.getByTestId('save-provider').click()
    await page.getByTestId('provider-conflict').getByText('역할 › 관리자').waitFor()
    t.deepEqual(fixture.provider, theirs)
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'provider-conflict-ko-light')
    await page.getByTestId('save-provider').click()
    await page.getByTestId('provider').getByText('Example Inc.').waitFor()
    t.deepEqual(fixture.provider, { ...theirs, label: 'Example Inc.' })
    // A removal also checks the version that the user saw.
    await page.getByTestId('remove-provider').click()
    fixture.provider = before
    await page.getByTestId('confirm').click()
    await page.getByText('그사이 다른 관리자가 ID 공급자를 변경하여').waitFor()
    t.deepEqual(fixture.provider, before)
    // The browser logs the refused requests, and no other error.
    t.true(
      errors.every((error) => error.includes('412')),
      errors.join('\n'),
    )
  })
})

withBrowser('signing out with a draft asks first, and leaves nothing behind', async (t) => {
  await opened({}, async ({ page }) => {
    await page.goto('/listeners/orders-db')
    await page.getByTestId('listener-port').fill('5433')
    await page.getByTestId('draft-bar').waitFor()
    const leave = async () => {
      await page.getByTestId('user-menu').click()
      await page.getByTestId('sign-out').click()
    }
    await leave()
    await page.getByRole('dialog').getByRole('button', { name: 'Cancel' }).click()
    t.true(await page.getByTestId('draft-bar').isVisible())
    await leave()
    await screenshot(page, 'sign-out-en-light')
    await page.getByTestId('confirm').click()
    await page.getByTestId('sign-in').waitFor()
    await signIn(page, 'park', '/listeners/orders-db')
    t.is(await page.getByTestId('draft-bar').count(), 0)
    t.is(await page.evaluate(() => sessionStorage.getItem('haechi.draft')), null)
  })
})

withBrowser('an appliance is invited by a short secret', async (t) => {
  await opened({}, async ({ page }) => {
    await page.goto('/nodes')
    await page.getByTestId('new-token').click()
    await page.getByText('Appliance', { exact: true }).click()
    await screenshot(page, 'invite-en-light')
    await page.getByTestId('create-secret').click()
    await page.getByTestId('join-secret').waitFor()
    t.regex(await page.getByTestId('join-secret').innerText(), /press j[^]*(\w{5}-){5}\w\b[^]*10\.20\.0\.11:8443/)
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'invited-en-light')
  })
})

withBrowser(
  'a lost connection shows links to other consoles and recovers; an ended session shows the sign-in',
  async (t) => {
    await opened({}, async ({ page, fixture }) => {
      await openOverview(page)
      await settled(page)
      fixture.acceptLive = false
      fixture.dropLive()
      const banner = page.getByTestId('connection-lost')
      await banner.waitFor()
      t.is(await banner.getByRole('link').getAttribute('href'), 'http://10.20.0.12:8443/')
      t.deepEqual(await seriousFaults(page), [])
      await screenshot(page, 'connection-lost-en-light')
      fixture.acceptLive = true
      await banner.waitFor({ state: 'detached' })
      fixture.endSessions()
      await page.getByText('Your session has ended.').waitFor()
    })
  },
)

withBrowser('nodes: a token is shown once with its command, and removing one needs its name', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    await page.goto('/nodes')
    await page.getByTestId('new-token').click()
    await page.getByTestId('node-name').fill('haechi-3')
    t.true(await page.getByTestId('create-token').isDisabled())
    await page.getByTestId('node-address').fill('10.20.0.14')
    await page.getByTestId('create-token').click()
    t.regex(
      await page.getByTestId('join-token').locator('code').first().innerText(),
      /^haechi node join haechi1\.[\w-]+ --dir \/var\/lib\/haechi --name haechi-3 --address 10\.20\.0\.14:7400 --api 10\.20\.0\.14:8443 --role node$/,
    )
    await page.getByTestId('join-token').getByRole('button', { name: 'Close' }).click()
    await page.getByRole('button', { name: 'Remove haechi-w' }).click()
    t.true(await page.getByTestId('confirm').isDisabled())
    await page.getByLabel('Type haechi-w to confirm').fill('haechi-w')
    await page.getByTestId('confirm').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    t.is(fixture.overview(false).nodes.length, 2)
  })
})

withBrowser('a pasted certificate shows its notes, and another is removed after confirmation', async (t) => {
  await opened({ user: 'kim' }, async ({ page, fixture, errors }) => {
    useShopCertificate(fixture)
    const selfSigned = await keyPair(['blog.example.org'], 90, {})
    await page.goto('/certificates')
    await settled(page)
    t.is(
      await page.getByRole('button', { name: 'Remove shop' }).getAttribute('aria-disabled'),
      'true',
      'the configuration uses it',
    )
    await page.getByTestId('new-certificate').click()
    await page.getByTestId('certificate-name').fill('Shop')
    await page.getByText('Only lower-case letters').waitFor()
    await page.getByTestId('certificate-name').fill('shop')
    await page.getByText('shop', { exact: false }).first().waitFor()
    t.true(await page.getByTestId('certificate-put').isDisabled())
    await page.getByTestId('certificate-name').fill('blog')
    await page.getByTestId('certificate-pem').fill(selfSigned.chain)
    await page.getByTestId('certificate-key').fill(selfSigned.key)
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'certificate-add')
    await page.getByTestId('certificate-put').click()
    await page.getByText('The certificate is self-signed').waitFor()
    t.false(
      fixture.state().certificates.some(({ name }) => name === 'blog'),
      'nothing is stored before it was read',
    )
    await page.getByTestId('certificate-confirm').click()
    await page.locator('[data-row=blog]').waitFor()
    await page.getByRole('button', { name: 'Remove legacy' }).click()
    await page.getByText('Its private key is deleted from the cluster').waitFor()
    await page.getByTestId('confirm').click()
    await page.locator('[data-row=legacy]').waitFor({ state: 'detached' })
    t.deepEqual(
      fixture.state().certificates.map(({ name }) => name),
      ['api', 'blog', 'partners', 'shop'],
    )
    t.deepEqual(errors, [])
  })
})

withBrowser('bug: a replacement certificate is previewed before use, and can be rolled back', async (t) => {
  await opened({ user: 'kim' }, async ({ page, fixture, errors }) => {
    useShopCertificate(fixture)
    const { chain, key } = await keyPair(['shop.example.org'], 90)
    const namesOf = (name: string) => describe(fixture.state().certificate(name)!).certificates[0]?.names
    const paste = async () => {
      await page.getByTestId('certificate-pem').fill(chain)
      await page.getByTestId('certificate-key').fill(key)
      await page.getByTestId('certificate-put').click()
    }
    await page.goto('/certificates')
    await settled(page)
    const before = namesOf('shop')
    await page.getByRole('button', { name: 'Replace shop' }).click()
    await paste()
    const change = page.getByTestId('certificate-change')
    await change
      .getByText('Listener web: www.example.org is left without a valid certificate, so its clients get a TLS error.')
      .waitFor()
    await change.getByText('It expires before the current certificate.').waitFor()
    t.deepEqual(await change.locator('[data-row="Issued to"] td').allInnerTexts(), [
      'Issued to',
      'www.example.org\nexample.org\nshop.example.org',
      'shop.example.org',
    ])
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'certificate-change')
    t.deepEqual(namesOf('shop'), before)
    // Going back restores the form's values.
    await page.getByRole('button', { name: 'Back', exact: true }).click()
    t.is(await page.getByTestId('certificate-pem').inputValue(), chain)
    await page.getByTestId('certificate-put').click()
    await page.getByTestId('certificate-confirm').click()
    await change.waitFor({ state: 'detached' })
    t.deepEqual(namesOf('shop'), ['shop.example.org'])
    await page.getByRole('button', { name: 'Chain of shop' }).click()
    await page.getByTestId('certificate-replaced-shop').getByText('www.example.org, example.org').waitFor()
    await page.getByRole('button', { name: 'Roll back shop' }).click()
    await change.getByText('www.example.org').waitFor()
    t.deepEqual(await seriousFaults(page), [])
    await screenshot(page, 'certificate-roll-back')
    await page.getByTestId('confirm').click()
    await change.waitFor({ state: 'detached' })
    t.deepEqual(namesOf('shop'), before)
    // A new certificate without findings skips the preview.
    await page.getByTestId('new-certificate').click()
    await page.getByTestId('certificate-name').fill('fresh')
    await paste()
    await page.locator('[data-row=fresh]').waitFor()
    // Each of the two previews is first refused for its hard effects.
    t.deepEqual(
      errors.filter((text) => !text.includes('409')),
      [],
    )
  })
})
