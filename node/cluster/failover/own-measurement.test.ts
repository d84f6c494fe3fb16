import test from 'ava'
import { nodeMessages } from '../../../messages/en/node.ts'
import { coded, textOf } from '../../../messages/message.ts'
import type { GatewayMeasurement } from '../../../vip/gateways/monitor.ts'
import type { VipSpec, VipStatus } from '../../../vip/kernel/types.ts'
import { pathKey, routeKey } from '../probes/results.ts'
import { OwnMeasurement } from './own-measurement.ts'

const vip = (state: VipStatus['state'], error = '', obstructed = false): VipStatus => ({
  name: 'front',
  address: '10.77.0.100',
  state,
  sinceEpochMs: 0,
  fenceRemainingMs: 0,
  announcements: 0,
  error,
  obstructed,
})

const spec = (name: string, address = '10.77.0.100', device = 'eth0'): VipSpec => ({
  name,
  address,
  prefixLength: 24,
  interface: device,
  announcer: 'kernel',
})
const reasonOf = (own: OwnMeasurement, nowMs: number): string =>
  own
    .measure([], nowMs)
    .faults.map(({ reason }) => textOf(reason))
    .join()

test('a link is a fault only while it is down', (t) => {
  const own = new OwnMeasurement()
  own.vips([vip('failed', 'interface eth0 is down', true)], 0)
  t.regex(reasonOf(own, 1e9), /^VIP front cannot be held here \(interface eth0 is down\)$/)
  own.vips([vip('released')], 1e9)
  t.is(reasonOf(own, 1e9), '')
})

test('a failure to hold a VIP is remembered after its release, until the VIPs change', (t) => {
  const own = new OwnMeasurement()
  own.configure([spec('a')], new Map())
  own.vips([vip('failed', 'no room')], 1000)
  own.vips([vip('released')], 1010)
  own.configure([spec('a')], new Map())
  t.regex(reasonOf(own, 2000), /no room/)
  t.is(reasonOf(own, 301_000), '')
  own.vips([vip('failed', 'no room')], 400_000)
  own.configure([spec('b')], new Map())
  t.is(reasonOf(own, 400_000), '')
})

test('a data plane fault counts until the child clears it', (t) => {
  const own = new OwnMeasurement()
  own.dataPlane = [{ kind: 'pool', reason: 'pool web is unreachable' }]
  t.regex(reasonOf(own, 0), /pool web/)
  own.dataPlane = []
  t.is(reasonOf(own, 0), '')
})

test('a node that holds a VIP on a later attempt can take over again at once', (t) => {
  const own = new OwnMeasurement()
  own.vips([vip('failed', 'the child did not respond')], 1000)
  own.vips([{ ...vip('held'), name: 'other' }], 1500)
  t.regex(reasonOf(own, 1500), /did not respond/)
  own.vips([vip('held')], 2000)
  t.is(reasonOf(own, 2000), '')
})

test('a gateway affects only the VIPs of its interface and address family', (t) => {
  const own = new OwnMeasurement()
  const vips = [spec('four'), spec('six', 'fd00::1'), spec('other', 'fd01::1', 'eth1')]
  own.configure(vips, new Map(vips.map(({ name }) => [name, name])))
  const gateway = { address: 'fe80::1', isTracked: false, sent: 0, lost: 0 }
  const { faults, probes } = own.measure(
    [
      { ...gateway, interface: 'eth0', state: 'down' },
      { ...gateway, interface: 'eth1', state: 'up' },
    ],
    0,
  )
  t.deepEqual(
    faults.map(({ scopes }) => scopes),
    [{ six: 1 }],
  )
  t.deepEqual(probes, { 'fe80::1%six': 'down', 'fe80::1%other': 'up' })
  t.false(own.degraded, 'older releases would take it for a fault of this node alone')
})

test('a tracked address that is down affects all VIPs', (t) => {
  const tracked = { interface: '', address: '192.0.2.1', isTracked: true, state: 'down', sent: 0, lost: 0 } as const
  t.like(new OwnMeasurement().measure([tracked], 0).faults, [
    { kind: 'tracked', probe: '192.0.2.1', scopes: undefined },
  ])
})

test('2,000 VIPs on a link that is down are gossiped as one small fault', (t) => {
  const own = new OwnMeasurement()
  const vips = Array.from({ length: 2000 }, (_, at) => spec(`v${at}`))
  own.configure(vips, new Map())
  own.vips(
    vips.map(({ name }) => ({ ...vip('failed', 'interface eth0 is down', true), name })),
    0,
  )
  t.like(own.measure([], 0).faults, [{ scopes: { default: 2000 } }])
  t.true(JSON.stringify(own.measure([], 0)).length < 400)
})

const gatewayAt = (address: string, reach = {}): GatewayMeasurement => ({
  interface: 'eth0',
  address,
  isTracked: false,
  state: 'up',
  sent: 70,
  lost: 0,
  ...reach,
})

test('loss that varies around the threshold stays a fault, so that it lasts long enough for a move', (t) => {
  const own = new OwnMeasurement()
  own.configure([spec('a')], new Map())
  const counts = [5, 6, 5, 2, 1].map((lost) => own.measure([gatewayAt('10.77.0.1', { lost })], 0).faults.length)
  t.deepEqual(counts, [0, 1, 1, 1, 0])
})

test('a node that loses one of two gateways still serves clients, and is better than one that loses both', (t) => {
  const kinds = (gateways: GatewayMeasurement[], dropping: GatewayMeasurement[]): string[] => {
    const own = new OwnMeasurement()
    own.configure([spec('a')], new Map())
    const results = new Map(dropping.map((one) => [pathKey(one, 'transit'), 'dead'] as const))
    const checks = Object.fromEntries(gateways.map(({ address }) => [`${address} transit`, 'up']))
    const peers = [{ faults: [], probes: {}, vips: 1, checks }]
    return own.measure(gateways, 0, { results, peers }).faults.map(({ kind }) => kind)
  }
  const [first, second] = [gatewayAt('10.77.0.1'), gatewayAt('10.77.0.2')]
  t.deepEqual(kinds([first, { ...second, state: 'down' }], []), ['tracked'])
  t.deepEqual(kinds([first, second], [second]), ['tracked'])
  t.deepEqual(kinds([first, second], [first, second]), ['gateway', 'gateway'])
})

test('a VIP that no node can place does not hide a link that is down', (t) => {
  const own = new OwnMeasurement()
  const linkDown = { ...vip('failed', '', true), ...coded('error', nodeMessages.interfaceDown({ device: 'eth0' })) }
  own.vips([{ ...vip('failed', 'no such interface', true), name: 'a' }, linkDown], 0)
  t.regex(reasonOf(own, 0), /interface eth0 is down/)
})

test('a route that only the other node has is a fault at once, although that node loses packets', (t) => {
  const own = new OwnMeasurement()
  own.configure([spec('a')], new Map())
  own.measure([gatewayAt('10.77.0.1')], 0)
  const results = new Map([[routeKey({ interface: 'eth0', isV6: false }), 'dead'] as const])
  const peers = [{ faults: [], probes: { '10.77.0.1': 'lossy' }, vips: 1, checks: { 'a route': 'up' } } as const]
  t.like(own.measure([], 0, { results, peers }).faults, [{ kind: 'gateway', probe: undefined }])
})

test('packets that are dropped in both address families are a fault in both, although the other node lacks one gateway', (t) => {
  const own = new OwnMeasurement()
  own.configure([spec('four'), spec('six', 'fd00::100')], new Map())
  const gateways = [gatewayAt('10.77.0.1'), gatewayAt('fd00::1')]
  const results = new Map(gateways.map((one) => [pathKey(one, 'transit'), 'dead'] as const))
  const probes = { '10.77.0.1': 'up', 'fd00::1': 'down' } as const
  const peers = [{ faults: [], probes, vips: 2, checks: { '10.77.0.1 transit': 'up' } }]
  own.measure(gateways, 0, { results, peers })
  t.is(own.measure(gateways, 250, { results, peers }).faults.length, 2)
})
