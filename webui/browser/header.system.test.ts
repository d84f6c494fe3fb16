/** The console in a browser: what the header of a phone says. */
import { demand } from '../../testing/demands.ts'
import { opened, overflow, wholePage, withBrowser } from '../fixture/browser.ts'

demand('whole-core')

const cases = [
  ['down', 'redundant', 'Not served'],
  ['impaired', 'lost', 'Partly failing'],
  ['served', 'lost', 'Redundancy'],
  ['served', 'none', undefined],
] as const

withBrowser('bug: on a phone, the header shows an outage instead of a green "Live"', async (t) => {
  for (const [traffic, redundancy, text] of cases) {
    await opened({ scene: 'busy', width: 360 }, async ({ page, fixture }) => {
      const original = fixture.overview.bind(fixture)
      fixture.overview = (history) => {
        const overview = original(history)
        const state = {
          traffic: { ...overview.state!.traffic, state: traffic },
          redundancy: { ...overview.state!.redundancy, state: redundancy },
        }
        return { ...overview, state }
      }
      await page.goto('/pools')
      await page.getByTestId('header-states').waitFor({ state: 'attached' })
      const trouble = page.getByTestId('header-trouble')
      await (text === undefined ? trouble.waitFor({ state: 'detached' }) : trouble.getByText(text).waitFor())
      t.is((await page.getByTestId('connection').boundingBox())!.width > 1, text === undefined)
      const menu = (await page.getByTestId('user-menu').boundingBox())!
      t.true(menu.x + menu.width <= 360)
      t.is(await overflow(page), 0)
      await wholePage(page, `header-${traffic}-${redundancy}`)
    })
  }
})
