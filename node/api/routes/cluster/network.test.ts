/** An appliance's network over the API, with the real agent. */
import { TestAgent } from '../../../../appliance-image/agent/testing/agent.ts'
import { parseHostPort } from '../../../../consensus/transport/address.ts'
import { call, problemOf, test } from '../../testing/api.ts'
import type { AuditView } from '../../contract/types.ts'
import { sourceLockout } from './network-lockout.ts'

test('a machine that is not an appliance has no network settings', async (t) => {
  process.env['HAECHI_AGENT'] = `${t.context.directory}/nobody.sock`
  const token = await t.context.token('administrator')
  problemOf(t, await call(t.context.api, 'GET', '/network', { token }), 409, 'not-an-appliance')
})

test('a trial that moves the witness to another gateway has a warning until it ends', async (t) => {
  const agent = new TestAgent()
  agent.trialMs = 600_000
  await agent.start()
  t.teardown(() => agent.remove())
  process.env['HAECHI_AGENT'] = agent.socket
  const token = await t.context.token('administrator')
  const ask = async (method: string, path: string, body?: object) =>
    (await call(t.context.api, method, `/network${path}`, { token, ...(body && { body }) })).body
  const first = { card: 1, addresses: ['10.0.0.11/24'], gateway: '10.0.0.1' }
  const second = { card: 2, addresses: ['10.1.0.11/24'], gateway: '10.1.0.1', preferGateway: true }
  t.is((await ask('PUT', '', { cards: [first] })).warnings, undefined)
  await ask('POST', '/confirm')
  const { warnings } = await ask('PUT', '', { cards: [first, second] })
  t.regex(warnings[0].text, /gateway of card1 for .*w \(192\.0\.2\.3\)/)
  t.deepEqual((await ask('GET', '')).warnings, warnings)
  t.is((await ask('POST', '/revert')).warnings, undefined)
})

test('bonds and VLANs are validated, tried, kept, reverted and audited', async (t) => {
  const agent = new TestAgent()
  agent.trialMs = 600_000
  await agent.start()
  t.teardown(() => agent.remove())
  process.env['HAECHI_AGENT'] = agent.socket
  const token = await t.context.token('administrator')
  const ask = (method: string, path: string, body?: object) =>
    call(t.context.api, method, `/network${path}`, { token, ...(body === undefined ? {} : { body }) })
  const own = parseHostPort(t.context.node.state().membership.voters.find(({ id }) => id === 'n1')!.address)!.host
  const network = {
    bonds: [{ bond: 1, cards: [1, 2], addresses: [`${own}/24`] }],
    vlans: [{ parent: 'bond1', id: 20 }],
  }

  const text = 'card1 is a port of bond1; put the VLAN on the bond'
  const wrong = await ask('PUT', '', { ...network, vlans: [{ parent: 'card1', id: 20 }] })
  t.deepEqual(problemOf(t, wrong, 400, 'invalid-request').problems, [
    {
      field: '/vlans/0/parent',
      message: text,
      messageCoded: { code: 'appliance.vlanOnBondPort', params: { card: 'card1', bond: 'bond1' }, text },
    },
  ])
  problemOf(t, await ask('POST', '/confirm'), 409, 'network-refused')

  const tried = await ask('PUT', '', network)
  t.like(tried.body, { node: 'n1', network })
  t.regex(problemOf(t, await ask('PUT', '', network), 409, 'network-refused').detail, /on trial/)
  t.like((await ask('POST', '/confirm')).body, { network, trialRemainingMs: null })

  const closed = await ask('PUT', '', { ...network, cards: [{ card: 3, role: 'management' }] })
  t.regex(problemOf(t, closed, 409, 'network-refused').detail, /must be on a management interface/)
  const alone = await ask('PUT', '', { ...network, allowedSources: { console: ['192.0.2.2'] } })
  t.regex(problemOf(t, alone, 409, 'network-refused').detail, /must include w \(192.0.2.3\)/)
  t.regex(sourceLockout({ allowedSources: { console: ['10.0.0.0/8'] } }, '192.0.2.9', [])!.text, /your own address/)
  problemOf(t, await ask('PUT', '', { ...network, cards: [null] }), 400, 'invalid-request')

  const lost = await ask('PUT', '', { cards: [{ card: 1, addresses: ['192.0.2.99/24'] }] })
  t.regex(problemOf(t, lost, 409, 'network-refused').detail, /advertised address of this node is/)
  t.is((await ask('PUT', '', { bonds: network.bonds })).status, 200)
  t.like((await ask('POST', '/revert')).body, { network, trialRemainingMs: null })

  const audit = (await call(t.context.api, 'GET', '/audit', { token })).body as AuditView[]
  t.deepEqual(
    audit.map(({ action }) => action).filter((action) => action.startsWith('network.')),
    ['network.revert', 'network.try', 'network.confirm', 'network.try'],
  )
})
