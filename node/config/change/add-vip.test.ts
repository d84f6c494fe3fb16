import test from 'ava'
import { validateDocument } from '../validate.ts'
import { vipNameOf, withVip } from './add-vip.ts'

for (const address of ['10.1.0.100', '2001:db8::', '2001:db8::1'])
  test(`making ${address} a VIP moves its listeners, and no others`, (t) => {
    const listeners = [address, address, '10.1.0.11'].map((one, at) => ({
      name: `l${at}`,
      address: one,
      port: 80 + at,
      pool: 'web',
    }))
    const { document } = validateDocument({ haechi: 1, pools: [{ name: 'web' }], listeners })
    const name = vipNameOf(address)
    const result = validateDocument({ ...document, ...withVip(document, { name, address }) })
    t.deepEqual(
      result.document.listeners.map(({ vip }) => vip),
      [name, name, undefined],
    )
  })
