/** Replies 429 to a request that exceeds the rate limit of its route, or then that of its listener. */
import { refusalMessages } from '../../../../messages/en/refusal.ts'
import type { Message } from '../../../../messages/message.ts'
import { Verdict, type FilterFactory } from '../http/filter.ts'
import { FieldKind, type Head } from '../http/message/head.ts'
import { clientMatcher } from './core/client-networks.ts'
import { settingsOf } from './core/settings.ts'
import { fieldRule } from './core/rule.ts'
import { scopeOf } from '../http/variables.ts'
import type { RequestScope } from '../route/request-scope.ts'
import { alternativeReadings } from '../route/request-values.ts'
import { TextTemplate } from '../variables/template.ts'

export const rateLimit: FilterFactory = (context) => {
  const { listener, route } = context
  const { admission, errorPages, plan } = listener
  const limits = admission.requestLimits(route === undefined ? -1 : plan.routes.indexOf(route))
  if (limits.length === 0) return undefined
  const rules = limits.map((limit) =>
    fieldRule(context, limit.plan === plan.filters.rate ? 'listener' : 'route', 'rateLimit', limit.plan.values),
  )
  const templates = limits.map(({ plan: { value } }) => (value === undefined ? undefined : new TextTemplate(value)))
  const isExempt = clientMatcher(settingsOf(context, 'access')?.limitExempt)
  return {
    rules,
    onRequestHead(exchange, head) {
      const source = (exchange.source ??= admission.sourceOf(exchange.client.addressText))
      for (let i = 0; i < limits.length; i++) {
        // A request that comes from another route has been counted by that route's limit and by the listener's.
        if (exchange.reroutes > 0 && (limits[i]!.plan === plan.filters.rate || exchange.earlierRoutes.includes(route)))
          continue
        if (isExempt !== undefined && limits[i]!.plan !== plan.filters.rate && isExempt(exchange)) continue
        if (limits[i]!.header.length > 0) removeRepeats(head, limits[i]!.header)
        const template = templates[i]
        let waitMs = 0
        if (template === undefined) waitMs = admission.take(limits[i]!, head, source, exchange.chosenMs)
        else {
          for (const key of keysOf(template, scopeOf(exchange, head))) {
            if (key === undefined) {
              exchange.fail('bad-request')
              return Verdict.replied
            }
            waitMs ||= admission.takeValue(limits[i]!, key, source, exchange.chosenMs)
          }
        }
        if (waitMs <= 0) continue
        exchange.trail.explain(rules[i]!, detailOf(waitMs))
        exchange.reply(errorPages.rateLimited(waitMs), 'rate-limited')
        return Verdict.replied
      }
      return Verdict.continue
    },
  }
}

/** Every key that a member could read, so that a client cannot escape a limit by repeating a value. */
function keysOf(template: TextTemplate, scope: RequestScope): (string | undefined)[] {
  const keys = [template.text(scope)]
  if (!scope.isAmbiguous) return keys
  for (const reading of alternativeReadings) keys.push(template.text(scope.readAs(reading)))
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
