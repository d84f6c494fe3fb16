/** Country and ASN rules, and the databases that they use. */
import Type from 'typebox'
import { directMessages } from '../../../messages/en/direct.ts'
import { geoMessages } from './messages/en.ts'
import { FilterField, type FeatureSchema } from '../../config/schema/base/feature.ts'
import { annotated, closed, NameOf } from '../../config/schema/base/parts.ts'
import { forTraffic, proxiedTraffic } from '../../config/schema/base/traffic.ts'
import { httpRoutes } from '../../config/values/route-kinds.ts'

const countryPattern = '^[A-Za-z]{2}$'
const Country = Type.String({ pattern: countryPattern })
const Asn = Type.Integer({ minimum: 1, maximum: 2 ** 32 - 1 })
const maxCountries = 256
const maxAsns = 4096

export const Countries = (description: string) =>
  Type.Array(Country, { maxItems: maxCountries, default: [], description })
const Asns = (description: string) => Type.Array(Asn, { maxItems: maxAsns, default: [], description })
const Database = (description: string) => Type.Optional(NameOf(description))

const geo = FilterField(
  {
    allowCountries: annotated(
      Countries(
        'ISO 3166-1 codes such as `KR`. With an allow list, a client must be in this one or in `allowAsns`. Either letter case and `XK` for Kosovo are accepted; `UK` and `EU` are not.',
      ),
      { refuses: true, overrides: ['allowAsns'] },
    ),
    denyCountries: annotated(Countries('Countries that are denied, even if an allow list has the client.'), {
      refuses: true,
      addsUp: true,
    }),
    allowAsns: annotated(Asns('Autonomous system numbers, without `AS`.'), {
      refuses: true,
      overrides: ['allowCountries'],
    }),
    denyAsns: annotated(Asns('Autonomous systems that are denied, even if an allow list has the client.'), {
      refuses: true,
      addsUp: true,
    }),
    allowPrivate: annotated(
      Type.Boolean({
        default: false,
        description:
          'true: admits private, loopback and link-local addresses, which have no country or ASN. Private means 10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16, 100.64.0.0/10 and fc00::/7.',
      }),
      { addsUp: true },
    ),
  },
  'Allows and denies clients by country and autonomous system. Needs `geoDatabases`. A route’s allow lists replace the listener’s, and deny lists add up. On a layer 4 listener, it applies to connections and sessions. The route tester does not apply it.',
  { appliesToRoutes: httpRoutes },
)

const match = {
  countries: Type.Optional(
    Type.Array(Country, {
      maxItems: maxCountries,
      description: 'Countries of the client, as ISO 3166-1 codes such as `KR`. Left out or empty: every client.',
    }),
  ),
  asns: Type.Optional(
    Type.Array(Asn, {
      maxItems: maxAsns,
      description: 'Autonomous system numbers of the client, without `AS`. Left out or empty: every client.',
    }),
  ),
}

export const geoSchema = {
  filters: { geo },
  // Unlike the other filters, it applies to every protocol.
  listener: { geo: forTraffic(proxiedTraffic, geo, { needsProxy: directMessages.noCountryRules() }) },
  match,
  document: {
    geoDatabases: Type.Optional(
      Type.Object(
        {
          country: Database(
            'Name of an uploaded MMDB file with countries. If a MaxMind record has no country, as for anycast networks, its registered country is used.',
          ),
          asn: Database('Name of an uploaded MMDB file with autonomous systems; it can be the same file.'),
        },
        {
          ...closed,
          description:
            'The databases of country and ASN rules. A new database also applies to open HTTP connections. An unknown address, or one with a damaged record, matches neither `match.countries` nor `match.asns`, and has empty `$geo_country` and `$geo_asn`.',
        },
      ),
    ),
  },
  patternText: { [countryPattern]: geoMessages.expectedCountry() },
} satisfies FeatureSchema
