/**
 * Patroni's role endpoints respond with 503 both on a healthy server with another role and on a broken one. The JSON
 * body tells them apart. It never makes a probe pass or fail: the status code decides that.
 */
import { healthMessages } from '../../../../messages/en/health.ts'
import type { Message } from '../../../../messages/message.ts'
import { roleOfPath } from '../../../config/values/role-path.ts'
import { statusExpected } from '../probe/expectation.ts'
import { printable } from '../probe/sockets.ts'
import type { ProbeTarget, WrongRole } from '../probe/target.ts'

interface PatroniStatus {
  readonly state?: unknown
  readonly role?: unknown
  readonly pause?: unknown
  readonly cluster_unlocked?: unknown
  readonly failsafe_mode_is_active?: unknown
  readonly replication_state?: unknown
  readonly xlog?: { readonly paused?: unknown } | null
  readonly patroni?: { readonly version?: unknown } | null
}

interface Refusal {
  readonly detail: Message
  readonly wrongRole?: WrongRole
}

/** The status code whose body the probe reads for `explainRefusal`; undefined for other checks. */
export function refusalStatusOf(target: ProbeTarget): number | undefined {
  const { method = 'GET', expectStatus } = target
  return roleOfPath(target) !== undefined && method === 'GET' && !statusExpected(503, expectStatus) ? 503 : undefined
}

/** Undefined: the body is not Patroni's, or does not give the reason, as for a replica that exceeds `?lag=`. */
export function explainRefusal(body: string, target: ProbeTarget): Refusal | undefined {
  const status = parseStatus(body)
  const version = status?.patroni?.version
  if (typeof version !== 'string' || typeof status?.state !== 'string') return undefined
  if (status.state !== 'running')
    return { detail: healthMessages.patroniState({ state: printable(Buffer.from(status.state)) }) }
  const role = status.role === 'master' || status.role === 'primary' ? 'primary' : 'replica'
  const expected = roleOfPath(target)!
  if (role === expected) return role === 'primary' ? { detail: healthMessages.patroniNoLock() } : undefined
  if (status.cluster_unlocked === true && status.failsafe_mode_is_active !== true)
    return { detail: healthMessages.patroniNoLeader(), wrongRole: 'broken' }
  if (role === 'replica' && hasStopped(status, version))
    return { detail: healthMessages.replicationStopped(), wrongRole: 'broken' }
  const detail =
    status.pause === true ? healthMessages.patroniPaused({ role }) : healthMessages.wrongRole({ role, expected })
  return { detail, wrongRole: 'standby' }
}

function hasStopped({ role, xlog, replication_state: state }: PatroniStatus, version: string): boolean {
  if (xlog?.paused === true) return true
  // Versions before 3.0.4 do not report the state. Later ones omit it when nothing is replicated.
  if (state === undefined) return !/^([0-2]\.|3\.0\.[0-3]$)/.test(version)
  // The leader of a standby cluster may be fed from a WAL archive by design.
  return state !== 'streaming' && role !== 'standby_leader'
}

function parseStatus(body: string): PatroniStatus | null {
  try {
    return JSON.parse(body) as PatroniStatus | null
  } catch {
    return null
  }
}
