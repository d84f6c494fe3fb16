/** Who gets a session from an OIDC provider, and what the session holds. Pure. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { usesOf } from '../../../config/schema/filter-settings.ts'
import type { ClaimHeader, ClaimRule } from '../../auth/exports.ts'
import type { OidcProvider } from '../schema.ts'
import { claimLines, satisfies, type Claims } from '../../auth/filter/exports.ts'
import type { SessionContent } from '../filter/channel.ts'

export interface SessionPolicy {
  /** Of every user. */
  readonly required: readonly ClaimRule[]
  readonly headers: readonly ClaimHeader[]
  /** One entry for each claim that a route requires, with all values that routes name. Sorted. */
  readonly routeClaims: readonly ClaimRule[]
}

export function policyOf(provider: OidcProvider, document: EffectiveDocument): SessionPolicy {
  const rules = usesOf(document, 'auth').flatMap(({ settings }) =>
    settings.provider === provider.name ? settings.claims : [],
  )
  const byName = Map.groupBy(rules, ({ name }) => name)
  const routeClaims = [...byName.keys()].toSorted().map((name) => {
    const values = new Set(byName.get(name)!.flatMap((rule) => rule.values))
    return { name, values: [...values].toSorted() }
  })
  return { required: provider.claims, headers: provider.claimHeaders, routeClaims }
}

/** The names of all claims that the policy reads. */
export function claimNamesOf({ required, headers, routeClaims }: SessionPolicy): string[] {
  return [...[...required, ...routeClaims].map(({ name }) => name), ...headers.map(({ claim }) => claim)]
}

/** Of a required claim, a session keeps only the values that routes name: a user may be in hundreds of groups. */
export function sessionOf(claims: Claims, { headers, routeClaims }: SessionPolicy): SessionContent {
  const has = (name: string, values: string[]): boolean => satisfies(claims, [{ name, values }])
  const kept = routeClaims
    .filter(({ name }) => has(name, []))
    .map(({ name, values }) => [name, values.filter((value) => has(name, [value]))] as const)
  return { lines: claimLines(claims, headers).toString('latin1'), claims: Object.fromEntries(kept) }
}
