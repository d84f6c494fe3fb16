/** The console in a browser: the policy and the exposure on the page of a site. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Page } from 'playwright-core'
import { inherit } from '../../node/config/inheritance/inherit.ts'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { opened, overflow, settled, screenshot, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'
import { withSiteEntry, withSitePolicies } from '../fixture/sites.ts'
import { completed } from '../src/draft/model/operations.ts'
import { expandedOf } from '../../node/config/testing/revisions.ts'

demand('whole-core')

const host = 'shop.example.org'

async function click(page: Page, ...testIds: string[]): Promise<void> {
  for (const id of testIds) await page.getByTestId(id).click()
}

/** The node refuses the preview of a form that is not filled in yet, and the browser logs that. */
const withoutPreviews = (errors: readonly string[]) => errors.filter((text) => !text.includes('status of 422'))

const pathRow = (page: Page, path: string) => page.getByTestId('site-paths').locator(`[data-row="${path}"]`)

async function apply(page: Page): Promise<void> {
  await click(page, 'site-apply')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
}

async function adopt(page: Page, name: string): Promise<void> {
  await page.goto(`/sites/${name}`)
  await click(page, 'site-adopt')
  await apply(page)
}

for (const { name, ...options } of [
  { name: 'desktop', language: 'en', width: 1440 },
  { name: 'phone-ko', language: 'ko', width: 390 },
] as const) {
  withBrowser(`${name}: each daily job is added, shown and turned off, without a draft`, async (t) => {
    await opened(options, async ({ page, fixture, errors }) => {
      const routes = [{ name: 'shop', hosts: [host], pool: 'own' }]
      const plain = { name: 'plain', address: '192.0.2.250', port: 80, routes }
      const secure = { ...plain, name: 'secure', port: 443, protocol: 'https', tls: { certificates: ['shop'] } }
      const pool = { name: 'own', members: [{ name: 'a', address: '127.0.0.1', port: 9 }] }
      const other = { ...plain, name: 'other', port: 81, routes: [{ name: 'old', hosts: ['old.test'], pool: 'shop' }] }
      fixture.otherApplies(
        (old) => completed({ ...old, pools: [...old.pools, pool], listeners: [plain, secure, other] } as typeof old),
        'jobs',
      )
      for (const name of [host, 'old.test']) await adopt(page, name)
      await page.goto(`/sites/${host}`)
      await click(page, 'site-add')
      await screenshot(page, `site-add-${name}`)
      await page.keyboard.press('Escape')
      const jobs = [
        ['sticky', 'sticky', {}],
        ['health', 'health', { healthPath: '/healthz' }],
        ['errorPage', 'errorPage', {}],
        ['https', 'https', {}],
        ['address', 'address-192.0.2.251', { ip: '192.0.2.251' }],
        ['domain', 'domain-old.test', { oldDomain: 'old.test' }],
      ] as const
      for (const [job, row, fields] of jobs) {
        await click(page, 'site-add', `add-job-${job}`)
        if (job === 'address') {
          await click(page, 'input-place')
          await page.getByRole('option').nth(-2).click()
        }
        for (const [field, text] of Object.entries(fields)) await page.getByTestId(`input-${field}`).fill(text)
        await page.locator('[data-testid=site-apply]:enabled').waitFor()
        await screenshot(page, `site-job-${job}-${name}`)
        await apply(page)
        await page.getByTestId(`job-${row}`).waitFor()
      }
      await click(page, 'site-add-path')
      await page.getByTestId('path-path').fill('/old')
      await page.getByTestId('path-kind').selectOption('redirect')
      await page.getByTestId('path-target').fill('/new')
      await apply(page)
      await pathRow(page, '/old').getByText('/new').waitFor()
      const { pools, listeners } = expandedOf(fixture.current.document)
      t.like(pools.at(-1), { persistence: { type: 'cookie' }, healthCheck: { path: '/healthz' } })
      t.like(fixture.current.document.sites, [
        {
          hosts: [host],
          errorPages: [{ statuses: [502, 503, 504] }],
          paths: [{ path: '/old', redirect: { status: 301, prefix: '/new' } }],
        },
        { hosts: ['old.test'], redirect: { host } },
      ])
      t.deepEqual(
        listeners.map(({ address, port, routes: all }) => `${address}:${port} ${all[0]!.redirect?.status}`).sort(),
        ['250:443 301', '250:80 308', '250:81 301', '251:443 301', '251:80 308'].map((end) => `192.0.2.${end}`),
      )
      t.is(await page.getByTestId('draft-bar').count(), 0)
      t.deepEqual(await seriousFaults(page), [])
      t.true((await overflow(page)) <= 0)
      await wholePage(page, `site-jobs-${name}`)
      await pathRow(page, '/old').getByRole('button').last().click()
      await apply(page)
      await pathRow(page, '/old').waitFor({ state: 'detached' })
      for (const [, row] of jobs.toReversed()) {
        await click(page, `off-job-${row}`)
        await apply(page)
        await page.getByTestId(`job-${row}`).waitFor({ state: 'detached' })
      }
      t.deepEqual(errors, [])
    })
  })
}

withBrowser(
  'bug: on a slow node, a dialog neither sends a wrong request nor starts from an old revision',
  async (t) => {
    await opened({}, async ({ page, fixture, errors }) => {
      fixture.otherApplies(withSiteEntry, 'store')
      await adopt(page, 'api.example.com')
      await page.route(/\/api\/v1\/(config|sites|sites\/[^/]+\/settings)$/, async (route) => {
        await sleep(1000)
        await route.continue()
      })
      await page.goto('/sites/store.test')
      await click(page, 'site-add', 'add-job-domain')
      await page.getByTestId('input-oldDomain').fill('api.example.com')
      await apply(page)
      for (const servers of ['10.20.5.13:8080', '10.20.5.14:8080']) {
        await click(page, 'site-edit')
        await page.getByTestId('site-servers').fill(servers)
        await apply(page)
      }
      t.deepEqual(errors, [])
    })
  },
)

withBrowser('dialogs edit the policy of a site, and a provider is created in place', async (t) => {
  await opened({ scene: 'edge' }, async ({ page, errors }) => {
    const config = async () => ((await (await page.request.get('/api/v1/config')).json()) as ConfigView).document
    const [before] = (await config()).listeners
    await page.goto('/sites/API.example.com')
    for (const title of ['Mean latency', 'Cache hit ratio'])
      await page.getByTestId('site-traffic').locator('.h-plots').getByText(title).first().waitFor()
    const dialog = page.getByRole('dialog')
    const toggle = () => dialog.getByRole('switch').first().press('Space')
    await click(page, 'change-filter-cache')
    await dialog.getByText('Inherited', { exact: true }).waitFor()
    await toggle()
    await apply(page)
    await page.getByTestId('filter-cache').getByText('Off here').waitFor()
    await page.getByTestId('filter-waf').getByText('route web/api (Detect').waitFor()
    await click(page, 'change-filter-waf')
    await toggle()
    await page.getByText('WAF (Block)').waitFor()
    await screenshot(page, 'site-waf')
    await apply(page)
    await page.getByTestId('off-filter-waf').waitFor()
    await click(page, 'site-add', 'add-filter-rateLimit')
    await apply(page)
    await page.getByTestId('off-filter-rateLimit').waitFor()
    await click(page, 'site-add', 'add-filter-auth')

    await page.getByTestId('new-provider').click()
    await page.getByTestId('object-name-done').click()
    await page.getByText(/^Still to fill in: .*Issuer/).waitFor()
    t.is(await page.locator('[aria-invalid=true]').count(), 0, 'a new provider opens without an error')
    await page.getByRole('dialog', { name: 'oidc (OpenID Connect)' }).getByRole('button', { name: 'Cancel' }).click()
    await page.getByTestId('new-provider').click()
    await page.getByTestId('provider-type').click()
    await page.getByRole('option', { name: 'Basic authentication' }).click()
    await page.getByTestId('object-name-done').click()
    await page.getByLabel('Users 1: User name').fill('tester')
    await page.getByLabel('Users 1: Password', { exact: true }).fill('a long enough password')
    await screenshot(page, 'site-provider')
    await page.getByTestId('provider-done').click()
    await page.getByTestId('provider-done').waitFor({ state: 'detached' })
    t.deepEqual(await seriousFaults(page), [])
    await apply(page)
    await wholePage(page, 'site-filters')

    const { listeners, sites, authProviders } = await config()
    t.like(sites?.[0], {
      hosts: ['api.example.com'],
      cache: { enabled: false },
      auth: { provider: 'basic' },
      rateLimit: { requests: 100 },
    })
    t.like(inherit('waf', [listeners[0], sites?.[0]]), { mode: 'block' })
    t.deepEqual(listeners[0], before)
    t.deepEqual([authProviders?.oidc, authProviders?.basic[0]?.users[0]?.name], [[], 'tester'])
    t.deepEqual(withoutPreviews(errors), [])
  })
})

withBrowser('the guard of a shared route is shown, and filters leave all routes alone', async (t) => {
  await opened({ scene: 'edge' }, async ({ page, errors }) => {
    const get = async (path: string) => (await page.request.get(`/api/v1${path}`)).json()
    const { document, revision } = await get('/config')
    const [{ name: pool }] = document.pools
    const access = { allowSources: ['10.0.0.0/8'] }
    const routes = [
      { name: 'admin', paths: ['/admin'], pool, access },
      { name: 'blog', hosts: ['news.test'], paths: ['/blog'], pool },
    ]
    const listeners = [{ name: 'imported', address: '192.0.2.250', port: 8099, pool, routes }, ...document.listeners]
    const headers = { 'if-match': `"${revision}"`, 'x-csrf-token': (await get('/session')).csrfToken }
    const response = await page.request.put('/api/v1/config?accept=all', { headers, data: { ...document, listeners } })
    t.is(response.status(), 200, await response.text())

    await page.goto('/sites/news.test')
    const before = (await get('/config')).document
    await page.getByTestId('filter-access').getByText('route imported/admin').waitFor()
    await click(page, 'site-add', 'add-filter-rateLimit')
    await apply(page)
    await wholePage(page, 'site-shared-routes')
    const { sites, ...rest } = (await get('/config')).document
    t.like(sites, [{ hosts: ['news.test'], rateLimit: { requests: 100 }, access: undefined }])
    t.deepEqual(rest, before)
    t.deepEqual(errors, [])
  })
})

for (const { name, ...options } of [
  { name: 'desktop', language: 'en', width: 1440 },
  { name: 'phone-ko', language: 'ko', width: 390 },
] as const) {
  withBrowser(`${name}: paths get an access list and an exception, and the review names a removed guard`, async (t) => {
    await opened(options, async ({ page, fixture, errors }) => {
      fixture.otherApplies(withSitePolicies, 'site policies')
      const [company] = fixture.current.document.sites!
      await page.goto('/sites/api.example.com')
      await click(page, 'site-add-path')
      await page.getByTestId('path-path').fill('/staff/*')
      await page.getByTestId('path-allow').fill('ofice')
      await page.getByTestId('path-allow').and(page.locator('[aria-invalid=true]')).fill('192.0.2.9')
      await page.getByRole('dialog').getByRole('button', { name: 'office' }).first().click()
      await screenshot(page, `site-access-${name}`)
      await apply(page)
      await pathRow(page, '/staff').waitFor()
      await click(page, 'site-add-path')
      await page.getByTestId('path-path').fill('/hooks')
      await page.getByRole('dialog').locator('[value=rateLimit]').check()
      await screenshot(page, `site-path-${name}`)
      await apply(page)
      await pathRow(page, '/hooks').waitFor()
      await page.getByTestId('site-exposure').getByText('api.example.com/staff').first().waitFor()
      t.regex(await page.getByTestId('site-exposure').innerText(), /· (policy api \/staff|api \/staff 정책)/)
      await page.getByTestId('site-exposure').evaluate((panel) => panel.scrollIntoView())
      await screenshot(page, `site-exposure-${name}`)
      t.deepEqual(await seriousFaults(page), [])
      t.true((await overflow(page)) <= 0)
      await wholePage(page, `site-policy-${name}`)

      await pathRow(page, '/admin').getByRole('button').last().click()
      await page
        .getByTestId('site-preview')
        .locator('.h-status-bad')
        .getByText('api.example.com/admin')
        .first()
        .waitFor()
      await screenshot(page, `site-review-${name}`)
      await apply(page)
      const { sites } = fixture.current.document
      t.deepEqual(sites![0], company)
      t.like(sites![1]!.paths, [
        { path: '/.git', deny: true },
        { path: '/staff', access: { allowLists: ['office'], allowSources: ['192.0.2.9'] } },
        { path: '/hooks', except: ['rateLimit'] },
      ])

      await page.getByTestId('site-scope').getByRole('link', { name: 'company' }).click()
      await page.getByTestId('site-access').getByText('198.51.100.0/24').waitFor()
      await settled(page)
      t.deepEqual(withoutPreviews(errors), [])
    })
  })
}

withBrowser('a way around the guard of a route is accepted and revoked, and adoption closes it', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    const route = { name: 'wiki', hosts: ['wiki.test'], pool: 'wiki' }
    const admin = { ...route, name: 'admin', paths: ['/admin'], access: { allowSources: ['10.0.0.0/8'] } }
    const listeners = [
      { name: 'guarded', address: '192.0.2.250', port: 80, routes: [admin, route] },
      { name: 'open', address: '192.0.2.250', port: 8099, routes: [route] },
    ]
    fixture.otherApplies(
      (old) => completed({ ...old, pools: [...old.pools, { ...old.pools[0], name: 'wiki' }], listeners } as typeof old),
      'wiki',
    )
    await page.goto('/sites/wiki.test')
    const ways = page.getByTestId('way-around')
    await ways.getByRole('button', { name: 'Accept' }).first().click()
    await page.getByLabel('Reason').fill('Internal port')
    await click(page, 'confirm')
    await ways.getByText('Internal port').waitFor()
    await wholePage(page, 'site-way-around')
    await ways.getByRole('button', { name: 'Revoke acceptance' }).click()
    await click(page, 'confirm')
    await ways.getByText('Internal port').waitFor({ state: 'detached' })

    await click(page, 'site-adopt')
    await page.getByTestId('site-preview').getByText('/admin').first().waitFor()
    await screenshot(page, 'site-adopt')
    await click(page, 'site-apply')
    await pathRow(page, '/admin').getByText('Only 10.0.0.0/8').waitFor()
    for (const gone of [ways.first(), page.getByTestId('site-adopt')]) await gone.waitFor({ state: 'detached' })
    t.deepEqual(errors, [])
  })
})

withBrowser('the first click on Apply counts while a list field has unfinished text', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    fixture.otherApplies(withSitePolicies, 'site policies')
    const { hosts } = fixture.current.document.sites![1]!
    await page.goto('/sites/api.example.com')
    await click(page, 'change-site-policy')
    await page.getByRole('dialog').getByLabel('Host names').first().pressSequentially('a.test b.tesx')
    await page.keyboard.press('Backspace')
    await page.keyboard.type('t')
    await page.locator('[data-testid=site-apply]:enabled').click({ delay: 150 })
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    t.deepEqual(fixture.current.document.sites![1]!.hosts, [...hosts, 'a.test', 'b.test'])
  })
})

withBrowser(
  'the Overview lists sites with traffic and expiry, and two members are drained in one revision',
  async (t) => {
    await opened({}, async ({ page, fixture, errors }) => {
      const routes = [{ name: 'shop', hosts: [host], pool: 'shop' }]
      const secure = {
        name: 'secure',
        address: '192.0.2.250',
        port: 443,
        protocol: 'https',
        tls: { certificates: ['shop'] },
        routes,
      }
      fixture.otherApplies((old) => completed({ ...old, listeners: [...old.listeners, secure] } as typeof old), 'site')
      for (const [path, list] of [
        ['/sites', 'site-list'],
        ['/', 'overview-sites'],
      ] as const) {
        await page.goto(path)
        const row = page.getByTestId(list).locator(`[data-row="${host}"]`)
        await row.getByText(/\d+ days left/).waitFor()
        t.regex(await row.innerText(), /\/s/)
        await screenshot(page, list)
      }
      await page.getByTestId('overview-sites').getByRole('link', { name: host }).click()
      const members = () => fixture.current.document.pools.find(({ name }) => name === 'shop')!.members
      const [first, second, ...others] = members()
      const { revision } = fixture.current
      await page.getByTestId('site-paths').waitFor()
      await click(page, `actions-${first!.name}`, `drain-${first!.name}`, `also-${second!.name}`)
      await page.getByRole('dialog', { name: `Drain ${first!.name}, ${second!.name}` }).waitFor()
      await screenshot(page, 'drain-several')
      await click(page, 'confirm')
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      t.deepEqual(members(), [{ ...first!, state: 'drain' }, { ...second!, state: 'drain' }, ...others])
      t.is(fixture.current.revision, revision + 1)
      t.deepEqual(errors, [])
    })
  },
)
