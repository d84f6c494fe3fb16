/**
 * The part of the configuration document that says how a pool's members share its traffic.
 *
 * Fields added after the first release add no defaults to every document, so that stored ones stay byte-identical.
 */
import Type, { type Static } from 'typebox'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { annotated, closed, OneOf, OptionalField, Switch, TextLine } from './base/parts.ts'
import { allTraffic, forTraffic, listenerTraffic, proxiedTraffic } from './base/traffic.ts'

const fieldOrCookiePattern = "^[!#$%&'*+.^_`|~0-9A-Za-z-]{1,128}$"

export const balancePatternText: Readonly<Record<string, Message>> = {
  [fieldOrCookiePattern]: configMessages.headerOrCookieName(),
}

export const Balance = OneOf(
  [
    'round-robin',
    'least-connections',
    'random-two-choices',
    'least-response-time',
    'hash',
    'first-available',
    'adaptive',
    'single-active',
  ],
  {
    default: 'round-robin',
    description:
      'Load-balancing algorithm. All but first-available and single-active use the members’ weights. Each node counts only its own traffic. The algorithms are compared in docs/pools/balancing.md.',
  },
)

const Hash = Type.Object(
  {
    on: annotated(
      OneOf(['source', 'uri', 'path', 'header', 'cookie', 'value'], {
        default: 'source',
        description:
          'Hash key: the client address, the request target with (uri) or without (path) the query string, a header, a cookie, or the variables in `value`. A request without that header or cookie goes to any member. Listeners without HTTP can hash only the client address.',
      }),
      { overrides: ['name', 'value'] },
    ),
    name: Type.Optional(
      Type.String({
        pattern: fieldOrCookiePattern,
        minLength: 1,
        maxLength: 128,
        description: 'header, cookie: name of the header or cookie.',
      }),
    ),
    value: Type.Optional(
      TextLine(
        1024,
        'With `on: value`: text with variables, such as `$host${query.user}`. If it is empty, the request goes to any member.',
      ),
    ),
    balanceFactor: forTraffic(
      proxiedTraffic,
      annotated(
        Type.Integer({
          minimum: 0,
          maximum: 10000,
          default: 0,
          description:
            'Bounded load: maximum active requests of a member, as a percentage of its fair share (125: 25% more). Excess requests go to the next member. It must be above 100: 110 balances better, and 200 moves fewer keys. 0: no limit.',
        }),
        { unit: 'percent' },
      ),
      { needsProxy: rulesMessages.natConnectionCounts() },
    ),
    memberKey: OptionalField(
      OneOf(['address-port', 'address'], {
        description:
          'What identifies a member in the hash table. address: pools with the same member addresses and weights send a key to the same server, whatever their ports. Their listeners need the same `forward` mode, and each pool follows its own health checks. Members with one address are matched in the order of their ports. A change remaps most keys once. `forward: direct` always ignores the port. Left out: address-port.',
      }),
      { implied: 'address-port' },
    ),
  },
  {
    ...closed,
    description:
      'With `balance: hash`: settings for consistent hashing (Maglev: a change of members remaps few keys). The mapping depends on the members’ addresses and ports, not on their names or order. Adding, removing or reweighting a member moves its share of the keys, and a few percent of the others. Left out: the client address is hashed.',
  },
)

/** The fields of a pool beside `balance`. */
export const poolBalanceFields = {
  hash: forTraffic(listenerTraffic, Type.Optional(Hash), { carryOver: { with: 'balance' } }),
  dynamicWeights: forTraffic(
    proxiedTraffic,
    Switch(
      false,
      'Reduces the effective weight of members that fail or take over 1.5 times the median latency, down to one eighth. Measured every second over five seconds, from at least eight responses; it changes by at most an eighth per second. Refused with hash, first-available and single-active.',
    ),
    { needsProxy: rulesMessages.natDynamicWeights(), carryOver: { with: 'balance' } },
  ),
  minimumMembers: forTraffic(
    allTraffic,
    OptionalField(
      Type.Integer({
        minimum: 1,
        maximum: 4096,
        description:
          'Minimum number of available members. Below it, the next `priority` group also receives traffic. For retries, see `retryOnBackup`. Left out: 1.',
      }),
      { implied: 1 },
    ),
    { carryOver: 'never' },
  ),
}

/** The fields of a member that concern its share. */
export const memberBalanceFields = {
  maxConnections: forTraffic(
    proxiedTraffic,
    OptionalField(
      Type.Integer({
        minimum: 0,
        maximum: 1000000,
        description:
          'Maximum concurrent requests (http) or connections (tcp) per node, with those that stay on another node after a pause or a hand-over. Left out or 0: no limit.',
      }),
      { implied: 0 },
    ),
    { needsProxy: rulesMessages.natConnectionCounts() },
  ),
  priority: annotated(
    OptionalField(
      Type.Integer({
        minimum: 0,
        maximum: 255,
        description:
          'Priority group, lower first: see `minimumMembers` of the pool. It also orders the backups among themselves. Left out: 0.',
      }),
      { implied: 0 },
    ),
    { carryOver: 'never' },
  ),
  backup: annotated(
    Switch(
      false,
      'Backup server: receives traffic while no other member is available. Sticky clients leave it when another member returns; for a standby that keeps its sessions, use `priority` instead. It also gets the retries of HTTP requests that have failed on all active members, unless the pool has `retryOnBackup: false`.',
    ),
    { carryOver: 'never' },
  ),
}

export type Balance = Static<typeof Balance>
export type HashOn = Static<typeof Hash>['on']
