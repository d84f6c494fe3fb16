/**
 * Configuration schema for BGP: which routers get the routes to `active-active` VIPs, and how.
 * Left out where there is none: documents that were stored before stay the same.
 */
import Type, { type Static } from 'typebox'
import { configMessages } from '../../../messages/en/config.ts'
import type { Message } from '../../../messages/message.ts'
import { closed, Duration, Name, namePattern, OptionalField } from './base/parts.ts'
import { CustomSecret } from './base/secret.ts'

/** Stricter than the kernel: BIRD takes `*` and `?` for wildcards and `"` for the end of the name. */
const linkPattern = '^[A-Za-z0-9][A-Za-z0-9._-]*$'
/** As typed, or sealed by the API: no quotation mark, which BIRD cannot write. */
const passwordPattern = '^([ !#-~]{1,80}|sealed:[A-Za-z0-9_-]{40,170})$'

export const bgpPatternText: Readonly<Record<string, Message>> = {
  [linkPattern]: configMessages.interfaceName(),
  [passwordPattern]: configMessages.bgpPassword(),
}

export const bgpDurationLimits = { holdTime: { minimumMs: 3000, maximumMs: 3600_000 } } as const

const AutonomousSystem = (description: string) => Type.Integer({ minimum: 1, maximum: 4_294_967_294, description })

export const BgpNeighbor = Type.Object(
  {
    name: Name,
    address: Type.Optional(
      Type.String({
        maxLength: 45,
        format: 'ip-address',
        description:
          'Address of the router, in a subnet of the nodes. A link-local one needs `interface`, too. The router gets the routes of its address family; a link-local one also gets IPv4 routes (RFC 8950).',
      }),
    ),
    interface: Type.Optional(
      Type.String({
        pattern: linkPattern,
        maxLength: 15,
        description:
          'Without `address`: a BGP unnumbered session with the router on this interface, over IPv6 link-local addresses. The router must initiate the session. It discovers the node by router advertisements with a lifetime of 0.',
      }),
    ),
    remoteAs: AutonomousSystem('AS number of the router.'),
    password: Type.Optional(
      CustomSecret('bgp-password', passwordPattern, 177, 'TCP MD5 password (RFC 2385). BIRD 2 has no TCP-AO.'),
    ),
    nodes: Type.Optional(
      Type.Array(Type.String({ pattern: namePattern, minLength: 1, maxLength: 63 }), {
        maxItems: 64,
        description: 'Names of the nodes that peer with this router. Left out: all.',
      }),
    ),
  },
  { ...closed, description: 'A BGP peer to which the VIP routes are advertised.' },
)
export type BgpNeighbor = Static<typeof BgpNeighbor>

export const BgpNode = Type.Object(
  {
    name: Name,
    drain: OptionalField(
      Type.Boolean({
        description:
          'true: the node withdraws its routes (after advertising them for a second with the GRACEFUL_SHUTDOWN community 65535:0, RFC 8326) and lets existing connections finish. Left out: false.',
      }),
      { operational: (drain) => (drain ? 'drain' : undefined) },
    ),
    med: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 4_294_967_295,
        description:
          'Multi-exit discriminator (MED) of the node’s routes. Among routes from the same AS, routers prefer the lowest. Left out: none.',
      }),
    ),
    prepend: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 10,
        description:
          'AS path prepending: number of extra copies of the node’s AS number. Routers prefer the shortest path. Refused on a node with an iBGP router, which would discard the route; use `med` there. In a stored revision with both, it applies only to eBGP sessions. Left out: 0.',
      }),
    ),
    localAs: Type.Optional(AutonomousSystem('AS number of this node. Left out: the AS number in `bgp`.')),
    routerId: Type.Optional(
      Type.String({
        maxLength: 15,
        format: 'ip-address',
        description: 'Router identifier, written as an IPv4 address. Left out: derived from the address of the node.',
      }),
    ),
  },
  { ...closed, description: 'BGP settings of one node.' },
)
export type BgpNode = Static<typeof BgpNode>

export const Bgp = Type.Object(
  {
    localAs: AutonomousSystem('AS number of the nodes.'),
    neighbors: Type.Array(BgpNeighbor, { maxItems: 64, description: 'BGP peers (routers).' }),
    holdTime: Duration(
      '9s',
      'BGP hold time, in whole seconds: either side closes the session after this long without a message. `bfd` detects failures faster.',
    ),
    bfd: Type.Optional(
      Type.Object(
        {
          interval: Duration('100ms', 'Interval between BFD packets in each direction; 10ms to 10s.'),
          multiplier: Type.Integer({
            minimum: 2,
            maximum: 50,
            default: 3,
            description: 'Number of consecutive missed packets after which the session is down.',
          }),
        },
        {
          ...closed,
          description:
            'Bidirectional Forwarding Detection (RFC 5880) with every router. The routers must also enable it. Left out: none.',
        },
      ),
    ),
    nodes: Type.Optional(Type.Array(BgpNode, { maxItems: 64, description: 'Per-node BGP settings.' })),
  },
  {
    ...closed,
    description:
      'BGP sessions over which the nodes advertise routes to `active-active` VIPs. Requires BIRD 2 on the nodes. A node without it reports that and announces nothing. A node announces a VIP once it has contacted the cluster and its listeners are up. It withdraws the route for a fault, such as a failed listener or a missing default route, only while a better node announces it. Haechi runs its own instance, as the user `bird`, or as the node’s user if that is not root.',
  },
)
export type Bgp = Static<typeof Bgp>

export const documentBgpFields = { bgp: Type.Optional(Bgp) }
