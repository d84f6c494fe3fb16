/** The bans and challenges of a listener, as the workers need them. Pure. */
import type { Listener } from '../../config/schema/document.ts'
import { durationMs } from '../../config/values/duration.ts'
import type { AddressSetData } from '../../traffic/proxy/shared/address-set.ts'
import type { RateMemory } from '../../traffic/proxy/shared/pooled-rate-table.ts'
import { rateOf, type Rate } from '../../traffic/proxy/shared/token-bucket.ts'
import type { SiteNeeds } from '../../config/sites/site-needs.ts'
import { resolveFilter, type Settings } from '../../config/filters/resolve.ts'

/** A token bucket per client. */
export interface Threshold {
  readonly rate: Rate
  readonly table: RateMemory
}

export interface BanRule {
  readonly requests: Threshold | undefined
  readonly errors: Threshold | undefined
  /** The flags of `AuthAllowance`. A rule has them if it has `errors`. */
  readonly authFlags: RateMemory | undefined
  readonly errorStatuses: readonly number[]
  readonly banMs: number
}

export interface ChallengeRule {
  /** Undefined: every client is challenged. */
  readonly requests: Threshold | undefined
  readonly difficulty: number
  readonly clearanceS: number
}

/** Rules are by the name of the route that has them; '' is the listener. */
export interface AbusePlan {
  /** The listener, a route or a site has a ban rule. */
  readonly hasBans: boolean
  readonly bans: ReadonlyMap<string, BanRule>
  readonly challenges: ReadonlyMap<string, ChallengeRule>
  readonly neverBanned: AddressSetData
}

type AbuseSettings = { readonly [Name in 'ban' | 'challenge']?: Settings<Name> | undefined }

interface Memory {
  rateTable(name: string): RateMemory
  addressSet(name: string, prefixes: readonly string[]): AddressSetData
}

/** The listener's exempt networks and its trusted proxies. */
export function neverBannedOf({ ban, trustedSources = [], clientAddress }: Listener): string[] {
  return [...(ban?.exempt ?? []), ...trustedSources, ...(clientAddress?.trusted ?? [])]
}

/** The rules of one listener, route, site or path. @param owner names its counters */
export function abuseRulesOf(
  { ban, challenge }: AbuseSettings,
  owner: string,
  memory: Memory,
): { readonly ban: BanRule | undefined; readonly challenge: ChallengeRule | undefined } | undefined {
  if (ban === undefined && challenge === undefined) return undefined
  // Names in the document have no spaces, so these collide with no rate limit and no access list.
  const tableOf = (purpose: string): RateMemory => memory.rateTable(`${owner} ${purpose}`)
  const threshold = (purpose: string, count: number | undefined, per: string): Threshold | undefined =>
    count === undefined ? undefined : { rate: rateOf(count, durationMs(per), count), table: tableOf(purpose) }
  return {
    ban:
      ban === undefined || ban.enabled === false
        ? undefined
        : {
            requests: threshold('ban requests', ban.requests, ban.per),
            errors: threshold('ban errors', ban.errors, ban.per),
            authFlags: ban.errors === undefined ? undefined : tableOf('ban authentication'),
            errorStatuses: ban.errorStatuses,
            banMs: durationMs(ban.banTime),
          },
    challenge:
      challenge === undefined || challenge.enabled === false
        ? undefined
        : {
            requests: threshold('challenge', challenge.requests, challenge.per),
            difficulty: challenge.difficulty,
            clearanceS: Math.floor(durationMs(challenge.clearanceTime) / 1000),
          },
  }
}

/** Undefined: the listener has neither bans nor challenges, and no site has bans. */
export function abusePlanOf(
  listener: Listener,
  _document: unknown,
  memory: Memory,
  sites?: SiteNeeds,
): AbusePlan | undefined {
  const bans = new Map<string, BanRule>()
  const challenges = new Map<string, ChallengeRule>()
  const add = (route: string, settings: AbuseSettings): void => {
    const rules = abuseRulesOf(settings, `${listener.name}/${route}`, memory)
    if (rules?.ban !== undefined) bans.set(route, rules.ban)
    if (rules?.challenge !== undefined) challenges.set(route, rules.challenge)
  }
  add('', listener)
  for (const route of listener.routes) {
    const challenge = resolveFilter('challenge', listener, route, []).find(({ owner }) => owner === 'route')?.settings
    add(route.name, { ban: route.ban, challenge })
  }
  const hasBans = bans.size > 0 || sites?.filters.includes('ban') === true
  if (!hasBans && challenges.size === 0) return undefined
  return {
    hasBans,
    bans,
    challenges,
    neverBanned: memory.addressSet(`${listener.name} never banned`, neverBannedOf(listener)),
  }
}
