import test from 'ava'
import type { ConsensusStatus } from '../../../consensus/contract/consensus.ts'
import type { Lifecycle, Phase } from './lifecycle-report.ts'
import { awaitedMembers, isOperational } from './restart-rules.ts'

const nowMs = 100_000
const voters = [{ id: 'n1' }, { id: 'n2' }, { id: 'w' }]

/** `ageMs`: of its last report. Without a phase, it runs an older release. */
interface Member {
  readonly phase?: Phase
  readonly ageMs?: number
  readonly isGone?: true
  readonly isReady?: true
}
const standby: Member = { phase: 'running', isReady: true }
const running: Member = { phase: 'running' }
const starting: Member = { phase: 'starting' }

/** For whom n1 waits. */
function awaited(members: { readonly n2: Member; readonly w: Member }, isHolder = true): string[] {
  const reports = new Map<string, Lifecycle>()
  const peers = Object.entries(members).map(([id, { phase, ageMs = 0, isGone }]) => {
    if (phase !== undefined) reports.set(id, { phase, startedMs: 0, gaps: [], atMs: nowMs - ageMs })
    const peer = { id, role: id === 'w' ? 'witness' : 'node' }
    return { peer, voter: true, connected: !isGone, lastHeardAgoMs: isGone ? ageMs : 0 }
  })
  const status = { peers, membership: { voters } } as unknown as ConsensusStatus
  const isReady = (id: string): boolean => id === 'n2' && members.n2.isReady === true
  return awaitedMembers({ status, isHolder, isReady, reports, nowMs })
}

test('a node has started when it votes and could take over, and a witness when it votes', (t) => {
  const status = (id: string, leader: string) =>
    ({ id, leader, nodeRole: id === 'w' ? 'witness' : 'node', membership: { voters } }) as unknown as ConsensusStatus
  t.true(isOperational(status('n2', 'n1'), true))
  t.false(isOperational(status('n2', 'n1'), false))
  t.false(isOperational(status('n2', ''), true))
  t.false(isOperational(status('learner', 'n1'), true))
  t.true(isOperational(status('w', 'n1'), false))
  t.false(isOperational(status('w', ''), false))
})

test('a stopping holder waits for a starting standby, also before its first report', (t) => {
  t.deepEqual(awaited({ n2: starting, w: running }), ['n2'])
  t.deepEqual(awaited({ n2: {}, w: {} }), ['n2'])
  t.deepEqual(awaited({ n2: standby, w: running }), [])
  t.deepEqual(awaited({ n2: { isReady: true }, w: {} }), [])
})

test('a stopping member waits for a starting witness only if that completes the majority', (t) => {
  t.deepEqual(awaited({ n2: standby, w: starting }), ['w'])
  t.deepEqual(awaited({ n2: standby, w: starting }, false), ['w'])
  t.deepEqual(awaited({ n2: { ...standby, isGone: true }, w: starting }), [])
})

test('a stopping holder does not wait for a standby that is dead, faulty or stopping', (t) => {
  for (const n2 of [{ ...starting, isGone: true }, { isGone: true }, running, { phase: 'stopping' }] as const)
    t.deepEqual(awaited({ n2, w: running }), [])
})

test('a standby that has just stopped in order gets five seconds to return', (t) => {
  const stopped = (ageMs: number) => ({ n2: { phase: 'stopping', isGone: true, ageMs }, w: running }) as const
  t.deepEqual(awaited(stopped(2000)), ['n2'])
  t.deepEqual(awaited(stopped(5000)), [])
  t.deepEqual(awaited(stopped(2000), false), [])
})
