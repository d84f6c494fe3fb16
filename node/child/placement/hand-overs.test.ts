import test from 'ava'
import { auditMessages } from '../../../messages/en/audit.ts'
import { HandOvers } from './hand-overs.ts'

const forced = auditMessages.handOverTo({ to: 'b' })
const safe = auditMessages.handOverIfSafe({ what: forced })
const ofGroup = (group, what) => auditMessages.ofGroup({ group, what })

for (const [title, messages, expected, { action = 'cluster.hand-over' } = {}] of [
  ['without a hand-over, no move is forced', [], ''],
  ['a hand-over of one group forces only its move', [ofGroup('x', forced)], 'x'],
  ['the newest hand-over of each group decides', [forced, ofGroup('x', safe)], 'y'],
  ['the end of a hand-over changes nothing', [ofGroup('x', safe), ofGroup('x', auditMessages.handOverDone())], ''],
  ['an entry without a message counts as forced', [undefined], 'x,y'],
  ['a drill forces its moves', [undefined], 'x,y', { action: 'drill.begin' }],
])
  test(title, (t) => {
    const stateWith = (count) => ({
      appliedIndex: count,
      auditTotal: count,
      auditSince: (_after, _limit, actions) =>
        actions.test(action) ? messages.map((_, index) => ({ index, action })) : [],
      auditMessage: (index) => messages[index],
    })
    const handOvers = new HandOvers()
    handOvers.update(stateWith(0), 0)
    handOvers.update(stateWith(messages.length), 1000)
    t.is(['x', 'y'].filter((scope) => handOvers.isForced(scope, 1000)).join(), expected)
  })

test('a move a minute into a drill is not undone, but one a minute after a hand-over is', (t) => {
  const areForced = ['drill.begin', 'cluster.hand-over'].map((action) => {
    const state = { auditSince: () => [{ index: 1, action }], auditMessage: () => forced }
    const handOvers = new HandOvers()
    for (const count of [0, 1]) handOvers.update({ ...state, appliedIndex: count, auditTotal: count }, 0)
    return handOvers.isForced('x', 60_000)
  })
  t.deepEqual(areForced, [true, false])
})
