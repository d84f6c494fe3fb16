/** Configuration schema for the deadline of a drain. */
import Type from 'typebox'
import { configMessages } from '../../../messages/en/config.ts'
import { dayPattern } from './secret-dates.ts'

const clock = '([01]\\d|2[0-3]):[0-5]\\d'
const instantPattern = `^${dayPattern}T${clock}:[0-5]\\d(\\.\\d{1,9})?(Z|[+-]${clock})$`

export const drainDeadlinePatternText = { [instantPattern]: configMessages.instant() }

export const drainDeadlineFields = {
  disableAt: Type.Optional(
    Type.String({
      pattern: instantPattern,
      description:
        'With `state: drain`: from this time, such as `2027-06-30T22:00:00Z`, the state acts as `disabled`, so sticky clients move to other members. Each node follows its own clock. Left out: no deadline.',
    }),
  ),
}
