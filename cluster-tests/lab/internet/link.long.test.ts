import test, { type ExecutionContext } from 'ava'
import { skipIf, whyNoPrograms } from '../../../vip/testing/prerequisites.ts'
import { inside } from '../../../testing/namespaces.ts'
import { runCommand } from '../network.ts'
import { canStartLink, createNamespace, startLink, type LinkOptions } from './link.ts'

const withLink = skipIf(test, canStartLink ? whyNoPrograms('ping') : 'needs root, /dev/net/tun and cc')

/** Sends 50 packets of 10,000 bits at once. Returns the round-trip time of each reply. */
async function burst(t: ExecutionContext, options: LinkOptions): Promise<number[]> {
  const { far, nearAddress } = await startLink(t, { ...options, near: await createNamespace(t) })
  const { stdout } = await runCommand(inside(far, ['ping', '-n', '-c50', '-l50', '-s1222', '-W3', nearAddress]))
  return Array.from(stdout.matchAll(/time=([\d.]+)/g), ([, ms]) => Number(ms))
}

withLink('a link without loss delivers every packet, none sooner than its round trip', async (t) => {
  const times = await burst(t, { roundTripMs: 100 })
  t.is(times.length, 50)
  t.true(Math.min(...times) >= 100)
})

withLink('a slow line drops the packets that do not fit into its queue', async (t) => {
  const times = await burst(t, { roundTripMs: 0, megabits: 0.1, queueMs: 450 })
  t.true(times.length >= 4 && times.length < 25, times.join())
  t.true(Math.min(...times) >= 200)
})

withLink('30 % loss in each direction loses about half of the round trips', async (t) => {
  const { length } = await burst(t, { roundTripMs: 100, loss: 0.3 })
  t.true(length > 15 && length < 35, `${length} replies`)
})
