import test from 'ava'
import { annotated, documentOf, plan, service, summary } from '../plan/testing/plans.ts'

const key = { 'metallb.universe.tf/allow-shared-ip': 'dns' }
const dns = (name: string, day: number, protocol: string, annotations: object = key, spec: object = {}) =>
  annotated(service(name, day, { ports: [{ port: 53, protocol, nodePort: 30053 }], ...spec }), annotations)
const [tcp, udp] = [dns('a/tcp', 1, 'TCP'), dns('a/udp', 2, 'UDP', { 'metallb.io/allow-shared-ip': 'dns' })]

test('TCP and UDP Services share a VIP, which outlives the first and a refused update', async (t) => {
  const both = await plan({ services: [tcp, udp] })
  const { document } = both
  t.deepEqual(summary(both), ['tcp served 192.0.2.10', 'udp served 192.0.2.10'])
  t.deepEqual((await plan({ document, services: [tcp, udp] })).document, document)
  const alone = await plan({ document, services: [dns('a/udp', 2, 'SCTP')] })
  t.regex(summary(alone)[0], /^udp outdated 192.0.2.10/)
  t.is(alone.document.vips[0].name, document.vips[0].name)
  t.deepEqual(summary(await plan({ document, services: [dns('a/tcp', 1, 'UDP'), udp] })), [
    'tcp outdated 192.0.2.10 another Service uses port UDP/53 of 192.0.2.10',
    'udp served 192.0.2.10',
  ])
  const renamed = [tcp, udp].map((one) => annotated(one, { 'metallb.io/allow-shared-ip': 'other' }))
  t.deepEqual((await plan({ document, services: renamed })).document, document)
})

test('sharing needs the same key and free ports, and from another namespace also a request', async (t) => {
  const request = { 'metallb.io/loadBalancerIPs': '192.0.2.10' }
  const { document } = await plan({ services: [tcp] })
  const beside = async (other): Promise<string> => summary(await plan({ document, services: [tcp, other] }))[1]
  t.is(await beside(dns('a/x', 2, 'TCP')), 'x served 192.0.2.11')
  t.is(await beside(dns('b/x', 2, 'UDP')), 'x served 192.0.2.11')
  t.is(await beside(dns('b/x', 2, 'UDP', { ...key, ...request }, { healthCheckNodePort: 1 })), 'x served 192.0.2.10')
  t.regex(await beside(dns('a/x', 2, 'UDP', request)), /^x refused/)
})

test('a named pool is used only on request, and an unknown one is refused', async (t) => {
  const document = documentOf({ namedPools: [{ name: 'public', addresses: ['198.51.100.1-198.51.100.2'] }] })
  const services = [
    { 'metallb.io/address-pool': 'public' },
    { 'metallb.universe.tf/loadBalancerIPs': '198.51.100.1' },
    { 'metallb.universe.tf/address-pool': 'default' },
    { 'metallb.io/address-pool': 'internal' },
  ].map((annotations, at) => dns(`a/s${at}`, 1, 'TCP', annotations))
  const { outcomes } = await plan({ document, services })
  t.deepEqual(
    outcomes.map(({ addresses }) => addresses.join()),
    ['198.51.100.2', '198.51.100.1', '192.0.2.10', ''],
  )
})

test('new source ranges apply to the last good form, and invalid ones close it', async (t) => {
  const { document } = await plan({ services: [tcp] })
  const update = async (range: string) =>
    (await plan({ document, services: [dns('a/tcp', 1, 'SCTP', key, { loadBalancerSourceRanges: [range] })] })).document
  const { listeners, accessLists } = await update('10.0.0.0/8')
  t.like(accessLists, [{ name: listeners[0].allow[0], prefixes: ['10.0.0.0/8'] }])
  t.deepEqual((await update('office')).listeners, [])
})

test('kernel forwarding sends each IP family to the nodes, with affinity by hash', async (t) => {
  const addresses = ['192.0.2.1', '2001:db8::1'].map((address) => ({ type: 'InternalIP', address }))
  const nodes = [{ metadata: { name: 'worker' }, status: { addresses } }]
  const document = documentOf({ forward: 'nat', addressPool: ['192.0.2.10', '2001:db8::10'] })
  const spec = { ipFamilies: ['IPv4', 'IPv6'], sessionAffinity: 'ClientIP' }
  const planWith = (annotations) => plan({ document, nodes, services: [dns('a/x', 1, 'TCP', annotations, spec)] })
  const [nat, direct] = [await planWith({}), await planWith({ 'haechi/forward': 'direct' })]
  t.regex(summary(nat)[0], /^x partial .* externalTrafficPolicy: Local$/)
  t.like(nat.document.listeners[0], { forward: 'nat', transparent: true })
  t.like(nat.document.pools[1], { balance: 'hash', members: [{ address: '2001:db8::1', port: 30053 }] })
  t.like(direct.document.pools[0], { healthCheck: { port: 30053 }, members: [{ address: '192.0.2.1', port: 53 }] })
  t.is(direct.outcomes[0].ipMode, 'VIP')
  t.regex(summary(await planWith({ 'haechi/forward': 'dsr' }))[0], /^x refused haechi\/forward must be/)
})
