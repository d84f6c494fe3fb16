/** Sends the maintenance page to every client that is not in `allow`. */
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { guardContextOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { Verdict } from '../../../traffic/proxy/http/filter.ts'
import { maintenanceReply } from '../../../traffic/proxy/http/message/errors.ts'
import type { GuardFilterFactory } from '../../../traffic/proxy/filters/core/layers.ts'
import { maintenanceGuard } from '../guard.ts'

const builtInPage =
  '<!doctype html><meta name="viewport" content="width=device-width"><title>Maintenance</title>' +
  '<p lang="en">This site is down for maintenance. Please try again later.</p>' +
  '<p lang="ko">사이트를 점검하고 있습니다. 잠시 후 다시 시도해 주세요.</p>\n'

export const maintenance: GuardFilterFactory<'maintenance'> = (context, guard) => {
  const { settings } = guard
  const ofPool = context.pools[0]?.plan.health.maintenance
  const page =
    settings.body === undefined && ofPool !== undefined && ofPool.body !== ''
      ? ofPool
      : { contentType: 'text/html; charset=utf-8', body: settings.body ?? builtInPage }
  const reply = maintenanceReply(
    { ...page, enabled: true, status: 503, retryAfter: ofPool?.retryAfter ?? 0 },
    'maintenance',
  )
  const decide = maintenanceGuard.prepare(guard, guardContextOf(context, guard))
  return {
    rules: [ruleOf(context, 'maintenance', ['allow'])],
    onRequestHead(exchange) {
      if (decide(exchange.client) === 'admit') return Verdict.continue
      exchange.reply(reply, 'maintenance')
      return Verdict.replied
    },
  }
}
