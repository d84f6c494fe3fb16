/** Members with DNS names and discovery sources, and the members that they expand to (`member@address`). Pure. */
import type { Member, MemberView, Pool } from '../../../../node/api/contract/types.ts'
import { withOptional } from './operations.ts'

/** Whether a name has the form `_service._protocol.domain`, which is looked up as SRV. */
export const isServiceName = (address: string): boolean => /^_[^.]+\._[^.]+\../.test(address)

/** The live members behind a member name: that member, or those that its DNS name or source expands to. */
export const liveMembersOf = (name: string, live: readonly MemberView[]): MemberView[] =>
  live.filter((member) => member.name === name || member.name.startsWith(`${name}@`))

/** A configured member or a `discover` source. */
type Origin = Pick<Member, 'name' | 'state' | 'disableAt' | 'overrides'>

export type ListedMember = Pick<Member, 'name' | 'address' | 'port' | 'state'>

/** The discovered members of `origin`, then, without an address, those that have an override but are not listed now. */
export function discoveredOf(origin: Origin, live: readonly MemberView[]): ListedMember[] {
  const found = new Map(live.filter(({ name }) => name.startsWith(`${origin.name}@`)).map((one) => [one.name, one]))
  const states = new Map(origin.overrides?.map(({ name, state }) => [name, state]))
  return [...new Set([...found.keys(), ...states.keys()])].map((name) => {
    const { address = '', port = 0 } = found.get(name) ?? {}
    return { name, address, port, state: states.get(name) ?? origin.state }
  })
}

/** Sets the state of a configured member or a source, or of one discovered member by an override. */
export function withMemberState(pool: Pool, name: string, state: Member['state'], disableAt?: string): Pool {
  const deadline = disableAt === undefined ? {} : { disableAt }
  const change = <T extends Origin>(origin: T): T => {
    if (origin.name === name)
      return withOptional<Origin, 'disableAt'>({ ...origin, state }, 'disableAt', disableAt) as T
    if (!name.startsWith(`${origin.name}@`)) return origin
    const others = (origin.overrides ?? []).filter((override) => override.name !== name)
    const overrides = state === 'enabled' ? others : [...others, { name, state, ...deadline }]
    return withOptional<Origin, 'overrides'>(origin, 'overrides', overrides.length === 0 ? undefined : overrides) as T
  }
  return withOptional({ ...pool, members: pool.members.map(change) }, 'discover', pool.discover?.map(change))
}

/** The deadline of a configured member, a source or an override. */
export const deadlineOf = ({ members, discover = [] }: Pool, name: string): string | undefined =>
  [...members, ...discover]
    .flatMap((origin): Pick<Origin, 'name' | 'disableAt'>[] => [origin, ...(origin.overrides ?? [])])
    .find((one) => one.name === name)?.disableAt

/** Changes one field of a member in the editor, together with what depends on it. */
export function withMemberField(member: Member, field: keyof Member, value: Member[keyof Member]): Member {
  const next: Member = { ...member, [field]: value }
  if (field === 'address') {
    return withOptional(isServiceName(next.address) ? { ...next, port: 0 } : next, 'overrides', undefined)
  }
  if (field === 'state') return withOptional(next, 'disableAt', undefined)
  if (field !== 'name') return next
  const renamed = member.overrides?.map((override) => ({
    ...override,
    name: next.name + override.name.slice(override.name.lastIndexOf('@')),
  }))
  return withOptional(next, 'overrides', renamed)
}
