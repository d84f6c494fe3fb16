/** Replies 403 to clients whose country or ASN is denied. Listeners without HTTP check at accept (`Admission`). */
import { Verdict } from '../../../traffic/proxy/http/filter.ts'
import { guardContextOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { geoMessages } from '../messages/en.ts'
import type { Message } from '../../../../messages/message.ts'
import type { GuardFilterFactory } from '../../../traffic/proxy/filters/core/layers.ts'
import { geoGuard } from '../guard.ts'

export const geo: GuardFilterFactory<'geo'> = (context, guard) => {
  const decide = geoGuard.prepare(guard, guardContextOf(context, guard))
  const rule = ruleOf(context, 'geo', ['allowCountries', 'denyCountries', 'allowAsns', 'denyAsns'])
  const detailOf = (address: Uint8Array) => (): Message => {
    const { country, asn } = context.runtime.locator.ofClient(address)
    return geoMessages.located({ country: country || '?', asn: asn || '?' })
  }
  return {
    rules: [rule],
    checkClient: ({ client }) => (decide(client) === 'admit' ? '' : 'geo-denied'),
    onRequestHead(exchange) {
      if (decide(exchange.client) === 'admit') return Verdict.continue
      exchange.trail.explain(rule, detailOf(exchange.client.address))
      exchange.fail('geo-denied')
      return Verdict.replied
    },
  }
}
