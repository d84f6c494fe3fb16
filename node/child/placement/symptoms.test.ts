/** Each symptom of a bad move, and the harmless traffic that looks like it. */
import test from 'ava'
import { symptomOf } from './symptoms.ts'

const baseline = {
  rate: 20,
  neededSeconds: 1,
  runMs: 15_000,
  wasServed: true,
  hasShortConnections: true,
  hasForwardedReplies: false,
}
const served = { seconds: 1, requests: 20, failures: 0, connections: 20, open: 1, forwardedBytes: 0, retransmits: 0 }
const times = (count, fields) => Array.from({ length: count }, () => ({ ...served, ...fields }))
const few = { requests: 2, connections: 2, open: 1 }

for (const [title, samples, symptom] of [
  ['requests that keep failing', times(4, { failures: 20 }), 'failing'],
  ['failures that have ended, as while a deployment finishes', [...times(6, { failures: 20 }), ...times(2)], undefined],
  ['failures of little more than half the requests', times(4, { failures: 12 }), undefined],
  ['a few quick failures, while slow requests are still running', times(4, { requests: 3, failures: 3 }), undefined],
  ['connections that stay open and retransmit', times(4, { open: 40, retransmits: 60 }), 'stalled'],
  ['few requests that retransmit', times(4, { ...few, retransmits: 6 }), 'stalled'],
  ['connections that stay open for a slow member', times(4, { open: 40 }), undefined],
  ['retransmissions that slow no request down', times(4, { retransmits: 60 }), undefined],
  [
    'few requests that finish, while another listener retransmits',
    times(4, { ...few, open: 0, retransmits: 60 }),
    undefined,
  ],
])
  test(`${title}: ${symptom ?? 'no symptom'}`, (t) => void t.is(symptomOf(baseline, samples, samples.length), symptom))

test('a node without samples, as after its clock was set back, has no symptom', (t) => {
  t.is(symptomOf(baseline, [], 4), undefined)
})
