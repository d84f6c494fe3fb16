import test from 'ava'
import { tmpdir } from 'node:os'
import { TestNode } from '../../api/testing/node.ts'
import { validateDocument } from '../../config/validate.ts'
import { buildOverview, Rates } from '../overview/overview.ts'
import type { ClusterOverview, MemberView, NodeView, ServiceView } from '../schemas.ts'
import { serviceView } from '../rates/services.ts'
import { candidatesOf } from '../../operations/alarms/candidates.ts'
import type { Fault } from '../../base/ipc/measurements.ts'
import { serviceSetOf } from '../../base/ipc/services.ts'
import { servicesOf } from '../../child/placement/services.ts'
import { takeoverLines } from '../../cli/commands/cluster/takeovers.ts'
import { stateText } from '../../cli/core/state-text.ts'
import { failedShare } from '../../cluster/failover/advantage.ts'
import { obstacleTo } from '../../operations/updates/order.ts'
import { handOverWarnings } from '../takeover/hand-over-warnings.ts'
import { silenceOf } from '../takeover/networks.ts'
import { assess } from './assess.ts'
import { stopWarnings } from '../takeover/stop-warnings.ts'
import type { Measured } from '../takeover/takeovers.ts'
import { comparisonOf, lostGateway } from '../takeover/testing/comparison.ts'
import { nodeMessages } from '../../../messages/en/node.ts'

const members = ['a', 'b'].map((name, at) => ({ name, address: `192.0.2.1${at}`, port: 80 }))
const validated = validateDocument({
  haechi: 1,
  vips: [{ name: 'main', address: '192.0.2.100' }],
  pools: ['web', 'unused'].map((name) => ({ name, members })),
  listeners: [{ name: 'front', vip: 'main', port: 80, pool: 'web' }],
})
if (!validated.ok) throw new Error(JSON.stringify(validated.problems))
const { document } = validated
const onWildcard = { ...document, listeners: [{ ...document.listeners[0], vip: undefined, address: '0.0.0.0' }] }
const report = { ...new TestNode(tmpdir()).report(), vips: [] }
const input = { self: 'n1', clusterId: 'c', atEpochMs: 0, revision: 1, heart: undefined, history: false }
const blank = buildOverview({ ...input, document, reports: new Map(), rates: new Rates() })

interface Scene {
  /** A name that starts with `w` is a witness; one that ends with `!` is unreachable. */
  readonly nodes?: string
  readonly holder?: string
  readonly health?: readonly MemberView['health'][]
  readonly problems?: readonly string[]
  readonly pool?: ServiceView
  readonly listener?: ServiceView
  readonly measured?: Measured
  readonly outdated?: readonly string[]
  readonly isPair?: boolean
  readonly isWildcard?: boolean
  readonly more?: Partial<ClusterOverview>
}

function nodeOf(text: string): NodeView {
  const [id, reachable, role] = [
    text.replace('!', ''),
    !text.endsWith('!'),
    text[0] === 'w' ? 'witness' : 'node',
  ] as const
  const fixed = {
    address: '',
    apiAddress: '',
    voter: true,
    leader: false,
    self: false,
    lastHeardAgoMs: 0,
    matchIndex: 0,
  }
  return { ...fixed, id, role, reachable, report: reachable && role === 'node' ? report : null }
}

const overviewOf = (scene: Scene): ClusterOverview => assessmentOf(scene).overview

function assessmentOf(scene: Scene) {
  const { nodes = 'n1 n2 w', holder = 'n1', health = ['up', 'up'], problems = [], pool, listener } = scene
  const overview: ClusterOverview = {
    ...blank,
    leader: 'n1',
    quorum: true,
    nodes: nodes.split(' ').map(nodeOf),
    vips: blank.vips.map((vip) => ({ ...vip, holder })),
    listeners: blank.listeners.map((view) => ({
      ...view,
      problems,
      problemNodes: problems.map((text) => text.slice(0, 2)),
      ...(listener && { service: listener }),
    })),
    pools: blank.pools.map((view) => {
      const states = view.name === 'web' ? health : (['down', 'down'] as const)
      const up = states.filter((state) => state === 'up').length
      const withHealth = view.members.map((member, at) => ({ ...member, health: states[at]! }))
      return { ...view, up, members: withHealth, ...(pool && { service: pool }) }
    }),
    ...scene.more,
  }
  const failover = { ...document.failover, pair: {} } as NonNullable<typeof document.failover>
  const services = { all: () => servicesOf(document).all, failedShare }
  return assess({
    outdated: scene.outdated,
    overview,
    document: scene.isPair ? { ...document, failover } : scene.isWildcard ? onWildcard : document,
    measured: scene.measured,
    services,
  })
}

/** For example `served; lost node-unreachable:n1`. */
function stateOf(scene: Scene): string {
  return Object.values(overviewOf(scene).state!)
    .map(({ state, reasons }) => [state, ...reasons.map(({ code, object }) => `${code}:${object}`)].join(' '))
    .join('; ')
}

const serving = (requests: number, errors: number): ServiceView =>
  serviceView([requests, errors, 0, requests - errors, 0, 0, errors], undefined)

test('a dead member, or a dead pool that no listener uses, changes neither state', (t) => {
  t.is(stateOf({ health: ['up', 'down'] }), 'served; redundant')
  t.deepEqual(overviewOf({ health: ['up', 'down'] }).listeners[0]!.members, { up: 1, total: 2 })
})

test('after a clean failover traffic is served and redundancy is lost', (t) => {
  t.is(stateOf({ nodes: 'n1! n2 w', holder: 'n2' }), 'served; lost node-unreachable:n1')
})

test('a pool with only slow members is impaired, not down', (t) => {
  const pools = overviewOf({}).pools.map((pool) => ({
    ...pool,
    members: pool.members.map((one) => ({ ...one, slow: true })),
  }))
  t.is(stateOf({ more: { pools } }), 'impaired pool-slow:web; redundant')
})

test('a listener counts the members that are up, but fail requests or are slow', (t) => {
  const faults = [{ slow: true }, { failure: { percent: 100, text: 'b fails all requests' } }]
  const pools = overviewOf({}).pools.map((pool) => ({
    ...pool,
    members: pool.members.map((one, at) => ({ ...one, ...faults[at] })),
  }))
  t.deepEqual(overviewOf({ more: { pools } }).listeners[0]!.members, { up: 2, total: 2, failing: 1, slow: 1 })
})

test('errors name the pool, or the listener when no pool explains them; stray errors do not count', (t) => {
  const half = serving(54, 27)
  t.is(stateOf({ pool: half, listener: half }), 'impaired pool-errors:web; redundant')
  t.is(stateOf({ listener: half }), 'impaired listener-errors:front; redundant')
  t.is(stateOf({ pool: serving(100, 4) }), 'served; redundant')
  t.is(stateOf({ pool: serving(0.4, 0.2) }), 'served; redundant')
})

test('traffic is down when no listener can serve', (t) => {
  t.is(stateOf({ holder: '' }), 'down vip-unheld:main; redundant')
  t.is(stateOf({ health: ['down', 'ejected'] }), 'down pool-down:web; redundant')
  t.is(stateOf({ health: ['down', 'down'], pool: serving(10, 0) }), 'served; redundant', 'requests still succeed')
  t.is(stateOf({ problems: ['n1: in use'] }), 'down listener-down:front; lost node-not-ready:n1')
})

test('a standby that cannot listen costs only redundancy', (t) => {
  t.is(stateOf({ problems: ['n2: in use'] }), 'served; lost node-not-ready:n2')
})

test('a node that is cut off does not claim that traffic is down', (t) => {
  t.is(
    stateOf({ nodes: 'n1 n2! w!', holder: '', more: { leader: '', quorum: false } }),
    'unknown; lost node-unreachable:n2 node-unreachable:w no-quorum:',
  )
})

test('redundancy needs a standby, and a quorum after the next failure', (t) => {
  t.is(stateOf({ nodes: 'n1' }), 'served; none single-node:')
  t.is(stateOf({ nodes: 'n1 n2' }), 'served; none no-witness:')
  t.is(stateOf({ nodes: 'n1 n2', isPair: true }), 'served; redundant')
  t.is(stateOf({ nodes: 'n1 n2 w!' }), 'served; lost node-unreachable:w')
  t.is(stateOf({ nodes: 'n1 n2 n3 n4! w' }), 'served; reduced node-unreachable:n4')
  t.is(stateOf({ nodes: 'n1 n2! w1 w2 w3' }), 'served; lost node-unreachable:n2')
  t.is(stateOf({ more: { dynamicQuorum: { state: 'anchored', anchor: 'n1' } } }), 'served; lost anchor-node:n1')
})

test('a dead pool counts when a route reaches it through a map', (t) => {
  const checked = validateDocument({
    ...document,
    maps: [{ name: 'm', key: '$host', entries: [{ exact: 'a', value: 'unused' }] }],
    listeners: [{ ...document.listeners[0], routes: [{ name: 'r', poolMap: 'm' }] }],
  })
  t.deepEqual(checked.ok && assess({ overview: overviewOf({}), document: checked.document }).overview.state!.traffic, {
    state: 'impaired',
    reasons: [{ code: 'pool-down', object: 'unused' }],
  })
})

const faulty = (n1: readonly Fault[], n2: readonly Fault[] | null): Scene => ({
  measured: { comparison: comparisonOf('n1', { n1, n2 }) },
})

const alarmsOf = (scene: Scene): string[] =>
  candidatesOf(assessmentOf(scene))
    .filter(({ object, condition }) => /^n\d/.test(object) && condition !== 'node-lagging')
    .map(({ severity, condition, object, detail }) => `${severity} ${condition}/${object}: ${detail}`)

test('bug: a holder without its gateway is not shown as "Traffic served, Redundancy intact"', (t) => {
  t.is(stateOf(faulty([], [])), 'served; redundant')
  t.is(stateOf(faulty([lostGateway], [])), 'down holder-fault:n1; reduced node-fault:n1')
  const both = faulty([lostGateway], [lostGateway])
  t.is(stateOf(both), 'down holder-fault:n1; redundant')
  t.is(stateOf({ ...both, listener: serving(5, 0) }), 'impaired holder-fault:n1; redundant', 'local clients')
  t.deepEqual(alarmsOf(both), [
    'critical gateway-down/n1: gateway 192.0.2.1 does not respond on eth0',
    'warning gateway-down/n2: gateway 192.0.2.1 does not respond on eth0',
  ])
})

test('early signs of an outage impair traffic only where clients are served, and raise no alarm', (t) => {
  const sceneOf = (id, signs) => {
    const earlySigns = { silentWorkers: 0, failingPools: [], ...signs }
    const withSigns = (node) => (node.id === id ? { ...node, report: { ...report, earlySigns } } : node)
    return { more: { nodes: ['n1', 'n2', 'w'].map(nodeOf).map(withSigns) } }
  }
  for (const [signs, detail] of [
    [{ silentWorkers: 1 }, 'a proxy worker is not responding'],
    [{ failingPools: ['unused', 'web'] }, 'all members of pool web failed their latest health check'],
  ]) {
    t.is(stateOf(sceneOf('n1', signs)), 'impaired holder-fault:n1; redundant')
    t.is(overviewOf(sceneOf('n1', signs)).state.traffic.reasons[0].detail, detail)
    t.deepEqual(alarmsOf(sceneOf('n1', signs)), [])
    t.is(stateOf(sceneOf('n2', signs)), 'served; redundant')
  }
  t.is(stateOf(sceneOf('n1', { failingPools: ['unused'] })), 'served; redundant')
})

for (const [fault, alarm] of [
  [{ ...lostGateway, kind: 'loss' }, 'warning packet-loss'],
  [{ ...lostGateway, kind: 'tracked' }, 'warning gateway-down'],
  [{ kind: 'network' }, 'warning node-fault'],
  [{ kind: 'listener' }, 'warning node-fault'],
  [{ kind: 'pool', advisory: true }, 'warning node-fault'],
  [{ kind: 'workers' }, 'critical workers-missing'],
] as const) {
  test(`a ${fault.kind} fault impairs traffic on the holder, and ends redundancy on the standby`, (t) => {
    const faults = [{ ...fault, reason: 'the cause' }]
    t.is(stateOf(faulty(faults, [])), 'impaired holder-fault:n1; reduced node-fault:n1')
    t.is(stateOf(faulty(faults, faults)), 'impaired holder-fault:n1; redundant')
    t.is(stateOf(faulty([], faults)), 'served; lost node-fault:n2')
    t.deepEqual(alarmsOf(faulty([], faults)), [`${alarm}/n2: the cause`])
  })
}

test('a fault of the former holder impairs traffic until its connections have drained', (t) => {
  const loss: Fault = { ...lostGateway, kind: 'loss' }
  const stateWith = (vip, faults = [loss]) => {
    const withVip = (node) => (node.id === 'n2' ? { ...node, report: { ...report, vips: [vip] } } : node)
    return stateOf({ ...faulty([], faults), more: { nodes: ['n1', 'n2', 'w'].map(nodeOf).map(withVip) } })
  }
  const released = { name: 'main', state: 'released' }
  const draining = { ...released, drain: { connections: 3, remainingMs: 29_000 } }
  t.is(stateWith(draining), 'impaired holder-fault:n2; lost node-fault:n2')
  t.is(stateWith({ ...released, state: 'held' }), 'impaired holder-fault:n2; lost node-fault:n2', 'an earlier report')
  const unlisted = { ...released, wasJustHeld: true }
  t.is(stateWith(unlisted), 'impaired holder-fault:n2; lost node-fault:n2', 'its connections are not listed yet')
  t.is(stateWith(unlisted, []), 'served; redundant')
  t.is(stateWith(released), 'served; lost node-fault:n2')
  t.is(stateWith(draining, []), 'served; redundant')
})

test('an unused VIP that no node can hold changes neither state, and hides no other fault', (t) => {
  const unplaceable: Fault = { kind: 'vip', reason: 'no interface', scopes: { default: 1 } }
  t.is(stateOf(faulty([unplaceable], [unplaceable])), 'served; redundant')
  t.is(stateOf(faulty([unplaceable], [unplaceable, lostGateway])), 'served; lost node-fault:n2')
})

test('a standby that has not been checked is no redundancy', (t) => {
  t.is(stateOf(faulty([], null)), 'served; lost node-fault:n2')
  t.is(stateOf({ measured: { ...faulty([], []).measured, cutOff: 'eth0' } }), 'served; lost node-fault:n2')
})

test('with a second, healthy standby redundancy is reduced, and only the faulty target gets a warning', (t) => {
  const scene = {
    nodes: 'n1 n2 n3',
    measured: { comparison: comparisonOf('n1', { n1: [], n2: [lostGateway], n3: [] }) },
  }
  t.is(stateOf(scene), 'served; reduced node-fault:n2')
  const count = (to: string, group = ''): number => handOverWarnings(overviewOf(scene).takeovers, to, group).length
  t.deepEqual([count(''), count('n3'), count('n2'), count('n2', 'other')], [0, 0, 1, 0])
})

test('an active-active VIP that only one node could serve has no redundancy', (t) => {
  const vips = blank.vips.map((vip) => ({ ...vip, mode: 'active-active', holder: 'n1', holders: ['n1'] }))
  const pool: Fault = { kind: 'pool', reason: 'unreachable', scopes: { '@main': 1 } }
  t.is(stateOf({ ...faulty([], [pool]), more: { vips } }), 'served; lost node-fault:n2')
})

/** `links`: by peer, its interfaces; one that ends with `!` is silent. */
function linked(id: string, links: Record<string, string>): NodeView {
  const [template] = new TestNode(tmpdir()).heart().consensus.peers
  const peers = Object.entries(links).map(([peer, names]) => ({
    ...template!,
    connected: names !== '',
    peer: { ...template!.peer, id: peer },
    paths: (names.match(/\S+/g) ?? []).map((name) => ({
      name: name.replace('!', ''),
      up: !name.endsWith('!'),
      address: '',
      lastHeardAgoMs: 4000,
      roundTripMs: 1,
    })),
  }))
  return { ...nodeOf(id), report: { ...report, ...silenceOf(peers) } }
}

test('bug: a standby that has lost the network of the witness is no redundancy, and raises an alarm', (t) => {
  const nodes = [
    linked('n1', { n2: 'eth0 eth1!', w: 'eth1' }),
    linked('n2', { n1: 'eth0 eth1!', w: 'eth1!' }),
    nodeOf('w'),
  ]
  const scene = { ...faulty([], []), more: { nodes } }
  t.is(stateOf(scene), 'served; lost node-fault:n2 network-down:n2')
  t.deepEqual(alarmsOf(scene), ['warning network-down/n2: no heartbeats from n1, w on eth1'])
  t.deepEqual(handOverWarnings(overviewOf(scene).takeovers, 'n2', ''), [])
})

test('a dead peer is not reported as a dead network', (t) => {
  const nodes = [linked('n1', { n2: 'eth0! eth1!', w: 'eth1' }), nodeOf('n2!'), nodeOf('w')]
  t.deepEqual(alarmsOf({ more: { nodes } }), ['critical node-gone/n2: '])
})

test('a standby that has not reached the witness since its start is no redundancy', (t) => {
  const scene = { ...faulty([], []), more: { nodes: [nodeOf('n1'), linked('n2', { n1: 'eth0', w: '' }), nodeOf('w')] } }
  t.is(stateOf(scene), 'served; lost node-fault:n2 network-down:n2')
  t.deepEqual(alarmsOf(scene), ['warning network-down/n2: no connection to w on any network'])
})

test('a listener that fails only on the standby would break, whatever the cause', (t) => {
  const kinds = (...problems: string[]): string[] =>
    overviewOf({ ...faulty([], []), problems }).takeovers![0]!.standbys[0]!.wouldBreak.map(({ kind }) => kind)
  t.deepEqual(kinds('n2: permission denied'), ['listener'])
  t.deepEqual(kinds('n1: permission denied', 'n2: permission denied'), [])
})

test('stopped servers of a pool or site in maintenance neither impair traffic nor raise an alarm', (t) => {
  const routes = [{ name: 'shop', hosts: ['Shop.test'], paths: [], pool: 'web', maintenance: { allow: [] } }]
  const { pool: _pool, ...listener } = document.listeners[0]!
  const closed = { ...document, listeners: [{ ...listener, routes }] }
  const built = buildOverview({ ...input, document: closed, reports: new Map(), rates: new Rates() })
  t.like(built, { sitesInMaintenance: ['shop.test'], pools: [{ maintenance: 'routes' }, { maintenance: undefined }] })
  const outage = overviewOf({ health: ['down', 'down'] })
  const planned = assess({
    overview: { ...outage, pools: outage.pools.map((pool) => ({ ...pool, maintenance: 'routes' })) },
    document: closed,
  })
  t.deepEqual([outage.state?.traffic.state, planned.overview.state?.traffic.state], ['down', 'served'])
  t.deepEqual(
    candidatesOf(planned).filter(({ object }) => object.startsWith('web')),
    [],
  )
})

test('bug: a pair is redundant only if each node would serve alone', (t) => {
  const pair = (...obstacles: (string | undefined)[]): Scene => {
    const reportOf = (obstacle) => ({ ...report, ...(obstacle !== undefined && { asSurvivor: { obstacle } }) })
    const nodes = obstacles.map((obstacle, at) => ({ ...nodeOf(`n${at + 1}`), report: reportOf(obstacle) }))
    return { ...faulty([], []), isPair: true, more: { nodes } }
  }
  t.is(stateOf(pair('', '')), 'served; redundant')
  t.is(stateOf(pair('no gateway', '')), 'served; lost pair-blocked:n1', 'the holder')
  t.is(stateOf(pair('one network', 'one network')), 'served; lost pair-blocked:n1 pair-blocked:n2')
  const { state, takeovers } = overviewOf(pair('', 'no gateway'))
  t.deepEqual(state.redundancy.reasons, [{ code: 'pair-blocked', object: 'n2', detail: 'no gateway' }])
  t.deepEqual(takeovers[0].standbys, [{ id: 'n2', wouldBreak: [{ kind: 'quorum', text: 'no gateway' }] }])
  t.deepEqual(handOverWarnings(takeovers, '', ''), [])
  t.regex(
    overviewOf(pair('', undefined)).takeovers[0].standbys[0].notChecked[0].text,
    /serve alone/,
    'n2 has reported no forecast',
  )
})

test('a pair with a joining third member does not fail over', (t) => {
  const nodes = [nodeOf('n1'), nodeOf('n2'), { ...nodeOf('w'), voter: false }]
  t.is(stateOf({ isPair: true, more: { nodes } }), 'served; none no-witness:')
})

test('what was not checked is shown, but is no fault, alarm or warning', (t) => {
  const comparison = comparisonOf('n1', { n1: [], n2: [] })
  const nodes = comparison.nodes.map((node) => ({ ...node, unchecked: [`ports of ${node.id}`] }))
  const scene = { measured: { comparison: { ...comparison, nodes } } }
  const overview = overviewOf(scene)
  t.deepEqual(overview.takeovers[0].standbys, [{ id: 'n2', wouldBreak: [], notChecked: [{ text: 'ports of n2' }] }])
  t.deepEqual(takeoverLines({}, overview), [
    'If n1 failed now: n2 would take over, and nothing would break; not checked: ports of n2',
  ])
  t.is(stateOf(scene), 'served; redundant')
  t.deepEqual(
    [alarmsOf(scene), handOverWarnings(overview.takeovers, '', ''), stopWarnings('n1', overview)],
    [[], [], []],
  )
})

test('bug: traffic is down if the holder can serve no service, and impaired while it can serve some', (t) => {
  const stateWith = (kind, numbers, scene = {}) => {
    const faults = [{ kind, reason: 'the cause', services: serviceSetOf(numbers) }]
    const nodes = ['n1', 'n2'].map((id) => ({ ...nodeOf(id), report: { ...report, revisionInForce: 1 } }))
    return overviewOf({ ...faulty(faults, []), more: { nodes }, ...scene }).state.traffic.state
  }
  t.is(stateWith('listener', [0, 1]), 'down')
  t.is(stateWith('pool', [1]), 'down')
  t.is(stateWith('pool', [1], { listener: serving(10, 10) }), 'down')
  t.is(stateWith('pool', [1], { listener: serving(10, 0) }), 'impaired', 'requests still succeed')
  t.is(stateWith('pool', [2]), 'impaired', 'another service')
  t.is(stateWith('loss', [0, 1]), 'impaired')
})

test('bug: a rolling update does not take the holder out while its successor would break a service', (t) => {
  const obstacle = (id, scene, allowInterruption = false) => {
    const overview = overviewOf(scene)
    const job = { allowInterruption, machines: [{ id, role: 'node', step: 'ready' }] }
    return obstacleTo(id, job, { ...overview, revision: 0 })?.text
  }
  const worse = faulty([], [lostGateway])
  t.is(obstacle('n1', faulty([], [])), undefined)
  t.regex(obstacle('n1', worse), /^n2 may serve worse than n1: gateway/)
  t.is(obstacle('n2', worse), undefined, 'the standby itself')
  t.is(obstacle('n1', worse, true), undefined, 'the operator allows it')
  t.is(obstacle('n1', faulty([], null)), undefined, 'a node without a measurement cannot be checked')
  t.regex(obstacle('n1', { measured: { comparison: comparisonOf('n1', { n1: [] }) } }), /no other node is ready/)
})

const causesOf = (scene: Scene): string[] => {
  const nodes = ['n1', 'n2', 'w']
    .map(nodeOf)
    .map((one) => ({ ...one, report: one.report && { ...report, revisionInForce: 1 } }))
  return overviewOf({ ...scene, more: { nodes } })
    .findings.filter(({ object }) => object !== 'unused')
    .map((one) => [one, ...one.consequences].map(({ code, object }) => `${code}/${object}`).join(' '))
}

test('a dead gateway, a port in use, or a holder without its server LAN is one finding', (t) => {
  t.deepEqual(causesOf(faulty([lostGateway], [lostGateway])), ['gateway-down/n1 gateway-down/n2'])
  t.deepEqual(causesOf({ ...faulty([], [{ kind: 'listener', reason: 'in use' }]), problems: ['n2: in use'] }), [
    'listener-down/front node-fault/n2 node-not-ready/n2 takeover-impaired/n2',
  ])
  const lan = { kind: 'pool', reason: 'unreachable', services: serviceSetOf([1]) }
  t.regex(
    causesOf({ ...faulty([lan], []), health: ['down', 'down'] }).join(),
    /^node-fault\/n1 [^,]*pool-empty\/web[^,]*$/,
  )
})

test('a wildcard listener has the states of one that names the VIP', (t) => {
  t.regex(stateOf({ holder: '', isWildcard: true }), /^down vip-unheld:main/)
  for (const problems of [['n1: port in use'], ['n2: port in use']])
    t.is(stateOf({ problems, isWildcard: true }), stateOf({ problems }))
})

test('clients on a node’s own address are still served while the VIP has no holder', (t) => {
  const direct = { ...nodeOf('n2'), report: { ...report, wildcardClients: [{ listener: 'front', vip: '' }] } }
  const nodes = [nodeOf('n1'), direct, nodeOf('w')]
  t.regex(stateOf({ holder: '', isWildcard: true, more: { nodes } }), /^impaired vip-unheld:main/)
})

test('a cut of all links is one finding, but failed peers keep their own', (t) => {
  const causesWith = (faults) =>
    assessmentOf({
      nodes: 'n1 n2! w!',
      holder: '',
      health: ['down', 'down'],
      measured: {
        comparison: { nodes: [{ id: 'n1', ready: true, measured: true, faults, unchecked: [] }], groups: [] },
      },
      more: { quorum: false, leader: '', revision: report.revisionInForce },
    }).incidents.map(({ cause }) => cause.code)
  t.deepEqual(causesWith([{ kind: 'vip', shared: true, reason: nodeMessages.interfaceDown({ device: 'eth0' }) }]), [
    'no-quorum',
  ])
  t.true(causesWith([]).includes('node-gone'))
})

test('bug: with full disks, the standby can be elected while the reserves take votes', (t) => {
  const sceneOf = (...withReserve: string[]): Scene => {
    const nodes = ['n1', 'n2', 'w'].map((id): NodeView => ({
      ...nodeOf(id),
      storage: { state: 'failing', forMs: 1, canVote: withReserve.includes(id) },
    }))
    return { ...faulty([], []), more: { nodes } }
  }
  const takeover = (scene: Scene): string => takeoverLines({}, overviewOf(scene)).join()
  t.regex(takeover(sceneOf('n1', 'n2', 'w')), /n2 would take over/)
  t.regex(stateOf(sceneOf('n1', 'n2', 'w')), /^served; reduced/)
  t.regex(takeover(sceneOf('n1', 'w')), /cannot be elected/)
  t.regex(takeover(sceneOf('n1', 'n2')), /too few voters/)
  t.regex(stateOf(sceneOf('n1', 'n2')), /^served; lost/)
})

test('bug: a standby that was reverted to before the finished upgrade loses the redundancy, with a warning', (t) => {
  const { redundancy } = overviewOf({ outdated: ['n2'] }).state
  t.regex(stateText({}, redundancy), /^lost .*n2: .*do not revert another machine alone/)
  t.regex(stateOf({ outdated: ['w'] }), /^served; reduced/)
})
