/** The console in a browser: lines that are pasted into lists. */
import type { Locator } from 'playwright-core'
import { demand } from '../../testing/demands.ts'
import { opened, withBrowser } from '../fixture/browser.ts'

demand('whole-core')

async function paste(field: Locator, text: string): Promise<void> {
  await field.page().context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await field.fill('')
  await field.page().evaluate((value) => navigator.clipboard.writeText(value), text)
  await field.press('Control+V')
}

withBrowser('bug: pasted lines become one entry each, and a column of names is refused', async (t) => {
  await opened({ scene: 'busy', user: 'kim' }, async ({ page, fixture }) => {
    await page.goto('/sites?publish')
    await paste(page.getByTestId('publish-hosts'), 'a.test\r\nb.test\r\n')
    await page.getByTestId('publish-source-none').check()
    await paste(page.getByTestId('publish-servers'), 'web1\t10.9.0.21\r\nweb2\t10.9.0.22\r\n')
    await page.getByTestId('publish-preview').getByText('would become further servers: web1, web2').waitFor()
    t.regex(await page.getByTestId('publish-hosts').inputValue(), /^a\.test\s+b\.test\s*$/)

    await page.goto('/pools/shop')
    await page.getByTestId('add-member').click()
    await paste(page.getByPlaceholder('10.0.0.10').last(), '10.9.0.21:81\r\n10.9.0.22\r\n')
    await page.getByTestId('draft-review').click()
    await page.getByTestId('changes').waitFor()
    await page.getByTestId('apply').click()
    await page.getByTestId('applied').waitFor()
    t.like(fixture.current.document.pools.find(({ name }) => name === 'shop')!.members.slice(-2), [
      { address: '10.9.0.21', port: 81 },
      { address: '10.9.0.22', port: 81 },
    ])

    await page.goto('/vips')
    const list = page.locator('.mantine-TagsInput-root', { has: page.getByTestId('failover-track') })
    await paste(page.getByTestId('failover-track'), '10.9.1.1\r\n10.9.2.1\r\n')
    for (const entry of ['10.9.1.1', '10.9.2.1']) await list.getByText(entry, { exact: true }).waitFor()
  })
})
