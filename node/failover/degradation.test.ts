import test from 'ava'
import type { VipStatus } from '../../vip/kernel/types.ts'
import { Degradation } from './degradation.ts'

const vip = (state: VipStatus['state'], error = '', obstructed = false): VipStatus => ({
  name: 'front',
  address: '10.77.0.100',
  state,
  sinceEpochMs: 0,
  fenceRemainingMs: 0,
  announcements: 0,
  error,
  obstructed,
})

test('a link that is down counts until it is up, not longer', (t) => {
  const degradation = new Degradation()
  degradation.vips([vip('failed', 'interface eth0 is down', true)], 0)
  t.regex(degradation.reason(1e9), /^VIP front cannot be held here \(interface eth0 is down\)$/)
  degradation.vips([vip('released')], 1e9)
  t.is(degradation.reason(1e9), '')
})

test('a VIP that was tried in vain is remembered after it was let go of, until VIPs change', (t) => {
  const degradation = new Degradation()
  degradation.configured('a')
  degradation.vips([vip('failed', 'no room')], 1000)
  degradation.vips([vip('released')], 1010)
  degradation.configured('a')
  t.regex(degradation.reason(2000), /no room/)
  t.is(degradation.reason(301_000), '')
  degradation.vips([vip('failed', 'no room')], 400_000)
  degradation.configured('b')
  t.is(degradation.reason(400_000), '')
})

test('what the child lacks counts until it says otherwise', (t) => {
  const degradation = new Degradation()
  degradation.child('pool web: no member answers this node')
  t.regex(degradation.reason(0), /pool web/)
  degradation.child('')
  t.is(degradation.reason(0), '')
})

test('a node that holds a VIP on a later attempt can take over again at once', (t) => {
  const degradation = new Degradation()
  degradation.vips([vip('failed', 'the child did not respond')], 1000)
  degradation.vips([{ ...vip('held'), name: 'other' }], 1500)
  t.regex(degradation.reason(1500), /did not respond/)
  degradation.vips([vip('held')], 2000)
  t.is(degradation.reason(2000), '')
})
