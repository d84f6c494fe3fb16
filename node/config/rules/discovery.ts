/** Validates discovery sources and their connections, and lists the results that a document needs. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { ProblemList } from '../schema/complete.ts'
import { sourceLimits, type Discovery, type DiscoverySource } from '../schema/discovery.ts'
import type { ExpandedDocument, Pool } from '../schema/document.ts'
import { checkNetwork } from '../values/cidr.ts'
import { checkOverrides, dnsKey, hostNamesOf } from './dns.ts'
import { unknownName } from './wording.ts'
import { ofFeatures } from '../schema/feature-fields.ts'
import { claimName } from './unique-names.ts'
import { entriesWith, perPart } from '../values/per-part.ts'

/** The key under which the members of a `discover` entry are stored. */
export const sourceKey = (pool: string, source: string): string => `source:${pool}/${source}`

/** As `sourceKey`. Sidecars have a key of their own, so that an edit of the source never makes them plain members. */
export const resultKey = (pool: string, { name, connect, connection, service }: DiscoverySource): string =>
  sourceKey(pool, connect === true ? `${name}/connect/${connection}/${service}` : name)

/** The name of the key pair and of the roots that a connection gets from its mesh. No document can contain it. */
export const meshCertificateName = (connection: string): string => `consul:${connection}`

/** Names the service that a discovery source watches, for display: `dc1/web`, `prod/shop/web` or `registration`. */
export function sourceTitle({ type, connection, namespace, service }: DiscoverySource): string {
  return [connection, namespace, service].filter((part) => part !== undefined).join('/') || type
}

/** The `resultKey` of each source of a pool. */
export const resultKeysOf = perPart(({ name, discover = [] }: Pool) =>
  discover.map((source) => resultKey(name, source)),
)

/** The keys of all discovery results that a document uses. */
export function discoveryKeysOf(document: ExpandedDocument): ReadonlySet<string> {
  const keys = new Set([...hostNamesOf(document)].map(dnsKey))
  for (const [, pool] of entriesWith(document.pools, 'discover')) for (const key of resultKeysOf(pool)) keys.add(key)
  return keys
}

type Field = keyof DiscoverySource

/** The fields that select what a discovery source watches. Each type of source uses only some of them. */
export const queryFields = [
  'connection',
  'service',
  ...Object.keys(ofFeatures('source')),
  'maxTtl',
  'maxMembers',
  'networks',
] as Field[]

/** Returns the changed pools' sources of one type, and reports their missing and unsupported fields. */
export function checkedSources(
  { pools }: ExpandedDocument,
  type: DiscoverySource['type'],
  { required, optional }: { readonly required: readonly Field[]; readonly optional: readonly Field[] },
  out: ProblemList,
): { source: DiscoverySource; field: string }[] {
  const found: ReturnType<typeof checkedSources> = []
  for (const [index, pool] of entriesWith(pools, 'discover')) {
    if (out.unchanged.has(pool)) continue
    for (const [at, source] of pool.discover!.entries())
      if (source.type === type) found.push({ source, field: `/pools/${index}/discover/${at}` })
  }
  for (const { source, field } of found) {
    for (const name of queryFields) {
      if (source[name] === undefined) {
        if (required.includes(name)) out.add(`${field}/${name}`, rulesMessages.sourceFieldMissing({ type }))
      } else if (!required.includes(name) && !optional.includes(name)) {
        out.add(`${field}/${name}`, rulesMessages.sourceFieldUnused({ type }))
      }
    }
  }
  return found
}

export function checkDiscovery(document: ExpandedDocument, out: ProblemList): void {
  const { discovery, pools } = document
  if (discovery !== undefined) checkConnections(discovery, out)
  checkedSources(document, 'registration', { required: [], optional: ['maxTtl', 'maxMembers', 'networks'] }, out)
  let count = 0
  let pollingCount = 0
  for (const [index, pool] of entriesWith(pools, 'discover')) {
    const { members, discover = [] } = pool
    count += discover.length
    for (const { type } of discover) if (type !== 'kubernetes') pollingCount++
    if (out.unchanged.has(pool) && out.hasSameConnections) continue
    // Members and sources share one namespace, because both names become prefixes of discovered members.
    const names = new Map(members.map(({ name }, position) => [name, `/pools/${index}/members/${position}`]))
    for (const [position, source] of discover.entries()) {
      const field = `/pools/${index}/discover/${position}`
      claimName(names, source.name, field, out)
      checkSource(source, discovery, field, out)
      if (source.type === 'registration' && discover.findIndex(({ type }) => type === source.type) < position)
        out.add(`${field}/type`, rulesMessages.oneRegistration())
    }
  }
  if (count > sourceLimits.sources)
    out.add('/pools', rulesMessages.tooManySources({ limit: sourceLimits.sources, count }))
  if (pollingCount > sourceLimits.pollingSources)
    out.add('/pools', rulesMessages.tooManyPollingSources({ limit: sourceLimits.pollingSources, count: pollingCount }))
}

function checkConnections(discovery: Discovery, out: ProblemList): void {
  for (const type of Object.keys(ofFeatures('connections')) as Exclude<keyof Discovery, 'emptyGrace'>[]) {
    const names = new Map<string, string>()
    for (const [index, connection] of discovery[type].entries()) {
      const field = `/discovery/${type}/${index}`
      claimName(names, connection.name, field, out)
      const url = URL.parse(connection.url)
      if (url === null || url.port === '0') out.add(`${field}/url`, rulesMessages.invalidHostOrPort())
      for (const name of ['authority', 'certificate'] as const) {
        if (connection[name] !== undefined && url?.protocol === 'http:')
          out.add(`${field}/${name}`, rulesMessages.httpHasNoCertificate())
      }
    }
  }
}

function checkSource(source: DiscoverySource, discovery: Discovery | undefined, field: string, out: ProblemList): void {
  const { type, connection } = source
  checkOverrides(source, field, out)
  for (const [at, network] of (source.networks ?? []).entries()) checkNetwork(network, `${field}/networks/${at}`, out)
  if (type !== 'registration' && connection !== undefined) {
    const known = (discovery?.[type] ?? []).map(({ name }) => name)
    if (!known.includes(connection))
      out.add(`${field}/connection`, unknownName(rulesMessages.sourceConnection({ type }), connection, known))
  }
}
