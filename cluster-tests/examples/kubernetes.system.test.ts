/** kubernetes.yaml without a cluster. `../interop/kubernetes.system.test.ts` runs it against a real API server. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import test from 'ava'
import { parse, parseAllDocuments } from 'yaml'
import { readConfiguration } from '../../node/cli/run-config.ts'
import type { ConfigurationDocument } from '../../node/config/schema/document.ts'
import { submissionErrors } from '../../node/config/submission/submission.ts'
import { validateDocument } from '../../node/config/validate.ts'
import type { Ingress, Service } from '../../node/features/kubernetes/service/model/objects.ts'
import { planDocument } from '../../node/features/kubernetes/service/plan/plan.ts'
import { plan as planOf, service as serviceOf } from '../../node/features/kubernetes/service/plan/testing/plans.ts'
import { inSlices } from '../../node/base/slices/slices.ts'
import { revisionOf } from '../../node/config/testing/revisions.ts'

const pathOf = (file: string): string => join(import.meta.dirname, '../../docs/examples', file)
const read = (file: string): string => readFileSync(pathOf(file), 'utf8')

function validated(value: unknown): ConfigurationDocument {
  const result = validateDocument(value)
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

test('the controller turns shop.yaml into kubernetes-managed.yaml', async (t) => {
  const document = validated(parse(read('kubernetes.yaml')))
  const [, service, ingress] = parseAllDocuments(read('kubernetes/shop.yaml')).map((one): unknown => one.toJS())
  const input = {
    active: revisionOf(document),
    connection: 'prod',
    settings: document.discovery!.kubernetes[0]!.controller!,
    services: [service as Service],
    ingresses: [ingress as Ingress],
    secrets: new Map([['shop/shop-tls', { isUsable: true }]]),
    nodes: [],
    ownAddresses: [],
  }
  const plan = await inSlices(planDocument({ ...input, level: 6 }))
  t.deepEqual(plan.document, validated({ ...document, ...parse(read('kubernetes-managed.yaml')) }))
})

test('annotations.yaml is served without warnings', async (t) => {
  const ingresses = parseAllDocuments(read('kubernetes/annotations.yaml')).map((one) => one.toJS() as Ingress)
  const services = ['shop/api', 'shop/api-next'].map((key) => serviceOf(key, 1, { type: 'ClusterIP' }))
  const { outcomes } = await planOf({ ingresses, services, level: 6 })
  t.is(outcomes.map(({ state }) => state).join(), 'served,served')
})

test('haechi run refuses a controller', async (t) => {
  const result = await readConfiguration([pathOf('kubernetes.yaml')])
  t.regex('error' in result ? result.error : '', /:\d+:\d+: \/discovery\/kubernetes\/0\/controller: .*needs a cluster/)
})

test('kubernetes-policy.yaml can be submitted', (t) => {
  t.deepEqual(submissionErrors(revisionOf(validated(parse(read('kubernetes-policy.yaml'))))), [])
})
