/** How urgent a row is, for lists that show problems first: 0 is no problem. Pure. */
import { hasProblem } from '../../../node/observe/findings/member-state.ts'
import type { CertificateView, MemberView, PoolView } from '../../../node/api/contract/types.ts'

const ranks = { info: 0, warning: 1, critical: 2 } as const

/** Of a finding, or of a pool or listener, to which the server gives that of its worst finding. */
export const severityOf = (row: Pick<PoolView, 'severity'> | undefined): number => ranks[row?.severity ?? 'info']

export const memberSeverity = (member: Parameters<typeof hasProblem>[0] | undefined): number =>
  Number(member !== undefined && hasProblem(member))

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
