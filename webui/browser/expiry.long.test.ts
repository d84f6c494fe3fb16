/** The Expiry page in a browser. */
import { en } from '../../node/features/expiry/console/en.ts'
import { ko } from '../../node/features/expiry/console/ko.ts'
import { atOnce } from '../../node/base/slices/steps.ts'
import { expiryView } from '../../node/observe/findings/expiry-view.ts'
import { assessed } from '../../node/operations/alarms/testing/overview.ts'
import { demand } from '../../testing/demands.ts'
import { opened, seriousFaults, wholePage, withBrowser } from '../fixture/browser.ts'

demand('whole-core')

const inDays = (days: number): number => Date.now() + days * 86_400_000
const affects = () => ({ sites: ['shop.example.com'] })
const dependencies = [
  {
    kind: 'certificate',
    name: 'shop',
    affects,
    deadline: { endEpochMs: inDays(60), renewalDueEpochMs: inDays(30), what: 'CN=shop' },
  },
  { kind: 'api-token', name: 'admin/hook', deadline: { endEpochMs: inDays(3) } },
  {
    kind: 'oidc',
    name: 'corp',
    affects,
    failingNodes: ['node1'],
    lastSuccessEpochMs: inDays(-1),
    lastFailure: { atEpochMs: Date.now(), node: 'node1', cause: 'invalid_client' },
  },
]

for (const [language, words] of [
  ['en', en],
  ['ko', ko],
] as const) {
  withBrowser(`${language}: the register is listed in date order, and the date of a secret is noted`, async (t) => {
    await opened({ language }, async ({ page, fixture }) => {
      await page.route('**/api/v1/expiry?*', (route) =>
        route.fulfill({ json: atOnce(expiryView(assessed({ atEpochMs: Date.now() }, { dependencies }), {})) }),
      )
      await page.route('**/api/v1/expiry/secrets', (route) => route.fulfill({ json: ['outboundProxy/password'] }))
      await page.goto('/expiry')
      await page.getByText('invalid_client').waitFor()
      t.regex(
        await page.getByTestId('expiry-list').innerText(),
        /oidc\/corp.*api-token\/admin\/hook.*certificate\/shop/s,
      )
      await page.getByTestId('secret-dates').getByRole('button', { name: words.dates }).click()
      await page.getByTestId('add-secret-date').click()
      await page.getByTestId('secret-dates').getByLabel(words.date, { exact: true }).fill('2031-06-30')
      await wholePage(page, `expiry-${language}`)
      t.deepEqual(await seriousFaults(page), [])
      await page.getByTestId('draft-review').click()
      await page.getByTestId('apply').click()
      await page.getByTestId('applied').waitFor()
      t.deepEqual(fixture.current.document.secretDates, [{ path: 'outboundProxy/password', expires: '2031-06-30' }])
    })
  })
}
