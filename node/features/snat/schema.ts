/** A pool's `sourceAddresses` (SNAT pool). */
import Type from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { Address, OneOf, OptionalField } from '../../config/schema/base/parts.ts'

const SourceAddresses = Type.Array(Address, {
  maxItems: 64,
  description:
    'SNAT pool: connections to members come from these addresses, each with its own source ports. A node uses the VIPs among them that it holds, and the other addresses that are on its interfaces. Health checks do not use them. A node that hands over the last of them opens connections from its own address until it has drained. Meanwhile the new holder can pick a source port that is still in use, which delays that connection by up to a second. A node notices a missing address within a second, and never counts it against a member. Each member needs an address of its IP version. A list of only VIPs needs one in the group of each listener that uses the pool. Not for active-active VIPs as sources, Unix sockets, `transparent` or kernel forwarding. Open connections keep their address after a change. All pools together can have 1,024 different addresses. Left out or empty: the kernel chooses an address of the node.',
})

const Selection = OneOf(['auto', 'client', 'round-robin'], {
  description:
    'How one of `sourceAddresses` is selected. client: by a hash of the client address, so a client keeps one source address in all pools with the same list. round-robin: each in turn. auto: client if the pool has persistence or hashes the client address, else round-robin. With client, a request reuses only pooled connections from its source address, a client gets another address while its own is missing or has no free port, and adding or removing an address moves only its clients. Left out: auto.',
})

export const snatSchema = {
  pool: {
    sourceAddresses: OptionalField(SourceAddresses, { level: 6 }),
    sourceAddressSelection: OptionalField(Selection, { implied: 'auto', level: 7 }),
  },
} satisfies FeatureSchema
