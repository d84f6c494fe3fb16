/** Finds objects that are no longer the controller's, but still have its address or its entries in their status. */
import { same } from '../../../../config/values/same.ts'
import { controllerNameOf, gatewayKinds, ownerOf } from '../model/names.ts'
import { isIngressOfClass, keyOf, publishedAddresses } from '../model/objects.ts'
import type { Outcome, PlanInput } from '../model/plan.ts'
import { releasedStatus } from './status-patch.ts'

type Input = Pick<PlanInput, 'active' | 'connection' | 'settings' | 'ingresses' | 'gatewayApi'>

/** The outcomes that clear those statuses. */
export function releasedOutcomes(input: Input, outcomes: readonly Outcome[]): Outcome[] {
  const { active, connection, settings, ingresses, gatewayApi } = input
  const unserved = { state: 'refused', addresses: [], reasons: [] } as const
  const address = active.stored.vips.find(({ managedBy }) => managedBy === ownerOf(connection, 'Ingress'))?.address
  const released = ingresses
    .filter((one) => !isIngressOfClass(one, settings.class) && same(publishedAddresses(one), [address]))
    .map((object): Outcome => ({ ...unserved, kind: 'Ingress', object }))
  for (const kind of gatewayKinds) {
    const planned = new Set(outcomes.filter((one) => one.kind === kind).map(({ object }) => keyOf(object)))
    for (const object of gatewayApi?.[kind] ?? []) {
      const status = planned.has(keyOf(object))
        ? undefined
        : releasedStatus(object, settings.gatewayControllerName ?? controllerNameOf(settings.class))
      if (status !== undefined) released.push({ ...unserved, kind, object, status })
    }
  }
  return released
}
