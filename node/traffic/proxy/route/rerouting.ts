/** Predicts a rewrite with `last`, for the walk and for request rules. */
import { regexOf } from '../../../config/values/regex.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import { maxReroutes, retarget } from '../http/message/retarget.ts'
import { errorKinds } from '../shared/error-codes.ts'
import { TextTemplate } from '../variables/template.ts'
import { hostOf } from '../variables/url.ts'
import type { Matcher } from './matcher.ts'
import type { PathMode } from './path.ts'
import type { RewritePlan } from './plan.ts'
import { rewritesTarget, Rewriting } from './rewriting.ts'

/**
 * @param matcher has just matched `head`, and its scope is that of the request
 * @returns the head whose route is selected next, or the status of an error; undefined: the request keeps its route
 */
export function predictReroute(
  plan: RewritePlan | undefined,
  mode: PathMode,
  head: Head,
  matcher: Matcher,
  reroutes: number,
): Head | number | undefined {
  if (plan?.last !== true) return undefined
  if (plan.regex !== '' && !regexOf(plan.regex).test(matcher.path, matcher.pathStart, matcher.pathEnd)) return undefined
  if (reroutes === maxReroutes) return errorKinds['reroute-limit'].status
  const host = plan.host === '' ? '' : hostOf(new TextTemplate(plan.host).text(matcher.scope))
  if (host === undefined) return errorKinds['bad-request'].status
  const target = rewritesTarget(plan)
    ? new Rewriting(plan, mode).target(head, head.buffer, matcher, matcher.scope)
    : undefined
  const next = typeof target === 'string' ? target : retarget(head, target, host === '' ? undefined : ascii(host))
  return typeof next === 'string' ? errorKinds[next].status : next
}
