/** From a member's DNS name to its endpoints: the hosts file, search domains, address families and SRV targets. */
import { discoveryMessages } from '../../../messages/en/discovery.ts'
import { coded, type Coded, type Message } from '../../../messages/message.ts'
import { familyOf, kindOf, readAddress } from '../../config/values/address.ts'
import { discoveryLimits, type Dns } from '../../config/schema/dns.ts'
import { durationMs } from '../../config/values/duration.ts'
import { isHostName, isServiceName, readHost } from '../../config/values/host-name.ts'
import type { Contact } from '../../observe/dependencies/dependency.ts'
import type { Endpoint } from '../../state/discovery.ts'
import { DnsClient, type QueryResult } from './dns-client.ts'
import type { QueryType } from './dns-message.ts'
import { parseHosts, parseResolverConfiguration, SystemFile, type ResolverConfiguration } from './system-files.ts'

/** `error`: why the lookup failed or is incomplete; else empty. */
export interface Lookup extends Coded<'error'> {
  /** At least one, sorted; `null`: the lookup failed. */
  readonly endpoints: readonly Endpoint[] | null
  /** When to look the name up again, within `minTtl` and `maxTtl`. */
  readonly refreshMs: number
}

/** Without `values` and without `error`, the name has no such records. */
interface Found<T> {
  readonly values: readonly T[]
  readonly ttlSeconds: number
  readonly error?: Message | undefined
}

type Query = (name: string, type: QueryType) => Promise<QueryResult>

const nothing: Found<never> = { values: [], ttlSeconds: 0 }
/** SRV targets of one name that are looked up at once. */
const targetsAtOnce = 8
/** The first group of families that has addresses is used. */
const familyGroups = {
  'prefer-ipv4': [[4], [6]],
  'prefer-ipv6': [[6], [4]],
  ipv4: [[4]],
  ipv6: [[6]],
  both: [[4, 6]],
} as const satisfies Record<Dns['family'], unknown>

export class DnsLookup {
  readonly #client = new DnsClient()
  readonly #hosts: SystemFile<ReturnType<typeof parseHosts>>
  readonly #system = new SystemFile('/etc/resolv.conf', parseResolverConfiguration)

  constructor(hostsPath = '/etc/hosts') {
    this.#hosts = new SystemFile(hostsPath, parseHosts)
  }

  get contact(): Contact {
    return this.#client.contact
  }

  /** `previous`: the last endpoints of this name; an SRV target that fails or has no records keeps its addresses. */
  async lookup(name: string, settings: Dns, previous: readonly Endpoint[] = []): Promise<Lookup> {
    const { resolvers } = settings
    const base = resolvers.length > 0 ? { servers: resolvers, search: [], ndots: 1 } : await this.#system.read()
    const configuration = settings.search.length > 0 ? { ...base, search: settings.search } : base
    const query: Query = (one, type) => this.#client.query(one, type, base.servers, durationMs(settings.queryTimeout))
    const names = candidates(name, configuration)
    const found = isServiceName(name)
      ? await this.#service(names, settings.family, query, previous)
      : await this.#host(name.replace(/\.$/, ''), names, settings.family, query)
    const { endpoints, error } = usable(found)
    const ttlMs = found.error === undefined && endpoints !== null ? found.ttlSeconds * 1000 : 0
    const refreshMs = Math.min(Math.max(ttlMs, durationMs(settings.minTtl)), durationMs(settings.maxTtl))
    return { endpoints, ...coded('error', error), refreshMs }
  }

  async #host(name: string, names: readonly string[], family: Dns['family'], query: Query): Promise<Found<Endpoint>> {
    const endpoint = (address: string): Endpoint => ({ address, port: 0, priority: 0, weight: 0, target: '' })
    const listed = (await this.#hosts.read()).get(name) ?? []
    for (const group of familyGroups[family]) {
      const addresses = listed.filter((address) => group.some((one) => one === familyOf(address)))
      if (addresses.length > 0) return { ...nothing, values: addresses.map(endpoint) }
    }
    for (const candidate of names) {
      for (const group of familyGroups[family]) {
        const results = await Promise.all(group.map((one) => query(candidate, one === 4 ? 'A' : 'AAAA')))
        const values: Endpoint[] = []
        let ttlSeconds = Infinity
        for (const result of results) {
          // Going on to the next family or search domain would move the traffic to other servers.
          if ('error' in result) return { ...nothing, error: result.error }
          values.push(...result.records.map(({ value }) => endpoint(value)))
          ttlSeconds = Math.min(ttlSeconds, result.ttlSeconds)
        }
        if (values.length > 0) return { values, ttlSeconds }
      }
    }
    return nothing
  }

  async #service(
    names: readonly string[],
    family: Dns['family'],
    query: Query,
    previous: readonly Endpoint[],
  ): Promise<Found<Endpoint>> {
    for (const candidate of names) {
      const result = await query(candidate, 'SRV')
      if ('error' in result) return { ...nothing, error: result.error }
      if (result.records.length === 0) continue
      // The target "." says that the service is not available (RFC 2782). One record over the limit shows the excess.
      const records = result.records
        .filter(({ value, port }) => value !== '' && port !== 0)
        .toSorted((a, b) => a.priority - b.priority || compare(a.value, b.value) || a.port - b.port)
        .slice(0, discoveryLimits.membersPerName + 1)
      const targets = [...new Set(records.map(({ value }) => value))]
      const hosts = new Map<string, Found<Endpoint>>()
      for (let at = 0; at < targets.length; at += targetsAtOnce) {
        await Promise.all(
          targets.slice(at, at + targetsAtOnce).map(async (target) => {
            hosts.set(target, await this.#target(target, family, query))
          }),
        )
      }
      let error: Message | undefined
      let { ttlSeconds } = result
      const values = records.flatMap(({ value: target, port, priority, weight }) => {
        const host = hosts.get(target)!
        ttlSeconds = Math.min(ttlSeconds, host.ttlSeconds)
        if (host.values.length === 0)
          error ??= discoveryMessages.targetFailed({ target, cause: host.error ?? noRecords })
        const addresses = host.values.length > 0 ? host.values : previous.filter((one) => one.target === target)
        return addresses.map(({ address }) => ({ address, port, priority, weight, target }))
      })
      return { values, ttlSeconds, error }
    }
    return nothing
  }

  async #target(target: string, family: Dns['family'], query: Query): Promise<Found<Endpoint>> {
    const read = readHost(target)
    return read.ok && isHostName(target) ? this.#host(target, [target], family, query) : nothing
  }
}

const noRecords = discoveryMessages.noRecords()
const compare = (a: string, b: string): number => (a < b ? -1 : Number(a > b))

/** The order in which the endpoints of a name are stored. */
export const compareEndpoints = (a: Endpoint, b: Endpoint): number =>
  a.priority - b.priority ||
  compare(a.address, b.address) ||
  a.port - b.port ||
  b.weight - a.weight ||
  compare(a.target, b.target)

/** The names to query, in the order of resolv.conf(5). */
export function candidates(name: string, { search, ndots }: Omit<ResolverConfiguration, 'servers'>): string[] {
  if (name.endsWith('.')) return [name.slice(0, -1)]
  const searched = search.map((domain) => `${name}.${domain.toLowerCase()}`).filter((one) => readHost(one).ok)
  return name.split('.').length > ndots ? [name, ...searched] : [...searched, name]
}

/** Canonical, sorted, without duplicates and without addresses that no server can have. */
function usable({ values, error }: Found<Endpoint>): Pick<Lookup, 'endpoints'> & Pick<Found<Endpoint>, 'error'> {
  const dropped: string[] = []
  const sorted = values
    .flatMap((endpoint) => {
      const read = readAddress(endpoint.address)
      if (read.ok && isServerAddress(read.address)) return [{ ...endpoint, address: read.address }]
      dropped.push(endpoint.address)
      return []
    })
    .toSorted(compareEndpoints)
  const unique = [...Map.groupBy(sorted, ({ address, port }) => `${address} ${port}`).values()].map(([first]) => first!)
  const limit = discoveryLimits.membersPerName
  const problem =
    error ??
    (dropped.length > 0 ? discoveryMessages.unusableAddress({ address: dropped.toSorted()[0]! }) : undefined) ??
    (unique.length > limit ? discoveryMessages.tooManyAddresses({ limit }) : undefined) ??
    (unique.length === 0 ? noRecords : undefined)
  return { endpoints: unique.length === 0 ? null : unique.slice(0, limit), error: problem }
}

/** Link-local IPv4 is refused too: cloud metadata services are there, and a DNS record must not lead to them. */
function isServerAddress(address: string): boolean {
  const kind = kindOf(address)
  return kind === 'loopback' || (kind === 'unicast' && !address.startsWith('169.254.'))
}
