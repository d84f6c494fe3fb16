import test from 'ava'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import { inSlices } from '../../../../base/slices/slices.ts'
import { commandLevel } from '../../../../state/level.ts'
import { stagePools } from './staging.ts'
import { backends, documentOf, ingress, plan, responses } from './testing/plans.ts'
import { revisionOf } from '../../../../config/testing/revisions.ts'

const planTo = (service: string, document: ConfigurationDocument) =>
  plan({ document, services: backends, ingresses: [ingress('shop/site', 1, [`a.example / Prefix ${service}`])] })
const stage = (current: ConfigurationDocument, planned: ConfigurationDocument) =>
  inSlices(stagePools(revisionOf(current), planned, 'prod', commandLevel))
const nothing = { document: undefined, keys: [] }

test('bug: the pool of a new backend is added before the path moves to it', async (t) => {
  const first = await planTo('web', documentOf())
  const moved = await planTo('api', first.document)
  const { document, keys } = await stage(first.document, moved.document)
  t.deepEqual(keys, [`source:${moved.document.pools[0]!.name}/pods`])
  t.deepEqual(document!.pools, [...moved.document.pools, ...first.document.pools])
  t.deepEqual(responses({ document: document!, outcomes: [] }, 'a.example/'), ['shop/web'])

  // A new leader continues from the first revision, in either direction.
  t.deepEqual((await planTo('api', document!)).document, moved.document)
  t.deepEqual(await stage(document!, moved.document), { document: undefined, keys })
  t.deepEqual((await planTo('web', document!)).document, first.document)
  t.deepEqual(await stage(document!, first.document), nothing)
})

test('the first Ingress takes one revision', async (t) => {
  t.deepEqual(await stage(documentOf(), (await planTo('web', documentOf())).document), nothing)
})

test('without room for both pools, the path still moves', async (t) => {
  const source = { type: 'kubernetes', connection: 'prod', namespace: 'shop', service: 'web' }
  // One below the limit of 10,000 sources.
  const pools = Array.from({ length: 909 }, (_, pool) => ({
    name: `p${pool}`,
    discover: Array.from({ length: 11 }, (_, at) => ({ ...source, name: `s${at}` })),
  }))
  const first = await planTo('web', documentOf({}, { pools }))
  const moved = await planTo('api', first.document)
  t.deepEqual(responses(moved, 'a.example/'), ['shop/api'])
  t.deepEqual(await stage(first.document, moved.document), nothing)
})
