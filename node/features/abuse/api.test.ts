import { commandLevel } from '../../state/level.ts'
import type { BansView, BanStatusView } from './api-schemas.ts'
import { BanService } from './service/bans/service.ts'
import { call, document, listener, problemOf, putConfig, test, type World } from '../../api/testing/api.ts'

const listeners = [
  { ...listener, ban: { exempt: ['10.0.0.0/8'] } },
  { ...listener, name: 'second', port: 8081, ban: {} },
  { ...listener, name: 'plain', port: 8082 },
]

async function configure(world: World): Promise<void> {
  const actor = { name: 'system', from: '', node: 'n1' }
  const support = ['n1', 'n2', 'w'].map((id) => ({ id, commandLevel, version: '' }))
  await world.node.submit({ kind: 'raise-level', actor, to: commandLevel, support })
  const response = await putConfig(world, { ...document, listeners }, `"${world.node.state().revision}"`)
  if (response.status !== 200) throw new Error(response.text)
}

test('operators add and lift bans, with an audit entry; viewers list them in pages', async (t) => {
  const { api, node, token } = t.context
  await configure(t.context)
  const [viewer, operator] = [{ token: await token('viewer') }, { token: await token('operator') }]
  const add = (client: string, as = operator) => call(api, 'POST', '/bans', { ...as, body: { client, duration: '1h' } })
  const list = async (query: string) => (await call(api, 'GET', `/bans?${query}`, viewer)).body as BansView

  problemOf(t, await add('192.0.2.7', viewer), 403, 'forbidden')
  t.deepEqual((await add('2001:db8::7')).body, { client: '2001:db8::/64', listeners: ['front', 'second'] })
  t.like(node.state().audit(undefined, 1)[0], {
    action: 'bans.add',
    detail: '2001:db8::/64 banned from front, second for 1h',
  })
  t.deepEqual((await add('10.1.1.1')).body, { client: '10.1.1.1', listeners: ['second'] })
  const first = await list('limit=2')
  t.like(first, { total: 3, bans: [{ listener: 'front', reason: 'manual' }, { client: '10.1.1.1' }] })
  t.like(await list(`after=${encodeURIComponent(first.next!)}`), { next: null, bans: [{ client: '2001:db8::/64' }] })

  const lift = (as = operator) => call(api, 'DELETE', '/bans?client=2001:db8::1&listener=front', as)
  problemOf(t, await lift(viewer), 403, 'forbidden')
  t.is((await lift()).status, 200)
  t.like(node.state().audit(undefined, 1)[0], { action: 'bans.lift' })
  problemOf(t, await lift(), 404, 'not-found')
  t.like(await list('client=2001:db8::9'), { total: 1, bans: [{ listener: 'second' }] })
  const { nodes } = (await call(api, 'GET', '/bans/status', viewer)).body as BanStatusView
  t.like(nodes, [
    { bans: 2, listeners: [{ name: 'front', enforcement: 'proxy', reason: 'the listener has a loopback address' }] },
  ])
})

test('bug: a ban follows its renamed listener, and one that was lifted does not return with the old name', async (t) => {
  const { api, node, token } = t.context
  await configure(t.context)
  const operator = { token: await token('operator') }
  const rename = async (name: string) => {
    const renamed = listeners.with(0, { ...listeners[0]!, name })
    await putConfig(t.context, { ...document, listeners: renamed }, `"${node.state().revision}"`)
    return ((await call(api, 'GET', `/bans?listener=${name}`, operator)).body as BansView).bans.map((one) => one.client)
  }
  for (const client of ['192.0.2.7', '192.0.2.8'])
    await call(api, 'POST', '/bans', { ...operator, body: { client, duration: '1h' } })
  t.deepEqual(await rename('renamed'), ['192.0.2.7', '192.0.2.8'])
  await call(api, 'DELETE', '/bans?client=192.0.2.7', operator)
  t.deepEqual(node.services.get(BanService).listenersBanning('192.0.2.7'), [])
  t.deepEqual(await rename('front'), ['192.0.2.8'])
})

test('a ban that cannot work is refused with its field', async (t) => {
  const { api, token } = t.context
  await configure(t.context)
  const operator = { token: await token('operator') }
  for (const [field, change] of [
    ['client', { client: '192.0.2.0/24' }],
    ['client', { client: '10.1.1.1', listener: 'front' }],
    ['duration', { duration: '0s' }],
    ['duration', { duration: '169h' }],
    ['duration', { duration: 'long' }],
    ['listener', { listener: 'plain' }],
  ] as const) {
    const response = await call(api, 'POST', '/bans', {
      ...operator,
      body: { client: '192.0.2.7', duration: '1h', ...change },
    })
    t.like(problemOf(t, response, 400, 'invalid-request').problems, [{ field: `/body/${field}` }])
  }
  for (const method of ['GET', 'DELETE'])
    problemOf(t, await call(api, method, '/bans?client=x', operator), 400, 'invalid-request')
})
