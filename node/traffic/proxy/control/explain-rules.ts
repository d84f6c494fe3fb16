/** Records the ordered rules that act on a tested request and on its response. */
import type { Listener, Route } from '../../../config/schema/document.ts'
import type { Rule } from '../../../config/schema/rule.ts'
import { localReplyOf } from '../rules/replies.ts'
import { localReply } from '../http/message/errors.ts'
import { Head } from '../http/message/head.ts'
import type { Matcher } from '../route/matcher.ts'
import type { RoutePlan } from '../route/plan.ts'
import type { ScopeClient } from '../route/request-scope.ts'
import { responseRulePlansOf } from '../route/response-rule-plan.ts'
import type { RuleOutcome } from '../rules/outcome.ts'
import { RequestView } from '../rules/request-view.ts'
import { ResponseRuleList, ResponseRules } from '../rules/response-rules.ts'
import { ResponseView } from '../rules/response-view.ts'
import { errorKinds } from '../shared/error-codes.ts'
import type { AppliedRule, RouteExplanation } from './explanation.ts'
import { targetIn } from './walk.ts'

const actions = ['setPath', 'setQuery', 'setHeader', 'removeHeader', 'setVariable', 'redirect', 'respond'] as const

type Reply = Pick<RouteExplanation, 'action' | 'status' | 'location'>

function replyOf(outcome: Exclude<RuleOutcome, { kind: 'reroute' }>): Reply {
  if (outcome.kind === 'error') return { action: 'none', status: errorKinds[outcome.code].status!, location: '' }
  return { action: outcome.kind, status: outcome.status, location: outcome.kind === 'redirect' ? outcome.location : '' }
}

export class RuleTrace {
  readonly applied: AppliedRule[] = []
  readonly #listener: Listener

  constructor(listener: Listener) {
    this.#listener = listener
  }

  /** @param route undefined: the list is the listener's. @param head the request after the rule */
  add(
    list: AppliedRule['list'],
    index: number,
    route: Route | RoutePlan | undefined,
    head: Head,
    conditional = false,
  ): void {
    const owner = route === undefined ? this.#listener : this.#listener.routes.find(({ name }) => name === route.name)!
    const rule: Rule = owner[list]![index]!
    const action = actions.find((name) => rule[name] !== undefined) ?? 'stop'
    const subject =
      (rule.setHeader ?? rule.setVariable)?.name ?? rule.removeHeader ?? (rule.redirect ?? rule.respond)?.status
    const result = action === 'setPath' || action === 'setQuery' ? targetIn(head) : String(subject ?? '')
    this.applied.push({
      list,
      route: route?.name ?? '',
      index,
      description: rule.description ?? '',
      action,
      result,
      conditional,
    })
  }

  /** @param reply its status is 0 if a member or a file responds. @returns the reply after the response rules */
  addResponse(matcher: Matcher, head: Head, client: ScopeClient, route: RoutePlan | undefined, reply: Reply): Reply {
    const request = new RequestView(matcher).use(head, client, route)
    const ofRoute = new ResponseRuleList(matcher, route?.responseRules)
    const ofListener = new ResponseRuleList(matcher, responseRulePlansOf(this.#listener.responseRules))
    const rules = new ResponseRules(ofRoute, ofListener)
    if (reply.status > 0) return this.#runOnReply(rules, request, reply)
    if (!rules.admits(request)) return this.#runOnReply(rules, request, { action: 'none', status: 400, location: '' })
    let mayBeReplaced = false
    for (const [list, owner] of [
      [ofRoute, route],
      [ofListener, undefined],
    ] as const) {
      let mayHaveEnded = false
      for (const [index, rule] of list.rules.entries()) {
        const applies = rule.predict(request)
        if (applies === false) continue
        const conditional: boolean = applies === undefined || mayHaveEnded || (mayBeReplaced && rule.plan.membersOnly)
        this.add('responseRules', index, owner, head, conditional)
        if (rule.endsList && !conditional) break
        mayHaveEnded ||= rule.endsList
        mayBeReplaced ||= (rule.plan.redirect ?? rule.plan.respond) !== undefined
      }
    }
    return reply
  }

  /** Of the reply's headers, only Location is known here. */
  #runOnReply(rules: ResponseRules, request: RequestView, original: Reply): Reply {
    const { listenerFrom } = rules
    const onApplied = (at: number): void =>
      at < listenerFrom
        ? this.add('responseRules', at, request.route, request.head)
        : this.add('responseRules', at - listenerFrom, undefined, request.head)
    const response = new ResponseView()
    let reply = original
    let sent = localReply(reply.status, '', '', reply.location && `Location: ${reply.location}\r\n`)
    for (let from = 0; ;) {
      response.use(Object.assign(new Head(0), { status: sent.status }), sent)
      const replacement = rules.run(request, response, from, onApplied)
      if (replacement === undefined) return { ...reply, location: response.values(Buffer.from('location'))[0] ?? '' }
      reply = replyOf(replacement.outcome)
      if (replacement.outcome.kind === 'error') return reply
      sent = localReplyOf(replacement.outcome)
      from = replacement.position + 1
    }
  }
}
