/** Replies 429 to a request that exceeds the rate limit of its route, or then that of its listener. */
import { Verdict, type FilterFactory } from '../http/filter.ts'

export const rateLimit: FilterFactory = ({ listener, route }) => {
  const { admission, errorPages, plan } = listener
  const limits = admission.requestLimits(route === undefined ? -1 : plan.routes.indexOf(route))
  if (limits.length === 0) return undefined
  return {
    onRequestHead(exchange, head) {
      const source = (exchange.source ??= admission.sourceOf(exchange.client.connection.remoteAddress))
      for (let i = 0; i < limits.length; i++) {
        const waitMs = admission.take(limits[i]!, head, source, exchange.arrivedMs)
        if (waitMs <= 0) continue
        exchange.reply(errorPages.rateLimited(waitMs), 'rate-limited')
        return Verdict.replied
      }
      return Verdict.continue
    },
  }
}
