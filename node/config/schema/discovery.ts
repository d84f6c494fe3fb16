/** The part of the configuration document for members from Consul, Kubernetes and self-registration. */
import Type, { type Static } from 'typebox'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { apiMessages } from '../../../messages/en/api.ts'
import { memberBalanceFields } from './balance.ts'
import { Override } from './dns.ts'
import { drainDeadlineFields } from './drain-deadline.ts'
import {
  AdminState,
  closed,
  Duration,
  durationPattern,
  Name,
  NonEmptyText,
  OneOf,
  OptionalField,
  Weight,
} from './base/parts.ts'
import { forTraffic, proxiedTraffic } from './base/traffic.ts'
import { StoreName, Text } from './base/connection.ts'
import { ofFeatures } from './feature-fields.ts'

export const discoveryDurationLimits = { emptyGrace: { minimumMs: 0, maximumMs: 24 * 3600_000 } } as const

export const sourceLimits = {
  /** Entries of `discover` in one document. */
  sources: 10_000,
  /** Consul and registration sources. Each polls for itself, whereas Kubernetes sources share their watches. */
  pollingSources: 1024,
  /** Members of one source, and of a pool that has a source. */
  members: 10_000,
} as const

/** The values of omitted fields. */
export const sourceDefaults = { emptyGrace: '1m', maxTtl: '5m', maxMembers: 256 } as const

export const Discovery = Type.Object(
  {
    ...ofFeatures('connections'),
    emptyGrace: Duration(
      sourceDefaults.emptyGrace,
      'How long the last members of a source stay in service after an empty list that may be wrong: from Consul with missing rights or a lost catalog, or (for at most 3s) for a Kubernetes Service without EndpointSlices. Members that are reported as unhealthy or removed never stay. 0s: no grace period.',
    ),
  },
  {
    ...closed,
    description:
      'Connections for the `discover` sources of pools. Only administrators can change them. Left out: none.',
  },
)
export type Discovery = Static<typeof Discovery>

export const documentDiscoveryFields = {
  discovery: OptionalField(Discovery, {
    administratorOnly: { forbidden: apiMessages.discoveryForbidden(), skipped: apiMessages.scheduleDiscovery() },
  }),
}

export const DiscoverySource = Type.Object(
  {
    name: Name,
    type: OneOf(['consul', 'kubernetes', 'registration'], {
      description:
        'consul: the instances of a Consul service. kubernetes: the EndpointSlices of a Service. registration: servers register themselves through the API. Removing such a source deletes its registrations.',
    }),
    connection: StoreName('consul, kubernetes: name of the connection in `discovery`. Required.'),
    service: Type.Optional(Text('consul, kubernetes: name of the service. Required.')),
    ...ofFeatures('source'),
    maxTtl: OptionalField(
      Type.String({
        pattern: durationPattern,
        description: 'registration: longest TTL that a server may request. Left out: 5m.',
      }),
      { implied: sourceDefaults.maxTtl },
    ),
    maxMembers: OptionalField(
      Type.Integer({
        minimum: 1,
        maximum: sourceLimits.members,
        description:
          'registration: maximum number of registered servers. Simultaneous requests to different nodes can slightly exceed it. Left out: 256.',
      }),
      { implied: sourceDefaults.maxMembers },
    ),
    networks: Type.Optional(
      Type.Array(NonEmptyText(49, 'A network such as `10.0.0.0/8`.'), {
        maxItems: 64,
        description:
          'registration: networks in which registered addresses must lie. The cluster’s own, link-local, multicast and cloud metadata addresses are always refused. Loopback addresses other than 127.0.0.1 can be listed, for trials. Left out: a pool token can register only the address that its request comes from.',
      }),
    ),
    weight: Weight(
      'Weight of each member, multiplied by the weight that the source reports; 0: no traffic. The results are scaled down to at most 256.',
    ),
    state: AdminState(['enabled', 'drain', 'disabled'], {
      default: 'enabled',
      description: 'Administrative state of all members of this source.',
    }),
    ...drainDeadlineFields,
    ...memberBalanceFields,
    overrides: Type.Optional(
      Type.Array(Override, { maxItems: 256, description: 'Members that are drained or disabled. Left out: none.' }),
    ),
  },
  {
    ...closed,
    description:
      'A source of members. They are named `NAME@ADDRESS:PORT`; beyond 63 characters, a hash replaces a long address.',
  },
)
export type DiscoverySource = Static<typeof DiscoverySource>

export const poolDiscoveryFields = {
  discover: forTraffic(
    [...proxiedTraffic, 'direct', 'xds'],
    Type.Optional(
      Type.Array(DiscoverySource, {
        maxItems: 16,
        description:
          'Sources of further members, which change without a new revision. Not for `forward: nat`. Left out: none.',
      }),
    ),
    { needsProxy: rulesMessages.natDiscover(), carryOver: 'identity' },
  ),
}
