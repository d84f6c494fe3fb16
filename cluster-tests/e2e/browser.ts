/** Chromium for the end-to-end tests: launch, sign-in, screenshots, and a visit to the main pages of a real node. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { chromium, type Browser, type Page } from 'playwright-core'

const executablePath = '/usr/bin/chromium'
const args: readonly string[] = [
  '--no-sandbox',
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
]
const screenshots: string = join(import.meta.dirname, '..', '..', 'screenshots')

/** Name and path of the main pages of a `DevCluster` that has at least three revisions. */
const pages: readonly (readonly [name: string, path: string])[] = [
  ['overview', '/'],
  ['vips', '/vips'],
  ['listeners', '/listeners'],
  ['listener', '/listeners/web'],
  ['pools', '/pools'],
  ['pool', '/pools/samples'],
  ['configuration', '/configuration'],
  ['revisions', '/revisions'],
  ['revision', '/revisions/3'],
  ['nodes', '/nodes'],
  ['users', '/users'],
  ['audit', '/audit'],
]

/** The password that the tests give to their users. */
export const password = 'a password of my own'

export interface Appearance {
  readonly language: 'en' | 'ko'
  readonly scheme: 'light' | 'dark'
}

/** Why a browser test cannot run on this machine, or an empty string if it can. */
export function whyNoBrowser(): string {
  return existsSync(executablePath) ? '' : `needs ${executablePath}`
}

/** Starts a headless Chromium. The caller closes it. */
export function launchBrowser(moreArgs: readonly string[] = []): Promise<Browser> {
  const quic = moreArgs.includes('--enable-quic') ? [] : ['--disable-quic']
  return chromium.launch({ executablePath, args: [...args, ...quic, ...moreArgs] })
}

/** Opens a page in a new context. Animations are off, because every click waits for them to end. */
export function newPage(browser: Browser, appearance: Appearance = { language: 'en', scheme: 'light' }): Promise<Page> {
  return browser.newPage({
    locale: appearance.language === 'ko' ? 'ko-KR' : 'en-GB',
    colorScheme: appearance.scheme,
    viewport: { width: 1440, height: 900 },
    reducedMotion: 'reduce',
  })
}

/** Waits until the console has its live connection. */
export function live(page: Page): Promise<void> {
  return page.getByTestId('connection').and(page.locator('[data-phase=live]')).waitFor()
}

/** Opens `url` and signs in with `password`. */
export async function signIn(page: Page, url: string, name: string): Promise<void> {
  await page.goto(url)
  await page.locator('input[autocomplete=username]').fill(name)
  await page.locator('input[autocomplete=current-password]').fill(password)
  await page.getByTestId('sign-in').click()
  await live(page)
}

/**
 * Starts a browser for the length of a test, and signs in as `admin`. `errors` collects the page's exceptions. A test
 * that fails logs those, the failed requests and the page's text.
 */
export async function openConsole(t: ExecutionContext, url: string): Promise<{ page: Page; errors: Error[] }> {
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  const page = await newPage(browser)
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error)).setDefaultTimeout(60_000)
  const failures: string[] = []
  page.on('requestfailed', (request) => failures.push(`${request.url()}: ${request.failure()?.errorText}`))
  page.on(
    'response',
    (response) => response.status() >= 400 && failures.push(`${response.url()}: ${response.status()}`),
  )
  t.teardown(async () => {
    if (t.passed) return
    const text = await page.locator('body').innerText({ timeout: 5000 }).catch(String)
    t.log([...errors, ...failures].slice(-10).join('\n'))
    t.log(`${page.url()} shows: ${text.replaceAll(/\s+/g, ' ').slice(-2000)}`)
  })
  await signIn(page, url, 'admin')
  return { page, errors }
}

/** Waits until the page has finished loading its data. */
export async function settled(page: Page): Promise<void> {
  await page.locator('h1').first().waitFor()
  await page.locator('[aria-busy=true], [data-loading=true]').first().waitFor({ state: 'detached' })
}

/** With HAECHI_SCREENSHOTS=1, saves the page as `screenshots/<name>.png`. */
export async function screenshot(page: Page, name: string, options: { fullPage?: boolean } = {}): Promise<void> {
  if (process.env['HAECHI_SCREENSHOTS'] !== '1') return
  await page.screenshot({ ...options, path: join(screenshots, `${name}.png`) })
}

/** Signs in as `admin` and loads each main page; returns the errors in the browser's console. */
export async function visitPages(browser: Browser, consoleUrl: string, appearance: Appearance): Promise<string[]> {
  const page = await newPage(browser, appearance)
  const errors: string[] = []
  page.on('console', (message) => message.type() === 'error' && errors.push(message.text()))
  await signIn(page, `${consoleUrl}/`, 'admin')
  for (const [name, path] of pages) {
    await page.goto(`${consoleUrl}${path}`)
    await settled(page)
    const file = `real-${name}-${appearance.language}-${appearance.scheme}`
    await screenshot(page, file, { fullPage: name === 'overview' })
  }
  await page.close()
  return errors
}
