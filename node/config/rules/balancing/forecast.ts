/** Rules for a pool's `forecast`. Pure. */
import { forecastMessages } from '../../../../messages/en/balancing/forecast.ts'
import type { ProblemList } from '../../schema/complete.ts'
import type { Pool } from '../../schema/document.ts'

export function checkPoolForecast({ forecast }: Pool, field: string, out: ProblemList): void {
  if (forecast?.maxMembers !== undefined && forecast.maxMembers < forecast.minMembers)
    out.add(`${field}/forecast/maxMembers`, forecastMessages.maxBelowMin({ min: forecast.minMembers }))
}
