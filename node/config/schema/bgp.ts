/**
 * The part of the configuration document about BGP: which routers are told the way to VIPs of mode `active-active`, and how.
 * Left out where there is none: documents that were stored before stay the same.
 */
import Type, { type Static } from 'typebox'
import { closed, Duration, Name, namePattern } from './parts.ts'

/** Stricter than the kernel: BIRD takes `*` and `?` for wildcards and `"` for the end of the name. */
const linkPattern = '^[A-Za-z0-9][A-Za-z0-9._-]*$'
/** As typed, or sealed by the API: no quotation mark, which BIRD cannot write. */
const passwordPattern = '^([ !#-~]{1,80}|sealed:[A-Za-z0-9_-]{40,170})$'

export const bgpPatternText: Readonly<Record<string, string>> = {
  [linkPattern]: 'the name of a network interface, such as "eth0"',
  [passwordPattern]: 'a password of 1 to 80 printable ASCII characters without quotation marks (")',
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
        description: 'Address of the router, in a subnet of the nodes. A link-local one needs `interface`, too.',
      }),
    ),
    interface: Type.Optional(
      Type.String({
        pattern: linkPattern,
        maxLength: 15,
        description:
          'Without `address`: an unnumbered session with whatever router is at the other end of this interface, by IPv6 link-local addresses. The router has to open it.',
      }),
    ),
    remoteAs: AutonomousSystem('AS number of the router.'),
    password: Type.Optional(
      Type.String({
        pattern: passwordPattern,
        maxLength: 177,
        description:
          'TCP MD5 password (RFC 2385). Write-only: the API stores and shows it sealed, and takes the sealed text back.',
      }),
    ),
    nodes: Type.Optional(
      Type.Array(Type.String({ pattern: namePattern, minLength: 1, maxLength: 63 }), {
        maxItems: 64,
        description: 'Names of the nodes that have this router. Left out: all.',
      }),
    ),
  },
  { ...closed, description: 'A router that is told the way to the VIPs.' },
)
export type BgpNeighbor = Static<typeof BgpNeighbor>

export const BgpNode = Type.Object(
  {
    name: Name,
    drain: Type.Optional(
      Type.Boolean({
        description:
          'true: the node takes its routes back (first with the community GRACEFUL_SHUTDOWN, RFC 8326) and finishes what it has. Left out: false.',
      }),
    ),
    med: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 4_294_967_295,
        description: 'Multi-exit discriminator of its routes: routers of one AS prefer the lowest. Left out: none.',
      }),
    ),
    prepend: Type.Optional(
      Type.Integer({
        minimum: 0,
        maximum: 10,
        description:
          'So many times its AS number stands in the path once more: routers prefer the shortest. Left out: 0.',
      }),
    ),
    localAs: Type.Optional(AutonomousSystem('AS number of this node. Left out: that of `bgp`.')),
    routerId: Type.Optional(
      Type.String({
        maxLength: 15,
        format: 'ip-address',
        description: 'Router identifier, written as an IPv4 address. Left out: made from the address of the node.',
      }),
    ),
  },
  { ...closed, description: 'What is different on one node.' },
)
export type BgpNode = Static<typeof BgpNode>

export const Bgp = Type.Object(
  {
    localAs: AutonomousSystem('AS number of the nodes.'),
    neighbors: Type.Array(BgpNeighbor, { maxItems: 64, description: 'The routers.' }),
    holdTime: Duration(
      '9s',
      'A router that says nothing for so long is given up, and gives the node up. Whole seconds. `bfd` is faster.',
    ),
    bfd: Type.Optional(
      Type.Object(
        {
          interval: Duration('100ms', 'Time between two packets, each way; 10ms to 10s.'),
          multiplier: Type.Integer({
            minimum: 2,
            maximum: 50,
            default: 3,
            description: 'So many packets in a row are missed before the session counts as broken.',
          }),
        },
        {
          ...closed,
          description:
            'Bidirectional Forwarding Detection (RFC 5880) with every router, which has to have it, too. Left out: none.',
        },
      ),
    ),
    nodes: Type.Optional(Type.Array(BgpNode, { maxItems: 64, description: 'What is different on single nodes.' })),
  },
  {
    ...closed,
    description:
      'BGP sessions by which the nodes tell routers the way to VIPs of mode `active-active`. Needs BIRD 2 on the nodes.',
  },
)
export type Bgp = Static<typeof Bgp>

export const documentBgpFields = { bgp: Type.Optional(Bgp) }
