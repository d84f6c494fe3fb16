/** Chromium as an HTTP/3 client of a test site. */
import { createHash, X509Certificate } from 'node:crypto'
import type { ExecutionContext } from 'ava'
import type { Browser, Page } from 'playwright-core'
import { launchBrowser } from '../../e2e/browser.ts'
import { pairs } from '../http2/sites.ts'
import { address } from './site.ts'

export interface Tab {
  readonly page: Page
  /** All responses so far, as the browser's network stack reports them. */
  readonly responses: { protocol?: string; connectionId: number }[]
}

const keyHashOf = (chain: string): string =>
  createHash('sha256')
    .update(new X509Certificate(chain).publicKey.export({ type: 'spki', format: 'der' }))
    .digest('base64')

/**
 * Over QUIC, Chromium accepts a private authority only for hosts that `--origin-to-force-quic-on` names, with any port.
 * @param forcedPort the port of `local.test` that gets HTTP/3 without Alt-Svc
 * @param chains the certificates to trust
 */
export async function launchWithQuic(
  t: ExecutionContext,
  forcedPort: number,
  chains: readonly string[] = [pairs.local.chain],
): Promise<Browser> {
  const browser = await launchBrowser([
    '--enable-quic',
    `--origin-to-force-quic-on=local.test:${forcedPort}`,
    `--host-resolver-rules=MAP local.test ${address}, MAP * ~NOTFOUND`,
    `--ignore-certificate-errors-spki-list=${chains.map(keyHashOf).join(',')}`,
  ])
  t.teardown(() => browser.close())
  return browser
}

/** A page with connections and a cache of its own. */
export async function openTab(browser: Browser): Promise<Tab> {
  const page = await browser.newPage()
  const devtools = await page.context().newCDPSession(page)
  const responses: Tab['responses'] = []
  devtools.on('Network.responseReceived', ({ response }) => {
    if (response.url.startsWith('https:')) responses.push(response)
  })
  await devtools.send('Network.enable')
  return { page, responses }
}

/** An empty page, for which the browser requests no icon. */
export const emptyPage = '<!doctype html><link rel="icon" href="data:,">'
