/** Applies the result of a review to its site, and to no other. */
import type {
  ConfigurationDocument,
  ExpandedDocument,
  Listener,
  Problem,
  Route,
} from '../../../config/schema/document.ts'
import type { SitePolicy } from '../../../config/schema/site.ts'
import { nameLike } from '../../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { inheritedFields } from '../../../config/inheritance/fields.ts'
import { inherit } from '../../../config/inheritance/inherit.ts'
import { withoutDefaults, withSetting } from '../../../config/inheritance/write.ts'
import { sameValue } from '../../../config/values/compare.ts'
import { without } from '../../../config/values/fields.ts'
import { originOf } from '../../../config/expansion/origins.ts'
import { wafMessages } from '../messages/en.ts'
import type { WafExclusion } from '../schema.ts'
import { storedEdit, withSiteExclusions } from '../site-entry.ts'
import {
  isInspected,
  hasWafException,
  wafPartsAt,
  withSiteWafs,
  type OwnWaf,
  type WafSettings,
} from '../site-settings.ts'
import { covers } from './merge.ts'
import {
  coversOtherSites,
  exclusionsOf,
  exclusionsOfPart,
  findSite,
  hostsOf,
  isBlocking,
  placeOf,
  problemAt,
  uninspectedParts,
  type Part,
  type Site,
} from './site.ts'
import type { Revision } from '../../../config/revision/revision.ts'

export interface Tuning {
  readonly exclusions: readonly WafExclusion[]
  readonly block: boolean
}

const missingFrom = (stored: readonly WafExclusion[], wanted: readonly WafExclusion[]): WafExclusion[] =>
  wanted.filter((one) => !stored.some((other) => covers(other, one)))

/** The site's entry in `sites` takes what it can, and its routes the rest. */
export function tuned(revision: Revision, site: Site, tuning: Tuning): ConfigurationDocument | Problem {
  const { host } = site
  const document = revision.expanded
  const policy = host === undefined ? undefined : tunedPolicy(document, site, tuning)
  if (policy === undefined) return tunedRoutes(revision, site, tuning)
  const { sites = [] } = document
  const next = storedEdit(revision.expansion, {
    ...document,
    sites: site.policy ? sites.with(sites.indexOf(site.policy), policy) : [...sites, policy],
  })
  if ('field' in next) return next
  const withPolicy = revision.next(next)
  return tunedRoutes(withPolicy, findSite(withPolicy.expanded, { host: host! }) as Site, tuning)
}

function tunedPolicy(document: ExpandedDocument, site: Site, { exclusions, block }: Tuning): SitePolicy | undefined {
  const switches = block && !isBlocking(site)
  const waf = switches && !isEnabled(site.policy?.waf) ? commonSettings(document, site) : undefined
  const policy = waf === undefined ? site.policy : { ...(site.policy ?? newPolicy(document, site)), waf }
  if (policy === undefined) return undefined
  return withSiteWafs(policy, (settings, inherits) => {
    const { exclusions: own = [] } = settings
    const stored = own.filter(({ host }) => host === undefined)
    const added = inherits ? [] : missingFrom([...stored, ...(site.policy?.waf ? [] : exclusionsOf(site))], exclusions)
    return {
      ...settings,
      ...(switches && { mode: 'block' }),
      ...(added.length > 0 && { exclusions: [...own, ...added] }),
    }
  })
}

function newPolicy({ sites }: ExpandedDocument, { hosts }: Site): SitePolicy {
  const wanted = nameLike(hosts[0]!)
  let name = wanted
  for (let number = 2; siteIndexOf(sites).byName.has(name); number++) name = `${wanted}-${number}`
  return { name, hosts: [...hosts] }
}

/** Settings for the whole site that change only its mode. Undefined: there are none, or other sites would get them. */
function commonSettings(document: ExpandedDocument, site: Site): OwnWaf | undefined {
  if (site.hasOptOut || site.waf === undefined || coversOtherSites(document, site.hosts)) return undefined
  const onlyMode = uninspectedParts(site).length === 0 ? ({ mode: 'block' } as const) : undefined
  if (onlyMode !== undefined && site.parts.some(({ route }) => route?.waf === undefined)) return onlyMode
  // The site gets the settings of its main route, for its exclusions and for the requests that have no WAF so far.
  const waf: OwnWaf = withoutDefaults(inheritedFields['waf']!, { ...site.waf, exclusions: exclusionsOf(site) })
  const tuningOf = (settings: WafSettings): object => without(settings, 'enabled', 'mode', 'exclusions')
  const keepsSettings = ({ listener, route, waf: old }: Part): boolean =>
    old === undefined || sameValue(tuningOf(old), tuningOf(inherit('waf', [listener, { waf }, route])!))
  return site.parts.every(keepsSettings) ? waf : onlyMode
}

interface RouteChange {
  readonly waf: WafSettings | undefined
  readonly added: readonly WafExclusion[]
}

function tunedRoutes(revision: Revision, site: Site, tuning: Tuning): ConfigurationDocument | Problem {
  const { stored, expanded: document, expansion } = revision
  const changes = new Map<Listener, Map<Route | undefined, RouteChange>>()
  const ofEntries = new Map<string, WafExclusion[]>()
  for (const part of site.parts) {
    let change = changeOf(part, site, tuning)
    if ('field' in change) return change
    const follower = part.route === undefined && change.waf && siteWithListenersMode(document, part.listener)
    if (follower) return problemAt('/listener', wafMessages.siteWouldBlock({ name: follower.name }))
    const entry = originOf(expansion, part.route)?.site
    if (entry !== undefined && change.added.length > 0) {
      ofEntries.getOrInsert(entry, []).push(...change.added)
      change = { ...change, added: [] }
    }
    changes.set(part.listener, (changes.get(part.listener) ?? new Map()).set(part.route, change))
  }
  const listeners = document.listeners.map((one) =>
    changes.has(one) ? tunedListener(document, one, changes.get(one)!) : one,
  )
  const next = storedEdit(expansion, { ...document, listeners })
  // A site can block while its listener only detects, but not the reverse.
  if ('field' in next && site.host === undefined) {
    const { name } = stored.sites![Number(next.field.split('/')[2])]!
    return problemAt('/listener', wafMessages.siteWouldBlock({ name }))
  }
  if ('field' in next) return next
  return [...ofEntries].reduce((result, [name, added]) => withSiteExclusions(result, name, added), next)
}

/** A site whose WAF, or that of one of its paths, inherits its mode from the listener. */
function siteWithListenersMode(document: ExpandedDocument, listener: Listener): SitePolicy | undefined {
  const inspected = new Set(wafPartsAt(document, listener))
  return document.sites?.find(
    (site) =>
      site.waf?.mode === undefined &&
      [site, ...(site.paths ?? [])].some((part) => inspected.has(part) && part.waf!.mode === undefined),
  )
}

function changeOf(part: Part, site: Site, { exclusions, block }: Tuning): RouteChange | Problem {
  const switches = block && !isBlocking({ ...site, parts: [part] })
  const settings = part.waf ?? (site.waf && { ...site.waf, exclusions: exclusionsOf(site) })
  if (switches && (settings === undefined || part.hasException))
    return problemAt('/host', wafMessages.sharedPolicy({ host: site.host! }))
  const waf = switches ? { ...settings!, mode: 'block' as const } : undefined
  const added = switches || part.all.length > 0 ? missingFrom(exclusionsOfPart(part, site), exclusions) : []
  if (!switches && added.length === 0) return { waf, added }
  const listed = hostsOf(part.route)
  if (site.host === undefined || listed.some((one) => site.hosts.includes(one))) {
    const host = listed.find((one) => !site.hosts.includes(one))
    return host === undefined
      ? { waf, added }
      : problemAt('/host', wafMessages.sharedRoute({ route: part.route!.name, host }))
  }
  if (switches || site.hosts.some((host) => host.startsWith('*')))
    return problemAt('/host', wafMessages.commonRoute({ place: placeOf(part), host: site.host }))
  return { waf, added: added.flatMap((one) => site.hosts.map((host) => ({ ...one, host }))) }
}

function tunedListener(
  { sites }: ExpandedDocument,
  listener: Listener,
  changes: ReadonlyMap<Route | undefined, RouteChange>,
): Listener {
  const defaultPool = changes.get(undefined)
  const blocksBySite = (host: string): boolean =>
    siteIndexOf(sites)
      .covering(host, listener.name)
      .some((site) => isEnabled(site.waf) && site.waf!.mode === 'block' && !hasWafException(site))
  const routes = listener.routes.map((route): Route => {
    const change = changes.get(route)
    const inheritsMode = route.waf?.mode === undefined && route.waf?.enabled !== false
    const followsSwitch = defaultPool?.waf !== undefined && inheritsMode && route.redirect === undefined
    // Another site keeps the mode that it has inherited so far.
    if (change === undefined)
      return followsSwitch && !hostsOf(route).every(blocksBySite)
        ? { ...route, waf: { ...route.waf, mode: listener.waf!.mode } }
        : route
    const { waf, added } = change
    const wafExclusions = [...(route.wafExclusions ?? []), ...added]
    const switched =
      followsSwitch || waf === undefined
        ? route
        : isInspected(listener, route)
          ? { ...route, waf: { ...route.waf, mode: waf.mode } }
          : withSetting({ ...route, waf: { mode: waf.mode } }, 'waf', waf, [[listener]])
    return { ...switched, ...(wafExclusions.length > 0 && { wafExclusions }) }
  })
  const own = [...(listener.defaultPoolWafExclusions ?? []), ...(defaultPool?.added ?? [])]
  return {
    ...listener,
    ...(defaultPool?.waf && { waf: defaultPool.waf }),
    routes,
    ...(own.length > 0 && { defaultPoolWafExclusions: own }),
  }
}
