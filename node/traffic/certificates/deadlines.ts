/** The dates of key pairs and authorities, for the register. Each entry of the store is parsed once. */
import { expiryMessages } from '../../../messages/en/expiry.ts'
import type { Deadline, Dependency } from '../../observe/dependencies/dependency.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { describe } from './describe.ts'
import { type CertificateFacts, derOf, pemBlocks, revocationPeriodOf } from './facts.ts'

/** The DER of the OID of the TLS Feature extension (RFC 7633), "must staple". */
const mustStapleOid = Buffer.from('06082b06010505070118', 'hex')

type Dated = Pick<Dependency, 'kind' | 'name'> & { readonly deadline: Deadline }

const periodOf = ({ subject, notBeforeEpochMs, notAfterEpochMs }: CertificateFacts): Deadline => ({
  what: subject,
  startEpochMs: notBeforeEpochMs,
  endEpochMs: notAfterEpochMs,
})

const byEnd = (all: readonly CertificateFacts[]): CertificateFacts[] =>
  all.toSorted((a, b) => a.notAfterEpochMs - b.notAfterEpochMs)

const firstContains = (pem: string, bytes: Buffer | string): boolean =>
  Buffer.from(derOf(pemBlocks(pem)[0]?.text ?? '')).includes(bytes)

const known = new WeakMap<StoredCertificate, { readonly all: readonly Dated[]; readonly untilEpochMs: number }>()

/** The entry's own date comes first. */
export function deadlinesOf(stored: StoredCertificate, nowEpochMs: number): readonly Dated[] {
  const before = known.get(stored)
  if (before !== undefined && nowEpochMs < before.untilEpochMs) return before.all
  const all = stored.kind === 'key-pair' ? ofKeyPair(stored) : ofAuthority(stored, nowEpochMs)
  const endEpochMs = all[0]?.deadline.endEpochMs ?? Infinity
  known.set(stored, { all, untilEpochMs: endEpochMs > nowEpochMs ? endEpochMs : Infinity })
  return all
}

function ofKeyPair(stored: Extract<StoredCertificate, { kind: 'key-pair' }>): Dated[] {
  const { name } = stored
  const { certificates, ocsp } = describe(stored)
  // An intermediate may expire before the certificate that it has signed.
  const all: Dated[] = byEnd(certificates)
    .slice(0, 1)
    .map((first) => ({ kind: 'certificate', name, deadline: periodOf(first) }))
  if (ocsp?.nextUpdateEpochMs === undefined) return all
  const { thisUpdateEpochMs: startEpochMs, nextUpdateEpochMs: endEpochMs } = ocsp
  const renewalDueEpochMs = stored.ocspFetch ? (startEpochMs + endEpochMs) / 2 : undefined
  // An old response is no longer stapled, which only matters if the certificate demands one.
  const silence = firstContains(stored.chain, mustStapleOid) ? undefined : 'unused'
  return [...all, { kind: 'ocsp-response', name, deadline: { startEpochMs, endEpochMs, renewalDueEpochMs, silence } }]
}

/** The date of a bundle is that of its next CA to expire without a successor of the same name. */
function ofAuthority(stored: Extract<StoredCertificate, { kind: 'authority' }>, nowEpochMs: number): Dated[] {
  const { name } = stored
  const sorted = byEnd(describe(stored).certificates)
  const latest = new Map(sorted.map((one) => [one.subject, one]))
  // A SPIFFE bundle keeps its retired roots, under different names.
  const next = firstContains(stored.certificates, 'spiffe://')
    ? undefined
    : sorted.find((one) => latest.get(one.subject) === one && one.notAfterEpochMs > nowEpochMs)
  const first = next ?? sorted.at(-1)
  const roots = sorted.filter(({ subject, issuer }) => subject === issuer)
  const isOutlived = next !== undefined && roots.includes(next) && next.notAfterEpochMs < roots.at(-1)!.notAfterEpochMs
  const deadline = first && { ...periodOf(first), ...(isOutlived && { mayBeUnused: true }) }
  const all: Dated[] = deadline === undefined ? [] : [{ kind: 'authority', name, deadline }]
  const list = revocationPeriodOf(stored.revocations)
  if (list === undefined) return all
  const { thisUpdateEpochMs: startEpochMs, nextUpdateEpochMs: endEpochMs } = list
  const what = expiryMessages.revocationList()
  return [...all, { kind: 'revocation-list', name, deadline: { what, startEpochMs, endEpochMs } }]
}
