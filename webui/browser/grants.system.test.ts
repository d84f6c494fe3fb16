/** The console in a browser: an administrator grants rights, and the team uses them. */
import { opened, overflow, screenshot, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'
import { addManySites } from '../fixture/many.ts'

demand('whole-core')

for (const [language, width] of [
  ['en', 1440],
  ['ko', 390],
] as const) {
  withBrowser(`a grant enables the controls of the team's own objects only: ${language}`, async (t) => {
    await opened({ language, width }, async ({ page, fixture, errors, origin }) => {
      const confirm = async () => {
        await page.getByTestId('confirm').click()
        await page.getByRole('dialog').waitFor({ state: 'detached' })
      }
      const members = () => fixture.current.document.pools.find(({ name }) => name === 'api')!.members
      const weightOf = (name: string) => page.getByLabel(new RegExp(`Weight of ${name}|${name}.*가중치`))
      await page.goto('/users')
      await page.getByTestId('new-grant').click()
      await page.getByTestId('grant-name').fill('api-team')
      for (const right of await page.getByTestId('grant-rights').getByRole('checkbox').all()) await right.check()
      for (const [list, name] of Object.entries({ sites: 'api.example.com', users: 'park' })) {
        await page.getByTestId(`grant-${list}`).fill(name)
        await page.getByRole('option', { name, exact: true }).click()
      }
      await page.getByTestId('grant-groups').pressSequentially('cn=a,dc=b\n')
      await screenshot(page, `grant-dialog-${language}`)
      await confirm()
      await page.getByTestId('grants').getByText('cn=a,dc=b').waitFor()
      t.is(await overflow(page), 0)
      if (language === 'en') t.deepEqual(await seriousFaults(page), [])
      await wholePage(page, `grants-${language}`)

      await page
        .context()
        .addCookies([{ name: 'haechi_session', value: await fixture.startSession('park'), url: origin }])
      await page.goto('/pools/api')
      await page.getByTestId('actions-api-1').click()
      await page.getByTestId('drain-api-1').click()
      await confirm()
      await weightOf('api-2').fill('9')
      t.true(await page.getByTestId('add-member').isDisabled())
      await screenshot(page, `granted-pool-${language}`)
      await page.getByTestId('draft-review').click()
      await page.getByTestId('watch-confirmWithin').check()
      await page.getByTestId('apply').click()
      await page.getByRole('dialog').getByTestId('watch-confirm').click()
      t.like(members(), [{ state: 'drain' }, { weight: 9 }])
      await page.getByRole('dialog').getByTestId('watch-watching').waitFor({ state: 'detached' })
      await page.getByTestId('undo').click()
      await confirm()
      t.is(members()[1]!.weight, 1)

      await page.goto('/pools/shop')
      await page.getByText(/what your grants cover|팀 권한이 있는 항목만/).waitFor()
      t.false(await weightOf('shop-1').isEditable())
      t.is(await page.getByTestId('actions-shop-1').count(), 0)
      await page.goto('/account')
      await page.getByTestId('own-rights').getByText('api.example.com').first().waitFor()
      t.deepEqual(errors, [])
    })
  })
}

withBrowser('among many sites, a team switches maintenance and shifts the canary of its own only', async (t) => {
  await opened({}, async ({ page, fixture, errors, origin }) => {
    await addManySites(fixture, 220)
    fixture.otherApplies((old) => {
      const next = structuredClone(old)
      const route = next.listeners[0]!.routes[219]!
      delete route.pool
      route.pools = ['pool-218', 'pool-219'].map((pool) => ({ pool, weight: 50 }))
      return next
    }, 'canary')
    const submit = async (testId: string) => {
      await page.getByTestId(testId).click()
      await page.getByRole('dialog').waitFor({ state: 'detached' })
    }
    const holders = { users: ['park'], groups: [], tokens: [] }
    fixture.act('admin', {
      kind: 'grant-put',
      grant: { name: 'team', rights: ['maintenance', 'canary'], sites: [], pools: [], ...holders },
    })
    await page.goto('/users')
    await page.getByRole('button', { name: 'Edit grant team' }).click()
    await page.getByTestId('grant-sites').fill('site-21')
    await screenshot(page, 'grant-many-sites')
    await page.getByRole('option', { name: 'site-219.example.test' }).click()
    await page.getByTestId('grant-sites').blur()
    await submit('confirm')

    await page
      .context()
      .addCookies([{ name: 'haechi_session', value: await fixture.startSession('park'), url: origin }])
    await page.goto('/sites/site-219.example.test')
    await page.getByTestId('site-canary').click()
    await page.getByTestId('canary-0').click()
    await submit('site-apply')
    await page.getByTestId('site-shares').getByText('100').first().waitFor()
    await page.getByTestId('site-maintenance').click()
    await submit('site-apply')
    await page.getByTestId('site-maintenance').getByText('End maintenance').waitFor()
    await screenshot(page, 'granted-site')
    const { maintenance } = fixture.current.document.sites![0]!
    const { pools } = fixture.current.document.listeners[0]!.routes[219]!
    t.deepEqual([maintenance !== undefined, pools![1]!.weight], [true, 0])
    await page.goto('/sites/site-218.example.test')
    t.true(await page.getByTestId('site-maintenance').isDisabled())
    t.deepEqual(errors, [])
  })
})
