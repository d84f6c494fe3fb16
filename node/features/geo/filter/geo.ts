/** Replies 403 to clients whose country or ASN is denied. Listeners without HTTP check at accept (`Admission`). */
import { GeoAccess } from '../../../traffic/proxy/geo/access.ts'
import { Verdict, type FilterFactory } from '../../../traffic/proxy/http/filter.ts'
import { settingsOf } from '../../../traffic/proxy/filters/core/settings.ts'
import { ruleOf } from '../../../traffic/proxy/filters/core/rule.ts'
import { geoMessages } from '../messages/en.ts'
import type { Message } from '../../../../messages/message.ts'

/** By settings, so that the routes of a listener share its lists. */
const prepared = new WeakMap<object, GeoAccess>()

export const geo: FilterFactory = (context) => {
  const settings = settingsOf(context, 'geo')
  if (settings === undefined) return undefined
  const access = prepared.get(settings) ?? new GeoAccess(settings, context.runtime.locator)
  prepared.set(settings, access)
  const rule = ruleOf(context, 'geo', ['allowCountries', 'denyCountries', 'allowAsns', 'denyAsns'])
  const detailOf = (address: Uint8Array) => (): Message => {
    const { country, asn } = context.runtime.locator.ofClient(address)
    return geoMessages.located({ country: country || '?', asn: asn || '?' })
  }
  return {
    rules: [rule],
    checkClient: ({ client }) => (access.admitsClient(client.address) ? '' : 'geo-denied'),
    onRequestHead(exchange) {
      if (access.admitsClient(exchange.client.address)) return Verdict.continue
      exchange.trail.explain(rule, detailOf(exchange.client.address))
      exchange.fail('geo-denied')
      return Verdict.replied
    },
  }
}
