import test from 'ava'
import { clientNameOf } from './client-name.ts'

test('a client is an IPv4 address or an IPv6 /64', (t) => {
  t.deepEqual(['192.0.2.1', '2001:db8::1:2'].map(clientNameOf), ['192.0.2.1', '2001:db8::/64'])
})
