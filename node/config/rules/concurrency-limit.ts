/** Validates a pool's concurrency limit, beyond what the schema checks. */
import { concurrencyMessages } from '../../../messages/en/concurrency.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener } from '../schema/document.ts'

export function checkConcurrencyLimits({ pools, listeners }: ExpandedDocument, out: ProblemList): void {
  if (pools.every((pool) => pool.concurrencyLimit === undefined)) return
  const isHttp = ({ protocol }: Listener): boolean => protocol === 'http' || protocol === 'https'
  const ofHttp = new Set(listeners.filter(isHttp).flatMap(poolsOf))
  const used = new Set(listeners.flatMap(poolsOf))
  for (const [index, { name, concurrencyLimit }] of pools.entries()) {
    if (concurrencyLimit === undefined) continue
    const field = `/pools/${index}/concurrencyLimit`
    const { minimum, maximum } = concurrencyLimit
    if (minimum > maximum) out.add(`${field}/minimum`, concurrencyMessages.minimumAboveMaximum({ minimum, maximum }))
    if (used.has(name) && !ofHttp.has(name)) out.add(field, concurrencyMessages.needsHttp())
  }
}

function poolsOf({ pool, routes }: Listener): (string | undefined)[] {
  return [pool, ...routes.flatMap((route) => [route.pool, ...(route.pools ?? []).map((share) => share.pool)])]
}
