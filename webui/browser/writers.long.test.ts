/** The console in a browser, while other writers change the configuration. */
import { validateDocument } from '../../node/config/validate.ts'
import { demand } from '../../testing/demands.ts'
import { opened, screenshot, withBrowser } from '../fixture/browser.ts'

demand('whole-core')

withBrowser('bug: a draft is reviewed and applied during a rollout of Ingresses', async (t) => {
  await opened({}, async ({ page, fixture, errors }) => {
    const addPool = (more: object) =>
      fixture.otherApplies((document) => {
        const pools = [...document.pools.filter(({ managedBy }) => managedBy === undefined), more]
        const result = validateDocument({ ...document, pools })
        if (!result.ok) throw new Error(result.problems[0]!.message)
        return result.document
      }, '')
    const roll = () => addPool({ name: `k8s-${fixture.current.revision}`, managedBy: 'kubernetes/prod/Ingress' })
    roll()
    await page.goto('/pools/shop')
    await page.getByLabel('Weight of shop-1').fill('5')
    addPool({ name: 'other' })
    // The controller overtakes the review and the apply.
    await page.route(/\/config(\/validate$|\?comment=)/, (route) => {
      roll()
      return route.continue()
    })
    roll()
    await page.getByTestId('draft-update').waitFor()
    await page.getByTestId('draft-review').click()
    await page.getByTestId('apply').and(page.locator(':enabled')).click()
    await page.getByTestId('applied').waitFor()

    const { pools } = fixture.current.document
    t.is(pools.find(({ name }) => name === 'shop')!.members[0]!.weight, 5)
    t.true(pools.some(({ name }) => name === 'other'))
    t.deepEqual(errors, [])
  })
})

withBrowser('bug: after Esc during a slow apply, later edits stay a draft and get their own review', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    const release = Promise.withResolvers<void>()
    await page.route('**/api/v1/config?comment=*', (route) => release.promise.then(() => route.continue()))
    const apply = page.getByTestId('apply').and(page.locator(':enabled'))
    await page.goto('/pools/shop')
    await page.getByLabel('Weight of shop-1').fill('5')
    await page.getByTestId('draft-review').click()
    await apply.click()
    await page.getByTestId('comment').press('Escape')
    await page.getByLabel('Weight of shop-2').fill('6')
    release.resolve()
    await page.getByTestId('draft-count').getByText('1 change not applied').waitFor()
    await page.getByTestId('draft-review').click()
    await apply.click()
    await page.getByTestId('applied').waitFor()
    t.like(fixture.current.document.pools.find(({ name }) => name === 'shop')!.members, [{ weight: 5 }, { weight: 6 }])
  })
})

withBrowser("Terraform's object is marked, and the review begins with its removal", async (t) => {
  await opened({}, async ({ page, fixture }) => {
    const actor = { name: 'kim', from: '', node: '' }
    await fixture.submit({ kind: 'managers-put', actor, manager: 'terraform', objects: ['listeners/*'] })
    await page.goto('/listeners/orders-db')
    t.is(await page.getByTestId('manager').textContent(), 'terraform')
    await page.getByTestId('remove').click()
    await page
      .getByRole('dialog')
      .getByRole('button', { name: /^Remove/ })
      .click()
    await page.getByTestId('draft-review').click()
    t.regex(await page.getByTestId('managed-removed').innerText(), /terraform manages \(1\): listeners\/orders-db/)
    await screenshot(page, 'managed-removed-en-light')
  })
})
