/** What sample requests cannot decide. Pure. */
import { exposureMessages } from '../../../messages/en/exposure.ts'
import type { Message } from '../../../messages/message.ts'
import type { Listener, Route } from '../../config/schema/document.ts'
import { setsHost } from '../../config/schema/rule-parts.ts'
import type { Rule } from '../../config/schema/rule.ts'
import { partsOf } from '../../config/sites/policy.ts'
import { matchesAllPaths } from '../../config/sites/route-hosts.ts'
import { hasPattern } from '../../config/sites/route-paths.ts'
import { asRoute, conditionsIn, guardingRules } from '../../config/sites/rule-effects.ts'
import { isEnabled, isRefusingRule } from '../../config/values/guards.ts'
import { prefixesOf } from './guards.ts'
import { pathsAsRoutes } from './path-samples.ts'
import type { View } from './view.ts'

/** Whether the route selects or rewrites requests in a way of which only examples are tried. */
export function hidesRequests(route: Route): boolean {
  const { hostRegex, values = [], alpn = [], notTls, headers = [], cookies = [], query = [] } = route.match ?? {}
  return (
    (hasPattern(route) && !matchesAllPaths(route)) ||
    (hostRegex ?? route.rewrite?.regex ?? route.rewrite?.target) !== undefined ||
    values.length + alpn.length > 0 ||
    notTls === true ||
    [...headers, ...cookies, ...query].some(({ name, regex }) => regex !== undefined || name.toLowerCase() === 'host')
  )
}

/** The same for a rule. Samples do not cover every combination of several rules' changes either. */
const isOpaque = (rule: Rule): boolean =>
  (rule.setPath ?? rule.setQuery ?? rule.setVariable) !== undefined ||
  setsHost(rule) ||
  conditionsIn(rule).map(asRoute).some(hidesRequests)

export const nameOf = ({ listener }: View, owner: Listener | Route): string =>
  owner === listener ? listener.name : `${listener.name}/${owner.name}`

/** The listener and routes of whose rules only examples are tried. Response rules are not run at all. */
export const ownersOfOpaqueRules = (view: View): (Listener | Route)[] =>
  [view.listener, ...view.routes].filter(
    (owner) => view.rulesOf(owner).some(isOpaque) || owner.responseRules?.some(isRefusingRule),
  )

const coversEveryone = (list: readonly string[] | undefined): boolean =>
  list?.some((prefix) => /\/[01]$/.test(prefix)) === true

/** Whether the client's address decides about requests. A listener's `allow` and `deny` act before any header is read. */
function checksRequestAddress({ listener, routes, selectors, rules, sites, model }: View): boolean {
  return (
    [...selectors, ...guardingRules(rules).flatMap(conditionsIn)].some(
      ({ match }) => match !== undefined && match.sources.length > 0,
    ) ||
    [listener, ...routes, ...sites.flatMap(partsOf)].some(
      (owner) => isEnabled(owner.geo) || prefixesOf(owner, model.lists).length > 0,
    )
  )
}

export const checksAddress = (view: View): boolean =>
  checksRequestAddress(view) || view.prefixes.some((list) => list.length > 0)

/** The settings by which every peer may state the address that guards go by. */
export function unlimitedTrustIn(view: View): string[] {
  const { clientAddress, proxyProtocol, trustedSources = [] } = view.listener
  const { trusted, trustedLists = [] } = clientAddress ?? {}
  const byHeader = [trusted, ...trustedLists.map((name) => view.model.lists.get(name))].some(coversEveryone)
  const byProtocol = proxyProtocol === 'accept' && (trustedSources.length === 0 || coversEveryone(trustedSources))
  return [
    ...(byHeader && checksRequestAddress(view) ? ['clientAddress'] : []),
    ...(byProtocol && checksAddress(view) ? ['trustedSources'] : []),
  ]
}

export function uncheckedIn(view: View): Message[] {
  const { listener, routes, sites, model } = view
  const scripts = new Set([listener, ...routes, ...sites.flatMap(partsOf)].flatMap((owner) => owner.scripts ?? []))
  return [
    ...unlimitedTrustIn(view).map((field) => exposureMessages.anyClientAddress({ listener: listener.name, field })),
    ...[...scripts].map((name) => exposureMessages.uncheckedScript({ name })),
    ...routes
      .filter((route) => hidesRequests(route) || model.servers.hidesHosts(route))
      .map(({ name }) => exposureMessages.uncheckedPattern({ name: `${listener.name}/${name}` })),
    ...sites
      .flatMap(pathsAsRoutes)
      .filter(hidesRequests)
      .map(({ name }) => exposureMessages.uncheckedPattern({ name })),
    ...ownersOfOpaqueRules(view).map((owner) => exposureMessages.uncheckedRules({ name: nameOf(view, owner) })),
    ...sites
      .filter((site) => model.derived.ambiguous.includes(site))
      .map(({ name }) => exposureMessages.uncheckedServers({ name })),
  ]
}
