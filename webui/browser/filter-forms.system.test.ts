/**
 * The console in a browser: edge filters of listeners and routes, their shared settings and authentication providers.
 */
import type { Locator, Page } from 'playwright-core'
import type { ConfigurationDocument } from '../../node/api/contract/types.ts'
import { countryDatabase } from '../../node/traffic/proxy/testing/mmdb.ts'
import { opened, seriousFaults, unfold, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const field = (within: Locator, label: string): Locator => within.getByLabel(label, { exact: true }).first()

async function expand(section: Locator): Promise<Locator> {
  const head = section.locator('.h-fold').first()
  if ((await head.getAttribute('aria-expanded')) === 'false') await head.click()
  return section
}

async function choose(select: Locator, option: string): Promise<void> {
  await select.click()
  await select.page().getByRole('option', { name: option, exact: true }).click()
}

async function enter(list: Locator, value: string): Promise<void> {
  await list.fill(value)
  await list.press('Enter')
}

async function setMode(filters: Locator, name: string, mode: string): Promise<Locator> {
  const filter = await expand(filters.getByTestId(`filter-${name}`))
  await choose(filter.getByTestId('filter-mode'), mode)
  return filter
}

async function giveName(page: Page, name: string): Promise<void> {
  await page.getByTestId('object-name').fill(name)
  await page.getByTestId('object-name-done').click()
  await page.getByTestId('object-name').waitFor({ state: 'detached' })
}

async function addProvider(page: Page, type: string, name: string): Promise<Locator> {
  await page.getByTestId(`add-provider-${type}`).click()
  await giveName(page, name)
  return page.getByTestId(`provider-${name}`)
}

/** Applies the draft. Returns the text of the review and the applied document. */
async function apply(page: Page): Promise<{ review: string; document: ConfigurationDocument }> {
  await page.getByTestId('draft-review').click()
  const review = await page.getByTestId('changes').innerText()
  await wholePage(page, 'filters-review')
  await page.getByTestId('apply').click()
  await page.getByTestId('applied-close').click()
  const { document } = (await (await page.request.get('/api/v1/config')).json()) as { document: ConfigurationDocument }
  return { review, document }
}

async function uploadCountries(page: Page): Promise<number> {
  const { csrfToken } = (await (await page.request.get('/api/v1/session')).json()) as { csrfToken: string }
  const headers = { 'content-type': 'application/octet-stream', 'x-csrf-token': csrfToken }
  return (await page.request.put('/api/v1/files/countries', { headers, data: countryDatabase() })).status()
}

/** With HAECHI_SCREENSHOTS=1, saves the page in both languages. */
async function pictures(page: Page, name: string): Promise<void> {
  if (process.env['HAECHI_SCREENSHOTS'] !== '1') return
  for (const [language, label] of [
    ['ko', '한국어'],
    ['en', 'English'],
  ] as const) {
    await page.getByTestId('language').click()
    await page.getByRole('menu').getByText(label).click()
    await page.locator(`html[lang=${language}]`).waitFor()
    await wholePage(page, `${name}-${language}`)
  }
}

const secret = 'a secret of more than thirty-two bytes'

withBrowser('an administrator adds providers of every type, and an operator cannot change them', async (t) => {
  await opened({}, async ({ page, errors, fixture, origin }) => {
    await page.goto('/listeners')
    await expand(page.getByTestId('auth-providers'))
    const oidc = await addProvider(page, 'oidc', 'staff')
    await field(oidc, 'Issuer URL').fill('https://login.example.com')
    await field(oidc, 'Client ID').fill('shop')
    await field(oidc, 'Client secret').fill(secret)
    const jwt = await addProvider(page, 'jwt', 'tokens')
    await field(jwt, 'JWKS URL').fill('https://login.example.com/keys')
    await field(jwt, 'Issuer').fill('https://login.example.com')
    await enter(field(jwt, 'Audiences'), 'shop')
    const basic = await addProvider(page, 'basic', 'testers')
    await field(basic, 'Users 1: User name').fill('tester')
    await field(basic, 'Users 1: Password').fill(secret)
    await enter(field(basic, 'Users 1: Groups'), 'Test team')
    const ldap = await addProvider(page, 'ldap', 'company')
    await enter(field(ldap, 'Servers'), 'ldaps://127.0.0.1')
    await field(ldap, 'Base DN').fill('dc=example')
    await enter(field(ldap, 'Required groups'), 'cn=Test team,dc=example')
    const signed = await addProvider(page, 'signedUrl', 'downloads')
    await field(signed, 'Signing keys 1: Name').fill('first')
    await field(signed, 'Signing keys 1: Secret').fill(secret)
    await choose(field(await addProvider(page, 'forward', 'gate'), 'Pool'), 'static')

    const { review, document } = await apply(page)
    t.regex(review, /authProviders/)
    t.false((review + JSON.stringify(document)).includes(secret))
    t.like(document.authProviders, {
      oidc: [{ name: 'staff', issuer: 'https://login.example.com', clientId: 'shop' }],
      jwt: [{ name: 'tokens', jwksUrl: 'https://login.example.com/keys', audiences: ['shop'] }],
      basic: [{ users: [{ name: 'tester', groups: ['Test team'] }] }],
      ldap: [{ servers: ['ldaps://127.0.0.1'], requiredGroups: ['cn=Test team,dc=example'] }],
      signedUrl: [{ keys: [{ name: 'first' }] }],
      forward: [{ name: 'gate', pool: 'static' }],
    })
    t.regex(document.authProviders!.oidc[0]!.clientSecret!, /^sealed:/)
    await unfold(page)
    t.is(await field(oidc, 'Client secret').inputValue(), '')
    t.deepEqual(await seriousFaults(page), [])
    await pictures(page, 'auth-providers')

    await page.context().addCookies([{ name: 'haechi_session', value: await fixture.startSession('kim'), url: origin }])
    await page.goto('/listeners')
    await expand(page.getByTestId('auth-providers'))
    t.false(await field(await expand(oidc), 'Client ID').isEditable())
    await page.goto('/pools/static')
    await page.getByText('gate (forward auth)').waitFor()
    t.true(await page.getByRole('button', { name: 'Rename' }).isDisabled())
    t.deepEqual(errors, [])
  })
})

withBrowser('filters are set on a listener, and a route inherits, replaces or turns off each', async (t) => {
  await opened({}, async ({ page, errors }) => {
    t.is(await uploadCountries(page), 201)
    await page.goto('/listeners')
    await expand(page.getByTestId('auth-providers'))
    const provider = await addProvider(page, 'jwt', 'tokens')
    await field(provider, 'JWKS URL').fill('https://login.example.com/keys')
    await field(provider, 'Issuer').fill('https://login.example.com')
    await enter(field(provider, 'Audiences'), 'shop')
    const shared = await expand(page.getByTestId('filter-settings'))
    await choose(field(shared, 'Country database'), 'countries')
    await field(shared, 'WAF processes').fill('3')
    await field(shared, 'Cache size').fill('1')

    await page.getByRole('link', { name: 'web', exact: true }).click()
    const filters = await expand(page.getByTestId('listener-filters'))
    await field(await setMode(filters, 'ban', 'On'), 'Error limit').fill('20')
    await enter(field(await setMode(filters, 'geo', 'On'), 'Allowed countries'), 'kr')
    await enter(field(await setMode(filters, 'cors', 'On'), 'Allowed origins'), 'https://app.example.com')
    await field(await setMode(filters, 'challenge', 'On'), 'Request threshold').fill('500')
    await choose(field(await setMode(filters, 'auth', 'On'), 'Provider'), 'tokens')
    const waf = await setMode(filters, 'waf', 'On')
    t.is(await field(waf, 'Mode').inputValue(), 'Detect only')
    await choose(field(waf, 'Mode'), 'Block')
    await field(waf, 'Add to Exclusions').click()
    await field(waf, 'Exclusions 1: Rule ID').fill('942100')
    await setMode(filters, 'compression', 'On')
    const cache = await setMode(filters, 'cache', 'On')
    await field(cache, 'Add to TTL rules').click()
    await field(cache, 'TTL rules 1: TTL').fill('5m')
    await expand(page.getByTestId('listener-access'))
    await page.getByTestId('listener-rate-limit').press('Space')
    await choose(page.getByTestId('rate-limit-scope'), 'Whole cluster')

    await page.getByTestId('route-open').first().click()
    const route = await expand(page.getByTestId('route-details'))
    await enter(field(route, 'Countries'), 'jp')
    const routeFilters = await expand(page.getByTestId('route-filters'))
    await setMode(routeFilters, 'cache', 'Off')
    await choose(field(await setMode(routeFilters, 'waf', 'Own settings'), 'Mode'), 'Detect only')
    t.is(await page.getByTestId('route-filter-summary').innerText(), 'WAF · Cache: off')
    t.deepEqual(await seriousFaults(page), [])
    await pictures(page, 'filters')

    // The cache size is too small. Its problem links to the field.
    await page.getByTestId('draft-review').click()
    await page.getByRole('link', { name: 'Cache store › Maximum size' }).click()
    await field(shared, 'Cache size').fill('67108864')
    for (const limit of ['1073741824', '']) await field(shared, 'Disk cache limit').fill(limit)
    t.true(await provider.getByRole('button', { name: 'Remove', exact: true }).isDisabled())
    await provider.getByRole('button', { name: 'Rename' }).click()
    await giveName(page, 'partners')

    const { review, document } = await apply(page)
    t.regex(review, /Listener web › Route api › WAF/)
    t.like(document, {
      cacheStore: { maxBytes: 67_108_864, disk: undefined },
      geoDatabases: { country: 'countries' },
      wafEngine: { processes: 3 },
    })
    const web = document.listeners.find(({ name }) => name === 'web')!
    t.like(web, {
      ban: { errors: 20 },
      geo: { allowCountries: ['KR'] },
      cors: { origins: ['https://app.example.com'] },
      challenge: { requests: 500 },
      auth: { provider: 'partners' },
      waf: { mode: 'block', exclusions: [{ rule: 942100 }] },
      compression: { encodings: ['zstd', 'br', 'gzip'] },
      cache: { ttl: [{ statuses: '200', freshFor: '5m' }] },
      rateLimit: { scope: 'cluster' },
    })
    t.like(web.routes[0], {
      match: { countries: ['JP'] },
      auth: undefined,
      cache: { enabled: false },
      waf: { mode: 'detect', exclusions: undefined },
    })
    t.deepEqual(errors, [])
  })
})

withBrowser('a route and the default pool get WAF exclusions, and keep the settings of the listener', async (t) => {
  await opened({ scene: 'edge' }, async ({ page, errors }) => {
    await page.goto('/listeners/web')
    const defaultPool = await expand(page.getByTestId('listener-waf-exclusions'))
    await field(defaultPool, 'Add to Default pool exclusions').click()
    await field(defaultPool, 'Default pool exclusions 1: Tag').fill('attack-xss')
    await field(defaultPool, 'Default pool exclusions 1: Host').fill('cms.example.com')
    await page.getByTestId('route-open').nth(1).click()
    const route = await expand(page.getByTestId('route-waf-exclusions'))
    await field(route, 'Add to Route exclusions').click()
    await field(route, 'Route exclusions 1: Rule ID').fill('942100')
    for (let i = 0; i < 3; i++) await field(route, 'Add to Route exclusions').click()
    await field(route, 'Route exclusions 2: Application profile').fill('git')
    await field(route, 'Route exclusions 3: Free-text field').fill('arg:text')
    await field(route, 'Route exclusions 4: Bodies are files').press('Space')
    await field(route, 'Route exclusions 4: Path pattern').fill('/*/files')
    await pictures(page, 'waf-exclusions')
    const { document } = await apply(page)
    const web = document.listeners.find(({ name }) => name === 'web')!
    t.deepEqual(web.defaultPoolWafExclusions, [{ tag: 'attack-xss', host: 'cms.example.com' }])
    const tuning = [{ profile: 'git' }, { freeText: 'arg:text' }, { files: true, pathPattern: '/*/files' }]
    t.deepEqual([web.routes[1]!.wafExclusions, web.routes[1]!.waf], [[{ rule: 942100 }, ...tuning], undefined])
    t.deepEqual(errors, [])
  })
})

withBrowser('a route serves a directory and replaces text', async (t) => {
  await opened({}, async ({ page, errors }) => {
    await page.goto('/listeners/web')
    await page.getByTestId('route-open').first().click()
    const route = page.getByTestId('route-details')
    await choose(page.getByTestId('route-action'), 'Static files')
    await field(route, 'Directory').fill('/srv/www')
    await field(route, 'Fallback file').fill('/index.html')
    const replace = await setMode(await expand(route.getByTestId('route-filters')), 'replace', 'Own settings')
    await replace.getByRole('button', { name: /^Add/ }).click()
    await field(replace, 'Replacements 1: Find').fill('old text ')
    await pictures(page, 'route-static')
    const { document } = await apply(page)
    t.like(document.listeners.find(({ name }) => name === 'web')!.routes[0], {
      pool: undefined,
      static: { directory: '/srv/www', fallback: '/index.html' },
      replace: { rules: [{ find: 'old text ', with: '' }] },
    })
    t.deepEqual(errors, [])
  })
})

withBrowser('a listener buffers requests, and a pool allows older TLS', async (t) => {
  await opened({}, async ({ page, errors }) => {
    await page.goto('/listeners/web')
    const buffering = await setMode(await expand(page.getByTestId('listener-filters')), 'requestBuffering', 'On')
    t.is((await field(buffering, 'Maximum size').inputValue()).replaceAll(/\D/g, ''), '4294967296')
    await field(buffering, 'Maximum size').fill('1048576')
    await choose(field(buffering, 'Larger bodies'), 'Stream')
    await pictures(page, 'request-buffering')
    const { listeners } = (await apply(page)).document
    t.like(listeners.find(({ name }) => name === 'web')!.requestBuffering, { oversizedBody: 'stream' })
    await page.goto('/pools/shop')
    const tls = await expand(page.getByTestId('pool-tls'))
    await tls.getByTestId('pool-tls-enabled').check({ force: true })
    await choose(field(await expand(page.getByTestId('health-check')), 'Check type'), 'HTTPS')
    await choose(field(tls, 'Profile'), 'Insecure')
    await enter(field(tls, 'Cipher suites'), 'AES128-SHA')
    await pictures(page, 'older-tls')
    const { pools } = (await apply(page)).document
    t.like(pools.find(({ name }) => name === 'shop')!.tls, { profile: 'insecure', ciphers: ['AES128-SHA'] })
    t.deepEqual(errors, [])
  })
})
