/** Queries that find where a challenge record belongs: its CNAME target and its zone. */
import { randomInt } from 'node:crypto'
import type { RecordType } from 'dns-packet'
import { codeName, encodeQuery, responseCodes } from '../../../../base/dns/message.ts'
import { acmeProtocolMessages } from '../../messages/protocol-en.ts'
import { serverText, type DnsServer } from '../../../../base/dns/exchange.ts'
import { exchange, type Found } from './exchange.ts'
import { canonicalName, isName, isWithin, type DnsMessage } from './message.ts'
import type { DnsNetwork } from './types.ts'

const maxAliases = 8

/** A response with records, or one that says that there are none. */
export type Query = (name: string, type: RecordType) => Promise<Found<DnsMessage>>

function queryOf(server: DnsServer, isRecursive: boolean, network: DnsNetwork): Query {
  return async (name, type) => {
    if (!isName(name)) return { ok: false, reason: acmeProtocolMessages.invalidName({ name }) }
    const response = await exchange(
      server,
      encodeQuery({ id: randomInt(0x10000), name, type }, false, isRecursive),
      network,
    )
    if (!response.ok) return response
    const { code, isAuthoritative } = response.value
    const about = { server: serverText(server), name }
    if (code !== responseCodes.ok && code !== responseCodes.noSuchName)
      return { ok: false, reason: acmeProtocolMessages.dnsError({ ...about, code: codeName(code) }) }
    return isRecursive || isAuthoritative
      ? response
      : { ok: false, reason: acmeProtocolMessages.notAuthoritative(about) }
  }
}

/** Accepts only what the server has in its own zones. */
export function authoritativeQuery(server: DnsServer, network: DnsNetwork): Query {
  return queryOf(server, false, network)
}

/** Asks the primary first, which has no stale cache, and then the resolvers in order. */
export function anyQuery(primary: DnsServer | undefined, network: DnsNetwork): Query {
  const queries = network.resolvers.map((resolver) => queryOf(resolver, true, network))
  if (primary !== undefined) queries.unshift(authoritativeQuery(primary, network))
  return async (name, type) => {
    let response: Found<DnsMessage> = { ok: false, reason: acmeProtocolMessages.noResolver() }
    for (const query of queries) {
      response = await query(name, type)
      if (response.ok) break
    }
    return response
  }
}

/** The values of one type in the answer section. Empty after a failure. */
export function valuesOf(response: Found<DnsMessage>, type: RecordType): string[] {
  return response.ok ? response.value.answer.filter((record) => record.type === type).map(({ value }) => value) : []
}

/**
 * `_acme-challenge.HOST`, or the last name of its CNAME chain that could be read. A loop counts as no CNAME.
 * The chain ends at its first name in `finalZone`.
 */
export async function challengeName(host: string, query: Query, finalZone?: string): Promise<string> {
  const first = `_acme-challenge.${canonicalName(host).replace(/^\*\./, '')}`
  let name = first
  for (let aliases = 0; aliases <= maxAliases; aliases++) {
    if (finalZone !== undefined && isWithin(name, finalZone)) return name
    const [target] = valuesOf(await query(name, 'CNAME'), 'CNAME')
    if (target === undefined || !isName(target)) return name
    name = target
  }
  return first
}

/** The zone that holds `name`. Its SOA record is in the answer at the apex, and in the authority section below it. */
export async function findZone(name: string, query: Query): Promise<Found<string>> {
  const labels = name.split('.')
  for (const candidate of labels.map((_, index) => labels.slice(index).join('.'))) {
    const response = await query(candidate, 'SOA')
    if (!response.ok) return response
    const { answer, authority } = response.value
    // After a CNAME the SOA record is that of the target's zone.
    if (answer.some(({ type }) => type === 'CNAME')) continue
    const soa = [...answer, ...authority].find((one) => one.type === 'SOA' && isWithin(candidate, one.name))
    if (soa !== undefined) return { ok: true, value: soa.name }
  }
  return { ok: false, reason: acmeProtocolMessages.noZone({ name }) }
}
