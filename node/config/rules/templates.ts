/** Finds the templates of listeners, routes, sites and pools, and checks that their variables have a value there. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Message } from '../../../messages/message.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Route } from '../schema/document.ts'
import { compilePattern } from '../values/pattern.ts'
import { bodyTemplateOf, hasNamedVariables, parseRequestTemplate, type Variable } from '../values/variables.ts'
import { entriesWhere, perPart } from '../values/per-part.ts'
import { partsOfSite, type SitePart } from '../schema/site-parts.ts'
import type { SitePolicy } from '../schema/site.ts'
import { rulesOf, conditionsOf, type AnyRule, type PlacedRule, type RuleOwner } from '../schema/rule-parts.ts'
import { orderedRuleMessages } from '../../../messages/en/ordered-rules.ts'

interface TemplateUse {
  readonly text: string
  /** A JSON pointer. */
  readonly field: string
  /** The rule that has the template, if any. */
  readonly rule?: AnyRule
}

/** A value of the client begins the host, and no fixed domain follows. The proxy would refuse every request. */
const clientChoosesHost = /^[^/?]*\/\/\$(\d|\{(\d|(header|cookie|query|decoded)\.[^}]*)\})(?![\w-]*(\.[\w-]+){2})/

/** Makes a function that lists the templates of the core's fields that pass `test`. */
export function templateFinder(
  test: (text: string) => boolean,
): (document: ExpandedDocument) => Generator<TemplateUse> {
  const own: typeof ownTemplates = (owner, field) => ownTemplates(owner, field).filter(({ text }) => test(text))
  const routesOf = entriesWhere((route: Route) => textsOfRoute(route).some(test))
  const sitesOf = entriesWhere((site: SitePolicy) => textsOfSite(site).some(test))
  return function* ({ listeners, pools, sites = [] }) {
    for (const [i, { hash }] of pools.entries())
      if (hash?.value !== undefined && test(hash.value)) yield { text: hash.value, field: `/pools/${i}/hash/value` }
    for (const [i, listener] of listeners.entries()) {
      yield* own(listener, `/listeners/${i}`)
      for (const [j, route] of routesOf(listener.routes)) yield* own(route, `/listeners/${i}/routes/${j}`)
    }
    for (const [i, site] of sitesOf(sites))
      for (const { owner, field } of partsOfSite(site, i)) yield* own(owner, field)
  }
}

const textsOf = (owner: Route | SitePart['owner']): string[] => ownTemplates(owner, '').map(({ text }) => text)
const textsOfRoute = perPart(textsOf)
const textsOfSite = perPart((site: SitePolicy) => [site, ...(site.paths ?? [])].flatMap(textsOf))

function templatesOfRule(placed: PlacedRule): TemplateUse[] {
  const { rule, field } = placed
  const uses: TemplateUse[] = []
  const add = (text: string | undefined, at: string): void => {
    if (text?.includes('$')) uses.push({ text, field: at, rule })
  }
  for (const [{ match }, at] of conditionsOf(placed))
    for (const [index, { value }] of match?.values?.entries() ?? []) add(value, `${at}/match/values/${index}/value`)
  for (const action of ['setPath', 'setQuery', 'setHeader', 'setVariable'] as const)
    add(rule[action]?.value, `${field}/${action}/value`)
  add(rule.redirect?.location, `${field}/redirect/location`)
  if (rule.respond?.variables === true) add(bodyTemplateOf(rule.respond.body), `${field}/respond/body`)
  return uses
}

/** The templates of one object, without those of its routes or paths. */
export function ownTemplates(owner: Listener | Route | SitePart['owner'], field: string): TemplateUse[] {
  const uses = rulesOf(owner as RuleOwner, field).flatMap(templatesOfRule)
  const add = (text: string | undefined, at: string): void => {
    if (text !== undefined) uses.push({ text, field: `${field}/${at}` })
  }
  add(owner.rateLimit?.value, 'rateLimit/value')
  for (const list of ['setRequest', 'setResponse'] as const) {
    for (const [index, { value, variables }] of owner.headers?.[list].entries() ?? [])
      if (variables === true) add(value, `headers/${list}/${index}/value`)
  }
  for (const [index, rule] of owner.replace?.rules?.entries() ?? []) add(rule.with, `replace/rules/${index}/with`)
  for (const [index, { value }] of (owner as Partial<Route>).accessLog?.fields?.entries() ?? [])
    add(value, `accessLog/fields/${index}/value`)
  if ('routes' in owner) return uses
  const { match, redirect, respond, rewrite } = owner as Partial<Route>
  for (const [index, { value }] of match?.values?.entries() ?? []) add(value, `match/values/${index}/value`)
  add(redirect?.location, 'redirect/location')
  if (respond?.variables === true) add(bodyTemplateOf(respond.body), 'respond/body')
  add(rewrite?.target, 'rewrite/target')
  add(rewrite?.host, 'rewrite/host')
  if (hasNamedVariables(rewrite?.replacement ?? '')) add(rewrite?.replacement, 'rewrite/replacement')
  return uses
}

/** @param route the route that has the template, if any */
export function checkTemplate(use: TemplateUse, out: ProblemList, hasRequestIds: boolean = false, route?: Route): void {
  const { text, field } = use
  const template = parseRequestTemplate(text)
  if (!template.ok) return void out.add(field, template.errorCoded)
  if (field.endsWith('/redirect/location') && clientChoosesHost.test(text))
    return void out.add(field, rulesMessages.openRedirect())
  for (const part of template.parts) {
    const fault = 'variable' in part ? faultOf(part, use, hasRequestIds, route) : undefined
    if (fault !== undefined) return void out.add(field, fault)
  }
}

function faultOf(
  { variable, argument }: Variable,
  { field, rule }: TemplateUse,
  hasRequestIds: boolean,
  route: Route | undefined,
): Message | undefined {
  if (variable === 'request_id') {
    if (/\/(match|hash|rateLimit)\//.test(field)) return rulesMessages.requestIdAsKey()
    if (/^\/listeners\/\d+\/rules\//.test(field)) return orderedRuleMessages.earlyRequestId()
    return hasRequestIds ? undefined : rulesMessages.requestIdVariable()
  }
  // `log-fields.ts` has the rules for the log.
  if (field.includes('/accessLog/')) return undefined
  if (['status', 'static_file', 'response'].includes(variable) && !field.includes('/responseRules/'))
    return orderedRuleMessages.responseVariable()
  if (variable !== 'capture' && variable !== 'hostCapture') return undefined
  const source = variable === 'capture' ? 'pathRegex' : 'hostRegex'
  const group = variable === 'capture' ? `$${argument}` : `\${host.${argument}}`
  const isOfAction = variable === 'capture' && /\/(rewrite\/(target|replacement)|set(Path|Header)\/value)$/.test(field)
  const action = rule === undefined ? route?.rewrite : (rule.setPath ?? rule.setHeader)
  const regex = (isOfAction ? action?.regex : undefined) ?? rule?.match?.[source] ?? route?.match?.[source]
  if (regex === undefined) {
    const missing = { group, field: `match.${source}` }
    return rule === undefined
      ? rulesMessages.captureNeedsPattern(missing)
      : orderedRuleMessages.captureNeedsPattern(missing)
  }
  const compiled = compilePattern(regex)
  if (!compiled.ok || Number(argument) <= compiled.pattern.groups) return undefined
  const count = compiled.pattern.groups
  return count === 0 ? rulesMessages.noGroups({ group }) : rulesMessages.tooFewGroups({ group, count })
}
