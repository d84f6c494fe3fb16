/** The console in a browser: the pages of pools, listeners and certificates, for a site that is an entry. */
import type { Page } from 'playwright-core'
import { demand } from '../../testing/demands.ts'
import { opened, overflow, settled, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { withSiteEntry } from '../fixture/sites.ts'
import { completed } from '../src/draft/model/operations.ts'

demand('whole-core')

const linkToSite = 'a[href^="/sites/store.test"]'

async function applyDraft(page: Page): Promise<void> {
  await page.getByTestId('draft-review').click()
  await page.getByTestId('apply').click()
  await page.getByTestId('applied-close').click()
}

for (const { name, ...options } of [
  { name: 'desktop', language: 'en', width: 1440 },
  { name: 'phone-ko', language: 'ko', width: 360 },
] as const) {
  withBrowser(`${name}: each list and page names the site that an object comes from`, async (t) => {
    await opened(options, async ({ page, fixture, errors }) => {
      const acme = { accounts: [{ name: 'main', agreeToTerms: true, directory: 'https://127.0.0.1:9/directory' }] }
      fixture.otherApplies(
        (old) => withSiteEntry({ ...old, acme } as typeof old, { certificate: 'auto', acme: { name: 'ordered' } }),
        'store',
      )
      for (const [path, selector] of [
        ['/pools', '[data-row=store-api]'],
        ['/pools/store', '[role=note]'],
        ['/listeners', '[data-row=https]'],
        ['/listeners/https', '[data-testid=routes-of-sites] [data-row=store-api-upload]'],
        ['/servers', '[data-row="10.20.5.21"]'],
        ['/certificates', '[data-testid=acme-certificates]'],
      ] as const) {
        await page.goto(path)
        await page.locator(selector).locator(linkToSite).first().waitFor()
        await settled(page)
        t.true((await overflow(page)) <= 0, path)
        if (name === 'desktop') t.deepEqual(await seriousFaults(page), [], path)
        await wholePage(page, `entry${path.replaceAll('/', '-')}-${name}`)
      }
      await page.goto('/sites/store.test')
      await page.getByTestId('site-paths').getByRole('link', { name: 'store-api' }).waitFor()
      await page.getByTestId('site-routes').getByRole('link', { name: 'store-php' }).waitFor()
      for (const id of ['site-adopt', 'off-site-policy']) t.is(await page.getByTestId(id).count(), 0, id)
      await settled(page)
      t.true((await overflow(page)) <= 0)
      await wholePage(page, `entry-site-${name}`)
      t.deepEqual(errors, [])
    })
  })
}

withBrowser('edits of a site’s pool, listener and route are stored in its entry, and nothing derived is', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    fixture.otherApplies(withSiteEntry, 'store')
    const before = fixture.current.document
    await page.goto('/pools/store')
    const weight = page.getByLabel('Weight of 10-20-5-12-8080')
    await weight.fill('')
    await weight.fill('3')
    await page.getByTestId('pool-connections').getByRole('button').first().click()
    const retries = page.getByLabel('Retries', { exact: true })
    await retries.fill('')
    await retries.and(page.locator('[aria-invalid=true]')).pressSequentially('5')
    await page.locator('.h-page-head').getByText('edited').waitFor()

    await page.goto('/listeners/https?route=store-api')
    const ofSites = page.getByTestId('routes-of-sites')
    await ofSites.getByText('Read-only').waitFor()
    await ofSites.getByRole('button', { name: 'store-php' }).first().click()
    await ofSites.getByLabel('Description').fill('PHP')
    await page.getByTestId('add-route').click()
    await page.getByRole('combobox', { name: 'Path prefixes of route-1' }).fill('/status')
    await page.keyboard.press('Enter')
    await applyDraft(page)
    const { pools, listeners, sites } = fixture.current.document
    t.deepEqual(pools, before.pools)
    t.deepEqual(listeners.slice(0, -1), before.listeners)
    t.like(listeners.at(-1), { name: 'https', tls: undefined })
    t.deepEqual(
      listeners.at(-1)!.routes.map(({ paths }) => paths),
      [['/status']],
    )
    t.like(sites, [{ poolRetries: 5, servers: [{ weight: 1 }, { weight: 3 }], routes: [{ description: 'PHP' }] }])

    await page.goto('/sites/store.test')
    for (const id of ['actions-10-20-5-11-8080', 'drain-10-20-5-11-8080', 'confirm']) await page.getByTestId(id).click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    t.like(fixture.current.document.sites, [{ servers: [{ state: 'drain' }] }])
    t.deepEqual(errors, [])
  })
})

withBrowser('the YAML of a draft has the entry, and a fault in it is reported in Korean at its line', async (t) => {
  await opened({ language: 'ko' }, async ({ page, fixture }) => {
    fixture.otherApplies(withSiteEntry, 'store')
    await page.goto('/configuration')
    await page.getByTestId('yaml').getByText('store.test').first().waitFor()
    await page.getByTestId('edit-yaml').click()
    const editor = page.getByTestId('yaml-text')
    const text = await editor.inputValue()
    const withServer = (server: string): string => text.replace(/\{name: "10-20-5-12-8080".*\}/, server)
    await editor.fill(withServer('10.20.5.12:80800'))
    const line = text.split('\n').findIndex((one) => one.includes('10.20.5.12')) + 1
    t.regex(await page.locator('.h-problems li').innerText(), new RegExp(`${line}.*/sites/0/servers/1 .*[가-힣]`))
    await editor.fill(withServer('10.20.5.13:8080'))
    await page.getByTestId('take-over').click()
    await page.getByTestId('yaml').getByText('10.20.5.13').first().waitFor()
    t.notRegex(await page.getByTestId('yaml').innerText(), /store-api/)
    await page.getByTestId('draft-review').click()
    await page.getByTestId('changes').getByText('사이트 store').first().waitFor()
    await wholePage(page, 'entry-review-ko')
  })
})

withBrowser('a site in routes shows them with links, and offers only Adopt for its routing', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    const listener = { name: 'plain', address: '192.0.2.250', port: 80 }
    const routes = [{ name: 'wiki', hosts: ['wiki.test'], pool: 'shop' }]
    fixture.otherApplies((old) => completed({ ...old, listeners: [{ ...listener, routes }] } as typeof old), 'wiki')
    await page.goto('/sites/wiki.test')
    await page.getByTestId('site-routes').locator('a[href*="route=wiki"]').waitFor()
    await page.getByTestId('site-adopt').waitFor()
    await wholePage(page, 'site-in-routes')
    for (const id of ['site-remove', 'site-canary']) t.is(await page.getByTestId(id).count(), 0, id)
    await page.getByTestId('site-adopt').click()
    await page.getByTestId('site-apply').click()
    await page.getByTestId('site-remove').waitFor()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    await page.getByTestId('site-add-path').click()
    await page.getByTestId('path-path').fill('/upload')
    await page.getByTestId('path-limit').fill('1 MB')
    await page.getByTestId('path-timeout').fill('5m')
    await page.getByTestId('site-preview').getByText('5m').waitFor()
    await page.getByTestId('site-apply').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    t.like(fixture.current.document.sites, [
      { pool: 'shop', paths: [{ maxRequestBodyBytes: 2 ** 20, timeouts: { serverIdle: '5m' } }] },
    ])
  })
})

withBrowser('the WAF exclusions that an entry adds to its listener’s WAF can be removed on its page', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    const secure = { name: 'secure', vip: 'internal', port: 443, protocol: 'https', waf: {} }
    const fields = { wafExclusions: [{ rule: 942_100 }] }
    fixture.otherApplies((old) => withSiteEntry({ ...old, listeners: [secure] } as typeof old, fields), 'store')
    await page.goto('/sites/store.test')
    await page.getByTestId('change-filter-waf').click()
    await page.getByRole('button', { name: /Remove.*Site exclusions 1/ }).click()
    await page.getByTestId('site-apply').click()
    await page.getByRole('dialog').waitFor({ state: 'detached' })
    t.like(fixture.current.document.sites, [{ waf: undefined, wafExclusions: undefined, certificate: 'shop' }])
  })
})

for (const [language, width, exact, response] of [
  ['en', 1440, 'Exact path', 'Fixed response (410)'],
  ['ko', 360, '정확히 일치', '고정 응답(410)'],
] as const)
  withBrowser(
    `${language}: the table tells the entries for one path apart, and an edit keeps their conditions`,
    async (t) => {
      await opened({ language, width }, async ({ page, fixture, errors }) => {
        const match = { methods: ['POST'], headers: [{ name: 'X-Beta', equals: '1' }] }
        const paths = [
          { path: '/v2', respond: { status: 410 } },
          { path: '/v2', match, pool: 'shop', priority: 'low' },
        ]
        fixture.otherApplies((old) => withSiteEntry(old, { paths, routes: undefined }), 'store')
        const before = fixture.current.document.sites![0]!.paths!
        const apply = async (): Promise<void> => {
          await page.getByTestId('site-apply').click()
          await page.getByRole('dialog').waitFor({ state: 'detached' })
        }
        await page.goto('/sites/store.test')
        const table = page.getByTestId('site-paths')
        await table.getByText(response).waitFor()
        await table.locator('[data-row*="methods=POST"]').getByTestId('path-edit').click()
        await page.getByTestId('path-timeout').fill('5m')
        await apply()
        await page.getByTestId('site-add-path').click()
        await page.getByTestId('path-path').fill('/')
        await page.getByTestId('path-exact').check()
        await page.getByTestId('path-kind').selectOption('respond')
        await page.getByTestId('path-body').fill('ok')
        await wholePage(page, `entry-exact-path-${language}`)
        await apply()
        await table.getByText(exact).waitFor()
        const [plain, conditional, added] = fixture.current.document.sites![0]!.paths!
        t.deepEqual([plain, conditional], [before[0], { ...before[1], timeouts: { serverIdle: '5m' } }])
        t.like(added, { path: '/', exact: true, respond: { status: 200, body: 'ok' } })
        t.true((await overflow(page)) <= 0)
        t.deepEqual(errors, [])
      })
    },
  )
