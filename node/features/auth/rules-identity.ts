/** Ordered rules must not forge or remove the identity headers of authentication. Pure. */
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Route } from '../../config/schema/document.ts'
import { sitePartsWith } from '../../config/schema/site-parts.ts'
import { holdsOn } from '../../config/sites/site-index.ts'
import { hostsMayOverlap } from '../../config/overlap/overlap.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { authMessages } from './messages/en.ts'
import { identityHeadersOf, normalHeaderName, providersOf } from './schema-providers.ts'

export function checkIdentityEdits(document: ExpandedDocument, out: ProblemList): void {
  const writers = Map.groupBy(
    providersOf(document).flatMap((entry) =>
      identityHeadersOf(entry).map(({ name }) => ({ name, provider: entry.name })),
    ),
    ({ name }) => normalHeaderName(name),
  )
  if (writers.size === 0) return
  const ofSites = Map.groupBy(sitePartsWith(document, 'auth'), ({ owner }) => owner.auth!.provider)
  for (const [i, listener] of document.listeners.entries()) {
    const guards = (provider: string, route: Route): boolean =>
      [route, listener].some(({ auth }) => auth?.provider === provider) ||
      ofSites
        .get(provider)
        ?.some(({ site }) => holdsOn(site, listener.name) && hostsMayOverlap(route, { hosts: site.hosts })) === true
    // Authentication would remove such a header again.
    const isUsed = ({ provider }: { readonly provider: string }): boolean =>
      [listener, ...listener.routes].some(({ auth }) => auth?.provider === provider) ||
      ofSites.get(provider)?.some(({ site }) => holdsOn(site, listener.name)) === true
    for (const [at, { setHeader }] of listener.rules?.entries() ?? []) {
      const writer = writers.get(normalHeaderName(setHeader?.name ?? ''))?.find(isUsed)
      if (writer !== undefined)
        out.add(`/listeners/${i}/rules/${at}/setHeader/name`, authMessages.identityInRule(writer))
    }
    for (const [j, route] of entriesWith(listener.routes, 'rules')) {
      for (const [at, { setHeader, removeHeader }] of route.rules!.entries()) {
        const name = normalHeaderName(setHeader?.name ?? removeHeader ?? '')
        const writer = writers.get(name)?.find(({ provider }) => guards(provider, route))
        if (writer === undefined) continue
        const field = setHeader === undefined ? 'removeHeader' : 'setHeader/name'
        out.add(`/listeners/${i}/routes/${j}/rules/${at}/${field}`, authMessages.identityInRule(writer))
      }
    }
  }
}
