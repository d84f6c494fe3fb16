import test from 'ava'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import { takenFromCluster } from './cluster-endpoints.ts'
import type { ClusterContext } from './context.ts'
import { revisionOf } from '../config/testing/revisions.ts'

const cluster = [
  { id: 'n1', role: 'node', address: '10.0.0.1:7400', apiAddress: '10.0.1.1:8443' },
  { id: 'n2', role: 'node', address: '10.0.0.2:7400', apiAddress: '[FD00:0::2]:9443' },
  { id: 'w', role: 'witness', address: '10.0.0.3:7500', apiAddress: '' },
]
const listenerPort = ['/listeners/0/port']
const vipAt = (address: string): object => ({ vips: [{ name: 'main', address }] })
const listening = (address: string, port: number, more: object = {}): { listeners: object[] } => ({
  listeners: [{ name: 'a', protocol: 'tcp', [address === 'main' ? 'vip' : 'address']: address, port, ...more }],
})

function refusedFields(next: object, active: object = {}, voters = cluster): string[] {
  const complete = (parts: object): object => ({ ...vipAt('10.0.0.100'), pools: [], listeners: [], ...parts })
  const peers = [{ peer: { id: 'n2' }, paths: [{ name: 'eth1', address: '10.0.2.2' }] }]
  const context = {
    selfId: 'n1',
    state: () => ({ active: revisionOf(complete(active)) }),
    heart: () => ({ consensus: { membership: { voters, learners: [] }, peers } }),
  } as unknown as ClusterContext
  return takenFromCluster(revisionOf(complete(next) as ConfigurationDocument), context).map(({ field }) => field)
}

test('a listener on the API port or consensus port of any node is refused', (t) => {
  for (const next of [
    listening('0.0.0.0', 8443),
    listening('::', 8443),
    listening('10.0.1.1', 8443, { protocol: 'dns' }),
    listening('fd00::2', 9443),
    listening('0.0.0.0', 8400, { portEnd: 8443 }),
    listening('10.0.0.2', 7400, { protocol: 'udp' }),
    listening('10.0.2.2', 7400),
  ])
    t.deepEqual(refusedFields(next), listenerPort, JSON.stringify(next))
})

test('the same port number is accepted where it collides with nothing', (t) => {
  for (const next of [
    listening('main', 8443),
    listening('10.0.0.1', 8443),
    listening('0.0.0.0', 9443),
    listening('0.0.0.0', 7500),
    listening('0.0.0.0', 8443, { protocol: 'udp' }),
    listening('0.0.0.0', 8443, { enabled: false }),
  ])
    t.deepEqual(refusedFields(next), [], JSON.stringify(next))
})

test('an API on all addresses collides with a socket on a VIP, but not with kernel forwarding', (t) => {
  const voters = [{ ...cluster[0]!, apiAddress: '0.0.0.0:8443' }]
  t.deepEqual(refusedFields(listening('main', 8443), {}, voters), listenerPort)
  t.deepEqual(refusedFields(listening('main', 1, { portEnd: 65535, forward: 'nat' }), {}, voters), [])
})

test('on one machine, a loopback VIP is accepted, and its lock and the port of the witness are protected', (t) => {
  const voters = cluster.map((peer, at) => ({ ...peer, address: `127.0.0.1:740${at}` }))
  const vip = vipAt('127.0.0.1')
  t.deepEqual(refusedFields(vip, {}, voters), [])
  for (const port of [7402, 7946])
    t.deepEqual(refusedFields({ ...vip, ...listening('main', port, { protocol: 'udp' }) }, {}, voters), listenerPort)
})

test('features may not take a port of the cluster, and listeners may not take theirs', (t) => {
  t.deepEqual(refusedFields({ snmp: { port: 7400 } }), ['/snmp/port'])
  t.deepEqual(refusedFields({ xds: { port: 8443 } }), [])
  t.deepEqual(refusedFields({ xds: { port: 8443, listen: [{ node: 'n1', address: '::' }] } }), ['/xds/port'])
  const sites = ['east', 'west'].map((name) => ({ name, addresses: ['10.0.1.1'], port: 8443 }))
  t.deepEqual(refusedFields({ gslb: { site: 'west', sites } }), ['/gslb/sites/1/port'])
  t.deepEqual(refusedFields({ snmp: {}, ...listening('0.0.0.0', 161, { protocol: 'udp' }) }), listenerPort)
  const onBgpPort = (address: string): object => ({ bgp: { neighbors: [{ address }] }, ...listening('main', 179) })
  t.deepEqual(refusedFields(onBgpPort('10.0.0.254')), listenerPort)
  t.deepEqual(refusedFields(onBgpPort('fd00::fe')), [])
  const listeners = [
    ...listening('0.0.0.0', 8443, { protocol: 'udp' }).listeners,
    ...listening('main', 443, { protocol: 'https', http3: true }).listeners,
  ]
  t.deepEqual(refusedFields({ listeners }), listenerPort)
})

test('a VIP may not have the address of a node or witness, nor a source address that of a witness', (t) => {
  for (const address of ['10.0.0.1', '10.0.1.1', '10.0.2.2', 'fd00::2', '10.0.0.3'])
    t.deepEqual(refusedFields(vipAt(address)), ['/vips/0/address'], address)
  const pools = [{ sourceAddresses: ['10.0.0.1', '10.0.0.3'] }]
  t.deepEqual(refusedFields({ pools }), ['/pools/0/sourceAddresses/1'])
})

test('a stored conflict may stay or be renamed, but may not grow or be enabled', (t) => {
  const stored = listening('0.0.0.0', 8443)
  t.deepEqual(refusedFields(listening('0.0.0.0', 8443, { name: 'b' }), stored), [])
  t.deepEqual(refusedFields(listening('0.0.0.0', 7400, { portEnd: 8443 }), stored), listenerPort)
  t.deepEqual(refusedFields(stored, listening('0.0.0.0', 8443, { enabled: false })), listenerPort)
  const vip = vipAt('10.0.0.1')
  t.deepEqual(refusedFields({ ...vip, ...listening('main', 7400, { forward: 'nat' }) }, vip), listenerPort)
})
