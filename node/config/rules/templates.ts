/** Finds the templates of listeners, routes, sites and pools, and checks that their variables have a value there. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { Message } from '../../../messages/message.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ConfigurationDocument, Listener, Route } from '../schema/document.ts'
import { compilePattern } from '../values/pattern.ts'
import { bodyTemplateOf, hasNamedVariables, parseRequestTemplate, type Variable } from '../values/variables.ts'
import { entriesWhere, perPart } from '../values/per-part.ts'
import { partsOfSite, type SitePart } from '../schema/site-parts.ts'
import type { SitePolicy } from '../schema/site.ts'

interface TemplateUse {
  readonly text: string
  /** A JSON pointer. */
  readonly field: string
}

/** A value of the client begins the host, and no fixed domain follows. The proxy would refuse every request. */
const clientChoosesHost = /^[^/?]*\/\/\$(\d|\{(\d|(header|cookie|query)\.[^}]*)\})(?![\w-]*(\.[\w-]+){2})/

const routesWithTemplates = entriesWhere(perPart((route: Route) => ownTemplates(route, '').length > 0))
const sitesWithTemplates = entriesWhere(
  perPart((site: SitePolicy) => [site, ...(site.paths ?? [])].some((owner) => ownTemplates(owner, '').length > 0)),
)

/** Every template of the core's fields. */
export function* templatesOf({ listeners, pools, sites = [] }: ConfigurationDocument): Generator<TemplateUse> {
  for (const [i, { hash }] of pools.entries())
    if (hash?.value !== undefined) yield { text: hash.value, field: `/pools/${i}/hash/value` }
  for (const [i, listener] of listeners.entries()) {
    yield* ownTemplates(listener, `/listeners/${i}`)
    for (const [j, route] of routesWithTemplates(listener.routes))
      yield* ownTemplates(route, `/listeners/${i}/routes/${j}`)
  }
  for (const [i, site] of sitesWithTemplates(sites))
    for (const { owner, field } of partsOfSite(site, i)) yield* ownTemplates(owner, field)
}

/** The templates of one object, without those of its routes or paths. */
export function ownTemplates(owner: Listener | Route | SitePart['owner'], field: string): TemplateUse[] {
  const uses: TemplateUse[] = []
  const add = (text: string | undefined, at: string): void => {
    if (text !== undefined) uses.push({ text, field: `${field}/${at}` })
  }
  add(owner.rateLimit?.value, 'rateLimit/value')
  for (const list of ['setRequest', 'setResponse'] as const) {
    for (const [index, { value, variables }] of owner.headers?.[list].entries() ?? [])
      if (variables === true) add(value, `headers/${list}/${index}/value`)
  }
  for (const [index, rule] of owner.replace?.rules.entries() ?? []) add(rule.with, `replace/rules/${index}/with`)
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
export function checkTemplate(
  { text, field }: TemplateUse,
  out: ProblemList,
  hasRequestIds: boolean = false,
  route?: Route,
): void {
  const template = parseRequestTemplate(text)
  if (!template.ok) return void out.add(field, template.errorCoded)
  if (field.endsWith('/redirect/location') && clientChoosesHost.test(text))
    return void out.add(field, rulesMessages.openRedirect())
  for (const part of template.parts) {
    const fault = 'variable' in part ? faultOf(part, field, hasRequestIds, route) : undefined
    if (fault !== undefined) return void out.add(field, fault)
  }
}

function faultOf(
  { variable, argument }: Variable,
  field: string,
  hasRequestIds: boolean,
  route: Route | undefined,
): Message | undefined {
  if (variable === 'request_id') {
    if (/\/(match|hash|rateLimit)\//.test(field)) return rulesMessages.requestIdAsKey()
    return hasRequestIds ? undefined : rulesMessages.requestIdVariable()
  }
  if (variable !== 'capture' && variable !== 'hostCapture') return undefined
  const source = variable === 'capture' ? 'pathRegex' : 'hostRegex'
  const group = variable === 'capture' ? `$${argument}` : `\${host.${argument}}`
  const isOfRewrite = variable === 'capture' && /\/rewrite\/(target|replacement)$/.test(field)
  const regex = (isOfRewrite ? route?.rewrite?.regex : undefined) ?? route?.match?.[source]
  if (regex === undefined) return rulesMessages.captureNeedsPattern({ group, field: `match.${source}` })
  const compiled = compilePattern(regex)
  if (!compiled.ok || Number(argument) <= compiled.pattern.groups) return undefined
  const count = compiled.pattern.groups
  return count === 0 ? rulesMessages.noGroups({ group }) : rulesMessages.tooFewGroups({ group, count })
}
