/** docs/monitoring: every metric and label that the dashboard and the alerts ask for is on a node's page. */
import test from 'ava'
import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parse } from 'yaml'
import { TestNode } from '../../api/testing/node.ts'
import { conditions } from '../conditions.ts'
import { metricsText } from './metrics.ts'
import { allocateTraffic, Traffic } from '../traffic/traffic.ts'

const directory = join(import.meta.dirname, '../../../docs/monitoring')

/** The page of a node that has some of everything. */
function page(): string {
  const node = new TestNode(tmpdir())
  const heart = node.heart()
  const sizes = { codes: ['member-timeout'], listeners: 1, routes: 1, pools: 1, members: 1 }
  const traffic = new Traffic(allocateTraffic(1, sizes), sizes, 0)
  for (const kind of ['listeners', 'routes', 'pools', 'members'] as const)
    traffic.add(traffic.row(kind, 0), 504, 0, 1, 1, 1, 1, 1, 1)
  const counted = (kind: 'listeners' | 'routes' | 'pools' | 'members') => traffic.read(kind, 0)
  return metricsText({
    state: { traffic: { state: 'served', reasons: [] }, redundancy: { state: 'redundant', reasons: [] } },
    report: {
      ...node.report(),
      listeners: [
        {
          name: 'front',
          connections: 1,
          connectionsTotal: 1,
          requestsTotal: 1,
          responsesTotal: [0, 1, 0, 0, 0],
          bytesInTotal: 1,
          bytesOutTotal: 1,
          errorsTotal: { 'member-timeout': 1 },
          error: '',
          routing: { retriesTotal: 1, retriesRefusedTotal: 1, copiesTotal: 1, copiesSkippedTotal: 1 },
        },
      ],
      members: [
        {
          pool: 'web',
          member: 'a',
          active: 1,
          requestsTotal: 1,
          connectFailuresTotal: 1,
          errorsTotal: 1,
          health: 'up',
          slow: true,
          standby: true,
          healthSinceEpochMs: 1,
          ejectionsTotal: 1,
          weightFactor: 1,
          lastProbe: '',
        },
      ],
      circuits: [{ pool: 'web', state: 'closed' }],
      bgp: {
        state: 'running',
        error: '',
        draining: false,
        takesStrayAt: [],
        announced: [],
        routers: [{ name: 'r1', address: '', state: 'established', bfd: 'up', routes: 1, error: '' }],
      },
    },
    heart: {
      ...heart,
      vips: [
        {
          name: 'public',
          address: '192.0.2.100',
          state: 'held',
          sinceEpochMs: 1,
          fenceRemainingMs: 100,
          announcements: 1,
          error: '',
          obstructed: false,
        },
      ],
      consensus: {
        ...heart.consensus,
        peers: heart.consensus.peers.map((peer) => ({
          ...peer,
          paths: [{ name: 'main', address: '', up: true, lastHeardAgoMs: 1, roundTripMs: 1 }],
        })),
      },
    },
    alarms: {
      node: 'n1',
      teller: 'n1',
      present: [
        { condition: 'pool-empty', object: 'web', severity: 'critical', silenced: true, causedBy: 'server-down/a' },
      ],
    },
    revision: 1,
    sessions: 1,
    poolsInMaintenance: ['web'],
    sessionTable: {
      pools: [{ pool: 'web', entries: 1 }],
      evictedTotal: 0,
      fullTotal: 0,
      busyTotal: 0,
      notReplicatedTotal: 0,
    },
    certificates: [{ name: 'www', kind: 'key-pair', notAfterEpochMs: 1 }],
    traffic: {
      listeners: [{ listener: 'front', counters: counted('listeners') }],
      routes: [{ listener: 'front', route: 'api', counters: counted('routes') }],
      pools: [{ pool: 'web', waiting: 0, counters: counted('pools') }],
      members: [{ pool: 'web', member: 'a', counters: counted('members') }],
      logLinesDroppedTotal: 0,
    },
  })
}

/** Labels and their values by metric. Prometheus adds `job` and `instance`. */
const metrics = new Map<string, Map<string, Set<string>>>()
for (const line of page().split('\n')) {
  const [, name, labels = ''] = /^(haechi_\w+)(?:\{(.*)\})? /.exec(line) ?? []
  if (name === undefined) continue
  const known =
    metrics.get(name) ??
    new Map([
      ['job', new Set<string>()],
      ['instance', new Set<string>()],
    ])
  metrics.set(name, known)
  for (const [, label, value] of labels.matchAll(/(\w+)="([^"]*)"/g))
    known.set(label!, (known.get(label!) ?? new Set()).add(value!))
}

/** The metrics and labels that an expression uses but the page lacks. */
function missing(expression: string): string[] {
  const names = [...expression.matchAll(/haechi_\w+/g)].map(([name]) => name)
  const faults = names.filter((name) => !metrics.has(name)).map((name) => `no metric ${name}`)
  for (const [, name, matchers] of expression.matchAll(/(haechi_\w+)\{([^}]*)\}/g)) {
    for (const [, label, operator, value] of matchers!.matchAll(/(\w+)(=~|=)"([^"]*)"/g)) {
      const values = metrics.get(name!)?.get(label!)
      if (values === undefined) faults.push(`${name} has no label ${label}`)
      // States and classes are fixed; what begins with $ is chosen in the dashboard.
      else if (['state', 'class', 'result', 'process', 'silenced'].includes(label!)) {
        for (const wanted of operator === '=' ? [value!] : value!.split('|'))
          if (!values.has(wanted)) faults.push(`${name} is never ${label} ${wanted}`)
      }
    }
  }
  for (const [, labels] of expression.matchAll(/\bby \(([^)]*)\)/g)) {
    for (const label of labels!.split(', '))
      if (!names.some((name) => metrics.get(name)?.has(label))) faults.push(`nothing in it has the label ${label}`)
  }
  return faults.map((fault) => `${fault}: ${expression}`)
}

interface Target {
  readonly expr: string
  readonly legendFormat: string
}
interface Dashboard {
  readonly panels: readonly { readonly id: number; readonly targets?: readonly Target[] }[]
  readonly annotations: { readonly list: readonly { readonly expr: string }[] }
  readonly templating: { readonly list: readonly { readonly name: string; readonly definition?: string }[] }
}

test('the dashboard uses only metrics and labels that exist', (t) => {
  const { panels, annotations, templating } = JSON.parse(
    readFileSync(join(directory, 'grafana-dashboard.json'), 'utf8'),
  ) as Dashboard
  const targets = panels.flatMap(({ targets = [] }) => targets)
  t.true(targets.length > 20)
  t.is(new Set(panels.map(({ id }) => id)).size, panels.length)
  const expressions = [
    ...targets.map(({ expr }) => expr),
    ...annotations.list.map(({ expr }) => expr),
    ...templating.list.flatMap(({ definition = [] }) => definition),
  ]
  t.deepEqual(expressions.flatMap(missing), [])
  const variables = new Set([...templating.list.map(({ name }) => name), '__rate_interval'])
  t.deepEqual(
    expressions
      .flatMap((text) => [...text.matchAll(/\$(\w+)/g)].map(([, name]) => name!))
      .filter((name) => !variables.has(name)),
    [],
  )
  for (const { expr, legendFormat } of targets) {
    const names = [...expr.matchAll(/haechi_\w+/g)].map(([name]) => name)
    for (const [, label] of legendFormat.matchAll(/\{\{(\w+)\}\}/g))
      t.true(
        names.some((name) => metrics.get(name)?.has(label!)),
        `${legendFormat}: ${expr}`,
      )
  }
})

test('the alert rules use only metrics and labels that exist', (t) => {
  const { groups } = parse(readFileSync(join(directory, 'prometheus-rules.yaml'), 'utf8')) as {
    groups: { rules: { alert?: string; expr: string }[] }[]
  }
  const rules = groups.flatMap(({ rules }) => rules)
  t.true(rules.length > 10)
  t.deepEqual(
    rules.flatMap(({ expr }) => missing(expr.replaceAll('haechi:alarm', 'haechi_alarm'))),
    [],
  )
  const alerts = rules.flatMap(({ alert }) => alert ?? [])
  t.is(new Set(alerts).size, alerts.length)
  for (const { expr } of rules)
    for (const [, names] of expr.matchAll(/condition[=!]~?"([^"]*)"/g))
      for (const name of names!.split('|')) t.true(conditions.includes(name), name)
})

test('no dashboard panel is green without data', (t) => {
  const text = readFileSync(join(directory, 'grafana-dashboard.json'), 'utf8')
  t.false(text.includes('vector('))
  // Grafana gives "No data" the color of the lowest threshold, which is green by default.
  for (const { type, title, fieldConfig } of JSON.parse(text).panels)
    if (type === 'stat') t.is(fieldConfig.defaults.thresholds.steps[0].color, 'red', title)
})

test('the check detects a missing metric or label', (t) => {
  t.is(missing('haechi_vip_holds == 0').length, 1)
  t.is(missing('sum by (pool) (haechi_member_health{state="dead"})').length, 1)
  t.is(missing('sum by (route) (haechi_vip_held{node="a"})').length, 2)
})
