import test from 'ava'
import { atOnce } from '../../../../base/slices/steps.ts'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import { validateDocument } from '../../../../config/validate.ts'
import { rebasePlan } from './rebase.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

const documentOf = (...vips: object[]) => (validateDocument({ vips }) as { document: ConfigurationDocument }).document
const own = { name: 'k8s', address: '192.0.2.1', managedBy: 'kubernetes/prod/Ingress' }
const onto = (current: ConfigurationDocument) =>
  atOnce(rebasePlan('prod', documentOf(), documentOf(own), revisionOf(current)))

test('a plan keeps a later change by a user, and yields to a clash or a newer plan', (t) => {
  const vip = { name: 'mine', address: '192.0.2.2' }
  t.deepEqual(onto(documentOf(vip)), documentOf(vip, own))
  t.is(onto(documentOf({ ...vip, address: own.address })), undefined)
  t.is(onto(documentOf({ ...own, address: '192.0.2.3' })), undefined)
})
