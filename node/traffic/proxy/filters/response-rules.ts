/** Response rules in an exchange: on responses of members, the cache and static files, and on local replies. */
import { refusalMessages } from '../../../../messages/en/refusal.ts'
import { errorPagesOf } from '../http/error-pages.ts'
import { ExchangeSlot } from '../http/exchange-slot.ts'
import {
  Verdict,
  type FilterContext,
  type FilterExchange,
  type FilterFactory,
  type ObservedExchange,
} from '../http/filter.ts'
import { withoutReplaced } from '../http/message/errors.ts'
import { Head } from '../http/message/head.ts'
import type { Matcher } from '../route/matcher.ts'
import { RequestView } from '../rules/request-view.ts'
import { ResponseRuleList, ResponseRules, type Replacement } from '../rules/response-rules.ts'
import { ResponseView } from '../rules/response-view.ts'
import type { ErrorCode } from '../shared/error-codes.ts'
import { ListenerField } from '../shared/memory.ts'
import { fieldRule } from './core/rule.ts'
import { localReplyOf } from '../rules/replies.ts'

/** The value of `$static_file`. */
export const staticFile = new ExchangeSlot<string>()
/** A copy of the request, whose own head is gone when the response arrives. */
const requests = new ExchangeSlot<Head>()
/** The status of the first response that a rule has replaced, and the position of the next rule. */
const replaced = new ExchangeSlot<{ readonly status: number; readonly next: number; readonly count: number }>()
/** Each replacement nests a call. The remaining rules are skipped after this many. */
const maxReplacements = 10

/** For rules that do not read the request, and for a request that could not be parsed. */
const noRequest = Object.assign(new Head(0), { targetEmpty: true })
const response = new ResponseView()
const byListener = new WeakMap<Matcher, { readonly list: ResponseRuleList; readonly view: RequestView }>()

/** The status of an exchange for bans: a failed login still counts if a rule has replaced it. */
export function originalStatusOf(exchange: ObservedExchange): number {
  const status = replaced.get(exchange)?.status ?? 0
  return status === 401 || status === 403 ? status : exchange.status
}

export const responseRules: FilterFactory = (context) => {
  const { route } = context
  const { plan, matcher } = context.listener
  if ((route?.responseRules ?? plan.responseRules) === undefined) return undefined
  if (!byListener.has(matcher))
    byListener.set(matcher, { list: new ResponseRuleList(matcher, plan.responseRules), view: new RequestView(matcher) })
  const { list, view } = byListener.get(matcher)!
  const rules = new ResponseRules(new ResponseRuleList(matcher, route?.responseRules), list)
  const { readsRequest } = rules
  const run = (exchange: FilterExchange, code: ErrorCode | ''): boolean => {
    if (readsRequest && requests.get(exchange) === undefined)
      requests.set(exchange, (exchange.trail.head ?? noRequest).retain())
    view.use(requests.get(exchange) ?? noRequest, exchange.client, route, exchange.variables)
    const replacement = rules.run(view, response, replaced.get(exchange)?.next)
    if (replacement !== undefined) replace(context, exchange, replacement, rules.listenerFrom, code)
    return replacement === undefined
  }
  return {
    usesVariables: readsRequest,
    ...(readsRequest && {
      onRequestHead(exchange, head) {
        requests.set(exchange, head.retain())
        if (rules.admits(view.use(head, exchange.client, route, exchange.variables))) return Verdict.continue
        exchange.fail('bad-request')
        return Verdict.replied
      },
      onReroute(exchange) {
        requests.get(exchange)?.release()
        requests.set(exchange, undefined)
        return undefined
      },
      onFinish: (exchange) => requests.get(exchange)?.release(),
    }),
    onResponseHead(exchange, head) {
      response.use(head, undefined, staticFile.get(exchange))
      run(exchange, '')
    },
    onLocalReply(exchange, head, _failed, reply, code) {
      response.use(head, withoutReplaced(reply, head))
      return run(exchange, code) ? response.editedReply : undefined
    },
  }
}

/** @param code of a replaced error, which is still counted, logged and explained as that error */
function replace(
  context: FilterContext,
  exchange: FilterExchange,
  { outcome, position }: Replacement,
  listenerFrom: number,
  code: ErrorCode | '',
): void {
  const earlier = replaced.get(exchange)
  const count = (earlier?.count ?? 0) + 1
  const next = count < maxReplacements ? position + 1 : Infinity
  replaced.set(exchange, { status: earlier?.status ?? response.status, next, count })
  if (earlier === undefined)
    context.runtime.shared.addListener(context.listener.plan.slot, ListenerField.responseRuleReplies, 1)
  if (code === '') {
    const owner = position < listenerFrom ? 'route' : 'listener'
    const rule = fieldRule(context, owner, `responseRules/${outcome.rule}`)
    const { status } = response
    exchange.trail.explain(rule, () => refusalMessages.replacedResponse({ status }))
  }
  if (outcome.kind === 'error') exchange.reply(errorPagesOf(context).responseFor(outcome.code)!, outcome.code)
  else if (outcome.kind === 'respond' && outcome.close === true) exchange.closeWithoutReply(outcome.status)
  else exchange.reply(localReplyOf(outcome), code)
}
