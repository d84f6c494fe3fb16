/** A holder returns from a fault with session updates that it could not replicate in time. Needs root. */
import { randomBytes } from 'node:crypto'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { faults } from '../drills/faults.ts'
import { seedDocument } from '../lab/cluster.ts'
import { createLab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'

demand('real-timing')

const onLab = skipIf(test.serial, whyNoRoot() || whyNoPrograms('ip', 'nft'))
const visitorsProgram = fileURLToPath(new URL('sticky-return-visitors.ts', import.meta.url))

/** Whether one node has sent the visitor to two members in a row. */
const hasMovedOnOneNode = (stops) => stops.some((stop, at) => stop.split(' ')[0] === stops[at - 1]?.split(' ')[0])

/** The node that holds the first VIP, once it has done so for two seconds. */
async function steadyHolder(lab) {
  const holder = async () => (await lab.node('node1').get('/status')).vips[0].holder
  const look = async () => {
    const before = await holder()
    await sleep(2000)
    return before !== '' && before === (await holder()) && lab.node(before)
  }
  return waitFor('a steady holder', look, { timeoutMs: 60_000 })
}

// The holder of a group that does not lead forwards its updates, and TCP delivers them after the partition.
const grouped = { preferredNode: 'node1', groups: [{ name: 'sites', preferredNode: 'node2', preempt: false }] }

for (const [variant, failover, group] of [
  ['leader', {}, {}],
  ['holder of a group', grouped, { group: 'sites' }],
])
  onLab(`bug: a returning ${variant} does not move visitors that the new holder has placed`, async (t) => {
    t.timeout(300_000)
    const lab = await createLab({ name: `s${randomBytes(4).toString('hex')}` })
    t.teardown(() => lab.destroy())
    const seed = seedDocument(lab)
    const vips = seed.vips.with(0, { ...seed.vips[0], ...group })
    const pools = seed.pools.map((pool) => ({ ...pool, persistence: { type: 'header', header: 'X-User' } }))
    await lab.startCluster({ document: { ...seed, failover, vips, pools } })
    const context = { lab, system: lab, random: Math.random }
    for (const [kind, lengthMs] of [
      ['partition', 1400],
      ['freeze', 1400],
      ['freeze', 4000],
    ]) {
      const visitors = lab.host('client').spawn([process.execPath, visitorsProgram, `http://${lab.plan.vip}:8080/`])
      const holder = await steadyHolder(lab)
      await faults[kind].begin(holder, context, {})
      visitors.stdin.write('\n')
      await sleep(lengthMs)
      await faults[kind].end(holder, context)
      await sleep(3000)
      visitors.stdin.end()
      const all = JSON.parse(await text(visitors.stdout))
      t.true(
        all.some((stops) => stops.length > 1),
        `the VIP has not moved in a ${kind} of ${lengthMs} ms`,
      )
      t.deepEqual(all.filter(hasMovedOnOneNode), [], `${kind} of ${lengthMs} ms`)
    }
  })
