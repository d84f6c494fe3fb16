/** Connections to Consul, and the settings of a Consul source. */
import Type, { type Static } from 'typebox'
import { connectionFields, Text } from '../../config/schema/base/connection.ts'
import { closed, OneOf, OptionalField, Switch } from '../../config/schema/base/parts.ts'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'

export const defaultHealth = 'warning'
export const defaultIdentity = 'haechi'

export const ConsulConnection = Type.Object(
  {
    ...connectionFields('URL of the HTTP API of a Consul agent, usually on port 8500.', 'ACL token.'),
    datacenter: Type.Optional(Text('Datacenter to query. Left out: that of the agent.')),
    identity: OptionalField(
      Text(
        'For sources with `connect`: the service name that Haechi has in the mesh, and that intentions refer to. It needs no registration in the catalog. For a second identity, add a second connection. After a change, the previous certificate is used until Consul issues the new one. Left out: haechi.',
      ),
      { implied: defaultIdentity },
    ),
  },
  { ...closed, description: 'A connection to Consul.' },
)
export type ConsulConnection = Static<typeof ConsulConnection>

export const consulSchema = {
  connections: {
    consul: Type.Array(ConsulConnection, { maxItems: 16, default: [], description: 'Connections to Consul.' }),
  },
  source: {
    tags: Type.Optional(
      Type.Array(Text('A tag.'), { maxItems: 16, description: 'consul: tags that an instance must all have.' }),
    ),
    health: OptionalField(
      OneOf(['passing', 'warning', 'any'], {
        description:
          'consul: the worst Consul health status with which an instance gets traffic. any: critical instances too. Left out: warning.',
      }),
      { implied: defaultHealth },
    ),
    catalogWeights: Switch(
      true,
      'consul: multiplies `weight` by the weight of the instance in the catalog. That is its `Passing` weight, or its `Warning` weight while a check is not passing.',
    ),
    connect: Switch(
      false,
      "consul: joins the service mesh. The members are the service's sidecars, reached with mutual TLS and verified by SPIFFE id. The pool’s `tls` cannot turn that off, and applies to its other members. Those on the sidecar ports 21000 to 21255 are never reached in plain text. A `tcp` check without data does not verify a sidecar. There are no members until the first certificate arrives. Cannot be combined with `portName`, `sendProxyProtocol`, UDP, TLS passthrough or kernel forwarding.",
    ),
  },
} satisfies FeatureSchema
