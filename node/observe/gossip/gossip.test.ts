import test from 'ava'
import type { NodeReport } from '../../api/contract/types.ts'
import { hasDataPlane, ReportReader, ReportWriter } from './gossip.ts'

function report(members: number, revisionInForce = 1): NodeReport {
  return {
    id: 'a',
    atEpochMs: 1795517727469,
    startedEpochMs: 1795517693896,
    revisionInForce,
    degraded: '',
    appliedIndex: 9,
    vips: [],
    listeners: [],
    heartLoopGapMs: 0,
    heartResidentBytes: 1,
    residentBytes: 1,
    version: '0',
    stateHash: '',
    members: Array.from({ length: members }, (_, i) => ({
      pool: `pool-${Math.floor(i / 20)}`,
      member: `member-${i % 20}`,
      active: (i * 7919) % 1000,
      requestsTotal: (i * 104729) % 1e9,
      connectFailuresTotal: (i * 31) % 977,
      errorsTotal: (i * 17) % 991,
      health: 'up' as const,
      healthSinceEpochMs: 1795517000000 + ((i * 7907) % 1e6),
      lastProbe: `200 in ${i % 300} ms`,
    })),
  }
}

test('a small report arrives unchanged', (t) => {
  t.deepEqual(new ReportReader().read('a', new ReportWriter().write(report(3))), report(3))
})

test('a malformed report, or one about another node, is ignored', (t) => {
  const reader = new ReportReader()
  t.is(reader.read('a', Buffer.from('garbage')), undefined)
  t.is(reader.read('b', new ReportWriter().write(report(1))), undefined)
})

test('bug: reports and forwarded connections from a witness are ignored', (t) => {
  const members = {
    voters: [
      { id: 'a', role: 'node' },
      { id: 'w', role: 'witness' },
    ],
    learners: [{ id: 'b', role: 'node' }],
  }
  t.deepEqual(
    ['a', 'b', 'w', 'newcomer'].map((id) => hasDataPlane(members, id)),
    [true, true, false, true],
  )
})
