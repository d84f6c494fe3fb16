import test from 'ava'
import type { DesiredPlacement } from '../../base/ipc/link.ts'
import { balanceDelayMs, defaultGroup, nextDisplaced, place, type Candidate, type Situation } from './placement.ts'

const group = (name: string, preferred = '', fields: Partial<DesiredPlacement> = {}): DesiredPlacement => ({
  name,
  preferred,
  preempt: true,
  preemptDelayMs: 30_000,
  ...fields,
})
const well = (id: string, healthyMs = 1e6): Candidate => ({ id, healthyMs })
const placed = (groups: Record<string, string>) => new Map(Object.entries(groups))
const situation = (fields: Partial<Situation>): Situation => ({
  groups: [],
  spread: false,
  leader: 'a',
  candidates: [well('a'), well('b')],
  placed: new Map(),
  pinned: new Map(),
  compared: new Map(),
  displaced: new Map(),
  ...fields,
})
const result = (fields: Partial<Situation>) => Object.fromEntries(place(situation(fields)))

test('a group goes to its preferred node, one without to the leader', (t) => {
  t.deepEqual(result({ groups: [group('x', 'b'), group('y', 'a'), group('z')] }), { x: 'b', y: 'a', z: 'a' })
})

test('the group of a node that fails goes to another, the other groups stay', (t) => {
  const groups = [group('x', 'a'), group('y', 'b')]
  t.deepEqual(result({ groups, candidates: [well('a')], placed: placed({ x: 'a', y: 'b' }) }), { x: 'a', y: 'a' })
  t.deepEqual(result({ groups, leader: 'b', candidates: [well('b')], placed: placed({ x: 'a', y: 'b' }) }), {
    x: 'b',
    y: 'b',
  })
})

test('a group returns to its preferred node after the delay, and only with preemption', (t) => {
  const before = placed({ x: 'a' })
  t.deepEqual(result({ groups: [group('x', 'b')], candidates: [well('a'), well('b', 29_999)], placed: before }), {
    x: 'a',
  })
  t.deepEqual(result({ groups: [group('x', 'b')], candidates: [well('a'), well('b', 30_000)], placed: before }), {
    x: 'b',
  })
  t.deepEqual(result({ groups: [group('x', 'b', { preempt: false })], placed: before }), { x: 'a' })
})

test('a manual placement overrides a preference while its node is healthy', (t) => {
  const pinned = placed({ x: 'a' })
  t.deepEqual(result({ groups: [group('x', 'b')], placed: placed({ x: 'a' }), pinned }), { x: 'a' })
  t.deepEqual(result({ groups: [group('x', 'b')], candidates: [well('b')], placed: placed({ x: 'a' }), pinned }), {
    x: 'b',
  })
})

test('VIPs without a group follow the leader', (t) => {
  t.deepEqual(
    result({ groups: [group(defaultGroup)], leader: 'b', spread: true, placed: placed({ [defaultGroup]: 'a' }) }),
    { [defaultGroup]: 'b' },
  )
})

const only = (holder: string, id: string) => ({ holder, eligible: [id], standbys: [] })

test('a node that is not eligible for a group keeps it only if there is no other, and keeps its other groups', (t) => {
  const fields = {
    groups: [group('x', 'b'), group('y', 'b')],
    placed: placed({ x: 'b', y: 'b' }),
    compared: new Map([['x', only('b', 'a')]]),
  }
  t.deepEqual(result(fields), { x: 'a', y: 'b' })
  t.deepEqual(result({ ...fields, candidates: [well('b')] }), { x: 'b', y: 'b' })
})

test('groups leave a preferred node and a leader that are not eligible', (t) => {
  const compared = new Map(['x', 'y'].map((name) => [name, only('a', 'b')]))
  t.deepEqual(result({ groups: [group('x', 'a'), group('y')], compared, placed: placed({ x: 'a', y: 'a' }) }), {
    x: 'b',
    y: 'b',
  })
})

test('spread balances groups without a preference, also around those that have one, and moves no more than needed', (t) => {
  const groups = [group('p', 'a'), group('w'), group('x'), group('y')]
  const first = result({ groups, spread: true })
  t.deepEqual(Object.values(first).toSorted(), ['a', 'a', 'b', 'b'])
  t.deepEqual(result({ groups, spread: true, placed: placed(first) }), first)
  const alone = result({ groups, spread: true, candidates: [well('a')], placed: placed(first) })
  t.deepEqual(new Set(Object.values(alone)), new Set(['a']))
  t.deepEqual(result({ groups, spread: true, candidates: [well('a'), well('b', 5000)], placed: placed(alone) }), alone)
  const back = result({
    groups,
    spread: true,
    candidates: [well('a'), well('b', balanceDelayMs)],
    placed: placed(alone),
  })
  t.deepEqual(Object.values(back).toSorted(), ['a', 'a', 'b', 'b'])
  t.is(back['p'], 'a')
})

/** Applies one situation after the other, as the leader does, and returns each placement. */
function placements(start: Partial<Situation>, ...steps: Partial<Situation>[]): Record<string, string>[] {
  let memory = { placed: start.placed, displaced: new Map() }
  return steps.map((step) => {
    const now = situation({ ...start, ...memory, ...step })
    const next = place(now)
    memory = { placed: next, displaced: nextDisplaced(now, next) }
    return Object.fromEntries(next)
  })
}
const spreadPair = { spread: true, groups: [group('x'), group('y')], placed: placed({ x: 'a', y: 'b' }) }

test('bug: with spread, the group that came from a recovered node returns, and the other one stays', (t) => {
  for (const survivor of ['a', 'b'])
    t.deepEqual(placements(spreadPair, { candidates: [well(survivor)], leader: survivor }, {}), [
      { x: survivor, y: survivor },
      { x: 'a', y: 'b' },
    ])
})

test('bug: with spread, no other group takes the place of one that is still held down', (t) => {
  const heldDown = (holder: string) => ({ compared: new Map([['y', only(holder, 'a')]]) })
  t.deepEqual(placements(spreadPair, heldDown('b'), heldDown('a'), {}), [
    { x: 'a', y: 'a' },
    { x: 'a', y: 'a' },
    { x: 'a', y: 'b' },
  ])
})

test('with spread, no other group takes the place of one that waits for its preferred node', (t) => {
  const start = { ...spreadPair, groups: [group('x'), group('y', 'b', { preemptDelayMs: 120_000 })] }
  const steps = [[well('a')], [well('a'), well('b', balanceDelayMs)], [well('a'), well('b')]]
  t.deepEqual(placements(start, ...steps.map((candidates) => ({ candidates }))).slice(1), [
    { x: 'a', y: 'a' },
    { x: 'a', y: 'b' },
  ])
})

test('a group that balancing or an operator has moved is not displaced', (t) => {
  for (const pinned of [new Map(), placed({ x: 'b' })]) {
    const now = situation({ ...spreadPair, placed: placed({ x: 'a', y: 'a' }), pinned })
    t.is(place(now).get('x'), 'b')
    t.is(nextDisplaced(now, place(now)).size, 0)
  }
})

test('a group that no node can hold keeps its placement', (t) => {
  t.deepEqual(result({ groups: [group('x', 'b'), group('y')], candidates: [], placed: placed({ x: 'b' }) }), { x: 'b' })
})

/** All situations of up to three nodes and four groups, at random. */
test('in random situations, only candidates get groups and the placement is stable', (t) => {
  let state = 1
  const random = (below: number) => {
    state = (state * 48271) % 2147483647
    return state % below
  }
  const nodes = ['a', 'b', 'c']
  for (let round = 0; round < 20_000; round += 1) {
    const candidates = nodes.filter(() => random(4) > 0).map((id) => ({ id, healthyMs: random(2) * 1e6 }))
    const anyone = () => ['', ...nodes][random(4)]!
    const groups = ['w', 'x', 'y', defaultGroup].map((name) =>
      group(name, name === defaultGroup ? '' : anyone(), { preempt: random(2) === 0 }),
    )
    const where = () => new Map(groups.filter(() => random(3) > 0).map(({ name }) => [name, nodes[random(3)]!]))
    const one = situation({
      groups,
      spread: random(2) === 0,
      leader: nodes[random(3)]!,
      candidates,
      placed: where(),
      pinned: where(),
      displaced: round % 2 === 0 ? new Map() : where(),
    })
    const eligible = nodes.filter(() => random(5) > 0)
    const comparedAt = (holders: ReadonlyMap<string, string>) =>
      new Map(groups.map(({ name }) => [name, { holder: holders.get(name) ?? '', eligible, standbys: [] }]))
    const next = place({ ...one, compared: comparedAt(one.placed) })
    if (candidates.length > 0) {
      t.is(next.size, groups.length, `round ${round}`)
      const best = candidates.filter(({ id }) => eligible.includes(id))
      const allowed = (name: string) => (best.length === 0 || one.pinned.has(name) ? candidates : best)
      for (const [name, id] of next)
        if (!allowed(name).some((candidate) => candidate.id === id)) t.fail(`round ${round}: ${id} cannot hold`)
    }
    const displaced = nextDisplaced({ ...one, compared: comparedAt(one.placed) }, next)
    const again = place({ ...one, placed: next, displaced, compared: comparedAt(next) })
    if (![...next].every(([name, id]) => again.get(name) === id))
      t.fail(`round ${round}: ${JSON.stringify([...next])}, then ${JSON.stringify([...again])}`)
  }
})

test('bug: preferences are ignored while it is unknown which node clients can reach', (t) => {
  const groups = [{ name: 'one', preferred: 'b', preempt: true, preemptDelayMs: 0 }]
  const at = (healthyMs: number) =>
    place({
      groups,
      spread: false,
      leader: 'a',
      candidates: [well('a', healthyMs), well('b', healthyMs)],
      placed: new Map([['one', 'a']]),
      compared: new Map(),
      pinned: new Map(),
      displaced: new Map(),
    }).get('one')
  t.is(at(0), 'b')
  t.is(at(-1), 'a')
})

test('with spread, a third node gets a group of the failed node, and a group that never failed stays', (t) => {
  const now = { spread: true, groups: [group('x'), group('y')], candidates: [well('b'), well('c')] }
  t.deepEqual(result({ ...now, placed: placed({ x: 'b', y: 'b' }), displaced: placed({ y: 'a' }) }), { x: 'b', y: 'c' })
})
