/** Keeps the redirects and cookies of an application below the path that replaces its prefix. Pure. */
import type { Route } from '../schema/document.ts'
import type { RewriteResponse } from '../schema/http.ts'
import { prefixOf } from '../sites/route-paths.ts'
import { sameValue } from '../values/compare.ts'
import { without } from '../values/fields.ts'

type Replacements = RewriteResponse['location']

const none: RewriteResponse = { location: [], cookieDomain: [], cookiePath: [] }
/** The limits of `rewriteResponse`. */
const maxReplacements = 16
const maxPathLength = 1000

/** The replacements that undo a route's `rewrite.prefix`. */
function replacementsOf({ paths: [given], rewrite }: Route): Pick<RewriteResponse, 'location' | 'cookiePath'> {
  if (given === undefined || rewrite?.prefix === undefined) return none
  const [path, prefix] = [prefixOf(given), prefixOf(rewrite.prefix)]
  if (path + prefix === '') return none
  if (/[$;]/.test(path + prefix) || Math.max(path.length, prefix.length) > maxPathLength) return none
  const below = (origin: string): Replacements => [
    // An application that knows its public path must not get it twice.
    ...(path.startsWith(`${prefix}/`) ? [{ from: `${origin}${path}/`, to: `${origin}${path}/` }] : []),
    { from: `${origin}${prefix}/`, to: `${origin}${path}/` },
  ]
  // `//cdn.example.com/` is another host.
  const otherHosts = prefix === '' ? [{ from: '//', to: '//' }] : []
  const cookieOfPath = prefix === '' ? { from: path, to: path } : { from: prefix, to: path || '/' }
  return {
    location: [...below('http://$http_host'), ...below('https://$http_host'), ...otherHosts, ...below('')],
    cookiePath: [cookieOfPath, ...(prefix === '' ? [{ from: '/', to: `${path}/` }] : [])],
  }
}

/**
 * @param source the route whose settings `route` has got. The replacements for its prefix do not fit the new one.
 * @param inherited the setting of the route with what it inherits. The new replacements go before these.
 */
export function withPrefixInResponses(route: Route, source: Route, inherited: RewriteResponse = none): Route {
  const [old, added] = [replacementsOf(source), replacementsOf(route)]
  if (old === none && added === none) return route
  const settings = without(route.rewriteResponse ?? {}, 'location', 'cookiePath')
  for (const list of ['location', 'cookiePath'] as const) {
    const kept = inherited[list].filter((one) => !old[list].some((other) => sameValue(one, other)))
    const all = kept.length + added[list].length > maxReplacements ? kept : [...added[list], ...kept]
    if (all.length > 0) settings[list] = all
  }
  return Object.keys(settings).length === 0
    ? without(route, 'rewriteResponse')
    : { ...route, rewriteResponse: settings }
}
