/** Refuses requests by client address, client certificate, and the number of the client's concurrent requests. */
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { guardContextOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { oncePerGroup } from '../../../traffic/proxy/guards/guard.ts'
import { ExchangeSlot } from '../../../traffic/proxy/http/exchange-slot.ts'
import { Verdict, type FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import { recheckAfterMs } from '../../../traffic/proxy/shared/other-nodes.ts'
import { certificateCheck } from './certificate.ts'
import { hasPassed, type GuardFilterFactory } from '../../../traffic/proxy/filters/core/layers.ts'
import { layerOf } from '../../../config/filters/resolve.ts'
import { addressGuard, concurrencyGuard } from '../guard.ts'

/** Where a request is counted in the table of connections per client. */
const slots = new ExchangeSlot<number>()
/** The same, by scope, for the limits that keep counting a request that is routed again: of sites, paths and earlier routes. */
const keptSlots = new ExchangeSlot<Map<string, number>>()

export const access: GuardFilterFactory<'access'> = (context, guard) => {
  const { settings } = guard
  const layer = layerOf(guard)
  const { admission } = context.listener
  const max = settings.maxRequestsPerSource
  const rule = ruleOf(context, 'access', [
    'allowSources',
    'denySources',
    'allowLists',
    'denyLists',
    'maxRequestsPerSource',
    'clientAuthority',
  ])
  const scopeName = settings.limitGroup ?? rule.setting
  const scope = Buffer.from(scopeName)
  const guardContext = guardContextOf(context, guard)
  const decideByAddress = addressGuard.prepare(guard, guardContext)
  const pass = { filters: context.applied, layers: context.policy?.layers ?? [] }
  const decideByCount = oncePerGroup(concurrencyGuard, guard, pass, guardContext)
  const checkCertificate = certificateCheck(guard, guardContext)
  const checkClient = (exchange: FilterExchange): ErrorCode | '' => {
    if (decideByAddress(exchange.client) === 'refuse') return 'address-denied'
    return checkCertificate?.(exchange) ?? ''
  }
  const refuse = (exchange: FilterExchange, code: ErrorCode): number => {
    exchange.fail(code)
    return Verdict.replied
  }
  /** Another node's last report may still count a request that has ended. */
  const recheck = (exchange: FilterExchange, slot: number): number => {
    const { id } = exchange
    setTimeout(() => {
      if (exchange.pausedHead(id) === undefined) return
      if (!admission.isOverLimit(slot, max)) return exchange.resume(id)
      exchange.trail.explain(rule)
      exchange.fail('source-connection-limit')
    }, recheckAfterMs)
    return Verdict.pause
  }
  const closeKept = (exchange: FilterExchange): void => {
    for (const slot of keptSlots.get(exchange)?.values() ?? []) admission.closeRequest(slot)
    keptSlots.set(exchange, undefined)
  }
  /** A request counts once in a scope, however many routes it passes. */
  const closeEarlier = (exchange: FilterExchange): void => {
    const kept = keptSlots.get(exchange)
    admission.closeRequest(kept?.get(scopeName))
    kept?.delete(scopeName)
  }
  const keep = (exchange: FilterExchange, slot: number): void => {
    closeEarlier(exchange)
    keptSlots.set(exchange, (keptSlots.get(exchange) ?? new Map<string, number>()).set(scopeName, slot))
  }
  return {
    rules: [rule],
    checkClient,
    onRequestHead(exchange) {
      const refusal = checkClient(exchange)
      if (refusal !== '') return refuse(exchange, refusal)
      if (max === undefined || decideByCount(exchange.client) === 'admit') return Verdict.continue
      if (layer !== undefined && hasPassed(exchange, layer, 'access')) return Verdict.continue
      if (exchange.reroutes > 0) closeEarlier(exchange)
      const slot = admission.openRequest(scope, exchange.client.addressText, max)
      if (slot === -1) return refuse(exchange, 'source-connection-limit')
      if (layer === undefined) slots.set(exchange, slot)
      else keep(exchange, slot)
      return admission.isOverLimit(slot, max) ? recheck(exchange, slot) : Verdict.continue
    },
    ...(max !== undefined &&
      layer !== undefined && { onFinish: closeKept, onReroute: () => ({ onFinish: closeKept }) }),
    ...(max !== undefined &&
      layer === undefined && {
        onFinish: (exchange) => admission.closeRequest(slots.get(exchange)),
        onReroute(exchange) {
          const slot = slots.get(exchange)
          slots.set(exchange, undefined)
          if (guard.owner === 'route' && slot !== undefined) {
            keep(exchange, slot)
            return { onFinish: closeKept }
          }
          // The next route counts the request against the listener's limit again.
          admission.closeRequest(slot)
          return undefined
        },
      }),
  }
}
