import test from 'ava'
import { hasService, serviceSetOf } from '../../base/ipc/services.ts'
import { validateDocument } from '../../config/validate.ts'
import { listenerFaults, poolFaults } from './faults.ts'
import { keyOf, servicesOf } from './services.ts'
import { ServiceUse } from './use.ts'

function documentOf(weight = 1, listeners = ['web', 'test']) {
  return validateDocument({
    vips: ['main', 'bare'].map((name, at) => ({ name, address: `10.0.0.${100 + at}` })),
    pools: ['web', 'test'].map((name) => ({ name, members: [{ name: 'a', address: '10.0.1.1', port: 80, weight }] })),
    listeners: listeners.map((name, at) => ({ name, vip: 'main', port: 80 + at, pool: name })),
  }).document
}
const document = documentOf()
const services = servicesOf(document)
const namesIn = (set) => services.all.filter((_, number) => hasService(set, number)).map(keyOf)

/** Runs for some seconds, in which the listener and the pool `web` have this rate, and the holder these faults. */
function run(use, seconds, requestsPerSecond, faults = []) {
  const views = [{ name: 'web', requestsPerSecond, connections: 0, active: 0 }]
  const overview = { listeners: views, pools: views, vips: ['main', 'bare'].map((name) => ({ name, holder: 'a' })) }
  let weights
  for (let at = 0; at < seconds; at++) weights = use.update(services, overview, { nodes: [{ id: 'a', faults }] })
  return Object.fromEntries(services.all.flatMap((one, at) => (weights[at] > 0 ? [[keyOf(one), weights[at]]] : [])))
}

test('each listener has a service of its own and one for each pool, and a changed weight keeps their numbers', (t) => {
  t.deepEqual(services.all.map(keyOf), ['main web ', 'main web web', 'main test ', 'main test test', 'bare  '])
  t.is(servicesOf(documentOf(5)).list.digest, services.list.digest)
  t.not(servicesOf(documentOf(1, ['test', 'web'])).list.digest, services.list.digest)
})

test('a lost pool affects its own services, and a closed listener all of its', (t) => {
  const [pool] = poolFaults(document, services, new Map([['main', ['test']]]))
  const [listener] = listenerFaults(document, services, new Map([['web', 'the port is in use']]))
  t.deepEqual([namesIn(pool.services), namesIn(listener.services)], [['main test test'], ['main web ', 'main web web']])
})

test('a service is in use for an hour after its last client, also after a change of the list', (t) => {
  const use = new ServiceUse()
  t.deepEqual(Object.keys(run(use, 1, 1)), ['main web web'])
  t.true(use.weightsOf(servicesOf(documentOf(1, ['test', 'web'])))[3] > 0)
  t.deepEqual(Object.keys(run(use, 3599, 0)), ['main web web'])
  t.deepEqual(run(use, 1, 0), {})
})

test('a service keeps its weight while its clients cannot reach the holder', (t) => {
  const use = new ServiceUse()
  const before = run(use, 300, 50)
  t.true(Math.abs(before['main web web'] - 50) < 7)
  t.deepEqual(run(use, 200, 0, [{ kind: 'gateway' }]), before)
})

test('a service whose clients could never be seen counts as in use, below any that has clients', (t) => {
  const closed = [{ kind: 'listener', services: serviceSetOf([2, 3]) }]
  const sinceBoot = run(new ServiceUse(), 20, 1, closed)
  t.true(sinceBoot['main test test'] > 0 && sinceBoot['main test test'] < sinceBoot['main web web'] / 1e5)
  const watched = new ServiceUse()
  run(watched, 15, 1)
  t.deepEqual(Object.keys(run(watched, 600, 1, closed)), ['main web web'])
})

test('a pool that is down on every node has no weight until it returns', (t) => {
  const use = new ServiceUse()
  run(use, 20, 5)
  const overview = { listeners: [], pools: [], vips: [] }
  t.is(use.update(services, overview, undefined, new Set(['web']))[1], 0)
  t.true(use.update(services, overview, undefined)[1] > 0)
})

test('a burst of one second does not outweigh steady clients', (t) => {
  t.true(run(new ServiceUse(), 1, 200)['main web web'] < run(new ServiceUse(), 300, 10)['main web web'])
})

test('clients that pass a fault of the holder count', (t) => {
  t.true(run(new ServiceUse(), 300, 50, [{ kind: 'tracked' }])['main web web'] > 40)
})

test('a service with one client in an hour outweighs one whose clients could never be seen', (t) => {
  const [use, closed] = [new ServiceUse(), [{ kind: 'listener', services: serviceSetOf([2, 3]) }]]
  run(use, 1, 1, closed)
  const weights = run(use, 3000, 0, closed)
  t.true(weights['main web web'] > 1000 * weights['main test test'])
})

test('a service that a fault has hidden keeps its weight after the move, until clients have had time to come', (t) => {
  const use = new ServiceUse()
  run(use, 5, 1, [{ kind: 'listener', services: serviceSetOf([2, 3]) }])
  t.deepEqual(
    [14, 1].map((seconds) => 'main test test' in run(use, seconds, 1)),
    [true, false],
  )
})

test('a pool that fails its checks on every node keeps its weight while it serves clients', (t) => {
  const views = [{ name: 'web', requestsPerSecond: 5, active: 0, service: { requestsPerSecond: 5, errorRatio: 0 } }]
  const overview = { listeners: views, pools: views, vips: [] }
  t.true(new ServiceUse().update(services, overview, undefined, new Set(['web']))[1] > 0)
})

test('a pool that is busy through another listener gives no weight to an idle one', (t) => {
  const vips = [{ name: 'main', holder: 'a' }]
  const overview = { listeners: [], pools: [{ name: 'web', requestsPerSecond: 50, active: 0 }], vips }
  t.is(new ServiceUse().update(services, overview, { nodes: [{ id: 'a', faults: [] }] })[1], 0)
})
