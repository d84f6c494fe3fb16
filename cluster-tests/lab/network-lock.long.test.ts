/** The cluster while the kernel holds its lock on the network configuration, which all namespaces share. */
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { Observer } from '../drills/grey-observer.ts'
import { recentLogs } from '../drills/grey-run.ts'
import { monotonicMs } from '../drills/measure/clock.ts'
import { DatacenterSite } from '../e2e/datacenter-site.ts'
import { datacenterDocument } from './datacenter.ts'
import { must } from './network.ts'
import { namespaceOf } from './plan.ts'

demand('whole-machine', 'real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))
const site = new DatacenterSite()
test.after.always(() => site.destroy())

/** Longer than a lease, and than the silence after which a data plane counts as unresponsive. */
const lockedMs = 1000
/** Enough to meet the periodic tasks of the nodes. */
const rounds = 8

/** Removes bridges, as a container engine does. The kernel sleeps for each with the lock held. Returns that time. */
async function lockNetwork(namespace: string, bridgeCount: number): Promise<number> {
  const bridges = Array.from({ length: bridgeCount }, (_, i) => `link add unused${i} group 7 type bridge\n`)
  await must('bridges', ['ip', '-n', namespace, '-batch', '-'], bridges.join(''))
  const fromMs = monotonicMs()
  await must('removal', ['ip', '-n', namespace, 'link', 'delete', 'group', '7'])
  return monotonicMs() - fromMs
}

rootTest("the holder keeps its lease and serves while the kernel's network configuration is locked", async (t) => {
  t.timeout(240_000)
  const { lab } = site
  await site.restart()
  await lab.waitHealthy(60_000)
  const observer = new Observer(lab, datacenterDocument())
  t.teardown(() => observer.stop())
  await observer.steady()
  const term = async () => (await lab.node('node1').get('/status')).term

  const disturbed = []
  for (let round = 0, bridgeCount = 50; round < rounds;) {
    const [before, startMs] = [await term(), monotonicMs()]
    const heldMs = await lockNetwork(namespaceOf(lab.plan.name, 'client'), bridgeCount)
    await observer.steady()
    const elections = (await term()) - before
    const found = { elections, moves: observer.moves(startMs), failed: observer.failedRequests(startMs) }
    if (Object.values(found).some((count) => count > 0)) disturbed.push({ heldMs, ...found })
    if (heldMs >= lockedMs) round++
    else bridgeCount = Math.ceil(1.3 * bridgeCount)
  }
  // The kernel can take the lock in the instant between a node's test and its request.
  t.true(disturbed.length <= 1, `${JSON.stringify(disturbed)}\n${recentLogs(lab)}`)
  t.is(observer.dualHolderMs(), 0)
})
