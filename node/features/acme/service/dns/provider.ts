/** Makes the `DnsProvider` for a provider's settings. */
import { anyQuery, challengeName } from './lookup.ts'
import { canonicalName } from './message.ts'
import { checkPropagation } from './propagation.ts'
import { primaryOf, sendUpdate } from './rfc2136.ts'
import type { DnsNetwork, DnsProvider, DnsResult, ProviderSettings, TxtRecord } from './types.ts'
import { callWebhook } from './webhook.ts'

export function createDnsProvider(settings: ProviderSettings, network: DnsNetwork): DnsProvider {
  const primary = settings.type === 'rfc2136' ? primaryOf(settings) : undefined
  const change = (action: 'add' | 'remove', record: TxtRecord): Promise<DnsResult> =>
    settings.type === 'rfc2136'
      ? sendUpdate(settings, action, record, network)
      : callWebhook(settings, action, record, network)
  const zone = settings.type === 'rfc2136' ? settings.zone && canonicalName(settings.zone) : undefined
  return {
    recordName: (host) => challengeName(host, anyQuery(primary, network), { zone }),
    add: (record) => change('add', record),
    remove: (record) => change('remove', record),
    propagation: (record) => checkPropagation(record, primary, network),
  }
}
