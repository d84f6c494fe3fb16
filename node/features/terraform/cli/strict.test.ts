/** The provider's `accept`, against the API. */
import { document, listener, putConfig, test } from '../../../api/testing/api.ts'
import { resourceKinds } from '../mapping.ts'
import { Cluster } from './cluster.ts'
import { PlanEffects } from './plan-effects.ts'
import { unknownValue } from './resource.ts'
import { Writer } from './writer.ts'

test('the provider refuses to plan or apply the removal of a guard, until it accepts the id', async (t) => {
  const { api, node, directory } = t.context
  const guarded = { ...listener, rateLimit: { requests: 5 } }
  await putConfig(t.context, { ...document, listeners: [guarded] }, '"1"')
  const kind = resourceKinds.find(({ list }) => list === 'listeners')
  const edit = { kind, prior: { values: guarded, fingerprint: '' }, wanted: listener }
  const settings = { endpoints: [api.url], token: await t.context.token('operator') }
  const cluster = (...accept: string[]) =>
    new Cluster({ ...settings, accept }, { HOME: directory }, new AbortController().signal)
  const [refusal] = await new PlanEffects(cluster()).add(edit)
  t.false(refusal.isWarning)
  await t.throwsAsync(new Writer(cluster()).apply(edit))
  t.truthy(node.state().document.listeners[0].rateLimit)
  const [id] = /guard-removed-\w+/.exec(refusal.message)
  t.like(await new PlanEffects(cluster(id)).add(edit), [{ isWarning: true }])
  t.like(await new PlanEffects(cluster('all')).add(edit), [{ isWarning: true }])
  await new Writer(cluster(id)).apply(edit)
  t.falsy(node.state().document.listeners[0].rateLimit)
})

test('a plan warns if the pool of a new listener serves before its separate guard route exists', async (t) => {
  const { api, directory } = t.context
  await putConfig(t.context, { ...document, listeners: [] }, '"1"')
  const settings = { endpoints: [api.url], token: await t.context.token('operator') }
  const create = (list: string, wanted: object) => ({ kind: resourceKinds.find((one) => one.list === list), wanted })
  const warnings = async (route: object): Promise<string> => {
    const plan = new PlanEffects(new Cluster(settings, { HOME: directory }, new AbortController().signal))
    const wanted = { listener: listener.name, name: 'admin', paths: ['/admin'], ...route }
    const all = await Promise.all([plan.add(create('listeners', listener)), plan.add(create('routes', wanted))])
    return all.flatMap((found) => found.map(({ message }) => message)).join()
  }
  t.regex(await warnings({ respond: { status: 403 } }), /new listener front serves all requests until/)
  t.is(await warnings({ pool: listener.pool }), '')
})

test("a plan fails if the token's role could not apply it", async (t) => {
  const { api, directory } = t.context
  await putConfig(t.context, document, '"1"')
  const edit = { kind: resourceKinds.find(({ list }) => list === 'pools'), wanted: { name: 'new' } }
  const plan = async (role) => {
    const settings = { endpoints: [api.url], token: await t.context.token(role) }
    return new PlanEffects(new Cluster(settings, { HOME: directory }, new AbortController().signal)).add(edit)
  }
  const [refusal] = await plan('viewer')
  t.false(refusal.isWarning)
  t.regex(refusal.message, /operator/)
  t.deepEqual(await plan('operator'), [])
})

test('a plan refuses a guard for a host that nothing serves, and says so if it cannot check that', async (t) => {
  const { api, directory } = t.context
  await putConfig(t.context, { ...document, listeners: [] }, '"1"')
  const settings = { endpoints: [api.url], token: await t.context.token('operator') }
  const plan = (source) =>
    new PlanEffects(new Cluster(settings, { HOME: directory }, new AbortController().signal)).add({
      kind: resourceKinds.find(({ list }) => list === 'sites'),
      wanted: { name: 'shop', hosts: ['shpo.test'], access: { allowSources: [source] } },
    })
  const [refusal] = await plan('10.0.0.0/8')
  t.false(refusal.isWarning)
  t.regex(refusal.message, /policy-unused/)
  const [warning] = await plan(unknownValue)
  t.true(warning.isWarning)
  t.regex(warning.message, /cannot check that routes serve its hosts/)
})
