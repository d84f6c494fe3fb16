/** A change of the carrier is noticed without a netlink query, which would wait for the kernel's lock. */
import { readFileSync } from 'node:fs'
import test from 'ava'
import { vip } from '../testing/hosts.ts'
import { Links } from './links.ts'

const count = Number(readFileSync('/sys/class/net/lo/carrier_changes', 'latin1'))

/** `carrierChanges`: the result of the last query. */
function hasChanged(device, carrierChanges, isHeld = true) {
  const addresses = { link: () => ({ index: 1, mac: Buffer.alloc(6), running: true, carrierChanges }) }
  const links = new Links(addresses, { abilities: {}, attach: () => undefined }, () => undefined)
  const specs = [{ ...vip('10.77.0.100'), interface: device }]
  links.configure(specs)
  links.check('all')
  return links.hasCarrierChanged(isHeld ? specs : [])
}

test("the carrier has changed if the kernel's count differs from the last query, or the interface is gone", (t) => {
  t.false(hasChanged('lo', count))
  t.true(hasChanged('lo', count - 1))
  t.true(hasChanged('gone0', count))
})

test('the interfaces of VIPs that are not held do not count', (t) => {
  t.false(hasChanged('lo', count - 1, false))
})
