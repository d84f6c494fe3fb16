import test from 'ava'
import { inputCount } from '../../../testing/input-count.ts'
import {
  describeDraw,
  drawOf,
  faultKinds,
  nodeNames,
  otherNode,
  type Draw,
  type FaultKind,
  type NodeName,
  type PoolName,
} from './draw.ts'
import { reachesMember, serves } from './model.ts'
import { Simulation } from './simulation.ts'
import { verdictOf } from './verdict.ts'

const seed = Number(process.env['HAECHI_SEED'] ?? 1)
const draws = Array.from({ length: Math.max(2000, inputCount(5000)) }, (_, at) => drawOf(seed, at + 1))

test('a seed and a number always give the same draw, and another seed gives other draws', (t) => {
  t.deepEqual(drawOf(seed, 7), draws[6])
  const described = (one: number) => [1, 2, 3].map((number) => describeDraw(drawOf(one, number)))
  t.notDeepEqual(described(seed + 1), described(seed))
})

test('the draws have every layout and fault, at most two faults a node, and some without any', (t) => {
  const faults = draws.flatMap((draw) => draw.faults)
  for (const kind of faultKinds)
    t.true(
      faults.some((one) => one.kind === kind && one.isSinceBoot),
      kind,
    )
  t.is(new Set(draws.map(({ layout }) => `${layout.mode} ${layout.quorum}`)).size, 5)
  const counts = draws.flatMap((draw) =>
    nodeNames.map((name) => draw.faults.filter(({ node }) => node === name).length),
  )
  t.deepEqual(
    [...new Set(counts)].toSorted((a, b) => a - b),
    [0, 1, 2],
  )
  t.true(draws.some((draw) => draw.faults.length === 0))
})

const violationsOf = (draw: Draw) => verdictOf(draw, new Simulation(draw).run()).violations

/** The situations of the two failing tests below. */
function isKnownToFail({ layout: { services }, faults }: Draw): boolean {
  const hasDeadPool = services.some(({ pool }) => nodeNames.every((node) => !reachesMember(faults, node, pool)))
  const hidesUnused = (node: NodeName) => services.some((one) => !one.isUsed && !serves(faults, node, one))
  const isLossyAgainstUnused = faults.some(({ kind, node }) => kind === 'loss' && hidesUnused(otherNode(node)))
  return hasDeadPool || isLossyAgainstUnused
}

test('in thousands of draws, the decision code serves clients best and says what would break', (t) => {
  let moves = 0
  const failures = draws
    .filter((draw) => !isKnownToFail(draw))
    .flatMap((draw) => {
      const observation = new Simulation(draw).run()
      moves += observation.moves.length
      const { violations } = verdictOf(draw, observation)
      return violations.map(({ rule, text }) => `draw ${draw.number} (${describeDraw(draw)}): ${rule}: ${text}`)
    })
  const replay = `HAECHI_SEED=${seed} npm test -- cluster-tests/drills/placement/simulation.test.ts`
  t.deepEqual(failures.slice(0, 10), [], `${failures.length} violations; replay: ${replay}`)
  t.true(moves > draws.length / 10)
})

/** One VIP with the services `web` and `shop`. The faults of node2 are present since boot. */
function twoServices(isShopUsed: boolean, ...faults: [NodeName, FaultKind, PoolName][]): Draw {
  const vip = { name: 'main4', address: '10.77.0.100', family: 4, scope: 'default' } as const
  const services = [
    { name: 'main4-web', vip, pool: 'web', isUsed: true },
    { name: 'main4-shop', vip, pool: 'shop', isUsed: isShopUsed },
  ] as const
  return {
    ...drawOf(1, 1),
    layout: { mode: 'ungrouped', quorum: 'witness', tracksGateway: false, vips: [vip], services },
    faults: faults.map(([node, kind, pool]) => ({ node, kind, pool, isSinceBoot: node === 'node2' })),
  }
}

test.failing('a service whose pool is down on both nodes is no loss that keeps a VIP from moving', (t) => {
  const draw = twoServices(
    true,
    ['node2', 'pool', 'web'],
    ['node2', 'firewall', 'web'],
    ['node1', 'all-servers', 'web'],
  )
  t.deepEqual(violationsOf(draw), [])
})

test.failing('a blocked port that no client uses does not keep a VIP on a node with packet loss', (t) => {
  const draw = twoServices(false, ['node2', 'loss', 'web'], ['node1', 'firewall', 'shop'])
  t.deepEqual(violationsOf(draw), [])
})
