/** Settings of the bandwidth limit for responses. */
import Type from 'typebox'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, OptionalField } from '../../config/schema/base/parts.ts'
import { contentRoutes } from '../../config/values/route-kinds.ts'

const maximum = 2 ** 40

const responseRate = FilterField(
  {
    bytesPerSecond: annotated(
      Type.Integer({
        minimum: 1,
        maximum,
        default: 1_048_576,
        description:
          'The rate of one response body, after compression. The bytes of the first second are sent at once.',
      }),
      { unit: 'bytes' },
    ),
    afterBytes: OptionalField(
      Type.Integer({
        minimum: 0,
        maximum,
        description: 'This many bytes are sent before the limit applies. Left out: 0.',
      }),
      { unit: 'bytes', implied: 0 },
    ),
  },
  'Limits the bandwidth of each response from a member, the cache or a static file, as nginx’s `limit_rate` does. Two downloads get twice the rate. The member is read at the same rate, and `timeouts.request` includes the delay. WebSockets and local replies are not limited.',
  { guard: false, inheritedBy: 'all', appliesToRoutes: contentRoutes },
)

export const bandwidthSchema = { filters: { responseRate } } satisfies FeatureSchema
