import test from 'ava'
import { stopRisks } from './stop-risks.ts'

test('the restart of a standby is a risk only while it keeps connections since a pause', (t) => {
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, role: 'node', voter: true, reachable: true, report: {} }))
  const draining = [{ node: 'n2', connections: 1, remainingMs: 0, unlimited: true }]
  const risksOf = (id) => stopRisks(id, { nodes, vips: [{ draining }] }, { audit: () => [] }).map(({ text }) => text)
  t.deepEqual(risksOf('n2'), ['this resets 1 connection that n2 has kept since a pause'])
  t.deepEqual(risksOf('n3'), [])
})
