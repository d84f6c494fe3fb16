import test from 'ava'
import { plainDrawOf, type Draw, type FaultKind, type NodeName } from './draw.ts'
import type { Served } from './model.ts'
import { verdictOf, type Observation } from './verdict.ts'

const drawWith = (...faults: [NodeName, FaultKind][]): Draw => ({
  ...plainDrawOf(1, 1),
  faults: faults.map(([node, kind]) => ({ node, kind, isSinceBoot: false, pool: 'web' })),
})
const bothFaulty = drawWith(['node1', 'pool'], ['node2', 'firewall'])

/** Each digit is the share of one service, named a, b, c and d. */
const served = (digits: string, delayed = 0): Served => ({
  shares: Object.fromEntries(digits.split('').map((digit, at) => ['abcd'[at], Number(digit)])),
  delayed,
})

function seen(
  here: Served,
  there: Served,
  { hasMoved = false, isCalledSafe = false, notChecked = [] as string[], ...rest } = {} as Record<string, any>,
): Observation {
  const alternatives = [{ node: 'node2' as const, served: there, isCalledSafe, notChecked }]
  return {
    scopes: [{ name: 'default', holders: ['node1'], hasMoved, served: here, alternatives }],
    isCalledServed: false,
    isCalledRedundant: false,
    alarms: [],
    moves: [],
    reached: ['a', 'b', 'c', 'd'],
    dualHolderMs: 0,
    ...rest,
  }
}

const rules = (observation: Observation, draw = bothFaulty) =>
  verdictOf(draw, observation).violations.map(({ rule }) => rule)

test('the other node is clearly better if it gains without loss, or more than twice what it loses', (t) => {
  t.deepEqual(rules(seen(served('10'), served('11'))), ['better-elsewhere'])
  t.deepEqual(rules(seen(served('1000'), served('0111'))), ['better-elsewhere'])
  t.deepEqual(rules(seen(served('100'), served('011'))), [])
  t.deepEqual(rules(seen(served('10'), served('10'))), [])
})

test('a service whose clients never reached a node counts as a gain, but outweighs no loss', (t) => {
  t.deepEqual(rules(seen(served('10'), served('11'), { reached: ['a'] })), ['better-elsewhere'])
  t.deepEqual(rules(seen(served('1000'), served('0111'), { reached: ['a'] })), [])
})

test('packet loss only breaks a tie', (t) => {
  t.deepEqual(rules(seen(served('11', 0.3), served('11'))), ['better-elsewhere'])
  t.deepEqual(rules(seen(served('11', 0.3), served('10'))), [])
  t.deepEqual(rules(seen(served('11', 0.3), served('11', 0.1))), [])
})

test('a move that loses more than it gains is harmful', (t) => {
  t.deepEqual(rules(seen(served('100'), served('011'), { hasMoved: true })), ['harmful-move'])
  t.deepEqual(rules(seen(served('10'), served('01'), { hasMoved: true })), [])
})

test('served, redundant and an empty wouldBreak are each compared with the clients', (t) => {
  const claims = { isCalledServed: true, isCalledRedundant: true, isCalledSafe: true }
  t.deepEqual(rules(seen(served('11'), served('11'), claims)), [])
  t.deepEqual(rules(seen(served('11'), served('10'), claims)), ['false-redundant', 'false-safe'])
  t.deepEqual(rules(seen(served('10'), served('10'), claims)), ['false-served'])
})

test('notChecked excuses a claim only if it names the probe for a fault of that standby', (t) => {
  const verdict = (text: string) =>
    verdictOf(bothFaulty, seen(served('11'), served('10'), { isCalledSafe: true, notChecked: [text] }))
  t.deepEqual(verdict('whether its firewall lets clients pass'), {
    violations: [],
    notChecked: ['firewall'],
    excused: ['firewall'],
  })
  t.like(verdict('whether full-size packets pass'), {
    violations: [{ rule: 'false-safe' }],
    notChecked: ['firewall'],
    excused: [],
  })
})

test('notChecked excuses no service that another fault of the standby breaks', (t) => {
  const draw = drawWith(['node2', 'firewall'], ['node2', 'cable'])
  const layout = { ...draw.layout, services: [{ ...draw.layout.services[0]!, name: 'b' }] }
  const observation = seen(served('11'), served('10'), { isCalledSafe: true, notChecked: ['its firewall'] })
  t.deepEqual(rules(observation, { ...draw, layout }), ['false-safe'])
})

test('an alarm or a move needs a fault on its node', (t) => {
  const alarms = [{ condition: 'gateway-down', object: 'node1', title: 'node1 has no gateway' }]
  const moves = [{ scope: 'default', from: 'node1', to: 'node2' }]
  const observation = seen(served('1'), served('1'), { alarms, moves, isCalledServed: true, isCalledRedundant: true })
  t.deepEqual(rules(observation, drawWith()), ['false-alarm', 'needless-move'])
  t.deepEqual(rules(observation, drawWith(['node2', 'loss'])), ['false-alarm', 'needless-move'])
  t.deepEqual(rules(observation, drawWith(['node1', 'loss'])), [])
})

test('without a fault, a status that is not green is a false alarm', (t) => {
  t.deepEqual(rules(seen(served('1'), served('1'), { isCalledServed: true }), drawWith()), ['false-alarm'])
})

test('two holders are a violation under any fault', (t) => {
  t.deepEqual(rules(seen(served('1'), served('1'), { dualHolderMs: 5 })), ['two-holders'])
})

const green = { isCalledServed: true, isCalledRedundant: true }

test('clients that fail on a holder without a fault are a violation, even if the status says so', (t) => {
  t.deepEqual(rules(seen(served('0'), served('0')), drawWith(['node2', 'pool'])), ['unserved'])
})

test('a node without a fault serves within 2 s of a takeover, and within 3 s of a late uplink', (t) => {
  const recovered = (after: string, ms: number | null, draw = drawWith()) =>
    rules(seen(served('1'), served('1'), { ...green, recoveries: [{ node: 'node2', after, ms }] }), draw)
  t.deepEqual(recovered('power-off', 2500), ['slow-recovery'])
  t.deepEqual(recovered('switch-reboot', 2500), [])
  t.deepEqual(recovered('switch-reboot', 3500), ['slow-recovery'])
  t.deepEqual(recovered('hand-back', null), ['slow-recovery'])
  t.deepEqual(recovered('power-off', null, drawWith(['node2', 'mtu'])), [])
})

test('a hand-over stays unless there is a fault, and freezes no download', (t) => {
  const after = (more: object) => seen(served('1'), served('1'), { ...green, ...more })
  t.deepEqual(rules(after({ bounced: ['default'] }), drawWith()), ['bounced'])
  t.deepEqual(rules(after({ bounced: ['default'] })), [])
  t.deepEqual(rules(after({ silencesMs: { a: 40, b: 3000 } })), ['frozen'])
})

test('a node whose ping is dropped may be doubted as a standby, but not while it serves clients', (t) => {
  const doubting = (object: NodeName, network: Draw['layout']['network']) => {
    const alarms = [{ condition: 'gateway-down', object, title: '' }]
    const draw = { ...drawWith(), layout: { ...drawWith().layout, mode: 'ungrouped' as const, network } }
    return rules(seen(served('1'), served('1'), { isCalledServed: true, alarms }), draw)
  }
  t.deepEqual(doubting('node2', 'ping-from-node1'), [])
  t.deepEqual(doubting('node1', 'ping-from-node2'), ['false-alarm', 'false-alarm'])
})
