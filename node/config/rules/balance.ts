/** Validates a pool's balancing settings, beyond what the schema checks. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import { durationMs } from '../values/duration.ts'
import type { ExpandedDocument, Pool } from '../schema/document.ts'
import { checkTemplate } from './templates.ts'

/** Validates a pool's hash and weight settings. `field` is the JSON pointer of the pool. */
export function checkPoolBalance(pool: Pool, field: string, out: ProblemList): void {
  const { hash } = pool
  if (hash !== undefined) {
    if (pool.balance !== 'hash') out.add(`${field}/hash`, rulesMessages.hashUnused({ balance: pool.balance }))
    const named = hash.on === 'header' || hash.on === 'cookie'
    if (named && hash.name === undefined)
      out.add(
        `${field}/hash/name`,
        hash.on === 'header' ? rulesMessages.hashHeaderMissing() : rulesMessages.hashCookieMissing(),
      )
    if (!named && hash.name !== undefined) out.add(`${field}/hash/name`, rulesMessages.hashNameUnused({ on: hash.on }))
    if (hash.value === undefined) {
      if (hash.on === 'value') out.add(`${field}/hash/value`, rulesMessages.keyValueMissing())
    } else if (hash.on === 'value') checkTemplate({ text: hash.value, field: `${field}/hash/value` }, out)
    else out.add(`${field}/hash/value`, rulesMessages.hashNameUnused({ on: hash.on }))
    if (hash.balanceFactor > 0 && hash.balanceFactor <= 100) {
      out.add(`${field}/hash/balanceFactor`, rulesMessages.balanceFactor({ factor: hash.balanceFactor }))
    }
  }
  if (pool.balance === 'hash' && pool.dynamicWeights === true) {
    out.add(`${field}/dynamicWeights`, rulesMessages.dynamicWeightsWithHash())
  }
  if (pool.balance === 'first-available') {
    const unweighted = rulesMessages.weightsIgnored()
    if (pool.dynamicWeights === true) out.add(`${field}/dynamicWeights`, unweighted)
    if (pool.slowStart !== undefined && durationMs(pool.slowStart) > 0) out.add(`${field}/slowStart`, unweighted)
  }
}

/** Refuses pools that hash on part of an HTTP request, if a listener that uses them does not parse HTTP. */
export function checkHashedInput({ pools, listeners }: ExpandedDocument, out: ProblemList): void {
  const hashing = new Map(
    pools
      .filter(({ balance, hash }) => balance === 'hash' && hash !== undefined && hash.on !== 'source')
      .map((pool) => [pool.name, pool]),
  )
  if (hashing.size === 0) return
  for (const [index, { protocol, pool, routes }] of listeners.entries()) {
    if (seesRequests(protocol)) continue
    const check = (name: string | undefined, field: string): void => {
      const found = name === undefined ? undefined : hashing.get(name)
      if (found !== undefined) {
        out.add(field, rulesMessages.hashNeedsHttp({ pool: found.name, on: found.hash!.on, protocol }))
      }
    }
    check(pool, `/listeners/${index}/pool`)
    for (const [position, route] of routes.entries()) {
      const at = `/listeners/${index}/routes/${position}`
      check(route.pool, `${at}/pool`)
      for (const [share, weighted] of (route.pools ?? []).entries()) check(weighted.pool, `${at}/pools/${share}/pool`)
    }
  }
}

function seesRequests(protocol: string): boolean {
  return protocol === 'http' || protocol === 'https'
}
