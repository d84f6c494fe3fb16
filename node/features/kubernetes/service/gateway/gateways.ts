/** Checks a Gateway as a whole, and claims its addresses. */
import type { Message } from '../../../../../messages/message.ts'
import { familyOf } from '../../../../config/values/address.ts'
import { gatewayApiMessages } from '../../messages/gateway-en.ts'
import { canonicalAddress, type AddressClaim } from '../model/addresses.ts'
import { ownerOf } from '../model/names.ts'
import { keyOf, type ServicePort } from '../model/objects.ts'
import type { PlanInput } from '../model/plan.ts'
import { portKey } from '../model/ports.ts'
import { resolveKeyPair, type GatewayContext, type Resolved } from './certificates.ts'
import { classFault, ownClasses, ownGateways, type GatewayInput } from './classes.ts'
import type { Fault } from './conditions.ts'
import { checkListener, portOf, terminatesTls, type CheckedListener } from './listeners.ts'
import type { Gateway } from './objects.ts'

export interface CheckedGateway {
  readonly object: Gateway
  readonly owner: string
  /** Why it is not accepted, whatever its listeners are. It then has no listener in the document. */
  readonly refusal: Fault | undefined
  readonly addresses: readonly string[]
  readonly addressFault: Fault | undefined
  readonly listeners: readonly CheckedListener[]
  /** For backends with TLS. */
  readonly clientCertificate: Resolved
  readonly warnings: readonly Message[]
}

/** The ports that the controller's Gateways want. */
export const gatewayPorts = (input: GatewayInput): ServicePort[] =>
  ownGateways(input).flatMap(({ spec }) => spec.listeners.map(portOf))

function refusalOf({ spec }: Gateway, input: PlanInput): Fault | undefined {
  for (const { type = 'IPAddress', value = '' } of spec.addresses ?? []) {
    if (type !== 'IPAddress') return { reason: 'UnsupportedAddress', message: gatewayApiMessages.addressType({ type }) }
    if (value !== '' && canonicalAddress(value) === undefined)
      return { reason: 'Invalid', message: gatewayApiMessages.badAddress({ address: value }) }
  }
  if (spec.infrastructure?.parametersRef !== undefined)
    return {
      reason: 'InvalidParameters',
      message: gatewayApiMessages.parameters({ field: 'infrastructure.parametersRef' }),
    }
  return classFault(ownClasses(input).find(({ metadata }) => metadata.name === spec.gatewayClassName)!)
}

/**
 * A claim for each static address. Entries without a value get one address per family of the pool.
 * @param poolFamilies the families that the address pool has
 */
export function gatewayClaims(input: PlanInput, poolFamilies: ReadonlySet<4 | 6>): AddressClaim[] {
  return ownGateways(input).flatMap((gateway) => {
    if (refusalOf(gateway, input) !== undefined) return []
    const owner = ownerOf(input.connection, 'Gateway', keyOf(gateway))
    const entries = (gateway.spec.addresses ?? []).map(({ value = '' }) => canonicalAddress(value))
    const fixed = [...new Set(entries)].filter((address) => address !== undefined)
    const published = (gateway.status?.addresses ?? []).map(({ value }) => value)
    const automatic = [...(poolFamilies.size === 0 ? [4 as const] : poolFamilies)]
      .filter((family) => !fixed.some((address) => familyOf(address) === family))
      .slice(0, entries.length === 0 ? 1 : entries.filter((address) => address === undefined).length)
    return [
      ...fixed.map((requested) => ({ owner, family: familyOf(requested), requested, published })),
      ...automatic.map((family) => ({ owner, family, published })),
    ]
  })
}

export function checkGateway(object: Gateway, context: GatewayContext): CheckedGateway {
  const { connection, active } = context.input
  const document = active.stored
  const { spec } = object
  const owner = ownerOf(connection, 'Gateway', keyOf(object))
  const refusal = refusalOf(object, context.input)
  const { addresses, reasons } = context.addressesOf(owner)
  const isStatic = spec.addresses?.some(({ value = '' }) => value !== '') === true
  const addressFault = reasons[0] && {
    reason: isStatic ? 'AddressNotUsable' : 'AddressNotAssigned',
    message: reasons[0],
  }
  // A faulty edit must not give away an address that DNS points to.
  const held = document.vips.filter(({ managedBy }) => managedBy === owner).map(({ address }) => address)
  const openPorts = new Set(
    document.listeners
      .filter(({ managedBy }) => managedBy === owner)
      .map(({ protocol, port }) => portKey({ protocol: protocol === 'udp' ? 'UDP' : 'TCP', port })),
  )
  const reference = spec.tls?.backend?.clientCertificateRef
  const isAssigned = refusal === undefined && addressFault === undefined
  const tlsPorts = spec.listeners.filter(terminatesTls).map(({ port }) => port)
  const { default: everyPort, perPort = [] } = spec.tls?.frontend ?? {}
  const unused = {
    ...Object.fromEntries(perPort.map(({ port }, at) => [`tls.frontend.perPort[${at}]`, !tlsPorts.includes(port)])),
    ...Object.fromEntries(
      spec.listeners.map((one, at) => [
        `listeners[${at}].tls.certificateRefs`,
        !terminatesTls(one) && (one.tls?.certificateRefs?.length ?? 0) > 0,
      ]),
    ),
    'tls.frontend.default': everyPort?.validation !== undefined && tlsPorts.length === 0,
    'infrastructure.labels': Object.keys(spec.infrastructure?.labels ?? {}).length > 0,
    'infrastructure.annotations': Object.keys(spec.infrastructure?.annotations ?? {}).length > 0,
    allowedListeners: (spec.allowedListeners?.namespaces?.from ?? 'None') !== 'None',
    [`addresses[${addresses.length}]`]: isAssigned && (spec.addresses?.length ?? 0) > addresses.length,
  }
  return {
    object,
    owner,
    refusal,
    addresses: (isAssigned ? addresses : held).toSorted(),
    addressFault,
    listeners: spec.listeners.map((listener) => checkListener(listener, object, openPorts, context)),
    clientCertificate:
      reference === undefined ? {} : resolveKeyPair(object, reference, 'InvalidClientCertificateRef', context),
    warnings: Object.entries(unused).flatMap(([field, isSet]) => (isSet ? gatewayApiMessages.noEffect({ field }) : [])),
  }
}
