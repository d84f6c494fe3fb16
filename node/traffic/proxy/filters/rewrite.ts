/** Rewrites the target of a request (a prefix, a regular expression, or the normal form of its path) and its Host. */
import { Verdict, type Filter, type FilterFactory } from '../http/filter.ts'
import { ascii } from '../http/message/bytes.ts'
import { normalTarget, rewritesTarget, rewritesWithVariables, Rewriting } from '../route/rewriting.ts'
import { noteRequestLine } from '../telemetry/request-note.ts'
import { fieldRule } from './core/rule.ts'
import { scopeOf } from '../http/variables.ts'
import { TextTemplate } from '../variables/template.ts'
import { hostOf } from '../variables/url.ts'
import { GuardedPaths } from './core/guarded-paths.ts'
import { rewrittenHosts } from './member-url.ts'

/** If the member fails, the explanation shows what the client asked for. */
const keepOriginal: NonNullable<Filter['onArrival']> = (exchange, head) => {
  exchange.note ??= noteRequestLine(head)
}

export const rewrite: FilterFactory = (context) => {
  const { listener, route } = context
  const { matcher } = listener
  const plan = route?.rewrite
  const rewriting =
    plan !== undefined && rewritesTarget(plan) ? new Rewriting(plan, listener.plan.normalizePath) : undefined
  const normalizes = listener.plan.normalizePath === 'forward'
  const fixedHost = ascii(plan?.host ?? '')
  const hostTemplate = plan?.host.includes('$') === true ? new TextTemplate(plan.host) : undefined
  const repeatsHost = /^\$\{?host\}?(:|$)/.test(plan?.host ?? '')
  if (rewriting === undefined && !normalizes && fixedHost.length === 0) return undefined
  // The policy covers the predicted target, but filters may have changed a variable since.
  const isPredicted = plan === undefined || (plan.last !== true && !rewritesWithVariables(plan))
  const guardedPaths = isPredicted ? undefined : GuardedPaths.of(context)
  return {
    ...(plan !== undefined && { rules: [fieldRule(context, 'route', 'rewrite')], onArrival: keepOriginal }),
    usesVariables: plan !== undefined && rewritesWithVariables(plan),
    onRequestHead(exchange, head) {
      const host =
        hostTemplate === undefined ? fixedHost : ascii(hostOf(hostTemplate.text(scopeOf(exchange, head))) ?? '')
      // An HTTP/1.0 health check may have no host to repeat. It gets the member's address, as without a rewrite.
      if (hostTemplate !== undefined && host.length === 0 && !(repeatsHost && head.hostField < 0)) {
        exchange.fail('bad-request')
        return Verdict.replied
      }
      if (rewriting !== undefined) {
        const target = rewriting.target(head, head.buffer, matcher, scopeOf(exchange, head))
        if (typeof target === 'string') {
          exchange.fail(target)
          return Verdict.replied
        }
        if (target !== undefined && guardedPaths?.isGuarded(head, exchange.client, target) === true) {
          exchange.fail('bad-request')
          return Verdict.replied
        }
        head.target = target
      } else if (normalizes && matcher.pathChanged) head.target = normalTarget(head, head.buffer, matcher)
      if (host.length === 0) return Verdict.continue
      head.replaceHost(host)
      if (route?.rewritesRedirects === true) rewrittenHosts.set(exchange, host)
      return Verdict.continue
    },
  }
}
