/** Global load balancing: DNS zones with static records and balanced names, and the settings of `dns` listeners. */
import Type, { type Static } from 'typebox'
import { gslbMessages } from './messages/en.ts'
import {
  Address,
  annotated,
  closed,
  Duration,
  NameOf,
  NonEmptyText,
  OneOf,
  optionalDuration,
  OptionalField,
  Port,
  prefixPattern,
  Weight,
} from '../../config/schema/base/parts.ts'
import { Countries } from '../geo/exports.ts'
import { HealthCheck } from '../../config/schema/base/health.ts'
import { gslbSiteFields } from './schema-sites.ts'
import { zoneNamePattern } from '../../config/values/zone-name.ts'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'

/** Limits of all zones together, and of one set of records. */
export const gslbLimits = {
  records: 20_000,
  targets: 4096,
  networks: 20_000,
  recordSetBytes: 16_384,
  aliasChain: 8,
} as const

const continentCodes = ['AF', 'AN', 'AS', 'EU', 'NA', 'OC', 'SA'] as const

const ZoneName = (description: string) => Type.String({ pattern: zoneNamePattern, maxLength: 254, description })
const OwnerName = ZoneName(
  'Relative to the zone (`www`) or in full (`www.example.com`). `@` is the zone itself, and `*` a wildcard. A wildcard covers the names below it that do not exist otherwise. Case is ignored, and internationalized names are converted to Punycode.',
)

export const GslbRecord = Type.Object(
  {
    name: OwnerName,
    type: OneOf(['A', 'AAAA', 'CNAME', 'TXT'], {
      description: 'Record type. The SOA and NS records come from the settings of the zone.',
    }),
    value: NonEmptyText(
      4096,
      'A, AAAA: an address. CNAME: a name, which is relative to the zone only if it has no dot. TXT: text without quotes; it is split into strings of 255 bytes.',
    ),
    ttl: optionalDuration('Time to live. Left out: `ttl` of the zone.'),
  },
  {
    ...closed,
    description:
      'A static record. Repeat the name and type for several values. These need the same TTL. A CNAME is the only record of its name, cannot be at the zone itself, and is followed within the zone. A balanced name can have only TXT records.',
  },
)
export type GslbRecord = Static<typeof GslbRecord>

export const GslbTarget = Type.Object(
  {
    address: Address,
    site: Type.Optional(NameOf('The site that has this address. Left out: a plain address.')),
    listener: Type.Optional(
      NameOf(
        'Listener of `site` whose health decides whether the target is up. Required with `site`. Until that site has reported, probes use the port of the local listener of this name.',
      ),
    ),
    port: Type.Optional(Port('Plain address: port to probe. Left out: `port` of the health check.')),
    weight: Weight(
      'weighted, geo, networks: relative share among the targets that match a client. With every policy, 0: used only when no other target is up.',
    ),
    countries: Countries('geo: countries whose clients get this target, as ISO 3166-1 codes such as `KR`.'),
    continents: Type.Array(OneOf(['AF', 'AN', 'AS', 'EU', 'NA', 'OC', 'SA']), {
      maxItems: continentCodes.length,
      default: [],
      description: 'geo: continents whose clients get this target, unless an available target has their country.',
    }),
    sources: Type.Array(Type.String({ pattern: prefixPattern, maxLength: 49 }), {
      maxItems: 4096,
      default: [],
      description: 'networks: client networks that get this target. The longest prefix wins.',
    }),
  },
  { ...closed, description: 'An address that a balanced name can resolve to.' },
)
export type GslbTarget = Static<typeof GslbTarget>

export const GslbPolicy = OneOf(['failover', 'weighted', 'geo', 'networks', 'latency'], {
  default: 'failover',
  description:
    'failover: the first target that is up. weighted: a random target, by weight. geo: by the country or continent of the client; needs `geoDatabases.country`. networks: by the address of the client. latency: the site with the lowest measured round-trip time to the network of the client. Each node samples one port per second, up to 1,000 connections per address family, and responses follow within about 10 s. Behind a CDN or proxy, that proxy is measured.',
})
export type GslbPolicy = Static<typeof GslbPolicy>

export const GslbName = Type.Object(
  {
    name: OwnerName,
    policy: GslbPolicy,
    ttl: Duration('30s', 'Time to live of the responses. Clients can use a failed target for this long.'),
    targets: Type.Array(GslbTarget, {
      maxItems: 32,
      description:
        'In failover order. A queries choose among the IPv4 targets, AAAA queries among the IPv6 targets. A response has one address, unless all targets are down. An empty response for a failed address family is cached for at most `ttl`.',
    }),
    healthCheck: Type.Object(HealthCheck.properties, {
      ...closed,
      default: {},
      description:
        'Health check of the targets without `site`. It has the fields of the health check of a pool, without scripts. A target without a result is down after one failed check, regardless of `fall`.',
    }),
  },
  { ...closed, description: 'A name whose address depends on the client and on the health of the targets.' },
)
export type GslbName = Static<typeof GslbName>

export const GslbZone = Type.Object(
  {
    name: ZoneName('Name of the zone, such as `gslb.example.com`.'),
    nameServers: Type.Array(Type.String({ pattern: zoneNamePattern, maxLength: 254 }), {
      maxItems: 13,
      description:
        'The NS records, as in the delegation. A name without a dot is relative to the zone. A name inside the zone needs an A or AAAA record.',
    }),
    hostmaster: Type.Optional(
      Type.String({
        minLength: 3,
        maxLength: 254,
        description: 'Mail address in the SOA record. Left out: `hostmaster@` and the name of the zone.',
      }),
    ),
    ttl: Duration('5m', 'Time to live of the SOA and NS records, and of records without `ttl`.'),
    negativeTtl: Duration(
      '30s',
      'How long resolvers cache that a name or a record type does not exist; at most `ttl`.',
    ),
    records: Type.Array(GslbRecord, { maxItems: 4096, default: [], description: 'Static records.' }),
    names: Type.Array(GslbName, { maxItems: 1024, default: [], description: 'Balanced names.' }),
  },
  { ...closed, description: 'A DNS zone that is delegated to the `dns` listeners.' },
)
export type GslbZone = Static<typeof GslbZone>

export const Gslb = Type.Object(
  {
    ...gslbSiteFields,
    zones: annotated(
      Type.Array(GslbZone, {
        maxItems: 256,
        default: [],
        description: 'Zones that every `dns` listener serves. A name outside them gets REFUSED.',
      }),
      { describeEntry: gslbMessages.namedZone },
    ),
  },
  { ...closed, description: 'Global server load balancing by DNS. Apart from `site`, it is the same on all sites.' },
)
export type Gslb = Static<typeof Gslb>

export const defaultResponsesPerSecond = 1000

export const gslbSchema = {
  document: { gslb: Type.Optional(Gslb) },
  listener: {
    responsesPerSecond: OptionalField(
      Type.Integer({
        minimum: 0,
        maximum: 1_000_000,
        description:
          'dns: response rate limit over UDP, per client network (/24, /56), response and node. Every second limited response is sent truncated, so that a real client retries over TCP. 0: no limit. Left out: 1000.',
      }),
      { appliesTo: ['dns'], implied: defaultResponsesPerSecond },
    ),
  },
  patternText: { [zoneNamePattern]: gslbMessages.expectedName() },
  durationLimits: { negativeTtl: { minimumMs: 1000, maximumMs: 24 * 3600_000 } },
} satisfies FeatureSchema
