/** Describes stored certificates for the API and metrics: names, issuer, validity. Each is parsed once. */
import { listsOf } from '../../base/x509/crl.ts'
import { summariesOf } from '../../base/x509/summary.ts'
import { pemBlocks, certificatesOf, factsOf, revocationPeriodOf, type CertificateFacts } from './facts.ts'
import { daysLeft, expiryOf, type ExpiryState, type Validity } from './expiry.ts'
import { ocspFactsOf, type OcspFacts } from './ocsp.ts'
import type { StoredCertificate } from '../../state/types.ts'

export interface Description extends Validity {
  /** The certificate then its intermediates, or all authorities. */
  readonly certificates: readonly CertificateFacts[]
  readonly revocationLists: number
  /** Undefined if no revocation list has a next update. */
  readonly revocationsNextUpdateEpochMs: number | undefined
  readonly ocsp: OcspFacts | undefined
}

/** A certificate or revocation list that has expired or will soon. */
export interface Expiring {
  readonly name: string
  readonly kind: StoredCertificate['kind']
  readonly state: Exclude<ExpiryState, 'ok' | 'not-yet-valid'>
  readonly notAfterEpochMs: number
  /** The certificate's subject, or a label for the revocation list. */
  readonly what: string
}

const known = new WeakMap<StoredCertificate, Description>()

/** The result is cached, because stored entries never change. */
export function describe(stored: StoredCertificate): Description {
  const before = known.get(stored)
  if (before !== undefined) return before
  const certificates =
    stored.kind === 'key-pair' ? factsOfChain(stored.chain) : certificatesOf(stored.certificates).map(factsOf)
  // The warning times of an authority follow the lifetime of the certificate that expires last.
  const [first] =
    stored.kind === 'key-pair' ? certificates : certificates.toSorted((a, b) => b.notAfterEpochMs - a.notAfterEpochMs)
  const description: Description = {
    certificates,
    notBeforeEpochMs: first?.notBeforeEpochMs ?? 0,
    // A chain expires with its earliest certificate, and a CA bundle with its latest.
    notAfterEpochMs:
      stored.kind === 'key-pair'
        ? Math.min(...certificates.map(({ notAfterEpochMs }) => notAfterEpochMs))
        : Math.max(...certificates.map(({ notAfterEpochMs }) => notAfterEpochMs)),
    revocationLists: stored.kind === 'authority' ? listsOf(stored.revocations).length : 0,
    revocationsNextUpdateEpochMs:
      stored.kind === 'authority' ? revocationPeriodOf(stored.revocations)?.nextUpdateEpochMs : undefined,
    ocsp: stored.kind === 'key-pair' && stored.ocspResponse.length > 0 ? ocspFactsOf(stored.ocspResponse) : undefined,
  }
  known.set(stored, description)
  return description
}

/** Describes up to `limit` entries that are not described yet, and returns whether that was all of them. */
export function describeSome(stored: readonly StoredCertificate[], limit: number): boolean {
  const pending = stored.filter((one) => !known.has(one))
  for (const one of pending.slice(0, limit)) describe(one)
  return pending.length <= limit
}

/** By PEM text. Most chains share a few intermediates. */
const intermediates = new Map<string, CertificateFacts[]>()
const maxIntermediates = 64

/** The certificates from position `from` on. */
export function factsOfChain(chain: string, from: number = 0): CertificateFacts[] {
  if (intermediates.size >= maxIntermediates) intermediates.clear()
  return pemBlocks(chain).flatMap(({ text }, at) => {
    if (at < from) return []
    const facts = intermediates.get(text) ?? certificatesOf(text).map(factsOf)
    if (at > 0) intermediates.set(text, facts)
    return facts
  })
}

const validities = new WeakMap<StoredCertificate, Validity>()

/** The same times as `describe` gives, at a fraction of its cost. */
export function validityOf(stored: StoredCertificate): Validity {
  return validities.getOrInsertComputed(stored, () => readValidity(stored))
}

function readValidity(stored: StoredCertificate): Validity {
  const chain = stored.kind === 'key-pair' ? [...summariesOf(stored.chain)] : []
  if (chain.length === 0 || !chain.every((summary) => summary !== undefined)) return describe(stored)
  return {
    notBeforeEpochMs: chain[0]!.notBeforeEpochMs,
    notAfterEpochMs: Math.min(...chain.map(({ notAfterEpochMs }) => notAfterEpochMs)),
  }
}

/** Whether `expiring` has nothing left to parse for this entry. */
export function isExpiryKnown(stored: StoredCertificate, nowEpochMs: number): boolean {
  return known.has(stored) || (validities.has(stored) && expiryOf(validityOf(stored), nowEpochMs) === 'ok')
}

/** When each expires, for metrics. */
export function* expiries(
  stored: readonly StoredCertificate[],
): Generator<{ readonly name: string; readonly kind: StoredCertificate['kind'] } & Validity> {
  for (const one of stored) {
    const { notBeforeEpochMs, notAfterEpochMs } = validityOf(one)
    yield { name: one.name, kind: one.kind, notBeforeEpochMs, notAfterEpochMs }
  }
}

/** Expired and expiring entries, earliest first. Revocation lists are short-lived, so they count only when overdue. */
export function expiring(stored: readonly StoredCertificate[], nowEpochMs: number): Expiring[] {
  const found: Expiring[] = []
  for (const one of stored) {
    const { name, kind } = one
    if (kind === 'key-pair' && expiryOf(validityOf(one), nowEpochMs) === 'ok') continue
    const { certificates, revocationsNextUpdateEpochMs: lists, ...validity } = describe(one)
    const state = expiryOf(validity, nowEpochMs)
    const { notAfterEpochMs } = validity
    // An intermediate may expire before the certificate that it has signed.
    const what = certificates.find((facts) => facts.notAfterEpochMs === notAfterEpochMs)?.subject ?? ''
    if (state !== 'ok' && state !== 'not-yet-valid') found.push({ name, kind, state, notAfterEpochMs, what })
    if (lists !== undefined && lists <= nowEpochMs)
      found.push({ name, kind, state: 'expired', notAfterEpochMs: lists, what: 'revocation list' })
  }
  return found.toSorted((a, b) => a.notAfterEpochMs - b.notAfterEpochMs)
}

/** For logs: `certificate web (CN=…) expires in 5 days, on 2027-01-01`. */
export function expiringText({ name, state, notAfterEpochMs, what }: Expiring, nowEpochMs: number): string {
  const on = `on ${new Date(notAfterEpochMs).toISOString().slice(0, 10)}`
  if (state === 'expired') return `certificate ${name} (${what}) has expired ${on}`
  const days = daysLeft(notAfterEpochMs, nowEpochMs)
  return `certificate ${name} (${what}) expires in ${days === 1 ? '1 day' : `${days} days`}, ${on}`
}
