/** Warns of empty paths, of unknown former pools, and of `enabled: false` where the guard of another layer stays on. Pure. */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import type { ConfigurationDocument, ExpandedDocument, Problem, Route } from '../schema/document.ts'
import { partsOfSite } from '../schema/site-parts.ts'
import type { SitePath, SitePolicy } from '../schema/site.ts'
import { partsOf } from '../sites/policy.ts'
import { namesOf } from '../sites/route-hosts.ts'
import { holdsOn, siteIndexOf } from '../sites/site-index.ts'
import { without } from '../values/fields.ts'
import { guardNames, isEnabled } from '../values/guards.ts'
import { entriesWhere, entriesWith } from '../values/per-part.ts'

const guards = guardNames.filter((name) => name !== 'clientAddress')
type Guard = (typeof guards)[number]

const turnedOff = (owner: Partial<Record<Guard, unknown>>): Guard[] =>
  guards.filter((guard) => owner[guard] !== undefined && !isEnabled(owner[guard]))
const isEmpty = ({ deny, except = [], ...settings }: SitePath): boolean =>
  !deny && except.length + Object.keys(without(settings, 'path', 'exact', 'match', 'description')).length === 0

const suspectRoutes = entriesWhere((route: Route) => turnedOff(route).length > 0)
const suspectSites = entriesWhere((site: SitePolicy) => partsOf(site).some((part) => turnedOff(part).length > 0))
const sitesWithEmptyPaths = entriesWhere((site: SitePolicy) => site.paths?.some(isEmpty) === true)

/** Needs the stored document. In the expanded document, a path that has only a target looks empty. */
export const emptyPaths = ({ sites = [] }: ConfigurationDocument): Problem[] =>
  sitesWithEmptyPaths(sites).flatMap(([index, { paths }]) =>
    paths!.flatMap((path, at) =>
      isEmpty(path) ? { field: `/sites/${index}/paths/${at}`, ...coded('message', siteRuleMessages.emptyPath()) } : [],
    ),
  )

export function idleSiteSettings({ sites, listeners, pools }: ExpandedDocument): Problem[] {
  if (sites === undefined) return []
  const problems: Problem[] = []
  const warn = (field: string, message: Message): number => problems.push({ field, ...coded('message', message) })
  // This is no error, so that a program that knows nothing of `sites` can remove a pool.
  for (const [index, { formerPools }] of entriesWith(sites, 'formerPools'))
    for (const [at, name] of formerPools!.entries())
      if (!pools.some((pool) => pool.name === name))
        warn(`/sites/${index}/formerPools/${at}`, siteRuleMessages.noFormerPool({ name }))
  const guarded = listeners.filter(
    (one) => one.protocol.startsWith('http') && guards.some((guard) => isEnabled(one[guard])),
  )
  for (const { site, owner, field } of suspectSites(sites).flatMap(([index, one]) => partsOfSite(one, index))) {
    for (const guard of turnedOff(owner)) {
      const listener = guarded.find((one) => holdsOn(site, one.name) && isEnabled(one[guard]))?.name
      if (listener !== undefined) warn(`${field}/${guard}`, siteRuleMessages.listenerGuardStays({ guard, listener }))
    }
  }
  for (const [i, listener] of listeners.entries()) {
    for (const [j, route] of suspectRoutes(listener.routes)) {
      const covering = namesOf(route).flatMap((host) => siteIndexOf(sites).covering(host, listener.name))
      // Where the listener has the guard too, the route's setting has an effect.
      for (const guard of turnedOff(route).filter((name) => !isEnabled(listener[name]))) {
        const site = covering.find((one) => isEnabled(one[guard]))?.name
        if (site !== undefined)
          warn(`/listeners/${i}/routes/${j}/${guard}`, siteRuleMessages.siteGuardStays({ guard, site }))
      }
    }
  }
  return problems
}
