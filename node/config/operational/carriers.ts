/** Entries that exist only to hold a state, such as one of `servers`. A file does not have them. Pure. */
import { implicitListeners } from '../expansion/expand.ts'
import type { ConfigurationDocument, ExpandedDocument, Listener } from '../schema/document.ts'
import type { SitePolicy } from '../schema/site.ts'
import { freeName, listsAny } from '../sites/route-hosts.ts'
import { sameValue } from '../values/compare.ts'
import { fitsDiscoveredName } from '../values/discovered-name.ts'
import { without, type Fields } from '../values/fields.ts'
import { isHostName } from '../values/host-name.ts'
import { hasSameEndpoint, isSameListener } from './follow.ts'
import { keyOf, listAt, valueAt, withValue, type Path } from './paths.ts'
import { isLeaving, withoutOwner, type Slot, type State } from './states.ts'
import { Revision } from '../revision/revision.ts'

/** By list: the fields that say what an entry is about. */
const subjectFields: Readonly<Record<string, readonly string[]>> = {
  servers: ['address'],
  overrides: ['name'],
  'bgp/nodes': ['name'],
  sites: ['name', 'hosts', 'listeners'],
}

const subjectOf = (owner: Path): readonly string[] | undefined =>
  subjectFields[owner.slice(0, -1).join('/')] ?? (owner.at(-2) === 'overrides' ? subjectFields['overrides'] : undefined)

/** A listener without the fields that can hold a state. */
const stateless = (listener: object): Fields => without(listener as Fields, 'enabled', 'ban')

/** Whether the owner has nothing but the state. A listener may also be what its sites would get without it. */
export function isCarrier(document: ConfigurationDocument, slot: Slot): boolean {
  const owner = valueAt(document, slot.owner) as Fields
  if (slot.owner[0] !== 'listeners') {
    const rest = without(owner, slot.field, ...(slot.field === 'state' ? ['disableAt'] : []))
    return Object.keys(rest).every((key) => subjectOf(slot.owner)?.includes(key))
  }
  if (slot.owner.length > 2 || listAt(owner, ['routes']).length > 0) return false
  return implicitListeners(withoutOwner(document, slot.owner)).some((one) => sameValue(one, stateless(owner)))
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
  if (valueAt(target, list.slice(0, -1)) === undefined) return undefined
  const entries = listAt(target, list)
  const old = valueAt(state.document, state.owner) as Fields
  const fields = subjectOf(state.owner)
  const subject = fields && Object.fromEntries(Object.entries(old).filter(([key]) => fields.includes(key)))
  let entry: Fields | undefined = subject
  if (subject && list.at(-1) === 'sites') {
    const before = new Revision(state.document)
    entry = servedPart(subject as SitePolicy, before.expanded, before.next(target).expanded)
  } else if (isLeaving(state)) entry = { ...old, name: freeName(keyOf(old), new Set(entries.map(keyOf))) }
  else if (list.at(-1) === 'listeners') entry = listenerLike(old, implicitListeners(target))
  else if (list.at(-1) === 'overrides') entry = overrideIn(valueAt(target, list.slice(0, -1)) as Fields, keyOf(old))
  if (entry === undefined || entries.some((one) => keyOf(one) === keyOf(entry))) return undefined
  const at = Math.min(state.owner.at(-1) as number, entries.length)
  return { document: withValue(target, list, entries.toSpliced(at, 0, entry)), owner: [...list, at] }
}

/** A listener's name can go to another address, so its address counts first. */
const listenerLike = (old: Fields, listeners: readonly Listener[]): Listener | undefined =>
  listeners.find((one) => hasSameEndpoint(one, old)) ?? listeners.find((one) => isSameListener(one, old))

/** A discovered member is named after its source, which may have been renamed, or have become a single address. */
function overrideIn({ name: source, address }: Fields, name: string): Fields | undefined {
  const place = name.slice(name.indexOf('@') + 1)
  const isDiscovered = typeof address !== 'string' || isHostName(address)
  return isDiscovered && fitsDiscoveredName(String(source), place) ? { name: `${String(source)}@${place}` } : undefined
}

/** The site without the hosts and listeners that the change removes. It follows renamed listeners. */
function servedPart(site: SitePolicy, before: ExpandedDocument, after: ExpandedDocument): Fields | undefined {
  const isListed = ({ listeners }: ExpandedDocument, host: string): boolean =>
    listeners.some(({ routes }) => routes.some((route) => listsAny(route, [host.toLowerCase()])))
  const hosts = site.hosts.filter((host) => isListed(after, host) || !isListed(before, host))
  const former = before.listeners.filter(({ name }) => site.listeners?.includes(name))
  const names = new Set(before.listeners.map(({ name }) => name))
  const isCovered = (listener: Listener): boolean =>
    site.listeners === undefined ||
    former.some((one) => (names.has(listener.name) ? one.name === listener.name : isSameListener(one, listener)))
  const listeners = after.listeners
    .filter((listener) => listener.protocol.startsWith('http') && isCovered(listener))
    .map(({ name }) => name)
  if (hosts.length === 0 || listeners.length === 0) return undefined
  const kept = new Set([...(site.listeners ?? []).filter((name) => listeners.includes(name)), ...listeners])
  return { ...site, hosts, ...(site.listeners && { listeners: [...kept] }) }
}
