/** The settings of the xDS server, and the mark of the pools that it serves. */
import Type, { type Static } from 'typebox'
import type { FeatureSchema } from '../../config/schema/base/feature.ts'
import { Address, closed, Name, NameOf, OptionalField, Port, Switch } from '../../config/schema/base/parts.ts'
import { allTraffic, forTraffic } from '../../config/schema/base/traffic.ts'
import { CustomSecret } from '../../config/schema/base/secret.ts'
import { xdsMessages } from './messages/en.ts'

export const defaultMaxClients = 1000
export const secretPurpose = 'xds-secret'
const secretPattern = '^([!-~]{24,128}|sealed:[A-Za-z0-9_-]{40,250})$'
const hostPattern = '^[a-z0-9_-]+(\\.[a-z0-9_-]+)*$'

const Credential = Type.Object(
  {
    name: Name,
    secret: CustomSecret(secretPurpose, secretPattern, 257, 'Random text from which the token is derived.'),
  },
  { ...closed, description: 'A credential for any number of clients. Changing or removing it ends their streams.' },
)

const NodeAddress = Type.Object(
  { node: NameOf('Name of the node.'), address: Address },
  { ...closed, description: 'The address on which one node serves xDS. A wildcard address includes the VIPs.' },
)

const Xds = Type.Object(
  {
    port: Type.Optional(Port('TCP port with TLS. Requires `certificate`.')),
    certificate: OptionalField(NameOf('Name of the server certificate for `port`.'), { refersTo: 'key-pair' }),
    plaintextPort: Type.Optional(
      Port(
        'TCP port without TLS, for trusted networks: tokens are sent in clear. It can be open together with `port`.',
      ),
    ),
    listen: Type.Optional(
      Type.Array(NodeAddress, { maxItems: 64, description: 'A node without an entry listens on its cluster address.' }),
    ),
    credentials: Type.Array(Credential, { maxItems: 256, description: 'Each client needs the token of one of these.' }),
    maxClients: OptionalField(
      Type.Integer({
        minimum: 1,
        maximum: 10_000,
        description: `Maximum streams per node. Left out: ${defaultMaxClients}.`,
      }),
      { implied: defaultMaxClients },
    ),
  },
  {
    ...closed,
    description:
      'A read-only xDS server on each node, for the pools that have `xds`. Only administrators can change it. Left out: off.',
  },
)
export type Xds = Static<typeof Xds>

const PoolXds = Type.Object(
  {
    enabled: Switch(true, 'false: the pool is not served.'),
    listener: Type.Optional(
      NameOf('The HTTP listener whose routes and splits the clients follow. Left out: all calls go to this pool.'),
    ),
    host: Type.Optional(
      Type.String({
        pattern: hostPattern,
        maxLength: 253,
        description: 'The host that selects the routes of `listener`. Left out: the name of the pool.',
      }),
    ),
  },
  { ...closed, description: 'Serves the pool to xDS clients, as the target `xds:///POOL`. Left out: not served.' },
)

export const xdsSchema = {
  document: {
    xds: OptionalField(Xds, {
      administratorOnly: { forbidden: xdsMessages.forbidden(), skipped: xdsMessages.scheduleForbidden() },
    }),
  },
  pool: { xds: forTraffic(allTraffic, Type.Optional(PoolXds), { carryOver: 'identity' }) },
  patternText: { [secretPattern]: xdsMessages.secret(), [hostPattern]: xdsMessages.host() },
} satisfies FeatureSchema
