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

async function aliasOf(name: string, query: Query): Promise<string | undefined> {
  const [target] = valuesOf(await query(name, 'CNAME'), 'CNAME')
  return target !== undefined && isName(target) ? target : undefined
}

/** The target of a wildcard CNAME (RFC 4592) that covers the children of `parent`, found with a name that nobody uses. */
const wildcardTarget = (parent: string, query: Query): Promise<string | undefined> =>
  aliasOf(`_haechi-check.${parent}`, query)

/** The last name of a CNAME chain that could be read, or its first name in `finalZone`. A loop counts as no CNAME. */
async function chainEnd(first: string, query: Query, finalZone: string | undefined): Promise<string> {
  let name = first
  for (let aliases = 0; aliases <= maxAliases; aliases++) {
    if (finalZone !== undefined && isWithin(name, finalZone)) return name
    const target = await aliasOf(name, query)
    if (target === undefined) return name
    name = target
  }
  return first
}

interface UpdateScope {
  /** The only zone that can be updated, if it is known. */
  readonly zone?: string | undefined
  /** A CNAME chain ends at its first name in `zone`. */
  readonly endsInZone?: boolean
}

/**
 * Where the TXT value for `host` belongs: `_acme-challenge.HOST`, or the end of its CNAME chain. A CNAME that comes from
 * a wildcard is no delegation, and a record of the name's own replaces it. It is followed only where that record is
 * impossible or harmful.
 */
export async function challengeName(host: string, query: Query, scope: UpdateScope = {}): Promise<string> {
  const { zone, endsInZone = false } = scope
  const base = canonicalName(host).replace(/^\*\./, '')
  const first = `_acme-challenge.${base}`
  const end = await chainEnd(first, query, endsInZone ? zone : undefined)
  if (end === first) return first
  const wildcard = await wildcardTarget(base, query)
  if (wildcard === undefined || wildcard !== (await aliasOf(first, query))) return end
  if (zone !== undefined && !isWithin(first, zone)) return isWithin(end, zone) ? end : first
  // A record below a host that only a wildcard defines would stop the host from resolving (RFC 4592 §2.2.2).
  const isHostSynthesized =
    (await aliasOf(base, query)) === wildcard &&
    (await wildcardTarget(base.slice(base.indexOf('.') + 1), query)) === wildcard
  return isHostSynthesized ? end : first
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
