/** Reports the hosts that come under an operator's state because they join the entry that has it. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import { followSlot } from '../../config/operational/follow.ts'
import { heirsOf } from '../../config/operational/heirs.ts'
import { isLeaving, statesOf } from '../../config/operational/states.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'

/** A drain moves no client, so it is only a warning. */
export function joinedStates(before: ConfigurationDocument, after: ConfigurationDocument): Hazard[] {
  const old = statesOf(before).filter(({ owner, mark }) => owner[0] === 'sites' && mark.state !== undefined)
  if (old.length === 0) return []
  const starts = new Set(old.map(({ mark }) => mark.sinceEpochMs))
  const kinds = new Map(old.map(({ owner, field, mark }) => [[...owner, field].join('/'), mark.state]))
  const carried = statesOf(after).filter((one) => starts.has(one.mark.sinceEpochMs) && !isLeaving(one))
  const hazards = carried.flatMap((state) => {
    const { state: kind, name: path } = state.mark
    const formers = heirsOf(after, state.owner, before)
    if (kind === undefined || formers.length < 2) return []
    return formers.flatMap((site): Hazard | [] => {
      const { owner, field, missing } = followSlot(after, state, before, site)
      if (missing > 0 || kinds.get([...owner, field].join('/')) === kind) return []
      const message = reviewMessages.stateExtended({ site, path, state: kind })
      return {
        kind: 'state-extended',
        object: site,
        field: `/sites/${state.owner[1]}`,
        isHard: kind !== 'drain',
        message,
      }
    })
  })
  return hazards.slice(0, maxHazards)
}
