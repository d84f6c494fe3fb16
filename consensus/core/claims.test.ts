/** Divided leases without anything else of Raft: who leads is given. Whole clusters run in `cluster-tests/sim`. */
import test from 'ava'
import { randomFrom } from '../scenarios/events.ts'
import { members } from '../scenarios/harness.ts'
import { Claims } from './claims.ts'
import { maxDrift } from './lease.ts'
import { longestPromiseMs, timings } from './timing.ts'
import { balancedTiming, type ClaimMessage, type Membership, type NodeId } from './types.ts'
import { inputCount } from '../../testing/input-count.ts'

const { leaseMs, minElectionMs, heartbeatMs } = balancedTiming

class Bench {
  now = 0
  membership: Membership
  readonly nodes = new Map<NodeId, Claims>()
  /** Sent and not arrived yet. */
  under: { readonly atMs: number; readonly message: ClaimMessage }[] = []
  leader: NodeId = 'a'
  term = 2
  readonly down = new Set<NodeId>()
  delay: () => number = () => 0.5
  lost: (message: ClaimMessage) => boolean = () => false
  clock: (id: NodeId) => number = () => this.now
  timing = balancedTiming

  constructor(...ids: string[]) {
    this.membership = members(...ids)
    for (const { id } of this.membership.voters) this.start(id, -Infinity)
  }

  /** `bornMs`: when this process of it began. */
  start(id: NodeId, bornMs = this.clock(id)): void {
    const { role } = this.membership.voters.find((voter) => voter.id === id)!
    this.nodes.set(
      id,
      new Claims({
        self: id,
        mayHold: role === 'node',
        now: bornMs,
        life: 1 + this.nodes.size + Math.round(this.now * 1000),
        timing: () => this.timing,
        bootstrapNode: false,
      }),
    )
  }

  step(): void {
    const { membership } = this
    for (const [id, node] of this.nodes) {
      if (this.down.has(id)) continue
      const now = this.clock(id)
      node.follow({ term: this.term, leader: this.leader, membership, committed: membership }, now)
      node.closed([...node.closing])
      node.tick(now)
      for (const message of node.take())
        if (!this.lost(message)) this.under.push({ atMs: this.now + this.delay(), message })
    }
    const due = this.under.filter(({ atMs }) => atMs <= this.now).toSorted((a, b) => a.atMs - b.atMs)
    this.under = this.under.filter(({ atMs }) => atMs > this.now)
    for (const { message } of due)
      if (!this.down.has(message.to)) this.nodes.get(message.to)!.step(message, this.clock(message.to))
  }

  run(ms: number, check?: () => void): void {
    for (const end = this.now + ms; this.now < end; this.now += 0.5) {
      this.step()
      check?.()
    }
  }

  hold(id: NodeId, ...names: string[]): void {
    this.nodes.get(id)!.hold(true, names, this.clock(id))
  }

  /** By the unexpired leases, the leader's whole one aside. */
  holders(name: string): NodeId[] {
    return [...this.nodes]
      .filter(([id, node]) => !this.down.has(id) && node.held(-Infinity, this.clock(id))?.names.has(name) === true)
      .map(([id]) => id)
  }
}

test('a running node holds the names that it claims, with any leader or none', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  bench.hold('a', 'x')
  bench.hold('b', 'y')
  bench.run(50)
  t.deepEqual([bench.holders('x'), bench.holders('y')], [['a'], ['b']])
  bench.down.add('a')
  bench.leader = ''
  bench.run(2000, () => t.deepEqual(bench.holders('y'), ['b']))
})

test('the names of a dead node move to another node as soon as that is safe, and not before', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  bench.hold('a')
  bench.hold('b', 'y')
  bench.run(200)
  bench.down.add('b')
  const diedMs = bench.now
  bench.hold('a', 'y')
  bench.run(leaseMs - heartbeatMs, () => t.deepEqual(bench.holders('y'), []))
  bench.run(heartbeatMs + minElectionMs - leaseMs + 10)
  t.deepEqual(bench.holders('y'), ['a'], `${bench.now - diedMs} ms after its death`)
})

test('bug: a node can take over the names of a dead node while a witness leads', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  bench.hold('a')
  bench.hold('b', 'y')
  bench.run(200)
  bench.leader = 'w'
  bench.term += 1
  bench.down.add('b')
  bench.hold('a', 'y')
  bench.run(minElectionMs + 2 * heartbeatMs)
  t.deepEqual(bench.holders('y'), ['a'])
})

test('a released name goes to the next claimant within milliseconds', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  bench.hold('a')
  bench.hold('b', 'y')
  bench.run(200)
  bench.hold('b')
  bench.hold('a', 'y')
  bench.run(10)
  t.deepEqual(bench.holders('y'), ['a'])
})

test('after a restart or a change of voters, no new claim starts until the old promises have expired', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  bench.hold('a')
  bench.hold('b', 'y')
  bench.run(100)
  // Both forget what they have promised to b, whose kernel goes on for the rest of its lease.
  bench.down.add('b')
  bench.start('w')
  bench.start('a')
  bench.hold('a', 'y')
  bench.run(leaseMs, () => t.deepEqual(bench.holders('y'), []))
  bench.run(longestPromiseMs - leaseMs + heartbeatMs)
  t.deepEqual(bench.holders('y'), ['a'])
})

test("a leader's lease on all names and other nodes' claims on single names exclude each other", (t) => {
  const bench = new Bench('a', 'b', 'w!')
  const [a, b, w] = ['a', 'b', 'w'].map((id) => bench.nodes.get(id)!) as [Claims, Claims, Claims]
  bench.run(1)
  a.voted('b', bench.term, b.hasPromised('a', bench.now))
  t.is(a.held(bench.now + 100, bench.now), undefined, 'everything')
  bench.hold('b', 'y')
  bench.run(500, () => t.deepEqual(bench.holders('y'), []))

  // Divided without letting go of what it keeps.
  bench.hold('a', 'x')
  bench.run(100, () => t.true(a.held(bench.now + 100, bench.now)!.names.has('x')))
  t.deepEqual([bench.holders('x'), bench.holders('y')], [['a'], ['b']])

  // The next leader has not read that anything is divided.
  bench.leader = 'w'
  bench.term += 1
  t.true(w.hasPromised('a', bench.now))
  bench.leader = 'a'
  bench.term += 1
  a.hold(false, ['x', 'y'], bench.now)
  bench.run(500, () => t.not(a.held(bench.now + 100, bench.now), undefined))
  t.deepEqual(bench.holders('y'), ['b'])
  b.hold(false, ['x', 'y'], bench.now)
  bench.run(20)
  t.is(a.held(bench.now + 100, bench.now), undefined)
})

test('bug: a leader divides its lease only after it has stopped serving the names that the voters refused it', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  const a = bench.nodes.get('a')!
  bench.run(1)
  a.voted('b', bench.term, false)
  t.is(a.held(bench.now + 100, bench.now), undefined, 'everything')
  bench.lost = () => true
  bench.hold('a', 'x')
  bench.run(20)
  t.true(a.held(bench.now + 100, bench.now)!.names.has('x'), 'by the whole lease alone')

  bench.hold('a')
  a.tick(bench.now + heartbeatMs)
  t.deepEqual([[...a.closing.keys()], a.isWhole], [['x'], true])
  a.closed([...a.closing])
  a.tick(bench.now + 2 * heartbeatMs)
  t.false(a.isWhole)
})

test('bug: a promise renewed with a shorter timing profile still outlasts the lease that depends on it', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  bench.timing = timings.wan
  bench.hold('a')
  bench.hold('b', 'y')
  bench.run(700)
  t.deepEqual(bench.holders('y'), ['b'])
  const untilMs = bench.nodes.get('b')!.held(-Infinity, bench.now)!.untilMs
  // The others go by the shorter timing when they hear b for the last time: what they say then does not reach it.
  bench.timing = timings.fast
  bench.run(timings.wan.heartbeatMs)
  bench.down.add('b')
  bench.hold('a', 'y')
  while (bench.now < untilMs) {
    bench.run(1)
    if (bench.holders('y').length > 0) t.fail(`a holds y at ${bench.now}, b does until ${untilMs}`)
  }
  bench.run(timings.wan.minElectionMs)
  t.deepEqual(bench.holders('y'), ['a'])
})

test('bug: a delayed duplicate of a vote does not hide promises that the voter has made since', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  const a = bench.nodes.get('a')!
  bench.hold('a', 'x')
  bench.hold('b', 'y')
  bench.run(100)
  // Only w knows that b still holds it.
  bench.lost = ({ from, to }) => [from, to].sort().join('') === 'ab'
  bench.run(minElectionMs + heartbeatMs)
  t.deepEqual(bench.holders('y'), ['b'])
  a.hold(false, ['x', 'y'], bench.now)
  bench.run(50)
  a.voted('w', bench.term, false)
  t.not(a.held(bench.now + 100, bench.now), undefined, 'not everything: b holds y')
  t.deepEqual(bench.holders('y'), ['b'])
})

test("bug: removing voters does not turn a minority's promises into a claim while the leader holds all names", (t) => {
  const bench = new Bench('a', 'b', 'c', 'd', 'e')
  const a = bench.nodes.get('a')!
  bench.hold('a')
  bench.hold('c', 'y')
  bench.run(100)
  t.deepEqual(bench.holders('y'), ['c'])
  // Only e hears c for a while, and the next term's leader does not divide its lease.
  bench.lost = ({ from, to }) => [from, to].includes('c') && ![from, to].includes('e')
  bench.term += 1
  a.hold(false, [], bench.now)
  bench.run(minElectionMs + heartbeatMs)
  t.is(a.held(bench.now + 100, bench.now), undefined, 'a holds everything')
  bench.lost = () => false
  for (const left of [
    ['a', 'c', 'd', 'e'],
    ['a', 'c', 'e'],
  ]) {
    bench.membership = members(...left)
    bench.run(500, () => t.deepEqual(bench.holders('y'), []))
  }
  t.is(a.held(bench.now + 100, bench.now), undefined)
})

test("bug: two membership changes do not turn a minority's promises into a claim that overlaps an earlier lease", (t) => {
  const bench = new Bench('a', 'b', 'c', 'd', 'e')
  bench.leader = 'b'
  bench.hold('b')
  bench.lost = ({ from, to }) => [from, to].includes('a') && (['d', 'e'].includes(from) || ['d', 'e'].includes(to))
  bench.hold('a', 'y')
  bench.run(100)
  t.deepEqual(bench.holders('y'), ['a'], 'by a, b and c')
  // Its process ends, and its kernel answers until the lease is over.
  bench.down.add('a')
  const endMs = bench.now + leaseMs - heartbeatMs
  bench.hold('e', 'y')
  bench.run(10)
  for (const left of [
    ['a', 'b', 'd', 'e'],
    ['b', 'd', 'e'],
  ]) {
    bench.membership = members(...left)
    bench.run(10)
  }
  bench.run(endMs - bench.now, () => t.deepEqual(bench.holders('y'), []))
  bench.run(2 * minElectionMs)
  t.deepEqual(bench.holders('y'), ['e'])
})

test('bug: a name that is released, claimed and released again is free only after the second release completes', (t) => {
  const bench = new Bench('a', 'b', 'c')
  const a = bench.nodes.get('a')!
  bench.run(100)
  t.is(a.held(bench.now + 100, bench.now), undefined, 'a holds everything')
  bench.hold('a')
  const first = [...a.closing]
  t.is(first.length, 1)
  a.hold(false, ['x'], bench.now)
  t.is(a.closing.size, 0)
  bench.hold('a')
  a.closed(first)
  t.is(a.closing.size, 1)
  a.closed([...a.closing])
  t.is(a.closing.size, 0)
})

test('bug: a former leader of the current term releases names only after their fence has closed', (t) => {
  const bench = new Bench('a', 'b', 'c')
  const a = bench.nodes.get('a')!
  bench.run(100)
  t.is(a.held(bench.now + 100, bench.now), undefined, 'a holds everything')
  const { membership } = bench
  a.follow({ term: bench.term, leader: '', membership, committed: membership }, bench.now)
  a.hold(true, ['x'], bench.now)
  a.hold(false, ['x'], bench.now)
  t.deepEqual([...a.closing.keys()], ['x'])
})

test('bug: a sole voter promises no names to a non-member, because a restart would forget them', (t) => {
  const bench = new Bench('a')
  const a = bench.nodes.get('a')!
  bench.hold('a')
  bench.run(50)
  a.step(
    {
      type: 'claim',
      from: 's',
      to: 'a',
      term: 0,
      life: 5,
      sequence: 1,
      voter: 0,
      lease: '',
      voters: 'a',
      names: ['x'],
      held: 0,
    },
    bench.now,
  )
  t.deepEqual(
    a.take().filter(({ to }) => to === 's'),
    [],
  )
  t.is(a.promised().size, 0)
})

test('bug: a sole voter promises no names to a member whose admission is not durable yet', (t) => {
  const bench = new Bench('a')
  const a = bench.nodes.get('a')!
  bench.hold('a')
  bench.run(50)
  const alone = bench.membership
  const admitted = { voters: alone.voters, learners: members('s').voters }
  const claim = {
    type: 'claim',
    from: 's',
    to: 'a',
    term: bench.term,
    life: 5,
    voter: 0,
    lease: '',
    voters: 'a',
    names: ['x'],
    held: 0,
  } as const
  a.follow({ term: bench.term, leader: 'a', membership: admitted, committed: alone }, bench.now)
  a.step({ ...claim, sequence: 1 }, bench.now)
  t.deepEqual(
    a.take().filter(({ to }) => to === 's'),
    [],
  )
  t.is(a.promised().size, 0)
  a.follow({ term: bench.term, leader: 'a', membership: admitted, committed: admitted }, bench.now)
  a.step({ ...claim, sequence: 2 }, bench.now)
  t.is(a.promised().get('x'), 's')
})

test('bug: a restarted bootstrap node does not promise a new member the names that its previous process still holds', (t) => {
  const a = new Claims({ self: 'a', mayHold: true, now: 0, life: 1, timing: () => balancedTiming, bootstrapNode: true })
  const membership = { voters: members('a').voters, learners: members('s').voters }
  a.follow({ term: 2, leader: 'a', membership, committed: membership }, 0)
  a.hold(true, ['y'], 0)
  a.tick(0)
  t.true(a.held(-Infinity, 0)?.names.has('y'), 'it does not wait for itself')
  const claim = {
    type: 'claim',
    from: 's',
    to: 'a',
    term: 2,
    life: 5,
    voter: 0,
    lease: '',
    voters: 'a',
    names: ['x'],
    held: 0,
  } as const
  a.step({ ...claim, sequence: 1 }, longestPromiseMs - 1)
  t.like(a.take().at(-1), { refused: ['x'] })
  a.step({ ...claim, sequence: 2 }, longestPromiseMs)
  t.is(a.promised().get('x'), 's')
})

test('a voter that does not know yet that its admission is committed claims like any other', (t) => {
  const bench = new Bench('a', 'b')
  const b = bench.nodes.get('b')!
  b.follow({ term: bench.term, leader: 'a', membership: bench.membership, committed: members('a') }, 0)
  b.hold(true, ['x'], 0)
  b.tick(0)
  t.like(b.take(), [{ type: 'claim', to: 'a', voters: 'a', names: ['x'] }])
})

test('bug: a replaced machine and its successor of the same name do not both count towards a majority', (t) => {
  const bench = new Bench('a', 'b', 'c')
  const [a, c] = [bench.nodes.get('a')!, bench.nodes.get('c')!]
  bench.hold('a', 'y')
  bench.run(100)
  // c has read that another machine is b by now, a has not.
  const [first, second, third] = bench.membership.voters
  const replaced = { voters: [first!, { ...second!, fingerprint: 'b'.repeat(64) }, third!], learners: [] }
  c.follow({ term: bench.term, leader: 'b', membership: replaced, committed: replaced }, bench.now)
  const claims: ClaimMessage[] = []
  while (claims.length === 0) {
    bench.now += 1
    a.tick(bench.now)
    claims.push(...a.take().filter(({ to }) => to === 'c'))
  }
  c.step(claims[0]!, bench.now)
  t.like(c.take().at(-1), { type: 'claim-reply', refused: ['y'] })
})

test('a name never has two holders under clock drift, lost, late or duplicate messages, pauses and restarts', (t) => {
  for (let seed = 1; seed <= inputCount(60); seed += 1) {
    const random = randomFrom(seed)
    const bench = new Bench('a', 'b', 'c', ...(seed % 2 === 0 ? ['d', 'w!'] : []))
    const ids = [...bench.nodes.keys()]
    const rates = new Map(ids.map((id) => [id, 1 + (random() * 2 - 1) * maxDrift]))
    bench.clock = (id) => bench.now * rates.get(id)!
    bench.delay = () => (random() < 0.05 ? random() * 600 : random() * 5)
    bench.lost = () => random() < 0.1
    const until = new Map<string, { id: NodeId; ms: number }>()
    let held = 0
    const check = () => {
      for (const [id, node] of bench.nodes) {
        if (bench.down.has(id)) continue
        const rate = rates.get(id)!
        const { names: leased = [], untilMs: ms = 0 } = node.held(-Infinity, bench.clock(id)) ?? {}
        for (const name of leased) {
          const other = until.get(name)
          if (other !== undefined && !other.id.startsWith(id) && other.ms > bench.now)
            t.fail(`seed ${seed}: ${id} and ${other.id} hold ${name} at ${bench.now}`)
          until.set(name, { id, ms: ms / rate })
          held += 1
        }
        // Given back: `closed` is said at once here.
        for (const [name, other] of until)
          if (other.id === id && node.held(-Infinity, bench.clock(id))?.names.has(name) !== true) until.delete(name)
      }
    }
    for (let round = 0; round < 40; round += 1) {
      const id = ids[Math.floor(random() * ids.length)]!
      const choice = random()
      if (choice < 0.2) bench.down.add(id)
      else if (choice < 0.4) bench.down.delete(id)
      else if (choice < 0.5 && !bench.down.has(id)) {
        bench.start(id)
        // Its kernel goes on to the end of the lease.
        for (const [name, other] of until) if (other.id === id) until.set(name, { ...other, id: `${id}, before` })
      } else for (const one of ids) if (random() < 0.8) bench.hold(one, ...['x', 'y'].filter(() => random() < 0.5))
      bench.run(random() * 200, check)
    }
    t.true(held > 0, `seed ${seed}`)
  }
})

test('of 2,000 names requested together, those of another node stay with it until it drops them', (t) => {
  const bench = new Bench('a', 'b', 'w!')
  const names = Array.from({ length: 2000 }, (_, i) => `n${i}`)
  const heldByA = () => bench.nodes.get('a')!.held(-Infinity, bench.now)!.names
  bench.hold('a')
  bench.hold('b', 'n7', 'n1999')
  bench.run(100)
  bench.hold('a', ...names)
  bench.run(300, () => t.deepEqual(bench.holders('n7'), ['b']))
  t.is(heldByA().size, 1998)
  bench.hold('b')
  bench.run(300, () => t.true(heldByA().has('n8')))
  const all = heldByA()
  t.is(all.size, 2000)
  bench.run(300)
  t.true(heldByA() === all, 'renewals rebuild nothing')
  bench.down.add('b').add('w')
  bench.run(bench.timing.leaseMs)
  t.is(heldByA().size, 0)
})
