/** The operational states as the status shows them. Pure. */
import type { StateMark } from '../../config/schema/operational-state.ts'
import { perPart } from '../../config/values/per-part.ts'
import type { ClusterOverview } from '../schemas.ts'

const maxStates = 100

export const stateViews = perPart((marks: readonly StateMark[]): NonNullable<ClusterOverview['operationalState']> =>
  marks
    .flatMap(({ name, state, author, sinceEpochMs }) =>
      state === undefined ? [] : { object: name.slice(0, name.lastIndexOf('/')), state, author, sinceEpochMs },
    )
    .sort((a, b) => b.sinceEpochMs - a.sinceEpochMs)
    .slice(0, maxStates),
)
