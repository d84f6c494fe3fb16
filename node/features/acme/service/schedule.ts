/** When a managed certificate is due, and how long a failure delays the next attempt. */
import { createHash } from 'node:crypto'
import { backoff } from '../../../../libc/backoff.ts'
import { validityOf } from '../../../traffic/certificates/describe.ts'
import type { Validity } from '../../../traffic/certificates/expiry.ts'
import type { StoredCertificate } from '../../../state/types.ts'
import { summariesOf } from '../../../base/x509/summary.ts'
import { originOf, type Origin } from '../../../traffic/certificates/acme-origin.ts'
import type { Plan } from './plan.ts'
import { renewalTime } from './protocol/renewal-time.ts'
import type { AcmeRecords, CertificateRecord, FailureRecord } from './records.ts'

const minuteMs = 60_000
const hourMs = 60 * minuteMs

export interface Standing {
  readonly record: CertificateRecord
  readonly stored: StoredCertificate | undefined
  readonly validity: Validity | undefined
  readonly origin: Origin | undefined
  /** The store has a certificate that ACME did not issue, and nobody asked to replace it. */
  readonly isBlocked: boolean
  /** An order is needed or in progress. */
  readonly isDue: boolean
  readonly renewal: { readonly atEpochMs: number; readonly source: 'ari' | 'lifetime' } | undefined
  /** Only while the certificate is due, and with the current settings. */
  readonly failure: FailureRecord | undefined
  /** No order is started or resumed before this time. */
  readonly attemptEpochMs: number
}

export function standingOf(plan: Plan, records: AcmeRecords, nowEpochMs: number): Standing {
  const record = records.read('certificate', plan.name).value ?? {}
  const request = records.read('request', plan.name).value
  const stored = records.state().certificate(plan.name)
  const origin = stored && originOf(stored, records.sealer)
  const isRequested = (request ?? record).requestedFor === (stored?.index ?? 0)
  const isBlocked = stored !== undefined && origin === undefined && !isRequested
  const renewal = stored && origin && renewalOf(stored, origin, record)
  const isDue =
    !isBlocked &&
    (isRequested ||
      record.order?.orderDigest === plan.orderDigest ||
      origin?.certificateDigest !== plan.certificateDigest ||
      (renewal?.atEpochMs ?? 0) <= nowEpochMs)
  const failure = isDue ? failureOf(plan, record) : undefined
  const backoffUntilEpochMs = request === undefined ? (failure?.backoffUntilEpochMs ?? 0) : 0
  const attemptEpochMs = Math.max(backoffUntilEpochMs, failure?.retryAfterEpochMs ?? 0)
  const validity = stored && validityOf(stored)
  return { record, stored, validity, origin, isBlocked, isDue, renewal, failure, attemptEpochMs }
}

/** The same failure with its backoff started over. */
export function resetBackoff(failure: FailureRecord): FailureRecord {
  return { ...failure, backoffUntilEpochMs: 0, resetAtCount: failure.count }
}

function failureOf(plan: Plan, { failure }: CertificateRecord): FailureRecord | undefined {
  if (failure === undefined || failure.settingsDigest !== plan.settingsDigest) return undefined
  return (failure.listenersDigest ?? plan.listenersDigest) === plan.listenersDigest ? failure : resetBackoff(failure)
}

const fractions = new WeakMap<StoredCertificate, number>()

/** From 0 to 1, from the fingerprint: random across certificates, and the same on every node. */
function fractionOf(stored: StoredCertificate): number {
  if (!fractions.has(stored)) {
    const [leaf] = summariesOf(stored.kind === 'key-pair' ? stored.chain : '')
    fractions.set(
      stored,
      createHash('sha256')
        .update(leaf?.der ?? '')
        .digest()
        .readUInt32BE() /
        2 ** 32,
    )
  }
  return fractions.get(stored)!
}

function renewalOf(stored: StoredCertificate, origin: Origin, { ari }: CertificateRecord): Standing['renewal'] {
  const validity = validityOf(stored)
  const window = ari?.certificateId === origin.certificateId ? ari?.window : undefined
  // A certificate that is due on arrival must not cause a loop of orders.
  const earliestEpochMs = stored.atEpochMs + Math.min(hourMs, (validity.notAfterEpochMs - stored.atEpochMs) / 3)
  const atEpochMs = Math.round(Math.max(renewalTime(validity, window, fractionOf(stored)), earliestEpochMs))
  return { atEpochMs, source: window === undefined ? 'lifetime' : 'ari' }
}

/**
 * Let's Encrypt pauses a name after 1,152 failed validations in a row, and forgives one a day. From this count on there
 * is one attempt a day, so a name is never paused.
 */
const dailyFromCount = 200

/**
 * The delay after `count` failures in a row. After a refusal it starts at 2 minutes, for five attempts in the first
 * hour: public CAs limit failed validations. Attempts become more frequent before the certificate expires.
 * @param leftMs the remaining lifetime of the certificate in use; negative if it has expired, Infinity if there is none
 * @param random from 0 to 1
 */
export function backoffMs(count: number, isTemporary: boolean, leftMs: number, random: number): number {
  // An outage causes no failed validations, so its retries slow down only gradually after the expiry.
  const nearExpiryMs = leftMs > 0 || isTemporary ? Math.max(15 * minuteMs, Math.abs(leftMs) / 10) : Infinity
  const longestMs = Math.min((count < dailyFromCount || isTemporary ? 6 : 24) * hourMs, nearExpiryMs)
  const delayMs = backoff(isTemporary ? 10_000 : 2 * minuteMs, count - 1, longestMs)
  return Math.round(delayMs * (1 + random / 5))
}
