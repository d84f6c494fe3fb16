/** Validates the names, hosts and listeners of sites, and the core's settings in them. Features check their own. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Steps } from '../../base/slices/steps.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener } from '../schema/document.ts'
import type { StateMark } from '../schema/operational-state.ts'
import { partsOfSite, type SitePart } from '../schema/site-parts.ts'
import type { SitePolicy } from '../schema/site.ts'
import { entriesWith } from '../values/per-part.ts'
import { checkErrorPages, checkPageVariables, checkRewrites } from './http.ts'
import { checkRateLimit, checkRequestIdEdits } from './limits.ts'
import { checkHeaderEdits } from './route.ts'
import { checkSitePaths } from './site-paths.ts'
import { checkTemplate, ownTemplates } from './templates.ts'
import { unknownName } from './wording.ts'

const sitesPerStep = 256

export function* checkSites({ sites, listeners, operationalState }: ExpandedDocument, out: ProblemList): Steps {
  if (sites === undefined) return
  if (!out.hasSameSiteHosts) yield* checkHosts(sites, operationalState ?? [], out)
  const byName = new Map(listeners.map((listener) => [listener.name, listener]))
  for (const [index, site] of entriesWith(sites, 'listeners'))
    checkListenerNames(site.listeners!, byName, `/sites/${index}/listeners`, out)
  const hasSameListeners = listeners.every((one) => out.unchanged.has(one) || out.changedRoutes.has(one))
  const ofAll = distinctListeners(listeners)
  for (const [index, site] of sites.entries()) {
    const isUnchanged = out.unchanged.has(site)
    if (isUnchanged && hasSameListeners) continue
    yield
    const own = site.listeners && distinctListeners(site.listeners.flatMap((name) => byName.get(name) ?? []))
    for (const part of partsOfSite(site, index)) checkSettings(part, own ?? ofAll, out)
    if (isUnchanged) continue
    checkErrorPages(site.errorPages ?? [], `/sites/${index}/errorPages`, out)
    checkSitePaths(site, `/sites/${index}/paths`, out)
  }
}

/** A host has at most one site on each listener. */
function* checkHosts(sites: readonly SitePolicy[], marks: readonly StateMark[], out: ProblemList): Steps {
  // Such an entry is in no file, so its name would not help.
  const isOnlyMaintenance = (site: SitePolicy): boolean =>
    marks.some(({ name, state, declared }) => state && !declared && name === `sites/${site.name}/maintenance`)
  const byHost = new Map<string, SitePolicy[]>()
  for (const [index, site] of sites.entries()) {
    if (index % sitesPerStep === 0 || site.listeners !== undefined) yield
    if (site.hosts.length === 0) out.add(`/sites/${index}/hosts`, siteRuleMessages.noHosts())
    for (const [at, written] of site.hosts.entries()) {
      const host = written.toLowerCase()
      const earlier = byHost.get(host) ?? []
      const other = earlier.find((one) => shareListener(one, site))
      const field = `/sites/${index}/hosts/${at}`
      if (other === undefined) byHost.set(host, [...earlier, site])
      else if (other === site) out.add(field, siteRuleMessages.listedTwice({ name: host }))
      else if (isOnlyMaintenance(other) || isOnlyMaintenance(site))
        out.add(field, siteRuleMessages.hostInMaintenance({ host }))
      else out.add(field, siteRuleMessages.hostTaken({ host, site: other.name }))
    }
  }
}

const shareListener = ({ listeners: a }: SitePolicy, { listeners: b }: SitePolicy): boolean =>
  a === undefined || b === undefined || a.some((name) => b.includes(name))

function checkListenerNames(
  names: readonly string[],
  known: ReadonlyMap<string, Listener>,
  field: string,
  out: ProblemList,
): void {
  if (names.length === 0) out.add(field, siteRuleMessages.noListeners())
  for (const [at, name] of names.entries()) {
    if (out.full) return
    const protocol = known.get(name)?.protocol
    if (protocol === undefined) out.add(`${field}/${at}`, unknownName(rulesMessages.listener(), name, known.keys()))
    else if (!protocol.startsWith('http')) out.add(`${field}/${at}`, siteRuleMessages.notHttp({ name, protocol }))
    else if (names.indexOf(name) < at) out.add(`${field}/${at}`, siteRuleMessages.listedTwice({ name }))
  }
}

/** One serving listener for each way to identify requests. A site must not keep a controller from adding its own. */
function distinctListeners(listeners: readonly Listener[]): Listener[] {
  const serving = listeners.filter(
    ({ protocol, managedBy, redirectToHttps, clientAddress }) =>
      protocol.startsWith('http') &&
      managedBy === undefined &&
      (redirectToHttps === undefined || clientAddress !== undefined),
  )
  return [...new Map(serving.map((one) => [JSON.stringify([one.requestId, one.trace]), one])).values()]
}

function checkSettings({ owner, field }: SitePart, listeners: readonly Listener[], out: ProblemList): void {
  const hasRequestIds = listeners.every(({ requestId }) => requestId !== undefined)
  checkRewrites(owner, field, hasRequestIds, out)
  if ('errorPages' in owner) checkPageVariables(owner.errorPages, `${field}/errorPages`, hasRequestIds, out)
  for (const use of ownTemplates(owner, field)) checkTemplate(use, out, hasRequestIds)
  if (owner.rateLimit !== undefined) checkRateLimit(owner.rateLimit, `${field}/rateLimit`, true, out)
  if (owner.headers === undefined) return
  checkHeaderEdits(owner.headers, `${field}/headers`, out)
  for (const listener of listeners) checkRequestIdEdits(listener, owner.headers, `${field}/headers`, out)
}
