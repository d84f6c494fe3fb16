/** Keeps the requests for a guarded path from rules with weaker guards. Pure. */
import type { Fields } from '../../../../config/values/fields.ts'
import { guardNames } from '../../../../config/values/guards.ts'
import { regexOf, type Regex } from '../../../../config/values/regex.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import { formOf } from '../model/candidate.ts'
import { backendOf } from '../model/pools.ts'
import { patternCharacter } from './ingress.ts'
import type { OwnedRule, Rule } from './rule.ts'

export const strengths = { open: 0, filtered: 1, restricted: 2, blocked: 3 }
/** A body limit does not protect a path. */
const filterNames = guardNames.filter((name) => name !== 'maxRequestBodyBytes')

/** A restricted rule admits only known clients. A filtered one refuses some requests. */
export function strengthOf({ route }: Rule): number {
  const { respond, auth, access } = route
  if (respond?.status === 403) return strengths.blocked
  if ((auth ?? access?.allowSources[0] ?? access?.subjectRegex) !== undefined) return strengths.restricted
  return filterNames.some((name) => (route as Fields)[name] !== undefined) ? strengths.filtered : strengths.open
}

export const isPattern = ({ path, route }: Rule): boolean =>
  path !== '' && route.paths.length === 0 && route.match?.pathsExact.length === 0

const literalStartOf = ({ path }: Rule): string => path.split(patternCharacter, 1)[0]!.replace(/\/?\.?$/, '')

/** Namespaces share the rules without a host. There, the longer literal start wins against an unguarded pattern. */
const isProtectedFrom = (rule: OwnedRule, pattern: OwnedRule): boolean =>
  rule.host !== '' || rule.namespace === pattern.namespace
    ? strengthOf(rule) > strengthOf(pattern)
    : strengthOf(pattern) === strengths.open && literalStartOf(rule).length > literalStartOf(pattern).length

function serviceOf({ candidate, route }: OwnedRule): string | undefined {
  const pool = formOf(candidate)!.pools.find(({ name }) => name === route.pool)
  return pool && backendOf(pool)
}

/**
 * The endings with which a pattern for file types would open a restricted path of its own Service. Applications serve
 * `/admin/users.css` as `/admin/users`. A pattern that begins with that path is an intended exception.
 */
function endingsBelow(rule: OwnedRule, pattern: OwnedRule): string[] {
  if (strengthOf(rule) < strengths.restricted || literalStartOf(pattern).length >= literalStartOf(rule).length)
    return []
  const isBlocked = strengthOf(rule) === strengths.blocked
  if (isBlocked ? rule.namespace !== pattern.namespace : serviceOf(rule) !== serviceOf(pattern)) return []
  return (pattern.path.replaceAll('?', '').match(/\w+/g) ?? []).map((word) => `.${word}`)
}

/**
 * The longest text comes first, so `/(.*)` would hide a guarded `/api`. A pattern that matches an arbitrary path below
 * a protected one gets a `rank` just below that one. So does one for file types, see `endingsBelow`. Other narrower
 * patterns are intended exceptions, and stay.
 */
export function* lowerHidingPatterns(rules: readonly OwnedRule[]): Steps {
  const patterns = rules.filter((rule) => isPattern(rule) && strengthOf(rule) < strengths.restricted)
  if (patterns.length === 0) return
  const byHost = Map.groupBy(
    rules.filter((rule) => rule.path !== '' && (rule.host === '' || strengthOf(rule) > strengths.open)),
    ({ host }) => host,
  )
  // A filtered pattern can move too, and so is placed before the open ones.
  for (const pattern of patterns.sort((a, b) => strengthOf(b) - strengthOf(a))) {
    yield
    let compiled: Regex | undefined
    for (const rule of byHost.get(pattern.host) ?? []) {
      if (rule.rank > pattern.rank || !isProtectedFrom(rule, pattern)) continue
      const regex = (compiled ??= regexOf(pattern.route.match!.pathRegex!))
      const samples = ['', ...endingsBelow(rule, pattern)].map((end) => Buffer.from(`${literalStartOf(rule)}/=${end}`))
      if (samples.some((below) => regex.test(below, 0, below.length))) pattern.rank = rule.rank - 0.25
    }
  }
}
