/**
 * Removes copies of a header that a check would miss but a member may read: trailers, and names that swap `-`, `_` and
 * `.`. It runs on every route of a listener, because a request that evades one route's match takes another.
 */
import { variablesIn } from '../../../config/values/variables.ts'
import type { Filter, FilterFactory } from '../http/filter.ts'
import { ascii } from '../http/message/bytes.ts'
import type { ListenerPlan } from '../route/table.ts'
import { removeOtherSpellings } from './core/spellings.ts'
import { removeTrailers } from './core/trailers.ts'

/** The routes of a listener share one filter. */
const byListener = new WeakMap<ListenerPlan, Filter | undefined>()

export const checkedHeaders: FilterFactory = ({ listener: { plan } }) => {
  if (!byListener.has(plan)) byListener.set(plan, filterOf(checkedNames(plan)))
  return byListener.get(plan)
}

/** The header names that route matches, rate limits and authentication read, in lower case. */
function checkedNames({ routes, filters, auth, siteNeeds }: ListenerPlan): string[] {
  const rates = [filters.rate, ...filters.routeRates, ...(siteNeeds?.rateKeys ?? [])]
  const names = new Set([
    ...routes.flatMap(({ headers }) => headers.map(({ name }) => name)),
    ...(routes.some(({ cookies }) => cookies.length > 0) ? ['cookie'] : []),
    ...rates.map((rate) => rate?.header ?? ''),
    ...routes.flatMap(({ values }) => values.flatMap(({ name }) => headersIn(name))),
    ...rates.flatMap((rate) => (rate?.value === undefined ? [] : headersIn(rate.value))),
    ...(auth?.credentialHeaders ?? []),
  ])
  return [...names].filter((name) => name !== '')
}

function headersIn(template: string): string[] {
  return variablesIn(template).map(({ variable, argument }) =>
    variable === 'header' ? argument!.toLowerCase() : variable === 'cookie' ? 'cookie' : '',
  )
}

function filterOf(names: readonly string[]): Filter | undefined {
  if (names.length === 0) return undefined
  const requestBody = removeTrailers(names.map(ascii))
  const withSeparator = names.filter((name) => /[-_.]/.test(name)).map(ascii)
  if (withSeparator.length === 0) return { requestBody }
  return { requestBody, onRequestHead: (_exchange, head) => removeOtherSpellings(head, withSeparator) }
}
