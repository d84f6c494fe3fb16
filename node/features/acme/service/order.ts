/**
 * Takes an order from any state to a stored certificate (RFC 8555 §7.4). The CA's view of the order decides each step,
 * so starting and resuming are the same. Only an order whose URL and key are replicated is finalized.
 */
import { acmeMessages } from '../messages/en.ts'
import { coded } from '../../../../messages/message.ts'
import { day } from '../../../traffic/certificates/facts.ts'
import { unfinishedDeadlineOf } from './order-retention.ts'
import { sealWithOrigin } from '../../../traffic/certificates/acme-origin.ts'
import { keepForOtherHosts } from './succession.ts'
import type { Plan } from './plan.ts'
import { present, type Proof } from './present.ts'
import { keyAuthorization } from './protocol/challenges.ts'
import { generateKey, type KeyType } from '../../../base/x509/keys.ts'
import type { Account, AcmeClient, Failure, Order, Result, Success } from './protocol/types.ts'
import { standingOf } from './schedule.ts'
import { commit, Interrupted, type Session } from './session.ts'
import { failure } from './protocol/failures.ts'
import { clientUsageFault, lacksClientAuth } from '../../../traffic/certificates/client-usage.ts'

export interface OrderContext {
  readonly session: Session
  readonly plan: Plan
  readonly client: AcmeClient
  readonly account: Account
}

export interface OrderFailure extends Failure {
  /** When the CA suggests reading an unfinished order again. A renewal on demand does not wait for it. */
  readonly pollAtEpochMs?: number
}

const keyTypes: Readonly<Record<Plan['keyType'], KeyType>> = {
  'ec-p256': 'ecdsa-p256',
  'ec-p384': 'ecdsa-p384',
  'rsa-2048': 'rsa-2048',
  'rsa-4096': 'rsa-4096',
}
const firstPollMs = 250
const longestPollMs = 10_000
/** How long one attempt waits for the CA. */
const patienceMs = 5 * 60_000
/** The same for an order that is past its deadline. It is not 0, because this node's clock may be wrong. */
const overduePatienceMs = 10_000

/** Resolves with undefined once the certificate is in the store. */
export async function completeOrder(context: OrderContext): Promise<OrderFailure | undefined> {
  const { session, client, account } = context
  const { environment } = session
  if (session.record.order === undefined) {
    const failed = await start(context)
    if (failed !== undefined) return failed
  }
  const { url } = session.record.order!
  let [hasResponded, hasFinalized, waitedMs] = [false, false, 0]
  for (;;) {
    let read = await client.order(account, url)
    if (read.ok && read.value.status === 'ready' && !hasFinalized) {
      hasFinalized = true
      read = await finalize(context, read.value)
    }
    if (!read.ok) return read
    const order = read.value
    if (order.status === 'invalid') return reasonOf(context, order)
    await noteProgress(session, order)
    if (order.status === 'valid') return store(context, order)
    if (order.status === 'pending' && !hasResponded) {
      const failed = await respond(context, order)
      if (failed !== undefined) return failed
      hasResponded = true
      // Its `Retry-After` dates from before the challenges were answered.
      read = { ok: true, value: order }
    }
    const retryAfterMs = (read.retryAtEpochMs ?? 0) - environment.nowEpochMs()
    const delayMs = Math.max(Math.min(firstPollMs + waitedMs / 2, longestPollMs), retryAfterMs)
    waitedMs += delayMs
    const failed = stopPolling(context, read, waitedMs)
    if (failed !== undefined) return failed
    await session.wait(delayMs)
  }
}

/** Why the attempt ends instead of polling an unfinished order until `waitedMs`, if it does. */
function stopPolling(
  { session, plan }: OrderContext,
  read: Success<Order>,
  waitedMs: number,
): OrderFailure | undefined {
  const { value: order, retryAtEpochMs = 0 } = read
  const { status } = order
  const record = session.record.order!
  const nowEpochMs = session.environment.nowEpochMs()
  const { validity } = standingOf(plan, session.environment.records, nowEpochMs)
  const deadlineEpochMs = unfinishedDeadlineOf(record, validity?.notAfterEpochMs ?? 0)
  if (nowEpochMs >= deadlineEpochMs && waitedMs > overduePatienceMs)
    return failure('rejected', acmeMessages.orderOverdue({ status }))
  if (waitedMs <= patienceMs) return undefined
  // An order that was not finalized yields no certificate, so a stuck one can be replaced.
  const isStuck = record.finalizedEpochMs === undefined && retryAtEpochMs <= nowEpochMs
  const slow = failure(isStuck ? 'rejected' : 'temporary', acmeMessages.orderSlow({ status }))
  return { ...slow, pollAtEpochMs: Math.min(retryAtEpochMs, deadlineEpochMs) }
}

/** Records a changed `expires`, and a finalization that the record does not show. */
async function noteProgress(session: Session, order: Order): Promise<void> {
  const record = session.record.order!
  const isFinalized = order.status === 'processing' || order.status === 'valid'
  const finalizedEpochMs = record.finalizedEpochMs ?? (isFinalized ? session.environment.nowEpochMs() : undefined)
  const expiresEpochMs = order.expiresEpochMs ?? record.expiresEpochMs
  if (finalizedEpochMs !== record.finalizedEpochMs || expiresEpochMs !== record.expiresEpochMs)
    await session.save({ order: { ...record, finalizedEpochMs, expiresEpochMs } })
}

async function finalize({ session, plan, client, account }: OrderContext, order: Order): Promise<Result<Order>> {
  const record = { ...session.record.order!, challenges: undefined }
  const finalizedEpochMs = record.finalizedEpochMs ?? session.environment.nowEpochMs()
  // The write also proves that no other leader has taken the order over.
  await session.save({ order: { ...record, finalizedEpochMs } })
  const result = await client.finalize(account, order, plan.hosts, record.keyPem)
  if (result.ok || (result.kind !== 'rejected' && result.type !== 'orderNotReady')) return result
  // The request of an earlier leader may have arrived in between, and not every CA calls that `orderNotReady`.
  const read = await client.order(account, order.url)
  if (!read.ok || result.kind !== 'rejected' || ['processing', 'valid'].includes(read.value.status)) return read
  await session.save({ order: { ...record, finalizedEpochMs: undefined } })
  return result
}

async function start({ session, plan, client, account }: OrderContext): Promise<Failure | undefined> {
  const { origin } = standingOf(plan, session.environment.records, session.environment.nowEpochMs())
  const replaces = origin?.directory === plan.account.directory ? origin.certificateId : undefined
  const keyPem = await generateKey(keyTypes[plan.keyType])
  session.check()
  const created = await client.newOrder(account, plan.hosts, replaces, plan.profile)
  if (!created.ok) return created
  const { url, expiresEpochMs } = created.value
  // It would count as stored already, and the next order would follow at once.
  if (url === origin?.orderUrl) return failure('rejected', acmeMessages.orderRepeated())
  const startedEpochMs = session.environment.nowEpochMs()
  await session.save({ order: { orderDigest: plan.orderDigest, url, keyPem, startedEpochMs, expiresEpochMs } })
  return undefined
}

async function respond({ session, plan, client, account }: OrderContext, order: Order): Promise<Failure | undefined> {
  const proofs: Proof[] = []
  const unanswered: string[] = []
  for (const url of order.authorizations) {
    const read = await client.authorization(account, url)
    if (!read.ok) return read
    const { status, host, challenges, error } = read.value
    if (status === 'valid') continue
    if (status !== 'pending')
      return failure('rejected', acmeMessages.validationFailed({ host, cause: error?.reason ?? status }))
    // The CA must not make the cluster publish anything for other names.
    if (!plan.hosts.includes(host) && !plan.hosts.includes(`*.${host}`))
      return failure('rejected', acmeMessages.unexpectedHost({ host }))
    const challenge = challenges.find(({ type }) => type === plan.challenge)
    if (challenge === undefined)
      return failure('rejected', acmeMessages.challengeNotOffered({ challenge: plan.challenge, host }))
    proofs.push({ host, token: challenge.token, keyAuthorization: keyAuthorization(challenge.token, account.keyPem) })
    if (challenge.status === 'pending') unanswered.push(challenge.url)
  }
  if (unanswered.length === 0) return undefined
  const failed = await present(session, plan, proofs)
  if (failed !== undefined) return failed
  for (const url of unanswered) {
    session.check()
    const responded = await client.respond(account, url)
    if (responded.ok) continue
    // A CA refuses a second request, and an earlier leader may have sent the first: the order shows what happened.
    return responded.type === 'malformed' ? { ...responded, kind: 'temporary' } : responded
  }
  return undefined
}

/** Why an order is invalid. The useful reason is usually in an authorization. */
async function reasonOf({ client, account }: OrderContext, order: Order): Promise<Failure> {
  for (const url of order.authorizations) {
    const read = await client.authorization(account, url)
    if (!read.ok) break
    const { host, error } = read.value
    if (error !== undefined) return failure('rejected', acmeMessages.validationFailed({ host, cause: error.reason }))
  }
  return failure('rejected', order.error?.reason ?? acmeMessages.orderInvalid())
}

async function store({ session, plan, client, account }: OrderContext, order: Order): Promise<Failure | undefined> {
  const { environment } = session
  const { records, actor } = environment
  const { name, hosts, certificateDigest } = plan
  const { url: orderUrl, keyPem } = session.record.order!
  if (order.certificateUrl === undefined) return failure('temporary', acmeMessages.orderSlow({ status: order.status }))
  const downloaded = await client.downloadChain(account, order.certificateUrl, hosts, keyPem)
  if (!downloaded.ok) return downloaded
  const { chainPem: chain, notBeforeEpochMs, notAfterEpochMs, certificateId } = downloaded.value
  const earlyMs = notBeforeEpochMs - environment.nowEpochMs()
  if (notAfterEpochMs <= environment.nowEpochMs() || earlyMs > patienceMs) {
    const times = { from: new Date(notBeforeEpochMs).toISOString(), until: new Date(notAfterEpochMs).toISOString() }
    return failure(earlyMs > 0 ? 'temporary' : 'rejected', acmeMessages.notValidNow(times))
  }
  // Clients would reject it until then.
  if (earlyMs > 0) await session.wait(earlyMs)
  session.check()
  const { stored, validity, origin: current, isBlocked } = standingOf(plan, records, environment.nowEpochMs())
  if (isBlocked) throw new Interrupted()
  if (current?.orderUrl === orderUrl) return undefined
  const unfit = clientUsageFault(records.state().active.expanded, name, chain)
  if (unfit !== undefined && stored?.kind === 'key-pair' && validity !== undefined && !lacksClientAuth(stored.chain)) {
    // The failure raises an alarm while the pool still works. Listeners need the renewal before the expiry.
    const marginMs = (validity.notAfterEpochMs - validity.notBeforeEpochMs) / 10
    if (environment.nowEpochMs() < validity.notAfterEpochMs - marginMs) return failure('temporary', unfit)
  }
  await keepForOtherHosts(environment, plan)
  const origin = { certificateDigest, orderUrl, directory: plan.account.directory, certificateId }
  const sealedKey = sealWithOrigin(name, keyPem, origin, records.sealer)
  const ocspFetch = stored?.kind === 'key-pair' ? stored.ocspFetch : true
  await commit(environment, {
    kind: 'certificate-put',
    actor,
    certificate: { kind: 'key-pair', name, chain, sealedKey, ocspResponse: new Uint8Array(), ocspFetch },
    expect: stored?.index ?? 0,
    ...coded(
      'summary',
      acmeMessages.issued({ account: plan.account.name, host: hosts[0]!, day: day(notAfterEpochMs) }),
    ),
  })
  environment.log('info', `ACME: certificate ${name} was issued`, { certificate: name, until: day(notAfterEpochMs) })
  return undefined
}
