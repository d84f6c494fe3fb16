/**
 * A certificate belongs to its host names, but the store has it under the name of an order. When hosts go to other
 * orders, the leader moves certificates so that none is ordered twice, and none goes before its successors exist.
 * The proxy serves them under any name (`../../../traffic/proxy/tls/stand-ins.ts`).
 */
import { coded } from '../../../../messages/message.ts'
import { ordersOf } from '../../../config/schema/acme-orders.ts'
import { certificateNamesOf } from '../../../config/schema/certificate-names.ts'
import type { Revision } from '../../../config/revision/revision.ts'
import { freeName } from '../../../config/sites/route-hosts.ts'
import { wildcardOf } from '../../../config/values/host-patterns.ts'
import type { StoredCertificate } from '../../../state/types.ts'
import { issuedOf, originOf } from '../../../traffic/certificates/acme-origin.ts'
import { servesHost, type IssuedCertificate } from '../../../traffic/proxy/tls/stand-ins.ts'
import { acmeMessages } from '../messages/en.ts'
import { plansOf, type Plan } from './plan.ts'
import type { AcmeRecords } from './records.ts'
import { commit, type Environment } from './session.ts'

interface OrderedHost {
  readonly host: string
  readonly order: string
}

/** By the directory of the CA, and by each name in a certificate that would cover the host. */
function indexOrderedHosts({ expanded }: Revision): ReadonlyMap<string, readonly OrderedHost[]> {
  const index = new Map<string, OrderedHost[]>()
  for (const { name: order, hosts, directory } of ordersOf(expanded))
    for (const host of hosts)
      for (const name of new Set([host, wildcardOf(host)]))
        index.getOrInsert(`${directory} ${name}`, []).push({ host, order })
  return index
}

/** The hosts of orders for which a certificate can stand in. */
function orderedHostsIn({ directory, hosts = [] }: IssuedCertificate, records: AcmeRecords): OrderedHost[] {
  const index = records.state().active.index(indexOrderedHosts)
  return hosts.flatMap((name) => index.get(`${directory} ${name}`) ?? [])
}

const hasOwnCertificate = ({ host, order }: OrderedHost, { records, nowEpochMs }: Environment): boolean =>
  servesHost(issuedOf(records.state().certificate(order), records.sealer), host, nowEpochMs())

/** @param expect the version of the entry that it replaces; 0: there is none */
async function copy(environment: Environment, source: StoredCertificate, name: string, expect: number): Promise<void> {
  const { records, actor } = environment
  if (source.kind !== 'key-pair') return
  const { chain, ocspResponse, ocspFetch } = source
  // The name is a part of what seals the key. Its origin was read, so it opens.
  const key = records.sealer.open({ keyPair: source.name }, source.sealedKey)!
  const sealedKey = records.sealer.seal({ keyPair: name }, key)
  const certificate = { kind: 'key-pair', name, chain, sealedKey, ocspResponse, ocspFetch } as const
  const summary = coded('summary', acmeMessages.copied({ name: source.name }))
  await commit(environment, { kind: 'certificate-put', actor, certificate, expect, ...summary })
}

/** Call before the certificate of a plan is replaced. Copies it if a host of another order still depends on it. */
export async function keepForOtherHosts(environment: Environment, plan: Plan): Promise<void> {
  const { records } = environment
  const { active, certificates } = records.state()
  const stored = records.state().certificate(plan.name)
  const issued = issuedOf(stored, records.sealer)
  if (issued === undefined) return
  const depends = (one: OrderedHost): boolean =>
    !plan.hosts.includes(one.host) &&
    servesHost(issued, one.host, environment.nowEpochMs()) &&
    !hasOwnCertificate(one, environment)
  if (!orderedHostsIn(issued, records).some(depends)) return
  const taken = new Set([...certificates.map(({ name }) => name), ...plansOf(active).keys()])
  await copy(environment, stored!, freeName(`${plan.name.slice(0, 48)}-previous`, taken), 0)
}

/** Stores a valid certificate under the plan's name, if one was issued for the same settings under another name. */
export async function adoptCertificate(environment: Environment, plan: Plan): Promise<void> {
  const { records } = environment
  const { active, certificates } = records.state()
  const fits = (one: StoredCertificate): boolean =>
    originOf(one, records.sealer)?.certificateDigest === plan.certificateDigest
  const stored = records.state().certificate(plan.name)
  if (stored !== undefined && fits(stored)) return
  // Two orders with the same settings each get a key of their own.
  const source = certificates.find(
    (one) =>
      fits(one) &&
      plansOf(active).get(one.name)?.certificateDigest !== plan.certificateDigest &&
      servesHost(issuedOf(one, records.sealer), plan.hosts[0]!.toLowerCase(), environment.nowEpochMs()),
  )
  if (source === undefined) return
  await keepForOtherHosts(environment, plan)
  await copy(environment, source, plan.name, stored?.index ?? 0)
}

const indexUsedNames = ({ expanded }: Revision): ReadonlySet<string> =>
  new Set([...certificateNamesOf(expanded), ...ordersOf(expanded)].map(({ name }) => name))

/**
 * An ACME certificate that nothing names, and whose hosts have the certificates of their own orders. That of a removed
 * site has no successor, and stays for a rollback.
 */
export function supersededCertificate(environment: Environment): StoredCertificate | undefined {
  const { records } = environment
  const { active, certificates } = records.state()
  if (plansOf(active).size === 0) return undefined
  return certificates.find((stored) => {
    const issued = plansOf(active).has(stored.name) ? undefined : issuedOf(stored, records.sealer)
    const hosts = issued === undefined ? [] : orderedHostsIn(issued, records)
    const isSuperseded = hosts.length > 0 && hosts.every((one) => hasOwnCertificate(one, environment))
    return isSuperseded && !active.index(indexUsedNames).has(stored.name)
  })
}
