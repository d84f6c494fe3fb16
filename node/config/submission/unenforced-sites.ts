/** Finds where clients reach a site's names or servers, and its policy cannot be enforced. Pure. */
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { atOnce, type Steps } from '../../base/slices/steps.ts'
import { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Problem, Route } from '../schema/document.ts'
import { isDisabled } from '../schema/effective.ts'
import { isServing } from '../schema/maintenance.ts'
import { settingNamesOf, type SitePolicy } from '../schema/site.ts'
import { derivedGuardsOf, isCommonService, restricts, unknownHost } from '../sites/derived-guards.ts'
import { coveringRoutes, isHttp, reachedRoutes, routesWithDefault, siteNames } from '../sites/reach.ts'
import { namesOf } from '../sites/route-hosts.ts'
import { RouteServers } from '../sites/route-servers.ts'
import { changesHosts } from '../sites/rule-effects.ts'
import { holdsOn, siteIndexOf } from '../sites/site-index.ts'
import { routeHostCovers, routeHostsCovering } from '../values/host-patterns.ts'
import { entriesWith } from '../values/per-part.ts'
import type { Revision } from '../revision/revision.ts'

interface Gap {
  readonly field: string
  readonly message: Message
  /** Identifies an error across revisions. A warning has none. */
  readonly errorKey?: string
}

interface UnservedHost {
  readonly site: string
  readonly host: string
  readonly field: string
}

/** A route, or a default pool, whose requests Haechi does not read. */
interface OpaqueRoute {
  readonly listener: Listener
  readonly route: Route
  readonly field: string
}

const problemOf = ({ field, message }: Gap): Problem => ({ field, ...coded('message', message) })
const hasSettings = (site: SitePolicy): boolean =>
  [site, ...(site.paths ?? [])].some((owner) => settingNamesOf(owner).length > 0)

/** @param current the active revision; what it has already does not block other changes */
export function unenforcedSiteErrors(revision: Revision, current?: Revision): Problem[] {
  const errors = atOnce(siteGapsOf(revision)).filter(({ errorKey }) => errorKey !== undefined)
  if (errors.length === 0 || current === undefined) return errors.map(problemOf)
  const known = new Set(atOnce(siteGapsOf(current)).map(({ errorKey }) => errorKey))
  return errors.filter(({ errorKey }) => !known.has(errorKey)).map(problemOf)
}

export const unenforcedSiteWarnings = (revision: Revision): Problem[] =>
  atOnce(siteGapsOf(revision))
    .filter(({ errorKey }) => errorKey === undefined)
    .map(problemOf)

export const siteGapsOf = (revision: Revision): Steps<readonly Gap[]> => revision.indexInSteps(findGaps)

function* findGaps(revision: Revision): Steps<readonly Gap[]> {
  const document = revision.expanded
  if (document.sites === undefined) return []
  const listed = new Set(siteNames(revision.effective))
  const unlisted = document.sites.filter(({ hosts }) => !hosts.some((host) => listed.has(host.toLowerCase())))
  const ambiguous = unlisted.length === 0 ? [] : yield* ambiguousSites(revision)
  return [
    ...ambiguous,
    ...(yield* opaqueGaps(revision, unlisted)),
    ...(yield* unservedHosts(document)).map(({ field, host }) => ({
      field,
      message: siteRuleMessages.unserved({ host }),
    })),
  ]
}

function* ambiguousSites({ expanded: document, effective }: Revision): Steps<Gap[]> {
  const names = new Set((yield* derivedGuardsOf(effective)).ambiguous.map(({ name }) => name))
  return document.sites!.flatMap((site, index) => {
    if (!names.has(site.name)) return []
    const message = siteRuleMessages.ambiguous({ site: site.name })
    return { field: `/sites/${index}/hosts`, message, ...(restricts(site) && { errorKey: site.name }) }
  })
}

/** A typing error in a host guards nothing. A disabled route or listener counts, because it may be enabled again. */
export function* unservedHosts(
  document: ExpandedDocument,
  counts: (site: SitePolicy, host: string) => boolean = () => true,
  admits: (listener: Listener, host: string) => boolean = () => true,
): Steps<UnservedHost[]> {
  const gaps: UnservedHost[] = []
  // A name that is passed through has a warning of its own.
  const passed = document.listeners.filter((one) => !isHttp(one)).flatMap(({ routes }) => routes.flatMap(namesOf))
  const names = [...siteNames(document), ...passed]
  const listed = new Set(names)
  const listeners = document.listeners.filter(isHttp)
  // A redirect, a refusal or one path for all hosts does not show that a name is meant.
  const serves = (route: Route): boolean => route.hosts.length > 0 || (isServing(route) && !isCommonService(route))
  const takesOtherNames = (listener: Listener): boolean =>
    changesHosts(listener) ||
    routesWithDefault(listener).some((route) => route.hosts.length === 0 || route.match?.hostRegex !== undefined)
  let open: Listener[] | undefined
  for (const [i, site] of document.sites!.entries())
    for (const [j, host] of namesOf(site).entries()) {
      if ((site.listeners === undefined && listed.has(host)) || !counts(site, host)) continue
      yield
      const below = host.startsWith('*.') ? names.filter((name) => routeHostCovers(host, name)) : []
      if (site.listeners === undefined && (below.length > 0 || routeHostsCovering(host).some((one) => listed.has(one))))
        continue
      const candidates =
        site.listeners === undefined
          ? (open ??= listeners.filter(takesOtherNames))
          : listeners.filter(({ name }) => holdsOn(site, name))
      const isServed = candidates.some(
        (one) =>
          changesHosts(one) ||
          (admits(one, host) && [host, ...below].some((name) => coveringRoutes(one, name).some(serves))),
      )
      if (!isServed) gaps.push({ field: `/sites/${i}/hosts/${j}`, site: site.name, host })
      if (gaps.length === ProblemList.limit) return gaps
    }
  return gaps
}

function* opaqueRoutes({ listeners }: ExpandedDocument): Generator<OpaqueRoute> {
  for (const [i, listener] of listeners.entries()) {
    if (isDisabled(listener) || listener.protocol === 'udp') continue
    const { routes } = listener
    for (const [j, route] of isHttp(listener)
      ? entriesWith(routes, 'passthrough')
      : routesWithDefault(listener).entries())
      if (!isDisabled(route) && route.passthrough !== false)
        yield { listener, route, field: `/listeners/${i}/${j < routes.length ? `routes/${j}` : 'pool'}` }
  }
}

function* opaqueGaps(revision: Revision, unlisted: readonly SitePolicy[]): Steps<Gap[]> {
  const document = revision.expanded
  const gaps: Gap[] = []
  const others: Omit<OpaqueRoute, 'listener'>[] = entriesWith(document.pools, 'xds')
    .filter(([, { xds }]) => !isDisabled(xds!))
    .map(([index, { name }]) => ({ field: `/pools/${index}/xds`, route: { name, hosts: [], paths: [], pool: name } }))
  for (const opaque of opaqueRoutes(document)) {
    const byName = namedGaps(document, opaque)
    if (byName.length === 0) others.push(opaque)
    gaps.push(...byName)
    yield
  }
  if (others.length === 0) return gaps
  const servers = new RouteServers(document)
  const wanted = new Set(others.flatMap(({ route }) => servers.of(route, unknownHost)))
  const sites = yield* guardedServers(revision, unlisted, (route) =>
    servers.of(route, unknownHost).filter((server) => wanted.has(server)),
  )
  for (const { route, field } of others) {
    const [site] = servers.of(route, unknownHost).flatMap((server) => sites.get(server) ?? [])
    if (site !== undefined) gaps.push({ field, message: siteRuleMessages.reachesServers({ site }) })
  }
  return gaps
}

/** It is an error if the site lists the very host, and promises guards on that listener. */
function namedGaps({ sites }: ExpandedDocument, { listener, route, field }: OpaqueRoute): Gap[] {
  const index = siteIndexOf(sites)
  const namesBelow = (wildcard: string): string[] =>
    [...index.byHost.keys()].filter(
      (name) => routeHostCovers(wildcard, name) && reachedRoutes(listener, name).includes(route),
    )
  const hosts = new Set(namesOf(route).flatMap((host) => (host.startsWith('*') ? [host, ...namesBelow(host)] : host)))
  return [...hosts].flatMap((host) =>
    index
      .covering(host, isHttp(listener) ? listener.name : undefined)
      .filter(hasSettings)
      .map((site) => {
        const isError = isHttp(listener) && index.byHost.get(host)?.includes(site) === true && restricts(site)
        const message = siteRuleMessages.passesThrough({ host, site: site.name })
        return { field, message, ...(isError && { errorKey: `${listener.name} ${host}` }) }
      }),
  )
}

/** For each server, the name of a site whose guards protect it. @param unlisted the sites that no route lists */
function* guardedServers(
  { expanded: document, effective }: Revision,
  unlisted: readonly SitePolicy[],
  serversOf: (route: Route) => string[],
): Steps<Map<string, string>> {
  const sites = new Map<string, string>()
  for (const listener of effective.listeners.filter(isHttp)) {
    for (const [at, route] of routesWithDefault(listener).entries()) {
      if (at % 64 === 0) yield
      const servers = serversOf(route)
      if (servers.length === 0) continue
      const served =
        route.hosts.length === 0
          ? unlisted.filter((site) => holdsOn(site, listener.name))
          : namesOf(route).flatMap((host) => siteIndexOf(document.sites).covering(host, listener.name))
      const site = served.find(restricts)
      if (site !== undefined) for (const server of servers) sites.set(server, site.name)
    }
  }
  return sites
}
