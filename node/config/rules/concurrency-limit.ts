/** Validates a pool's concurrency limit, beyond what the schema checks. */
import { concurrencyMessages } from '../../../messages/en/concurrency.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument } from '../schema/document.ts'
import { entriesWith } from '../values/per-part.ts'

export function checkConcurrencyLimits({ pools }: ExpandedDocument, out: ProblemList): void {
  for (const [index, { concurrencyLimit }] of entriesWith(pools, 'concurrencyLimit')) {
    const { minimum, maximum } = concurrencyLimit!
    if (minimum > maximum)
      out.add(`/pools/${index}/concurrencyLimit/minimum`, concurrencyMessages.minimumAboveMaximum({ minimum, maximum }))
  }
}
