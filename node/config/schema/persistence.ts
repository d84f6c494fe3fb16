/**
 * Configuration schema for persistence: by inserted cookie, application cookie, source address or header. Omitted when
 * unused, so that stored documents stay the same.
 */
import Type, { type Static } from 'typebox'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { annotated, closed, Duration, Name, OneOf, Switch } from './base/parts.ts'
import { forTraffic, proxiedTraffic } from './base/traffic.ts'

/** RFC 6265 §4.1.1 (token of RFC 9110 §5.6.2). */
const cookieNamePattern = "^[!#$%&'*+.^_`|~A-Za-z0-9-]+$"
/** RFC 9110 §5.1. */
const fieldNamePattern = "^[A-Za-z0-9!#$%&'*+.^_`|~-]+$"
/** RFC 6265 §4.1.1 (cookie-octet), without the tilde. */
export const cookiePrefixPattern = '^[!#-+\\--:<-\\[\\]-}]{1,128}$'
const cookiePathPattern = '^/[!-:<-~]*$'
const cookieDomainPattern = '^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$'

export const persistencePatternText: Readonly<Record<string, Message>> = {
  [cookieNamePattern]: configMessages.cookieName(),
  [fieldNamePattern]: configMessages.sessionHeaderName(),
  [cookiePrefixPattern]: configMessages.cookiePrefix(),
  [cookiePathPattern]: configMessages.cookiePath(),
  [cookieDomainPattern]: configMessages.domain(),
}

export const persistenceDurationLimits = {
  ttl: { minimumMs: 1000, maximumMs: 24 * 24 * 3600_000 },
  maxAge: { minimumMs: 0, maximumMs: 24 * 24 * 3600_000 },
} as const

/** Entries of all pools together: what the session table holds. */
export const maxSessionEntries = 1_000_000

export const InsertedCookie = Type.Object(
  {
    path: Type.String({ default: '/', pattern: cookiePathPattern, maxLength: 256, description: 'Path attribute.' }),
    domain: Type.Optional(
      Type.String({
        pattern: cookieDomainPattern,
        maxLength: 253,
        description: 'Domain attribute. Left out: the cookie applies only to the request host.',
      }),
    ),
    maxAge: Duration('0s', 'Max-Age attribute, whole seconds. 0s: until the browser is closed.'),
    secure: OneOf(['auto', 'always', 'never'], {
      default: 'auto',
      description: 'Secure attribute. auto: set when the listener uses TLS.',
    }),
    httpOnly: Type.Boolean({
      default: true,
      description: 'HttpOnly attribute: scripts of the page cannot read the cookie.',
    }),
    sameSite: OneOf(['lax', 'strict', 'none', 'unset'], {
      default: 'lax',
      description:
        'SameSite attribute. lax: a Secure cookie also gets a copy, `NAME.cross-site`, with `SameSite=None`, so that a POST from another site reaches the same member. unset: the attribute is omitted.',
    }),
    toMember: Type.Boolean({
      default: false,
      description: 'Whether to forward the cookie to the member. By default it is removed from requests.',
    }),
  },
  { ...closed, default: {}, description: 'With `type: cookie`: the attributes of the cookie that Haechi sets.' },
)

export const Persistence = Type.Object(
  {
    type: annotated(
      OneOf(['none', 'cookie', 'app-cookie', 'source', 'header', 'rdp-cookie', 'prefix-cookie'], {
        default: 'none',
        description:
          'How a client is recognized: by a cookie that Haechi inserts (cookie), the application’s cookie (app-cookie), an unauthenticated prefix on that cookie (prefix-cookie), its address (source), a header, or its RDP user name (rdp-cookie). The types are compared in docs/pools/persistence.md.',
      }),
      { overrides: ['cookieName', 'header', 'ttl', 'maxEntries', 'ipv6PrefixLength', 'group', 'cookie'] },
    ),
    cookieName: Type.Optional(
      Type.String({
        pattern: cookieNamePattern,
        minLength: 1,
        maxLength: 128,
        description:
          'cookie: name of the cookie; left out: `haechi-` and the first name of the pool. app-cookie, prefix-cookie: name of the application’s cookie, such as JSESSIONID. Two pools that insert cookies under one host need different names or paths.',
      }),
    ),
    header: Type.Optional(
      Type.String({
        pattern: fieldNamePattern,
        minLength: 1,
        maxLength: 128,
        description: 'header: name of the header field.',
      }),
    ),
    ttl: Duration(
      '30m',
      'app-cookie, source, header, rdp-cookie: how long a session table entry is kept after the client was last seen, and up to a quarter longer. A restarted node counts the remaining time from its start. rdp-cookie: it counts from the last connection attempt, so make it longer than a working session.',
    ),
    maxEntries: Type.Integer({
      minimum: 1,
      maximum: maxSessionEntries,
      default: 100_000,
      description:
        'app-cookie, source, header, rdp-cookie: maximum session table entries for this pool or its group. At the limit, the oldest entries that were never used again make room for new clients. All pools share one table; when it is full, the largest give up entries. While over 100,000 evicted entries await deletion, listings and restarted nodes lack the least recently refreshed entries.',
    }),
    ipv6PrefixLength: Type.Integer({
      minimum: 32,
      maximum: 128,
      default: 64,
      description:
        'source: IPv6 clients that share a prefix of this length count as one client. 64 covers one subnet, within which clients change their addresses.',
    }),
    group: Type.Optional(
      Type.String({
        ...Name,
        description:
          'app-cookie, source, header, rdp-cookie: pools with the same group name keep a client on the same server, which they identify by its address, and also by name if members of a pool share that address. They need the same type, ttl, maxEntries and ipv6PrefixLength. Left out: the pool has its own entries.',
      }),
    ),
    cookie: InsertedCookie,
  },
  {
    ...closed,
    description:
      'Session persistence (sticky sessions): keeps a client on one member. If that member is down or disabled, the client moves to another member, and stays there unless it is a `backup`. On an active-active VIP, some types override `balance`; see docs/pools/persistence.md. Left out: no persistence.',
  },
)
export type Persistence = Static<typeof Persistence>

export const memberPersistenceFields = {
  cookiePrefix: annotated(
    Type.Optional(
      Type.String({
        pattern: cookiePrefixPattern,
        maxLength: 128,
        description:
          'With `persistence.type: prefix-cookie`: identifies the member in the cookie. Members that share a prefix, such as the addresses of a DNS name, append their names to it. Left out: the first name of the member.',
      }),
    ),
    { carryOver: 'identity' },
  ),
} as const

export const poolPersistenceFields = {
  persistence: forTraffic(proxiedTraffic, Type.Optional(Persistence), { needsProxy: rulesMessages.natPersistence() }),
  rdpRoutingToken: forTraffic(
    ['tcp'],
    Switch(
      false,
      'tcp listeners: an RDP client with a connection broker’s routing token (msts) goes to the member whose address and port the token names. That member may be draining or a backup. Any other token is ignored. A client whose first packet is incomplete after `requestHeadTimeout` is balanced as usual.',
    ),
    { needsProxy: rulesMessages.natRdp(), carryOver: { with: 'persistence' } },
  ),
} as const
