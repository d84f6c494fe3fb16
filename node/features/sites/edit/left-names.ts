/** Deals with what depends on the names that a site gives up. Pure. */
import { firstExactHost } from '../../../config/expansion/own-pools.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { reachedRoutes } from '../../../config/sites/reach.ts'
import { same } from '../../../config/values/same.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { withParts } from './entries.ts'

type Redirect = NonNullable<Route['redirect']>

/** Points the monitors and the redirects of all entries that use a removed name at one that remains. */
export function retarget(draft: SiteDraft, removed: readonly string[]): void {
  const { stored, out } = draft
  const host = firstExactHost(draft.entry!)
  const monitors = stored.monitors?.map((monitor) => {
    const url = URL.parse(monitor.url)
    if (url === null || !removed.includes(url.hostname)) return monitor
    if (host === undefined) return out.refuse('/hosts', siteMessages.monitorNeedsHost()) ?? monitor
    url.hostname = host
    out.steps.push(siteMessages.movesMonitor({ name: monitor.name, host }))
    return { ...monitor, url: url.href }
  })
  if (monitors !== undefined) draft.set({ monitors })
  if (host === undefined || removed.length === 0) return
  const sites = stored.sites!.map((site) => {
    const next = withRedirects(site, (redirect) => withHost(redirect, removed, host))
    if (same(next, site)) return site
    out.steps.push(siteMessages.movesRedirect({ name: site.name, host }))
    return next
  })
  draft.set({ sites })
}

/** An entry in which the redirects of the site, its paths and routes, and of their rules, have passed `change`. */
function withRedirects(site: SiteEntry, change: (redirect: Redirect) => Redirect): SiteEntry {
  const changed = <Part extends { readonly redirect?: Redirect }>(part: Part): Part =>
    part.redirect === undefined ? part : { ...part, redirect: change(part.redirect) }
  return withParts(site, (part) => ({ ...changed(part), ...(part.rules && { rules: part.rules.map(changed) }) }))
}

/** A `location` can have variables, so it is no URL yet. The port stays. */
function withHost(redirect: Redirect, removed: readonly string[], host: string): Redirect {
  const replaced = (name: string): string => (removed.includes(name.toLowerCase()) ? host : name)
  return {
    ...redirect,
    ...(redirect.host && { host: redirect.host.replace(/^[^:]+/, replaced) }),
    ...(redirect.location && { location: redirect.location.replace(/(?<=^(?:https?:)?\/\/)[\w.-]+/i, replaced) }),
  }
}

/** Call after a site has left some names or listeners. If that opens a guard, a hard effect stops the change. */
export function warnOfFallThrough(draft: SiteDraft, hosts: readonly string[], left: readonly Listener[]): void {
  for (const listener of draft.document.listeners.filter(({ name }) => left.some((one) => one.name === name))) {
    const served = hosts.filter((host) => reachedRoutes(listener, host).some(isServing))
    if (served.length > 0)
      draft.out.warnings.push(siteMessages.fallsThrough({ hosts: served, listener: listener.name }))
  }
}
