/** The console in a browser: global load balancing, from an empty page to a drained site. */
import type { Locator, Page } from 'playwright-core'
import { opened, overflow, seriousFaults, settled, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const address = '127.32.76.1'

async function choose(page: Page, field: Locator, option: string): Promise<void> {
  await field.click()
  await page.getByRole('option', { name: option, exact: true }).click()
}

async function apply(page: Page): Promise<void> {
  await page.getByTestId('draft-review').click()
  await page.getByTestId('apply').and(page.locator(':enabled')).click()
  await page.getByTestId('applied').waitFor()
}

async function resolveFor(page: Page, client: string): Promise<string> {
  await page.getByTestId('gslb-client').fill(client)
  const response = page.waitForResponse(/\/gslb\/resolve/)
  await page.getByTestId('gslb-client').press('Enter')
  await response
  return await page.getByTestId('gslb-records').innerText()
}

withBrowser('an administrator sets up a zone, tests what clients get, and drains a site', async (t) => {
  await opened({ width: 1280 }, async ({ page, fixture, errors }) => {
    const field = (label: string): Locator => page.getByLabel(label, { exact: true }).and(page.locator('input'))
    const enter = async (label: string, text: string): Promise<void> => {
      await field(label).fill(text)
      await field(label).press('Enter')
    }
    await page.goto('/gslb')
    await page.getByRole('link', { name: 'Open the settings' }).click()
    await page.getByTestId('add-site').click()
    await page.getByTestId('add-zone').click()
    await field('Zone name').fill('gslb.example.com')
    await enter('Name servers', 'ns1')
    await page.getByTestId('gslb-problem').getByText('Name servers').waitFor()
    await page.getByTestId('add-record').click()
    await field('Record 1: Name').fill('ns1')
    await field('Record 1: Value').fill(address)
    await page.getByTestId('add-name').click()
    await choose(page, field('Name 1: Policy'), 'Client networks')
    await field('Target 1: Address').fill(address)
    await choose(page, field('Target 1: Site'), 'site')
    await field('Target 1: Listener or check port').fill('web')
    await page.getByTestId('add-target').click()
    await field('Target 2: Address').fill('127.32.76.2')
    await enter('Target 2: Client networks', '10.2.0.0/16')
    await choose(page, page.getByTestId('health-check').locator('input').first(), 'None')
    t.regex(await page.getByTestId('health-check').innerText(), /A failed target stays in DNS responses/)
    await field('Site 1: Name').fill('seoul')
    await page.getByTestId('add-site').click()
    await field('Site 2: Name').fill('oslo')
    await enter('Site 1: Report addresses', address)
    await enter('Site 2: Report addresses', '127.32.76.3')
    await field('Shared secret').fill('0123456789abcdef0123456789abcdef')
    await page.getByTestId('gslb-no-listener').waitFor()
    t.deepEqual(await seriousFaults(page), [])
    t.is(await overflow(page), 0)
    await wholePage(page, 'gslb-settings-en')

    await page.getByRole('link', { name: 'Open listeners' }).click()
    await page.getByRole('link', { name: 'intranet', exact: true }).first().click()
    await choose(page, page.getByTestId('listener-protocol'), 'DNS')
    await page.getByTestId('listener-on').click()
    await page.getByRole('option').last().click()
    await page.getByTestId('listener-address').fill(address)
    await page.getByTestId('listener-port').fill('5300')
    await field('Response rate limit').fill('200')
    t.is(await page.getByTestId('listener-pool').count(), 0)
    await wholePage(page, 'gslb-listener-en')
    await apply(page)
    const { gslb, listeners } = fixture.current.document
    t.like(listeners[1], { protocol: 'dns', port: 5300, responsesPerSecond: 200, pool: undefined })
    t.is(gslb?.site, 'seoul')
    t.like(gslb?.zones[0]?.names[0]?.targets, [{ site: 'seoul', listener: 'web' }, { sources: ['10.2.0.0/16'] }])

    await page.goto('/gslb')
    // The fixture cannot open sealed secrets, so that is why the other site is unreachable.
    await page.getByTestId('gslb-sites').getByText('no usable GSLB secret is set').waitFor()
    t.is(await resolveFor(page, '10.2.3.4'), 'www.gslb.example.com 30 A 127.32.76.2')
    t.regex(await page.getByTestId('gslb-resolve').innerText(), /scope\s+\/16/)
    for (const [action, state] of [
      ['drain', 'drain'],
      ['resume', 'enabled'],
    ] as const) {
      await page.getByTestId(`${action}-seoul`).click()
      await page.getByTestId('confirm').click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })
      t.is(fixture.current.document.gslb?.sites[0]?.state, state)
    }
    await page.getByTestId('drain-seoul').waitFor()
    t.deepEqual(await seriousFaults(page), [])
    await wholePage(page, 'gslb-status-en')

    await page.evaluate(() => localStorage.setItem('haechi.language', 'ko'))
    await page.goto('/gslb')
    await resolveFor(page, '10.2.3.4')
    t.is(await page.getByTestId('drain-seoul').innerText(), '드레인')
    await wholePage(page, 'gslb-status-ko')
    await page.getByTestId('gslb-view').getByText('설정').click()
    await page.getByTestId('target-editor').waitFor()
    await settled(page)
    t.is(await overflow(page), 0)
    await wholePage(page, 'gslb-settings-ko')
    t.deepEqual(errors, [])
  })
})
