/** Runs the real comparison over invented faults. */
import { faultsMessages } from '../../../../messages/en/faults.ts'
import { compare, weighServices } from '../../../cluster/failover/compare.ts'
import { noServices } from '../../../base/ipc/services.ts'
import type { Comparison, Fault } from '../../../base/ipc/measurements.ts'

const address: string = '192.0.2.1'

export const lostGateway: Fault = {
  kind: 'gateway',
  probe: address,
  scopes: { default: 1 },
  reason: faultsMessages.gatewayDown({ address, device: 'eth0' }),
}

/** `faults`: by node; null for a node without a measurement. */
export function comparisonOf(holder: string, faults: Readonly<Record<string, readonly Fault[] | null>>): Comparison {
  const nodes = Object.entries(faults).map(([id, list]) => {
    const kind = list?.find(({ probe }) => probe === address)?.kind
    const probes = { [address]: kind === undefined ? 'up' : kind === 'loss' ? 'lossy' : 'down' } as const
    return {
      id,
      faults: list ?? [],
      probes,
      vips: 1,
      unchecked: [],
      checks: {},
      ready: true,
      measured: list !== null,
      stale: false,
      cutOff: false,
    }
  })
  const groups = [{ name: 'default', holder, preemptDelayMs: 0 }]
  return compare({ nodes, groups, services: weighServices(noServices, []), nowMs: 0 }, undefined).comparison
}
