/** What the new servers of a site inherit from the old ones, by the `carryOver` annotation. Whatever they lose is named. Pure. */
import { annotationsOf, type Annotations } from '../../../config/schema/base/parts.ts'
import { Member, Pool } from '../../../config/schema/document.ts'
import { validateInput } from '../../../config/typed.ts'
import { same } from '../../../config/values/same.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { withOwnChecks } from './health-checks.ts'

type Field = keyof Pool

const carryOverOf = <Name extends string>(
  fields: Readonly<Record<Name, object>>,
): Map<Name, Annotations['carryOver']> =>
  new Map(Object.entries<object>(fields).map(([name, schema]) => [name as Name, annotationsOf(schema).carryOver]))

const ofPool = carryOverOf<Field>(Pool.properties)
const ofMember = carryOverOf<keyof Member>(Member.properties)

/** By their leading field. The fields of a group depend on each other, so a pool that sets one of them inherits none. */
const groups = Map.groupBy(
  [...ofPool.keys()].filter((field) => typeof ofPool.get(field) !== 'string'),
  (field) => (ofPool.get(field) as { readonly with: string } | undefined)?.with ?? field,
)

let defaults: Pool | undefined

function isSet(pool: Pool, field: Field): boolean {
  if (defaults === undefined) {
    const read = validateInput({ pools: [{ name: 'defaults' }] })
    if (!read.ok) throw new Error('a pool needs more than a name')
    defaults = read.document.pools[0]!
  }
  return pool[field] !== undefined && !same(pool[field], defaults[field])
}

/** `pool` with the settings of `old` that it leaves at their defaults. */
export function withInherited(draft: SiteDraft, pool: Pool, old: Pool): Pool {
  const ports = new Set([...old.members.map(({ port }) => port), ...(old.tls === undefined ? [] : [443])])
  const inherits = (leader: string): boolean => !groups.get(leader)!.some((field) => isSet(pool, field)) && fits(leader)
  const fits = (leader: string): boolean => {
    // The settings that go with `tls` describe what listens on a port, so they do not fit servers on other ports.
    if (leader === 'tls') return pool.members.every(({ port }) => ports.has(port))
    if (leader !== 'healthCheck') return true
    // A check with an address of its own would still probe the old server.
    const checks = [old.healthCheck, ...(old.additionalChecks ?? [])]
    const hasSameTls = inherits('tls') || (pool.tls === undefined) === (old.tls === undefined)
    return hasSameTls && checks.every(({ address }) => address === undefined)
  }
  let next = pool
  const fields: Field[] = []
  for (const [leader, group] of groups) {
    if (!inherits(leader)) continue
    for (const field of group.filter((one) => isSet(old, one))) {
      next = { ...next, [field]: old[field] }
      fields.push(field)
    }
  }
  if (fields.length > 0) draft.out.steps.push(siteMessages.inheritsSettings({ name: pool.name, old: old.name, fields }))
  return fields.includes('healthCheck') ? withOwnChecks(draft, next) : next
}

/** Warns of the settings of `old` that requests lose by going to `pool`. */
export function nameLostSettings(draft: SiteDraft, pool: Pool, old: Pool): void {
  const comparable = (one: Pool, field: Field): unknown =>
    field === 'healthCheck' ? { ...one.healthCheck, host: '' } : one[field]
  const fields = (Object.keys(old) as Field[]).filter(
    (field) =>
      ofPool.get(field) !== 'identity' && isSet(old, field) && !same(comparable(old, field), comparable(pool, field)),
  )
  if (fields.length > 0) draft.out.warnings.push(siteMessages.lostSettings({ name: pool.name, old: old.name, fields }))
}

const memberFields = [...ofMember.keys()].filter((field) => ofMember.get(field) === undefined)
const lostMemberFields = [...ofMember.keys()].filter((field) => ofMember.get(field) === 'never')

/** The settings that all of `members` have in common. */
export function commonSettings(members: readonly Member[]): Partial<Member> {
  const [first] = members
  const fields = memberFields.filter((field) => first?.[field] && members.every((one) => one[field] === first[field]))
  return Object.fromEntries(fields.map((field) => [field, first![field]]))
}

/** Warns of the settings of `members` that `commonSettings` leaves out. */
export function nameLostMemberSettings({ out }: SiteDraft, name: string, members: readonly Member[]): void {
  const common = commonSettings(members)
  const fields = [...memberFields, ...lostMemberFields].filter(
    (field) => !(field in common) && members.some((one) => one[field]),
  )
  if (fields.length > 0) out.warnings.push(siteMessages.lostMemberSettings({ name, fields }))
}
