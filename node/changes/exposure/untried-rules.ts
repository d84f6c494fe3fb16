/** Finds the refusing rules that a change may weaken in a way that no sample request shows. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { ConfigurationDocument, Route } from '../../config/schema/document.ts'
import { isServing } from '../../config/schema/maintenance.ts'
import { setsHost } from '../../config/schema/rule-parts.ts'
import type { Rule } from '../../config/schema/rule.ts'
import { coveredHosts } from '../../config/sites/route-hosts.ts'
import { asRoute, guardingRules, keepsRefusals } from '../../config/sites/rule-effects.ts'
import { isRefusingRule, refusesByRule } from '../../config/values/guards.ts'
import { perPart } from '../../config/values/per-part.ts'
import { same } from '../../config/values/same.ts'
import { normalName } from '../../traffic/proxy/rules/rule-headers.ts'
import type { Trace, View } from './view.ts'

/** The routes of a request, whose rules it passes. */
export type Way = Pick<Trace, 'view' | 'passed'>

/** Makes a function whose text is equal for rules that act alike. Of `hosts`, only the views' own name counts. */
function ruleTexts(views: readonly View[]): (rule: Rule) => string {
  const keepsHost = !views.some(({ rules }) => rules.some(setsHost))
  const replace = (key: string, value: string[]): unknown =>
    key === 'hosts' && keepsHost ? coveredHosts(asRoute({ hosts: value }), [views[0]!.host]) : value
  return perPart((rule: Rule) =>
    JSON.stringify({ ...rule, description: undefined, respond: isRefusingRule(rule) }, replace),
  )
}

const readBy = perPart(({ match, rules, rewrite }: Route): string => JSON.stringify([match, rules, rewrite]))

/** Leaves out the edits of headers whose names no rule, map key or route mentions. They decide nothing. */
export function withoutUnreadHeaders(
  rules: readonly Rule[] = [],
  maps: ConfigurationDocument['maps'] = [],
  routes: readonly Route[] = [],
): Rule[] {
  const own = JSON.stringify(rules.map((one) => ({ ...one, setHeader: one.setHeader?.value, removeHeader: '' })))
  const read = normalName([own, ...maps.map(({ key }) => key), ...new Set(routes.map(readBy))].join())
  return rules.filter((rule) => {
    const header = rule.setHeader?.name ?? rule.removeHeader
    return header === undefined || rule.next !== undefined || setsHost(rule) || read.includes(normalName(header))
  })
}

/** The refusals on a request's way, and the rules that can affect them. */
function chainOf({ view, passed }: Way): Rule[] {
  const rules = guardingRules([
    ...view.listenerRules,
    ...passed.flatMap((route) => view.rulesOf(route)),
    ...[passed.at(-1), view.listener].flatMap((owner) => guardingRules(owner?.responseRules)),
  ])
  return withoutUnreadHeaders(rules, view.model.document.maps).filter(
    (rule) => (rule.respond ?? rule.redirect) === undefined || isRefusingRule(rule),
  )
}

/** Each route with a refusing rule and its successor, because no sample may get that far. */
export function waysOfRoutes(former: View, view: View): (readonly [Way, Way])[] {
  const byName = new Map(view.routes.map((route) => [route.name, route]))
  return former.routes.filter(refusesByRule).flatMap((route) => {
    const next = byName.get(route.name) ?? view.routes.find((one) => keepsRefusals(route, one))
    if (next === undefined ? former.servers.isDisjointFrom(view.servers) : !isServing(next)) return []
    return [
      [
        { view: former, passed: [route] },
        { view, passed: next === undefined ? [] : [next] },
      ] as const,
    ]
  })
}

/** Call it after all samples, for the old and new way of one request. @returns a rule of `old` */
export function* untriedRefusal(old: Way, next: Way): Steps<Rule | undefined> {
  const [before, after] = [chainOf(old), chainOf(next)]
  if (same(before, after)) return undefined
  const textOf = ruleTexts([old.view, next.view])
  const tried = new Set([...old.view.appliedRules, ...next.view.appliedRules].map(textOf))
  const stepsBefore = (chain: readonly Rule[], end: number): string[] =>
    chain.slice(0, end).flatMap((rule) => (isRefusingRule(rule) ? [] : textOf(rule)))
  const texts = after.map(textOf)
  for (const [at, rule] of before.entries()) {
    if (!isRefusingRule(rule)) continue
    yield
    const [position, isTried] = [texts.indexOf(textOf(rule)), old.view.appliedRules.has(rule)]
    if (position < 0 && isTried) continue
    if (position < 0) return rule
    const [from, to] = [stepsBefore(before, at), stepsBefore(after, position)]
    if (isTried ? !new Set(from).symmetricDifference(new Set(to)).isSubsetOf(tried) : !same(from, to)) return rule
  }
  return undefined
}
