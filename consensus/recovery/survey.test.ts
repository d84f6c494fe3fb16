import test from 'ava'
import type { LogReport } from '../contract/environment.ts'
import type { Membership } from '../core/types.ts'
import { members, peer } from '../scenarios/harness.ts'
import { describeSource, judgeSurvey, type PeerLog, type Survey } from './survey.ts'

const pair = members('x', 'a')
const three = members('x', 'a', 'b')

function whole(membership: Membership, more: Partial<LogReport> = {}): LogReport {
  const end = { term: 5, lastIndex: 20, lastTerm: 4 }
  return { ...end, membership, committed: membership, isAnchor: false, isSettled: true, isForked: false, ...more }
}

function judge(logs: Record<string, PeerLog>, more: Partial<Survey> = {}) {
  const survey = { self: 'x', known: pair.voters, committedIndex: 0, hasConsent: false, ...more }
  const { progress, start } = judgeSurvey({ ...survey, logs: new Map(Object.entries(logs)) })
  return start ?? progress.state
}

test("a member of a pair returns with its peer's term and log end, and has no vote left in that term", (t) => {
  t.deepEqual(judge({ a: whole(pair) }), {
    source: 'a',
    index: 20,
    restoreTerm: 4,
    term: 5,
    vote: 'x',
    membership: pair,
  })
  t.is(judge({ a: whole(pair, { isSettled: false }) }), 'repairing')
})

test('an intact majority repairs by demotion, unless its anchor is unreachable', (t) => {
  t.is(judge({ a: whole({ ...three, anchor: 'x' }), b: whole(three, { lastIndex: 1 }) }), 'repairing')
  const log = whole({ ...members('x', 'a', 'b', 'c', 'd'), anchor: 'd' })
  t.is(judge({ a: log, b: log, c: log }), 'waiting')
})

test('a repair without a leader waits for every member, even with consent', (t) => {
  const hasConsent = true
  t.is(judge({}, { hasConsent }), 'waiting')
  t.is(judge({ a: whole(three) }, { hasConsent }), 'waiting')
  t.is(judge({ a: whole({ ...pair, learners: [peer('b')] }) }, { hasConsent }), 'waiting')
  t.is(judge({ a: whole(pair) }, { hasConsent, known: three.voters }), 'waiting')
  t.is(judge({ a: whole(pair, { isForked: true }) }, { hasConsent }), 'waiting')
  t.is(judge({ a: 'damaged' }, { hasConsent }), 'no-copy')
})

test('a log that may lack committed entries is used only with consent', (t) => {
  const cases: [Record<string, PeerLog>, Partial<Survey>?][] = [
    [{ a: whole(three), b: 'damaged' }],
    [{ a: whole(pair, { committed: three }), b: 'damaged' }],
    [{ a: whole({ ...pair, leaving: 'a' }) }],
    [{ a: whole(pair) }, { committedIndex: 21 }],
  ]
  for (const [logs, more] of cases) {
    t.is(judge(logs, more), 'needs-consent')
    t.like(judge(logs, { ...more, hasConsent: true }), { index: 20 })
  }
})

test('the newest log end and the highest term may come from different members', (t) => {
  const four = members('x', 'a', 'b', 'c')
  const logs = { a: whole(four, { term: 9, lastTerm: 3, lastIndex: 30 }), b: whole(four), c: 'damaged' } as const
  t.like(judge(logs), { index: 20, restoreTerm: 4, term: 9 })
})

test('a repair says whether its source lacks committed entries, or was not compared', (t) => {
  const demoted = { source: 'a', index: 20, term: 5, vote: '', membership: pair }
  const surveyed = { ...demoted, restoreTerm: 4 }
  t.regex(describeSource(surveyed, 0, 'log.damaged-1'), /not compared, so a revert of a .* log\.damaged-1$/)
  t.regex(describeSource(surveyed, 20, ''), /shows no loss/)
  t.regex(describeSource(surveyed, 23, ''), /lacks at least 3 /)
  t.regex(describeSource(demoted, 20, ''), /lacks at least 1 /)
})

test('the report of a serving anchor is enough', (t) => {
  t.like(judge({ a: whole({ ...three, anchor: 'a' }, { isAnchor: true }) }), { index: 20, term: 5 })
})

test('a log that only a learner has is no source, because a learner cannot be elected', (t) => {
  t.is(judge({ a: whole({ ...members('x'), learners: [peer('a')] }) }, { hasConsent: true }), 'waiting')
})

test('a member that is reverted to before a removal does not wait for the removed machine', (t) => {
  t.like(judge({ a: whole(pair) }, { known: three.voters, committedIndex: 10 }), { index: 20 })
  t.is(judge({ a: whole(pair) }, { known: three.voters, committedIndex: 30 }), 'waiting')
})
