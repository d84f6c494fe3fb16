/** Which failed probes are faults: `path-faults.ts` and `port-faults.ts`, through the measurements of two nodes. */
import test from 'ava'
import { textOf } from '../../../messages/message.ts'
import { pathKey, portKey, routeKey } from '../probes/results.ts'
import { parseMeasurement } from '../../base/ipc/measurements.ts'
import { serviceSetOf } from '../../base/ipc/services.ts'
import { OwnMeasurement } from './own-measurement.ts'

const ports = {
  web: { protocol: 'tcp', number: 80, isForwarded: false },
  tls: { protocol: 'tcp', number: 443, isForwarded: false },
  nat: { protocol: 'tcp', number: 5432, isForwarded: true },
}
const listeners = Object.entries(ports).map(([name, port], at) => ({
  name,
  vip: 'front',
  scope: 'default',
  first: 2 * at,
  count: 2,
  port,
}))
const pathChecks = ['echo', 'large-echo', 'transit', 'large-transit']
const all = (state) => Object.fromEntries(pathChecks.map((check) => [check, state]))

/** A node whose checks are up, except for those that `measure` is given. Interface names differ between nodes. */
function node(device) {
  const own = new OwnMeasurement()
  own.useServices({ digest: 'd', count: 6, listeners })
  own.configure([{ name: 'front', address: '10.0.0.100', interface: device, announcer: 'kernel' }], new Map())
  const network = { interface: device, isV6: false }
  const gateway = { interface: device, address: '10.0.0.1', isTracked: false, state: 'up', sent: 40, lost: 0 }
  const tracked = { ...gateway, address: '10.0.0.2', isTracked: true }
  const keys = {
    route: routeKey(network),
    tracked: pathKey(tracked, 'echo'),
    ...Object.fromEntries(pathChecks.map((check) => [check, pathKey(gateway, check)])),
    ...Object.fromEntries(Object.entries(ports).map(([name, port]) => [name, portKey(network, port)])),
  }
  const measure = ({ arp, ...states }, ...peers) => {
    const results = new Map(Object.entries(keys).map(([name, key]) => [key, states[name] ?? 'up']))
    return parseMeasurement(JSON.stringify(own.measure([{ ...gateway, ...arp }, tracked], 0, { results, peers })))
  }
  return { own, measure }
}
const peer = (states = {}) => node('ens3').measure(states)
const codes = (reasons) => reasons.map(({ code }) => code.replace('faults.', '')).join()
const summary = ({ faults, unchecked }) => [codes(faults.map(({ reason }) => reason)), codes(unchecked)]

const noTransit = { transit: 'dead', 'large-transit': 'dead' }
const noEcho = { echo: 'dead', 'large-echo': 'dead' }
const large = { 'large-echo': 'down', 'large-transit': 'down' }
const noPath = 'forwardingUnchecked,mtuUnchecked'
const lossyLink = { arp: { lost: 4 } }

for (const [title, here, there, faults, unchecked = ''] of [
  ['a node whose probes pass has no fault', {}, all('down'), ''],
  ['a default route that only another node has is a fault', { route: 'dead' }, {}, 'noDefaultRoute'],
  ['a network without a default route is no fault', { route: 'dead' }, { route: 'dead' }, ''],
  ['a route that the other node has only just got proves nothing', { route: 'dead' }, { route: 'missed' }, ''],
  ['a gateway that drops all packets of a node is one fault', all('down'), {}, 'gatewayDrops'],
  ['a gateway that replies but does not forward is a fault', noTransit, {}, 'gatewayDrops'],
  ['echo requests decide where the gateway returns no packets', all('down'), noTransit, 'gatewayDrops'],
  ['a gateway that forwards need not reply to echo requests', noEcho, {}, ''],
  ['probes that work for no node are not checked', all('dead'), all('dead'), '', noPath],
  ['a failure that the other node is about to see too is no fault', all('down'), all('missed'), '', noPath],
  ['a few failed probes are no fault', all('failing'), {}, ''],
  ['a gateway that limits its replies is no fault', all('down'), all('lossy'), '', noPath],
  ['no reply for long, while another node gets most, is a fault', all('dead'), all('lossy'), 'gatewayDrops'],
  [
    'a node with a lossy link still shows that a probe can work',
    large,
    { ...all('poor'), ...lossyLink },
    'largePackets',
  ],
  ['probes that a lossy link has lost are no second fault', { ...all('down'), ...lossyLink }, {}, '', noPath],
  ['a silent gateway is one fault', { ...all('down'), route: 'dead', arp: { state: 'down' } }, {}, 'gatewayDown'],
  ['the loss of large packets alone is an MTU fault', large, {}, 'largePackets'],
  [
    'an MTU fault is found at a gateway that ignores echo requests',
    { ...noEcho, 'large-transit': 'down' },
    noEcho,
    'largePackets',
  ],
  [
    'an MTU fault is found at a gateway that returns no packets',
    { ...noTransit, 'large-echo': 'down' },
    noTransit,
    'largePackets',
    'forwardingUnchecked',
  ],
  ['a gateway that forwards large packets need not reply to large echo requests', { 'large-echo': 'dead' }, {}, ''],
  ['an MTU that all nodes lack is not checked', large, large, '', 'mtuUnchecked'],
  ['a tracked address that replies only to ARP is a fault', { tracked: 'down' }, {}, 'trackedDrops'],
  ['a tracked address that ignores all echo requests is no fault', { tracked: 'dead' }, { tracked: 'dead' }, ''],
  ['a port that only this firewall blocks is a fault', { web: 'down' }, {}, 'portBlocked'],
  ['several blocked ports are one fault', { web: 'down', tls: 'down' }, {}, 'moreListeners'],
  ['a forward chain that drops is a fault', { nat: 'down' }, {}, 'forwardingBlocked'],
  ['a port that all firewalls block is not checked', { web: 'down' }, { web: 'down' }, '', 'portsUnchecked'],
  ['such a port hides no other', { web: 'down', tls: 'down' }, { web: 'down' }, 'portBlocked', 'portsUnchecked'],
  ['a firewall that opens its ports by itself has no fault', { web: 'skipped' }, {}, ''],
])
  test(title, (t) => void t.deepEqual(summary(node('eth0').measure(here, peer(there))), [faults, unchecked]))

test('a fault names the services that it breaks', (t) => {
  const { faults } = node('eth0').measure({ tls: 'down', route: 'dead' }, peer())
  t.like(faults, [
    { kind: 'gateway', scopes: { default: 1 }, services: serviceSetOf([0, 1, 2, 3, 4, 5]) },
    { kind: 'listener', scopes: { default: 1 }, services: serviceSetOf([2, 3]) },
  ])
  t.is(textOf(faults[1].reason), 'the firewall of this node blocks port 443/tcp of listener tls')
})

test('a known fault lasts while the other node loses a probe or is silent, and ends when it fails there too', (t) => {
  const { measure } = node('eth0')
  for (const peers of [[peer()], [peer(all('missed'))], []]) t.is(measure(all('down'), ...peers).faults.length, 1)
  t.deepEqual(measure(all('down'), peer(all('down'))).faults, [])
})

test('new clients outweigh a failed port probe until the probe has passed again', (t) => {
  const { own, measure } = node('eth0')
  measure({ web: 'failing' }, peer())
  own.accepted('d', [0])
  const reached = measure({ web: 'dead' }, peer())
  t.deepEqual(summary(reached), ['', ''])
  t.deepEqual(node('ens3').measure({ web: 'dead' }, reached).faults, [], 'the same firewall on the standby is no fault')
  measure({}, peer())
  t.deepEqual(summary(measure({ web: 'down' }, peer())), ['portBlocked', ''])
})

test('clients from just before a port was blocked outweigh nothing', (t) => {
  const { own, measure } = node('eth0')
  measure({ web: 'missed' }, peer())
  own.accepted('d', [0])
  t.deepEqual(summary(measure({ web: 'down' }, peer())), ['portBlocked', ''])
})

test('the ports of a node with another configuration prove nothing', (t) => {
  t.deepEqual(node('eth0').measure({ web: 'down' }, { ...peer(), digest: 'other' }).faults, [])
})

test('1,000 VIPs with one port need one probe, and VIPs on loopback none', (t) => {
  const own = new OwnMeasurement()
  const vips = Array.from({ length: 1000 }, (_, at) => ({ name: `v${at}`, address: '10.0.0.9', interface: 'eth0' }))
  const many = vips.map(({ name }, first) => ({ name, vip: name, scope: 'default', first, count: 1, port: ports.web }))
  own.useServices({ digest: 'd', count: 1000, listeners: many })
  const announcedBy = (announcer) => vips.map((vip) => ({ ...vip, announcer }))
  own.configure(announcedBy('kernel'), new Map())
  t.deepEqual(own.networkPorts, [{ interface: 'eth0', isV6: false, ports: [ports.web] }])
  own.configure(announcedBy('bind'), new Map())
  t.deepEqual(own.networkPorts, [])
  t.deepEqual(own.measure([], 0, { results: new Map(), peers: [] }).unchecked, [])
})

const suspicions = ({ suspected }) => codes(suspected.map(({ reason }) => reason))

for (const [what, failed, code] of [
  ['the gateway', all('down'), 'forwardingStopped'],
  ['the default route', { route: 'dead' }, 'routeLost'],
  ['a port', { web: 'down' }, 'portBlocked'],
]) {
  test(`if ${what} stops working on all nodes, an outage is suspected until a client connects`, (t) => {
    const { own, measure } = node('eth0')
    t.is(suspicions(measure(failed, peer(failed))), '', 'a probe that has never worked shows nothing')
    measure({}, peer())
    const measured = measure(failed, peer(failed))
    t.deepEqual([measured.faults, suspicions(measured)], [[], code])
    own.accepted('d', [2])
    t.is(suspicions(measure(failed, peer(failed))), code, 'a forwarded SYN shows nothing')
    own.accepted('d', [0])
    t.is(suspicions(measure(failed, peer(failed))), '')
  })
}

test('an MTU black hole on all nodes is suspected, but not a gateway that only ignores large echo requests', (t) => {
  t.is(suspicions(node('eth0').measure(large, peer(large))), 'largePackets')
  const noLargeEcho = { ...noTransit, 'large-echo': 'dead' }
  t.is(suspicions(node('eth0').measure(noLargeEcho, peer(noLargeEcho))), '')
})

test('a port without a probe lacks evidence before its first client, and after steady clients have stopped', (t) => {
  const { own } = node('eth0')
  const lacksEvidence = (nowMs) => own.measure([], nowMs, { results: new Map(), peers: [] }).lacksEvidence === true
  t.true(lacksEvidence(0))
  own.accepted('d', [0, 1, 2], 0)
  t.false(lacksEvidence(60_000))
  for (const nowMs of [61_000, 62_000, 63_000, 64_000]) own.accepted('d', [0], nowMs)
  t.deepEqual([65_000, 70_000, 400_000].map(lacksEvidence), [false, true, false])
})

test('a port or gateway that has always failed its probe is unreached until the first client', (t) => {
  for (const failed of [{ web: 'dead' }, noTransit]) {
    const { own, measure } = node('eth0')
    t.true(measure(failed, peer(failed)).isUnreached)
    own.accepted('d', [0], 0)
    t.falsy(measure(failed, peer(failed)).isUnreached)
  }
})
