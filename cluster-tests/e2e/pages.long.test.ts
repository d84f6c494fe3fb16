/** The main pages of a real cluster, in the languages and colour schemes that `browser.system.test.ts` leaves out. */
import test from 'ava'
import type { ConfigView } from '../../node/api/contract/types.ts'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { launchBrowser, password, visitPages, whyNoBrowser } from './browser.ts'
import { DevCluster, freeBasePort } from './dev-cluster.ts'

const withBrowser = skipIf(test.serial, whyNoBrowser())

withBrowser('the pages of a real cluster load without errors in every language and colour scheme', async (t) => {
  t.timeout(240_000)
  const cluster = new DevCluster({ vip: '127.0.0.96:18086', basePort: await freeBasePort() })
  t.teardown(() => cluster.destroy())
  const browser = await launchBrowser()
  t.teardown(() => browser.close())
  await cluster.ready()
  t.is((await cluster.api('node1', 'PUT', '/users/admin', { password, mustChangePassword: false })).status, 200)
  // One of the pages shows revision 3.
  const { revision, document } = (await cluster.api<ConfigView>('node1', 'GET', '/config')).body
  const changed = { ...document, pools: document.pools.map((pool) => ({ ...pool, retries: 1 })) }
  t.like((await cluster.api('node1', 'PUT', '/config', changed, { 'if-match': `"${revision}"` })).body, { revision: 3 })
  for (const [language, scheme] of [
    ['en', 'dark'],
    ['ko', 'light'],
    ['ko', 'dark'],
  ] as const) {
    t.deepEqual(await visitPages(browser, cluster.consoleUrl(1), { language, scheme }), [], `${language}, ${scheme}`)
  }
})
