/** Delays, or replies 429 to, a request that exceeds a rate limit of its path, route, site or listener. */
import { PrefixCookie } from '../pool/prefix-cookie.ts'
import { refusalMessages } from '../../../../messages/en/refusal.ts'
import type { Message } from '../../../../messages/message.ts'
import { Verdict, type FilterContext, type FilterExchange, type FilterFactory } from '../http/filter.ts'
import { FieldKind, type Head } from '../http/message/head.ts'
import { isNodeTest } from '../http/member-question.ts'
import { guardContextOf } from './core/settings.ts'
import { fieldRule } from './core/rule.ts'
import { scopeOf } from '../http/variables.ts'
import { alternativeReadings } from '../route/request-values.ts'
import { TextTemplate } from '../variables/template.ts'
import { hasPassed } from './core/layers.ts'
import { layerPlanOf } from '../route/site-table.ts'
import { errorPagesOf } from '../http/error-pages.ts'
import { limitOf, type Limit } from '../runtime/admission.ts'
import { cancelDelay, delayRequest } from './rate-delay.ts'
import { filtersNamed, type Owner } from '../../../config/filters/resolve.ts'
import { rateLimitGuard } from '../guards/core-guards.ts'
import { ExchangeSlot } from '../http/exchange-slot.ts'
import { groupBucketsOf } from '../route/filter-plan.ts'
import { oncePerGroup, type Decide } from '../guards/guard.ts'

interface OwnedLimit {
  readonly limit: Limit
  readonly owner: Owner
  readonly decide: Decide
  /** The name of the buckets that it shares by a `limitGroup`. */
  readonly sharedBuckets: string | undefined
}

/** The shared buckets that have counted a request before it was routed again. */
const earlierBuckets = new ExchangeSlot<readonly string[]>()

function limitsOf(context: FilterContext): OwnedLimit[] {
  const { listener, route, policy, applied } = context
  const { admission, plan } = listener
  const limitFor = (owner: Owner): Limit | undefined => {
    if (typeof owner === 'object') return limitOf(layerPlanOf(owner).rate)
    return admission.requestLimit(owner === 'route' ? plan.routes.indexOf(route!) : -1)
  }
  const pass = { filters: applied, layers: policy?.layers ?? [] }
  return filtersNamed(applied, 'rateLimit').map((filter) => ({
    limit: limitFor(filter.owner)!,
    owner: filter.owner,
    decide: oncePerGroup(rateLimitGuard, filter, pass, guardContextOf(context, filter)),
    sharedBuckets: groupBucketsOf(filter.access, filter.settings),
  }))
}

export const rateLimit: FilterFactory = (context) => {
  const owned = limitsOf(context)
  if (owned.length === 0) return undefined
  const { admission } = context.listener
  const errorPages = errorPagesOf(context)
  const limits = owned.map(({ limit }) => limit)
  const rules = owned.map(({ limit, owner }) => fieldRule(context, owner, 'rateLimit', limit.plan.values))
  const templates = limits.map(({ plan: { value } }) => (value === undefined ? undefined : new TextTemplate(value)))
  // A client can choose any prefix, so the key is the value that the member gets.
  const prefixed = context.pools.find(
    ({ plan: { persistence } }) =>
      persistence?.type === 'prefix-cookie' &&
      limits.some(({ plan }) => plan.value?.includes(`{cookie.${persistence.cookieName}}`)),
  )
  const cookie = prefixed && new PrefixCookie(prefixed.plan)
  const wasCounted = (exchange: FilterExchange, { owner, sharedBuckets }: OwnedLimit): boolean =>
    owner === 'listener' ||
    (sharedBuckets !== undefined && earlierBuckets.get(exchange)?.includes(sharedBuckets) === true) ||
    (owner === 'route' ? exchange.earlierRoutes.includes(context.route) : hasPassed(exchange, owner, 'rateLimit'))
  const shared = owned.filter(({ sharedBuckets }) => sharedBuckets !== undefined)
  const onReroute = (exchange: FilterExchange): undefined => {
    const counted = shared.filter(({ decide }) => decide(exchange.client) !== 'admit')
    earlierBuckets.set(exchange, [...(earlierBuckets.get(exchange) ?? []), ...counted.map((one) => one.sharedBuckets!)])
  }
  const refuse = (exchange: FilterExchange, index: number, waitMs: number): number => {
    exchange.trail.explain(rules[index]!, detailOf(waitMs))
    exchange.reply(errorPages.rateLimited(waitMs), 'rate-limited')
    return Verdict.replied
  }
  const delay = (exchange: FilterExchange, index: number, delayMs: number): number =>
    delayRequest(context.runtime, exchange, delayMs, () => refuse(exchange, index, delayMs))
      ? Verdict.pause
      : Verdict.replied
  return {
    rules,
    ...(limits.some(({ plan }) => plan.rate.delayAfter !== undefined) && { onFinish: cancelDelay }),
    ...(shared.length > 0 && { onReroute }),
    onRequestHead(exchange, head) {
      if (isNodeTest(head, context.runtime)) return Verdict.continue
      const source = (exchange.source ??= admission.sourceOf(exchange.client.addressText))
      let delayMs = 0
      let slowest = 0
      for (let i = 0; i < limits.length; i++) {
        if (exchange.reroutes > 0 && wasCounted(exchange, owned[i]!)) continue
        if (owned[i]!.decide(exchange.client) === 'admit') continue
        if (limits[i]!.header.length > 0) removeRepeats(head, limits[i]!.header)
        const template = templates[i]
        let waitMs = 0
        if (template === undefined) waitMs = admission.take(limits[i]!, head, source, exchange.chosenMs)
        else {
          for (const key of keysOf(template, exchange, cookie?.withoutPrefix(head) ?? head)) {
            if (key === undefined) {
              exchange.fail('bad-request')
              return Verdict.replied
            }
            if (waitMs > 0) continue
            const ofKey = admission.takeValue(limits[i]!, key, source, exchange.chosenMs)
            waitMs = ofKey > 0 ? ofKey : Math.min(waitMs, ofKey)
          }
        }
        if (waitMs > 0) return refuse(exchange, i, waitMs)
        if (waitMs + delayMs >= 0) continue
        delayMs = -waitMs
        slowest = i
      }
      return delayMs === 0 ? Verdict.continue : delay(exchange, slowest, delayMs)
    },
  }
}

/** Every key that a member could read, so that a client cannot escape a limit by repeating a value. */
function keysOf(template: TextTemplate, exchange: FilterExchange, head: Head): (string | undefined)[] {
  const scope = scopeOf(exchange, head)
  const keys = [template.text(scope)]
  if (!scope.isAmbiguous && head.readings === undefined) return keys
  for (const reading of alternativeReadings) keys.push(template.text(scope.readAs(reading)))
  for (const other of head.readings ?? []) keys.push(template.text(scopeOf(exchange, other)))
  return [...new Set(keys)]
}

/** A separate function, because a closure in the hook would make every request allocate. */
function detailOf(waitMs: number): () => Message {
  return () => refusalMessages.rateLimited({ seconds: Math.ceil(waitMs / 1000) })
}

/** The first field is the key, and a member might read another one. Forwarding headers are lists, and stay whole. */
function removeRepeats(head: Head, name: Uint8Array): void {
  const first = head.find(name)
  if (first < 0) return
  for (let field = head.find(name, first + 1); field >= 0; field = head.find(name, field + 1))
    if (head.kinds[field] === FieldKind.keep) head.remove(field)
}
