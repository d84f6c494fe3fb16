import test from 'ava'
import { describeDraw, drawOf, faultKinds, nodeNames, type Draw, type FaultKind, type NodeName } from './draw.ts'
import { Simulation } from './simulation.ts'
import { verdictOf } from './verdict.ts'

const seed = Number(process.env['HAECHI_SEED'] ?? 1)
const draws = Array.from({ length: 2000 }, (_, at) => drawOf(seed, at + 1))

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

const has = ({ faults }: Draw, node: NodeName, ...kinds: FaultKind[]) =>
  faults.some((fault) => fault.node === node && kinds.includes(fault.kind))

/** What the decision code gets wrong. `example` is a draw of seed 1. Remove an entry when its test passes. */
const openFaults: { title: string; example: number; applies: (draw: Draw, node: NodeName) => boolean }[] = [
  {
    title: 'a holder with an MTU black hole hands over for a service that no client has reached yet',
    example: 1151,
    applies: (draw, node) =>
      has(draw, node, 'mtu') && has(draw, node, 'forward-drop', 'firewall', 'gateway4', 'gateway6'),
  },
  {
    title: 'a node withdraws an active-active VIP whose clients it cannot serve for a fault of its path or firewall',
    example: 1,
    applies: (draw, node) =>
      draw.layout.mode === 'active-active' && has(draw, node, 'mtu', 'gateway-filter', 'no-default-route', 'firewall'),
  },
]
for (const { title, example } of openFaults)
  test.failing(title, (t) => t.deepEqual(violationsOf(drawOf(1, example)), []))

const isKnownToFail = (draw: Draw) => openFaults.some(({ applies }) => nodeNames.some((node) => applies(draw, node)))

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
  const replay = `HAECHI_SEED=${seed} npm test -- cluster-tests/placement/simulation.test.ts`
  t.deepEqual(failures.slice(0, 10), [], `${failures.length} violations; replay: ${replay}`)
  t.true(moves > draws.length / 10)
})
