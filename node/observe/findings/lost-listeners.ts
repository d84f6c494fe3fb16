/** Finds the listeners of which a node can serve no client, from the services that its faults break. Pure. */
import type { ComparedNode, FaultKind } from '../../base/ipc/measurements.ts'
import { hasService, numbersOf, type ServiceList } from '../../base/ipc/services.ts'
import type { ClusterOverview } from '../schemas.ts'

/** The terms in which placement compares the nodes. */
export interface ServiceModel {
  /** The services of the overview's revision. It is called only while a node has a fault. */
  readonly list: () => ServiceList
  /** The share of a service's clients that a fault fails. */
  readonly failedShare: Readonly<Record<FaultKind, number>>
}

/** `listener`: the listener itself does not work. `pools`: it works, but none of its pools does. */
type Loss = 'listener' | 'pools'

/** By node, then by listener. */
export function lostListeners(
  compared: readonly ComparedNode[],
  { nodes, revision }: ClusterOverview,
  { list, failedShare }: ServiceModel,
): Map<string, Map<string, Loss>> {
  const lost = new Map<string, Map<string, Loss>>()
  for (const { id, faults } of compared) {
    // Whether a VIP is held is known directly.
    const broken = faults.flatMap((fault) =>
      failedShare[fault.kind] === 1 && fault.kind !== 'vip' ? (fault.services ?? []) : [],
    )
    const isNumberedAlike = nodes.some((node) => node.id === id && node.report?.revisionInForce === revision)
    if (broken.length === 0 || !isNumberedAlike) continue
    const isBroken = (number: number): boolean => broken.some((set) => hasService(set, number))
    const losses = list().listeners.flatMap((listener): [string, Loss][] => {
      const pools = numbersOf([listener]).slice(1)
      if (isBroken(listener.first)) return [[listener.name, 'listener']]
      return pools.length > 0 && pools.every(isBroken) ? [[listener.name, 'pools']] : []
    })
    lost.set(id, new Map(losses))
  }
  return lost
}
