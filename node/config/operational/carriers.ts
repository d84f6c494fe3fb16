/** Entries that exist only to hold a state, such as one of `servers`. A file does not have them. Pure. */
import type { ConfigurationDocument, Listener } from '../schema/document.ts'
import type { SitePolicy } from '../schema/site.ts'
import { listsAny } from '../sites/route-hosts.ts'
import { without, type Fields } from '../values/fields.ts'
import { isHostName } from '../values/host-name.ts'
import { keyOf, listAt, valueAt, withValue, type Path } from './paths.ts'
import { originalOf, splitRoutes } from './route-copies.ts'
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

/** Whether the owner has nothing but the state, or is a copy of a route. */
export function isCarrier(document: ConfigurationDocument, slot: Slot): boolean {
  const rest = without(valueAt(document, slot.owner) as Fields, ...Object.keys(settingsAt(document, slot)))
  const [list, listener, , at] = slot.owner
  if (list !== 'listeners') return Object.keys(rest).every((key) => subjectOf(slot.owner)?.includes(key))
  if (at === undefined || slot.field !== 'maintenance') return false
  return originalOf(document.listeners[listener as number]!, at as number) !== undefined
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
  if (list.at(-1) === 'routes') return state.declared === undefined ? withRouteCopy(target, list, state) : undefined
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

function withRouteCopy(
  target: ConfigurationDocument,
  list: Path,
  { document, owner }: State,
): ReturnType<typeof withCarrier> {
  const listenerIn = (root: object, path: Path): Listener => valueAt(root, path.slice(0, 2)) as Listener
  const split = splitRoutes(listenerIn(document, owner), owner.at(-1) as number, listenerIn(target, list))
  return split && { document: withValue(target, list, split.routes), owner: [...list, split.at] }
}
