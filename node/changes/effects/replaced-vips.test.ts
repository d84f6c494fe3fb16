import test from 'ava'
import { replacedVips } from './replaced-vips.ts'

const vip = { name: 'main', address: '192.0.2.100', interface: '', mode: 'active-passive' }

function hazardsOf(change, drain = { unlimited: true }) {
  const live = [{ address: vip.address, draining: [{ node: 'n1', connections: 20, remainingMs: 0, ...drain }] }]
  return replacedVips([vip], [{ ...vip, ...change }], live, (one) => one.interface || 'eth0')
}

test('another interface or mode of a VIP is a hard effect that counts its kept connections', (t) => {
  const text = 'VIP main gets another interface or mode: this resets 20 connections that n1 has kept since a pause.'
  for (const change of [{ interface: 'eth7' }, { mode: 'active-active' }])
    t.like(hazardsOf(change), [{ isHard: true, connections: 20, message: { text } }])
})

test('a new name, a prefix length, or naming the present interface resets no kept connection', (t) => {
  for (const change of [{ name: 'other' }, { prefixLength: 25 }, { interface: 'eth0' }])
    t.deepEqual(hazardsOf(change), [])
})

test('the connections of an ordinary drain, which end soon anyway, are not counted', (t) => {
  t.deepEqual(hazardsOf({ interface: 'eth7' }, { remainingMs: 9000 }), [])
})
