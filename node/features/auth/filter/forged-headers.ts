/**
 * Removes a client's copies of the identity headers that the pool's servers get on another listener or route. It follows
 * the header edits, with which an operator can pass on the header of a proxy in front.
 */
import { removeTrailers } from '../../../traffic/proxy/filters/core/trailers.ts'
import { Verdict, type FilterExchange, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { ascii, headerNameMatches } from '../../../traffic/proxy/http/message/bytes.ts'
import { fieldStride } from '../../../traffic/proxy/http/message/head.ts'
import type { PoolRuntime } from '../../../traffic/proxy/pool/pool.ts'

export const forgedHeaders: FilterFactory = ({ listener, route, pools, hasOtherPools }) => {
  const { trustedHeaders, auth, spiffeHeaders } = listener.plan
  const removed = new Set([...(auth?.identityHeaders ?? []), ...spiffeHeaders])
  const mirror = route?.mirror && listener.pools.get(route.mirror.pool)
  const removalFor = (targets: readonly PoolRuntime[]) => {
    const headers = [...targets, ...(mirror ? [mirror] : [])].flatMap(({ plan: { name } }) =>
      Object.hasOwn(trustedHeaders, name) ? trustedHeaders[name]! : [],
    )
    const names = [...new Set(headers).difference(removed)].map(ascii)
    return { names, requestBody: names.length === 0 ? undefined : removeTrailers(names) }
  }
  const own = removalFor(pools)
  if (own.names.length === 0 && (hasOtherPools !== true || Object.keys(trustedHeaders).length === 0)) return undefined
  const ofChosen = new WeakMap<PoolRuntime, typeof own>()
  const removalOf = ({ chosenPool }: FilterExchange): typeof own => {
    if (chosenPool === undefined) return own
    if (!ofChosen.has(chosenPool)) ofChosen.set(chosenPool, removalFor([chosenPool]))
    return ofChosen.get(chosenPool)!
  }
  return {
    onRequestHead(exchange, head) {
      const { buffer, fields } = head
      // Rules have set the fields from `ownFrom` on.
      const count = Math.min(head.count, head.ownFrom)
      for (const name of removalOf(exchange).names)
        for (let i = 0; i < count; i++)
          if (headerNameMatches(buffer, fields[i * fieldStride]!, fields[i * fieldStride + 1]!, name)) head.remove(i)
      return Verdict.continue
    },
    requestBody: (exchange, head, next) => removalOf(exchange).requestBody?.(exchange, head, next),
  }
}
