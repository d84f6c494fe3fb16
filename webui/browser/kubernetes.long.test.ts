/** The console in a browser: the Kubernetes page with 5,000 objects. */
import { kubernetesMessages } from '../../node/features/kubernetes/messages/en.ts'
import { statusWrites } from '../../node/features/kubernetes/service/controller/status-writes.ts'
import { statusOf } from '../../node/features/kubernetes/service/controller/status.ts'
import type { Outcome } from '../../node/features/kubernetes/service/model/plan.ts'
import { documentOf } from '../../node/features/kubernetes/service/plan/testing/plans.ts'
import { atOnce } from '../../node/base/slices/steps.ts'
import { opened, screenshot, withBrowser } from '../fixture/browser.ts'
import { demand } from '../../testing/demands.ts'

demand('whole-core')

const outcomes = Array.from({ length: 5000 }, (_, at): Outcome => ({
  kind: at % 2 === 0 ? 'Ingress' : 'HTTPRoute',
  object: { metadata: { namespace: `team${at % 200}`, name: `app${at}` } },
  state: at === 4000 ? 'refused' : 'served',
  addresses: ['192.0.2.10'],
  reasons: at === 4000 ? [kubernetesMessages.guardNotEnforced({ annotations: '<b>server-snippet</b>' })] : [],
}))

for (const [language, search] of [
  ['en', 'Search objects'],
  ['ko', '오브젝트 검색'],
] as const) {
  withBrowser(`problems come first, and any object can be found (${language})`, async (t) => {
    await opened({ language }, async ({ fixture, page, errors }) => {
      fixture.otherApplies(() => documentOf(), '')
      const results = [{ status: statusOf('prod', outcomes), outcomes }]
      const actor = { name: 'system', from: '', node: '' }
      for (const writes of atOnce(statusWrites(fixture.state().records('kubernetes'), results)))
        await fixture.submit({ kind: 'records', actor, table: 'kubernetes', writes })
      await page.goto('/kubernetes')
      const rows = page.getByTestId('kubernetes-objects').locator('[data-row]')
      await rows.first().getByText('<b>server-snippet</b>').waitFor()
      await screenshot(page, `kubernetes-${language}`)
      await page.getByLabel(search).fill('app4999')
      await rows.getByText('team199/app4999').waitFor()
      t.is(await rows.count(), 1)
      t.deepEqual(errors, [])
    })
  })
}
