/** Groups of VIPs: which move together, and where each should be. */
import Type, { type Static } from 'typebox'
import { closed, Duration, Name, NameOf } from './base/parts.ts'

/** The group fields of a VIP. */
export const vipGroupFields = {
  group: Type.Optional(
    NameOf(
      'VIPs of one group are always on the same node, and groups can be on different ones. Left out: the VIP is on the cluster leader.',
    ),
  ),
}

export const VipGroup = Type.Object(
  {
    name: Name,
    preferredNode: NameOf('Name of the node that should hold the group when it can.'),
    preempt: Type.Boolean({
      default: true,
      description:
        'Whether the group fails back to the preferred node when it recovers. Otherwise the group stays on the current node. A manual hand-over overrides the preference until the new holder fails, the group is handed over again, or the groups change.',
    }),
    preemptDelay: Duration('30s', 'How long the preferred node must be ready before the group fails back to it.'),
  },
  { ...closed, description: 'Placement of a VIP group.' },
)
export type VipGroup = Static<typeof VipGroup>

/** The group fields of the `failover` section. */
export const failoverGroupFields = {
  groups: Type.Optional(
    Type.Array(VipGroup, {
      maxItems: 256,
      description:
        'Preferred nodes of VIP groups. An unlisted group runs on the cluster leader, unless `spread` is set. Groups lose their leases if disks stall, or the majority fails, while a join or removal is uncommitted.',
    }),
  ),
  spread: Type.Optional(
    Type.Boolean({
      description:
        'Groups without a preferred node are spread evenly over the nodes. A node that recovers gets its own groups back.',
    }),
  ),
}
