/** Each situation gives one finding for each cause, which lists what it affects. */
import test from 'ava'
import { healthMessages } from '../../../messages/en/health.ts'
import { coded } from '../../../messages/message.ts'
import { validateDocument } from '../../config/validate.ts'
import { candidatesOf } from '../../operations/alarms/candidates.ts'
import { assessed, memberOf, nodeOf, overviewOf, poolOf, reportOf } from '../../operations/alarms/testing/overview.ts'
import { featureFindings } from '../../features/finding-kinds.ts'
import { findingsMessages, messageNameOf } from '../../../messages/en/findings.ts'
import { catalogue, findingCodes } from '../conditions.ts'
import { describe, remedyOf } from './texts.ts'
import { findingsView } from './views.ts'

const names = Array.from({ length: 12 }, (_, at) => `p${at}`)
const routes = names.map((name) => ({ name, hosts: [`${name}.test`], pool: name }))
const { document } = validateDocument({
  haechi: 1,
  pools: [
    ...names.map((name) => ({ name })),
    { name: 'db', healthCheck: { type: 'redis', role: 'primary' } },
    { name: 'reports', alarms: { latencyMs: 9000 } },
  ],
  listeners: [{ name: 'front', address: '127.0.0.1', port: 80, routes }],
})

const up = (host, more = {}) => ({ ...memberOf(`m${host}`), address: `10.0.${host}`, ...more })
const down = (host, more = {}) =>
  up(host, { health: 'down', ...coded('lastProbe', healthMessages.connectionRefused()), ...more })
const silent = (host) => down(host, coded('lastProbe', healthMessages.hostUnreachable()))
const standby = (host) => down(host, { standby: true })
const orphan = (host) => down(host, coded('lastProbe', healthMessages.replicationStopped()))
const replaced = (host) => down(host, coded('lastProbe', healthMessages.replacedPrimary({ pool: 'db', member: 'a' })))
const twoPrimaries = { troubles: [{ condition: 'several-primaries', object: 'db', severity: 'warning', detail: '' }] }
const witness = (more) => ({ nodes: overviewOf().nodes.with(2, nodeOf('w', { role: 'witness', ...more })) })
const pools = (...lists) => ({ pools: lists.map((members, at) => poolOf(names[at], ...members)) })
const database = (...members) => ({ pools: [poolOf('db', ...members)] })
const timed = (...times) => times.map((latencyMs, at) => up(`1.${at}`, { latencyMs }))
const reports = (...list) => ({
  nodes: list.map((more, at) => nodeOf(`n${at + 1}`, { report: reportOf(`n${at + 1}`, more) })),
})
const listener = (more) => ({ listeners: [{ name: 'front', problems: [], ...more }] })
const failure = { percent: 100, text: 'fails' }
const monitor = { condition: 'monitor-failing', object: 'home', severity: 'critical', detail: '', sites: ['p0.test'] }

/** `+2`: the number of consequences. */
const cases = {
  'replicas, maintenance and an unused pool': [
    {
      pools: [
        poolOf('db', up('1.1'), standby('1.2')),
        { ...poolOf('p0', down('1.3')), maintenance: 'pool' },
        poolOf('reports'),
      ],
    },
    '',
  ],
  'a dead server in three pools': [
    pools([down('1.1'), up('1.2')], [down('1.1'), up('1.2')], [down('1.1')]),
    'critical server-down 10.0.1.1:80 +3',
  ],
  'a dead machine with two ports': [
    pools([down('1.1')], [down('1.1', { port: 81 })]),
    'critical server-down 10.0.1.1 +2',
  ],
  'two failed sites of a running server': [
    pools([down('1.1')], [down('1.1')], [up('1.1')]),
    'critical pool-empty p0, critical pool-empty p1',
  ],
  'a lost server LAN': [
    pools([silent('1.1'), silent('1.2')], [silent('1.1'), up('2.1')]),
    'critical server-network-down 10.0.1.0/24 +3',
  ],
  'a lost IPv6 LAN': [
    pools([1, 2].map((at) => ({ ...silent(at), address: `2001:db8::${at}` }))),
    'critical server-network-down 2001:db8::/64 +1',
  ],
  'silent servers beside a running one': [pools([silent('1.1'), silent('1.2')], [up('1.3')]), 'critical pool-empty p0'],
  'servers that refuse connections': [pools([down('1.1'), down('1.2')]), 'critical pool-empty p0'],
  'a dead node': [
    {
      nodes: overviewOf().nodes.with(1, nodeOf('n2', { reachable: false, report: null })),
      dynamicQuorum: { state: 'anchored', anchor: 'n1' },
    },
    'critical node-gone n2 +1',
  ],
  'one of two standbys dead': [database(up('1.1'), standby('1.2'), down('1.3')), 'warning member-down db/m1.3'],
  'the last standby dead': [database(up('1.1'), down('1.2')), 'warning standby-lost db +1'],
  'a dead primary whose replicas stop replicating': [
    pools([orphan('1.2'), down('1.1')], [orphan('1.2'), down('1.1')]),
    'critical server-down 10.0.1.1:80 +2',
  ],
  'a witness, which applies no revision': [witness({ report: reportOf('w', { revisionInForce: 0 }) }), ''],
  'an unheld VIP beside a lost witness': [
    { ...witness({ reachable: false, report: null }), vips: [{ name: 'v', holder: '', error: '' }] },
    'critical vip-unheld v, warning witness-gone w',
  ],
  'a replaced primary that has returned': [
    {
      ...database(replaced('1.1'), up('1.2')),
      nodes: [...reports(twoPrimaries, twoPrimaries).nodes, overviewOf().nodes[2]],
    },
    'warning several-primaries db +2',
  ],
  'two connection poolers in front of one primary': [database(up('1.1'), up('1.2')), ''],
  'a primary and its standby': [database(up('1.1'), standby('1.2')), ''],
  'only standbys': [database(standby('1.1'), standby('1.2')), 'critical pool-empty db'],
  'a member much slower than its peer': [pools(timed(20, 400), timed(20, 400)), 'warning member-slow p0/m1.1 +1'],
  'a single member that takes seconds': [pools(timed(4000)), 'info member-slow p0/m1.0'],
  'long polling on all members': [pools(timed(1500, 2500)), 'info member-slow p0/m1.1'],
  'members that all take seconds': [pools(timed(4000, 3000)), 'info pool-latency p0'],
  'ordinary differences in latency': [pools(timed(1, 100), timed(300, 900)), ''],
  'latency below the threshold of its pool': [{ pools: [poolOf('reports', ...timed(10, 4000))] }, ''],
  'a member that fails requests': [
    {
      pools: [
        { ...poolOf('p0', up('1.1', { failure }), up('1.2')), service: { errorRatio: 0.5, serverErrorsPerSecond: 9 } },
      ],
    },
    'warning member-failing p0/m1.1 +1',
  ],
  'an ejected member': [pools([up('1.1', { health: 'ejected' }), up('1.2')]), 'warning member-ejected p0/m1.1'],
  'a replica whose state differs': [
    reports({ stateHash: 'a' }, { stateHash: 'b' }, { stateHash: 'a' }),
    'critical state-differs n2',
  ],
  'replicas at different log entries': [reports({ stateHash: 'a' }, { stateHash: 'b', appliedIndex: 9 }, {}), ''],
  'hosts that lack something, and one that chose the transport net': [
    reports(
      { transport: { name: 'net', fallbackReason: 'disabled' }, hostLimits: { fence: 'old', software: '' } },
      { hostLimits: { fence: '', software: 'no bird' } },
      { transport: { name: 'net' } },
    ),
    'info fence-limited n1, info io-uring-unavailable n1, info software-missing n2',
  ],
  'a stalled control process': [reports({ heartLoopGapMs: 150 }, {}, {}), 'warning control-stalled n1'],
  'a machine that was paused': [reports({ heartLoopGapMs: 1500, heartWasPaused: true }, {}, {}), ''],
  'a monitor of a site without servers': [
    { ...reports({ troubles: [monitor] }, {}, {}), ...pools([down('1.1')]) },
    'critical pool-empty p0 +1',
  ],
  'a syslog collector that two nodes cannot reach': [
    reports(
      ...['n1/siem', 'n2/siem', 'n3/other'].map((object) => ({
        troubles: [{ condition: 'syslog-failing', object, severity: 'warning', detail: '' }],
      })),
    ),
    'warning syslog-failing n1/siem +1, warning syslog-failing n3/other',
  ],
  'a missing return path': [
    listener({ problems: ['x'], problemNodes: ['n1'], lacksReturnPath: true }),
    'critical forwarding-failing front +1',
  ],
  'an excluded member': [
    listener({ direct: { members: [{ member: 'm', problems: ['x'] }] } }),
    'warning member-excluded front',
  ],
  'HTTP/3 without its library': [listener({ http3: { problems: ['x'] } }), 'warning http3-failing front'],
}
for (const [situation, [more, expected]] of Object.entries(cases)) {
  test(`${situation}: ${expected || 'no finding'}`, (t) => {
    const lines = assessed(more, { document }).overview.findings.map(
      ({ severity, code, object, consequenceCount: count }) =>
        `${severity} ${code} ${object}${count ? ` +${count}` : ''}`,
    )
    t.is(lines.join(', '), expected)
  })
}

test('the lists of affected objects are bounded, and filters see beyond the bound', (t) => {
  const certificates = { hosts: new Map([['web', ['*.shop.test']]]), missingIssuers: new Map([['web', 'CN=CA']]) }
  const assessment = assessed(pools(...names.map(() => [down('1.1')])), { document, certificates })
  const { affects } = assessment.overview.findings[0]
  t.deepEqual(
    [affects.sites.length, affects.listeners, affects.truncated],
    [10, ['front'], ['sites', 'pools', 'members']],
  )
  const codes = (query) => String(findingsView(assessment, query).findings.map(({ code }) => code))
  for (const query of [{ site: 'P11.test' }, { server: '10.0.1.1' }, { server: '10.0.1.1:80' }])
    t.is(codes(query), 'server-down')
  for (const query of [{ site: 'www.shop.test' }, { certificate: 'web' }]) t.is(codes(query), 'chain-incomplete')
  for (const query of [{ site: 'other.test' }, { server: '10.0.1.1:8' }, { certificate: 'p0' }]) t.is(codes(query), '')
})

test('a pool whose view has not changed is not checked again', (t) => {
  const same = poolOf('p0', down('1.1'))
  const causeBeside = (other) => assessed({ pools: [same, other] }, { document }).incidents[0].cause
  t.is(causeBeside(poolOf('p1', up('1.2'))), causeBeside(poolOf('p1', up('1.3'))))
})

test('messages are named after their code, by which the console finds them', (t) => {
  for (const code of Object.keys(catalogue)) {
    const name = code.replaceAll(/-(.)/g, (_, letter) => letter.toUpperCase())
    t.deepEqual([describe(code, '').code, remedyOf(code).code], [`findings.${name}`, `remedies.${name}`])
  }
})

test("a feature's finding precedes the code that it names, and replaces none of the core", (t) => {
  for (const [code, { before }] of Object.entries(featureFindings)) {
    t.is(
      findingCodes.slice(findingCodes.indexOf(code)).find((one) => !(one in featureFindings)),
      before,
    )
    t.false(messageNameOf(code) in findingsMessages, code)
  }
})

const alarmsOf = (assessment, level) => candidatesOf(assessment, level).map(({ condition }) => condition)

test('long polling and a certificate from a private root raise no alarm, but a missing intermediate does', (t) => {
  const certificates = { hosts: new Map(), missingIssuers: new Map([['web', 'CN=CA']]), intermediates: new Set() }
  const polling = pools([up('1.1', { latencyMs: 30_000, active: 50 })])
  t.deepEqual(alarmsOf(assessed(polling, { document, certificates })), [])
  certificates.intermediates.add('CN=CA')
  t.deepEqual(alarmsOf(assessed(polling, { document, certificates })), ['chain-incomplete'])
})

test('clients that no CRL covers give one finding for all nodes, and an alarm', (t) => {
  const troubles = [{ condition: 'crl-missing', object: 'front', severity: 'critical', detail: '' }]
  const assessment = assessed(reports({ troubles }, { troubles }, {}), { document })
  t.deepEqual(alarmsOf(assessment, 10), ['crl-missing'])
  t.deepEqual(assessment.incidents[0].cause.listeners, ['front'])
})

test('a dead server raises its alarm before those of its pools and members', (t) => {
  const assessment = assessed(pools([down('1.1')], [down('1.1'), up('1.2')]), { document })
  t.deepEqual(alarmsOf(assessment, 10), ['server-down', 'pool-empty', 'member-down'])
})

test('a pool has the severity of its worst finding, and stays the same object while it is unchanged', (t) => {
  const more = pools([down('1.1')], [down('1.1'), up('1.2')], [up('1.2')])
  const rows = () => assessed(more, { document }).overview.pools
  t.deepEqual(
    rows().map(({ severity }) => severity),
    ['critical', 'warning', undefined],
  )
  t.is(rows()[0], rows()[0])
})

test("a listener's member counts follow pools that change, move and disappear", (t) => {
  const membersOf = (...pools) => assessed({ pools, ...listener({}) }, { document }).overview.listeners[0].members
  const [a, b] = [poolOf('p0', up('1.1'), standby('1.2')), poolOf('p1', up('1.3', { failure }))]
  t.deepEqual(membersOf(a, b), { up: 2, total: 3, standby: 1, failing: 1 })
  t.deepEqual(membersOf(a, poolOf('p1', down('1.3'))), { up: 1, total: 3, standby: 1 })
  t.deepEqual(membersOf(b), { up: 1, total: 1, failing: 1 })
})
