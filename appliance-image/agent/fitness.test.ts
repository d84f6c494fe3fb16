/** Whether a new release serves as well as the old one did. */
import test from 'ava'
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { about, clauses } from '../../messages/en/common.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import { coded, textOf } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'
import { conditionOf, obstacle as codedObstacle } from './fitness.ts'

const obstacle = (...args: Parameters<typeof codedObstacle>): string => textOf(codedObstacle(...args))

const overviewOf = (degraded: Readonly<Record<string, Reason>>, self = 'n1', leader = 'n1'): ClusterOverview =>
  ({
    self,
    revision: 3,
    quorum: true,
    nodes: Object.entries(degraded).map(([id, reason]) => ({
      id,
      self: id === self,
      leader: id === leader,
      reachable: true,
      report: { ...coded('degraded', reason), revisionInForce: 3 },
    })),
  }) as unknown as ClusterOverview

const timing = 'failover: round trips between the members are too long for the fast timing; balanced is in force'

test('a problem that only the leader reports does not roll back a node that becomes leader after its update', (t) => {
  // n1 handed over before the installation, so n2 reported the problem.
  const before = conditionOf(overviewOf({ n1: '', n2: timing }, 'n1', 'n2'))
  t.is(obstacle(overviewOf({ n1: timing, n2: '' }), before), '')
  t.is(obstacle(overviewOf({ n1: timing.replace('in force', 'active'), n2: '' }), before), '')
})

test('an earlier problem does not excuse a different, new one', (t) => {
  const before = conditionOf(overviewOf({ n1: 'listener web: port 80 is taken', n2: '' }))
  t.is(
    obstacle(overviewOf({ n1: 'listener web: port 80 is taken; 1 of 2 workers is missing', n2: '' }), before),
    '1 of 2 workers is missing',
  )
  t.is(obstacle(overviewOf({ n1: '' }), before), '')
})

test('a follower must reach the same nodes as before the update, but a leader need not', (t) => {
  const before = conditionOf(overviewOf({ n1: '', n2: '' }))
  const alone = (leader: string) => {
    const overview = overviewOf({ n1: '', n2: '' }, 'n1', leader)
    return {
      ...overview,
      nodes: overview.nodes.map((node) => (node.id === 'n2' ? { ...node, reachable: false } : node)),
    }
  }
  t.is(obstacle(alone('n3'), before), 'n2 could be reached before the update, but not now')
  t.is(obstacle(alone('n1'), before), '')
})

test('the same fault on another node does not excuse a new fault on this one', (t) => {
  const fault = 'listener web1: cannot listen on 10.0.0.1:80'
  t.is(obstacle(overviewOf({ n1: fault, n2: fault }), conditionOf(overviewOf({ n1: '', n2: fault }))), fault)
  const other = 'listener web2: cannot listen on 10.0.0.1:443'
  t.is(
    obstacle(
      overviewOf({ n1: `${other}; 2 of 4 workers are missing` }),
      conditionOf(overviewOf({ n1: `${fault}; 3 of 4 workers are missing` })),
    ),
    other,
  )
})

test('an anchor node that serves without a majority is not rolled back', (t) => {
  const before = conditionOf(overviewOf({ n1: '', n2: '' }))
  const lost = { ...overviewOf({ n1: '', n2: '' }), quorum: false }
  t.regex(obstacle(lost, before), /no quorum/)
  t.is(obstacle({ ...lost, dynamicQuorum: { state: 'alone', anchor: 'n1' } }, before), '')
})

test('a reason that the previous release worded differently is not new, but one about another object is', (t) => {
  const before = conditionOf(overviewOf({ n1: 'listener web: port 80 is taken', n2: '' }))!
  t.is(obstacle(overviewOf({ n1: 'listener web: another program uses port 80' }), before), '')
  for (const reason of ['listener api: another program uses port 81', '1 of 2 workers is missing'])
    t.is(obstacle(overviewOf({ n1: reason }), before), reason)
})

const linkDown = nodeMessages.interfaceDown({ device: 'card1' })
const listenerProblem = (name: string, reason: Reason) => nodeMessages.listenerProblem({ name, reason })

test('a coded reason is new if its code or object differs, but not if only its wording or counts do', (t) => {
  const old = listenerProblem('web1', linkDown)
  const before = conditionOf(overviewOf({ n1: clauses([old, nodeMessages.draining({ count: 5, seconds: 9 })]) }))
  t.deepEqual(before?.reasonKeys, ['node.listenerProblem(web1,node.interfaceDown(card1))', 'node.draining(0,0)'])
  const same = [nodeMessages.draining({ count: 2, seconds: 3 }), { ...old, text: 'reworded; entirely' }]
  t.is(obstacle(overviewOf({ n1: clauses(same) }), before), '')
  for (const added of [listenerProblem('web2', linkDown), listenerProblem('web1', nodeMessages.needsNetAdmin())])
    t.deepEqual(codedObstacle(overviewOf({ n1: clauses([...same, added]) }), before), added)
})

test("a peer's coded reasons are tolerated only if they move with the leader or a VIP", (t) => {
  const moving = [nodeMessages.fastTimingUnavailable(), about('VIP front', linkDown)]
  const local = listenerProblem('web', linkDown)
  const all = clauses([...moving, local])
  t.is(obstacle(overviewOf({ n1: all }), conditionOf(overviewOf({ n1: '', n2: all }))), local.text)
})

test('a baseline that 0.3.0 stored tolerates its problems, but no others', (t) => {
  const degraded = `listener web: port 80 is taken; ${timing.replace('in force', 'active')}`
  const before = { quorum: true, degraded, wording: 2, reachable: ['n1'] }
  const old = [listenerProblem('web', 'port 80 is in use'), nodeMessages.fastTimingUnavailable()]
  t.is(obstacle(overviewOf({ n1: clauses(old) }), before), '')
  for (const added of [listenerProblem('api', linkDown), nodeMessages.dataPlaneTimeout()])
    t.is(obstacle(overviewOf({ n1: clauses([...old, added]) }), before), added.text)
})

test('a report that is too long for codes is still matched with a coded baseline', (t) => {
  const old = listenerProblem('web', linkDown)
  t.is(obstacle(overviewOf({ n1: old.text }), conditionOf(overviewOf({ n1: old }))), '')
})

test('a node that is catching up is not healthy, even if it was catching up before', (t) => {
  const overview = overviewOf({ n1: nodeMessages.catchingUp() })
  t.like(codedObstacle(overview, conditionOf(overview)), { code: 'appliance.catchingUp' })
})
