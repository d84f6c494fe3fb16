/** What the workers and the main thread need of a pool's health settings. Pure. */
import { durationMs } from '../../../config/values/duration.ts'
import { defaultFailures } from '../../../config/schema/base/health.ts'
import { checksRole } from '../../../config/rules/protocol-check.ts'
import type { Maintenance, Pool } from '../../../config/schema/document.ts'
import type { CircuitLimits } from '../../health/circuit.ts'
import type { EjectionPolicy, ErrorRate } from '../../health/ejection.ts'
import { returnPathGraceMs } from '../../health/return-path.ts'

export interface HealthPlan {
  /** Undefined: passive health checks are off. */
  readonly ejection: EjectionPolicy | undefined
  readonly errorRate: ErrorRate | undefined
  /** The time within which a probe connects to a member's port again; Infinity: the pool has no such check. */
  readonly recheckMs: number
  /** Status codes of responses that are failures: low and high in turn, both inclusive. */
  readonly failing: readonly number[]
  readonly slowStartMs: number
  /** How long a draining member keeps its connections; 0: no limit. */
  readonly drainMs: number
  /** Whether the connections of a member are closed when it is down because it is no longer the primary. */
  readonly closeOnDemotion: boolean
  /** The check asks for a replication role: members that are still `checking` get no traffic. */
  readonly checksRole: boolean
  /** For transparent listeners; 0: the pool has no health check. */
  readonly returnPathGraceMs: number
  readonly circuit: CircuitLimits | undefined
  readonly maintenance: Maintenance | undefined
}

/** An ejection ends the sessions on a member, so one client's failing requests must not cause it. */
const stickyMinimumClients = 3

const optionalMs = (duration: string | undefined): number => (duration === undefined ? 0 : durationMs(duration))

export function healthPlan(pool: Pool): HealthPlan {
  const { passiveHealth, panicThreshold, slowStart, drainTimeout, closeOnDown, circuitBreaker, maintenance } = pool
  const hasSessions = (pool.persistence?.type ?? 'none') !== 'none'
  return {
    ejection:
      passiveHealth === undefined
        ? undefined
        : {
            failures: passiveHealth.failures,
            minimumClients: passiveHealth.minimumClients ?? (hasSessions ? stickyMinimumClients : 1),
            ejectionMs: durationMs(passiveHealth.ejectionTime),
            maxEjectionMs: durationMs(passiveHealth.maxEjectionTime),
            maxEjected: passiveHealth.maxEjected,
          },
    errorRate:
      passiveHealth?.errorRate === undefined
        ? undefined
        : {
            share: passiveHealth.errorRate,
            windowMs: durationMs(passiveHealth.window),
            minimumRequests: passiveHealth.minimumRequests,
          },
    recheckMs: recheckMs(pool),
    failing: rangesOf(passiveHealth?.statuses ?? defaultFailures),
    slowStartMs: optionalMs(slowStart),
    drainMs: optionalMs(drainTimeout),
    // Panic mode still uses such a member.
    closeOnDemotion: closeOnDown ?? (panicThreshold ?? 0) === 0,
    checksRole: checksRole(pool),
    returnPathGraceMs: returnPathGraceMs(pool),
    circuit:
      circuitBreaker === undefined
        ? undefined
        : {
            failures: circuitBreaker.failures,
            openMs: durationMs(circuitBreaker.openTime),
            trials: circuitBreaker.trials,
          },
    maintenance,
  }
}

/** The interval with its jitter of 10 %, and as much again for the result to arrive. */
function recheckMs({ healthCheck: check, members }: Pool): number {
  if (check.type === 'none' || (check.address ?? check.port) !== undefined) return Infinity
  return members.some(({ checkPort }) => checkPort !== undefined) ? Infinity : 1.2 * durationMs(check.interval)
}

function rangesOf(statuses: string): number[] {
  return statuses.split(',').flatMap((range) => {
    const [low, high = low] = range.split('-')
    return [Number(low), Number(high)]
  })
}
