/** The overview of a healthy cluster, for tests: two nodes, a witness, a VIP, and a pool with two members. */
import type { ClusterOverview, MemberView, NodeView, PoolView } from '../../../observe/schemas.ts'
import type { NodeReport } from '../../../observe/report.ts'
import { assess, type Assessment } from '../../../observe/findings/assess.ts'
import type { Evidence } from '../../../observe/findings/finding.ts'
import { ClusterState } from '../../../state/machine/state.ts'
import { effectiveOf } from '../../../config/testing/revisions.ts'

export function reportOf(id: string, more: Partial<NodeReport> = {}): NodeReport {
  return {
    id,
    atEpochMs: 0,
    startedEpochMs: 0,
    revisionInForce: 7,
    degraded: '',
    troubles: [],
    appliedIndex: 100,
    vips: [],
    listeners: [],
    members: [],
    heartLoopGapMs: 0,
    heartResidentBytes: 0,
    residentBytes: 0,
    version: '1',
    stateHash: '',
    ...more,
  }
}

export function nodeOf(id: string, more: Partial<NodeView> = {}): NodeView {
  return {
    id,
    role: 'node',
    address: '',
    apiAddress: '',
    voter: true,
    leader: id === 'n1',
    self: id === 'n1',
    reachable: true,
    lastHeardAgoMs: 10,
    matchIndex: 100,
    report: reportOf(id),
    ...more,
  }
}

export const memberOf = (name: string, health: MemberView['health'] = 'up', lastProbe = ''): MemberView => ({
  name,
  address: '192.0.2.10',
  port: 80,
  weight: 1,
  health,
  healthSinceEpochMs: 0,
  lastProbe,
  active: 0,
  requestsPerSecond: 0,
  errorsPerSecond: 0,
})

export const poolOf = (name: string, ...members: MemberView[]): PoolView => ({
  name,
  balance: 'round-robin',
  requestsPerSecond: 0,
  active: 0,
  up: members.filter(({ health }) => health === 'up').length,
  circuit: 'none',
  latency: null,
  members,
})

export function overviewOf(more: Partial<ClusterOverview> = {}): ClusterOverview {
  return {
    clusterId: 'c',
    self: 'n1',
    atEpochMs: 1_790_000_000_000,
    revision: 7,
    leader: 'n1',
    term: 1,
    quorum: true,
    nodes: [nodeOf('n1'), nodeOf('n2'), nodeOf('w', { role: 'witness', report: null })],
    vips: [
      {
        name: 'front',
        address: '192.0.2.100',
        mode: 'active-passive',
        holder: 'n1',
        sinceEpochMs: 0,
        leaseRemainingMs: 100,
        error: '',
      },
    ],
    listeners: [],
    pools: [poolOf('web', memberOf('a'), memberOf('b'))],
    traffic: [],
    ...more,
  }
}

const { document } = ClusterState.empty()

/** The findings of that cluster with these changes. By default its configuration is empty. */
export function assessed(more: Partial<ClusterOverview>, evidence: Partial<Evidence> = {}): Assessment {
  return assess({ overview: overviewOf(more), document: effectiveOf(document), ...evidence })
}
