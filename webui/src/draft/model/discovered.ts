/** Members with DNS names, and the members that they expand to (`member@address`). Pure. */
import type { Member, MemberView, Pool } from '../../../../node/api/contract/types.ts'
import { withOptional } from './operations.ts'

/** Whether a name has the form `_service._protocol.domain`, which is looked up as SRV. */
export const isServiceName = (address: string): boolean => /^_[^.]+\._[^.]+\../.test(address)

/** The live members behind a member name: that member, or those that its DNS name expands to. */
export const liveMembersOf = (name: string, live: readonly MemberView[]): MemberView[] =>
  live.filter((member) => member.name === name || member.name.startsWith(`${name}@`))

/** The discovered members of a configured one, then those that have an override but are not in DNS now. */
export function discoveredOf({ overrides = [], ...member }: Member, live: readonly MemberView[]): Member[] {
  const found = new Map(live.filter(({ name }) => name.startsWith(`${member.name}@`)).map((one) => [one.name, one]))
  const states = new Map(overrides.map(({ name, state }) => [name, state]))
  return [...new Set([...found.keys(), ...states.keys()])].map((name) => {
    const { address = '', port = 0 } = found.get(name) ?? {}
    return { ...member, name, address, port, state: states.get(name) ?? member.state }
  })
}

/** Sets the state of a configured member, or of one discovered member by an override. */
export function withMemberState(pool: Pool, name: string, state: Member['state']): Pool {
  const members = pool.members.map((member) => {
    if (member.name === name) return { ...member, state }
    if (!name.startsWith(`${member.name}@`)) return member
    const others = (member.overrides ?? []).filter((override) => override.name !== name)
    const overrides = state === 'enabled' ? others : [...others, { name, state }]
    return withOptional(member, 'overrides', overrides.length === 0 ? undefined : overrides)
  })
  return { ...pool, members }
}

/** Changes one field of a member in the editor, together with what depends on it. */
export function withMemberField(member: Member, field: keyof Member, value: Member[keyof Member]): Member {
  const next: Member = { ...member, [field]: value }
  if (field === 'address') {
    return withOptional(isServiceName(next.address) ? { ...next, port: 0 } : next, 'overrides', undefined)
  }
  if (field !== 'name') return next
  const renamed = member.overrides?.map(({ name, state }) => ({
    name: next.name + name.slice(name.lastIndexOf('@')),
    state,
  }))
  return withOptional(next, 'overrides', renamed)
}
