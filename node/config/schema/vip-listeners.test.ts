import test from 'ava'
import { vipListeners } from './vip-listeners.ts'
import { effectiveOf } from '../testing/revisions.ts'

const vips = [
  { name: 'a', address: '192.0.2.1' },
  { name: 'b', address: '192.0.2.2' },
  { name: 'six', address: '2001:db8::1' },
]
const siteOf = (listeners) => ({
  vips,
  pools: [],
  listeners: Object.entries(listeners).map(([name, one]) => ({ name, protocol: 'tcp', port: 80, routes: [], ...one })),
})
const namesIn = (site) =>
  vips.map((vip) =>
    vipListeners(site)
      .of(vip.name)
      .map(({ name }) => name)
      .join(' '),
  )

test('a VIP has the listeners that name it, its address, or a wildcard of its family', (t) => {
  const site = siteOf({
    named: { vip: 'a' },
    addressed: { address: '192.0.2.2' },
    four: { address: '0.0.0.0', port: 81 },
    both: { address: '::', port: 82 },
    local: { address: '127.0.0.1' },
  })
  t.deepEqual(namesIn(site), ['named four both', 'addressed four both', 'both'])
  t.deepEqual(
    site.listeners.map((one) => vipListeners(site).vipsOf(one).join(' ')),
    ['a', 'b', 'a b', 'a b six', ''],
  )
})

test('a more specific listener takes a TCP port from a wildcard, even while it is disabled', (t) => {
  const wildcards = { both: { address: '::' }, four: { address: '0.0.0.0' } }
  t.deepEqual(namesIn(siteOf({ ...wildcards, own: { vip: 'a' } })), ['own', 'four', 'both'])
  t.deepEqual(namesIn(siteOf({ ...wildcards, own: { vip: 'a', protocol: 'udp' } })), ['own four', 'four', 'both'])
  const stored = siteOf({ ...wildcards, own: { vip: 'a', enabled: false } })
  for (const site of [stored, effectiveOf(stored)]) t.deepEqual(namesIn(site), ['', 'four', 'both'])
})

test('a wildcard range serves a VIP while one of its ports is left', (t) => {
  const site = siteOf({
    range: { address: '0.0.0.0', portEnd: 82 },
    high: { vip: 'a', port: 81, portEnd: 90 },
    low: { vip: 'a' },
    first: { vip: 'b' },
  })
  t.deepEqual(namesIn(site), ['high low', 'first range', ''])
  t.is(vipListeners(site).portOn('b', site.listeners[0]), 81)
})
