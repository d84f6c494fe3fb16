/** One round of the leader's work on a certificate: tidy its record, order it or query ARI, remove TXT records. */
import { MessageError } from '../../../../messages/message.ts'
import type { Accounts } from './accounts.ts'
import { keepsOrder } from './order-retention.ts'
import { completeOrder, type OrderFailure } from './order.ts'
import type { Plan } from './plan.ts'
import { removeTxt } from './present.ts'
import type { AcmeRecords, CertificateRecord } from './records.ts'
import { isAriDue, requestAri } from './renewal-info.ts'
import { backoffMs, resetBackoff, standingOf, type Standing } from './schedule.ts'
import type { Session } from './session.ts'
import { adoptCertificate } from './succession.ts'
import { failure } from './protocol/failures.ts'

/** Whether `runJob` has anything to do. `plan` is undefined for a certificate that has left the configuration. */
export function hasWork(name: string, plan: Plan | undefined, records: AcmeRecords, nowEpochMs: number): boolean {
  if (records.read('request', name).version !== 0) return true
  const record = records.read('certificate', name).value ?? {}
  if (isCleanupDue(record, nowEpochMs)) return true
  if (plan === undefined) return record.order !== undefined || record.txt === undefined
  const standing = standingOf(plan, records, nowEpochMs)
  return isOrderObsolete(plan, standing) || isOrderDue(standing, nowEpochMs) || isAriDue(plan, standing, nowEpochMs)
}

const isOrderDue = ({ isDue, attemptEpochMs }: Standing, nowEpochMs: number): boolean =>
  isDue && attemptEpochMs <= nowEpochMs

const isCleanupDue = ({ order, txt, cleanup }: CertificateRecord, nowEpochMs: number): boolean =>
  order === undefined && txt !== undefined && (cleanup?.nextEpochMs ?? 0) <= nowEpochMs

/** The order is for other settings, must not be stored, or was stored by a leader that failed right afterwards. */
function isOrderObsolete(plan: Plan, { record: { order }, isBlocked, origin }: Standing): boolean {
  return order !== undefined && (order.orderDigest !== plan.orderDigest || isBlocked || order.url === origin?.orderUrl)
}

/** Throws `Interrupted`. */
export async function runJob(session: Session, plan: Plan | undefined, accounts: Accounts): Promise<void> {
  const { environment, name } = session
  const { records, nowEpochMs } = environment
  await claim(session)
  const standing = (): Standing => standingOf(plan!, records, nowEpochMs())
  if (plan === undefined || isOrderObsolete(plan, standing()))
    await session.save({ order: undefined, failure: undefined })
  const mayAdopt = session.record.order === undefined && session.record.requestedFor === undefined
  if (plan !== undefined && mayAdopt && standing().isDue) await adoptCertificate(environment, plan)
  if (plan !== undefined && isOrderDue(standing(), nowEpochMs())) {
    const { order } = session.record
    // The orders of earlier releases have no start time.
    if (order !== undefined && order.startedEpochMs === undefined)
      await session.save({ order: { ...order, startedEpochMs: nowEpochMs() } })
    const failed = await attempt(session, plan, accounts)
    if (failed === undefined) await session.save({ order: undefined, failure: undefined, requestedFor: undefined })
    else await recordFailure(session, plan, failed, order !== undefined)
    if (failed?.kind === 'accountUnknown') await accounts.forget(plan.account)
  }
  if (isCleanupDue(session.record, nowEpochMs())) await removeTxt(session)
  if (plan !== undefined && isAriDue(plan, standing(), nowEpochMs()))
    await requestAri(session, plan, standing().origin!.certificateId!)
  if (plan === undefined && records.read('certificate', name).value?.txt === undefined) await session.save(null)
}

/**
 * Rewrites the record, so that later writes of an earlier leader fail. Once the write is applied, this node has also
 * applied everything before it. A pending renewal request moves into the record.
 */
async function claim(session: Session): Promise<void> {
  const { records } = session.environment
  const { value, version } = records.read('request', session.name)
  if (version === 0) return session.save({})
  session.isOnDemand = true
  const { failure: last, order } = session.record
  const change = { failure: last && resetBackoff(last), order: order && { ...order, isRenewalRequested: true } }
  await session.save({ requestedFor: value?.requestedFor, ...change }, [
    records.write('request', session.name, null, version),
  ])
}

async function attempt(session: Session, plan: Plan, accounts: Accounts): Promise<OrderFailure | undefined> {
  try {
    const client = session.environment.outside.client(plan.account, session.signal)
    const account = await accounts.get(session, plan.account, client)
    return account.ok ? await completeOrder({ session, plan, client, account: account.value }) : account
  } catch (error) {
    if (error instanceof MessageError) return failure('temporary', error.coded)
    throw error
  }
}

/** @param wasResumed the attempt continued an earlier order */
async function recordFailure(session: Session, plan: Plan, failed: OrderFailure, wasResumed: boolean): Promise<void> {
  const { records, log } = session.environment
  const { kind, reason, retryAtEpochMs = 0, pollAtEpochMs = 0 } = failed
  const { order } = session.record
  const nowEpochMs = session.environment.nowEpochMs()
  const { failure: last, validity } = standingOf(plan, records, nowEpochMs)
  const [count, resetAtCount] = [(last?.count ?? 0) + 1, last?.resetAtCount ?? 0]
  const isKept = order !== undefined && keepsOrder(order, failed, validity?.notAfterEpochMs ?? 0, nowEpochMs)
  const isTemporary = kind !== 'rateLimited' && (isKept || kind !== 'rejected')
  const leftMs = (validity?.notAfterEpochMs ?? Infinity) - nowEpochMs
  // The backoff has just been spent on an order that turned out to be dead, so its replacement need not wait again.
  const delayMs =
    wasResumed && !isKept
      ? backoffMs(1, true, leftMs, Math.random())
      : backoffMs(count - resetAtCount, isTemporary, leftMs, Math.random())
  await session.save({
    order: isKept ? order : undefined,
    failure: {
      settingsDigest: plan.settingsDigest,
      listenersDigest: plan.listenersDigest,
      count,
      resetAtCount,
      reason,
      backoffUntilEpochMs: Math.max(nowEpochMs + delayMs, pollAtEpochMs),
      retryAfterEpochMs: retryAtEpochMs,
    },
  })
  log('warn', `ACME: certificate ${plan.name} was not issued: ${reason.text}`, { certificate: plan.name, count })
}
