/** A rewrite with `last`. It runs after the guards and before header edits, and selects the route again. */
import { regexOf } from '../../../config/values/regex.ts'
import { Verdict, type FilterFactory } from '../http/filter.ts'
import { rewrite } from './rewrite.ts'

export const rewriteLast: FilterFactory = (context) => {
  const plan = context.route?.rewrite
  // The new path gets its own policy when the route is selected again.
  const filter = plan?.last === true ? rewrite({ ...context, policy: undefined }) : undefined
  if (plan === undefined || filter === undefined) return undefined
  const { matcher } = context.listener
  const regex = plan.regex === '' ? undefined : regexOf(plan.regex)
  return {
    ...filter,
    onRequestHead(exchange, head) {
      if (regex?.test(matcher.path, matcher.pathStart, matcher.pathEnd) === false) return Verdict.continue
      const verdict = filter.onRequestHead!(exchange, head)
      return verdict === Verdict.continue ? exchange.reroute(head, head.target) : verdict
    },
  }
}
