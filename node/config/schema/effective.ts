/** Leaves out what does not act on traffic, for `../revision/effective.ts`. Pure, but memoized. */
import type { ExpandedDocument, Listener, Member, Pool, Route } from './document.ts'
import type { SitePolicy } from './site.ts'

type State = Member['state']
/** By `serverKey`. */
export type ServerStates = ReadonlyMap<string, State>

/** A symbol, so that copies of a document keep the list, but nothing takes it for a section. */
const disabledListeners = Symbol('disabledListeners')
type WithClosed = ExpandedDocument & { readonly [disabledListeners]?: readonly Listener[] }

export const isDisabled = ({ enabled }: { readonly enabled?: boolean }): boolean => enabled === false

/** An https listener without certificates and routes stays closed until a site brings both. */
export const awaitsSites = ({ protocol, tls, routes, pool }: Listener): boolean =>
  protocol === 'https' && !tls?.certificates.length && routes.length === 0 && pool === undefined

const isClosed = (listener: Listener): boolean => isDisabled(listener) || awaitsSites(listener)

/** The listeners that accept traffic. */
export const openListeners = ({ listeners }: ExpandedDocument): Listener[] => listeners.filter((one) => !isClosed(one))

/** The listeners that an effective document has left out. */
export const disabledListenersOf = (document: object): readonly Listener[] =>
  (document as WithClosed)[disabledListeners] ?? []

/** A DNS name means the same server with and without its final dot. */
export const serverKey = (address: string): string =>
  address.endsWith('.') && !address.includes(':') ? address.slice(0, -1) : address

export const stricterState = (a: State, b: State = 'enabled'): State => (a === 'disabled' || b === 'enabled' ? a : b)

/** `convert` must leave its own results unchanged. */
function memoized<Part extends object>(convert: (part: Part) => Part): (part: Part) => Part {
  const results = new WeakMap<Part, Part>()
  return (part) => {
    const known = results.get(part)
    if (known !== undefined) return known
    const result = convert(part)
    results.set(part, result).set(result, result)
    return result
  }
}

const hasSameItems = (a: readonly unknown[], b: readonly unknown[]): boolean =>
  a.length === b.length && a.every((item, at) => item === b[at])

/** `owner` itself if it has these items already. */
function withList<Owner, Key extends keyof Owner>(owner: Owner, key: Key, items: Owner[Key] & unknown[]): Owner {
  return hasSameItems((owner[key] ?? []) as unknown[], items) ? owner : { ...owner, [key]: items }
}

type Annotated = { readonly description?: string; readonly enabled?: boolean }
const stripped = memoized<Annotated>(({ description: _description, enabled: _enabled, ...settings }) => settings)
const settingsOf = <Part extends Annotated>(part: Part): Part =>
  (part.description ?? part.enabled) === undefined ? part : (stripped(part) as Part)

const effectivePool = memoized<Pool>((pool) => withList(settingsOf(pool), 'members', pool.members.map(settingsOf)))

const effectiveSite = memoized<SitePolicy>((site) =>
  withList(settingsOf(site), 'paths', (site.paths ?? []).map(settingsOf)),
)

/** A listener as it works while it is enabled. */
export const effectiveListener = memoized<Listener>((listener) =>
  withList(
    settingsOf(listener),
    'routes',
    listener.routes.filter((route) => !isDisabled(route)).map<Route>(settingsOf),
  ),
)

/** An expanded document without disabled objects and descriptions, and with the states of `servers` in its members. */
export function activeParts(document: ExpandedDocument): WithClosed {
  const { vips, pools, listeners, accessLists = [], servers = [], sites = [] } = document
  let result = withList(document, 'vips', vips.map(settingsOf))
  result = withList(result, 'accessLists', accessLists.map(settingsOf))
  result = withList(result, 'sites', sites.map(effectiveSite))
  result = withList(result, 'pools', pools.map(effectivePool))
  result = withList(result, 'listeners', openListeners(document).map(effectiveListener))
  result = withServerStates(result, new Map(servers.map(({ address, state }) => [serverKey(address), state])))
  return listeners.some(isClosed) ? { ...result, [disabledListeners]: listeners.filter(isClosed) } : result
}

const drained = memoized<Member>((member) => ({ ...member, state: 'drain' }))
const disabled = memoized<Member>((member) => ({ ...member, state: 'disabled' }))
const lastPools = new WeakMap<Pool, Pool>()

/** Gives each member the stricter of its own state and that of its address. */
export function withServerStates<Form extends ExpandedDocument>(document: Form, states: ServerStates): Form {
  if (states.size === 0) return document
  const withState = (member: Member): Member => {
    const state = stricterState(member.state, states.get(serverKey(member.address)))
    return state === member.state ? member : state === 'drain' ? drained(member) : disabled(member)
  }
  const pools = document.pools.map((pool) => {
    const members = pool.members.map(withState)
    if (hasSameItems(pool.members, members)) return pool
    const result = withList(lastPools.get(pool) ?? pool, 'members', members)
    lastPools.set(pool, result)
    return result
  })
  return hasSameItems(document.pools, pools) ? document : { ...document, pools }
}
