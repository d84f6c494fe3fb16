/**
 * Finds the CA certificates of an authority whose clients every handshake would refuse. A handshake needs a chain up to a
 * self-signed root and, once there is any revocation list, a current list from each CA in that chain.
 * Only names and key identifiers are compared, no signatures, so this is cheap enough for the main thread.
 */
import { hash, type X509Certificate } from 'node:crypto'
import { certificatesMessages } from '../../../messages/en/certificates.ts'
import type { Message } from '../../../messages/message.ts'
import { graceMsOf, identityOf, isDelta, isFull, isListOf, listsOf, type RevocationList } from '../../base/x509/crl.ts'
import { certificatesOf, day, factsOf, type CertificateFacts } from './facts.ts'

/** Both texts are PEM. */
interface Authority {
  readonly certificates: string
  readonly revocations: string
}

type Period = Pick<RevocationList, 'thisUpdateEpochMs' | 'nextUpdateEpochMs'>

/** The time-independent findings about one CA certificate. */
interface Analysis extends CertificateFacts {
  /** Equal for a CA and its renewed certificate. */
  readonly id: string
  readonly hasIssuer: boolean
  /** What its lists leave out. */
  readonly gaps: readonly Message[]
  /** Validity periods of its revocation lists. Undefined: the authority has no lists at all. */
  readonly lists: readonly Period[] | undefined
}

/** Stored authorities never change, and any viewer can ask for their warnings. */
const analysed = new WeakMap<Authority, readonly Analysis[]>()

/**
 * One message for each problem.
 * @param isRefreshed a list source supplies its lists, so they have a grace period
 */
export function authorityWarnings(authority: Authority, nowEpochMs: number, isRefreshed = false): Message[] {
  const warnings = analysed
    .getOrInsertComputed(authority, analyse)
    .flatMap((ca) => [...faultsOf(ca, nowEpochMs, isRefreshed), ...ca.gaps])
  return [...new Map(warnings.map((warning) => [warning.text, warning])).values()]
}

/** A CA of an authority. With a `fault`, handshakes refuse the certificates that it has issued. */
export interface CaState extends Pick<Analysis, 'id' | 'subject'> {
  readonly fault: Message | undefined
}

export function caStatesOf(authority: Authority, nowEpochMs: number, isRefreshed: boolean): CaState[] {
  return analysed
    .getOrInsertComputed(authority, analyse)
    .map((ca) => ({ id: ca.id, subject: ca.subject, fault: faultsOf(ca, nowEpochMs, isRefreshed)[0] }))
}

function faultsOf(ca: Analysis, nowEpochMs: number, isRefreshed: boolean): Message[] {
  const { subject, issuer, notBeforeEpochMs, notAfterEpochMs, hasIssuer, lists } = ca
  const faults: Message[] = []
  if (notAfterEpochMs < nowEpochMs) faults.push(certificatesMessages.expired({ subject, day: day(notAfterEpochMs) }))
  if (notBeforeEpochMs > nowEpochMs)
    faults.push(certificatesMessages.notYetValid({ subject, day: day(notBeforeEpochMs) }))
  if (!hasIssuer) faults.push(certificatesMessages.rootMissing({ subject, issuer }))
  if (lists !== undefined) faults.push(...listWarnings(subject, lists, nowEpochMs, isRefreshed))
  return faults
}

function analyse(authority: Authority): Analysis[] {
  const certificates = certificatesOf(authority.certificates)
  const lists = listsOf(authority.revocations)
  const issued = certificates.filter((certificate) => isIssuedByAny(certificate, certificates))
  return certificates.map((certificate) => {
    const identity = identityOf(certificate)
    const own = lists.filter((list) => isListOf(list, identity))
    const periods = own
      .filter(isFull)
      .map(({ thisUpdateEpochMs, nextUpdateEpochMs }) => ({ thisUpdateEpochMs, nextUpdateEpochMs }))
    // A cross-signed CA needs an issuer for only one of its certificates.
    const hasIssuer = issued.some(
      (other) => other.subject === certificate.subject && other.publicKey.equals(certificate.publicKey),
    )
    const facts = factsOf(certificate)
    const id = hash('sha256', identity.name + String(certificate.publicKey.export({ type: 'spki', format: 'pem' })))
    return {
      ...facts,
      id,
      hasIssuer,
      gaps: gapsOf(facts.subject, own),
      lists: lists.length === 0 ? undefined : periods,
    }
  })
}

/** `lists`: those of this CA. */
function gapsOf(subject: string, lists: readonly RevocationList[]): Message[] {
  const full = lists.filter(isFull)
  const gaps: Message[] = []
  if (full.some(({ announcesDeltas }) => announcesDeltas) && !lists.some(isDelta))
    gaps.push(certificatesMessages.deltaMissing({ subject }))
  if (full.length > 0 && full.every(({ scope }) => scope.names.length > 0)) {
    const points = full.flatMap(({ scope }) => scope.names).join(', ')
    gaps.push(certificatesMessages.listScope({ subject, points: points.replaceAll(/[^ -~]/g, '?').slice(0, 300) }))
  }
  return gaps
}

/** A root is its own issuer. */
function isIssuedByAny(certificate: X509Certificate, all: readonly X509Certificate[]): boolean {
  // A pinned self-signed server certificate may lack the key usage that `checkIssued` asks of an issuer.
  if (!certificate.ca && certificate.subject === certificate.issuer) return true
  return all.some((issuer) => certificate.checkIssued(issuer))
}

/** `lists`: those of this CA. One current list is enough. */
function listWarnings(subject: string, lists: readonly Period[], nowEpochMs: number, isRefreshed: boolean): Message[] {
  if (lists.length === 0) {
    return [certificatesMessages.listMissing({ subject })]
  }
  const begun = lists.filter(({ thisUpdateEpochMs }) => thisUpdateEpochMs <= nowEpochMs)
  if (begun.length === 0) {
    const from = new Date(Math.min(...lists.map(({ thisUpdateEpochMs }) => thisUpdateEpochMs))).toISOString()
    return [certificatesMessages.listNotYetValid({ subject, from })]
  }
  const endOf = ({ nextUpdateEpochMs = Infinity }: Period): number => nextUpdateEpochMs
  if (begun.some((list) => nowEpochMs < endOf(list) + (isRefreshed ? graceMsOf(list) : 0))) return []
  const endEpochMs = Math.max(...begun.map(endOf))
  return [certificatesMessages.listExpired({ subject, day: day(endEpochMs) })]
}
