/** The path rules of a site: the targets and refusals of its `paths`. Pure. */
import { inherit } from '../../../config/inheritance/inherit.ts'
import { withSetting } from '../../../config/inheritance/write.ts'
import { hasTarget, poolNameOf, usualPoolName, withoutTarget } from '../../../config/expansion/own-pools.ts'
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { EntryRoute } from '../../../config/schema/site-routing.ts'
import type { EntryPath, SiteEntry } from '../../../config/schema/site.ts'
import { freeName } from '../../../config/sites/route-hosts.ts'
import { prefixOf } from '../../../config/sites/route-paths.ts'
import { without } from '../../../config/values/fields.ts'
import type { PathRule } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { originFields, originText } from './redirect-origin.ts'
import type { SiteDraft } from './draft.ts'
import { pathIn, withoutAction, withPath } from './entries.ts'
import { endFrontPageRedirect, redirectFrontPage } from './front-page.ts'
import { confirmRedirectedRefusal, openPath, putRefusal, removeRefusal } from './refusals.ts'
import { membersFor, serversAt } from './servers.ts'
import { addsSlash, checkReached, confirmLostRedirect, overtake, prefixOfRule, sharedRewrite } from './rule-routes.ts'

/** Accepts `/api`, `/api/` and `/api/*`. */
export function readPath({ out }: SiteDraft, text: string, field: string): string | undefined {
  const typed = text.trim().replace(/\/\*$/, '')
  if (!/^\/+[^/]/.test(typed) || /[?#*]|\/\.\.?(\/|$)/.test(typed) || !typed.isWellFormed())
    return out.refuse(field, siteMessages.invalidPath({ text }))
  return prefixOf(typed.replaceAll(/[^!-~]+/g, (part) => encodeURIComponent(part)))
}

export function putRule(draft: SiteDraft, rule: PathRule, field: string): void {
  const { out, results } = draft
  const { pool, servers, redirect, status, permanent, keepPath, replacePrefix } = rule
  const isFrontPage = rule.path === '/' && redirect !== undefined
  const path = isFrontPage ? '/' : readPath(draft, rule.path, `${field}/path`)
  if (path === undefined) return
  if ([pool, servers, redirect, status].filter((one) => one !== undefined).length !== 1)
    return out.refuse(field, siteMessages.exactlyOne({ fields: ['pool', 'servers', 'redirect', 'status'] }))
  if (redirect === undefined && (permanent || keepPath)) return out.refuse(field, siteMessages.needsRedirect())
  if (replacePrefix !== undefined && (pool ?? servers) === undefined)
    return out.refuse(`${field}/replacePrefix`, siteMessages.prefixNeedsPool())
  if (replacePrefix !== undefined && !/^\/[!-~]*$/.test(replacePrefix.replace(/[?#*]|\/\.\.?(\/|$)/, ' ')))
    return out.refuse(`${field}/replacePrefix`, siteMessages.invalidPath({ text: replacePrefix }))
  if (isFrontPage) {
    const target = redirection(draft, { ...rule, keepPath: false }, field)
    return target && redirectFrontPage(draft, target.redirect!, `${field}/redirect`)
  }
  if (status !== undefined) {
    putRefusal(draft, path, status, field)
    return void results.push(siteMessages.resultRefused({ path, status }))
  }
  const old = pathIn(draft.entry, path) ?? { path }
  const target = redirect === undefined ? forwarding(draft, old, rule, field) : redirection(draft, rule, field)
  if (target === undefined) return
  if (redirect === undefined) confirmLostRedirect(draft, path)
  if (redirect === undefined && old.redirect !== undefined) confirmRedirectedRefusal(draft, path)
  // A route that was behind a refusal or a redirect does not pass its rewrite on.
  const wasHidden = openPath(draft, path, field) || old.redirect !== undefined
  const prefix = replacePrefix ?? (wasHidden ? path : undefined)
  if (redirect === undefined) dropRefusingRoutes(draft, path)
  const rewrite = redirect === undefined && sharedRewrite(draft, path)
  draft.edit((entry) =>
    withPath(entry, path, (present) => {
      // Files or a map stay if they have a pool behind them already.
      const hasPool = (present.servers ?? present.pool ?? present.pools) !== undefined
      const replaced = ['redirect', 'respond', ...(hasPool ? [] : ['static', 'poolMap'])]
      const rest = redirect === undefined ? without(present, ...replaced) : withoutAction(present)
      return {
        ...(rewrite && { rewrite }),
        ...(servers !== undefined && present.servers !== undefined ? without(rest, 'serverTls') : withoutTarget(rest)),
        ...target,
      }
    }),
  )
  out.trace(
    `/sites/${draft.stored.sites!.indexOf(draft.entry!)}/paths/${draft.entry!.paths!.indexOf(pathIn(draft.entry, path)!)}`,
    servers === undefined ? field : `${field}/servers`,
  )
  if (redirect === undefined && prefix !== undefined) setPrefix(draft, path, prefix)
  out.steps.push(siteMessages.putsRule({ path, name: draft.entry!.name }))
  overtake(draft, path)
  checkReached(draft, path, field)
  const name = poolNameOf(draft.entry!, pathIn(draft.entry, path)!)
  if (name === undefined) {
    const { prefix: moved, location, status: code } = target.redirect!
    const text = moved === undefined ? location! : originText(target.redirect!) + prefixOf(moved)
    return void results.push(
      moved === undefined
        ? siteMessages.resultRedirected({ path, target: text })
        : siteMessages.resultMoved({ path, target: text, status: code }),
    )
  }
  const fresh = target.servers?.filter((member) => !old.servers?.includes(member)) ?? []
  draft.trials.push({
    field: `${field}/servers`,
    pool: name,
    members: fresh.map((member) => member.name),
    isNeeded: fresh.length === target.servers?.length,
  })
  results.push(
    replacePrefix === undefined
      ? siteMessages.resultForwarded({ path, name })
      : siteMessages.resultRewritten({ path, name, target: `${prefixOf(replacePrefix)}/page` }),
  )
}

/** Servers that the path has already keep their names and states, and their pool keeps its name and settings. */
function forwarding(
  draft: SiteDraft,
  old: EntryPath,
  { pool, servers }: PathRule,
  field: string,
): Partial<EntryPath> | undefined {
  const { out, entry } = draft
  if (pool !== undefined) {
    if (pool === poolNameOf(entry!, old)) return without(old, 'path', 'redirect', 'deny', 'status', 'except')
    return draft.poolNamed(pool) === undefined
      ? out.refuse(`${field}/pool`, siteMessages.noPool({ name: pool }))
      : { pool }
  }
  const read = serversAt(draft, servers!, `${field}/servers`)
  if (read.length === 0) return undefined
  const usual = usualPoolName(entry!, old)
  const name =
    old.servers === undefined
      ? freeName(usual, new Set(draft.document.pools.map((one) => one.name)))
      : poolNameOf(entry!, old)!
  const serverTls = read[0]!.scheme === 'https' && {
    serverTls: old.serverTls ?? ({ enabled: true } as NonNullable<EntryPath['serverTls']>),
  }
  return { servers: membersFor(read, old.servers), ...(name !== usual && { poolName: name }), ...serverTls }
}

function redirection(
  { host, out }: SiteDraft,
  { redirect = '', permanent, keepPath }: PathRule,
  field: string,
): Partial<EntryPath> | undefined {
  const target = /^(\/|https?:\/\/)[!-~]*$/.test(redirect) ? URL.parse(redirect, `https://${host}`) : null
  if (target === null) return out.refuse(`${field}/redirect`, siteMessages.invalidTarget({ text: redirect }))
  const common = { status: permanent ? 301 : 302, keepQuery: true } as const
  if (!keepPath) return { redirect: { ...common, location: redirect } }
  if (/[?#*]/.test(redirect) || target.username !== '')
    return out.refuse(`${field}/redirect`, siteMessages.invalidPath({ text: redirect }))
  return { redirect: { ...common, ...(!/^\/(?!\/)/.test(redirect) && originFields(target)), prefix: target.pathname } }
}

/** The path itself as the prefix removes a rewrite, also one that a route of the site has for it. */
function setPrefix(draft: SiteDraft, path: string, prefix: string): void {
  const inherited = draft.entry!.routes?.find((route) => prefixOfRule(route) === path)?.rewrite
  draft.edit((entry) =>
    withPath(entry, path, (owner) => {
      const rewrite = {
        ...without(
          inherit<object>('rewrite', [{ rewrite: inherited }, owner]) ?? {},
          'prefix',
          'regex',
          'replacement',
          'target',
          'last',
          'decodeSlashes',
        ),
        ...((prefixOf(prefix) !== path || inherited) && { prefix }),
      }
      if (Object.keys(rewrite).length === 0) return without(owner, 'rewrite')
      const own = { ...owner, rewrite: { ...owner.rewrite, ...('prefix' in rewrite && { prefix }) } }
      return withSetting(own, 'rewrite', rewrite, [[{ rewrite: inherited }]])
    }),
  )
}

const withRoutes = (entry: SiteEntry, routes: EntryRoute[]): SiteEntry =>
  routes.length === 0 ? without(entry, 'routes') : { ...entry, routes }

/** A route of the site that refuses or redirects exactly this path gives way to its new target. */
function dropRefusingRoutes(draft: SiteDraft, path: string): void {
  const found =
    draft.entry!.routes?.filter((route) => prefixOfRule(route) === path && !isServing({ hosts: [], ...route })) ?? []
  if (found.length > 0)
    draft.edit((entry) =>
      withRoutes(
        entry,
        entry.routes!.filter((route) => !found.includes(route)),
      ),
    )
}

export function removeRule(draft: SiteDraft, text: string, field: string): void {
  const { out } = draft
  if (text === '/') return endFrontPageRedirect(draft, field)
  const path = readPath(draft, text, field)
  if (path === undefined) return
  const wasRefused = removeRefusal(draft, path)
  const placed = draft.routes.find(({ route }) => prefixOfRule(route) === path)
  if (!wasRefused && placed === undefined) return out.refuse(field, siteMessages.noRule({ path }))
  draft.results.push(siteMessages.resultNoRule({ path }))
  if (placed === undefined || (wasRefused && draft.entry === undefined) || !draft.requireEntry(field)) return
  const entry = draft.entry!
  const gone = entry.routes?.filter((route) => prefixOfRule(route) === path || addsSlash(route, path)) ?? []
  const old = pathIn(entry, path)
  if (gone.length === 0 && !(old && (hasTarget(old) || (old.rewrite ?? old.timeouts)))) {
    if (!wasRefused)
      out.refuse(
        field,
        siteMessages.noEffect({ url: draft.host + path, route: placed.route.name, listener: placed.listener.name }),
      )
    return
  }
  confirmLostRedirect(draft, path)
  const next = withPath(
    withRoutes(entry, entry.routes?.filter((route) => !gone.includes(route)) ?? []),
    path,
    (present) => without(withoutAction(present), 'before'),
  )
  if (!hasRouting(next)) return out.refuse(field, siteMessages.lastRule({ path }))
  draft.edit(() => next, field)
  out.steps.push(siteMessages.removesRule({ path, name: entry.name }))
}
