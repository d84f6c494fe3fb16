/** Half-working nodes in the reference datacenter: the VIPs go to the node that can serve them. */
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { DatacenterSite } from './datacenter-site.ts'

// The tests count moves, and the start or removal of another lab can stall a node for longer than its lease.
demand('whole-machine', 'real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))
const site = new DatacenterSite()
test.after.always(() => site.destroy())

rootTest('a holder that loses its gateway hands over once, and an alarm names the gateway', (t) =>
  site.check(t, 'holder/gateway'),
)

rootTest('a VIP that fits no interface does not block the move after a pulled cable', (t) =>
  site.check(t, 'holder/cable'),
)

rootTest('a dead port on the standby shows lost redundancy, and a hand-over fails', (t) =>
  site.check(t, 'standby/port', {
    async inspect({ holder }) {
      const { code, stdout, stderr } = await holder.host.exec(
        holder.command('--dir', holder.directory, 'vip', 'hand-over'),
      )
      t.not(code, 0)
      t.regex(stdout + stderr, /gateway/)
    },
  }),
)

rootTest('a gateway restart moves nothing', (t) => site.check(t, 'site/gateway-restart', { lengthMs: 4000 }))
