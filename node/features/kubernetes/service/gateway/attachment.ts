/** Attaches a route to listeners: by `parentRefs`, `allowedRoutes` and the intersection of host names. */
import { gatewayApiMessages } from '../../messages/gateway-en.ts'
import type { Fault } from './conditions.ts'
import type { CheckedGateway } from './gateways.ts'
import { intersect } from './hostnames.ts'
import type { CheckedListener } from './listeners.ts'
import { gatewayGroup, targetKey, type ParentReference, type RouteKind, type RouteObject } from './objects.ts'
import { selects } from './selector.ts'

export interface Parent {
  readonly reference: ParentReference
  readonly gateway: CheckedGateway
  readonly listeners: readonly CheckedListener[]
  /** Why there are no listeners. */
  readonly refusal?: Fault
}

/**
 * One result for each reference to one of `gateways`.
 * @param labels of the route's namespace; undefined if it is not known, so that no selector matches
 */
export function attach(
  kind: RouteKind,
  route: RouteObject,
  labels: Readonly<Record<string, string>> | undefined,
  gateways: ReadonlyMap<string, CheckedGateway>,
): Parent[] {
  return (route.spec.parentRefs ?? []).flatMap((reference): Parent | [] => {
    const { group = gatewayGroup, kind: parentKind = 'Gateway', sectionName, port } = reference
    const gateway = gateways.get(targetKey(route, reference))
    if (gateway === undefined || group !== gatewayGroup || parentKind !== 'Gateway') return []
    const refuse = (reason: string, message: Fault['message']): Parent => ({
      reference,
      gateway,
      listeners: [],
      refusal: { reason, message },
    })
    const named = gateway.listeners.filter(
      ({ spec }) => spec.name === (sectionName ?? spec.name) && spec.port === (port ?? spec.port),
    )
    if (named.length === 0) return refuse('NoMatchingParent', gatewayApiMessages.noMatchingParent())
    const allowing = named.filter(({ spec, kinds }) => {
      const { from = 'Same', selector } = spec.allowedRoutes?.namespaces ?? {}
      if (!kinds.includes(kind)) return false
      if (from === 'Selector') return labels !== undefined && selects(selector, labels)
      return from === 'All' || (from === 'Same' && route.metadata.namespace === gateway.object.metadata.namespace)
    })
    if (allowing.length === 0) return refuse('NotAllowedByListeners', gatewayApiMessages.notAllowed())
    const listeners = allowing.filter(
      ({ hostname }) => hostname === '' || intersect(hostname, route.spec.hostnames).length > 0,
    )
    if (listeners.length === 0) return refuse('NoMatchingListenerHostname', gatewayApiMessages.noMatchingHostname())
    return { reference, gateway, listeners }
  })
}
