/** What every guard exports, and the parts that their decisions and comparisons share. See `README.md`. Pure. */
import { precedingInGroup, type AppliedFilter, type SettingName } from '../../../config/filters/resolve.ts'
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import type { Layer } from '../../../config/sites/policy.ts'
import type { Locator } from '../geo/locator.ts'
import type { AddressSetData } from '../shared/address-set.ts'
import { compiledSets, isInSets } from './address-lists.ts'

/** `unknown`: the result depends on more than the given facts, such as a password, a certificate or a counter. */
export type Decision = 'admit' | 'refuse' | 'unknown'

/** An exchange's `client` has these fields, so a filter allocates nothing for a decision. */
export interface GuardClient {
  readonly addressText: string
  /** The same as ASCII bytes. */
  readonly address: Uint8Array
  /** The scheme is https. */
  readonly secure: boolean
  readonly connection: { readonly tls?: object | undefined }
}

/** What a recorded request tells. */
export interface RequestFacts {
  /** Negative: unknown. */
  readonly bodyBytes: number
  has(kind: 'headers' | 'cookies' | 'query', name: string): boolean
}

/** @param request left out by a caller that has no request, or that goes on to examine it */
export type Decide = (client: GuardClient, request?: RequestFacts) => Decision

/** What a decision may need besides its settings. Without an optional part, more decisions are `unknown`. */
export interface GuardContext {
  readonly listener: { readonly redirectToHttps?: number | undefined }
  readonly route: { readonly redirect?: object | undefined; readonly rules?: readonly object[] | undefined } | undefined
  readonly accessList: (name: string) => readonly AddressSetData[]
  readonly locator?: Locator | undefined
  readonly authProviders?: ConfigurationDocument['authProviders']
}

export interface Guard<Name extends SettingName> {
  /** Called once for each setting. The function that it returns has no effects, and allocates nothing. */
  prepare(filter: AppliedFilter<Name>, context: GuardContext): Decide
  /** The fields by which `after` may admit a request that `before` refuses. Empty: it is at least as strict. */
  weakenedFields(before: AppliedFilter<Name>, after: AppliedFilter<Name>): string[]
}

/** Admits the clients in `networks`. */
export function exempting(networks: readonly string[] | undefined, otherwise: Decision): Decide {
  const sets = compiledSets(networks)
  if (sets.length === 0) return () => otherwise
  return ({ addressText }) => (isInSets(sets, addressText) ? 'admit' : otherwise)
}

/** The decision of a limit. It also admits the clients that another limit of its `limitGroup` counts. */
export function oncePerGroup<Name extends 'rateLimit' | 'access'>(
  guard: Guard<Name>,
  filter: AppliedFilter<Name>,
  { filters, layers }: { readonly filters: readonly AppliedFilter[]; readonly layers: readonly Layer[] },
  context: GuardContext,
): Decide {
  const decide = guard.prepare(filter, context)
  const others = precedingInGroup(filter, filters, layers).map((other) => guard.prepare(other, context))
  if (others.length === 0) return decide
  return (client) => {
    for (let i = 0; i < others.length; i++) if (others[i]!(client) !== 'admit') return 'admit'
    return decide(client)
  }
}

/**
 * The decision of a guard that needs a client certificate. A client without TLS has none, but it may get a redirect,
 * which reaches no server. Only the guard of a site or path lets it pass to the listener's `redirectToHttps`.
 */
export function needingCertificate({ owner }: AppliedFilter, { listener, route }: GuardContext): Decide {
  const redirects = route?.redirect !== undefined && !route.rules?.length
  const upgrades = typeof owner === 'object' && Boolean(listener.redirectToHttps)
  return ({ connection, secure }) => {
    if (connection.tls !== undefined) return 'unknown'
    return redirects || (upgrades && !secure) ? 'admit' : 'refuse'
  }
}

/** The names of the fields that are true. The type makes a new field of `Settings` fail to compile until it is compared. */
export function fieldsWhere<Settings>(isWeaker: Record<Exclude<keyof Settings, 'enabled'>, boolean>): string[] {
  return Object.entries(isWeaker).flatMap(([field, weaker]) => (weaker ? field : []))
}

/** Whether `list` has an entry that `other` lacks. Networks are compared as text, so a narrower one counts too. */
export function hasMore<Entry>(list: readonly Entry[] = [], other: readonly Entry[] = []): boolean {
  return list !== other && !new Set(list).isSubsetOf(new Set(other))
}

/** For allow lists, of which an empty one allows everything. */
export function allowsMore<Entry>(after: readonly Entry[], before: readonly Entry[]): boolean {
  return before.length > 0 && (after.length === 0 || hasMore(after, before))
}
