/** Finds the part of a site that an object of the expanded document comes from. Pure. */
import { shorterPaths } from '../inheritance/levels.ts'
import type { ExpandedDocument, Listener, Problem, Route } from '../schema/document.ts'
import type { SiteEntry } from '../schema/site.ts'
import { sameValue } from '../values/compare.ts'
import type { Fields } from '../values/fields.ts'
import { type Expansion } from './expand.ts'
import { siteNames } from './expanded-site.ts'
import { fieldInSite, serverOwnersOf } from './own-pools.ts'
import { routeSettingNames, routingFieldNames } from './shapes.ts'

export interface Origin {
  readonly site: string
  /** The site's index in `sites`. */
  readonly index: number
  /** JSON pointer within the site, such as `/paths/2`. Empty: the site itself. */
  readonly field: string
}

/** Undefined: the stored document has this pool, route, certificate assignment or ACME order itself. */
export function originOf({ sites }: Expansion, object: object | undefined): Origin | undefined {
  const site = object && siteNames.get(object)
  const found = site === undefined ? undefined : sites.get(site)
  const field = found?.site.fields.get(object!)
  return field === undefined ? undefined : { site: site!, index: found!.index, field }
}

/** The sites that a listener serves, in the document's order. */
export const sitesOn = ({ sites }: Expansion, { name }: Pick<Listener, 'name'>) =>
  [...sites.values()].filter(({ homes }) => homes.some(({ listener }) => listener.name === name))

/** The pointer of the nearest owner that has a field: the one at `field`, the path or site around it, or a shorter path. */
function setterOf(entry: SiteEntry, field: string, name: string, has = (_value: unknown) => true): string | undefined {
  const owners = serverOwnersOf(entry)
  const path = entry.paths?.[Number(/^\/paths\/(\d+)/.exec(field)?.[1])]
  const own = owners.find(([, at]) => at === field)?.[0]
  const levels = [entry, ...(path === undefined ? [] : [...shorterPaths(entry, path), path]), own]
  const setter = levels.findLast((level) => level !== undefined && name in level && has((level as Fields)[name]))
  return owners.find(([owner]) => owner === setter)?.[1]
}

/** The pointer within a site for a field of a derived route, which may be inherited. */
function routePointer(entry: SiteEntry, field: string, route: Route, steps: readonly string[]): string {
  const [name = '', index, ...rest] = steps
  const list = (route as Fields)[name]
  const written = entry.routes?.[Number(/^\/routes\/(\d+)/.exec(field)?.[1])] as Fields | undefined
  // The lists of several levels are joined, so an entry has another index where it is written.
  if (Array.isArray(list) && index !== undefined && routeSettingNames.includes(name)) {
    const indexIn = (value: unknown): number =>
      Array.isArray(value) ? value.findIndex((one) => sameValue(one, list[Number(index)])) : -1
    const setter = indexIn(written?.[name]) < 0 ? setterOf(entry, field, name, (one) => indexIn(one) >= 0) : undefined
    const owner = setter === undefined ? written : serverOwnersOf(entry).find(([, at]) => at === setter)![0]
    const at = indexIn((owner as Fields | undefined)?.[name])
    return [setter ?? field, name, ...(at < 0 ? [] : [at, ...rest])].join('/')
  }
  const isInherited = written === undefined && routingFieldNames.includes(name)
  return [(isInherited ? setterOf(entry, field, name) : undefined) ?? field, ...steps].join('/')
}

/** Translates a JSON pointer into the expanded document to one into the stored document. */
export function storedPointer(expansion: Expansion, pointer: string): string {
  const { stored, document } = expansion
  if (expansion.sites.size === 0) return pointer
  const [, list, key, ...rest] = pointer.split('/')
  const within = ({ index, field }: Origin, steps: readonly string[] = []): string =>
    [`/sites/${index}${field}`, ...steps].join('/')
  if (list === 'pools') {
    const origin = originOf(expansion, document.pools[Number(key)])
    if (origin === undefined) return pointer
    const [field = 'name', ...inner] = rest
    const [name, entry] = [fieldInSite(field), stored.sites![origin.index]!]
    const setter = field === 'name' ? undefined : setterOf(entry, origin.field, name)
    if (setter === undefined && (field === 'name' || origin.field.endsWith('/canary'))) return within(origin)
    return within({ ...origin, field: setter ?? origin.field }, [name, ...inner])
  }
  if (list === 'acme' && key === 'certificates') {
    const origin = originOf(expansion, document.acme?.certificates[Number(rest[0])])
    return origin === undefined ? pointer : within(origin)
  }
  const listener = list === 'listeners' ? document.listeners[Number(key)] : undefined
  if (listener === undefined) return pointer
  const declared = stored.listeners[Number(key)]
  const [field, at, ...inner] = rest
  const route = field === 'routes' ? listener.routes[Number(at)] : undefined
  if (route !== undefined) {
    const origin = originOf(expansion, route)
    if (origin === undefined) return ['/listeners', key, field, declared!.routes.indexOf(route), ...inner].join('/')
    if (origin.field === '/redirectFrom' || inner[0] === 'hosts') return within(origin)
    return within({ ...origin, field: '' }) + routePointer(stored.sites![origin.index]!, origin.field, route, inner)
  }
  const pin = field === 'tls' && at === 'certificateByHost' && listener.tls?.certificateByHost?.[Number(inner[0])]
  const origin = originOf(expansion, pin || undefined)
  if (origin !== undefined) return within(origin)
  const name = field === 'tls' && at === 'certificates' ? listener.tls?.certificates[Number(inner[0])] : undefined
  const users = sitesOn(expansion, listener)
  if (name !== undefined && declared?.tls?.certificates.includes(name) !== true)
    return `/sites/${users.find(({ site }) => site.certificates.includes(name))!.index}/certificate`
  if (declared !== undefined) return pointer
  const { index, site } = users[0]!
  return `/sites/${index}${site.entry.listen === undefined ? '' : '/listen'}`
}

/** The same items, with their fields in the stored document. */
export function inStored<Item extends { readonly field?: string }>(
  expansion: Expansion,
  items: readonly Item[],
): Item[] {
  return items.map((item) =>
    item.field === undefined ? item : { ...item, field: storedPointer(expansion, item.field) },
  )
}

/** Runs a check that knows only listeners, routes and pools. What several objects of a site share is reported once. */
export function problemsOfExpanded(expansion: Expansion, check: (expanded: ExpandedDocument) => Problem[]): Problem[] {
  const problems = check(expansion.document)
  return expansion.sites.size === 0 ? problems : distinctProblems(inStored(expansion, problems))
}

export const distinctProblems = (problems: readonly Problem[]): Problem[] => [
  ...new Map(problems.map((problem) => [`${problem.field} ${problem.message}`, problem])).values(),
]
