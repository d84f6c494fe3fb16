/** What the layers of a request's site policy add to its prediction. */
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Message } from '../../../messages/message.ts'
import type { Layer } from '../../config/sites/policy.ts'
import { assessments } from '../../features/assessments.ts'
import type { Doubt } from './model/assessment.ts'
import { pathKey } from '../../config/values/site-path.ts'

/** The fields that a replay assesses, wherever they are set. */
export const replayedFields: readonly string[] = [
  'rateLimit',
  'maxRequestBodyBytes',
  ...assessments.map(({ filter }) => filter),
]

export const ownerOfLayer = ({ site: { name }, path }: Layer): Message =>
  path === undefined ? reviewMessages.site({ name }) : reviewMessages.sitePath({ name, path: pathKey(path) })

/** One for each setting that no replay assesses. */
export function doubtsOfLayer(layer: Layer): Doubt[] {
  return Object.entries(layer.settings)
    .filter(([field]) => field !== 'deny' && field !== 'status' && !replayedFields.includes(field))
    .map(([field, settings]) => ({
      reason: reviewMessages.siteSetting({ field, owner: ownerOfLayer(layer) }),
      settings,
    }))
}
