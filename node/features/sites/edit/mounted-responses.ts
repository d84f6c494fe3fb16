/** Keeps the redirects and cookies of an application below the path of the rule that replaces its prefix. Pure. */
import type { Listener, Route } from '../../../config/schema/document.ts'
import type { RewriteResponse } from '../../../config/schema/http.ts'
import { prefixOf } from '../../../config/sites/route-paths.ts'
import { holdsOn } from '../../../config/sites/site-index.ts'
import { without } from '../../../config/values/fields.ts'
import { same } from '../../../config/values/same.ts'
import type { SiteDraft } from './draft.ts'
import { coveringEntries } from './entries.ts'

type Replacements = RewriteResponse['location']

const none: RewriteResponse = { location: [], cookieDomain: [], cookiePath: [] }
/** The limits of `rewriteResponse`. */
const maxReplacements = 16
const maxPathLength = 1000

/** The replacements that undo a route's `rewrite.prefix`. */
function replacementsOf({ paths: [given], rewrite }: Route): Pick<RewriteResponse, 'location' | 'cookiePath'> {
  if (given === undefined || rewrite?.prefix === undefined) return none
  const [path, prefix] = [prefixOf(given), prefixOf(rewrite.prefix)]
  if (/[$;]/.test(path + prefix) || Math.max(path.length, prefix.length) > maxPathLength) return none
  const below = (origin: string): Replacements => [
    // An application that knows its public path must not get it twice.
    ...(path.startsWith(`${prefix}/`) ? [{ from: `${origin}${path}/`, to: `${origin}${path}/` }] : []),
    { from: `${origin}${prefix}/`, to: `${origin}${path}/` },
  ]
  // `//cdn.example.com/` is another host.
  const otherHosts = prefix === '' ? [{ from: '//', to: '//' }] : []
  const cookieOfPath = prefix === '' ? { from: path, to: path } : { from: prefix, to: path }
  return {
    location: [...below('http://$http_host'), ...below('https://$http_host'), ...otherHosts, ...below('')],
    cookiePath: [cookieOfPath, ...(prefix === '' ? [{ from: '/', to: `${path}/` }] : [])],
  }
}

/** @param source the route whose settings the rule has got. The replacements for its prefix do not fit the rule. */
export function withPrefixInResponses(draft: SiteDraft, listener: Listener, rule: Route, source: Route): Route {
  const [old, added] = [replacementsOf(source), replacementsOf(rule)]
  if (old === none && added === none) return rule
  // A route's setting replaces these, so it starts as their copy.
  const outer =
    coveringEntries(draft).findLast((entry) => holdsOn(entry, listener.name) && entry.rewriteResponse)
      ?.rewriteResponse ??
    listener.rewriteResponse ??
    none
  const settings = { ...(rule.rewriteResponse ?? outer) }
  for (const list of ['location', 'cookiePath'] as const) {
    const kept = settings[list].filter((one) => !old[list].some((other) => same(one, other)))
    settings[list] = kept.length + added[list].length > maxReplacements ? kept : [...added[list], ...kept]
  }
  return same(settings, outer) ? without(rule, 'rewriteResponse') : { ...rule, rewriteResponse: settings }
}
