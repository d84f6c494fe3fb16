/** A pool's `sourceAddresses` (SNAT pool). */
import Type from 'typebox'
import { rulesMessages } from '../../../messages/en/rules.ts'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { Address, OneOf, OptionalField } from '../../config/schema/base/parts.ts'
import { forTraffic, proxiedTraffic } from '../../config/schema/base/traffic.ts'

const SourceAddresses = Type.Array(Address, {
  maxItems: 64,
  description:
    'SNAT pool: connections to members come from these addresses, each with its own source ports. A node uses the VIPs among them that it holds, and the other addresses that are on its interfaces. Health checks do not use them. See docs/pools/source-addresses.md. Left out or empty: the kernel chooses an address of the node.',
})

const Selection = OneOf(['auto', 'client', 'round-robin'], {
  description:
    'How one of `sourceAddresses` is selected. client: by a hash of the client address, so a client keeps one source address in all pools with the same list. round-robin: each in turn. auto: client if the pool has persistence or hashes the client address, else round-robin. With client, a request reuses only pooled connections from its source address, a client gets another address while its own is missing or has no free port, and adding or removing an address moves only its clients. Left out: auto.',
})

export const snatSchema = {
  pool: {
    sourceAddresses: forTraffic(proxiedTraffic, Type.Optional(SourceAddresses), {
      needsProxy: rulesMessages.natSourceAddresses(),
      carryOver: 'never',
    }),
    sourceAddressSelection: forTraffic(proxiedTraffic, OptionalField(Selection, { implied: 'auto' }), {
      carryOver: 'never',
    }),
  },
} satisfies FeatureSchema
