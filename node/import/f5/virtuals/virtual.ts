/** One virtual server as a listener on a VIP. Pure. */
import { bigipMessages } from '../../../../messages/en/bigip.ts'
import { importsMessages } from '../../../../messages/en/imports.ts'
import type { Message } from '../../../../messages/message.ts'
import { given, type Part, type Source } from '../../draft/draft.ts'
import { onOtherPorts, perDatagram } from '../../draft/layer4.ts'
import type { Context, Virtual } from '../file/context.ts'
import { entryOf, valueOf } from '../file/objects.ts'
import { keys, Properties } from '../file/properties.ts'
import { poolFor } from '../pools/pools.ts'
import { sourceTranslation } from '../pools/source-translation.ts'
import { descriptionOf } from '../../draft/description.ts'
import { translateProfiles } from '../profiles/profiles.ts'
import { translateRules } from '../rules/rules.ts'
import type { Destination } from './destination.ts'
import { lockForEditedHeaders } from './edited-headers.ts'
import type { Precedence } from './precedence.ts'
import { allowedNetworks, limitFields, lockForFirewalls } from './restrictions.ts'

const readElsewhere =
  'destination mask ip-protocol profiles rules policies persist fallback-persistence source-address-translation snat snatpool'.split(
    ' ',
  )
const harmless = {
  defaults: keys('enabled= source-port=preserve source-port=change auto-lasthop=default address-status=yes'),
  tuning: keys('cmp-enabled syn-cookie-status gtm-score auto-discovery rate-limit-dst-mask'),
  skipped: keys(`mirror source-port auto-lasthop last-hop-pool clone-pools security-log-profiles fw-staged-policy
    service-down-immediate-action serverssl-use-sni flow-eviction-policy eviction-protected`),
}
const harmlessOfAddress = {
  defaults: keys('address=* mask=* icmp-echo=enabled traffic-group=*traffic-group-1'),
  tuning: keys('auto-delete floating inherited-traffic-group server-scope unit'),
  skipped: keys('icmp-echo route-advertisement spanning traffic-group'),
}

/** Adds the listener and what it needs to the context. A virtual server that no listener can stand for only gets a lock. */
export function translateVirtual(
  name: string,
  destination: Destination,
  precedence: Precedence,
  context: Context,
): void {
  const { object, routeDomain, transport } = destination
  const obstacle = whyNoListener(destination, precedence)
  if (obstacle !== undefined) return context.lock(object, obstacle)
  const properties = new Properties(object, context)
  for (const key of readElsewhere) properties.entry(key)
  if (transport === 'any') context.note('differs', properties.at('ip-protocol'), bigipMessages.anyProtocol())
  if (routeDomain !== 0 && precedence.hasSeveralRouteDomains)
    context.lock(properties.at('destination'), bigipMessages.routeDomain({ id: routeDomain }))
  else if (routeDomain !== 0)
    context.note('differs', properties.at('destination'), bigipMessages.onlyRouteDomain({ id: routeDomain }))

  const { protocol, poolSettings, fields } = translateProfiles(object, transport === 'udp', context)
  const hasAllPorts = destination.port === 0
  const needsProxy = protocol.startsWith('http') || (fields['tls'] ?? poolSettings['tls']) !== undefined
  if (hasAllPorts && (needsProxy || precedence.hasUnknownPorts(destination, context.config)))
    return context.lock(object, bigipMessages.anyPort())
  const virtual = {
    isNat: hasAllPorts || fields['natHelper'] !== undefined,
    object,
    protocol,
    poolSettings,
    routeDomain,
    address: destination.address!,
    port: destination.port!,
  }
  const listener = [fields, targetFields(virtual, properties, context), translateRules(virtual, context)].reduce(
    merge,
    { ...socketOf(name, destination, context), protocol },
  )
  if (
    listener['pool'] === undefined &&
    (!protocol.startsWith('http') || !(listener['routes'] as Part[] | undefined)?.length)
  ) {
    context.note('differs', object, bigipMessages.noPool())
    listener['pool'] = emptyPool(context)
  }
  if (context.draft.pools.some(({ members }) => (members as Part[] | undefined)?.length))
    Object.assign(listener, sourceTranslation(virtual, context))
  setForwarding(listener, virtual, properties.at('profiles'), context)
  lockForEditedHeaders(listener, properties.at('profiles'), context)
  const access = accessFields(destination, properties, protocol.startsWith('http'), precedence, context)
  // A client on any one allow list is admitted, so two lists would widen each other.
  if (access['allow'] !== undefined && listener['allow'] !== undefined)
    context.lock(properties.at('source'), bigipMessages.mayRefuse({ what: 'source' }))
  properties.finish(harmless)
  const complete = [access, context.isLocked ? { deny: [everybody('locked', context)] } : {}].reduce(merge, listener)
  if (!hasAllPorts) context.draft.listeners.push(complete)
  else if (!context.isLocked)
    context.draft.listeners.push(...onOtherPorts(complete, precedence.takenPorts(destination)))
}

/** Sets the fields that depend on the listener's pools. */
function setForwarding(listener: Part, { isNat }: Virtual, source: Source, context: Context): void {
  const { pools } = context.draft
  if (listener['udpBalance'] !== undefined) {
    delete listener['udpBalance']
    if (isNat) context.note('skipped', source, importsMessages.lostWithNat({ fields: 'udpBalance' }))
    else Object.assign(listener, perDatagram(pools, source, context))
  }
  if (!isNat) return
  listener['forward'] = 'nat'
  if (pools.flatMap(({ members = [] }) => members as Part[]).every(({ port }) => !port)) listener['memberPort'] = 'same'
}

/** Holds the port of a virtual server whose translation is not valid. */
export function addClosedListener(name: string, destination: Destination, context: Context): void {
  context.draft.listeners.push({
    ...socketOf(name, destination, context),
    protocol: destination.transport === 'udp' ? 'udp' : 'tcp',
    pool: emptyPool(context),
    deny: [everybody('locked', context)],
  })
}

const emptyPool = (context: Context): string => context.add('pools', 'no-members', { healthCheck: { type: 'none' } })

const everybody = (name: string, context: Context): string =>
  context.add('accessLists', name, { prefixes: ['0.0.0.0/0', '::/0'] })

function socketOf(name: string, { object, address, port }: Destination, context: Context): Part {
  const description = descriptionOf(valueOf(object, 'description'))
  return given({ name, description, vip: context.add('vips', address!, { address }), port })
}

function whyNoListener(destination: Destination, precedence: Precedence): Message | undefined {
  const { object, address, port, transport } = destination
  const what = ['ip-forward', 'l2-forward', 'dhcp-relay', 'internal'].find((key) => entryOf(object, key))
  if (what !== undefined) return bigipMessages.forwarding({ what })
  if (valueOf(object, 'traffic-matching-criteria'))
    return bigipMessages.mayRefuse({ what: 'traffic-matching-criteria' })
  if (address === undefined || port === undefined) return bigipMessages.badDestination()
  if (!destination.isHost) return bigipMessages.network()
  if (!['tcp', 'udp', 'any'].includes(transport)) return bigipMessages.forwarding({ what: `ip-protocol ${transport}` })
  const owner = precedence.ownerOf(destination)
  return owner === destination ? undefined : bigipMessages.sharedDestination({ name: owner.object.name })
}

function targetFields(virtual: Virtual, properties: Properties, context: Context): Part {
  const name = properties.value('pool')
  const [keepsAddress, keepsPort] = ['translate-address', 'translate-port'].map(
    (key) => properties.choice(key, 'enabled', 'disabled') === 'disabled',
  )
  if (name === undefined && ['rules', 'policies'].every((key) => properties.list(key).length === 0)) return {}
  if (keepsAddress) context.lock(properties.at('translate-address'), bigipMessages.keepsAddress())
  const pool = name && poolFor(name, properties.at('pool'), virtual, context)
  if (!keepsPort) return given({ pool })
  if (!virtual.protocol.startsWith('http')) return given({ pool, memberPort: 'same' })
  const members = context.draft.pools.flatMap((part) => (part['members'] as Part[] | undefined) ?? [])
  const hasRules = ['rules', 'policies'].some((key) => properties.list(key).length > 0)
  if (hasRules || members.some(({ port }) => port && port !== virtual.port))
    context.lock(properties.at('translate-port'), bigipMessages.mayRefuse({ what: 'translate-port disabled' }))
  return given({ pool })
}

function accessFields(
  destination: Destination,
  virtual: Properties,
  isHttp: boolean,
  precedence: Precedence,
  context: Context,
): Part {
  const { object, virtualAddress } = destination
  const address = new Properties(virtualAddress ?? { ...object, entries: [] }, context)
  const allowed = allowedNetworks(destination, virtual, context)
  const taken = precedence.takenSources(destination, context)
  const deny = taken.length === 0 ? [] : [context.add('accessLists', `${object.name}-excluded`, { prefixes: taken })]
  const isAddressDisabled = address.choice('enabled', 'yes', 'no') === 'no'
  const isDisabled = virtual.entry('disabled') !== undefined || isAddressDisabled
  const closedBy = [virtual.entry('reject'), allowed?.length === 0 ? virtual.at('vlans-enabled') : undefined].find(
    Boolean,
  )
  if (closedBy !== undefined) {
    context.note('differs', closedBy, bigipMessages.refusesAll())
    deny.push(everybody('disabled', context))
  }
  // Haechi would announce an address that the BIG-IP hides from its network.
  if (address.value('arp') === 'disabled')
    context.lock(address.at('arp'), bigipMessages.mayRefuse({ what: 'arp disabled' }))
  lockForFirewalls(destination, virtual, context)
  const limits = limitFields(virtual, address, isHttp, context)
  address.finish(harmlessOfAddress)
  return given({
    ...limits,
    enabled: isDisabled ? false : undefined,
    allow: allowed?.length ? [context.add('accessLists', `${object.name}-clients`, { prefixes: allowed })] : undefined,
    deny: deny.length === 0 ? undefined : deny,
  })
}

/** Lists are joined and objects merged. Of other values, the second wins. */
function merge(first: Part, second: Part): Part {
  const result = { ...first }
  for (const [key, value] of Object.entries(given(second))) {
    const before = first[key]
    if (Array.isArray(before)) result[key] = before.concat(value)
    else result[key] = typeof before === 'object' ? merge(before as Part, value as Part) : value
  }
  return result
}
