/** What ordered rules may have done to a request, as far as its cache key depends on it. */
import { variablesIn } from '../../../config/values/variables.ts'
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { RulePlan } from '../../../traffic/proxy/route/rule-plan.ts'

export interface RuleEffects {
  /** The edited headers that belong in the key, in lower case. A member cannot know that they belong in Vary. */
  readonly headers: readonly string[]
  readonly changesUrl: boolean
  readonly changesQuery: boolean
}

/** The parts of a template that can begin a query. */
export const queryStart = /\?|\$\{?(is_args|(raw_)?request_uri|map\.|var\.)/

/** As in `headers`, these are not in the key: each client or request would have an entry of its own. */
const connectionVariables: ReadonlySet<string> = new Set(['client_ip', 'client_port', 'request_id'])
const connectionHeader = /^(x-(real|client)-ip|x-request-id|traceparent)$/
/** Any client may send these or not, so a member that depends on them says so in Vary. */
const browserHeader = /^(cookie|accept(-.*)?|user-agent|referer|range|if-.*|cache-control|pragma)$/

const byList = new WeakMap<readonly RulePlan[], RuleEffects>()

/** Of the rules of a route and its listener. @returns undefined: there are none */
export const ownRuleEffects = ({ listener, route }: FilterContext): RuleEffects | undefined =>
  add(add(undefined, listener.plan.rules), route?.rules)

/** Adds those of the routes that the request has left. */
export function ruleEffectsOf(
  { earlierRoutes }: FilterExchange,
  own: RuleEffects | undefined,
): RuleEffects | undefined {
  let effects = own
  for (const earlier of earlierRoutes) effects = add(effects, earlier?.rules)
  return effects
}

function add(sum: RuleEffects | undefined, rules: readonly RulePlan[] | undefined): RuleEffects | undefined {
  if (rules === undefined) return sum
  if (!byList.has(rules)) byList.set(rules, effectsOf(rules))
  const own = byList.get(rules)!
  if (sum === undefined) return own
  return {
    headers: [...sum.headers, ...own.headers],
    changesUrl: sum.changesUrl || own.changesUrl,
    changesQuery: sum.changesQuery || own.changesQuery,
  }
}

function effectsOf(rules: readonly RulePlan[]): RuleEffects {
  const headers = new Set<string>()
  let mayHaveEnded = false
  for (const rule of rules) {
    const name = (rule.setHeader?.name ?? rule.removeHeader)?.toLowerCase()
    const isConditional = mayHaveEnded || rule.when !== undefined || rule.allOf.length + rule.anyOf.length > 0
    if (name !== undefined && isKeyed(name, rule.setHeader, isConditional)) headers.add(name)
    mayHaveEnded ||= rule.stop === true || rule.next !== undefined
  }
  const changesHost = headers.delete('host')
  return {
    headers: [...headers],
    changesUrl: changesHost || rules.some(({ setPath, setQuery }) => (setPath ?? setQuery) !== undefined),
    changesQuery: rules.some(
      ({ setPath, setQuery }) => setQuery !== undefined || queryStart.test(setPath?.value ?? ''),
    ),
  }
}

/** @param set undefined: the header is removed */
function isKeyed(name: string, set: RulePlan['setHeader'], isConditional: boolean): boolean {
  if (set === undefined) return !browserHeader.test(name)
  const variables = variablesIn(set.value)
  if (variables.length === 0 || variables.some(({ variable }) => !connectionVariables.has(variable))) return true
  return isConditional && !connectionHeader.test(name)
}
