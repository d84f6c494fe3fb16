/** Who may connect to a virtual server: sources, VLANs, limits, packet filters and AFM. Pure. */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import { given, type Part, type Source } from '../../draft/draft.ts'
import type { Context } from '../file/context.ts'
import { entryOf, listOf, shortName, valueOf, type F5Config, type F5Object } from '../file/objects.ts'
import type { Properties } from '../file/properties.ts'
import { covers, type Destination } from './destination.ts'
import { vlanNetworks } from './vlans.ts'

const maxLimit = 1_000_000

/** The networks that may connect. undefined: all. */
export function allowedNetworks(destination: Destination, virtual: Properties, context: Context): string[] | undefined {
  const { source } = destination
  virtual.entry('source')
  const networks = vlanNetworks(virtual, destination, context)
  if (source === undefined) return void virtual.invalid('source')
  if (networks === undefined) return source.bits === 0 ? undefined : [source.text]
  const common = networks.flatMap((network) =>
    covers(source, network) ? network.text : covers(network, source) ? source.text : [],
  )
  const allowed = [...new Set(common)]
  if (allowed.length > 0)
    context.note(
      'differs',
      virtual.at('vlans'),
      bigipMessages.vlansAsNetworks({ networks: allowed.slice(0, 8).join(', ') + (allowed.length > 8 ? ', …' : '') }),
    )
  else if (networks.length > 0) context.lock(virtual.at('vlans'), bigipMessages.mayRefuse({ what: 'vlans' }))
  return allowed
}

export function limitFields(virtual: Properties, address: Properties, isHttp: boolean, context: Context): Part {
  const limitOf = (owner: Properties, key: string): number | undefined => {
    const limit = owner.number(key, 0, maxLimit) || undefined
    if (limit !== undefined) context.note('differs', owner.at(key), bigipMessages.perNode())
    return limit
  }
  const connections = limitOf(virtual, 'rate-limit')
  // Haechi limits the rate of connections per client only.
  const isPerClient = virtual.value('rate-limit-mode')?.includes('source') === true
  const isPerAddress = ['0', '32'].includes(virtual.value('rate-limit-src-mask') ?? '0')
  const isTotal = connections !== undefined && !isPerClient && isHttp
  if (isTotal) context.note('differs', virtual.at('rate-limit'), bigipMessages.requestRate())
  else if (connections !== undefined && !(isPerClient && isPerAddress))
    context.lock(virtual.at('rate-limit'), bigipMessages.mayRefuse({ what: 'rate-limit' }))
  return given({
    maxConnections: Math.min(...[virtual, address].map((owner) => limitOf(owner, 'connection-limit') ?? maxLimit)),
    connectionRateLimit: isPerClient ? connections && { connections } : undefined,
    // The port is the same for all requests, so they share one bucket.
    rateLimit: isTotal ? { requests: connections, key: 'value', value: '$port' } : undefined,
  })
}

/** Locks for the firewalls of the virtual server, of its route domain and of the whole BIG-IP. */
export function lockForFirewalls({ routeDomain }: Destination, virtual: Properties, context: Context): void {
  const { config } = context
  const lock = (source: Source, module = 'AFM'): void =>
    context.lock(source, bigipMessages.securityPolicy({ module, field: 'allow' }))
  if (virtual.value('fw-enforced-policy') !== undefined) lock(virtual.at('fw-enforced-policy'))
  context.once(`firewalls ${routeDomain}`, () => {
    const scopes = [
      ...config.all('security firewall global-rules'),
      ...config.all('security ip-intelligence global-policy'),
      ...config
        .all('net route-domain')
        .filter((domain) => Number(valueOf(domain, 'id') ?? shortName(domain.name)) === routeDomain),
    ]
    for (const scope of scopes)
      for (const key of ['enforced-policy', 'fw-enforced-policy', 'rules', 'fw-rules', 'ip-intelligence-policy'])
        if (listOf(scope, key).length > 0) lock(entryOf(scope, key)!)
    const firewallMode = refusingDefault('tm.fw.defaultaction', config)
    if (firewallMode !== undefined) lock(firewallMode)
    const filter = refusingPacketFilter(config)
    if (filter !== undefined) lock(filter, 'net packet-filter')
  })
}

function refusingDefault(variable: string, config: F5Config): F5Object | undefined {
  const setting = config.find('sys db', variable)
  return valueOf(setting, 'value') === 'accept' ? undefined : setting
}

/** The switch and the default action are database variables, which bigip.conf lacks: then any filter may refuse. */
function refusingPacketFilter(config: F5Config): F5Object | undefined {
  if (valueOf(config.find('sys db', 'packetfilter'), 'value') === 'disable') return undefined
  return config.all('net packet-filter')[0] ?? refusingDefault('packetfilter.defaultaction', config)
}
