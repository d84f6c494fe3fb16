/** The rules of SNAT pools, and which addresses a node uses as its VIPs move. */
import test from 'ava'
import type { VipStatus } from '../../../vip/kernel/types.ts'
import { validateDocument } from '../../config/validate.ts'
import { isLost, nodeAddress, SourceAddresses } from '../../traffic/proxy/pool/source-addresses.ts'
import { SourceState } from '../../traffic/proxy/route/source-plan.ts'
import { FakeProxy } from '../../traffic/proxy/testing/fake-transport.ts'
import { turn } from '../../traffic/proxy/testing/http2-peer.ts'
import { snatRules } from './rules.ts'
import { SnatService } from './service/service.ts'

const [first, second] = ['192.0.2.50', '192.0.2.51']
const members = [1, 2].map((index) => ({ name: `m${index}`, address: `192.0.2.${index}`, port: 80 }))

const documentOf = (sourceAddresses: string[], listener = {}, vip = {}) => ({
  haechi: 1,
  vips: [
    { name: 'front', address: '192.0.2.100' },
    { name: 'first', address: first, ...vip },
    { name: 'second', address: second },
  ],
  pools: [{ name: 'web', members, sourceAddresses }],
  listeners: [{ name: 'web', vip: 'front', port: 80, protocol: 'tcp', pool: 'web', ...listener }],
})

function problems(...args: Parameters<typeof documentOf>): string {
  const result = validateDocument(documentOf(...args))
  return result.ok ? '' : result.problems.map(({ field, message }) => `${field} ${message}`).join('\n')
}

test('addresses that cannot work are refused', (t) => {
  t.is(problems([first, second]), '')
  t.is(problems([], { transparent: true }), '')
  t.regex(problems([first, first]), /sourceAddresses\/1 .* twice/)
  for (const address of ['0.0.0.0', '224.0.0.1', 'fe80::1'])
    t.regex(problems([first, address]), /\/1 must be a unicast/)
  for (const address of ['127.0.0.2', '2001:db8::1']) t.regex(problems([address]), /can reach member m1/)
  t.regex(problems([first], { transparent: true }), /`transparent` of listener web/)
  t.regex(
    problems([first], { protocol: 'tcp', forward: 'nat' }),
    /has `sourceAddresses`, which is not possible with `forward: nat`/,
  )
  t.regex(problems([first], {}, { mode: 'active-active' }), /cannot be an active-active VIP/)
  t.regex(problems([first], {}, { group: 'other' }), /another node than listener web/)
  t.is(problems([first, second], {}, { group: 'other' }), '')
})

function serve(addresses: string[]) {
  const service = new SnatService({ log: () => undefined, cluster: {} as never })
  const table = { pools: [{ name: 'web', members }] }
  const planOf = () => service.extendTable(documentOf(addresses) as never, table as never).pools[0]!
  const plan = planOf()
  return { service, plan, planOf, sources: new SourceAddresses(plan.sources!, plan.members) }
}

test('each member gets every held VIP in turn, and a draining VIP only keeps its connections', (t) => {
  const { service, plan, planOf, sources } = serve([first, second])
  const taken = () => [0, 1, 0, 1].map((member) => sources.take(member, undefined)?.address)
  const report = (status: object): void =>
    service.useVips([
      { address: first, ...status },
      { address: second, state: 'held' },
    ] as VipStatus[])
  t.deepEqual(taken(), [first, first, second, second], 'a takeover does not wait for its status')
  t.deepEqual(service.problems(), [])
  report({ state: 'held' })
  t.deepEqual(taken(), [first, first, second, second])
  report({ state: 'standby', drain: {} })
  t.deepEqual(taken(), [second, second, second, second])
  t.true(sources.allows(plan.sources![0]))
  report({ state: 'standby' })
  t.false(sources.allows(plan.sources![0]))
  t.true(isLost(plan.sources![0]))
  t.is(planOf(), plan)
})

test("bug: the node's own address replaces a VIP from the start of its hand-over to the end of the drain", (t) => {
  const { service, sources } = serve([first])
  const takenWith = (own: object, front = {}) => {
    service.useVips([
      { address: first, ...own },
      { address: '192.0.2.100', ...front },
    ] as VipStatus[])
    return sources.take(0, undefined)?.address
  }
  const [held, standby, draining] = [{ state: 'held' }, { state: 'standby' }, { state: 'standby', drain: {} }]
  t.is(takenWith(standby, draining), first)
  t.is(takenWith(standby, { drain: { unlimited: true } }), '', 'also for clients that stay after a pause')
  t.is(takenWith(held), first)
  service.vipsLeaving([second])
  t.is(takenWith(held), first)
  for (const end of [held, standby]) {
    service.vipsLeaving(undefined)
    t.deepEqual([takenWith(held), takenWith(draining), takenWith(standby, draining)], ['', '', ''])
    t.true(sources.allows(nodeAddress))
    t.is(takenWith(end), first)
    t.false(sources.allows(nodeAddress))
  }
})

/** A request whose connection from the VIP `first` has begun. */
function connecting(protocol: string, status = {}) {
  const { service, sources } = serve([first])
  service.useVips([{ address: first, state: 'held', ...status }] as VipStatus[])
  const proxy = FakeProxy.with(1, {}, { protocol, retries: 0, connectTimeout: '5s' })
  Object.assign(proxy.listener.pools.get(0)!, { sources })
  proxy.client().receives('GET / HTTP/1.1\r\nHost: a\r\n\r\n')
  return { service, proxy }
}

for (const protocol of ['http1', 'http2']) {
  test(`bug: an ${protocol} handshake that a hand-over interrupts starts again`, async (t) => {
    for (const completes of [false, true]) {
      const { service, proxy } = connecting(protocol)
      service.vipsLeaving(undefined)
      if (completes) proxy.last.connects()
      else proxy.passes(100)
      await turn()
      t.like(proxy.connections, [{ isClosed: true, sent: '' }, { isClosed: false }])
      t.deepEqual(proxy.errors(), {})
    }
  })

  test(`bug: while another node drains the VIP, a stuck ${protocol} handshake tries two more ports`, async (t) => {
    const { proxy } = connecting(protocol, { drainers: ['node2'] })
    for (let i = 0; i < 80; i++) {
      proxy.passes(100)
      await turn()
    }
    t.deepEqual([proxy.connections.length, proxy.errors()], [3, { 'member-connect-timeout': 1 }])
  })
}

test('a node without any of the addresses uses none, and reports the pool', (t) => {
  const { service, sources } = serve(['192.0.2.60'])
  t.is(sources.take(0, undefined), undefined)
  t.like(service.problems(), [{ code: 'snat.missing' }])
})

test('by client, a lost or exhausted address moves only its own clients', (t) => {
  const { plan } = serve([first, second, '192.0.2.100'])
  for (const { state } of plan.sources!) state[0] = SourceState.owned
  const sources = new SourceAddresses(plan.sources!, plan.members, true)
  const keys = Array.from({ length: 90 }, (_, client) => sources.keyOf(Buffer.from(`198.51.100.${client}`)))
  const taken = (failed?: string[]) => keys.map((key) => sources.take(0, failed, key)!.address)
  const before = taken()
  t.is(new Set(before).size, 3)
  const after = taken([first])
  t.deepEqual(
    after.map((address, at) => address !== before[at]),
    before.map((address) => address === first),
  )
  plan.sources![0]!.state[0] = SourceState.missing
  t.deepEqual(taken(), after)
})

test('a selection without source addresses is refused', (t) => {
  const result = validateDocument({ pools: [{ name: 'web', members, sourceAddressSelection: 'client' }] })
  t.like(result, { problems: [{ field: '/pools/0/sourceAddressSelection' }] })
})

test("bug: idle clients stay on a draining node only if members are known to serve the node's address", (t) => {
  const stays = (sources: string[], healthCheck: object): boolean => {
    const input = documentOf(sources, { protocol: 'http' })
    const checked = validateDocument({ ...input, pools: [{ ...input.pools[0], healthCheck }] })
    if (!checked.ok) throw new Error(JSON.stringify(checked.problems))
    const { service } = serve(sources)
    const addresses = new Set(['192.0.2.100', second])
    service.extendTable(checked.document, { pools: [] } as never)
    service.limitIdleClients(addresses)
    t.true(addresses.has(second))
    const warned = snatRules.warnings!(checked.document).map(({ field }) => field)
    t.deepEqual(warned, addresses.size === 2 ? [] : ['/pools/0/sourceAddresses'])
    return addresses.size === 2
  }
  for (const check of [{ type: 'none' }, { type: 'tcp' }, { port: 81 }, { expectStatus: '200-499' }])
    t.false(stays([first], { type: 'http', ...check }))
  t.true(stays([first], { type: 'http' }))
  t.true(stays([first, '192.0.2.60'], { type: 'none' }))
  t.true(stays([], { type: 'none' }))
})
