/** Finds an object in another version of the document, also under another name. Pure. */
import type { ConfigurationDocument } from '../schema/document.ts'
import { serverKey } from '../schema/effective.ts'
import { sameValue } from '../values/compare.ts'
import type { Fields } from '../values/fields.ts'
import { heirsOf } from './heirs.ts'
import { keyOf, listAt, valueAt, type Path } from './paths.ts'
import { isSameServer, placeAt, placeOfField, placesOfSite, poolPlaces, type PoolPlace } from './pool-places.ts'
import { sharePlace } from '../values/listener-address.ts'
import type { Slot } from './states.ts'

type Likeness = (a: Fields, b: Fields) => boolean

const agreeIn =
  (...fields: readonly string[]): Likeness =>
  (a, b) =>
    fields.every((field) => sameValue(a[field], b[field]))

const isSameSource: Likeness = (a, b) => Object.keys(a).every((key) => stateless(key) || sameValue(a[key], b[key]))
const stateless = (key: string): boolean => ['name', 'description', 'state', 'disableAt', 'overrides'].includes(key)
const share = (a: Fields, b: Fields, list: string, isAlike: Likeness): boolean =>
  listAt(a, [list]).some((one) => listAt(b, [list]).some((other) => isAlike(one, other)))

/** By list: whether two entries are the same thing, whatever their names. */
const likenesses: Readonly<Record<string, Likeness>> = {
  members: isSameServer,
  discover: isSameSource,
  servers: (a, b) => serverKey(keyOf(a)) === serverKey(keyOf(b)),
  pools: (a, b) => share(a, b, 'members', isSameServer) || share(a, b, 'discover', isSameSource),
  listeners: (a, b) => agreeIn('port', 'protocol')(a, b) && sharePlace(a, b),
  routes: agreeIn('hosts', 'paths', 'match'),
  sites: (a, b) => 'hosts' in a && new Set(a['hosts'] as string[]).isSubsetOf(new Set(b['hosts'] as string[])),
}

export const hasSameEndpoint: Likeness = likenesses['listeners']!

export const isSameListener: Likeness = (a, b) => keyOf(a) === keyOf(b) || hasSameEndpoint(a, b)

/** The index in `news` of `olds[at]`, or -1. An entry goes by its name, but a member goes with its server. */
function counterpart(list: string, olds: readonly Fields[], at: number, news: readonly Fields[]): number {
  const old = olds[at]!
  if (news[at] === old) return at
  const isAlike = likenesses[list] ?? (() => false)
  const named = news.findIndex((one) => keyOf(one) === keyOf(old))
  if (named >= 0 && (list !== 'members' || isAlike(old, news[named]!))) return named
  const wasThere = (entry: Fields): boolean =>
    olds.some((one) => keyOf(one) === keyOf(entry) && (list !== 'members' || isAlike(one, entry)))
  const renamed = news.findIndex((one) => isAlike(old, one) && !wasThere(one))
  if (renamed >= 0 || named < 0) return renamed
  return olds.some((one) => isAlike(one, news[named]!)) ? -1 : named
}

/**
 * The path in `to` for a path in `from`. It ends at the first list that lacks its entry.
 * @param start its first steps, where they are known
 */
export function follow(from: object, path: Path, to: object, start: Path = []): Path {
  const result: Path[number][] = [...start]
  for (const [depth, step] of [...path.entries()].slice(start.length)) {
    const list = path.slice(0, depth)
    const next =
      typeof step === 'string' ? step : counterpart(String(list.at(-1)), listAt(from, list), step, listAt(to, result))
    if (next === -1) break
    result.push(next)
  }
  return result
}

/** A slot in another document. */
export interface Followed extends Slot {
  /** The steps to the owner that the document lacks. With 1, `owner` is the list in which the owner would be. */
  readonly missing: number
}

/**
 * Follows a slot also when its pool moves between `pools` and a site.
 * @param heir one of the slot's `heirsOf`. Default: the first
 */
export function followSlot(
  from: ConfigurationDocument,
  { owner, field }: Slot,
  to: ConfigurationDocument,
  heir: string | undefined = heirsOf(from, owner, to)[0],
): Followed {
  const site: Path = heir === undefined ? [] : ['sites', to.sites!.findIndex(({ name }) => name === heir)]
  const { place, rest } = placeOfField(from, owner, field) ?? {}
  if (place === undefined || rest === undefined) {
    const path = follow(from, owner, to, site)
    return { owner: path, field, missing: owner.length - path.length }
  }
  const within = (next: PoolPlace | undefined): Followed => {
    if (next === undefined) return { owner: [], field, missing: Infinity }
    const [steps, isInSite] = [follow(place, rest, next), next.path[0] === 'sites']
    return {
      owner: [...next.path, ...steps.map((step) => (isInSite && step === 'members' ? 'servers' : step))],
      field: rest.length > 0 ? field : isInSite ? 'poolMaintenance' : 'maintenance',
      missing: rest.length - steps.length,
    }
  }
  const found = within(counterpartOfPool(from, place, to, site))
  if (found.missing === 0 || rest[0] !== 'members') return found
  const sibling = newHomeInSite(from, place, valueAt(place, rest.slice(0, 2)) as Fields, to, site)
  return sibling === undefined ? found : within(sibling)
}

/** A pool goes by its place in the entry that has its hosts. Otherwise by its name, its place, and then its servers. */
function counterpartOfPool(
  from: ConfigurationDocument,
  old: PoolPlace,
  to: ConfigurationDocument,
  site: Path,
): PoolPlace | undefined {
  const path = follow(from, old.path, to, site)
  const inPlace = path.length === old.path.length ? placeAt(to, path) : undefined
  if (inPlace !== undefined && (site.length > 0 || inPlace.name === old.name)) return inPlace
  // Another entry's pool can have got the name.
  const isOwn = ({ path: [list, index] }: PoolPlace): boolean => list === 'pools' || index === (site[1] ?? index)
  const named = poolPlaces(to).find((one) => one.name === old.name && isOwn(one))
  if (named !== undefined) return named
  const names = new Set(poolPlaces(from).map(({ name }) => name))
  return [...(inPlace === undefined ? [] : [inPlace]), ...poolPlaces(to)].find(
    (one) => !names.has(one.name) && isOwn(one) && likenesses['pools']!(old, one),
  )
}

/** The pool of the same site that has gained a server, as when the servers of a canary become the site's. */
function newHomeInSite(
  from: ConfigurationDocument,
  old: PoolPlace,
  server: Fields,
  to: ConfigurationDocument,
  site: Path,
): PoolPlace | undefined {
  const [, index] = old.path[0] === 'sites' ? follow(from, old.path.slice(0, 2), to, site) : []
  if (index === undefined) return undefined
  const hasServer = ({ members }: PoolPlace): boolean => members.some((one) => isSameServer(one, server))
  const former = placesOfSite(from, old.path[1] as number).filter(hasServer)
  const continued = new Set(former.map(({ path }) => follow(from, path, to, ['sites', index]).join()))
  return placesOfSite(to, index as number).find((one) => hasServer(one) && !continued.has(one.path.join()))
}
