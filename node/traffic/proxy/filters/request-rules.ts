/** Request rules in an exchange: runs those of a route, and sends the replies of those of the listener. */
import { refusalMessages } from '../../../../messages/en/refusal.ts'
import { ExchangeSlot } from '../http/exchange-slot.ts'
import { Verdict, type Filter, type FilterContext, type FilterExchange, type FilterFactory } from '../http/filter.ts'
import { ascii } from '../http/message/bytes.ts'
import { localReplyOf } from '../rules/replies.ts'
import type { RulePlan } from '../route/rule-plan.ts'
import type { RuleReply } from '../rules/outcome.ts'
import { editedHeaders, normalName, readHeaders, templatesOf } from '../rules/rule-headers.ts'
import { changesUrl, isStricter } from './core/guarded-paths.ts'
import { fieldRule } from './core/rule.ts'
import { removeOtherSpellings } from './core/spellings.ts'
import { removeTrailers } from './core/trailers.ts'
import { responseValuesUpdate } from './header-edits.ts'
import { ListenerField } from '../shared/memory.ts'

/** The value of `reroutes` with which a request passes its route again, only for further guards. */
const repeatedPass = new ExchangeSlot<number>()
const headerFilters = new WeakMap<readonly RulePlan[], Filter | undefined>()

export const listenerRuleRedirect: FilterFactory = (context) => listenerReply(context, 'redirect')
export const listenerRuleResponse: FilterFactory = (context) => listenerReply(context, 'respond')

function listenerReply(context: FilterContext, kind: RuleReply['kind']): Filter | undefined {
  if (context.route !== undefined || context.listener.plan.rules?.some((rule) => rule[kind] !== undefined) !== true)
    return undefined
  return {
    onRequestHead: (exchange) =>
      exchange.ruleReply?.kind === kind ? send(context, exchange, exchange.ruleReply) : Verdict.continue,
  }
}

export const routeRules: FilterFactory = (context) => {
  const { route, policy } = context
  if (route?.rules === undefined) return undefined
  const { rules, matcher, sites } = context.listener
  const updateResponseValues = responseValuesUpdate(context)
  const setsHost = editedHeaders(route.rules).includes('host')
  const keepsUrl = !changesUrl(route.rules)
  return {
    usesVariables: route.rules.flatMap(templatesOf).some((text) => /request_id|\{map\./.test(text)),
    onRequestHead(exchange, arrived) {
      if (repeatedPass.get(exchange) === exchange.reroutes) return Verdict.continue
      const { client, variables } = exchange
      const head = exchange.editableHead(arrived)
      const outcome = rules.run(head, client, route, variables)
      if (outcome?.kind === 'reroute') return exchange.reenter(head)
      if (setsHost) variables?.updateHost(head)
      if (outcome?.kind === 'error' || updateResponseValues?.(exchange, head) === false) {
        exchange.trail.explain(fieldRule(context, 'route', outcome === undefined ? 'rules' : `rules/${outcome.rule}`))
        exchange.fail(outcome?.kind === 'error' ? outcome.code : 'bad-request')
        return Verdict.replied
      }
      if (outcome !== undefined) return send(context, exchange, outcome)
      if (keepsUrl || !isStricter(policy, sites?.match(head, matcher, exchange.route, client, policy)))
        return head === arrived ? Verdict.continue : exchange.continueWith(head)
      repeatedPass.set(exchange, exchange.reroutes + 1)
      return exchange.reenter(head, route)
    },
  }
}

function send(context: FilterContext, exchange: FilterExchange, reply: RuleReply): number {
  const { status } = reply
  context.runtime.shared.addListener(context.listener.plan.slot, ListenerField.requestRuleReplies, 1)
  if (reply.kind === 'respond') {
    const owner = context.route === undefined ? 'listener' : 'route'
    exchange.trail.explain(
      fieldRule(context, owner, `rules/${reply.rule}`, `status: ${status}`),
      refusalMessages.ruleResponse,
    )
  }
  if (reply.kind === 'respond' && reply.close === true) exchange.closeWithoutReply(status)
  else exchange.reply(localReplyOf(reply))
  return Verdict.replied
}

/** As `checkedHeaders`, for the headers that rules read or edit. All routes share the filter of the listener's list. */
export function ruleHeaders({ listener, route }: FilterContext): Filter[] {
  return [listener.plan.rules, route?.rules].flatMap((rules) => {
    if (rules === undefined) return []
    if (!headerFilters.has(rules)) headerFilters.set(rules, headerFilterOf(rules, rules === route?.rules))
    return headerFilters.get(rules) ?? []
  })
}

function headerFilterOf(rules: readonly RulePlan[], isOfRoute: boolean): Filter | undefined {
  const read = readHeaders(rules)
  const names = [...new Set([...read, ...editedHeaders(rules)])]
  if (names.length === 0) return undefined
  const requestBody = removeTrailers(names.map(ascii))
  const checked = new Set(read.map(normalName).filter((name) => name.includes('-')))
  const spellings = names.filter((name) => checked.has(normalName(name))).map(ascii)
  return {
    requestBody,
    ...(isOfRoute && { onReroute: () => ({ requestBody }) }),
    ...(spellings.length > 0 && { onRequestHead: (_exchange, head) => removeOtherSpellings(head, spellings) }),
  }
}
