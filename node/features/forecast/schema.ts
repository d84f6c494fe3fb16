/** The part of the configuration document about a pool's load forecast. */
import Type, { type Static } from 'typebox'
import { annotated, closed, Duration } from '../../config/schema/base/parts.ts'
import { allTraffic, forTraffic } from '../../config/schema/base/traffic.ts'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'

const maxMembers = 20_000

const ForecastSettings = Type.Object(
  {
    requestsPerSecondPerMember: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 10_000_000,
        description:
          'The load that one member can serve. Choose it from the pool’s traffic chart, which leaves out shed requests. Left out: no member count is recommended.',
      }),
    ),
    headroomPercent: annotated(
      Type.Integer({ minimum: 0, maximum: 1000, default: 20, description: 'Spare capacity on top of the peak load.' }),
      { unit: 'percent' },
    ),
    leadTime: Duration(
      '30m',
      'The recommendation covers the peak load from now until this much later. Set it to at least the time that a new member needs to start.',
    ),
    minMembers: Type.Integer({ minimum: 0, maximum: maxMembers, default: 1, description: 'Lowest recommendation.' }),
    maxMembers: Type.Optional(
      Type.Integer({ minimum: 1, maximum: maxMembers, description: 'Highest recommendation. Left out: no limit.' }),
    ),
  },
  {
    ...closed,
    description:
      'Exports the pool’s load forecast and a recommended member count as metrics, for autoscalers. Left out: the forecast is only in the API, the CLI and the console.',
  },
)
export type ForecastSettings = Static<typeof ForecastSettings>

export const forecastSchema = {
  pool: { forecast: forTraffic(allTraffic, Type.Optional(ForecastSettings)) },
  durationLimits: { leadTime: { minimumMs: 60_000, maximumMs: 12 * 3600_000 } },
} satisfies FeatureSchema
