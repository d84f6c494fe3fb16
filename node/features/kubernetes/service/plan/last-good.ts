/** Reads the forms that are served now from the current document. */
import { routePrefix, routePrefixOf } from '../ingress/ingress.ts'
import { ingressListeners } from '../ingress/listeners.ts'
import type { Form } from '../model/candidate.ts'
import type { Kind } from '../model/names.ts'
import type { Ingress, Service } from '../model/objects.ts'
import type { PlanInput } from '../model/plan.ts'

/** Looks up what the document has for an object. */
export function lastGoodForms(
  input: PlanInput,
): (kind: Kind, object: Service | Ingress, owner: string) => Form | undefined {
  const document = input.active.stored
  const byOwner = <T extends { readonly managedBy?: string }>(list: readonly T[] = []): ((owner: string) => T[]) => {
    const groups = Map.groupBy(list, ({ managedBy }) => managedBy)
    return (owner) => groups.get(owner) ?? []
  }
  const pools = byOwner(document.pools)
  const [listeners, accessLists] = [byOwner(document.listeners), byOwner(document.accessLists)]
  // The VIP of a shared address may belong to another Service.
  const vipsByName = new Map(document.vips.map((vip) => [vip.name, vip]))
  const vips = (managedBy: string): Form['vips'] =>
    [...new Set(listeners(managedBy).map(({ vip }) => vipsByName.get(vip!)!))].map((vip) => ({ ...vip, managedBy }))
  const [basic, forward] = [byOwner(document.authProviders?.basic), byOwner(document.authProviders?.forward)]
  const byPrefix = Map.groupBy(ingressListeners(input)[0]?.routes ?? [], routePrefixOf)
  return (kind, object, owner) => {
    const routes = kind === 'Ingress' ? (byPrefix.get(routePrefix(object as Ingress)) ?? []) : []
    if (routes.length === 0 && vips(owner).length === 0) return undefined
    return {
      vips: vips(owner),
      pools: pools(owner),
      listeners: listeners(owner),
      accessLists: accessLists(owner),
      basic: basic(owner),
      forward: forward(owner),
      routes,
    }
  }
}
