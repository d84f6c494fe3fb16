/** Refuses every request for a path of a site that has `deny`. */
import { errorPagesOf } from '../http/error-pages.ts'
import { Verdict } from '../http/filter.ts'
import { localReply, pageReply } from '../http/message/errors.ts'
import { fieldRule } from './core/rule.ts'
import type { GuardFilterFactory } from './core/layers.ts'
import { layerOf } from '../../../config/filters/resolve.ts'

export const deny: GuardFilterFactory<'deny'> = (context, guard) => {
  const layer = layerOf(guard)!
  const { status = 403 } = layer.settings
  const page = errorPagesOf(context).customPage(status)
  const fields = 'Cache-Control: no-store\r\n'
  const reply = page === undefined ? localReply(status, '', '', fields) : pageReply(page, status, fields)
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
