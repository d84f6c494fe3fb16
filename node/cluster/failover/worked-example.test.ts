/** The numbers of the example in docs/internals/placement.md. */
import test from 'ava'
import type { Fault } from '../../base/ipc/measurements.ts'
import { poolFaults } from '../../child/placement/faults.ts'
import { servicesOf } from '../../child/placement/services.ts'
import { ServiceUse } from '../../child/placement/use.ts'
import { validateDocument } from '../../config/validate.ts'
import { compare, weighServices } from './compare.ts'
import { compareEveryMs } from './comparer.ts'

const { document } = validateDocument({
  vips: [{ name: 'front', address: '10.0.0.100' }],
  pools: ['shop', 'reports', 'archive'].map((name) => ({
    name,
    members: [{ name: 'm', address: '10.0.1.1', port: 80 }],
  })),
  listeners: [
    {
      name: 'web',
      vip: 'front',
      port: 80,
      pool: 'shop',
      routes: ['reports', 'archive'].map((pool) => ({ name: pool, hosts: [`${pool}.example.com`], pool })),
    },
  ],
})
const services = servicesOf(document)
const healthy = { ready: true, measured: true, stale: false, cutOff: false, vips: 1, digest: services.list.digest }

const overview = {
  vips: [{ name: 'front', holder: 'node1' }],
  listeners: [{ name: 'web', requestsPerSecond: 110, connections: 50 }],
  pools: Object.entries({ shop: 100, reports: 10 }).map(([name, rate]) => ({
    name,
    active: 0,
    requestsPerSecond: rate,
  })),
}
const use = new ServiceUse()
for (let second = 0; second < 600; second++) use.update(services, overview, { nodes: [{ id: 'node1', faults: [] }] })
const weights = use.weightsOf(services)

const noGateway: Fault = { kind: 'gateway', probe: '10.0.0.1', reason: 'gateway' }
const noWorker: Fault = { kind: 'workers', reason: 'worker' }

/** The moves, if node1 has this fault for the first minute, and node2 never reaches this pool. */
function movesWith(fault: Fault, pool: string): string[] {
  const node2 = { faults: poolFaults(document, services, new Map([['front', [pool]]])), probes: { '10.0.0.1': 'up' } }
  const moves: string[] = []
  let holder = 'node1'
  let memory
  for (let nowMs = 0; nowMs < 120_000; nowMs += compareEveryMs) {
    const faults = nowMs <= 60_000 ? [fault] : []
    const node1 = { faults, probes: { '10.0.0.1': faults.includes(noGateway) ? 'down' : 'up' } }
    const nodes = Object.entries({ node1, node2 }).map(([id, measurement]) => ({ id, ...healthy, ...measurement }))
    const groups = [{ name: 'default', holder, preemptDelayMs: 0 }]
    const result = compare({ nodes, groups, services: weighServices(services.list, weights), nowMs }, memory)
    memory = result.memory
    const { target } = result.comparison.groups[0]!
    if (target !== holder) moves.push(`${target} at ${nowMs / 1000} s`)
    holder = target
  }
  return moves
}

test('100 and 10 requests a second weigh 108.4 and 9.3, open connections 0.001, and an unused pool nothing', (t) => {
  const byPool = services.all.map(({ pool }, number) => [pool, Number(weights[number]!.toFixed(3))])
  t.deepEqual(Object.fromEntries(byPool), { '': 0.001, shop: 108.42, reports: 9.313, archive: 0 })
})

for (const [title, fault, pool, moves] of [
  ['the VIP returns 30 s after the gateway', noGateway, 'reports', ['node2 at 0.75 s', 'node1 at 90 s']],
  ['the VIP does not return for an unused pool', noGateway, 'archive', ['node2 at 0.75 s']],
  ['the VIP returns as soon as the worker does', noWorker, 'reports', ['node2 at 1.5 s', 'node1 at 60.25 s']],
  ['a lost worker moves nothing to a node without the busiest pool', noWorker, 'shop', []],
  [
    'a lost gateway moves the VIP to a node without the busiest pool',
    noGateway,
    'shop',
    ['node2 at 0.75 s', 'node1 at 90 s'],
  ],
] as const)
  test(title, (t) => void t.deepEqual(movesWith(fault, pool), [...moves]))
