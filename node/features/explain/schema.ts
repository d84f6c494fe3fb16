/** The part of the configuration document about the records of refused and failed requests. */
import Type from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { closed } from '../../config/schema/base/parts.ts'
import { defaultRetentionDays, maxRetentionDays } from './values.ts'

const FailedRequests = Type.Object(
  {
    retentionDays: Type.Integer({
      minimum: 1,
      maximum: maxRetentionDays,
      default: defaultRetentionDays,
      description: 'Days for which a record is kept. A lower value deletes older records.',
    }),
  },
  {
    ...closed,
    description: `The records of refused and failed requests, for \`haechi explain\`. Left out: they are kept for ${defaultRetentionDays} days.`,
  },
)

export const explainSchema = { document: { failedRequests: Type.Optional(FailedRequests) } } satisfies FeatureSchema
