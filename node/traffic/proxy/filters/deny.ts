/** Refuses every request for a path of a site that has `deny`. */
import { errorPagesOf } from '../http/error-pages.ts'
import { Verdict, type FilterFactory } from '../http/filter.ts'
import { localReply, withHeaders } from '../http/message/errors.ts'
import { fieldRule } from './core/rule.ts'

export const deny: FilterFactory = (context) => {
  const { layer } = context
  if (layer === undefined) return undefined
  const { status = 403 } = layer.settings
  const page = errorPagesOf(context).customPage(status)
  const { contentType, body } = page ?? { contentType: '', body: '' }
  const reply = withHeaders(localReply(status, contentType, body, 'Cache-Control: no-store\r\n'), page?.headers)
  const rule = fieldRule(context, layer, 'deny', `status: ${status}`)
  return {
    rules: [rule],
    checkClient: () => 'address-denied',
    onRequestHead(exchange) {
      exchange.trail.explain(rule)
      exchange.reply(reply)
      return Verdict.replied
    },
  }
}
