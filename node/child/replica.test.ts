import test from 'ava'
import { until } from '../../testing/until.ts'
import { encodeCommand } from '../state/encoding/command.ts'
import { Replica } from './replica.ts'

const pools = Array.from({ length: 2000 }, (_, n) => ({ name: `p${n}` }))
const entryOf = (index, body) => ({
  index,
  term: 1,
  type: 'command',
  data: encodeCommand({
    id: `c${index}`,
    actor: { name: 'admin', from: '', node: 'n1' },
    atEpochMs: 1,
    comment: '',
    expectRevision: index - 1,
    ...body,
  }),
})

test('a long replay lets the event loop turn, keeps the message order, and asks for a snapshot once it has caught up', async (t) => {
  const entries = [
    entryOf(1, { kind: 'config-apply', document: { pools } }),
    entryOf(2, { kind: 'config-apply', document: { pools: pools.slice(1) } }),
    ...Array.from({ length: 20 }, (_, n) => entryOf(n + 3, { kind: 'config-rollback', toRevision: 1 + (n % 2) })),
  ]
  const sent = []
  const revisions = []
  const replica = new Replica({
    send: (message) => sent.push(message),
    onRevision: () => revisions.push(replica.state.revision),
    onOutcome() {},
    onApplied() {},
  })
  replica.receive({ type: 'entries', entries: entries.slice(0, -1) })
  replica.receive({ type: 'caught-up', index: 21 })
  replica.receive({ type: 'entries', entries: entries.slice(-1) })
  t.false(replica.caughtUp)
  await until(() => sent.length === 2)
  t.deepEqual(revisions, [21, 22])
  t.deepEqual(sent, [
    { type: 'applied', index: 21 },
    { type: 'applied', index: 22, wantsSnapshot: true },
  ])
})
