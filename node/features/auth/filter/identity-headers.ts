/**
 * Removes what clients send under the names of identity headers, on every route of a listener. Guards add theirs to the
 * overlay of the head, which neither this filter nor a `Connection` header affects.
 */
import { Verdict, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { ascii, headerNameMatches } from '../../../traffic/proxy/http/message/bytes.ts'
import { fieldStride } from '../../../traffic/proxy/http/message/head.ts'
import { removeTrailers } from '../../../traffic/proxy/filters/core/trailers.ts'
import { needsOf } from '../../../config/sites/site-needs.ts'
import { requirementsOf } from './core/requirements.ts'
import { filtersNamed, layerOf } from '../../../config/filters/resolve.ts'

export const identityHeaders: FilterFactory = (context) => {
  const { auth } = context.listener.plan
  if (auth === undefined) return undefined
  const required = requirementsOf(context)
  const own = auth.providers.flatMap(({ name, headers }) => (required.has(name) ? headers : []))
  const named = context.policy?.layers.flatMap(({ site }) => needsOf(site).providers) ?? []
  const ofSites = auth.providers.flatMap(({ name, headers }) => (named.includes(name) ? headers : []))
  const names = [...new Set([...auth.identityHeaders, ...own, ...ofSites])].map(ascii)
  const isOfRoute = filtersNamed(context.applied, 'auth').some((guard) => layerOf(guard) === undefined)
  const restated = isOfRoute ? names : own.map(ascii)
  if (names.length === 0) return undefined
  const isIdentity = (bytes: Buffer, start: number, end: number): boolean => {
    for (let i = 0; i < names.length; i++) if (headerNameMatches(bytes, start, end, names[i]!)) return true
    return false
  }
  return {
    onRequestHead(exchange, head) {
      // This route's guard states the identity, in place of an earlier route's.
      if (exchange.reroutes > 0) for (const name of restated) head.removeAdded(name)
      const { buffer, fields, count } = head
      for (let i = 0; i < count; i++)
        if (isIdentity(buffer, fields[i * fieldStride]!, fields[i * fieldStride + 1]!)) head.remove(i)
      return Verdict.continue
    },
    requestBody: removeTrailers(names),
  }
}
