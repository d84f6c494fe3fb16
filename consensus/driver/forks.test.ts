/** Safety rule 12, between two cores whose comparisons are delivered at once. */
import { setImmediate as settled } from 'node:timers/promises'
import { crc32 } from 'node:zlib'
import test from 'ava'
import type { Clock, Network } from '../contract/environment.ts'
import { areCheckpoints } from '../core/validate.ts'
import type { Message, SnapshotMeta } from '../core/types.ts'
import { members } from '../scenarios/harness.ts'
import { only, Solo, type Said } from '../scenarios/solo.ts'
import { Forks } from './forks.ts'

const membership = members('a', 'b', 'w!')

/** A restarted member. Each word of `log` is an entry: its term, followed by its content. */
class Member extends Solo {
  readonly forks: Forks
  respond: (report: unknown) => unknown = () => undefined

  /** `compactedTo`: the last index that is no longer stored. The default is the snapshot's. */
  constructor(
    id: string,
    log: string,
    options: { commitIndex?: number; snapshot?: SnapshotMeta; compactedTo?: number } = {},
  ) {
    const { compactedTo = options.snapshot?.index ?? 0, ...rest } = options
    const entries = log.split(' ').map((word, at) => {
      return { index: at + 1, term: parseInt(word), type: 'command', bytes: 1, checksum: crc32(word) } as const
    })
    const hardState = { term: entries.at(-1)!.term, vote: '' }
    super(id, membership, {
      entries: entries.slice(compactedTo),
      hardState,
      commitIndex: entries.length,
      checksum: crc32,
      ...rest,
    })
    const request = async (_to: string, { report }: { report: unknown }): Promise<unknown> => {
      await Promise.resolve()
      return this.respond(report)
    }
    this.forks = new Forks({
      unlistedDiffers: () => undefined,
      raft: this.raft,
      clock: { now: () => this.now, after: () => ({}) } as unknown as Clock,
      network: () => ({ request }) as unknown as Network,
      log: () => undefined,
      pump: () => undefined,
      changed: () => undefined,
    })
  }

  get forked(): string[] {
    return this.forks.status?.peers.map(({ id }) => id) ?? []
  }

  get snapshot(): SnapshotMeta {
    const { lastIndex: index, history } = this.raft
    return { index, term: this.raft.termAt(index)!, membership, bytes: 1, history: history.checkpoints(index) }
  }

  admits(from: string, said: Said): boolean {
    return this.forks.admits({ ...said, from, to: this.raft.id } as Message, this.now)
  }

  serve(): void {
    this.lead('w')
    this.acknowledge('w')
    this.beat('w', 1)
  }
}

const compacted = (id: string, log: string): Member => new Member(id, log, { snapshot: new Member(id, log).snapshot })
const times = (count: number, word: string): string => Array.from({ length: count }, () => word).join(' ')

/** Connects two members, and returns whom they report as forked. */
async function meet(one: Member, other: Member): Promise<string[]> {
  one.respond = (report) => other.forks.serve(one.raft.id, report)
  other.respond = (report) => one.forks.serve(other.raft.id, report)
  one.forks.connected(other.raft.id)
  other.forks.connected(one.raft.id)
  await settled()
  return [...other.forked, ...one.forked]
}

function append(prevIndex: number, word: string, prevDigest = 0): Said {
  const term = parseInt(word)
  const entries = [{ index: prevIndex + 1, term, type: 'command', data: Buffer.from(word) } as const]
  return { type: 'append', term, prevIndex, prevTerm: 1, prevDigest, count: 1, entries, commit: 0 }
}

for (const [title, a, b] of [
  ['equal terms and indexes', '1x 1y 1z', '1x 1q 1z'],
  ['different terms', '1x 1y 1z 1z', '1x 2q'],
  ['a difference in an earlier term only', '1x 1y 2z', '1x 1q 2z'],
  ['a short branch of the same term', `1x 2x ${times(3000, '2y')}`, '1x 2x 2q 2q 2q'],
  ['two long branches of the same term', times(5000, '1x'), `${times(1500, '1x')} ${times(1500, '1q')}`],
] as const) {
  test(`both members report a fork with ${title}, also after compaction`, async (t) => {
    t.deepEqual(await meet(new Member('a', a), new Member('b', b)), ['a', 'b'])
    t.deepEqual(await meet(compacted('a', a), new Member('b', b)), ['a', 'b'])
    t.deepEqual(await meet(compacted('a', a), compacted('b', b)), ['a', 'b'])
  })
}

test('after a restart, stored entries that the snapshot covers still show a fork between two checkpoints', async (t) => {
  const log = times(100, '1x')
  const { snapshot } = new Member('a', log)
  const restarted = (): Member => new Member('a', log, { snapshot, compactedTo: 10 })
  const branch = `${times(40, '1x')} 1q`
  t.deepEqual(await meet(compacted('a', log), new Member('b', branch)), [])
  t.deepEqual(await meet(restarted(), new Member('b', branch)), ['a', 'b'])
  t.deepEqual(await meet(restarted(), new Member('b', times(41, '1x'))), [])
})

/** The snapshot of a member that lost its peer b at index 600, and many other connections later. */
function snapshotAfterLoss(): SnapshotMeta {
  const a = new Member('a', times(3000, '1x'), { commitIndex: 600 })
  a.forks.disconnected('b')
  for (let index = 1000; index < 3000; index += 37) a.raft.history.mayBranchAt(index)
  return a.snapshot
}

test('a snapshot does not replace a short branch of the same term on a peer that was away for long', (t) => {
  const b = new Member('b', `${times(604, '1x')} 1q`)
  t.is(b.raft.snapshotReceived(snapshotAfterLoss(), 'a', b.now), 'ignore')
  t.deepEqual(b.raft.takeContradiction(), { from: 'a', index: 605 })
})

test('a log needs a copy only if the snapshot neither confirms nor contradicts its committed entries', (t) => {
  const snapshot = snapshotAfterLoss()
  const needsCopy = ({ raft }: Member, meta: SnapshotMeta = snapshot): boolean =>
    raft.history.cannotCompare(meta, raft.knownCommitIndex)
  t.true(needsCopy(new Member('b', `${times(700, '1x')} 1q`)), 'a branch between two checkpoints')
  t.true(needsCopy(new Member('b', '1x'), { ...snapshot, history: [] }), 'a snapshot of an older version')
  t.false(needsCopy(new Member('b', times(603, '1x'), { commitIndex: 590 })), 'only behind')
  t.false(needsCopy(compacted('b', times(603, '1x'))), 'only behind, and compacted')
  t.false(needsCopy(new Member('b', '1q', { commitIndex: 0 })), 'nothing committed')
  t.false(needsCopy(new Member('b', `${times(604, '1x')} 1q`)), 'a fork, which is refused')
  const terms = new Member('a', '1x 1y 2z 2z').snapshot
  t.false(needsCopy(new Member('b', '1x 1y 2z'), terms))
  t.true(needsCopy(new Member('b', '1x 1q 2z'), { ...terms, history: terms.history!.slice(2) }), 'an earlier term')
})

test('a shorter history, uncommitted entries and a snapshot without digests are no fork', async (t) => {
  const log = '1x 1y 1z 3x 3y'
  const snapshot = { index: 2, term: 1, membership, bytes: 1 }
  t.deepEqual(await meet(compacted('a', log), new Member('b', '1x 1y')), [])
  t.deepEqual(await meet(new Member('a', log), new Member('b', '1x 2q 2q', { commitIndex: 1 })), [])
  t.deepEqual(await meet(new Member('a', log), new Member('b', log, { snapshot })), [])
  t.deepEqual(await meet(new Member('a', '1x 1y 1z 3x 3q'), new Member('b', log, { snapshot })), ['a', 'b'])
})

test('after a restart, neither an append nor a snapshot replaces a committed entry', (t) => {
  for (const word of ['1q', '2q']) {
    const a = new Member('a', '1x 1y')
    a.hear('b', append(1, word))
    t.is(a.raft.snapshotReceived(new Member('b', `1x ${times(9, word)}`).snapshot, 'b', a.now), 'ignore')
    t.like(a.take(), { append: { length: 0 }, held: { length: 0 } })
    t.deepEqual(a.raft.takeContradiction(), { from: 'b', index: 2 })
  }
})

test("an uncommitted entry with the leader's term and index but other content is replaced", (t) => {
  const a = new Member('a', '1x 1y', { commitIndex: 1 })
  const digest = new Member('b', '1x 1q').raft.history.digestAt(2)
  a.hear('b', append(2, '1z', digest))
  t.like(only(a.flush(), 'append-reply')[0], { ok: false, hintIndex: 1 })
  a.hear('b', append(1, '1q'))
  t.is(a.raft.history.digestAt(2), digest)
})

test('a heartbeat starts a repair only after a comparison has found no fork', async (t) => {
  const heartbeat = { type: 'heartbeat', term: 1, sequence: 1, commit: 3 } as const
  const a = new Member('a', '1x 1y')
  a.forks.connected('b')
  t.false(a.admits('b', heartbeat))
  await meet(a, new Member('b', '1x 1q 1z'))
  t.false(a.admits('b', heartbeat))
  t.deepEqual(await meet(a, new Member('b', '1x 1y 1z')), [])
  t.true(a.admits('b', heartbeat))
})

test('a forked member with a newer log gets no vote, and stays reported while it is offline', async (t) => {
  const a = new Member('a', '1x 2y')
  await meet(a, new Member('b', '1x 7q 7q'))
  a.forks.disconnected('b')
  t.false(a.admits('b', { type: 'vote', term: 8, lastIndex: 3, lastTerm: 7, transfer: false }))
  t.deepEqual(a.forked, ['b'])
})

test('reverted voters wait five seconds for a connected intact member to win', async (t) => {
  const w = new Member('w', '1x')
  await meet(w, new Member('b', '1x 1y'))
  const preVote = { type: 'pre-vote', term: 2, lastIndex: 1, lastTerm: 1 } as const
  t.false(w.admits('a', preVote))
  t.true(w.admits('b', { ...preVote, lastIndex: 2 }))
  w.now += 5000
  t.true(w.admits('a', preVote))
})

test('of two forked holders, the one without a majority gives way and does not campaign', async (t) => {
  const [a, b] = [new Member('a', '1x 9y'), new Member('b', '1x 1q')]
  a.pass(1000)
  t.true(a.raft.standAlone(a.now + 300, a.now, true))
  b.serve()
  await meet(a, b)
  t.is(a.raft.alone(a.now), undefined)
  t.truthy(b.raft.lease(b.now))
  a.flush()
  a.pass(2000)
  t.deepEqual(a.flush(), [])
})

test('a leader that has forgotten entries of its own term steps down, without a fork', async (t) => {
  const [resumed, intact] = [new Member('a', '1x'), new Member('b', '1x')]
  resumed.serve()
  intact.serve()
  intact.raft.propose([{ type: 'command', data: Buffer.from('later') }], intact.now)
  intact.flush()
  intact.acknowledge('w')
  t.deepEqual(await meet(resumed, intact), [])
  t.is(resumed.raft.role, 'follower')
})

test('campaignAgain: a leader whose forgotten entries the peer has compacted proves the fork in a new term', async (t) => {
  const resumed = new Member('a', '1x')
  resumed.serve()
  const snapshot = { index: 50, term: 2, membership, bytes: 1 }
  const intact = new Member('b', `1x ${times(49, '2y')}`, { snapshot })
  t.deepEqual(await meet(resumed, intact), [])
  t.is(resumed.raft.lease(resumed.now), undefined)
  t.true(resumed.forks.isApart('b'))
  t.like(only(resumed.flush(), 'vote').at(-1), { to: 'w', term: 3, transfer: true })
  resumed.hear('w', { type: 'vote-reply', term: 3, granted: true })
  resumed.flush()
  resumed.acknowledge('w')
  t.deepEqual(await meet(resumed, intact), ['a', 'b'])
})

test("protectLog: a leader that cannot commit over a peer's committed entries reports a fork after a second", async (t) => {
  const [reverted, intact] = [new Member('a', '1x'), new Member('b', '1x 1y')]
  reverted.lead('w')
  t.deepEqual(await meet(reverted, intact), [])
  t.is(reverted.raft.knownCommitIndex, 1)
  reverted.now += 1000
  intact.forks.connected('a')
  await settled()
  t.like(reverted.raft, { knownCommitIndex: 2, commitIndex: 0 })
  t.deepEqual(await meet(reverted, intact), ['a', 'b'])
})

test("a non-member's report does not end the lease", (t) => {
  const a = new Member('a', '1x')
  a.serve()
  a.forks.serve('removed', { term: 9, leaseRank: 2, checkpoints: [[1, 9, 9]] })
  t.truthy(a.raft.lease(a.now))
  t.deepEqual(a.forked, [])
})

test('an older version is reported only when its entries contradict a committed one', async (t) => {
  const a = new Member('a', '1x 1y')
  a.respond = () => ({ ok: false, code: 'not-supported' })
  a.forks.connected('b')
  await settled()
  t.deepEqual(a.forked, [])
  a.hear('b', append(1, '2q'))
  a.forks.follow()
  t.deepEqual(a.forked, ['b'])
})

test('the checkpoints of a log with many terms are bounded and valid', (t) => {
  const { history } = new Member('a', Array.from({ length: 400 }, (_, at) => times(20, `${at + 1}x`)).join(' '))
    .snapshot
  t.true(areCheckpoints(history) && history.length < 600)
  for (const malformed of [null, [[1, 1]], [[1, 1, 'x']], history!.toReversed()]) t.false(areCheckpoints(malformed))
})
