/** How long Chromium takes to draw the console's Overview, Pools and Certificates. */
import { join } from 'node:path'
import { chromium, type Page } from 'playwright-core'
import type { LoopbackCluster } from '../../e2e/loopback-cluster.ts'

export interface ConsoleOptions {
  /** The origin of a node's console. Its certificate is not verified. */
  readonly url: string
  readonly user: string
  readonly password: string
  /** Where the screenshots are saved, as `<page>.png`. */
  readonly directory: string
}

/** Milliseconds from the start of the navigation until the page's rows are painted. */
export type ConsoleTimes = Readonly<Record<'overview' | 'pools' | 'certificates', number>>

/** Signs in, then loads each page as a new document, so that it has no data from the page before. */
export async function measureConsole({ url, user, password, directory }: ConsoleOptions): Promise<ConsoleTimes> {
  const browser = await chromium.launch({
    executablePath: '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu', '--disable-quic', '--disable-background-networking'],
  })
  try {
    const viewport = { width: 1440, height: 900 }
    const page = await browser.newPage({ baseURL: url, ignoreHTTPSErrors: true, locale: 'en-GB', viewport })
    await page.goto('/')
    await page.locator('input[autocomplete=username]').fill(user)
    await page.locator('input[autocomplete=current-password]').fill(password)
    await page.getByTestId('sign-in').click()
    await page.getByTestId('cluster-state').waitFor()
    const measure = async (name: keyof ConsoleTimes, path: string, table: string): Promise<number> => {
      const elapsedMs = await load(page, path, table)
      await page.evaluate('document.fonts.ready.then(() => undefined)')
      await page.screenshot({ path: join(directory, `${name}.png`) })
      return elapsedMs
    }
    return {
      overview: await measure('overview', '/', 'pools'),
      pools: await measure('pools', '/pools', 'pool-list'),
      certificates: await measure('certificates', '/certificates', 'certificate-list'),
    }
  } finally {
    await browser.close()
  }
}

/** Measures the console of the cluster's first node, as a new user. */
export async function measureClusterConsole(cluster: LoopbackCluster, directory: string): Promise<ConsoleTimes> {
  const [user, password] = ['load', crypto.randomUUID()]
  const { status } = await cluster.api('node1', 'PUT', `/users/${user}`, {
    role: 'operator',
    password,
    mustChangePassword: false,
  })
  if (status >= 300) throw new Error(`the console's user was refused with status ${status}`)
  return measureConsole({ url: `http://${cluster.apiAddress('node1')}`, user, password, directory })
}

async function load(page: Page, path: string, table: string): Promise<number> {
  // A row counts once it shows a state that the node reported.
  const state = `[data-testid=${table}] [data-row] :is(.h-status-ok, .h-status-warn, .h-status-bad)`
  await page.goto('about:blank')
  await page.goto(path, { waitUntil: 'commit' })
  // A timer that is set in an animation frame runs after that frame is painted.
  return page.evaluate<number>(`new Promise((resolve, reject) => requestAnimationFrame(function check() {
    if (document.querySelector('${state}') !== null) setTimeout(() => resolve(Math.round(performance.now())))
    else if (performance.now() > 60000) reject(new Error('${path} has no rows after 60 s'))
    else requestAnimationFrame(check)
  }))`)
}
