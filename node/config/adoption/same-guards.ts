/** Whether requests for unknown hosts must pass the same guards of sites in two documents. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { EffectiveDocument } from '../schema/document.ts'
import { derivedGuardsOf, guardsText } from '../sites/derived-guards.ts'
import { siteIndexOf } from '../sites/site-index.ts'
import { sameValue } from '../values/compare.ts'
import { withoutHosts } from './same-routing.ts'

/** By listener, without the names of routes, which a conversion changes. */
function* guardsOf(document: EffectiveDocument): Steps<Map<string, string[]>> {
  const { byListener } = yield* derivedGuardsOf(document)
  const { byName } = siteIndexOf(document.sites)
  const result = new Map<string, string[]>()
  for (const { name, routes } of document.listeners.filter((listener) => byListener.has(listener.name))) {
    const texts: string[] = []
    for (const [routeName, { sites, owners, refusesAll }] of byListener.get(name)!) {
      const route = routes.find((one) => one.name === routeName)
      const { paths, match } = route === undefined ? { paths: [], match: undefined } : withoutHosts(route)
      const guards = sites.map((site) => guardsText(byName.get(site)!)).sort()
      texts.push(JSON.stringify([paths, match, guards, [...owners].sort(), refusesAll]))
      yield
    }
    result.set(name, texts.sort())
  }
  return result
}

/**
 * A listener on which they differ. A site's copy of a route for all hosts makes the site an owner of its servers, so
 * the original would get the site's guards.
 */
export function* listenerWithOtherGuards(
  before: EffectiveDocument,
  after: EffectiveDocument,
): Steps<string | undefined> {
  const [was, now] = [yield* guardsOf(before), yield* guardsOf(after)]
  return [...was.keys(), ...now.keys()].find((name) => !sameValue(was.get(name), now.get(name)))
}
