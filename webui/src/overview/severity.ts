/** How urgent a row is, for lists that show problems first: 0 is no problem. Pure. */
import type { CertificateView, MemberView, PoolView } from '../../../node/api/contract/types.ts'

/** From this share of server errors on, an error rate is shown in red. */
export const highErrorRatio = 0.01

const ranks = { info: 0, warning: 1, critical: 2 } as const

/** Of a finding, or of a pool or listener, to which the server gives that of its worst finding. */
export const severityOf = (row: Pick<PoolView, 'severity'> | undefined): number => ranks[row?.severity ?? 'info']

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

const certificateStates = { ok: 0, 'not-yet-valid': 1, soon: 1, urgent: 2, expired: 3 } as const

export function certificateSeverity(certificate: CertificateView, nowEpochMs: number): number {
  const hasOldRevocations = (certificate.revocationsNextUpdateEpochMs ?? Infinity) <= nowEpochMs
  return certificateStates[hasOldRevocations ? 'expired' : certificate.state]
}
