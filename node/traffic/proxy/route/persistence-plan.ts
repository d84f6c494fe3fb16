/** Persistence of a pool as the workers need it. Pure. */
import { durationMs } from '../../../config/values/duration.ts'
import type { Pool } from '../../../config/schema/document.ts'
import { refreshShare } from '../../../state/sessions/table-writer.ts'

/** Where the session table has a scope's entries: its number, and that of each member; -1: the scope lacks the member. */
export interface TableNumbers {
  readonly slot: number
  readonly servers: readonly number[]
}

/** A scope of `../../../config/change/session-scopes.ts`. */
export interface ScopePlan {
  readonly name: string
  readonly cookieName: string
  /** The name of each member; empty: it has no session in this scope. */
  readonly members: readonly string[]
  /** As in `PersistencePlan`. */
  readonly numbers?: TableNumbers
}

export interface HostScopesPlan {
  readonly hosts: readonly string[]
  /** New sessions go to the first. The others are only read. */
  readonly scopes: readonly ScopePlan[]
}

export interface PersistencePlan {
  readonly type: 'cookie' | 'app-cookie' | 'prefix-cookie' | 'source' | 'header' | 'rdp-cookie'
  /** For the `cookie`, `app-cookie` and `prefix-cookie` types. */
  readonly cookieName: string
  /** In lower case. */
  readonly header: string
  /** The lifetime of a new or refreshed entry. It exceeds the configured `ttl`: see `refreshShare`. */
  readonly ttlMs: number
  readonly maxEntries: number
  readonly ipv6PrefixLength: number
  /** What follows the value in Set-Cookie, without Secure. */
  readonly attributes: string
  /** With `sameSite: lax`: the same for the cookie's cross-site copy. */
  readonly crossSiteAttributes: string | undefined
  readonly secure: 'auto' | 'always' | 'never'
  /** The cookie is taken out of requests. */
  readonly removed: boolean
  /** The persistence group as entry keys name it: `@NAME`. */
  readonly group: string | undefined
  /** The numbers of the group and of each member's server. Set by `../control/persistence-groups.ts`, as is the next. */
  readonly groupNumbers?: TableNumbers | undefined
  /** A hash of the key places new clients, so that the nodes of an active-active VIP agree. */
  readonly isHashed?: boolean
  /** Set by `../control/scope-numbers.ts`. Without them, the slots of the pool and its members count. */
  readonly numbers?: TableNumbers | undefined
  /** For hosts that have brought their sessions from another pool. */
  readonly byHost?: readonly HostScopesPlan[] | undefined
}

/** A pool with what `../control/renames.ts` adds. */
export type RunningPool = Pool & { readonly persistenceName?: string; readonly byHost?: readonly HostScopesPlan[] }

const sameSites = { lax: '; SameSite=Lax', strict: '; SameSite=Strict', none: '; SameSite=None', unset: '' } as const

export const cookieNameOf = ({ persistence }: Pool, persistenceName: string): string =>
  persistence?.cookieName ?? `haechi-${persistenceName}`

export function persistencePlan(pool: RunningPool): PersistencePlan | undefined {
  const { persistence } = pool
  if (persistence === undefined || persistence.type === 'none') return undefined
  const { type, header, ttl, maxEntries, ipv6PrefixLength, cookie } = persistence
  const maxAge = Math.floor(durationMs(cookie.maxAge) / 1000)
  const attributes =
    `; Path=${cookie.path}` +
    (cookie.domain === undefined ? '' : `; Domain=${cookie.domain}`) +
    (maxAge === 0 ? '' : `; Max-Age=${maxAge}`) +
    (cookie.httpOnly ? '; HttpOnly' : '')
  return {
    type,
    cookieName: cookieNameOf(pool, pool.persistenceName ?? pool.name),
    header: (header ?? '').toLowerCase(),
    ttlMs: Math.round(durationMs(ttl) / refreshShare),
    maxEntries,
    ipv6PrefixLength,
    attributes: attributes + sameSites[cookie.sameSite],
    crossSiteAttributes:
      cookie.sameSite === 'lax' && cookie.secure !== 'never' ? attributes + sameSites.none : undefined,
    secure: cookie.secure,
    removed: type === 'cookie' && !cookie.toMember,
    group: persistence.group === undefined ? undefined : `@${persistence.group}`,
    ...(pool.byHost && { byHost: pool.byHost }),
  }
}
