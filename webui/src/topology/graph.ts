/**
 * The configuration as a graph (VIP → listener → route → pool → member), and its filters. A listener on its own address
 * has no predecessor; one without routes leads straight to its pool. Pure.
 */
import type { ExpandedDocument, Listener, Pool, Route } from '../../../node/api/contract/types.ts'
import { vipNamesOf } from '../../../node/config/values/listener-address.ts'

export const kinds = ['vip', 'listener', 'route', 'pool', 'member'] as const
export type PartKind = (typeof kinds)[number]

export interface Part {
  /** `pool/shop`, `route/web/api`, `member/shop/shop-1`; kept in the URL. */
  readonly id: string
  readonly kind: PartKind
  /** Empty for a listener's default route. */
  readonly name: string
  /** A route's listener or a member's pool; otherwise empty. */
  readonly of: string
  /** Page of the object. */
  readonly href: string
  /** What a route without a pool does. */
  readonly answers?: 'redirect' | 'respond' | 'static'
  /** How a listener forwards, if not as an ordinary proxy. */
  readonly modes?: readonly ('nat' | 'direct' | 'transparent')[]
  /** Hosts and paths of a route. */
  readonly takes?: string
  /** The server of a member. */
  readonly server?: string
  /** The number of members that this box stands for. */
  readonly members?: number
}
export interface Line {
  readonly id: string
  readonly from: string
  readonly to: string
  /** The percentage of the route's requests; set only if it has several pools. */
  readonly share?: number
  /** The edge carries mirrored requests, whose responses are discarded. */
  readonly copies?: true
}
export interface Graph {
  readonly parts: readonly Part[]
  readonly lines: readonly Line[]
}

/** A pool with more members than this draws them as one box, unless it has the focus. */
const membersApart = 8

/** `whole`: pool whose members are all drawn. */
export function graphOf(document: ExpandedDocument, whole = ''): Graph {
  const parts: Part[] = document.vips.map(({ name }) => ({
    id: `vip/${name}`,
    kind: 'vip',
    name,
    of: '',
    href: `/vips/${name}`,
  }))
  const lines: Line[] = []
  const join = (from: string, to: string, rest: Omit<Line, 'id' | 'from' | 'to'> = {}) =>
    void lines.push({ id: `${from} ${to}${rest.copies === true ? ' copies' : ''}`, from, to, ...rest })
  for (const listener of document.listeners) if (listener.enabled !== false) addListener(listener, parts, join)
  for (const pool of document.pools) addPool(pool, pool.name === whole, parts, join)
  return { parts, lines }
}

type Join = (from: string, to: string, rest?: Omit<Line, 'id' | 'from' | 'to'>) => void

function addListener(listener: Listener, parts: Part[], join: Join): void {
  const { name, routes, pool, forward = 'proxy', transparent } = listener
  const id = `listener/${name}`
  const href = `/listeners/${name}`
  const modes = [...(forward === 'proxy' ? [] : [forward]), ...(transparent === true ? ['transparent' as const] : [])]
  parts.push({ id, kind: 'listener', name, of: '', href, ...(modes.length > 0 && { modes }) })
  for (const vip of vipNamesOf(listener)) join(`vip/${vip}`, id)
  for (const route of routes) {
    if (route.enabled === false) continue
    const routeId = `route/${name}/${route.name}`
    const answers = (['redirect', 'respond', 'static'] as const).find((action) => route[action] !== undefined)
    parts.push({
      id: routeId,
      kind: 'route',
      name: route.name,
      of: name,
      href,
      takes: [...route.hosts, ...route.paths].join(' '),
      ...(answers === undefined ? {} : { answers }),
    })
    join(id, routeId)
    for (const { pool: to, percent } of sharesOf(route))
      join(routeId, `pool/${to}`, percent === undefined ? {} : { share: percent })
    if (route.mirror !== undefined) join(routeId, `pool/${route.mirror.pool}`, { copies: true })
  }
  if (pool === undefined) return
  if (routes.length === 0) return join(id, `pool/${pool}`)
  const rest = `route/${name}/`
  parts.push({ id: rest, kind: 'route', name: '', of: name, href })
  join(id, rest)
  join(rest, `pool/${pool}`)
}

/** A member's `address:port`. Undefined if that is its name. */
export function serverLabel({
  name,
  address,
  port,
}: Pick<Pool['members'][number], 'name' | 'address' | 'port'>): string | undefined {
  const host = address.includes(':') ? `[${address}]` : address
  const server = port === 0 || address.startsWith('unix:') ? address : `${host}:${port}`
  return name.endsWith(server) ? undefined : server
}

/** A discovery source is drawn like a member. Its members come and go without a revision, and would move the layout. */
function addPool({ name, members, discover = [] }: Pool, whole: boolean, parts: Part[], join: Join): void {
  const id = `pool/${name}`
  const href = `/pools/${name}`
  parts.push({ id, kind: 'pool', name, of: '', href })
  const isCollapsed = members.length > membersApart && !whole
  if (isCollapsed) {
    parts.push({ id: `member/${name}/`, kind: 'member', name: '', of: name, href, members: members.length })
    join(id, `member/${name}/`)
  }
  for (const member of [...(isCollapsed ? [] : members), ...discover]) {
    const server = 'address' in member ? serverLabel(member) : undefined
    parts.push({
      id: `member/${name}/${member.name}`,
      kind: 'member',
      name: member.name,
      of: name,
      href,
      ...(server && { server }),
    })
    join(id, `member/${name}/${member.name}`)
  }
}

/** The pools of a route with their shares in percent. A single pool has no share. */
export function sharesOf({
  pool,
  pools,
}: Route): readonly { readonly pool: string; readonly percent: number | undefined }[] {
  if (pools === undefined) return pool === undefined ? [] : [{ pool, percent: undefined }]
  const all = pools.reduce((sum, { weight }) => sum + weight, 0)
  // One pool may be named twice.
  const sums = new Map<string, number>()
  for (const { pool: name, weight } of pools) sums.set(name, (sums.get(name) ?? 0) + weight)
  return [...sums].map(([name, weight]) => ({ pool: name, percent: all === 0 ? 0 : (weight / all) * 100 }))
}

/** The given parts with all their ancestors and descendants. */
export function reachable(graph: Graph, ids: Iterable<string>): ReadonlySet<string> {
  const onward = Map.groupBy(graph.lines, ({ from }) => from)
  const back = Map.groupBy(graph.lines, ({ to }) => to)
  const walk = (next: (id: string) => readonly string[]) => {
    const seen = new Set(ids)
    for (const id of seen) for (const other of next(id)) seen.add(other)
    return seen
  }
  return new Set([
    ...walk((id) => (onward.get(id) ?? []).map(({ to }) => to)),
    ...walk((id) => (back.get(id) ?? []).map(({ from }) => from)),
  ])
}

/**
 * The parts connected to `focus`, narrowed to those connected to parts whose names or addresses have all words of `filter`.
 * Either may be empty.
 */
export function chosenOf(graph: Graph, focus: string, filter: string): Graph {
  const words = filter
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== '')
  const focused =
    focus === ''
      ? graph
      : only(
          graph,
          reachable(
            graph,
            graph.parts.filter(({ id }) => id === focus).map(({ id }) => id),
          ),
        )
  if (words.length === 0) return focused
  return only(
    focused,
    reachable(
      focused,
      focused.parts
        .filter(({ name, server = '' }) => words.every((word) => `${name} ${server}`.toLowerCase().includes(word)))
        .map(({ id }) => id),
    ),
  )
}

function only(graph: Graph, ids: ReadonlySet<string>): Graph {
  return {
    parts: graph.parts.filter(({ id }) => ids.has(id)),
    lines: graph.lines.filter(({ from, to }) => ids.has(from) && ids.has(to)),
  }
}
