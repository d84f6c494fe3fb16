/** The part of the configuration document for members by DNS name. */
import Type, { type Static } from 'typebox'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { maxDiscoveredNameLength } from '../values/discovered-name.ts'
import { annotated, AdminState, closed, Duration, durationPattern, OneOf } from './base/parts.ts'
import { drainDeadlineFields } from './drain-deadline.ts'

const domainPattern = '^[A-Za-z0-9_]([A-Za-z0-9._-]{0,251}[A-Za-z0-9])?$'
const discoveredNamePattern = '^[a-z0-9-]+@[\\]\\[0-9a-f.:]+$'

export const dnsPatternText: Readonly<Record<string, Message>> = {
  [domainPattern]: configMessages.domain(),
  [discoveredNamePattern]: configMessages.discoveredName(),
}

export const dnsDurationLimits = {
  minTtl: { minimumMs: 1000, maximumMs: 24 * 3600_000 },
  maxTtl: { minimumMs: 1000, maximumMs: 24 * 3600_000 },
  holdObsolete: { minimumMs: 0, maximumMs: 24 * 3600_000 },
  queryTimeout: { minimumMs: 50, maximumMs: 30_000 },
} as const

export const discoveryLimits = {
  /** Different DNS names in one document. */
  names: 20_000,
  /** Members that one name expands to. */
  membersPerName: 256,
} as const

export const defaultDns: Dns = {
  resolvers: [],
  search: [],
  family: 'prefer-ipv4',
  minTtl: '5s',
  maxTtl: '5m',
  queryTimeout: '2s',
}

const Resolver = Type.Object(
  {
    address: Type.String({ maxLength: 45, format: 'ip-address', description: 'IP address of the DNS server.' }),
    port: Type.Integer({ minimum: 1, maximum: 65535, default: 53, description: 'UDP and TCP port of the DNS server.' }),
  },
  { ...closed, description: 'A recursive DNS server.' },
)

const Dns = Type.Object(
  {
    resolvers: Type.Array(Resolver, {
      maxItems: 8,
      default: [],
      description:
        'DNS servers. For members, the one that responded last is asked first, then the others in order. Empty: the servers and search domains of /etc/resolv.conf.',
    }),
    search: Type.Array(Type.String({ pattern: domainPattern, maxLength: 253 }), {
      maxItems: 8,
      default: [],
      description: 'Search domains for names that do not end in a dot. They replace those of /etc/resolv.conf.',
    }),
    family: OneOf(['prefer-ipv4', 'prefer-ipv6', 'ipv4', 'ipv6', 'both'], {
      default: 'prefer-ipv4',
      description:
        'Which addresses become members. prefer-ipv4: A records, or AAAA records if there are none or the server listens only on IPv6.',
    }),
    minTtl: Duration(
      '5s',
      'Shortest interval at which a name is refreshed. Also the retry interval after a failed lookup, and at first while all its addresses fail.',
    ),
    maxTtl: Duration('5m', 'Longest time between two lookups of a name, whatever its TTL.'),
    queryTimeout: Duration('2s', 'Longest wait for one response. Each server is tried twice.'),
    holdObsolete: Type.Optional(
      Type.String({
        pattern: durationPattern,
        description:
          'How long an address or SRV record stays a member while responses do not list it. The time counts only while lookups succeed, and starts again with a new leader. Held members count towards the 256 of a name. Left out: omitted records go at once, unless the name returns a changing subset of them and a pool with persistence or hashing uses it.',
      }),
    ),
  },
  { ...closed, description: 'How the DNS names of members are resolved. Left out: the defaults.' },
)
export type Dns = Static<typeof Dns>

export const documentDnsFields = { dns: Type.Optional(Dns) }

export const MemberAddress = Type.String({
  minLength: 1,
  maxLength: 253,
  format: 'ip-address-or-name',
  description:
    'IPv4 or IPv6 address, or a DNS name, which expands to one member for each address (docs/pools/dns.md). A name such as `_http._tcp.example.com` is looked up as SRV and takes no `port`. `unix:/run/app.sock` is a Unix socket on each node, which only administrators can set (docs/pools/unix-sockets.md).',
})

export const Override = Type.Object(
  {
    name: Type.String({
      pattern: discoveredNamePattern,
      maxLength: maxDiscoveredNameLength,
      description:
        'Name of the discovered member, as `haechi status` shows it. A hash replaces a long address in a name that would exceed 63 characters.',
    }),
    state: AdminState(['drain', 'disabled'], { description: 'Administrative state of the discovered member.' }),
    ...drainDeadlineFields,
  },
  { ...closed, description: 'The state of one discovered member.' },
)

export const memberDnsFields = {
  overrides: annotated(
    Type.Optional(
      Type.Array(Override, {
        maxItems: discoveryLimits.membersPerName,
        description: 'With a DNS name: discovered members that are drained or disabled. Left out: none.',
      }),
    ),
    { carryOver: 'identity' },
  ),
}
