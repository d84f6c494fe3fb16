/** Maps the document to the settings of the DNS server and of the exchange between sites. Pure. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import { defaultResponsesPerSecond, type Gslb } from '../schema.ts'
import { ownerName } from '../../../config/values/zone-name.ts'
import { buildAddressSet, type AddressSetData } from '../../../traffic/proxy/shared/address-set.ts'
import type { DnsListenerSettings } from './server/types.ts'
import type { TargetSettings } from './sites/types.ts'
import { targetKey } from './zones/compile.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'

export interface NamedTarget extends TargetSettings {
  /** The balanced name, canonical. */
  readonly name: string
}

/** Every second limited response is sent truncated, as BIND, NSD and Knot do. */
const slip = 2

export function dnsListenersOf({ listeners, vips, accessLists = [] }: EffectiveDocument): DnsListenerSettings[] {
  const setsOf = (names: readonly string[] = []): AddressSetData[] =>
    accessLists.filter(({ name }) => names.includes(name)).map(({ prefixes }) => buildAddressSet(prefixes))
  return listeners
    .filter(({ protocol }) => protocol === 'dns')
    .map((listener) => {
      const { name, port, maxConnections, maxConnectionsPerSource } = listener
      const { responsesPerSecond = defaultResponsesPerSecond } = listener
      return {
        name,
        addresses: addressesOf(listener, { vips }),
        port,
        allow: setsOf(listener.allow),
        deny: setsOf(listener.deny),
        maxConnections,
        ...(maxConnectionsPerSource === undefined ? {} : { maxConnectionsPerSource }),
        ...(responsesPerSecond === 0 ? {} : { rateLimit: { responsesPerSecond, slip } }),
      }
    })
}

export function targetsOf({ zones }: Gslb): NamedTarget[] {
  return zones.flatMap((zone) =>
    zone.names.flatMap(({ name: written, policy, targets, healthCheck }) => {
      const name = ownerName(written, zone.name)
      return targets.map(({ address, site, listener, port }) => ({
        name,
        key: targetKey(name, address),
        address,
        ...(site === undefined || listener === undefined
          ? { healthCheck, ...(port === undefined ? {} : { port }) }
          : { site, listener, measuresLatency: policy === 'latency' }),
      }))
    }),
  )
}
