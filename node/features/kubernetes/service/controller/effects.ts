/** Logs the hard effects of a controller's revision. Kubernetes has accepted the objects, so nobody can be asked. */
import { reviewMessages } from '../../../../../messages/en/review.ts'
import { inSlices } from '../../../../base/slices/slices.ts'
import type { Hazard } from '../../../../changes/review/model/hazard.ts'
import { downPools, type LivePool } from '../../../../changes/effects/pool-availability.ts'
import { listenerChanges } from '../../../../changes/effects/predecessors.ts'
import { trafficShifts } from '../../../../changes/effects/traffic-shifts.ts'
import { uncoveredHosts, type ValidNames } from '../../../../changes/effects/uncovered-hosts.ts'
import type { VipPlacement } from '../../../../changes/effects/vip-placement.ts'
import { exposureHazards } from '../../../../changes/exposure/effects.ts'
import type { Revision } from '../../../../config/revision/revision.ts'

interface Surroundings {
  readonly pools: readonly LivePool[]
  readonly validNames: ValidNames
  readonly placement: VipPlacement
  warn(text: string): void
}

/** The HTTPS listener also has the routes of the Ingresses without `tls`, which need no certificate. */
const neverHadCertificate = reviewMessages.noCertificate({ listener: '', host: '' }).code

/** Shadowed routes are left out: the controller orders its routes itself, and reports their conflicts. */
export async function logHardEffects(
  active: Revision,
  next: Revision,
  { pools, validNames, placement, warn }: Surroundings,
): Promise<void> {
  const [before, after] = [active.effective, next.effective]
  const log = (hazards: readonly Hazard[]): void => {
    for (const { message } of hazards) if (message.code !== neverHadCertificate) warn(message.text)
  }
  // The next pass must not wait for a node that does not respond.
  void placement.hazards(before.vips, after.vips).then(log, (error: Error) => warn(error.message))
  const changes = await inSlices(listenerChanges(before, after))
  log(await inSlices(uncoveredHosts(before, after, changes, validNames)))
  const shifts = await inSlices(trafficShifts(before, after, changes))
  log(await inSlices(downPools(before, after, shifts, pools)))
  log((await inSlices(exposureHazards(active, next, [], warn))).filter(({ isHard }) => isHard))
}
