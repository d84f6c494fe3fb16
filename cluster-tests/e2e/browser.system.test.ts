/**
 * The operator's path in a real browser on a real cluster: sign in with the one-time password, add a pool and a
 * listener, see their traffic live, see a killed member turn down, roll back, and a node killed under the open console.
 */
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import test from 'ava'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, newPage, password, screenshot, settled, visitPages, whyNoBrowser } from './browser.ts'
import { DevCluster, freeBasePort, fetchOnce, until } from './dev-cluster.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

function startBackend(text: string): Promise<{ server: Server; port: number }> {
  const server = createServer((_request, response) => response.end(text))
  return new Promise((resolve) =>
    server.listen(0, '127.0.0.1', () => resolve({ server, port: (server.address() as AddressInfo).port })),
  )
}

const run = skipIf(test.serial, whyNoBrowser())
run('an operator signs in, adds a service, watches it, loses a member, rolls back', async (t) => {
  t.timeout(240_000)
  const cluster = new DevCluster({ vip: '127.0.0.92:18082', basePort: await freeBasePort() })
  const backends = await Promise.all([startBackend('from one\n'), startBackend('from two\n')])
  const browser = await launchBrowser()
  const serviceUrl = 'http://127.0.0.92:18083/'
  let polling = true
  try {
    await cluster.ready()
    const page = await newPage(browser)
    page.setDefaultTimeout(45_000)
    const errors: string[] = []
    page.on('console', (message) => message.type() === 'error' && errors.push(message.text()))
    page.on('pageerror', (error) => errors.push(String(error)))

    // The one-time password allows only choosing a new password.
    await page.goto(`${cluster.consoleUrl(2)}/`)
    await page.locator('input[autocomplete=username]').fill('admin')
    await page.locator('input[autocomplete=current-password]').fill(cluster.password)
    await page.getByTestId('sign-in').click()
    await page.getByRole('heading', { name: 'Choose your password' }).waitFor()
    await page.getByLabel('Current password').fill(cluster.password)
    await page.getByLabel('New password', { exact: true }).fill(password)
    await page.getByLabel('Confirm new password').fill(password)
    await page.getByTestId('change-password').click()
    await page.getByTestId('connection').and(page.locator('[data-phase=live]')).waitFor()
    await page.getByTestId('cluster-state').waitFor()

    // A pool with both backends, and a listener on the VIP.
    const name = async (text: string): Promise<void> => {
      await page.getByTestId('object-name').fill(text)
      await page.getByTestId('object-name-done').click()
    }
    await page.getByRole('link', { name: 'Pools', exact: true }).first().click()
    await page.getByTestId('new-pool').first().click()
    await name('shop')
    for (const [i, { port }] of backends.entries()) {
      await page.getByTestId('add-member').first().click()
      await page.getByLabel(`Address of shop-${i + 1}`).fill('127.0.0.1')
      await page.getByLabel(`Port of shop-${i + 1}`).fill(String(port))
    }
    await page.getByRole('link', { name: 'Listeners', exact: true }).first().click()
    await page.getByTestId('new-listener').first().click()
    await name('shop-http')
    await page.getByTestId('listener-port').fill('18083')
    await page.getByTestId('listener-pool').click()
    await page.getByRole('option', { name: 'shop', exact: true }).click()
    await page.getByTestId('draft-review').click()
    await page.getByTestId('changes').waitFor()
    await screenshot(page, 'real-review')
    await page.getByTestId('comment').fill('the shop goes live')
    await page.getByTestId('apply').click()
    await page.getByTestId('applied').waitFor()
    await page.getByTestId('applied-close').click()
    await until('the new service answers', async () => (await fetchOnce(serviceUrl, { timeoutMs: 500 })).status === 200)

    // The console shows the listener's traffic live.
    const poll = (async () => {
      while (polling) {
        await fetchOnce(serviceUrl, { timeoutMs: 1000 }).catch(() => undefined)
        await new Promise((resolve) => setTimeout(resolve, 20))
      }
    })()
    await page.getByRole('link', { name: 'Overview' }).first().click()
    const poolsPanel = page.getByTestId('pools')
    const shopRow = poolsPanel.locator('tr', { has: page.getByRole('link', { name: 'shop', exact: true }) })
    await until(
      'the pool shows requests per second',
      async () => {
        const text = await shopRow.innerText()
        const rates = [...text.matchAll(/(\d+(?:\.\d+)?)\s*(?:\/s|requests?\/s)/g)].map((found) => Number(found[1]))
        return rates.some((rate) => rate > 5)
      },
      20_000,
    )
    await screenshot(page, 'real-overview', { fullPage: true })

    // A killed member is shown as down without a reload, and traffic continues.
    backends[0]!.server.close()
    backends[0]!.server.closeAllConnections()
    const member = page.getByTestId('members-shop').locator('tr', { hasText: 'shop-1' })
    await until('the killed member turns down', async () => /\bDown\b/i.test(await member.innerText()), 30_000)
    await screenshot(page, 'real-overview-member-down', { fullPage: true })
    for (let i = 0; i < 6; i++) t.is((await fetchOnce(serviceUrl)).body, 'from two\n')

    // Roll back to the revision before.
    await page.getByRole('link', { name: 'Revisions' }).first().click()
    await settled(page)
    await page.goto(`${cluster.consoleUrl(2)}/revisions/2`)
    await page.getByTestId('roll-back').click()
    await page.getByRole('dialog').getByTestId('effects').waitFor()
    await page.getByTestId('comment').fill('the shop closes')
    await page.getByTestId('confirm').click()
    await page.waitForURL('**/revisions/4')
    polling = false
    await poll
    await until('the service is gone', async () =>
      fetchOnce(serviceUrl, { timeoutMs: 500 }).then(
        () => false,
        () => true,
      ),
    )
    t.is((await fetchOnce(cluster.vipUrl)).status, 200)
    t.deepEqual(errors, [])

    // The main pages of the real cluster; pages.long.test.ts has the other languages and colour schemes.
    t.deepEqual(await visitPages(browser, cluster.consoleUrl(1), { language: 'en', scheme: 'light' }), [])

    // When its node dies, the console switches to the other node and reports that.
    await page.goto(`${cluster.consoleUrl(2)}/`)
    await page.getByTestId('connection').and(page.locator('[data-phase=live]')).waitFor()
    const killedMs = performance.now()
    process.kill(cluster.pid('node2'), 'SIGKILL')
    await page.waitForURL((url) => url.origin === cluster.consoleUrl(1), { timeout: 60_000 })
    await page.getByTestId('connection').and(page.locator('[data-phase=live]')).waitFor({ timeout: 60_000 })
    t.log(`the page was live at the other node ${Math.round(performance.now() - killedMs)} ms after the kill`)
    await page.getByText('node2 stopped responding. You are now connected to node1.').waitFor()
  } catch (error) {
    t.log(cluster.wholeLog)
    throw error
  } finally {
    polling = false
    await browser.close()
    for (const { server } of backends) {
      server.close()
      server.closeAllConnections()
    }
    await cluster.destroy()
  }
})
