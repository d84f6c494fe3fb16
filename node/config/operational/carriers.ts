/** Entries that exist only to hold a state, such as one of `servers`. A file does not have them. Pure. */
import type { ConfigurationDocument, Listener, Route } from '../schema/document.ts'
import type { SitePolicy } from '../schema/site.ts'
import { coveringRoutes, routesWithDefault } from '../sites/reach.ts'
import { contentOf, isNamedAfter, listsAny, namesOf, withoutNames } from '../sites/route-hosts.ts'
import { sameValue } from '../values/compare.ts'
import { without, type Fields } from '../values/fields.ts'
import { isHostName } from '../values/host-name.ts'
import { keyOf, listAt, valueAt, withValue, type Path } from './paths.ts'
import { settingsAt, type Slot, type State } from './states.ts'

/** By list: the fields that say what an entry is about. */
const subjectFields: Readonly<Record<string, readonly string[]>> = {
  servers: ['address'],
  overrides: ['name'],
  'bgp/nodes': ['name'],
  sites: ['name', 'hosts', 'listeners'],
}

const subjectOf = (owner: Path): readonly string[] | undefined =>
  subjectFields[owner.slice(0, -1).join('/')] ?? (owner.at(-2) === 'overrides' ? subjectFields['overrides'] : undefined)

/** Whether the owner has nothing but the state, or is a copy of the next route with the state. */
export function isCarrier(document: ConfigurationDocument, slot: Slot): boolean {
  const rest = without(valueAt(document, slot.owner) as Fields, ...Object.keys(settingsAt(document, slot)))
  const [list, listener, , at] = slot.owner
  if (list !== 'listeners') return Object.keys(rest).every((key) => subjectOf(slot.owner)?.includes(key))
  if (at === undefined || slot.field !== 'maintenance') return false
  const next = routesWithDefault(document.listeners[listener as number]!)[(at as number) + 1]
  const copy = rest as Route
  return next !== undefined && isNamedAfter(copy, next) && contentOf(copy) === contentOf(without(next, slot.field))
}

/**
 * Adds an entry for a state whose owner `target` lacks. Undefined if the state has nothing left to act on.
 * @param list where `target` would have the owner
 */
export function withCarrier(
  target: ConfigurationDocument,
  list: Path,
  state: State,
): { readonly document: ConfigurationDocument; readonly owner: Path } | undefined {
  if (list.length !== state.owner.length - 1 || valueAt(target, list.slice(0, -1)) === undefined) return undefined
  const entries = listAt(target, list)
  const old = valueAt(state.document, state.owner) as Fields
  if (list.at(-1) === 'routes') return state.declared === undefined ? withSplitRoute(target, list, state) : undefined
  const fields = subjectOf(state.owner)
  const subject = fields && Object.fromEntries(Object.entries(old).filter(([key]) => fields.includes(key)))
  let entry: Fields | undefined = subject
  if (subject && list[0] === 'sites') entry = servedPart(subject as SitePolicy, state.document, target)
  else if (list.at(-1) === 'overrides') entry = overrideIn(valueAt(target, list.slice(0, -1)) as Fields, keyOf(old))
  if (entry === undefined || entries.some((one) => keyOf(one) === keyOf(entry))) return undefined
  const at = Math.min(state.owner.at(-1) as number, entries.length)
  return { document: withValue(target, list, entries.toSpliced(at, 0, entry)), owner: [...list, at] }
}

/** A discovered member is named after its source, which may have been renamed, or have become a single address. */
function overrideIn({ name: source, address }: Fields, name: string): Fields | undefined {
  const renamed = `${String(source)}${name.slice(name.indexOf('@'))}`
  return renamed.length <= 63 && (typeof address !== 'string' || isHostName(address)) ? { name: renamed } : undefined
}

/** The site without the hosts and listeners that the change removes. */
function servedPart(site: SitePolicy, before: ConfigurationDocument, after: ConfigurationDocument): Fields | undefined {
  const isListed = ({ listeners }: ConfigurationDocument, host: string): boolean =>
    listeners.some(({ routes }) => routes.some((route) => listsAny(route, [host.toLowerCase()])))
  const hosts = site.hosts.filter((host) => isListed(after, host) || !isListed(before, host))
  const listeners = after.listeners
    .filter(({ name, protocol }) => protocol.startsWith('http') && (site.listeners?.includes(name) ?? true))
    .map(({ name }) => name)
  if (hosts.length === 0 || listeners.length === 0) return undefined
  return {
    ...site,
    hosts,
    ...(site.listeners && { listeners: site.listeners.filter((one) => listeners.includes(one)) }),
  }
}

/** Copies the route again, so that the copy has what the change does to its original. */
function withSplitRoute(target: ConfigurationDocument, list: Path, state: State): ReturnType<typeof withCarrier> {
  const old = valueAt(state.document, state.owner) as Route
  const { name, hosts } = old
  const listener = valueAt(target, list.slice(0, -1)) as Listener
  const covering = coveringRoutes(listener, hosts[0]!.toLowerCase())
  const original =
    covering.find((one) => isNamedAfter(old, one)) ?? covering.find((one) => sameValue(one.paths, old.paths))
  if (original === undefined || listener.routes.some((one) => one.name === name)) return undefined
  const at = routesWithDefault(listener).indexOf(original)
  const copy = { ...original, name, hosts, ...(original.match && { match: without(original.match, 'hostRegex') }) }
  const rest = at < listener.routes.length ? withoutNames(original, namesOf(copy)) : []
  return { document: withValue(target, list, listener.routes.toSpliced(at, 1, copy, ...rest)), owner: [...list, at] }
}
