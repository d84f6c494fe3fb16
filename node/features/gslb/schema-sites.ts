/** The sites of global load balancing, and how they exchange reports. */
import Type, { type Static } from 'typebox'
import { AdminState, Address, annotated, closed, Name, NameOf, OptionalField } from '../../config/schema/base/parts.ts'
import { Secret } from '../../config/schema/base/secret.ts'
import { gslbMessages } from './messages/en.ts'

export const GslbSite = Type.Object(
  {
    name: Name,
    addresses: Type.Array(Address, {
      maxItems: 16,
      default: [],
      description:
        'Addresses at which the other sites reach this site for reports. A node listens on those that are VIPs or its own, or on all addresses if there is none, as behind NAT. Required with several sites.',
    }),
    port: Type.Integer({ minimum: 1, maximum: 65535, default: 7953, description: 'Port for reports.' }),
    state: AdminState(['enabled', 'drain'], {
      default: 'enabled',
      description:
        'drain: the site gets no clients while another target is up. The other sites learn of it through reports. A drain that is set on another site holds only while they reach that site, and must be ended there.',
    }),
    maxConnections: Type.Optional(
      Type.Integer({
        minimum: 1,
        maximum: 100_000_000,
        description:
          'Number of client connections at which the site is overloaded. It then gets no clients while another target is up. Left out: no limit.',
      }),
    ),
  },
  { ...closed, description: 'A separate Haechi cluster, or a single `haechi run`.' },
)
export type GslbSite = Static<typeof GslbSite>

const administratorOnly = { forbidden: gslbMessages.forbidden(), skipped: gslbMessages.forbidden() }
const ReportKey = (description: string) => OptionalField(Secret('gslb-secret', description), { administratorOnly })

export const gslbSiteFields = {
  site: Type.Optional(NameOf('Name of this cluster in `sites`. Required with `sites`.')),
  secret: ReportKey(
    'Key that authenticates reports: at least 32 bytes, the same on all sites. Required with several sites. Whoever has it can decrypt recorded reports.',
  ),
  previousSecret: ReportKey('A second key that is accepted and tried while `secret` is rotated.'),
  sites: annotated(Type.Array(GslbSite, { maxItems: 32, default: [], description: 'All sites, including this one.' }), {
    describeEntry: gslbMessages.namedSite,
    administratorOnly: {
      ...administratorOnly,
      // Operators may drain a site, but not choose where reports go.
      select: (sites) => sites.flatMap(({ addresses, port }) => addresses.map((address) => [address, port])),
    },
  }),
}
