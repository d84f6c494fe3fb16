/** Builds the overview of a cluster with one active-active VIP, from what each node would report. */
import { tmpdir } from 'node:os'
import { TestNode } from '../../../api/testing/node.ts'
import type { Fault } from '../../../base/ipc/measurements.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { validateDocument } from '../../../config/validate.ts'
import { buildOverview, Rates } from '../../overview/overview.ts'
import type { NodeReport } from '../../report.ts'
import type { ClusterOverview, NodeView } from '../../schemas.ts'
import { assess } from '../../findings/assess.ts'
import { comparisonOf } from './comparison.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

const address: string = '192.0.2.100'

export function documentWith(bgp: object = {}): ConfigurationDocument {
  const result = validateDocument({
    haechi: 1,
    vips: [{ name: 'main', address, mode: 'active-active' }],
    pools: [{ name: 'web', members: [{ name: 'a', address: '10.0.0.21', port: 80 }] }],
    listeners: [{ name: 'front', vip: 'main', port: 80, pool: 'web' }],
    bgp: { localAs: 65001, neighbors: [{ name: 'tor', address: '10.0.0.1', remoteAs: 65000 }], ...bgp },
  })
  if (!result.ok) throw new Error(JSON.stringify(result.problems))
  return result.document
}

/** `draining`: drained less than a second ago. `withdrawn`, `unrouted`: it has no default route, and the latter still announces. */
type Announcer = 'ok' | 'no-session' | 'no-bfd' | 'draining' | 'drained' | 'withdrawn' | 'unrouted'

const noRoute: Fault = { kind: 'gateway', reason: 'no default route', scopes: { '@main': 1 } }
const template: NodeReport = new TestNode(tmpdir()).report()

function reportOf(id: string, kind: Announcer): NodeReport {
  const state = kind === 'no-session' ? 'acquiring' : kind === 'drained' || kind === 'withdrawn' ? 'released' : 'held'
  const error = kind === 'withdrawn' ? 'no default route' : ''
  const session = kind === 'no-session' ? 'active' : 'established'
  const bfd = kind === 'no-bfd' || kind === 'no-session' ? 'down' : 'up'
  return {
    ...template,
    id,
    listeners: [],
    members: [],
    vips: [{ name: 'main', address, state, sinceEpochMs: 0, leaseRemainingMs: 0, error }],
    bgp: {
      state: 'running',
      error: '',
      draining: kind === 'draining' || kind === 'drained',
      takesStrayAt: [],
      announced: [],
      routers: [{ name: 'tor', address: '10.0.0.1', state: session, bfd, routes: 0, error: '' }],
    },
  }
}

/** The nodes are named n1, n2 and so on. There is a witness too. */
export function announcing(...kinds: readonly Announcer[]): ClusterOverview {
  const document = documentWith({ bfd: {} })
  const ids = kinds.map((_, at) => `n${at + 1}`)
  const reports = new Map(ids.map((id, at) => [id, reportOf(id, kinds[at]!)]))
  const input = { self: 'n1', clusterId: 'c', atEpochMs: 0, revision: 0, heart: undefined, history: false }
  const built = buildOverview({ ...input, document: effectiveOf(document), reports, rates: new Rates() })
  const nodes = [...ids, 'w'].map((id): NodeView => ({
    id,
    role: id === 'w' ? 'witness' : 'node',
    address: '',
    apiAddress: '',
    voter: true,
    leader: id === 'n1',
    self: id === 'n1',
    reachable: true,
    lastHeardAgoMs: 0,
    matchIndex: 0,
    report: reports.get(id) ?? null,
  }))
  const faults = ids.map((id, at): [string, Fault[]] => [
    id,
    ['withdrawn', 'unrouted'].includes(kinds[at]!) ? [noRoute] : [],
  ])
  const pools = built.pools.map((pool) => ({ ...pool, up: 1 }))
  const comparison = comparisonOf('n1', Object.fromEntries(faults))
  return assess({
    overview: { ...built, leader: 'n1', quorum: true, nodes, pools },
    document: effectiveOf(document),
    measured: { comparison },
  }).overview
}
