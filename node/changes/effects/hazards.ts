/** Runs the checks of routes, certificates and pools that every change gets. */
import type { Steps } from '../../base/slices/steps.ts'
import type { Hazard } from '../review/model/hazard.ts'
import { downPools, outagesIn, type LivePool } from './pool-availability.ts'
import { listenerChanges } from './predecessors.ts'
import { pointerIn } from '../../config/change/objects.ts'
import { disabledGuards } from './disabled-guards.ts'
import { shadowedRoutes } from './shadowed-routes.ts'
import { trafficShifts, type Shift } from './traffic-shifts.ts'
import { uncoveredHosts, type ValidNames } from './uncovered-hosts.ts'
import type { StandIns } from '../../traffic/proxy/tls/stand-ins.ts'
import type { Revision } from '../../config/revision/revision.ts'

interface ClusterFacts {
  readonly pools: readonly LivePool[]
  readonly validNames: ValidNames
  readonly standIns?: StandIns
  /** The moves that a replay has found, such as to the default pool after a route was removed. */
  readonly shifts: readonly Shift[]
}

/** These harm nobody while their site is new, and are warnings then. */
export const unreadyKinds: ReadonlySet<Hazard['kind']> = new Set([
  'pool-down',
  'host-without-certificate',
  'vip-without-interface',
])

/** Without `facts`, it finds only what the documents show. The fields are those of the expanded draft. */
export function* hazardsOf(
  active: Revision,
  draft: Revision,
  facts: ClusterFacts = { pools: [], validNames: () => undefined, shifts: [] },
): Steps<Hazard[]> {
  const [before, after] = [active.effective, draft.effective]
  const changes = yield* listenerChanges(before, after)
  const shifts = [...(yield* trafficShifts(before, after, changes)), ...facts.shifts]
  const hazards = [
    ...(yield* shadowedRoutes(changes, outagesIn(before, facts.pools))),
    ...(yield* uncoveredHosts(before, after, changes, facts.validNames, facts.standIns)),
    ...(yield* downPools(before, after, shifts, facts.pools)),
  ]
  return [
    ...(yield* disabledGuards(active.expanded, draft.expanded)),
    ...hazards.map((hazard) => ({ ...hazard, field: pointerIn(draft.expanded, after, hazard.field!) })),
  ]
}
