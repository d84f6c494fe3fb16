/** The guards of a listener or route: the fields with the schema's `guard` annotation, and error responses. Pure. */
import { guardFields } from './guard-fields.ts'

type GuardName = keyof typeof guardFields

export const guardNames = Object.keys(guardFields) as readonly GuardName[]

type SiteGuardName = Exclude<GuardName, 'clientAddress'> | 'maintenance' | 'deny'

/** The fields of a site or path that can refuse requests. They add up, and only the site's own `except` lifts one. */
export const siteGuardNames = [
  'deny',
  'maintenance',
  ...guardNames.filter((name) => name !== 'clientAddress'),
] as readonly SiteGuardName[]

/** Whether the value of a guard's field turns it on. */
export function isEnabled(value: unknown): boolean {
  return Boolean(value) && (value as { readonly enabled?: boolean }).enabled !== false
}

interface WafMode {
  readonly mode: 'block' | 'detect'
}

export const blocks = ({ mode }: WafMode): boolean => mode === 'block'

/** The part of the WAF's comparison that validation needs too. It cannot load the guards, which are a layer above it. */
export const endsBlocking = (before: WafMode, after: WafMode): boolean => blocks(before) && !blocks(after)

/** The comparison of two body limits, which are both on. */
export const raisesBodyLimit = (before: number, after: number): boolean => after > before

/** The settings with which a route or listener refuses requests. One that turns a guard off is not among them. */
export function guardsOf<Owner extends object>(owner: Owner): Partial<Owner> {
  const fields = owner as Readonly<Record<string, unknown>>
  return Object.fromEntries(
    guardNames.filter((name) => isEnabled(fields[name])).map((name) => [name, fields[name]]),
  ) as Partial<Owner>
}

/** Whether a route responds to every request with an error. */
export function isDenyRoute(
  route: { readonly respond?: { readonly status?: number } | undefined } | undefined,
): boolean {
  return (route?.respond?.status ?? 0) >= 400
}

interface RuleVerdict {
  readonly respond?: { readonly status?: number } | undefined
  readonly statuses?: readonly string[] | undefined
}

/** A response rule that replaces only errors is an error page, and no guard. */
export const isRefusingRule = (rule: RuleVerdict): boolean =>
  isDenyRoute(rule) && !(rule.statuses?.length && rule.statuses.every((status) => status >= '4'))

export function refusesByRule(owner: object): boolean {
  const { rules, responseRules } = owner as Readonly<Record<string, readonly RuleVerdict[] | undefined>>
  return rules?.some(isRefusingRule) === true || responseRules?.some(isRefusingRule) === true
}

/** Whether a route or listener of a document refuses some requests or all. */
export function isGuard(owner: object): boolean {
  return isDenyRoute(owner) || refusesByRule(owner) || Object.keys(guardsOf(owner)).length > 0
}
