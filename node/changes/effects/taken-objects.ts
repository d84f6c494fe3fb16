/**
 * Finds the objects that a part would take from another site, because it uses the same name for something else.
 * A part may also edit its own objects freely, and nothing records which file an object came from. So an object is
 * taken only if it keeps nothing of what it stood for, and something else shows that the part is not its author. Pure.
 */
import { writersMessages } from '../../../messages/en/writers.ts'
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import { nameOf } from '../../config/change/addition.ts'
import type { Listener } from '../../config/schema/document.ts'
import { routesWithDefault, siteNames } from '../../config/sites/reach.ts'
import { namesOf, poolsOf } from '../../config/sites/route-hosts.ts'
import { isFields } from '../../config/values/fields.ts'
import { same } from '../../config/values/same.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { endpointsOf, serversIn } from './served-sites.ts'
import { originOf, storedPointer } from '../../config/expansion/origins.ts'
import { hasRouting } from '../../config/expansion/site-routes.ts'
import type { SiteEntry } from '../../config/schema/site.ts'
import { referencesIn } from '../../config/sites/references.ts'
import { placesOf } from '../../config/values/listener-address.ts'
import type { Revision } from '../../config/revision/revision.ts'

export interface PartFacts {
  /** The part says that it only adds, as an import does. */
  readonly isAddition: boolean
  /** The manager that applies the part, and those of the objects. */
  readonly writer: string | undefined
  readonly managers: ReadonlyMap<string, string>
  /** Whether a pool serves nobody now, so that new servers are a repair. */
  readonly isDown: (pool: string) => boolean
}

interface Replaced<Item> {
  readonly path: string
  readonly field: string
  readonly old: Item
  readonly next: Item
  /** The part only adds, or another tool manages the object. */
  readonly isForeign: boolean
}

/** The list whose objects a field refers to. */
const references: ReadonlyMap<string, string> = new Map([
  ['vip', 'vips'],
  ['pool', 'pools'],
  ['poolMap', 'maps'],
  ['provider', 'authProviders'],
  ...['allow', 'deny', 'allowLists', 'denyLists', 'trustedLists'].map((key) => [key, 'accessLists'] as const),
])

/** Adds the paths of the objects that a value refers to, such as `pools/web`. */
function addReferences(value: unknown, paths: Set<string>, key = ''): void {
  if (Array.isArray(value)) for (const item of value) addReferences(item, paths, key)
  else if (isFields(value)) for (const [name, inner] of Object.entries(value)) addReferences(inner, paths, name)
  else if (typeof value === 'string' && references.has(key)) paths.add(`${references.get(key)}/${value}`)
}

/** The objects that a new listener or site uses, as well as one that the change leaves alone. */
function* sharedObjects(before: Revision, after: Revision): Steps<Set<string>> {
  const [ofNew, ofKept] = [new Set<string>(), new Set<string>()]
  const expanded = after.expansion.sites
  for (const list of ['listeners', 'sites'] as const) {
    const known = new Map((before.stored[list] ?? []).map((one) => [one.name, one]))
    for (const user of after.stored[list] ?? []) {
      const old = known.get(user.name)
      if (old !== undefined && !same(old, user)) continue
      const { routes = [], ...settings } = user as Partial<Listener>
      const { site, homes = [] } = (list === 'sites' && expanded.get(user.name)) || {}
      const implied = [site?.pools.map(({ name }) => ({ pool: name })), homes.map(({ listener }) => placesOf(listener))]
      yield* mapSteps([settings, implied, ...routes], (part) => addReferences(part, old === undefined ? ofNew : ofKept))
    }
  }
  return ofNew.intersection(ofKept)
}

function keepsNothing<Item>({ old, next }: Replaced<Item>, partsOf: (item: Item) => readonly string[]): boolean {
  const parts = partsOf(old)
  return parts.length > 0 && new Set(parts).isDisjointFrom(new Set(partsOf(next)))
}

const providersOf = ({ stored }: Revision): object[] =>
  Object.values(stored.authProviders ?? {})
    .flat()
    .filter(isFields)

export function* takenObjects(
  before: Revision,
  after: Revision,
  { isAddition, writer, managers, isDown }: PartFacts,
): Steps<Hazard[]> {
  function* replaced<Item>(list: string, itemsOf: (revision: Revision) => readonly Item[] | undefined) {
    const known = new Map(itemsOf(before)?.map((item) => [nameOf(item), item]))
    const found = yield* mapSteps((itemsOf(after) ?? []).entries(), ([at, next]): Replaced<Item>[] => {
      const [old, path] = [known.get(nameOf(next)), `${list}/${nameOf(next)}`]
      if (old === undefined || same(old, next)) return []
      const site = originOf(before.expansion, old as object)?.site
      const manager = writer && managers.get(site === undefined ? path : `sites/${site}`)
      if (writer !== undefined && manager === writer) return []
      const field = list === 'authProviders' ? `/${list}` : storedPointer(after.expansion, `/${list}/${at}/name`)
      return [{ path, field, old, next, isForeign: isAddition || manager !== undefined }]
    })
    return found.flat()
  }
  const moved = (yield* replaced('vips', (one) => one.stored.vips)).filter(
    (one) => one.old.address !== one.next.address,
  )
  const emptied = (yield* replaced('pools', (one) => one.expanded.pools)).filter((one) =>
    keepsNothing(one, ({ members }) => members.map(({ address, port }) => `${address} ${port}`)),
  )
  const changedLists = yield* replaced('accessLists', (one) => one.stored.accessLists)
  const others = [
    ...(yield* replaced('maps', (one) => one.stored.maps)),
    ...(yield* replaced('authProviders', providersOf)),
  ]
  const isNeeded = [moved, emptied, changedLists, others].some(({ length }) => length > 0)
  const shared = isNeeded ? yield* sharedObjects(before, after) : new Set<string>()
  const vips = moved.filter((one) => one.isForeign || shared.has(one.path))
  const pools = emptied.filter(
    (one) =>
      shared.has(one.path) ||
      (one.isForeign &&
        keepsNothing(one, ({ members }) => members.map(({ address }) => address)) &&
        !isDown(one.old.name)),
  )
  const lists = changedLists.filter(
    (one) => shared.has(one.path) && (one.isForeign || keepsNothing(one, ({ prefixes = [] }) => prefixes)),
  )
  const sites = (yield* replaced('sites', (one) => one.stored.sites)).filter(siteCheck(before, after))
  const listeners = (yield* replaced('listeners', (one) => one.stored.listeners)).filter(listenerCheck(before, after))
  return [...vips, ...pools, ...listeners, ...lists, ...sites]
    .map(hazardOf)
    .concat(others.filter(({ path, isForeign }) => isForeign && shared.has(path)).map(hazardOf))
    .slice(0, maxHazards)
}

/** A policy is taken if its hosts stay in service without it, and a site with servers if it loses these with its names. */
function siteCheck(before: Revision, after: Revision) {
  const serversOf = (site: SiteEntry, revision: Revision): readonly string[] => {
    const own = revision.expansion.sites.get(site.name)?.site.pools ?? []
    const pools = new Set([...own.map(({ name }) => name), ...referencesIn(site, 'pool')])
    const serversOfRoute = serversIn(revision.expanded)
    return [...pools].flatMap((pool) => serversOfRoute({ name: '', hosts: [], paths: [], pool }))
  }
  return (one: Replaced<SiteEntry>): boolean => {
    if (!keepsNothing(one, (site) => [...namesOf(site), ...(site.redirectFrom ?? [])])) return false
    if (!hasRouting(one.old)) return namesOf(one.old).some((host) => siteNames(after.expanded).includes(host))
    const target = (site: SiteEntry, revision: Revision): readonly string[] =>
      site.redirect === undefined
        ? serversOf(site, revision)
        : [...serversOf(site, revision), JSON.stringify(site.redirect)]
    return keepsNothing(one, (site) => target(site, site === one.old ? before : after))
  }
}

/** New servers alone are a deployment. A listener is taken if its port or all its hosts change with them. */
function listenerCheck(before: Revision, after: Revision) {
  const [oldServersOf, serversOf] = [serversIn(before.expanded), serversIn(after.expanded)]
  return (one: Replaced<Listener>): boolean =>
    keepsNothing(one, (it) => routesWithDefault(it).flatMap(it === one.old ? oldServersOf : serversOf)) &&
    (keepsNothing(one, (it) => endpointsOf(it, (it === one.old ? before : after).expanded)) ||
      keepsNothing(one, ({ routes }) => routes.flatMap(namesOf)) ||
      (one.isForeign && keepsNothing(one, (it) => routesWithDefault(it).flatMap(poolsOf))))
}

function hazardOf({ path, field }: Pick<Replaced<unknown>, 'path' | 'field'>): Hazard {
  return { kind: 'object-taken', object: path, field, isHard: true, message: writersMessages.taken({ path }) }
}
