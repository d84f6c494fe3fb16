/** How urgent a row is, for lists that show problems first: 0 is no problem. Pure. */
import type { CertificateView, ListenerView, MemberView, PoolView } from '../../../node/api/contract/types.ts'

/** From this share of server errors on, an error rate is a problem. */
export const highErrorRatio = 0.01

const hasErrors = ({ service }: Pick<PoolView, 'service'>): boolean => (service?.errorRatio ?? 0) >= highErrorRatio

/** Standbys, and draining and disabled members, are intended, so they are no problem. */
export function memberSeverity(
  member: Pick<MemberView, 'health' | 'slow' | 'standby' | 'failure'> | undefined,
): number {
  return (member?.health === 'down' && member.standby !== true) ||
    member?.health === 'ejected' ||
    member?.slow === true ||
    member?.failure !== undefined
    ? 1
    : 0
}

/** The members that count as up, but fail requests or are slow. */
export function countImpaired(members: readonly MemberView[]): { failing: number; slow: number } {
  return {
    failing: members.filter(({ failure }) => failure !== undefined).length,
    slow: members.filter(({ slow }) => slow === true).length,
  }
}

export function poolSeverity(pool: PoolView | undefined): number {
  if (pool === undefined || pool.maintenance !== undefined) return 0
  const hasFailedMember = pool.members.some((member) => memberSeverity(member) > 0)
  if (pool.circuit === 'open' || (pool.up === 0 && (hasFailedMember || pool.members.some(({ standby }) => standby))))
    return 2
  return hasFailedMember || hasErrors(pool) || pool.discovery?.some(({ state }) => state === 'failing') ? 1 : 0
}

export function listenerSeverity(listener: ListenerView | undefined): number {
  if (listener === undefined) return 0
  return listener.problems.length > 0
    ? 2
    : hasErrors(listener) || listener.members?.failing || listener.members?.slow
      ? 1
      : 0
}

const certificateStates = { ok: 0, 'not-yet-valid': 1, soon: 1, urgent: 2, expired: 3 } as const

export function certificateSeverity(certificate: CertificateView, nowEpochMs: number): number {
  const hasOldRevocations = (certificate.revocationsNextUpdateEpochMs ?? Infinity) <= nowEpochMs
  return certificateStates[hasOldRevocations ? 'expired' : certificate.state]
}
