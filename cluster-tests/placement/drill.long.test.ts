/** One draw of the placement drill in a real lab. */
import test from 'ava'
import { demand } from '../../testing/demands.ts'
import { skipIf, whyNoPrograms, whyNoRoot } from '../../vip/testing/prerequisites.ts'
import { plainSetting, type Draw } from './draw.ts'
import { placementDrill } from './drill.ts'

demand('real-timing')

const rootTest = skipIf(test.serial, whyNoRoot(), whyNoPrograms('ip', 'nft', 'ping'))

const vip = { name: 'main4', address: '10.77.0.100', family: 4, scope: 'default' } as const
const draw: Draw = {
  seed: 0,
  number: 1,
  layout: {
    ...plainSetting,
    mode: 'ungrouped',
    quorum: 'witness',
    tracksGateway: false,
    vips: [vip],
    services: (['web', 'test', 'nat'] as const).map((pool) => ({ name: pool, vip, pool, isUsed: pool !== 'test' })),
  },
  faults: [
    { node: 'node2', kind: 'pool', pool: 'test', isSinceBoot: true },
    { node: 'node1', kind: 'pool', pool: 'web', isSinceBoot: false },
  ],
  first: 'node1',
  move: 'hand-over',
}

rootTest('a holder that loses a used pool hands over to a standby that lacks an unused one', async (t) => {
  t.timeout(300_000)
  const log = (line: string) => t.log(line)
  const [result] = await placementDrill({ draws: [draw], name: `placement-${process.pid}`, parallel: 1, log })
  t.is(result!.error, undefined)
  t.deepEqual(result!.violations, [])
  t.like(result!.observation!.scopes[0], {
    holders: ['node2'],
    hasMoved: true,
    served: { shares: { web: 1, nat: 1 } },
    alternatives: [{ node: 'node1', served: { shares: { web: 0, nat: 1 } }, isCalledSafe: false }],
  })
})
