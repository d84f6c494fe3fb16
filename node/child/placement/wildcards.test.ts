import test from 'ava'
import { hasService, servicesOn } from '../../base/ipc/services.ts'
import { weigh } from '../../cluster/failover/advantage.ts'
import { weighServices } from '../../cluster/failover/compare.ts'
import { validateDocument } from '../../config/validate.ts'
import { Reach } from '../../traffic/health/reach.ts'
import { AcceptingListeners } from './accepting.ts'
import { failedPoolFaults, listenerFaults, poolFaults } from './faults.ts'
import { Layout } from './layout.ts'
import { keyOf, servicesOf } from './services.ts'
import { NodeTraffic } from './traffic.ts'
import { ServiceUse } from './use.ts'

const valid = validateDocument({
  vips: ['a', 'b'].map((name, at) => ({ name, address: `10.0.0.${100 + at}` })),
  pools: [{ name: 'web', members: [{ name: 'm', address: '10.0.1.1', port: 80 }] }],
  listeners: [{ name: 'any', address: '0.0.0.0', port: 80, pool: 'web' }],
}).document
const document = { ...valid, vips: valid.vips.map((vip) => ({ ...vip, group: vip.name })) }
const services = servicesOf(document)
const namesIn = (set) => services.all.filter((_, number) => hasService(set, number)).map(keyOf)

/** After `second` seconds with 20 clients a second on `vip`. */
function reportOf(second, vip) {
  const totals = { requestsTotal: 20 * second, connectionsTotal: 20 * second, connections: 0 }
  return {
    id: 'n1',
    atEpochMs: 1000 * second,
    startedEpochMs: 0,
    vips: document.vips.map(({ name }) => ({ name, state: 'held' })),
    listeners: [{ name: 'any', ...totals, errorsTotal: {}, routing: {} }],
    ...(vip !== undefined && { wildcardClients: [{ listener: 'any', vip, ...totals }] }),
  }
}

function faultsWhenElsewhere(health) {
  const reach = new Reach()
  const member = { pool: 'web', member: 'm' }
  for (const nowMs of [0, 60_000])
    reach.look(document, [{ ...member, health: 'down' }], [[{ ...member, health }]], nowMs)
  return poolFaults(document, services, reach.lost)
}

test('a lost pool or port of a wildcard listener is a fault on each of its VIPs', (t) => {
  const [fault] = faultsWhenElsewhere('up')
  t.deepEqual([fault.scopes, namesIn(fault.services)], [{ a: 1, b: 1 }, ['a any web', 'b any web']])
  t.deepEqual(listenerFaults(document, services, new Map([['any', 'in use']]))[0].scopes, { a: 1, b: 1 })
  t.deepEqual(namesIn(servicesOn(services.list, new Set(['b']))), ['b any ', 'b any web'])
})

test('servers that are down on all nodes move no VIP of a wildcard listener', (t) => {
  t.deepEqual(faultsWhenElsewhere('down'), [])
})

test('missing source addresses break the pool, and move VIPs once the other nodes have had time to report', (t) => {
  const after = (forMs, pool = 'web') => failedPoolFaults(document, services, { pools: [pool], reason: 'x', forMs })
  t.deepEqual(namesIn(after(0)[0].services), ['a any web', 'b any web'])
  t.deepEqual([after(0)[0].advisory, after(3000)[0].advisory, after(3000, 'unused')], [true, false, []])
})

for (const [title, vip, evidence, used] of [
  ['clients of one VIP are no evidence for another', 'b', ['b'], ['b']],
  ['clients of the node’s own address are no evidence for a VIP', '', [], []],
  ['clients that an older release reports keep all VIPs in use, but are no evidence', undefined, [], ['a', 'b']],
]) {
  test(title, (t) => {
    const [traffic, use] = [new NodeTraffic(), new ServiceUse()]
    const vips = document.vips.map(({ name }) => ({ name, holder: 'n1' }))
    const listeners = [{ name: 'any', requestsPerSecond: 20 }]
    for (let second = 1; second <= 20; second++) {
      const report = reportOf(second, vip)
      traffic.add(report, 0)
      use.update(services, { nodes: [{ report }], vips, listeners, pools: [] }, { nodes: [{ id: 'n1', faults: [] }] })
    }
    const accepting = new AcceptingListeners().update(services.list, reportOf(1, vip))
    t.deepEqual(
      accepting.map((at) => services.list.listeners[at].vip),
      evidence,
    )
    t.deepEqual(
      ['a', 'b'].filter((scope) => new Layout(services).subjectsOf(scope, traffic, 20_000).length > 0),
      evidence,
    )
    t.deepEqual(
      use.weightsOf(services).flatMap((weight, at) => (weight > 0 ? services.all[at].vip : [])),
      used,
    )
  })
}

for (const [mode, scope, count] of [
  ['active-passive', 'default', 1000 + 4001],
  ['active-active', undefined, 3000],
]) {
  test(`1,000 ${mode} VIPs with 4,000 pools on a wildcard have ${count} services, and leave the worse node`, (t) => {
    const pools = Array.from({ length: 4000 }, (_, at) => `p${at}`)
    const large = {
      vips: Array.from({ length: 1000 }, (_, at) => ({
        name: `v${at}`,
        address: `10.0.${at >> 8}.${at & 255}`,
        prefixLength: 16,
        mode,
      })),
      listeners: [{ name: 'any', address: '::', port: 80, routes: pools.map((pool) => ({ pool })) }],
    }
    const numbered = servicesOf(large)
    t.is(numbered.list.count, count)
    const [all, one] = [pools, ['p7']].map((lost) => poolFaults(large, numbered, new Map([['v0', lost]])))
    const name = scope ?? numbered.list.listeners.at(-1).scope
    const known = weighServices(numbered.list, []).scopes.get(name)
    const moves = (from, to) => weigh(from, to, name, known).cause !== undefined
    t.deepEqual([moves(one, []), moves(all, one), moves(one, all)], [true, true, false])
  })
}

test('500 wildcard listeners on 1,000 active-active VIPs have 3,000 services, which faults still break', (t) => {
  const large = {
    vips: Array.from({ length: 1000 }, (_, at) => ({
      name: `v${at}`,
      address: `10.0.${at >> 8}.${at & 255}`,
      mode: 'active-active',
    })),
    listeners: Array.from({ length: 500 }, (_, at) => ({
      name: `l${at}`,
      address: '::',
      port: 80 + at,
      pool: `p${at}`,
      routes: [],
    })),
  }
  const numbered = servicesOf(large)
  t.is(numbered.list.count, 3000)
  const faults = [
    ...poolFaults(large, numbered, new Map([['v0', ['p7']]])),
    ...listenerFaults(large, numbered, new Map([['l7', 'in use']])),
  ]
  t.deepEqual(
    faults.map(({ scopes }) => Object.keys(scopes).length),
    [1000, 1000],
  )
})
