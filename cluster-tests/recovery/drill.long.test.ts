/** Two draws of the recovery drill in a real lab. */
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { drawOf } from './draw.ts'
import { recoveryDrill } from './drill.ts'

demand('real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping', 'ss'))
const faultsOn = (roles, kind) => roles.map((role) => ({ role, kind, isLive: false }))

rootTest('one advised command resolves a fork, and one restores two nodes from the witness', async (t) => {
  t.timeout(600_000)
  const late = { role: 'standby', changes: 3 }
  const draws = [
    { ...drawOf(1, 1), faults: faultsOn(['holder', 'witness'], 'reverted'), late, kept: 'standby' },
    { ...drawOf(1, 2), layout: 'three', faults: faultsOn(['holder', 'standby'], 'database-deleted') },
  ]
  const results = await recoveryDrill({ draws, name: `recovery-${process.pid}`, log: (line) => t.log(line) })
  t.deepEqual(
    results.flatMap(({ violations }) => violations),
    [],
  )
  t.deepEqual(
    results.map(({ steps }) => steps.map(({ resolvesFork }) => resolvesFork)),
    [[true], [false]],
  )
})
