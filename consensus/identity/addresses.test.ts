import test from 'ava'
import type { Peer } from '../core/types.ts'
import { type AddressChange, planAddresses } from './addresses.ts'

const a: Peer = { id: 'a', role: 'node', address: '10.0.0.1:7400', apiAddress: '10.0.0.1:8443' }
const w: Peer = { id: 'w', role: 'witness', address: '10.0.0.3:7400', apiAddress: '' }
const membership = { voters: [a, w], learners: [] }

function plan(change: AddressChange, self = a): unknown {
  const result = planAddresses({ ...self, clusterId: '', membership }, membership, change)
  if (!result.ok) return `${result.field} ${result.reason.code}`
  return [result.identity.address, result.identity.apiAddress, result.identity.peerAddresses]
}

test('ports are kept, and the API follows only if it was on the same host', (t) => {
  t.deepEqual(plan({ address: '10.0.1.1' }), ['10.0.1.1:7400', '10.0.1.1:8443', {}])
  t.deepEqual(plan({ address: '2001:DB8:0::1' }), ['[2001:db8::1]:7400', '[2001:db8::1]:8443', {}])
  t.deepEqual(plan({ address: 'a.test:80' }, { ...a, apiAddress: '0.0.0.0:443' }), ['a.test:80', '0.0.0.0:443', {}])
  t.deepEqual(plan({ apiAddress: '10.9.0.1:443' }), [a.address, '10.9.0.1:443', {}])
})

test('one list serves every member, also when two swap addresses', (t) => {
  const peers = ['a=10.0.0.3', 'w=10.0.0.1']
  t.deepEqual(plan({ peers }), [w.address, '10.0.0.3:8443', { w: a.address }])
  t.deepEqual(plan({ peers }, w), [a.address, '', { a: w.address }])
})

test('a bad change names its field and cause', (t) => {
  for (const address of [
    '',
    '0.0.0.0',
    '::',
    '10.0.0.256',
    '10.0.1',
    '10.0.1.1/24',
    '10.0.1.1:0',
    'a:70000',
    '[x:y]:1',
  ])
    t.is(plan({ address }), 'address cluster.badAddress', address)
  t.is(plan({ address: '10.0.0.3' }), 'address cluster.addressTaken')
  t.is(plan({ address: '10.0.1.1', peers: ['a=10.0.1.2'] }), 'address cluster.twoAddresses')
  t.is(plan({ apiAddress: a.address }), 'apiAddress cluster.addressTaken')
  t.is(plan({ apiAddress: '10.0.0.3:8443' }, w), 'apiAddress cluster.witnessApi')
  t.is(plan({ peers: ['x=10.0.1.2'] }), 'peers cluster.notMember')
  t.is(plan({ peers: ['10.0.1.2'] }), 'peers cluster.badPeerAddress')
})
