/**
 * Converts a document in which a group of settings replaces the whole group of the levels above, as in release 0.8.0, nginx
 * and HAProxy. Its levels then set or clear the fields that they would inherit. Pure.
 */
import { isFields, type Fields } from '../values/fields.ts'
import { entriesWhere } from '../values/per-part.ts'
import { inheritedFields } from './fields.ts'
import { inherit, type Level } from './inherit.ts'
import {
  coveringPaths,
  Levels,
  shorterPaths,
  type Chain,
  type LevelsOfDocument,
  type ListenerLevel,
  type PathLevel,
  type SiteLevel,
} from './levels.ts'
import { withSetting, type Tolerance } from './write.ts'

export interface Conversion {
  /** A group without the defaults that its author has not written. The group itself if it has none. */
  readonly written?: (name: string, group: Fields) => Fields
  /** The fields that a level may inherit after all. `isPolicy`: it is a site or a path. */
  readonly toleranceFor?: (level: Level, isPolicy: IsPolicy) => Tolerance
  /** A level's own filter, with what it did get from the levels above. */
  readonly withInherited?: (name: string, own: Fields, chains: readonly Chain[], isPolicy: IsPolicy) => Fields
}

export type IsPolicy = (level: Level) => boolean

type Kind = 'route' | 'site' | 'path'
/** Gives the level itself if nothing changes. */
type Change = <Owner extends Level>(level: Owner) => Owner

const namesBy = (...by: string[]): string[] =>
  Object.keys(inheritedFields).filter((name) => by.includes(inheritedFields[name]!.by!))

const poolSettings = namesBy('pools')
const filters: Readonly<Record<Kind, readonly string[]>> = {
  route: namesBy('all', 'routes'),
  site: namesBy('all'),
  path: namesBy('all'),
}

/** The groups that a level has, and stores without defaults. */
export const groupsOf = (level: Level, kind: Kind): string[] =>
  [...filters[kind], ...(kind === 'path' ? poolSettings : [])].filter((name) => isFields((level as Fields)[name]))

const hasGroups = (kind: Kind) => (level: Level) =>
  isFields(level) && (groupsOf(level, kind).length > 0 || 'clear' in level)

// A large document is converted for each of its revisions, so the parts without such settings are visited only once.
const routesToVisit = entriesWhere<Level>(hasGroups('route'))
const sitesToVisit = entriesWhere<SiteLevel>(
  (site) => hasGroups('site')(site) || site?.paths !== undefined || site?.routes?.some(hasGroups('route')) === true,
)

/** The owner with the results of `change` in one of its lists. It is not copied if they are the same. */
function withEntries<Owner extends object, Entry>(
  owner: Owner,
  key: keyof Owner,
  change: (entry: Entry) => Entry,
  entriesOf: (list: readonly Entry[]) => Iterable<readonly [number, Entry]> = (list) => list.entries(),
): Owner {
  const list = owner[key] as readonly Entry[]
  if (!Array.isArray(list)) return owner
  let result: Entry[] | undefined
  for (const [at, entry] of entriesOf(list)) {
    const next = isFields(entry) ? change(entry) : entry
    if (next !== entry) (result ??= [...list])[at] = next
  }
  return result === undefined ? owner : { ...owner, [key]: result }
}

interface Visitor {
  route(listener: ListenerLevel): Change
  routeOf(site: SiteLevel): Change
  site: Change
  path(site: SiteLevel): Change
}

function visit<Document extends LevelsOfDocument>(document: Document, visitor: Visitor): Document {
  const withListeners = withEntries(document, 'listeners', (listener: ListenerLevel) =>
    withEntries(listener, 'routes', visitor.route(listener), routesToVisit),
  )
  const changeSite = (site: SiteLevel): SiteLevel =>
    withEntries<SiteLevel, Level>(
      withEntries<SiteLevel, Level>(visitor.site(site), 'routes', visitor.routeOf(site)),
      'paths',
      visitor.path(site),
    )
  return withEntries(withListeners, 'sites', changeSite, sitesToVisit)
}

/** Changes the routes, sites and paths that have inheriting groups or `clear`, and may change others. */
export function mapLevels<Document extends LevelsOfDocument>(
  document: Document,
  change: <Owner extends Level>(level: Owner, kind: Kind) => Owner,
): Document {
  const as =
    (kind: Kind): Change =>
    (level) =>
      change(level, kind)
  return visit(document, {
    route: () => as('route'),
    routeOf: () => as('route'),
    site: as('site'),
    path: () => as('path'),
  })
}

/** The document itself if no level would inherit anything. */
export function withoutInheritance<Document extends LevelsOfDocument>(
  given: Document,
  conversion: Conversion = {},
): Document {
  const document = mapLevels(given, (level, kind) =>
    groupsOf(level, kind).reduce((owner, name) => {
      const group = (owner as Fields)[name] as Fields
      const written = conversion.written?.(name, group) ?? group
      return written === group ? owner : { ...owner, [name]: written }
    }, level),
  )
  // A level is compared with the converted levels above it, so that it does not clear again what they have cleared.
  const withFilters = (['site', 'route', 'path'] as const).reduce(
    (result, kind) => withOwnFilters(result, kind, conversion),
    document,
  )
  const toleranceFor = (path: Level): Tolerance | undefined => conversion.toleranceFor?.(path, () => true)
  const withOwnTargets = (site: SiteLevel): SiteLevel => {
    let result = withEntries(site, 'paths', (path: PathLevel) => withOwnRewrite(site, path))
    const withServers = result.paths?.filter((path) => 'servers' in path) ?? []
    for (const path of withServers.sort((a, b) => a.path.length - b.path.length)) {
      const next = withOwnPoolSettings(result, path, toleranceFor(path))
      result = withEntries(result, 'paths', (one: PathLevel) => (one === path ? next : one))
    }
    return result
  }
  return withEntries(withFilters, 'sites', withOwnTargets, sitesToVisit)
}

/** Converts the filters of the levels of one kind. */
function withOwnFilters<Document extends LevelsOfDocument>(
  document: Document,
  kind: Kind,
  conversion: Conversion,
): Document {
  const indexes = new Map<string, Levels>()
  const levelsFor = (name: string): Levels => indexes.getOrInsertComputed(name, () => new Levels(document, name, false))
  let policies: ReadonlySet<Level> | undefined
  const isPolicy: IsPolicy = (level) =>
    (policies ??= new Set(document.sites?.flatMap((site) => [site, ...(site.paths ?? [])]))).has(level)
  const convert =
    (ofKind: Kind, chainsOf: (levels: Levels, level: never) => Chain[]): Change =>
    (level) => {
      if (ofKind !== kind) return level
      let result = level
      for (const name of filters[kind].filter((one) => isTurnedOn((level as Fields)[one]))) {
        const chains = chainsOf(levelsFor(name), level as never)
        if (chains.every(({ length }) => length === 0)) continue
        const own = inherit<Fields>(name, [level])!
        const wanted = conversion.withInherited?.(name, own, chains, isPolicy) ?? own
        result = withSetting(result, name, wanted, chains, conversion.toleranceFor?.(level, isPolicy))
      }
      return result
    }
  return visit(document, {
    route: (listener) => convert('route', (levels, route) => levels.aboveRoute(listener, route)),
    routeOf: (site) => convert('route', (levels) => levels.aboveRouteOf(site)),
    site: convert('site', (levels, site) => levels.aboveSite(site)),
    path: (site) => convert('path', (levels, path) => levels.abovePath(site, path)),
  })
}

/** Gives a path the rewrite that it would have without the levels above. */
function withOwnRewrite(site: SiteLevel, path: PathLevel): PathLevel {
  const chains = 'rewrite' in path ? rewritesAbove(site, path) : []
  return chains.length === 0 ? path : withSetting(path, 'rewrite', inherit('rewrite', [path]), chains)
}

const isTurnedOn = (group: unknown): boolean => isFields(group) && group['enabled'] !== false

/** A path with a target of its own gets a rewrite only from what has the same prefix. */
function rewritesAbove(site: SiteLevel, path: PathLevel): Chain[] {
  const hasTarget = ['servers', 'pool', 'pools'].some((field) => field in path)
  const routes = (site.routes ?? []).filter(({ paths = [] }: { readonly paths?: readonly string[] }) => {
    const prefixes = { paths: paths.map((one) => ({ path: one })) }
    return paths.length === 0 || coveringPaths(prefixes, path).length > 0
  })
  const owners = hasTarget && path.path !== '/' ? routes : [site, ...routes, ...shorterPaths(site, path)]
  return owners.flatMap((owner) => ('rewrite' in owner ? [[{ rewrite: owner.rewrite }]] : []))
}

/** The servers of a path had each setting from the path, or else from the site, but never from a shorter path. */
function withOwnPoolSettings(site: SiteLevel, path: PathLevel, tolerance: Tolerance | undefined): PathLevel {
  const chain = [site, ...shorterPaths(site, path)]
  return poolSettings
    .filter((name) => chain.some((level) => name in level && (level !== site || name in path)))
    .reduce(
      (owner, name) => withSetting(owner, name, inherit(name, [name in path ? path : site]), [chain], tolerance),
      path,
    )
}
