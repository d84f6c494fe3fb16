/** Edits of VIP groups: which VIPs move together, and where each group should be. Pure. */
import type { AnyDocument, ExpandedDocument, Failover } from '../../../../node/api/contract/types.ts'
import { newFailover, withOptional } from './operations.ts'
import { impliedAt, withDefaults } from './metadata.ts'

type Change = (document: AnyDocument) => AnyDocument
export type VipGroup = NonNullable<Failover['groups']>[number]

export const newVipGroup = (name: string): VipGroup => withDefaults('/failover/groups/[]', { name, preferredNode: '' })

/** Names of the groups that VIPs are in, in their order. */
export const groupsOf = ({ vips }: Pick<ExpandedDocument, 'vips'>): string[] => [
  ...new Set(vips.flatMap(({ group }) => group ?? [])),
]

/** Removes `failover` settings that have no effect, and the section itself if it is then empty. */
function tidied({ failover, ...document }: AnyDocument): AnyDocument {
  if (failover === undefined) return document
  const names = groupsOf(document)
  const groups = failover.groups?.filter(({ name, preferredNode }) => names.includes(name) && preferredNode !== '')
  const spread = failover.spread === true && names.length > 0 ? true : undefined
  const timing = failover.timing === impliedAt('/failover/timing') ? undefined : failover.timing
  const outOfReach =
    failover.membersOutOfReach === impliedAt('/failover/membersOutOfReach') ? undefined : failover.membersOutOfReach
  const some = withOptional(
    withOptional(failover, 'groups', groups?.length === 0 ? undefined : groups),
    'spread',
    spread,
  )
  const more = withOptional(some, 'dynamicQuorum', failover.dynamicQuorum === false ? false : undefined)
  const tracked = withOptional(more, 'track', failover.track?.length === 0 ? undefined : failover.track)
  const drained = withOptional(tracked, 'drainTimeout', failover.drainTimeout || undefined)
  const next = withOptional(withOptional(drained, 'timing', timing), 'membersOutOfReach', outOfReach)
  const { preempt: _preempt, preemptDelay: _delay, preferredNode = '', ...others } = next
  return preferredNode === '' && Object.keys(others).length === 0
    ? document
    : { ...document, failover: preferredNode === '' ? { ...newFailover(), ...others } : next }
}

/** An empty `group` means no group. A group with only this VIP is renamed, since each keystroke changes the name. */
export const changeGroupOfVip =
  (vip: string, group: string): Change =>
  (d) => {
    const before = d.vips.find(({ name }) => name === vip)?.group
    const vips = d.vips.map((one) =>
      one.name === vip ? withOptional(one, 'group', group === '' ? undefined : group) : one,
    )
    const isRenamed = group !== '' && !groupsOf({ vips }).includes(before ?? '') && !groupsOf(d).includes(group)
    const { failover } = d
    if (!isRenamed || failover?.groups === undefined) return tidied({ ...d, vips })
    return tidied({
      ...d,
      vips,
      failover: {
        ...failover,
        groups: failover.groups.map((one) => (one.name === before ? { ...one, name: group } : one)),
      },
    })
  }

/** An empty `preferredNode` removes the group's settings. */
export const changeVipGroup =
  (name: string, fields: Partial<VipGroup>): Change =>
  (d) => {
    const failover = { ...newFailover(), ...d.failover }
    const groups = failover.groups ?? []
    const known = groups.some((group) => group.name === name)
    const next = (known ? groups : [...groups, newVipGroup(name)]).map((group) =>
      group.name === name ? { ...group, ...fields } : group,
    )
    return tidied({ ...d, failover: { ...failover, groups: next } })
  }

export const changeSpread =
  (spread: boolean): Change =>
  (d) =>
    tidied({ ...d, failover: { ...newFailover(), ...d.failover, spread } })

/** An empty `preferredNode` means no preference. */
export const changeFailover =
  (fields: Partial<Failover>): Change =>
  (d) =>
    tidied({ ...d, failover: { ...newFailover(), ...d.failover, ...fields } })

/** Sets whether one node of a pair may serve alone, and the gateway that it must reach (empty: the default one). */
export const changePair =
  (alone: boolean, gateway = ''): Change =>
  (d) => {
    const failover = withOptional({ ...newFailover(), ...d.failover }, 'pair', alone ? 'availability-first' : undefined)
    return tidied({ ...d, failover: withOptional(failover, 'gateway', alone && gateway !== '' ? gateway : undefined) })
  }
