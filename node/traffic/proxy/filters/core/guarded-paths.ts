/** Keeps a request that has passed its guards from reaching another path of its site, whose guards it has not passed. */
import type { Layer } from '../../../../config/sites/policy.ts'
import { siteGuardNames } from '../../../../config/values/guards.ts'
import { same } from '../../../../config/values/same.ts'
import type { FilterContext } from '../../http/filter.ts'
import type { Head } from '../../http/message/head.ts'
import { hostNameIn, type Matcher } from '../../route/matcher.ts'
import type { TestedRequest } from '../../route/path-conditions.ts'
import type { RoutePlan } from '../../route/plan.ts'
import type { Policy } from '../../route/policy.ts'
import { withoutPort, type ScopeClient } from '../../route/request-scope.ts'
import type { RulePlan } from '../../route/rule-plan.ts'
import type { PolicyResult, SiteMatcher } from '../../route/site-matcher.ts'
import { editedHeaders } from '../../rules/rule-headers.ts'

/** Whether `other` has a guard of which `passed` has no equal. A body limit protects no content, and does not count. */
export function addsGuard(passed: Policy | undefined, other: PolicyResult): boolean {
  if (other === undefined || other === passed) return false
  if (other === 'bad-request') return true
  return other.layers.some(({ settings }) =>
    siteGuardNames.some((name) => {
      if (name === 'maxRequestBodyBytes' || settings[name] === undefined) return false
      const isEqual = ({ settings: own }: Layer): boolean =>
        same(own[name], settings[name]) &&
        (name !== 'auth' || same(own.access?.authExempt ?? [], settings.access?.authExempt ?? []))
      return passed?.layers.some(isEqual) !== true
    }),
  )
}

export const changesUrl = (rules: readonly RulePlan[]): boolean =>
  editedHeaders(rules).includes('host') || rules.some(({ setPath, setQuery }) => (setPath ?? setQuery) !== undefined)

/** Whether a request whose rules have changed its URL must pass its route again, for the policy `next`. */
export function isStricter(passed: Policy | undefined, next: PolicyResult): boolean {
  if (next === passed) return false
  return addsGuard(passed, next) || (typeof next === 'object' && bodyLimitOf(next) < bodyLimitOf(passed))
}

function bodyLimitOf(policy: Policy | undefined): number {
  return Math.min(...(policy?.layers ?? []).map(({ settings }) => settings.maxRequestBodyBytes ?? Infinity))
}

type SiteContext = Pick<FilterContext, 'policy' | 'route'> & {
  readonly listener: Pick<FilterContext['listener'], 'sites' | 'matcher'>
}

export class GuardedPaths {
  readonly #sites: SiteMatcher
  readonly #matcher: Matcher
  readonly #policy: Policy
  readonly #route: RoutePlan | undefined

  /** Undefined: no site of the request has paths. */
  static of({ listener: { sites, matcher }, policy, route }: SiteContext): GuardedPaths | undefined {
    if (sites === undefined || policy?.layers.some(({ site }) => site.paths?.length) !== true) return undefined
    return new GuardedPaths(sites, matcher, policy, route)
  }

  private constructor(sites: SiteMatcher, matcher: Matcher, policy: Policy, route: RoutePlan | undefined) {
    this.#sites = sites
    this.#matcher = matcher
    this.#policy = policy
    this.#route = route
  }

  /** All paths of the request's sites. */
  get paths(): string[] {
    return this.#policy.layers
      .flatMap(({ site, path }) => (path === undefined ? (site.paths ?? []) : []))
      .map(({ path }) => path)
  }

  /** @param keepsExceptions as after a rewrite, the exceptions of the request's own path still hold */
  isGuarded(head: Head, client: ScopeClient, target: Uint8Array, keepsExceptions = true): boolean {
    const { originalHost } = head
    const request = { head, client, matcher: this.#matcher }
    if (
      originalHost !== undefined &&
      this.#isGuardedOn(withoutPort(originalHost), true, request, target, keepsExceptions)
    )
      return true
    return this.#isGuardedOn(hostNameIn(head), originalHost === undefined, request, target, keepsExceptions)
  }

  #isGuardedOn(
    host: string,
    derives: boolean,
    request: TestedRequest,
    target: Uint8Array,
    keepsExceptions: boolean,
  ): boolean {
    const other = this.#sites.policyAt(host, this.#route, target, 0, target.length, derives, request)
    return addsGuard(this.#policy, keepsExceptions && typeof other === 'object' ? this.#policy.with(other) : other)
  }
}
