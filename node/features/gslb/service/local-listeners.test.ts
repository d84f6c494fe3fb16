import test from 'ava'
import { LocalListeners } from './local-listeners.ts'

function isAvailable(address, held) {
  const document = {
    vips: [1, 2].map((at) => ({ name: `v${at}`, address: `10.0.0.${at}` })),
    pools: [],
    listeners: [{ name: 'any', address: '0.0.0.0', port: 80, protocol: 'http', routes: [] }],
    gslb: { site: 'here', zones: [{ names: [{ targets: [{ address, site: 'here', listener: 'any' }] }] }] },
  }
  const vips = held.map((name) => ({ name, state: 'held' }))
  const node = { id: 'n1', vips, members: [], listeners: [{ name: 'any', connections: 0, error: '' }] }
  return new LocalListeners('n1').report(document, [node], 0)[0].available
}

test('a wildcard listener is available only while the VIP of its target is held', (t) => {
  t.deepEqual([isAvailable('10.0.0.1', ['v1']), isAvailable('10.0.0.1', ['v2'])], [true, false])
})

test('behind NAT, a wildcard listener needs any of its VIPs', (t) => {
  t.deepEqual([isAvailable('192.0.2.1', ['v2']), isAvailable('192.0.2.1', [])], [true, false])
})
