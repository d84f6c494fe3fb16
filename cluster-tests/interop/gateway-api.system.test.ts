/** The Gateway API against a real API server. All cases run at the same time; see gateway-api/README.md. */
import test from 'ava'
import { skipIf } from '../../vip/testing/prerequisites.ts'
import { cases } from './gateway-api/cases/index.ts'
import { prepare, Scene, type Environment } from './gateway-api/scene.ts'
import { apiVersion } from './gateway-api/specs.ts'
import { whyNoGatewayCrds } from './kube/manifests.ts'
import { startKubeSite, whyNoKubeSite, type KubeSite } from './kube/site.ts'

const obstacle = whyNoKubeSite() || whyNoGatewayCrds()
const siteTest = skipIf(test, obstacle)

let site: KubeSite | undefined
let environment: Environment

test.before(async () => {
  if (obstacle !== '') return
  site = await startKubeSite({ gatewayApi: true })
  environment = await prepare(site.kube, 'haechi', 'haechi.io/haechi')
})
test.after.always(() => site?.close())

for (const [index, one] of cases.entries()) {
  siteTest(`${one.title} (${one.covers})`, (t) => t.notThrowsAsync(new Scene(environment, index).run(one)))
}

siteTest('the GatewayClass claims exactly the features that the cases demonstrate, in sorted order', async (t) => {
  const gatewayClass = { apiVersion, kind: 'GatewayClass', metadata: { name: 'haechi' } }
  const { status } = await new Scene(environment, cases.length).status(gatewayClass, 'Accepted')
  const demonstrated = new Set(cases.flatMap(({ features }) => features?.split(' ') ?? []))
  t.deepEqual(
    status?.supportedFeatures?.map(({ name }) => name),
    [...demonstrated].toSorted(),
  )
})
