/** The xDS settings and clients in a browser. */
import { en } from '../../node/features/xds/console/en.ts'
import { ko } from '../../node/features/xds/console/ko.ts'
import { opened, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const reason = 'routes: <b>unknown</b> matcher'
const client = {
  id: 'shop-1',
  userAgent: 'gRPC Node 1.14',
  address: '192.0.2.7:50312',
  credential: 'apps',
  state: 'rejected',
  reason,
}
const node = { node: 'node1', state: 'serving', error: '', clientCount: 1, rejectingCount: 1, clients: [client] }

for (const [language, words] of [
  ['en', en],
  ['ko', ko],
] as const) {
  withBrowser(`${language}: a pool is marked, the server is turned on, and a NACK is shown as text`, async (t) => {
    await opened({ language }, async ({ page, fixture }) => {
      await page.route('**/api/v1/xds', (route) => route.fulfill({ json: { nodes: [node], missing: ['node2'] } }))
      await page.goto(`/pools/${fixture.current.document.pools[0].name}`)
      await page.getByTestId('pool-xds').getByRole('button', { name: words.poolTitle }).click()
      await page.getByTestId('pool-xds-on').check({ force: true })
      await wholePage(page, `xds-pool-${language}`)
      await page.getByRole('link', { name: words.openServer }).click()
      await page.getByTestId('xds-on').waitFor()
      await page.getByTestId('xds-on').press('Space')
      await page.getByLabel(words.plaintextPort, { exact: true }).fill('18000')
      await page.getByText(reason).waitFor()
      await wholePage(page, `xds-${language}`)
      t.deepEqual(await seriousFaults(page), [])
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      t.like(fixture.current.document.xds, { plaintextPort: 18_000, credentials: [{ name: 'apps' }] })
      t.deepEqual(fixture.current.document.pools[0].xds, {})
    })
  })
}
