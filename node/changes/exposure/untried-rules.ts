/** Finds the refusing rules that a change may weaken in a way that no sample request shows. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { ConfigurationDocument, Route } from '../../config/schema/document.ts'
import { setsHost } from '../../config/schema/rule-parts.ts'
import type { Rule } from '../../config/schema/rule.ts'
import { guardingRules } from '../../config/sites/rule-effects.ts'
import { isRefusingRule } from '../../config/values/guards.ts'
import { perPart } from '../../config/values/per-part.ts'
import { same } from '../../config/values/same.ts'
import { normalName } from '../../traffic/proxy/rules/rule-headers.ts'
import type { Trace } from './view.ts'

const textOf = perPart(({ description: _description, ...rule }: Rule): string =>
  JSON.stringify({ ...rule, respond: isRefusingRule(rule) }),
)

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
function chainOf({ view, passed }: Trace): Rule[] {
  const rules = guardingRules([
    ...view.listenerRules,
    ...passed.flatMap((route) => view.rulesOf(route)),
    ...[passed.at(-1), view.listener].flatMap((owner) => guardingRules(owner?.responseRules)),
  ])
  return withoutUnreadHeaders(rules, view.model.document.maps).filter(
    (rule) => (rule.respond ?? rule.redirect) === undefined || isRefusingRule(rule),
  )
}

/** Call it after all samples, for two traces of one request. @returns a rule of `old` */
export function* untriedRefusal(old: Trace, next: Trace): Steps<Rule | undefined> {
  const [before, after] = [chainOf(old), chainOf(next)]
  if (same(before, after)) return undefined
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
