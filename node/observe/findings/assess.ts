/** Judges the health of the cluster: runs all checks on an overview, and adds the results to it. Pure. */
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import type { ClusterOverview } from '../schemas.ts'
import { withTakeovers } from '../takeover/takeovers.ts'
import { incidentsOf } from './causes.ts'
import { checkCertificates } from './certificates.ts'
import { checkDependencies } from './dependencies.ts'
import { checkEarlySigns, checkFaults } from './faults.ts'
import { type Evidence, finding, type Incident } from './finding.ts'
import { checkFork } from './fork.ts'
import { checkListenerHosts, missingAddresses, withMissingAddress } from './listener-hosts.ts'
import { checkListeners, checkVips } from './listeners.ts'
import { checkNodes } from './nodes.ts'
import { checkPools, memberCounts } from './pools.ts'
import { checkBfd, checkDrains, checkRedundancy } from './redundancy.ts'
import { stateOf } from './state.ts'
import { findingsView, withSeverities } from './views.ts'
import { checkSecrets } from './secrets.ts'
import { withSharedCauses } from './shared-causes.ts'
import { withIsolation } from './isolation.ts'

const maxInOverview = 50

export interface Assessment extends Pick<Evidence, 'document' | 'dependencies'> {
  readonly overview: ClusterOverview
  /** The incidents, the most severe first. */
  readonly incidents: readonly Incident[]
}

export const assess = (input: Evidence): Assessment => atOnce(assessSteps(input))

export function* assessSteps(input: Evidence): Steps<Assessment> {
  const { document, measured = {}, exceeded = [] } = input
  const overview = withTakeovers(input.overview, document, measured)
  const evidence = { ...input, overview }
  const pools = yield* checkPools(overview.pools, document)
  yield
  const redundancy = checkRedundancy(evidence)
  const missing = missingAddresses(evidence)
  const findings = [
    ...exceeded,
    ...(input.isPassive === true ? [finding('warning', 'cluster-passive', '')] : []),
    ...checkFork(evidence),
    ...checkNodes(evidence),
    ...checkFaults(evidence),
    ...checkVips(evidence),
    ...checkListeners(evidence, pools.byListener),
    ...checkListenerHosts(evidence, missing),
    ...checkCertificates(evidence),
    ...checkDependencies(evidence),
    ...checkSecrets(evidence),
    ...(evidence.advisories ?? []),
    ...pools.findings,
    ...redundancy.findings,
    ...checkDrains(evidence),
    ...checkBfd(evidence),
  ]
  if (findings.every(({ traffic = [] }) => traffic.length === 0)) findings.push(...checkEarlySigns(evidence))
  yield
  const incidents = withIsolation(incidentsOf(withSharedCauses(findings, evidence)), evidence)
  yield
  const state = stateOf(findings, evidence, pools.byListener, redundancy.survivesFailure)
  const listeners = overview.listeners.map((view) => ({
    ...withMissingAddress(view, missing.get(view.name)),
    members: memberCounts(pools.byListener.get(view.name)),
  }))
  const shown = findingsView({ incidents, document }, { limit: maxInOverview })
  yield
  const rows = {
    listeners: withSeverities(listeners, 'listeners', findings),
    pools: withSeverities(overview.pools, 'pools', findings),
  }
  return { overview: { ...overview, ...rows, state, ...shown }, document, incidents, dependencies: input.dependencies }
}
