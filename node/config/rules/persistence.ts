/** Validates persistence settings, beyond what the schema checks. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Message } from '../../../messages/message.ts'
import type { ProblemList } from '../schema/complete.ts'
import { isGiven } from '../schema/base/parts.ts'
import { InsertedCookie, Persistence } from '../schema/persistence.ts'
import { durationMs } from '../values/duration.ts'
import { poolsOfRoute } from './route.ts'
import type { ExpandedDocument, Pool } from '../schema/document.ts'

export function checkPersistence(document: ExpandedDocument, out: ProblemList): void {
  const firstOfGroup = new Map<string, Pool>()
  for (const [index, pool] of document.pools.entries()) {
    const { persistence } = pool
    if (!out.unchanged.has(pool) && persistence?.type !== 'prefix-cookie') {
      const at = pool.members.findIndex(({ cookiePrefix }) => cookiePrefix !== undefined)
      if (at >= 0) out.add(`/pools/${index}/members/${at}/cookiePrefix`, rulesMessages.cookiePrefixUnused())
    }
    if (persistence === undefined) continue
    if (!out.unchanged.has(pool)) checkFields(persistence, `/pools/${index}/persistence`, out)
    const { group, type } = persistence
    if (group === undefined) continue
    if (!usesTable(persistence))
      out.add(`/pools/${index}/persistence/group`, rulesMessages.persistenceGroupUnused({ type }))
    else if (firstOfGroup.has(group))
      checkGroup(persistence, firstOfGroup.get(group)!, `/pools/${index}/persistence`, out)
    else firstOfGroup.set(group, pool)
  }
  checkListeners(document, out)
}

/** The pools of a group share entries, so they must agree on the settings of those. */
function checkGroup(persistence: Persistence, first: Pool, field: string, out: ProblemList): void {
  const wanted = first.persistence!
  for (const name of ['type', 'ttl', 'maxEntries', 'ipv6PrefixLength'] as const) {
    const isSame =
      name === 'ttl' ? durationMs(persistence.ttl) === durationMs(wanted.ttl) : persistence[name] === wanted[name]
    if (isSame) continue
    out.add(
      `${field}/${name}`,
      rulesMessages.persistenceGroupDiffers({ value: wanted[name], pool: first.name, group: wanted.group! }),
    )
  }
}

export function usesTable({ type }: Persistence): boolean {
  return type !== 'none' && type !== 'cookie' && type !== 'prefix-cookie'
}

/** Whether the choice of a member waits for the client's RDP connection request. */
export function readsRdp(pool: Pool | undefined): boolean {
  return pool?.rdpRoutingToken === true || pool?.persistence?.type === 'rdp-cookie'
}

function checkFields(persistence: Persistence, field: string, out: ProblemList): void {
  const { type, cookieName, header, cookie } = persistence
  const usesAppCookie = type === 'app-cookie' || type === 'prefix-cookie'
  if (usesAppCookie && cookieName === undefined) out.add(`${field}/cookieName`, rulesMessages.appCookieMissing())
  if (type === 'header' && header === undefined) out.add(`${field}/header`, rulesMessages.persistenceHeaderMissing())
  if (type !== 'cookie' && !usesAppCookie && cookieName !== undefined) {
    out.add(`${field}/cookieName`, rulesMessages.cookieNameUnused({ type }))
  }
  if (type !== 'header' && header !== undefined)
    out.add(`${field}/header`, rulesMessages.persistenceHeaderUnused({ type }))
  if (type === 'none') return
  const unused = (name: 'ttl' | 'maxEntries' | 'ipv6PrefixLength', why: Message): void => {
    if (isGiven(Persistence, persistence, name)) out.add(`${field}/${name}`, why)
  }
  if (type !== 'source') unused('ipv6PrefixLength', rulesMessages.prefixLengthUnused({ type }))
  if (type === 'prefix-cookie')
    for (const name of ['ttl', 'maxEntries'] as const) unused(name, rulesMessages.prefixStoresNothing())
  if (type !== 'cookie') {
    for (const name of Object.keys(cookie) as (keyof typeof cookie)[]) {
      if (isGiven(InsertedCookie, cookie, name))
        out.add(`${field}/cookie/${name}`, rulesMessages.cookieUnused({ type }))
    }
    return
  }
  unused('ttl', rulesMessages.ttlUnused())
  unused('maxEntries', rulesMessages.maxEntriesUnused())
  if (cookie.sameSite === 'none' && cookie.secure === 'never') {
    out.add(`${field}/cookie/secure`, rulesMessages.sameSiteNeedsSecure())
  }
  const name = cookieName ?? ''
  if (/^__(Host|Secure)-/i.test(name) && cookie.secure !== 'always') {
    out.add(`${field}/cookie/secure`, rulesMessages.cookieNeedsSecure({ name }))
  }
  if (/^__Host-/i.test(name) && (cookie.domain !== undefined || cookie.path !== '/')) {
    out.add(`${field}/cookieName`, rulesMessages.hostCookie())
  }
}

/** Persistence by cookie or header needs an HTTP listener, and RDP needs a tcp listener. */
function checkListeners(document: ExpandedDocument, out: ProblemList): void {
  let pools: Map<string, Pool> | undefined
  const rdpPools = new Set(document.pools.filter(readsRdp).map(({ name }) => name))
  for (const [index, listener] of document.listeners.entries()) {
    const protocol: string = listener.protocol
    const isHttp = protocol === 'http' || protocol === 'https'
    if (isHttp && rdpPools.size === 0) continue
    const check = (pool: string, field: string): void => {
      pools ??= new Map(document.pools.map((one) => [one.name, one]))
      const type = pools.get(pool)?.persistence?.type
      if (rdpPools.has(pool) && protocol !== 'tcp') out.add(field, rulesMessages.rdpNeedsTcp({ pool, protocol }))
      else if (!isHttp && (type === 'cookie' || type === 'app-cookie' || type === 'prefix-cookie' || type === 'header'))
        out.add(field, rulesMessages.persistenceNeedsHttp({ pool, type, protocol }))
    }
    if (listener.pool !== undefined) check(listener.pool, `/listeners/${index}/pool`)
    for (const [position, route] of listener.routes.entries()) {
      for (const pool of poolsOfRoute(route)) check(pool, `/listeners/${index}/routes/${position}`)
    }
  }
}
