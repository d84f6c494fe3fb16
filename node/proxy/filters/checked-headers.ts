/**
 * Removes the copies of a header that a check would miss but a member may read: trailers, and names with another of `-`, `_`
 * and `.`. It runs on every route of a listener, because a request that evades one route's match takes another route.
 */
import { Verdict, type Filter, type FilterFactory } from '../http/filter.ts'
import { ascii, equalsIgnoreCase } from '../http/message/bytes.ts'
import { fieldStride, type Head } from '../http/message/head.ts'
import type { ListenerPlan } from '../route/table.ts'
import { removeTrailers } from './trailers.ts'

/** The routes of a listener share one filter. */
const byListener = new WeakMap<ListenerPlan, Filter | undefined>()

export const checkedHeaders: FilterFactory = ({ listener: { plan } }) => {
  if (!byListener.has(plan)) byListener.set(plan, filterOf(checkedNames(plan)))
  return byListener.get(plan)
}

/** Of route matches, rate limits and authentication; in lower case. */
function checkedNames({ routes, filters, auth }: ListenerPlan): string[] {
  const names = new Set([
    ...routes.flatMap(({ headers }) => headers.map(({ name }) => name)),
    ...(routes.some(({ cookies }) => cookies.length > 0) ? ['cookie'] : []),
    ...[filters.rate, ...filters.routeRates].map((rate) => rate?.header ?? ''),
    ...(auth?.credentialHeaders ?? []),
  ])
  return [...names].filter((name) => name !== '')
}

function filterOf(names: readonly string[]): Filter | undefined {
  if (names.length === 0) return undefined
  const requestBody = removeTrailers(names.map(ascii))
  const withSeparator = names.filter((name) => /[-_.]/.test(name)).map(ascii)
  if (withSeparator.length === 0) return { requestBody }
  return { requestBody, onRequestHead: (_exchange, head) => removeOtherSpellings(head, withSeparator) }
}

/** Removes each field that has one of the names, but is not spelled as any of them. @param names in lower case */
export function removeOtherSpellings(head: Head, names: readonly Uint8Array[]): number {
  for (let i = 0; i < names.length; i++)
    for (let field = head.findAnySpelling(names[i]!); field >= 0; field = head.findAnySpelling(names[i]!, field + 1))
      if (!isSpelledAs(head, field, names)) head.remove(field)
  return Verdict.continue
}

function isSpelledAs({ buffer, fields }: Head, field: number, names: readonly Uint8Array[]): boolean {
  for (let i = 0; i < names.length; i++)
    if (equalsIgnoreCase(buffer, fields[field * fieldStride]!, fields[field * fieldStride + 1]!, names[i]!)) return true
  return false
}
