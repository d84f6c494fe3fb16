/** To whom a leader hands over, and when it refuses. */
import { setImmediate } from 'node:timers/promises'
import test from 'ava'
import { HandOverPolicy } from './hand-over-policy.ts'
import { LocalReadiness } from './local-readiness.ts'
import { Peers } from './peers.ts'
import { readiness } from './readiness.ts'

/** The leader `a`, the nodes `b` and `c`, a witness and a learner. `ready` have reported that they can serve. */
function start({ ready = ['b', 'c', 'witness', 'learner'], role = 'leader', group = {}, badDisk = '' } = {}) {
  const transfers = []
  const members = ['witness', 'learner', 'b', 'c'].map((id) => ({
    peer: { id, role: id === 'witness' ? id : 'node' },
    voter: id !== 'learner',
  }))
  const node = {
    id: 'a',
    log: () => undefined,
    stopping: false,
    storage: { of: (id) => (id === badDisk ? {} : undefined) },
    consensus: {
      status: () => ({ role, term: 7, peers: members }),
      transfer: async (to) => (transfers.push(to), { ok: true, to }),
    },
  }
  const peers = new Peers(node)
  // Reports from the future never expire.
  for (const id of ready) peers.reports.heard(id, readiness.ready, Infinity)
  const compared = { name: 'default', holder: 'a', target: 'a', reason: '', eligible: ['a', 'b', 'c'], standbys: [] }
  peers.comparison = { groups: [{ ...compared, ...group }] }
  const own = new LocalReadiness(node, peers)
  Object.assign(own.catchUp, { behindIndex: undefined, isUnconfirmed: false })
  own.ready = true
  return { node, peers, own, transfers, policy: new HandOverPolicy(node, peers, own) }
}

const operator =
  (to) =>
  ({ policy }) =>
    policy.byOperator(to, '')
const preferred = ({ policy }) => policy.toPreferred('c')
const badDisk = ({ policy }) => policy.fromBadDisk()
const compared = ({ policy }) => policy.checkComparison()
const notReady = ({ policy, own }) => ((own.ready = false), policy.checkReadiness())
const whileCutOff = (act) => (world) => ((world.peers.cutOff = 'eth0'), act(world))
const move = { group: { target: 'c', reason: 'a fault' } }

for (const [title, act, expected, settings] of [
  ['an operator gets the first ready voter that is a node', operator(''), 'b'],
  ['an operator gets the best standby', operator(''), 'c', { group: { standbys: [{ id: 'c' }, { id: 'b' }] } }],
  ['a node with a storage fault comes last', operator(''), 'c', { badDisk: 'b' }],
  ['an operator gets the named node', operator('c'), 'c'],
  ['an operator cannot name a witness', operator('witness'), ''],
  ['an operator cannot name a node that is not ready', operator('c'), '', { ready: ['b'] }],
  ['an operator cannot hand over without a ready node', operator(''), '', { ready: [] }],
  ['a ready and eligible preferred node takes over', preferred, 'c'],
  ['a preferred node that is not ready does not', preferred, '', { ready: ['b'] }],
  ['a preferred node that is not eligible does not', preferred, '', { group: { eligible: ['a', 'b'] } }],
  ['a preferred node that may be cut off does not', whileCutOff(preferred), ''],
  ['a disk fault hands over to an equal node', badDisk, 'c', { group: { eligible: ['a', 'c'] } }],
  ['a disk fault does not hand over to a worse node', badDisk, '', { group: { eligible: ['a'] } }],
  ['a disk fault does not hand over to a node that may be cut off', whileCutOff(badDisk), ''],
  ['a lasting advantage hands over', compared, 'c', move],
  ['without one, the leader stays', compared, ''],
  ['a comparison about another holder is ignored', compared, '', { group: { ...move.group, holder: 'b' } }],
  ['a follower hands nothing over', compared, '', { ...move, role: 'follower' }],
  [
    'groups move without the leadership',
    (world) => ((world.node.groups = { divided: true }), compared(world)),
    '',
    move,
  ],
  ['a leader that cannot serve hands over to a ready node', notReady, 'c', { ready: ['c'] }],
  ['a leader that can serve does not', ({ policy }) => policy.checkReadiness(), ''],
])
  test(title, async (t) => {
    const world = start(settings)
    await act(world)
    t.is(world.transfers.join(), expected)
  })

test("an operator's hand-over leaves the node on standby, unless it fails", async (t) => {
  const [done, failed] = [start(), start()]
  failed.node.consensus.transfer = async () => ({ ok: false })
  for (const world of [done, failed]) await operator('b')(world)
  t.deepEqual([done.own.standbyTerm, failed.own.standbyTerm], [7, -1])
})

test('a node that is not ready, is stopping or has a silent data plane reports that it cannot serve', (t) => {
  const reportAfter = (change) => {
    const { node, own } = start()
    let status
    node.vips = { macs: () => [], setReady: () => undefined }
    node.consensus.gossip = (report) => (status = report[1])
    change(node, own)
    own.announce()
    return status
  }
  t.is(
    reportAfter(() => undefined),
    readiness.ready,
  )
  t.is(
    reportAfter((_node, own) => own.setReady(false, '')),
    readiness.notReady,
  )
  t.is(
    reportAfter((node) => (node.stopping = true)),
    readiness.notReady,
  )
  const silence = (_node, { liveness }) => {
    liveness.spoke()
    for (let tick = 0; tick < 100; tick++) liveness.excuse()
  }
  t.is(reportAfter(silence), readiness.notReady)
})

test('a node with another history gets no hand-over, although it reports that it is ready', async (t) => {
  const { peers, policy, transfers } = start({ ready: [] })
  peers.forked = ['b']
  peers.heard('b', Uint8Array.of(readiness.ready, 0))
  for (const to of ['', 'b']) t.false((await policy.byOperator(to, '')).ok)
  t.deepEqual(transfers, [])
})

test('a leader that still serves does not repeat a failed hand-over at the next comparison', async (t) => {
  const { node, policy, transfers } = start(move)
  node.consensus.transfer = async (to) => (transfers.push(to), { ok: false })
  policy.checkComparison()
  await setImmediate()
  policy.checkComparison()
  t.deepEqual(transfers, ['c'])
})
