/** Which error pages apply to a route. */
import type { FilterContext } from './filter.ts'
import type { ErrorPages } from './message/errors.ts'

/** Those of the request's sites, and for other statuses the listener's. */
export function errorPagesOf({ listener, policy }: Pick<FilterContext, 'listener' | 'policy'>): ErrorPages {
  return (policy?.layers ?? []).reduce((pages, { settings }) => pages.with(settings.errorPages), listener.errorPages)
}
