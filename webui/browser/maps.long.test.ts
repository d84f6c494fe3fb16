/** The console in a browser: a map is added, applied and looked up. */
import { opened, seriousFaults, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

withBrowser('an operator adds a map with an entry, and looks a key up', async (t) => {
  await opened({ width: 1280 }, async ({ page, errors }) => {
    await page.goto('/maps')
    await page.getByTestId('add-map').click()
    await page.getByRole('dialog').getByRole('button', { name: 'Add map' }).click()
    await page.getByTestId('add-map-entry').click()
    await page.getByLabel('Entry 1: Key').fill('a.example')
    await page.getByLabel('Entry 1: Value').fill('shop')
    await page.getByTestId('draft-review').click()
    await page.getByTestId('apply').and(page.locator(':enabled')).click()
    await page.getByTestId('applied').waitFor()
    await page.goto('/maps')
    await page.getByTestId('map-lookup').fill('a.example')
    await page.getByTestId('map-lookup').press('Enter')
    await page.getByText('shop (Exact: a.example)').waitFor()
    t.deepEqual(await seriousFaults(page), [])
    t.deepEqual(errors, [])
  })
})
