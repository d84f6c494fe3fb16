/** Which failures count for the check of a move. */
import test from 'ava'
import { serviceKey } from '../../observe/rates/services.ts'
import { clientsKey } from './services.ts'
import { NodeTraffic } from './traffic.ts'

/** One second in which the wildcard listener `any` has 10 requests to each of the VIPs `a` and `b`. */
function trafficWith(errorsTotal) {
  const traffic = new NodeTraffic()
  for (const second of [0, 1]) {
    const counts = (total) => ({ requestsTotal: second * total, connectionsTotal: 0, connections: 0 })
    const listeners = [{ name: 'any', ...counts(20), routing: {}, errorsTotal: second === 0 ? {} : errorsTotal }]
    const wildcardClients = ['a', 'b'].map((vip) => ({ listener: 'any', vip, ...counts(10) }))
    traffic.add({ id: 'n', atEpochMs: 1000 * second, startedEpochMs: 0, listeners, wildcardClients }, 0)
  }
  return traffic
}

test('clients that give up count as failures, so that a move to a node whose members hang is undone', (t) => {
  const traffic = trafficWith({ 'client-closed': 12, 'client-timeout': 8 })
  t.like(traffic.samples(serviceKey('listener', 'any')), [{ requests: 20, failures: 20 }])
})

test('a VIP of a wildcard listener is not blamed for failures that the clients of another may have had', (t) => {
  const failuresOf = (count) => trafficWith({ 'client-closed': count }).samples(clientsKey('any', 'a'))[0].failures
  t.deepEqual([10, 20].map(failuresOf), [0, 10])
})
