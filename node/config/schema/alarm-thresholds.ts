/** Thresholds of the error-rate and latency alarms of a pool or listener. */
import Type, { type Static } from 'typebox'
import { closed, OneOf, PositiveCount } from './base/parts.ts'

export const thresholdDefaults = { errorRatePercent: 5, minRequests: 20, severity: 'warning' } as const
export type ThresholdDefaults = typeof thresholdDefaults

const AlarmThresholds = Type.Object(
  {
    errorRatePercent: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 100,
        description: `Percentage of server errors in the last minute that raises an alarm; 0 disables it. The last 5 s must reach it too, and the minute needs 5 errors, or \`minRequests\` if that is lower. A pool’s value also covers its listeners, unless they set their own. Left out: ${thresholdDefaults.errorRatePercent}.`,
      }),
    ),
    latencyMs: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 60_000,
        description:
          '95th percentile of the time to first byte, in milliseconds, that raises an alarm. HTTP only. Left out: no latency alarm.',
      }),
    ),
    minRequests: Type.Optional(
      PositiveCount(
        `Minimum number of requests in the last minute for either alarm to be raised. Left out: ${thresholdDefaults.minRequests}.`,
      ),
    ),
    severity: Type.Optional(
      OneOf(['info', 'warning', 'critical'], {
        description: `Severity of both alarms. Left out: ${thresholdDefaults.severity}.`,
      }),
    ),
  },
  { ...closed, description: 'Thresholds of the error-rate and latency alarms.' },
)
export type AlarmThresholds = Static<typeof AlarmThresholds>

export const alarmThresholdFields = { alarms: Type.Optional(AlarmThresholds) }
