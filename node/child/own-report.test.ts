/** Message codes on their way from a node's parts through its gossiped report to the overview and the alarms. */
import test from 'ava'
import { wafMessages } from '../features/waf/messages/en.ts'
import { nodeMessages } from '../../messages/en/node.ts'
import { coded } from '../../messages/message.ts'
import { candidatesOf } from '../operations/alarms/candidates.ts'
import { assessed } from '../operations/alarms/testing/overview.ts'
import { ReportReader, ReportWriter } from '../observe/gossip/gossip.ts'
import { buildOverview, Rates } from '../observe/overview/overview.ts'
import { ClusterState } from '../state/machine/state.ts'
import { ReportedStates } from '../../vip/reported-states.ts'
import { buildReport } from './own-report.ts'
import { maxCodedProbes, ProbeResults } from './probe-results.ts'

const state = ClusterState.empty()
const none = () => []
const probe = { code: 'test.probe', params: {}, text: 'probed' }

/** The report as another node receives it. `health`: of each member. */
function received({ vips = [], listeners = [], health = [], problems = [], troubles = [] }) {
  const members = health.map((one, at) => ({ pool: 'web', member: `m${at}`, active: 0, health: one }))
  const noProblems = { problems: none }
  const proxy = {
    ...noProblems,
    absence: () => undefined,
    silentWorkers: () => 0,
    circuits: none,
    concurrencyLimits: none,
  }
  const report = buildReport({
    identity: { id: 'n1' },
    heart: { vips, consensus: { role: 'follower', peers: [] } },
    replica: { state, caughtUp: true, outdatedReason: '' },
    plane: {
      proxy: { ...proxy, listeners: () => listeners, members: () => members, poolTraffic: none, listenerTraffic: none },
      forwarding: { ...noProblems, listeners: none, active: () => 0 },
      direct: { ...noProblems, listeners: none, activeFlows: () => new Map() },
      health: {
        slowPools: () => new Set(),
        takeStandbyChanges: () => new Set(),
        failingPools: none,
        statusOf: (_pool, name) => ({ ...members[name.slice(1)], ...coded('lastProbe', probe) }),
      },
      activeActive: { report: () => ({ vips: [], problems: [] }) },
      certificates: { problems: [] },
      services: { call: (hook) => [{ problems, troubles }[hook] ?? []] },
    },
    readiness: { proxyFailure: '', unreachable: new Map(), troubles: [] },
    reconciler: { failure: '', appliedRevision: 1 },
    monitoring: {
      alarms: { troubles: [] },
      disk: { troubles: none },
      probeResults: new ProbeResults(),
      services: { take: none },
    },
    api: { failure: '' },
    people: { list: [] },
    updates: {},
  })
  return new ReportReader().read('n1', new ReportWriter().write(report))
}

test("a VIP's error keeps its code in the report, the overview and the alarm", (t) => {
  const error = nodeMessages.addressTaken({ mac: '02:00:00:00:00:09' })
  const report = received({ vips: [{ name: 'front', state: 'failed', ...coded('error', error) }] })
  t.is(report.degraded, `VIP front: ${error.text}`)
  t.like(report.degradedCoded, { code: 'common.about', params: { subject: 'VIP front', message: error } })
  t.deepEqual(report.troubles, [], 'the conflict has an alarm of its own')
  const document = { ...state.document, vips: [{ name: 'front', address: '192.0.2.100', mode: 'active-passive' }] }
  const overview = buildOverview({ self: 'n2', document, reports: new Map([['n1', report]]), rates: new Rates() })
  t.like(
    candidatesOf(assessed(overview)).find(({ object }) => object === 'front'),
    {
      condition: 'foreign-claim',
      detail: `n1: ${error.text}`,
      detailCoded: { params: { subject: 'n1', message: { code: 'node.addressTaken', params: error.params } } },
    },
  )
})

test('bug: the report marks a VIP that was just held, because its drain is listed later', (t) => {
  const states = new ReportedStates(() => undefined)
  const marked = (state, agoMs = 0, connections = 1) => {
    states.update([{ spec: { name: 'front' }, state, error: '', obstructed: false }])
    const vip = states.of('front')
    const vips = [{ ...vip, name: 'front', sinceEpochMs: vip.sinceEpochMs - agoMs }]
    return received({ vips, listeners: [{ name: 'web', error: '', connections }] }).vips[0].wasJustHeld
  }
  t.falsy(marked('released'), 'a new VIP on a standby')
  t.falsy(marked('acquiring'))
  t.falsy(marked('held'))
  t.true(marked('released'))
  t.falsy(marked('released', 0, 0), 'no client can notice a fault')
  t.falsy(marked('released', 5000))
  t.falsy(marked('released', -5000), 'the clock was set back')
})

test('a WAF that cannot run is in the status and raises an alarm that names the package', (t) => {
  const report = received({ problems: [wafMessages.libraryMissing({ cause: 'not found' })] })
  t.regex(report.degraded, /install the package libmodsecurity3/)
  t.like(report.troubles, [{ condition: 'node-degraded', object: 'n1', detail: report.degraded }])
})

test('shedding near the memory limit raises its own alarm only', (t) => {
  const troubles = [{ condition: 'memory-low', object: 'n1', severity: 'critical', ...coded('detail', probe) }]
  const report = received({ problems: [probe], troubles })
  t.deepEqual(
    report.troubles.map(({ condition, severity }) => [condition, severity]),
    [['memory-low', 'critical']],
  )
})

test('a long list of problems is reported in full, without codes', (t) => {
  const report = received({ listeners: Array.from({ length: 500 }, (_, at) => ({ name: `l${at}`, error: 'EMFILE' })) })
  t.is(report.degraded.split('; ').length, 500)
  t.deepEqual([report.degradedCoded, report.troubles[0].detailCoded], [undefined, undefined])
})

test('of many members, only a limited number of those that are not up have a coded probe result', (t) => {
  const withCode = (health) => received({ health }).members.filter(({ lastProbeCoded }) => lastProbeCoded).length
  t.is(withCode(['up', 'down']), 2)
  t.is(withCode([...Array(1000).fill('up'), 'down']), 1)
  t.is(withCode(Array(1000).fill('down')), maxCodedProbes)
})
