/** The F5 import in a browser, with a UCS archive of 2,000 virtual servers. */
import type { Page } from 'playwright-core'
import { makeCertificate } from '../../node/traffic/certificates/testing/chain.ts'
import { siteUcs, virtualServer } from '../../node/import/f5/archive/testing.ts'
import { opened, screenshot, seriousFaults, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const timeout = 120_000
const locked = virtualServer('/Shop/admin', '127.48.0.2:80', 'fw-enforced-policy /Common/firewall')
const row = (page: Page, name: string) => page.locator(`[data-row="${name}"]`)

async function choose(page: Page, buffer: Buffer): Promise<void> {
  const [chooser] = await Promise.all([page.waitForEvent('filechooser'), page.getByTestId('f5-choose').click()])
  await chooser.setFiles({ name: 'backup.ucs', mimeType: 'application/octet-stream', buffer })
}

withBrowser('virtual servers are found and added one at a time, and replace nothing', async (t) => {
  t.timeout(4 * timeout)
  const { pem, keyPem } = await makeCertificate('shop.example.com', { names: ['shop.example.com'] })
  const many = Array.from({ length: 1998 }, (_, at) =>
    virtualServer(`/Shop/site${at}`, `127.49.${at >> 7}.${(at % 128) + 1}:80`),
  )
  await opened({ scene: 'empty', user: 'kim' }, async ({ page, fixture, errors }) => {
    await page.goto('/configuration')
    await page.getByTestId('import').click()
    await choose(page, await siteUcs(pem, keyPem, locked + many.join('')))
    await page.getByTestId('f5-totals').getByText('Locked: 1').waitFor({ timeout })
    await row(page, '/Common/secure').getByTestId('f5-add').click()
    await row(page, '/Common/secure').getByText('Added').waitFor({ timeout })
    await screenshot(page, 'import-f5-en-light')
    await page.getByTestId('f5-upload').click()
    await page.getByText('A certificate of this name is stored').waitFor({ timeout })
    t.deepEqual(await seriousFaults(page), [])
    await page.getByRole('dialog').getByRole('textbox').fill('site1997')
    await row(page, '/Shop/site1997').waitFor()

    await page.getByRole('button', { name: 'Back to the file' }).click()
    await page.getByTestId('import-text').fill(virtualServer('/Common/secure', '127.48.0.9:80'))
    await page.getByTestId('import-run').click()
    await page.getByTestId('f5-add').click({ timeout })
    await page.getByText(/Nothing was added.*listeners\/secure/).waitFor({ timeout })
    await page.getByTestId('f5-done').click()
    await page.getByTestId('draft-review').click()
    await screenshot(page, 'import-f5-review-en-light')
    await page.getByTestId('apply').click()
    await page.getByTestId('applied').waitFor()
    const { vips, pools, listeners } = fixture.current.document
    t.deepEqual([vips.length, pools.length, listeners.map(({ port }) => port)], [1, 1, [443]])
    t.deepEqual(errors, [])
  })
})

withBrowser('refusals and notes are in Korean', async (t) => {
  await opened({ scene: 'empty', user: 'kim', language: 'ko' }, async ({ page }) => {
    await page.goto('/configuration')
    await page.getByTestId('import').click()
    await choose(page, Buffer.from('add lb vserver web HTTP 192.0.2.1 80\n'))
    await page.getByText('ns.conf 파일은 가져올 수 없습니다').waitFor({ timeout })
    await screenshot(page, 'import-f5-refused-ko-light')
    await choose(page, await siteUcs('certificate', 'Proc-Type: 4,ENCRYPTED', locked))
    await row(page, '/Common/secure').getByTestId('f5-details').click({ timeout })
    await page.getByText('/Common/site.key 키가 암호화되어').waitFor()
    await row(page, '/Shop/admin').getByTestId('f5-details').click()
    await page.getByText('트래픽 차단').waitFor()
    await screenshot(page, 'import-f5-ko-light')
    t.deepEqual(await seriousFaults(page), [])
  })
})
