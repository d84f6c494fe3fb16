/** Validates the fields of a site that its expansion uses. The rules of pools and routes then check what it has made. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import type { Expansion } from '../expansion/expand.ts'
import { autoCertificate } from '../expansion/expanded-site.ts'
import type { Home } from '../expansion/homes.ts'
import { originOf } from '../expansion/origins.ts'
import { firstExactHost, modelPoolOf, poolNameOf, targetOwnerOf, type ServerOwner } from '../expansion/own-pools.ts'
import { poolSettingNames, routeKindsByField, routeSettingNames, routingFieldNames } from '../expansion/shapes.ts'
import { followsSite, hasRouting } from '../expansion/site-routes.ts'
import { inherit } from '../inheritance/inherit.ts'
import { shorterPaths } from '../inheritance/levels.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { RuleOwner } from '../schema/rule-parts.ts'
import type { EntryPath, SiteEntry } from '../schema/site.ts'
import type { Fields } from '../values/fields.ts'
import { refusesByRule } from '../values/guards.ts'
import { coversUrls, hasPathConditions } from '../values/site-path.ts'
import { checkUnique } from './unique-names.ts'

const givenIn = (owner: object, fields: readonly string[]): string[] =>
  fields.filter((field) => (owner as Fields)[field] !== undefined)

export function checkSiteRouting(expansion: Expansion, out: ProblemList): void {
  const { sites = [] } = expansion.stored
  for (const [index, site] of sites.entries()) {
    const field = `/sites/${index}`
    const homes = expansion.sites.get(site.name)?.homes
    if (homes !== undefined) checkListenerNames(site, homes, field, out)
    if (out.unchanged.has(site)) continue
    if (hasRouting(site)) checkEntry(site, field, out)
    else
      for (const [owner, at] of [[site, field] as const, ...pathsOf(site, field)])
        for (const name of givenIn(owner, routingFieldNames)) out.add(`${at}/${name}`, siteRuleMessages.needsTarget())
  }
  if (expansion.sites.size === 0) return
  for (const problem of expansion.problems) if (!out.full) out.problems.push(problem)
  checkRedirectedHosts(sites, out)
  checkDerivedNames(expansion, out)
}

const pathsOf = ({ paths = [] }: SiteEntry, field: string): (readonly [EntryPath, string])[] =>
  paths.map((path, at) => [path, `${field}/paths/${at}`])

function checkEntry(site: SiteEntry, field: string, out: ProblemList): void {
  const { certificate, additionalCertificates, listen = [], routes = [] } = site
  const needs = (name: string, other: string): void =>
    out.add(`${field}/${name}`, rulesMessages.needsField({ field: other }))
  for (const [owner, at] of [[site, field] as const, ...pathsOf(site, field)]) {
    checkTarget(owner, at, out)
    checkRouteSettings(site, owner, at, out)
    checkCanary(site, owner, at, out)
  }
  for (const [path, at] of pathsOf(site, field)) {
    if (hasPathConditions(path) && refusesByRule(path)) out.add(`${at}/match`, siteRuleMessages.conditionalRefusal())
    checkRefusals([site, ...shorterPaths(site, path)], path, at, out)
  }
  if (site.listen !== undefined && site.listeners !== undefined)
    out.add(`${field}/listeners`, rulesMessages.eitherOr({ one: 'listen', other: 'listeners' }))
  for (const [at, item] of listen.entries()) {
    const [one, other] = givenIn(item, [
      'listener',
      'vip',
      'address',
      ...(item.listener ? ['httpsPort', 'httpPort'] : []),
    ])
    if (other !== undefined) out.add(`${field}/listen/${at}/${other}`, rulesMessages.eitherOr({ one: one!, other }))
    if (item.before !== undefined && item.listener === undefined) needs(`listen/${at}/before`, 'listener')
    if (item.httpsPort && certificate === undefined) needs(`listen/${at}/httpsPort`, 'certificate')
  }
  if (certificate === undefined && additionalCertificates !== undefined) needs('additionalCertificates', 'certificate')
  if (site.acme !== undefined && ![certificate, ...(additionalCertificates ?? [])].includes(autoCertificate))
    needs('acme', 'certificate: auto')
  if (site.redirectFrom?.length && firstExactHost(site) === undefined)
    out.add(`${field}/redirectFrom`, siteRuleMessages.noRedirectTarget())
  checkUnique(routes, `${field}/routes`, 'name', out)
  for (const [at, route] of routes.entries()) {
    checkRefusals([site], route, `${field}/routes/${at}`, out)
    if (route.match?.hostRegex !== undefined)
      out.add(`${field}/routes/${at}/match/hostRegex`, siteRuleMessages.routeHosts())
    if (modelPoolOf(site) === undefined && followsSite(site, route))
      out.add(`${field}/routes/${at}`, siteRuleMessages.needsTarget())
  }
}

function checkTarget(owner: ServerOwner, field: string, out: ProblemList): void {
  // A site keeps its servers while it is redirected.
  const replies = 'path' in owner ? ['redirect', 'respond'] : ['respond']
  // Files and a map can have a pool behind them.
  const forwards = givenIn(owner, ['servers', 'pool', 'pools'])
  const actions = forwards.length > 0 ? forwards : givenIn(owner, ['static', 'poolMap']).slice(0, 1)
  const [one, other] = [...actions, ...givenIn(owner, replies)]
  if (other !== undefined) out.add(`${field}/${other}`, rulesMessages.eitherOr({ one: one!, other }))
  if (owner.servers?.length === 0) out.add(`${field}/servers`, siteRuleMessages.noServers())
  const lends = 'hosts' in owner && owner.paths?.some(({ servers }) => servers !== undefined) === true
  if (owner.servers === undefined)
    for (const name of givenIn(owner, ['poolName', ...(lends ? [] : poolSettingNames)]))
      out.add(
        `${field}/${name}`,
        owner.pool === undefined
          ? rulesMessages.needsField({ field: 'servers' })
          : siteRuleMessages.settingOfPool({ name: owner.pool }),
      )
  if ('percent' in owner) return
  if (owner.split !== undefined && (owner.pools ?? owner.canary) === undefined)
    out.add(`${field}/split`, rulesMessages.needsField({ field: 'pools' }))
}

function checkCanary(site: SiteEntry, owner: SiteEntry | EntryPath, field: string, out: ProblemList): void {
  const { canary } = owner
  if (canary === undefined) return
  checkTarget(canary, `${field}/canary`, out)
  const [name, target] = [poolNameOf(site, canary), targetOwnerOf(site, owner)]
  const needsServers = rulesMessages.needsField({ field: 'servers' })
  if (modelPoolOf(site, owner) === undefined) out.add(`${field}/canary`, needsServers)
  else if (name === undefined) out.add(`${field}/canary/percent`, needsServers)
  else if (name === poolNameOf(site, target) || target.pools?.some(({ pool }) => pool === name))
    out.add(`${field}/canary`, siteRuleMessages.canaryIsMain({ name }))
  if (Number(canary.percent.toFixed(1)) !== canary.percent)
    out.add(`${field}/canary/percent`, siteRuleMessages.percentStep())
}

/** The kind of route that a target gives. For a redirected site, it is that of its other target. */
function kindOf(target: SiteEntry | EntryPath): string | undefined {
  if (givenIn(target, ['servers', 'pool', 'pools', 'poolMap']).length > 0) return 'pool'
  return givenIn(target, ['static', 'respond', 'redirect'])[0]
}

/** Refuses a setting that neither the target of its owner uses, nor that of a path which inherits it. */
function checkRouteSettings(site: SiteEntry, owner: SiteEntry | EntryPath, field: string, out: ProblemList): void {
  const names = givenIn(owner, routeSettingNames)
  // A redirected site keeps its settings for later.
  if (names.length === 0 || (owner === site && site.redirect !== undefined)) return
  const target = targetOwnerOf(site, owner)
  const heirs = (site.paths ?? []).filter((path) => !('path' in owner) || coversUrls(owner, path))
  const kinds = [target, ...heirs].flatMap((one) => kindOf(one) ?? [])
  // The site's `routes` can have any action.
  const hasOtherTargets = site.routes !== undefined && (target !== owner || owner === site)
  const levels: object[] = 'path' in owner ? [site, ...shorterPaths(site, owner), owner] : [site]
  if (owner.mirror && inherit<Fields>('mirror', levels.slice(levels.indexOf(target)))?.['pool'] === undefined)
    out.add(`${field}/mirror`, rulesMessages.needsField({ field: 'pool' }))
  for (const name of names) {
    const needsOwn = target === owner && (name === 'rewrite' || name === 'mirror')
    const isUsed = (needsOwn ? [kindOf(owner)] : kinds).some((kind) => routeKindsByField[name]!.includes(kind ?? ''))
    // Users' files have these two on paths that lie below a redirect, or below no target.
    const isAccepted =
      target !== owner && (name === 'rewrite' || name === 'timeouts') && (kindOf(target) ?? 'redirect') === 'redirect'
    if (!isUsed && !isAccepted && (needsOwn || !hasOtherTargets))
      out.add(`${field}/${name}`, rulesMessages.needsField({ field: 'servers' }))
  }
}

/** The rules of all levels are one list, in which an outer rule that ends the list would skip an inner refusal. */
function checkRefusals(outer: readonly RuleOwner[], own: RuleOwner, field: string, out: ProblemList): void {
  for (const list of ['rules', 'responseRules'] as const) {
    const stops = (level: RuleOwner): boolean => level[list]?.some(({ stop, next }) => stop || next === 'stop') === true
    if (refusesByRule({ [list]: own[list] }) && outer.some(stops))
      out.add(`${field}/${list}`, siteRuleMessages.refusalAfterStop())
  }
}

/** `defaultOn` and a route's `listeners` can name only the site's own listeners. */
function checkListenerNames(site: SiteEntry, homes: readonly Home[], field: string, out: ProblemList): void {
  if ((site.defaultOn ?? site.routes ?? site.certificate ?? site.redirectToHttps) === undefined) return
  const check = (names: readonly string[] | undefined, at: string): void => {
    for (const [position, name] of names?.entries() ?? [])
      if (!homes.some(({ listener }) => listener.name === name))
        out.add(
          `${at}/${position}`,
          siteRuleMessages.notOwnListener({ name, names: homes.map(({ listener }) => listener.name) }),
        )
  }
  check(site.defaultOn, `${field}/defaultOn`)
  for (const [at, route] of site.routes?.entries() ?? []) check(route.listeners, `${field}/routes/${at}/listeners`)
  if (homes.length === 0 || homes.some(({ listener }) => listener.protocol === 'https')) return
  if (site.certificate !== undefined) out.add(`${field}/certificate`, siteRuleMessages.noHttpsListener())
  else if (site.redirectToHttps === true)
    out.add(`${field}/redirectToHttps`, rulesMessages.needsField({ field: 'certificate' }))
}

/** A name that is redirected cannot be served too. */
function checkRedirectedHosts(sites: readonly SiteEntry[], out: ProblemList): void {
  if (!sites.some(({ redirectFrom }) => redirectFrom !== undefined)) return
  const owners = new Map(
    sites.filter(hasRouting).flatMap((site) => site.hosts.map((host) => [host, site.name] as const)),
  )
  for (const [index, { name, redirectFrom = [] }] of sites.entries())
    for (const [at, host] of redirectFrom.entries()) {
      const site = owners.get(host)
      if (site === undefined) owners.set(host, name)
      else out.add(`/sites/${index}/redirectFrom/${at}`, siteRuleMessages.redirectTaken({ host, site }))
    }
}

/** Says how to resolve a conflict between the names of pools or orders, which nobody has typed. */
function checkDerivedNames(expansion: Expansion, out: ProblemList): void {
  const names = new Set<string>()
  for (const pool of expansion.document.pools) {
    const origin = names.has(pool.name) ? originOf(expansion, pool) : undefined
    if (origin !== undefined)
      out.add(`/sites/${origin.index}${origin.field}/servers`, siteRuleMessages.poolNameTaken({ name: pool.name }))
    names.add(pool.name)
  }
  names.clear()
  for (const order of expansion.document.acme?.certificates ?? []) {
    const origin = names.has(order.name) ? originOf(expansion, order) : undefined
    if (origin !== undefined)
      out.add(`/sites/${origin.index}${origin.field}`, siteRuleMessages.orderNameTaken({ name: order.name }))
    names.add(order.name)
  }
}
