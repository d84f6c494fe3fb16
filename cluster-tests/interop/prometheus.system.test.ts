/** The shipped alert rules and dashboard queries, evaluated by promtool and by a running Prometheus. */
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { TestNode } from '../../node/api/testing/node.ts'
import { conditions } from '../../node/observe/conditions.ts'
import { metricsText } from '../../node/observe/metrics/metrics.ts'
import { scratchDirectory, testWith } from './programs.ts'
import { rulesFile, startPrometheus } from './prometheus.ts'

const test = testWith('prometheus', 'promtool')

/** One target's series, each a constant or values in promtool's notation, 15 s apart. */
type Series = Record<string, number | string>

const alarm = (condition: string, object: string, severity = 'critical', silenced = false): Series => ({
  [`haechi_alarm{condition="${condition}",object="${object}",severity="${severity}",silenced="${silenced}"}`]: 1,
})
const during = (values: string, series: Series): Series => ({ [Object.keys(series)[0]!]: values })
const dueTo = (cause: string, series: Series): Series => ({
  [Object.keys(series)[0]!.replace('}', `,caused_by="${cause}"}`)]: 1,
})
const leader = { up: 1, haechi_alarm_notifier: 1, haechi_consensus_quorum: 1 }
const follower = { ...leader, haechi_alarm_notifier: 0 }
const cutOff = (self: string, peer: string): Series => ({
  ...follower,
  haechi_consensus_quorum: 0,
  ...alarm('no-quorum', self),
  ...alarm('node-gone', peer),
  ...alarm('vip-unheld', 'v'),
})
const both = (...series: Series[]): Series[] => [leader, follower].map((node) => Object.assign({}, node, ...series))
const blocked = { 'haechi_dynamic_quorum{state="blocked"}': 1 }
const down = { 'haechi_member_health{pool="p",member="a",state="down"}': 1 }
const standby = {
  ...down,
  'haechi_member_standby{pool="p",member="a"}': 1,
  'haechi_member_health{pool="p",member="b",state="up"}': 1,
}
const vipFailed = { 'haechi_vip_failed{vip="v"}': 1 }
const gone = (peer: string): string => `ticket MemberOfClusterGone peer="${peer}",role="node"`
const silent = (node: string): string => `ticket NodeSilent instance="${node}"`
const memberDown = 'ticket MemberDown pool="p",member="a"'

/** The series of n1 and n2, and every alert that fires within six minutes. */
const scenarios: Record<string, [Series[], ...string[]]> = {
  'a healthy cluster': [both(standby)],
  'all nodes silent': [[{ up: 0 }, { up: 0 }], 'page AllNodesSilent', silent('n1'), silent('n2')],
  'no targets': [[], 'page AllNodesSilent'],
  'an empty pool': [
    both(down, alarm('pool-empty', 'p'), alarm('pool-errors', 'p', 'warning')),
    'page PoolEmpty pool="p"',
  ],
  'a dead server whose alarm outlasts that of its pool': [
    both(
      during('1+0x10 stale', alarm('server-down', 's')),
      during('1+0x8 stale', dueTo('server-down/s', alarm('pool-empty', 'p'))),
    ),
    'page PoolEmpty pool="p"',
    'ticket WarningAlarm',
  ],
  'a closed port that fails a monitor': [
    both(alarm('listener-down', 'l'), dueTo('listener-down/l', alarm('monitor-failing', 'm'))),
    'page CriticalAlarm',
    'ticket WarningAlarm',
  ],
  'a consequence of a silenced cause': [
    both(alarm('listener-down', 'l', 'critical', true), dueTo('listener-down/l', alarm('monitor-failing', 'm'))),
    'page CriticalAlarm',
  ],
  'a cause with a silenced consequence': [
    both(alarm('node-fault', 'n1'), dueTo('node-fault/n1', alarm('pool-empty', 'p', 'critical', true))),
    'page CriticalAlarm',
  ],
  maintenance: [both(down, alarm('pool-empty', 'p'), { 'haechi_pool_maintenance{pool="p"}': 1 })],
  errors: [both(alarm('pool-errors', 'p', 'warning')), 'page Errors pool="p"'],
  'a member down': [both(alarm('member-down', 'p/a', 'warning')), memberDown],
  'a failing backup': [both(alarm('backup-failing', 'b', 'warning')), 'ticket WarningAlarm'],
  'a certificate': [both(alarm('certificate-expiring', 'c', 'info')), 'ticket CertificateExpires name="c"'],
  'a degraded node': [both(alarm('node-degraded', 'n2', 'warning')), 'ticket Degraded instance="n2",node="n2"'],
  'a failed VIP': [both(vipFailed, alarm('vip-unheld', 'v')), 'page NobodyHoldsVip vip="v"'],
  'a VIP that fails on one node': [[leader, { ...follower, ...vipFailed }], 'page VipFailed vip="v",instance="n2"'],
  silences: [
    both(down, vipFailed, { haechi_pair_alone: 1 }, ...conditions.map((one) => alarm(one, 'v', 'critical', true))),
  ],
  'an unscraped leader': [
    [{ up: 0 }, { ...follower, ...alarm('disk-full', 'n1') }],
    'page CriticalAlarm',
    silent('n1'),
  ],
  'an isolated node': [
    [{ ...leader, ...alarm('node-gone', 'n2') }, cutOff('n2', 'n1')],
    'page CriticalAlarm',
    gone('n2'),
  ],
  'no quorum': [[cutOff('n1', 'n2'), cutOff('n2', 'n1')], 'page NoQuorum', gone('n1'), gone('n2')],
  'a quorum that is lost with the leader': [
    [{ up: '1 0+0x23', haechi_alarm_notifier: '1 stale', haechi_consensus_quorum: '1 stale' }, cutOff('n2', 'n1')],
    'page NoQuorum',
    gone('n1'),
    silent('n1'),
  ],
  'a lost anchor': [
    [
      { ...cutOff('n1', 'n3'), ...blocked },
      { ...cutOff('n2', 'n3'), ...blocked },
    ],
    'page AnchorLost instance="n1",state="blocked"',
    gone('n3'),
  ],
  'an isolated anchor': [
    [
      { ...leader, 'haechi_dynamic_quorum{state="alone"}': 1 },
      { ...cutOff('n2', 'n1'), ...blocked },
    ],
    'page AnchorAlone instance="n1",state="alone"',
  ],
  'a survivor whose peer returns': [
    [
      {
        ...leader,
        haechi_pair_alone: '1+0x4 0+0x20',
        ...during('_ 1+0x6 stale', alarm('no-quorum', 'n1')),
        ...during('1+0x9 stale', alarm('node-gone', 'n2')),
      },
    ],
    'page StandsAlone instance="n1"',
    gone('n2'),
  ],
  'a standalone proxy with an empty pool': [[{ up: 1, ...down }], 'page PoolEmpty pool="p"', memberDown],
  'a standalone proxy with a standby': [[{ up: 1, ...standby }]],
  'a standalone proxy with errors and an old certificate': [
    [
      {
        up: 1,
        'haechi_pool_responses_total{pool="p",class="5xx"}': '0+9x24',
        'haechi_certificate_expiry_seconds{name="c"}': 9,
      },
    ],
    'page Errors pool="p"',
    'ticket CertificateExpires name="c"',
  ],
  'an older release without a quorum': [
    [{ up: 1, haechi_consensus_quorum: 0, 'haechi_vip_held{vip="v"}': 0 }],
    'page NoQuorum',
  ],
}

function inputOf(node: Series, index: number): object[] {
  const id = `n${index + 1}`
  const identity = node.up === 1 ? { [`haechi_build_info{node="${id}"}`]: 1, haechi_start_time_seconds: index } : {}
  return Object.entries({ ...node, ...identity }).map(([series, values]) => {
    const [name, labels = ''] = series.split(/[{}]/)
    return {
      series: `${name}{job="haechi",instance="${id}",${labels}}`,
      values: typeof values === 'number' ? `${values}+0x24` : values,
    }
  })
}

/** A promtool test: `expr` returns these samples. */
const expectation = (name: string, nodes: Series[], expr: string, samples: object[], time = '6m'): object => ({
  name,
  interval: '15s',
  input_series: nodes.flatMap(inputOf),
  promql_expr_test: [{ expr, eval_time: time, exp_samples: samples }],
})

function promtool(t: ExecutionContext, tests: object[]): void {
  const file = join(scratchDirectory(t), 'tests.json')
  writeFileSync(file, JSON.stringify({ rule_files: [rulesFile], evaluation_interval: '15s', tests }))
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' })
  t.is(status, 0, stdout + stderr)
}

test('each incident fires its alerts once, with their released labels', async (t) => {
  t.timeout(120_000)
  const fired = 'count without (job, alertstate, condition, object) (max_over_time(ALERTS{alertstate="firing"}[6m]))'
  const sampleOf = (alert: string): object => {
    const [severity, name, labels = ''] = alert.split(' ')
    return { labels: `{severity="${severity}",alertname="Haechi${name}",${labels}}`, value: 1 }
  }
  promtool(
    t,
    Object.entries(scenarios).map(([name, [nodes, ...alerts]]) =>
      expectation(name, nodes, fired, alerts.map(sampleOf)),
    ),
  )
})

test('a critical alarm of any condition pages once', async (t) => {
  t.timeout(120_000)
  const pages = 'count(ALERTS{alertstate="firing",severity="page"})'
  promtool(
    t,
    [...conditions, 'added-later'].map((name) =>
      expectation(name, both(alarm(name, 'x')), pages, [{ labels: '{}', value: 1 }], '15s'),
    ),
  )
})

test('earlier errors do not become an alarm when all nodes fall silent', async (t) => {
  const node = {
    up: '1 1 1 0 0',
    haechi_alarm_notifier: '1 1 1 stale',
    'haechi_pool_responses_total{pool="p",class="5xx"}': '0 9 18 stale',
  }
  promtool(t, [expectation('silent', [node], 'haechi:alarm', [], '1m')])
})

test('no figure of the dashboard is 0 while all nodes are silent, and a standby is not down', async (t) => {
  t.timeout(120_000)
  const { panels } = JSON.parse(
    readFileSync(join(rulesFile, '../grafana-dashboard.json'), 'utf8').replaceAll('$job', 'haechi'),
  )
  const figures = panels.filter(({ type }) => type === 'stat')
  promtool(t, [
    ...figures.map(({ title, targets }) => expectation(title, [{ up: 0 }], `(${targets[0].expr}) == 0`, [], '15s')),
    expectation(
      'standby',
      both(standby),
      `${figures.find(({ title }) => title === 'Members down').targets[0].expr} > 0`,
      [],
      '15s',
    ),
  ])
})

test('Prometheus pages for an exported alarm, and when the node stops', async (t) => {
  t.timeout(120_000)
  const node = new TestNode(scratchDirectory(t))
  const present = [{ condition: 'monitor-failing', object: 'login', severity: 'critical', silenced: false }]
  const page = metricsText({
    report: node.report(),
    heart: node.heart(),
    alarms: { present, node: 'n1', teller: 'n1' },
  })
  const server = createServer((_request, response) => response.setHeader('connection', 'close').end(page))
  t.teardown(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const prometheus = await startPrometheus(t, [`127.0.0.1:${server.address().port}`], 'token')
  const pages = async () => (await prometheus.firing()).filter(({ severity }) => severity === 'page')
  await prometheus.until('the alarm pages', async () => (await pages()).some(({ object }) => object === 'login'))
  server.close()
  await prometheus.until('the outage pages', async () => (await pages()).some(({ object }) => object === undefined))
  t.deepEqual(await pages(), [{ alertname: 'HaechiAllNodesSilent', job: 'haechi', severity: 'page' }])
})
