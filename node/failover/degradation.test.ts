import test from 'ava'
import type { VipStatus } from '../../vip/kernel/types.ts'
import { Impairment } from './degradation.ts'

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
  const impairment = new Impairment()
  impairment.vips([vip('failed', 'interface eth0 is down', true)], 0)
  t.regex(impairment.reason(1e9), /^VIP front cannot be held here \(interface eth0 is down\)$/)
  impairment.vips([vip('released')], 1e9)
  t.is(impairment.reason(1e9), '')
})

test('a VIP that was tried in vain is remembered after it was let go of, until VIPs change', (t) => {
  const impairment = new Impairment()
  impairment.configured('a')
  impairment.vips([vip('failed', 'no room')], 1000)
  impairment.vips([vip('released')], 1010)
  impairment.configured('a')
  t.regex(impairment.reason(2000), /no room/)
  t.is(impairment.reason(301_000), '')
  impairment.vips([vip('failed', 'no room')], 400_000)
  impairment.configured('b')
  t.is(impairment.reason(400_000), '')
})

test('what the child lacks counts until it says otherwise', (t) => {
  const impairment = new Impairment()
  impairment.child('pool web: no member answers this node')
  t.regex(impairment.reason(0), /pool web/)
  impairment.child('')
  t.is(impairment.reason(0), '')
})

test('a node that holds a VIP on a later attempt can take over again at once', (t) => {
  const impairment = new Impairment()
  impairment.vips([vip('failed', 'the child did not respond')], 1000)
  impairment.vips([{ ...vip('held'), name: 'other' }], 1500)
  t.regex(impairment.reason(1500), /did not respond/)
  impairment.vips([vip('held')], 2000)
  t.is(impairment.reason(2000), '')
})
