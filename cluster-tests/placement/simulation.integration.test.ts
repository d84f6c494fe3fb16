import test from 'ava'
import { describeDraw, drawOf, faultKinds, nodeNames, plainDrawOf, type Draw } from './draw.ts'
import { Simulation } from './simulation.ts'
import { verdictOf } from './verdict.ts'

const seed = Number(process.env['HAECHI_SEED'] ?? 1)
/** The odd numbers, whose network is open. The others need a lab. */
const draws = Array.from({ length: 2000 }, (_, at) => drawOf(seed, 2 * at + 1))

test('a seed and a number always give the same draw, and another seed gives other draws', (t) => {
  t.deepEqual(drawOf(seed, 7), draws[3])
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

for (const [title, drawSeed, number] of [
  ['a holder with an MTU black hole hands over for a service that no client has reached yet', 2, 3890],
  ['a holder without a gateway hands over for a service that no client has reached yet', 2, 3708],
  ['a new fault on the holder ends the hold-down of the other node', 1, 1151],
  ['VIPs return from a lossy node when the service that they moved for has no clients', 2, 2583],
  ['a node withdraws an active-active VIP whose clients it cannot serve for a fault of its path or firewall', 1, 1],
] as const)
  test(title, (t) => void t.deepEqual(violationsOf(plainDrawOf(drawSeed, number)), []))

test('in thousands of draws, the decision code serves clients best and says what would break', (t) => {
  let moves = 0
  const failures = draws.flatMap((draw) => {
    const observation = new Simulation(draw).run()
    moves += observation.moves.length
    const { violations } = verdictOf(draw, observation)
    return violations.map(({ rule, text }) => `draw ${draw.number} (${describeDraw(draw)}): ${rule}: ${text}`)
  })
  const replay = `HAECHI_SEED=${seed} npm test -- cluster-tests/placement/simulation.integration.test.ts`
  t.deepEqual(failures.slice(0, 10), [], `${failures.length} violations; replay: ${replay}`)
  t.true(moves > draws.length / 10)
})
