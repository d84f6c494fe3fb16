/** The manual in a browser, and what Ctrl+K opens. */
import type { Page } from 'playwright-core'
import { opened, overflow, screenshot, settled, withBrowser } from '../fixture/browser.ts'
import '../fixture/features.ts'
import { topics } from '../src/shell/palette-topics.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

/** Waits until the element begins in the window, below the header. */
async function inView(page: Page, selector: string): Promise<void> {
  await page.waitForFunction((wanted) => {
    const top = document.querySelector(wanted)?.getBoundingClientRect().top ?? -1
    return top >= 48 && top < window.innerHeight - 40
  }, selector)
}

async function choose(page: Page, query: string, first: string): Promise<void> {
  await page.keyboard.press('Control+k')
  await page.getByRole('dialog').getByRole('textbox').fill(query)
  await page.locator('.mantine-Spotlight-action[data-selected]').filter({ hasText: first }).waitFor()
  await screenshot(page, `manual-palette-${query}`)
  await page.keyboard.press('Enter')
  await page.getByRole('dialog').waitFor({ state: 'detached' })
}

withBrowser('help opens its section; search, links, pictures and Back work', async (t) => {
  await opened({}, async ({ page, errors }) => {
    await page.goto('/audit')
    await page.goto((await page.getByTestId('help').getAttribute('href'))!)
    await inView(page, '#audit-log')
    await page.getByRole('searchbox').fill('502')
    const result = page.getByTestId('manual-results').getByRole('link').first()
    await result.waitFor()
    await screenshot(page, 'manual-search')
    await result.click()
    await inView(page, '#a-request-gets-an-error')
    await screenshot(page, 'manual-guide')
    await page.getByRole('link', { name: 'virtual MAC address' }).click()
    await inView(page, '#networks-that-ignore-gratuitous-arp')
    await page.goBack()
    await page.getByRole('heading', { name: 'Troubleshooting by symptom' }).waitFor()
    await page.goto('/manual/guides/quickstart#next-steps')
    await page
      .locator('article img')
      .last()
      .evaluate((picture: HTMLImageElement) => picture.decode())
    await inView(page, '#next-steps')
    await page.goto('/manual/no/such/page')
    await page.getByText('The manual has no such page.').waitFor()
    t.deepEqual(errors, [])
  })
})

withBrowser('Korean on a phone: anchors of both languages, composed input, and a note on English pages', async (t) => {
  await opened({ language: 'ko', width: 390, height: 844 }, async ({ page, errors }) => {
    await page.goto('/manual/guides/troubleshooting#the-cluster-has-a-problem')
    await inView(page, '#클러스터에-문제가-있을-때')
    t.true((await overflow(page)) <= 0)
    await screenshot(page, 'manual-phone')
    await page.getByRole('searchbox').focus()
    const input = await page.context().newCDPSession(page)
    for (const text of ['ㅁ', '마', '만', '만ㄹ', '만료'])
      await input.send('Input.imeSetComposition', { text, selectionStart: text.length, selectionEnd: text.length })
    await input.send('Input.insertText', { text: '만료' })
    t.is(await page.getByRole('searchbox').inputValue(), '만료')
    await page.getByRole('link', { name: '인증서가 만료되었을 때' }).click()
    await inView(page, '#인증서가-만료되었을-때')
    await page.goto('/manual/filters/cors#%E0')
    await page.getByText('참조 문서는 영어로 제공됩니다').waitFor()
    t.deepEqual(errors, [])
  })
})

withBrowser('Ctrl+K opens a filter, a tool, the manual, a site and a pasted reference id', async (t) => {
  await opened({}, async ({ page, errors }) => {
    await page.goto('/pools')
    await settled(page)
    await choose(page, 'auth', 'Authentication')
    await inView(page, '[data-testid=filter-auth] [data-testid=filter-mode]')
    await choose(page, 'route test', 'Route tester')
    await inView(page, '[data-testid=route-test]')
    await choose(page, 'help', 'Manual')
    await page.getByRole('heading', { name: 'By task' }).waitFor()
    await screenshot(page, 'manual-index')
    await choose(page, 'oneconnect', 'Search the manual')
    await page.getByTestId('manual-results').getByRole('link', { name: 'Glossary' }).waitFor()
    await choose(page, 'api.example.com', 'Sites')
    await page.waitForURL('**/sites/api.example.com')
    t.deepEqual(errors, [])
    const id = '5d1c0e7a9b3f48c2a6e07d41f8b2c953'
    await choose(page, `Reference: ${id}`, id)
    await page.waitForURL(`**/explain/${id}`)
  })
})

withBrowser('the section of every Ctrl+K topic exists', async (t) => {
  const owners = { pool: 'shop', listener: 'web', http: 'web', https: 'web', tcp: 'orders-db', site: 'api.example.com' }
  const targets = topics().map(({ href }) => href.replace(/:(\w+)/, (_, kind) => owners[kind]).split('#'))
  await opened({}, async ({ page, errors }) => {
    for (const [path, own] of Map.groupBy(targets, ([first]) => first!)) {
      await page.goto(path)
      await settled(page)
      if (path === '/listeners/web') {
        await page.getByTestId('listener-protocol').click()
        await page.getByRole('option', { name: 'HTTPS', exact: true }).click()
        await page.getByTestId('listener-filters').locator('.h-fold').click()
      }
      for (const id of own.flatMap(([, sections]) => sections?.split('/') ?? [])) await page.getByTestId(id).waitFor()
    }
    t.deepEqual(errors, [])
  })
})
