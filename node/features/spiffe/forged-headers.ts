/** Warns of listeners through which a client can send its own SPIFFE id header to members that trust it. Pure. */
import { coded } from '../../../messages/message.ts'
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import type { ConfigurationDocument, Listener, Problem, Route } from '../../config/schema/document.ts'
import { sitePartsWith } from '../../config/schema/site-parts.ts'
import { RouteServers } from '../../config/sites/route-servers.ts'
import { holdsOn } from '../../config/sites/site-index.ts'
import { spiffeMessages } from './messages/en.ts'
import { normalName, spiffeHeadersOf } from './plan.ts'

type Owner = Listener | Route

/** A pattern or rule that may remove the header counts too, so that a sound listener gets no warning. */
function mayRemove({ headers, rules = [] }: Owner, header: string): boolean {
  if (headers === undefined && rules.length === 0) return false
  const names = [
    ...(headers?.removeRequest ?? []),
    ...(headers?.setRequest ?? []).map(({ name }) => name),
    ...rules.flatMap(({ removeHeader, setHeader }) => removeHeader ?? setHeader?.name ?? []),
  ]
  return names.map(normalName).includes(normalName(header)) || (headers?.removeRequestMatching ?? []).length > 0
}

export function forgedHeaders(document: ConfigurationDocument): Problem[] {
  const senders = document.listeners.filter((listener) => spiffeHeadersOf(listener).length > 0)
  if (senders.length === 0) return []
  const servers = new RouteServers(document)
  const poolsOf = (owner: Owner): string[] =>
    'routes' in owner
      ? owner.pool
        ? [owner.pool]
        : []
      : poolsOfRoutes([owner], owner.poolMap === undefined ? {} : document)
  /** By header, the pools that get it. */
  const trusted = new Map<string, Set<string>>()
  for (const listener of senders)
    for (const owner of [listener, ...listener.routes]) {
      const header = (owner.spiffe ?? listener.spiffe)?.header
      if (header === undefined) continue
      if (!trusted.has(header)) trusted.set(header, new Set())
      for (const pool of poolsOf(owner)) trusted.get(header)!.add(pool)
    }
  const serversByHeader = new Map<string, Set<string>>()
  // Most listeners remove the header or reach no pool, so this is seldom needed.
  const serversOf = (header: string): Set<string> => {
    if (!serversByHeader.has(header))
      serversByHeader.set(header, new Set([...trusted.get(header)!].flatMap((pool) => servers.ofPool(pool))))
    return serversByHeader.get(header)!
  }
  const ofSites = sitePartsWith(document, 'spiffe')
  return document.listeners.flatMap((listener, at) => {
    if (!listener.protocol.startsWith('http') || listener.enabled === false) return []
    const removed = new Set([
      ...spiffeHeadersOf(listener),
      ...ofSites.flatMap(({ site, owner }) =>
        holdsOn(site, listener.name) ? normalName(owner.spiffe!.header ?? '') : [],
      ),
    ])
    return [...trusted.keys()].flatMap((header) => {
      if (removed.has(normalName(header)) || mayRemove(listener, header)) return []
      const pool = [listener, ...listener.routes]
        .flatMap((owner) => (mayRemove(owner, header) ? [] : poolsOf(owner)))
        .find((name) => servers.ofPool(name).some((server) => serversOf(header).has(server)))
      if (pool === undefined) return []
      return { field: `/listeners/${at}`, ...coded('message', spiffeMessages.forgeable({ header, pool })) }
    })
  })
}
