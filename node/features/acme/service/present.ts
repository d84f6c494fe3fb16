/** Makes the responses to challenges available, waits until the CA can see them, and removes TXT records afterwards. */
import { acmeMessages } from '../messages/en.ts'
import { acmeProtocolMessages } from '../messages/protocol-en.ts'
import { causeOf, textOf } from '../../../../messages/message.ts'
import { baseOf, challengeName, challengeProtocols } from '../rules.ts'
import type { AcmeDnsProvider } from '../schema.ts'
import { durationMs } from '../../../config/values/duration.ts'
import type { AlpnChallenge } from '../../../traffic/proxy/runtime/challenges.ts'
import { mayValidate } from './dns/propagation.ts'
import type { DnsFailure, DnsResult, TxtRecord } from './dns/types.ts'
import type { Plan } from './plan.ts'
import { alpnCertificate, dnsValue } from './protocol/challenges.ts'
import type { Failure } from './protocol/types.ts'
import type { PublishedTxt } from './records.ts'
import { areVipsHeld, holdsVip, nodesBehind } from './serving.ts'
import type { Session } from './session.ts'
import { failure } from './protocol/failures.ts'
import { canonicalName, isInZone } from '../../../config/values/zone-name.ts'

export interface Proof {
  readonly host: string
  readonly token: string
  readonly keyAuthorization: string
}

/** After this time, only the nodes that hold a VIP must have the challenges. */
const allNodesMs = 30_000
const holdersMs = 60_000
const reportPollMs = 100
const dnsPollMs = 2000
/** Twice the hosts of a certificate. */
const maxTxt = 200
const maxCleanupFailures = 10

/** Resolves with undefined once the CA may validate. Safe to repeat. */
export function present(session: Session, plan: Plan, proofs: readonly Proof[]): Promise<Failure | undefined> {
  return plan.provider === undefined
    ? presentOnNodes(session, plan, proofs)
    : presentInDns(session, plan.provider, proofs)
}

/** Names the CNAME that a host outside `zone` needs, unless its challenge already leads to a `target` in the zone. */
function delegationFailure(host: string, target: string, zone: string | undefined): Failure | undefined {
  const name = challengeName(host)
  if (zone === undefined || isInZone(target, zone) || isInZone(name, zone)) return undefined
  const about = { zone, record: `${name}. CNAME ${baseOf(host)}.${zone}.` }
  return failure(
    'temporary',
    target === name ? acmeMessages.cnameMissing(about) : acmeMessages.cnameWrong({ ...about, target }),
  )
}

async function presentOnNodes(session: Session, plan: Plan, proofs: readonly Proof[]): Promise<Failure | undefined> {
  const { environment } = session
  const order = session.record.order!
  const isHttp = plan.challenge === 'http-01'
  if (order.challenges === undefined) {
    const http = isHttp ? proofs.map(({ token, keyAuthorization }) => ({ token, keyAuthorization })) : []
    const alpn: AlpnChallenge[] = []
    for (const { host, keyAuthorization } of plan.challenge === 'tls-alpn-01' ? proofs : []) {
      const { certificatePem, keyPem } = await alpnCertificate(host, keyAuthorization)
      alpn.push({ host, certificate: certificatePem, key: keyPem })
    }
    const dns: TxtRecord[] = []
    const zone = plan.challengeZone
    for (const { host, keyAuthorization } of proofs) {
      const name =
        zone === undefined ? challengeName(host) : await environment.outside.recordNameIn(zone, host, session.signal)
      const failed = delegationFailure(host, name, zone)
      if (failed !== undefined) return failed
      dns.push({ name, value: dnsValue(keyAuthorization) })
    }
    await session.save({ order: { ...order, challenges: { http, alpn, ...(plan.challenge === 'dns-01' && { dns }) } } })
  }
  const { revision, active } = environment.records.state()
  const document = active.expanded
  for (let waitedMs = 0; ; waitedMs += reportPollMs) {
    const reports = environment.reports()
    const behind = nodesBehind(reports, { index: session.version, revision })
    if (behind.length === 0 && areVipsHeld(reports, document, challengeProtocols[plan.challenge])) return undefined
    if (waitedMs >= allNodesMs && !behind.some(holdsVip)) return undefined
    if (waitedMs >= holdersMs)
      return failure('temporary', acmeMessages.nodesBehind({ nodes: behind.map(({ id }) => id) }))
    await session.wait(reportPollMs)
  }
}

/**
 * Changes the record `name`, unless the provider has refused its credential. Knot DNS also responds with BADKEY to a name
 * that a valid key may not update, so that refusal must not hold up the other names.
 */
function withinBudget(
  { environment: { gate }, isOnDemand }: Session,
  { server, port, url, keyName, algorithm, secret }: AcmeDnsProvider,
  name: string,
  change: () => Promise<DnsResult>,
): Promise<DnsResult> {
  const service = url ?? `dns ${server}:${port ?? 53}`
  const gated = (scope: DnsFailure['refused'], parts: readonly unknown[], attempt: typeof change): Promise<DnsResult> =>
    gate.run({ service, credential: JSON.stringify(parts), isOnDemand }, async () => {
      const result = await attempt()
      return { ...result, refusal: !result.ok && result.refused === scope ? result.reason : undefined }
    })
  const key = [keyName, algorithm, secret]
  return gated('credential', key, () => gated('name', [...key, name], change))
}

async function presentInDns(
  session: Session,
  provider: AcmeDnsProvider,
  proofs: readonly Proof[],
): Promise<Failure | undefined> {
  const { environment } = session
  const dns = await environment.outside.dnsProvider(provider, session.signal)
  const wanted: PublishedTxt[] = []
  for (const { host, keyAuthorization } of proofs) {
    const name = await dns.recordName(host)
    const failed = delegationFailure(host, name, provider.zone && canonicalName(provider.zone))
    if (failed !== undefined) return failed
    wanted.push({ provider, name, value: dnsValue(keyAuthorization) })
  }
  const idOf = (txt: PublishedTxt): string => `${txt.provider.name} ${txt.name} ${txt.value}`
  const all = new Map([...(session.record.txt ?? []), ...wanted].map((txt) => [idOf(txt), txt]))
  await session.save({ txt: [...all.values()].slice(-maxTxt), cleanup: undefined })
  for (const [at, { name, value }] of wanted.entries()) {
    session.check()
    const added = await withinBudget(session, provider, name, () => dns.add({ name, value }))
    if (added.ok) continue
    const own = challengeName(proofs[at]!.host)
    const cause =
      name === own ? added.reason : acmeProtocolMessages.atAliasTarget({ name: own, target: name, cause: added.reason })
    return failure('temporary', acmeMessages.dnsFailed({ name: provider.name, cause }))
  }
  const startedEpochMs = environment.nowEpochMs()
  await session.wait(durationMs(provider.propagationDelay))
  for (const { name, value } of wanted) {
    while (!mayValidate(await dns.propagation({ name, value }), environment.nowEpochMs() - startedEpochMs))
      await session.wait(dnsPollMs)
  }
  return undefined
}

/** Removes the TXT records of finished orders. A failure is retried later, for about 17 hours in total. */
export async function removeTxt(session: Session): Promise<void> {
  const { environment, record } = session
  const providers = environment.records.state().active.stored.acme?.dnsProviders ?? []
  const left: PublishedTxt[] = []
  const causes = new Map<string, string>()
  for (const txt of record.txt ?? []) {
    session.check()
    const provider = providers.find(({ name }) => name === txt.provider.name) ?? txt.provider
    if (!causes.has(provider.name)) {
      const removed = await environment.outside.dnsProvider(provider, session.signal).then(
        (dns) => withinBudget(session, provider, txt.name, () => dns.remove({ name: txt.name, value: txt.value })),
        (error: unknown) => ({ ok: false, reason: causeOf(error) }) as const,
      )
      if (removed.ok) continue
      causes.set(provider.name, textOf(removed.reason))
    }
    left.push(txt)
  }
  if (left.length === 0) return session.save({ txt: undefined, cleanup: undefined })
  const failures = (record.cleanup?.failures ?? 0) + 1
  const retries = failures < maxCleanupFailures
  const nextEpochMs = environment.nowEpochMs() + 60_000 * 2 ** failures
  await session.save(
    retries ? { txt: left, cleanup: { failures, nextEpochMs } } : { txt: undefined, cleanup: undefined },
  )
  environment.log('warn', `ACME: TXT records were not removed: ${[...causes.values()].join('; ')}`, {
    certificate: session.name,
    records: left.map(({ name }) => name).join(' '),
    retries,
  })
}
