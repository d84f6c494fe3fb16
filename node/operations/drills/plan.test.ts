/** The preconditions of a drill, and the roles of its nodes. */
import test from 'ava'
import type { ClusterOverview, DrillKind, NodeReport, NodeView } from '../../api/contract/types.ts'
import { parseYaml } from '../../config/yaml/yaml.ts'
import { drillKinds, planDrill } from './plan.ts'
import { effectiveOf } from '../../config/testing/revisions.ts'

const report = (id: string, more: Partial<NodeReport> = {}): NodeReport =>
  ({
    id,
    revisionInForce: 7,
    degraded: '',
    version: '1.0.0',
    restarts: true,
    startedEpochMs: 1,
    members: [],
    listeners: [],
    ...more,
  }) as unknown as NodeReport
const node = (id: string, more: Partial<NodeView> = {}): NodeView =>
  ({ id, role: 'node', reachable: true, voter: true, report: report(id), ...more }) as unknown as NodeView
const listener = { name: 'web', address: '192.0.2.100', port: 80, protocol: 'http', problems: [] }
const overview = (more: object = {}): ClusterOverview =>
  ({
    quorum: true,
    revision: 7,
    nodes: [node('n1'), node('n2'), node('w', { role: 'witness', report: null })],
    vips: [{ name: 'front', address: '192.0.2.100', mode: 'active-passive', holder: 'n1' }],
    listeners: [{ ...listener, name: 'mail', port: 25, protocol: 'tcp' }, listener],
    ...more,
  }) as unknown as ClusterOverview
const documentWith = (web: string) =>
  effectiveOf(
    parseYaml(`{haechi: 1, vips: [{name: front, address: 192.0.2.100}], pools: [{name: app}],
      listeners: [{name: web, vip: front, port: 80, ${web}}]}`).document,
  )
const document = documentWith('pool: app')
const obstacles = (view: ClusterOverview, drill: DrillKind = 'hand-over', running = false): string => {
  const planned = planDrill(view, drill, running, document)
  return planned.ok ? '' : planned.obstacles.join(' ')
}

test('the holder gets the fault and another node measures, over HTTP if possible', (t) => {
  for (const drill of drillKinds) {
    t.deepEqual(planDrill(overview(), drill, false, document), {
      ok: true,
      plan: {
        vip: 'front',
        holder: 'n1',
        observer: 'n2',
        listener: { name: 'web', address: '192.0.2.100', port: 80, http: true },
      },
    })
  }
})

test('each cluster problem blocks a drill, and is named', (t) => {
  t.regex(obstacles(overview(), 'hand-over', true), /Another drill is running/)
  t.regex(obstacles(overview({ quorum: false })), /no quorum/)
  t.regex(
    obstacles(overview({ nodes: [node('n1'), node('n2'), node('w', { role: 'witness', reachable: false })] })),
    /w is unreachable/,
  )
  t.regex(obstacles(overview({ dynamicQuorum: { state: 'anchored', anchor: 'n1' } })), /has an anchor node/)
  t.regex(obstacles(overview({ nodes: [node('n1'), node('n2', { voter: false })] })), /n2 is still joining/)
  t.regex(
    obstacles(overview({ nodes: [node('n1'), node('n2', { report: report('n2', { degraded: 'API: taken' }) })] })),
    /n2 is degraded: API: taken/,
  )
  t.regex(
    obstacles(overview({ nodes: [node('n1'), node('n2', { report: report('n2', { revisionInForce: 6 }) })] })),
    /n2 has not applied revision 7/,
  )
  t.regex(
    obstacles(overview({ nodes: [node('n1'), node('n2', { report: report('n2', { version: '1.1.0' }) })] })),
    /different versions/,
  )
  t.regex(obstacles(overview({ nodes: [node('n1')] })), /no other node/)
  t.regex(obstacles(overview({ listeners: [] })), /No node holds a VIP with a listener/)
  t.regex(obstacles(overview({ vips: [] })), /No node holds/)
})

test('a whole node is killed only if a supervisor will restart it', (t) => {
  const { restarts: _, ...unknown } = report('n1')
  const view = overview({ nodes: [node('n1', { report: unknown as NodeReport }), node('n2')] })
  t.regex(obstacles(view, 'service-kill'), /service on n1 is not known to restart/)
  t.is(obstacles(view, 'data-plane-kill'), '')
})

test('each obstacle has a code', (t) => {
  const text = 'w is unreachable.'
  const view = overview({ nodes: [node('n1'), node('n2'), node('w', { role: 'witness', reachable: false })] })
  t.deepEqual(planDrill(view, 'hand-over', false, document), {
    ok: false,
    obstacles: [text],
    obstaclesCoded: [{ code: 'drills.nodeUnreachable', params: { name: 'w' }, text }],
  })
})

test('a wildcard listener is probed on the VIP', (t) => {
  const { plan } = planDrill(
    overview({ listeners: [{ ...listener, address: '0.0.0.0' }] }),
    'hand-over',
    false,
    document,
  )
  t.deepEqual(plan.listener, { name: 'web', address: '192.0.2.100', port: 80, http: true })
})

test('an HTTP listener without servers is not probed', (t) => {
  const local = documentWith('routes: [{name: all, respond: {status: 200}}]')
  t.like(planDrill(overview(), 'hand-over', false, local), { plan: { listener: { name: 'mail', http: false } } })
  t.like(planDrill(overview({ listeners: [listener] }), 'hand-over', false, local), { ok: false })
})
