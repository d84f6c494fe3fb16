/** Finds the guards on a site's routes that its entry in `sites` can express. Pure. */
import type { Message } from '../../../../messages/message.ts'
import type { Listener, Route } from '../../../config/schema/document.ts'
import { inheritedFields } from '../../../config/inheritance/fields.ts'
import { clearedBy, settingOf } from '../../../config/inheritance/inherit.ts'
import { guardForSite } from '../../../config/inheritance/write.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import type { SitePath } from '../../../config/schema/site.ts'
import { partsOf } from '../../../config/sites/policy.ts'
import { listenersOf, reachedRoutes } from '../../../config/sites/reach.ts'
import { hasConditions, isUnconditional, matchesAllPaths, namesOf } from '../../../config/sites/route-hosts.ts'
import { isBelow, overlaps, patternStartsOf, prefixOf, startsOf, takesAll } from '../../../config/sites/route-paths.ts'
import { isDenyRoute, isEnabled, refusesByRule, siteGuardNames } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { namesBelow, ownEntries, pathIn, lowerPrefixOf } from '../edit/entries.ts'
import { refusalOf } from '../edit/refusals.ts'
import { siteMessages } from '../messages/en.ts'
import { type Fold, Folds } from './folds.ts'
import { originOf } from '../../../config/expansion/origins.ts'
import { copiedSite } from '../edit/stored-copies.ts'
import type { SiteDraft } from '../edit/draft.ts'
import type { Revision } from '../../../config/revision/revision.ts'

type Guard = (typeof siteGuardNames)[number]
type Field = Exclude<Guard, 'deny'>

/** Guards that move together. */
export interface Move {
  readonly hosts: readonly string[]
  /** With `deny`, the routes are removed. Otherwise they lose these fields. */
  readonly guards: readonly Guard[]
  readonly routes: readonly Placed[]
  /** What the entry gets. The empty path is the site itself. */
  readonly parts: readonly SitePath[]
}

export interface Placed {
  readonly listener: Listener
  readonly route: Route
  /** The stored routes that `route` stands for. Undefined: it is stored itself. */
  readonly fold?: Fold | undefined
}

/** The routes that one name reaches on one listener. */
interface Table {
  readonly listener: Listener
  readonly routes: readonly Route[]
}

const fields = siteGuardNames.filter((name) => name !== 'deny')

const settingsOf = (owner: Pick<Route, Field> | undefined, group: readonly Field[]): Partial<SitePath> =>
  Object.fromEntries(
    group.filter((field) => isEnabled(owner?.[field])).map((field) => [field, guardForSite(field, owner!)]),
  )

const hasAny = (owner: Pick<Route, Field>, group: readonly Field[]): boolean =>
  group.some((field) => isEnabled(owner[field]))

/** Undefined: the route has another kind of condition. */
function prefixesOf(route: Route): string[] | undefined {
  if (isUnconditional(route)) return ['']
  const { pathRegex, pathsExact = [] } = route.match ?? {}
  const starts = patternStartsOf(route)
  const isPrefix = pathRegex === undefined || (starts.length > 0 && starts.every((start) => start.endsWith('/')))
  return hasConditions(route) || !isPrefix || pathsExact.length > 0
    ? undefined
    : [...route.paths, ...starts].map(prefixOf)
}

const mayMatchBelow = (route: Route, path: string): boolean =>
  overlaps(route, path) || startsOf(route).some((start) => isBelow(start, path))

export const stays = ({ listener, route }: Placed, guards: readonly Guard[], cause: Message): Message =>
  siteMessages.guardStays({
    guards: guards.filter((guard) => guard === 'deny' || isEnabled(route[guard])),
    route: route.name,
    listener: listener.name,
    cause,
  })

export class SiteMoves {
  readonly moves: Move[] = []
  /** The guards that stay, each with its cause. */
  readonly kept: Message[] = []
  readonly #site: Pick<SiteDraft, 'stored' | 'document' | 'hosts'>
  readonly #tables: readonly Table[]
  readonly #folds = new Folds((listener, route) => this.#isOwn({ listener, route }))

  constructor({ stored, expanded: document, expansion }: Revision, hosts: readonly string[]) {
    this.#site = { stored, document, hosts }
    // The route of a path has only the guards that it inherits.
    const isWritten = (route: Route): boolean => !originOf(expansion, route)?.field.startsWith('/paths/')
    this.#tables = hosts.flatMap((host) =>
      listenersOf(document, host).map((listener) => ({
        listener,
        routes: this.#folds.fold(
          listener,
          reachedRoutes(listener, host).filter(
            (route) => route.passthrough !== true && isWritten(route) && !copiedSite(route),
          ),
        ),
      })),
    )
    for (const group of this.#groups()) this.#addFilters(group)
    const refusals = this.#placed((route) => isDenyRoute(route) && !isUnconditional(route))
    for (const routes of Map.groupBy(refusals, ({ route }) => prefixesOf(route)?.join()).values())
      this.#addRefusal(routes)
    for (const { listener, route } of this.#placed(refusesByRule)) {
      const names = { route: route.name, listener: listener.name }
      this.kept.push(siteMessages.guardStays({ ...names, guards: ['rules'], cause: siteMessages.causeRouteOnly() }))
    }
  }

  #placed(test: (route: Route) => boolean): Placed[] {
    return [...Map.groupBy(this.#tables, ({ listener }) => listener)].flatMap(([listener, tables]) =>
      [...new Set(tables.flatMap(({ routes }) => routes.filter(test)))].map((route) => ({
        listener,
        route,
        fold: this.#folds.of(route),
      })),
    )
  }

  /** Exemptions and client certificates in `access` count only for the guards beside it. */
  #groups(): Field[][] {
    const joined = new Set<Field>(['access'])
    for (const { access } of this.#tables.flatMap(({ listener, routes }) => [listener, ...routes])) {
      if (access?.authExempt.length) joined.add('auth')
      if (access?.limitExempt.length || access?.limitGroup !== undefined) joined.add('rateLimit')
      if (access?.clientAuthority !== undefined) joined.add('spiffe')
    }
    return [[...joined], ...fields.filter((field) => !joined.has(field)).map((field) => [field])]
  }

  /** A default server's routes count, because the site's guards then cover unknown hosts. */
  #isOwn({ listener, route }: Placed): boolean {
    return (
      listener.managedBy === undefined &&
      route.hosts.length > 0 &&
      (route.match?.hostRegex ?? '.*') === '.*' &&
      namesOf(route).every((name) => this.#site.hosts.includes(name))
    )
  }

  /** @param partsOn the parts that stand for one table, or why there are none */
  #add(guards: readonly Guard[], all: readonly Placed[], partsOn: (table: Table) => SitePath[] | Message): void {
    const routes = all.filter((one) => this.#isOwn(one))
    for (const one of all) if (!this.#isOwn(one)) this.kept.push(stays(one, guards, siteMessages.causeShared()))
    if (routes.length === 0) return
    const parts = namesBelow(this.#site).length > 0 ? siteMessages.causeShared() : this.#commonParts(guards, partsOn)
    if (Array.isArray(parts)) this.moves.push({ hosts: this.#site.hosts, guards, routes, parts })
    else this.kept.push(...routes.map((one) => stays(one, guards, parts)))
  }

  /** A listener without the guard is a way around it, and gets it too. */
  #commonParts(guards: readonly Guard[], partsOn: (table: Table) => SitePath[] | Message): SitePath[] | Message {
    const [entry, other] = ownEntries(this.#site)
    if ((other ?? entry?.listeners) !== undefined) return siteMessages.causeDiffers()
    let parts: SitePath[] = []
    for (const found of this.#tables.map(partsOn)) {
      if (!Array.isArray(found)) return found
      if (parts.length > 0 && found.length > 0 && !same(parts, found)) return siteMessages.causeDiffers()
      if (found.length > 0) parts = found
    }
    const conflicts = (part: SitePath, guard: Guard): boolean => {
      const present: Partial<SitePath> | undefined = part.path === '' ? entry : pathIn(entry, part.path)
      if (isEnabled(present?.[guard]) && !same(present![guard], part[guard])) return true
      return guard !== 'deny' && part.except !== undefined && partsOf(entry!).some((one) => isEnabled(one[guard]))
    }
    if (entry !== undefined && parts.some((part) => guards.some((guard) => conflicts(part, guard))))
      return siteMessages.causeDiffers()
    return parts.length === 0 ? siteMessages.causeConditions() : parts
  }

  #addFilters(group: readonly Field[]): void {
    const guarded = this.#placed((route) => !isDenyRoute(route) && hasAny(route, group))
    this.#add(group, guarded, ({ listener, routes }) => {
      const own = routes.filter((route) => hasAny(route, group))
      // A listener's rate limit already applies beside a route's.
      if (own.length > 0 && hasAny(listener, group) && !same(group, ['rateLimit'])) return siteMessages.causeListener()
      const inherits = (field: Field): boolean => field in inheritedFields && listener[field] !== undefined
      if (own.length > 0 && group.some(inherits)) return siteMessages.causeListener()
      if (own.some((route) => clearedBy(route).some((path) => group.includes(settingOf(path) as Field))))
        return siteMessages.causeRouteOnly()
      if (own.some(({ access }) => group.includes('scripts') || (group.includes('access') && access?.limitGroup)))
        return siteMessages.causeRouteOnly()
      return (
        filterParts(
          routes.filter((route) => isServing(route) || (!isDenyRoute(route) && own.includes(route))),
          group,
        ) ?? siteMessages.causeConditions()
      )
    })
  }

  #addRefusal(refusals: readonly Placed[]): void {
    this.#add(['deny'], refusals, ({ routes }) => {
      const at = routes.findIndex((route) => refusals.some((one) => one.route === route))
      if (at < 0) return []
      const { respond, headers, rules, responseRules } = routes[at]!
      if (respond!.body !== '' || respond!.close === true || (headers ?? rules ?? responseRules) !== undefined)
        return siteMessages.causeRouteOnly()
      return refusalParts(routes[at]!, routes.slice(0, at)) ?? siteMessages.causeConditions()
    })
  }
}

/** A route replaces the guards of the route behind it, so its path gets an exception wherever the two differ. */
function filterParts(routes: readonly Route[], group: readonly Field[]): SitePath[] | undefined {
  const parts: SitePath[] = []
  for (const [at, route] of routes.entries()) {
    const [front, behind] = [routes.slice(0, at), routes.slice(at + 1)]
    const settings = settingsOf(route, group)
    // Each route has its own budget, and one budget for all would refuse more.
    const hasBudget = (settings.rateLimit ?? settings.access?.maxRequestsPerSource) !== undefined
    const isLike = (other: Route | undefined): boolean => !hasBudget && same(settings, settingsOf(other, group))
    const prefixes = prefixesOf(route)
    if (prefixes === undefined) {
      const around = behind.filter((one) => prefixesOf(one)?.some((path) => mayMatchBelow(route, path)))
      if (![...around, behind.find(isUnconditional)].every(isLike)) return undefined
    } else if (hasBudget && prefixes.length > 1) return undefined
    for (const path of prefixes?.filter((one) => !front.some((earlier) => takesAll(earlier, one))) ?? []) {
      const parent = behind.find((one) => prefixesOf(one)?.some((prefix) => prefix !== path && isBelow(path, prefix)))
      const except = Object.keys(settingsOf(parent, group)) as Guard[]
      if (!isLike(parent)) parts.push({ path, ...(except.length > 0 && { except }), ...settings })
    }
  }
  const isDistinct = new Set(parts.map(({ path }) => lowerPrefixOf(path))).size === parts.length
  return isDistinct ? parts.sort((a, b) => a.path.localeCompare(b.path)) : undefined
}

/** The longer paths of the routes in front become exceptions. */
function refusalParts(route: Route, front: readonly Route[]): SitePath[] | undefined {
  const parts: SitePath[] = []
  for (const path of prefixesOf(route) ?? []) {
    parts.push({ path, ...refusalOf(route.respond!.status) })
    for (const earlier of front.filter((one) => mayMatchBelow(one, path))) {
      if (earlier.respond?.status === route.respond!.status) continue
      const longer = prefixesOf(earlier)?.filter((one) => isBelow(one, path))
      if (longer === undefined || matchesAllPaths(earlier) || takesAll(earlier, path)) return undefined
      parts.push(...longer.map((one): SitePath => ({ path: one, except: ['deny'] })))
    }
  }
  return parts
}
