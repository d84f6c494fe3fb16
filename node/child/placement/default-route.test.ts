import test from 'ava'
import { numbersOf, serviceSetOf } from '../../base/ipc/services.ts'
import { validateDocument } from '../../config/validate.ts'
import { defaultRouteFaults } from './faults.ts'
import { servicesOf } from './services.ts'

const { document } = validateDocument({
  haechi: 1,
  vips: [
    { name: 'moving', address: '10.0.0.9' },
    { name: 'four', address: '192.0.2.10', mode: 'active-active' },
    { name: 'six', address: '2001:db8::10', mode: 'active-active' },
  ],
  bgp: { localAs: 65001, neighbors: [{ name: 'tor', interface: 'eth0', remoteAs: 65000 }] },
})
const services = servicesOf(document)
const faultsOf = (own, ...others) => defaultRouteFaults(document, services, own, others)

test('bug: a node that alone lacks a default route has a fault on the active-active VIPs of that family', (t) => {
  const six = serviceSetOf(numbersOf(services.list.listeners.filter(({ vip }) => vip === 'six')))
  const [fault, ...more] = faultsOf([4], [4], [4, 6])
  t.like(fault, { kind: 'gateway', services: six })
  t.deepEqual([fault.scopes, more], [{ '@six': 1 }, []])
})

test('a default route that no node has, or that is not known, is no fault', (t) => {
  t.deepEqual([faultsOf([], []), faultsOf(undefined, [4, 6]), faultsOf([], undefined)], [[], [], []])
})
