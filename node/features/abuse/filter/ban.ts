/** Counts requests and errors towards a ban, and refuses banned clients' requests on open connections. */
import {
  Verdict,
  type ChainEntry,
  type Filter,
  type FilterContext,
  type FilterExchange,
  type ObservedExchange,
} from '../../../traffic/proxy/http/filter.ts'
import { isNodeTest } from '../../../traffic/proxy/http/member-question.ts'
import { AuthAllowance } from './auth-allowance.ts'
import { banListOf, hasBans } from './ban-list.ts'
import type { Offense } from './channels.ts'
import { ClientCounter } from './clients.ts'
import { confirmChallenge, isAuthenticated, isForgiven, noteCredentials, protocolStepHooks } from './protocol-steps.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { abuseMessages } from '../messages/en.ts'
import { hasPassed } from '../../../traffic/proxy/filters/core/layers.ts'
import { layerPlanOf } from '../../../traffic/proxy/route/site-table.ts'
import { originalStatusOf } from '../../../traffic/proxy/filters/response-rules.ts'
import { filtersNamed, layerOf, resolveFilter, type AppliedFilter } from '../../../config/filters/resolve.ts'
import { guardContextOf } from '../../../traffic/proxy/filters/core/settings.ts'
import type { GuardClient } from '../../../traffic/proxy/guards/guard.ts'
import { banGuard } from '../guard.ts'

export const ban: ChainEntry = (context) => {
  if (!hasBans(context.listener.plan)) return undefined
  const guards = filtersNamed(context.applied, 'ban')
  // A ban holds for the whole listener, so a route without a rule refuses too.
  return guards.length === 0 ? banFilter(context) : guards.map((guard) => banFilter({ ...context, guard }, guard))
}

function banFilter(context: FilterContext, guard?: AppliedFilter<'ban'>): Filter {
  const { runtime, route } = context
  const { plan } = context.listener
  const list = banListOf(runtime)
  const layer = guard && layerOf(guard)
  const owner = guard?.owner === 'route' ? route!.name : ''
  const rule = guard && (layer === undefined ? plan.abuse!.bans.get(owner) : layerPlanOf(layer).abuse!.ban)
  // Beside a route's own rule, the listener's counts only what that one leaves out.
  const counterOf = (field: 'requests' | 'errors'): ClientCounter | undefined =>
    rule?.[field] && guard?.settings[field] !== undefined ? new ClientCounter(rule[field]) : undefined
  const [requests, errors] = [counterOf('requests'), counterOf('errors')]
  const allowance = rule?.errors && new AuthAllowance(rule.errors, rule.authFlags!)
  const decide = guard && banGuard.prepare(guard, guardContextOf(context, guard))

  const count = (counter: ClientCounter, reason: Offense['reason'], peer: GuardClient, nowMs: number): void => {
    const client = list.clients.of(peer.addressText)
    if (decide!(peer) === 'admit' || !list.counts(plan, peer.addressText) || !counter.exceeds(client, nowMs)) return
    if (!list.report({ listener: plan.name, client: client.name, remainingMs: rule!.banMs, reason, route: owner }))
      return
    // The client starts from zero when its ban ends or is lifted.
    requests?.reset(client)
    errors?.reset(client)
  }

  const hasSameRule = (earlier: typeof context.route): boolean =>
    owner === ''
      ? resolveFilter('ban', plan.settings, earlier?.settings, []).some(
          (one) => one.owner === 'listener' && one.settings.requests !== undefined,
        )
      : earlier?.settings.ban === route!.settings.ban
  const wasCounted = (exchange: FilterExchange): boolean =>
    layer === undefined ? exchange.earlierRoutes.some(hasSameRule) : hasPassed(exchange, layer, 'ban')
  const described = ruleOf(context, 'ban', ['requests', 'errors', 'per', 'banTime'])
  return {
    rules: [described],
    onRequestHead(exchange, head) {
      const address = exchange.client.addressText
      if (errors !== undefined) noteCredentials(exchange, head, runtime.shared.keyHash)
      if (requests !== undefined && !isNodeTest(head, runtime) && (exchange.reroutes === 0 || !wasCounted(exchange)))
        count(requests, 'requests', exchange.client, exchange.chosenMs)
      if (!list.refuses(plan, address)) return Verdict.continue
      // A proxy's connection carries other clients too.
      if (exchange.client.forwarded === undefined) exchange.client.lastExchange = true
      exchange.trail.explain(described, abuseMessages.wasBanned)
      exchange.fail('client-banned')
      return Verdict.replied
    },
    ...(errors !== undefined && {
      ...protocolStepHooks,
      onFinish(exchange: ObservedExchange) {
        const { client } = exchange
        const status = originalStatusOf(exchange)
        if (status === exchange.status && isAuthenticated(exchange))
          confirmChallenge(exchange, list.clients.of(client.addressText), allowance!)
        if (status < 400 || exchange.isProbe === true || !rule!.errorStatuses.includes(status)) return
        if (!isForgiven(exchange, list.clients.of(client.addressText), allowance!))
          count(errors, 'errors', client, performance.now())
      },
    }),
  }
}
