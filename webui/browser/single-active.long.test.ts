/** A single-active pool with combined checks, and a route that depends on its health, in a browser. */
import { demand } from '../../testing/demands.ts'
import { opened, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'

demand('whole-core')

withBrowser('a pool gets one active member and more checks, and its member is switched', async (t) => {
  await opened({ language: 'en' }, async ({ page, fixture }) => {
    const { pools, listeners } = fixture.current.document
    const pool = pools[0]!.name
    const choose = async (label: string, option: string): Promise<void> => {
      await page.getByLabel(label, { exact: true }).and(page.locator('input')).last().click()
      await page.getByRole('option', { name: option, exact: true }).click()
    }
    const apply = async (): Promise<void> => {
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
    }
    // The fixture has no data plane that could select a member.
    const view = {
      pool,
      member: 'db1',
      state: 'active',
      sinceEpochMs: Date.now(),
      standbys: ['db2'],
      replaced: ['db3'],
    }
    await page.route('**/api/v1/active-members', (route) => route.fulfill({ json: [view] }))
    await page.route(`**/api/v1/pools/${pool}/active-member`, (route) =>
      route.fulfill({ json: Object.assign(view, route.request().postDataJSON(), { standbys: ['db1'] }) }),
    )

    await page.goto(`/pools/${pool}`)
    // These lines load last. They push the field out of the window, which hides its open list.
    await page.getByText('Too little history for a forecast').waitFor()
    await page
      .getByText(/Revision \d+/)
      .first()
      .waitFor()
    await page.getByRole('button', { name: 'Balancing and connections' }).click()
    await choose('Balancing', 'Single active')
    await page.getByRole('button', { name: 'Combined checks' }).click()
    await page.getByTestId('add-check').click()
    await choose('Check type', 'RADIUS')
    await page.getByLabel('Shared secret', { exact: true }).fill('a secret')
    await choose('Required checks', '1')
    await page.getByTestId('combined-checks').getByRole('switch').check({ force: true })
    await page.getByRole('button', { name: 'Switch to db2' }).click()
    await page.getByRole('dialog').getByRole('button', { name: 'Switch to db2' }).click()
    await page.getByText('db2 has been active').waitFor()
    await page.getByRole('dialog').waitFor({ state: 'hidden' })
    await wholePage(page, 'single-active')
    t.deepEqual(await seriousFaults(page), [])
    await apply()
    const applied = fixture.current.document.pools[0]!
    t.like(applied, { balance: 'single-active', minimumChecks: 1, agentCheck: { port: 3333 } })
    t.regex(applied.additionalChecks![0]!.secret!, /^sealed:/)

    const at = listeners.findIndex(({ routes }) => routes.length > 0)
    await page.goto(`/listeners/${listeners[at]!.name}?route=${listeners[at]!.routes[0]!.name}`)
    await page.getByRole('button', { name: 'More conditions' }).click()
    await page.getByRole('button', { name: 'Add a pool health condition' }).click()
    await page.getByLabel('Minimum up').fill('2')
    await wholePage(page, 'pool-health')
    await apply()
    t.like(fixture.current.document.listeners[at]!.routes[0]!.match, { poolHealth: [{ pool, minimumUp: 2 }] })
    await page.setViewportSize({ width: 390, height: 844 })
    await page.goto(`/pools/${pool}`)
    await page.getByTestId('active-member').waitFor()
    await wholePage(page, 'single-active-phone')
  })
})
