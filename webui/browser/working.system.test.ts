/** The console in a browser: member actions, the palette, listener defaults, notices and templates. */
import type { Page } from 'playwright-core'
import { opened, overflow, screenshot, seriousFaults, settled, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

/** Confirms the dialog, and returns the controls that the notice overlaps in the first frame that shows it. */
async function confirm(page: Page): Promise<string[] | undefined> {
  const covered = page.waitForFunction(() => {
    const notice = document.querySelector('[data-testid=notice]')
    if (notice === null) return undefined
    const box = notice.getBoundingClientRect()
    return [...document.querySelectorAll('a, button, input, [tabindex="0"]')]
      .filter((control) => {
        const { left, right, top, bottom } = control.getBoundingClientRect()
        return !notice.contains(control) && left < box.right && right > box.left && top < box.bottom && bottom > box.top
      })
      .map((control) => control.outerHTML)
  })
  await page.getByTestId('confirm').click()
  await page.getByRole('dialog').waitFor({ state: 'detached' })
  return await (await covered).jsonValue()
}

for (const language of ['en', 'ko'] as const) {
  withBrowser(
    `${language}: members change state in the topology and the pool editor; notices cover nothing`,
    async (t) => {
      await opened({ language }, async ({ page, fixture, errors }) => {
        const state = () => fixture.current.document.pools[0]?.members[0]?.state
        await page.goto('/topology')
        await page.getByTestId('topology-picture').getByTestId('actions-shop-1').click()
        t.is(await page.getByTestId('topology-heading').count(), 5)
        await page.getByTestId('drain-shop-1').click()
        t.deepEqual(await confirm(page), [])
        t.is(state(), 'drain')
        await screenshot(page, `working-topology-${language}`)
        if (language === 'en') t.deepEqual(await seriousFaults(page), [])

        await page.setViewportSize({ width: 390, height: 844 })
        await page.goto('/pools/shop')
        await page.getByTestId('actions-shop-1').click()
        await page.getByTestId('enable-shop-1').click()
        t.deepEqual(await confirm(page), [])
        t.is(state(), 'enabled')
        t.is(await overflow(page), 0)
        await screenshot(page, `working-phone-${language}`)
        t.deepEqual(errors, [])
      })
    },
  )

  withBrowser(
    `${language}: the palette finds a member and a node; a new listener has no pool, and 443 for HTTPS`,
    async (t) => {
      await opened({ language }, async ({ page, errors }) => {
        const find = async (query: string, first: string) => {
          await page.keyboard.press('Control+k')
          await page.getByRole('dialog').getByRole('textbox').fill(query)
          await page.locator('.mantine-Spotlight-action[data-selected]').filter({ hasText: first }).waitFor()
          await screenshot(page, `working-palette-${query}-${language}`)
          await page.keyboard.press('Enter')
          await page.getByRole('dialog').waitFor({ state: 'detached' })
          await settled(page)
          return new URL(page.url()).pathname
        }
        const protocol = async (name: string) => {
          await page.getByTestId('listener-protocol').click()
          await page.getByRole('option', { name, exact: true }).click()
          return await page.getByTestId('listener-port').inputValue()
        }
        await page.goto('/pools')
        await settled(page)
        t.is(await find('static-2', 'static-2'), '/pools/static')
        await screenshot(page, `working-pool-${language}`)
        t.is(await find('haechi-2', 'haechi-2'), '/nodes')
        t.is(await find('ssl', language === 'en' ? 'Certificates' : '인증서'), '/certificates')
        t.is(await find('frontend', language === 'en' ? 'Listeners' : '리스너'), '/listeners')

        await page.getByTestId('new-listener').first().click()
        await page.getByTestId('object-name-done').click()
        await page.getByTestId('listener-no-pool').waitFor()
        t.is(await page.getByTestId('listener-port').inputValue(), '8080')
        t.is(await protocol('HTTPS'), '443')
        await screenshot(page, `working-listener-${language}`)
        t.is(await protocol('HTTP'), '8080')
        await page.getByTestId('listener-port').fill('9000')
        t.is(await protocol('HTTPS'), '9000')
        t.deepEqual(errors, [])
      })
    },
  )

  withBrowser(`${language}: a template sets the name, port and health check of a service`, async (t) => {
    await opened({ language }, async ({ page, fixture, errors }) => {
      const next = () => page.getByTestId('setup-next').click()
      await page.goto('/setup?step=address')
      await next()
      await page.getByTestId('setup-template-patroni').check()
      t.is(await page.getByTestId('setup-path').inputValue(), '/primary')
      await page.getByTestId('setup-template-redis').check()
      await page.getByTestId('setup-server').fill('10.20.1.21 10.20.1.22')
      await page.getByTestId('setup-add-server').click()
      await page.getByTestId('setup-password').fill('a secret')
      await page.locator('[data-row="10.20.1.22:6379"][data-ok]').waitFor()
      await screenshot(page, `working-template-${language}`)
      if (language === 'en') t.deepEqual(await seriousFaults(page), [])
      await next()
      await next()
      await page.getByTestId('apply').and(page.locator(':enabled')).click()
      await page.getByTestId('setup-result').waitFor()
      const { pools, listeners } = fixture.current.document
      t.like(pools.at(-1), { name: 'redis', closeOnDown: true, healthCheck: { type: 'redis', role: 'primary' } })
      t.truthy(pools.at(-1)?.healthCheck.password)
      t.like(listeners.at(-1), { name: 'redis', protocol: 'tcp', port: 6379, pool: 'redis' })
      t.deepEqual(errors, [])
    })
  })
}

withBrowser('a member is drained from the Overview', async (t) => {
  await opened({}, async ({ page, fixture }) => {
    await page.goto('/')
    // The pool is expanded, because one of its members is down.
    await page.getByTestId('members-shop').getByTestId('actions-shop-1').click()
    await page.getByTestId('drain-shop-1').click()
    await confirm(page)
    t.is(fixture.current.document.pools[0]?.members[0]?.state, 'drain')
  })
})
