/** What the new servers of a site inherit from the old ones. Whatever they do not inherit is named. Pure. */
import type { Member, Pool } from '../../../config/schema/document.ts'
import { validateInput } from '../../../config/typed.ts'
import { same } from '../../../config/values/same.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import { withOwnChecks } from './health-checks.ts'

type Field = keyof Pool

const checkFields: readonly Field[] = ['healthCheck', 'additionalChecks', 'minimumChecks']
/** They describe what listens on a port, so they do not fit servers on other ports. */
const protocolFields: readonly Field[] = ['tls', 'protocol', 'sendProxyProtocol']

/** The fields of a group depend on each other, so a pool that sets one of them inherits none. */
const groups: readonly (readonly Field[])[] = [
  ['persistence'],
  ['balance', 'hash'],
  protocolFields,
  checkFields,
  ['passiveHealth'],
  ['serveWhenSlow'],
  ['panicThreshold'],
  ['slowStart'],
  ['drainTimeout'],
  ['maxConnections', 'queue', 'concurrencyLimit'],
  ['circuitBreaker'],
  ['connectTimeout'],
  ['serverIdleTimeout'],
  ['retries', 'retryDelay'],
]

const identityFields: readonly string[] = ['name', 'description', 'members', 'discover', 'xds', 'managedBy']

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
  let next = pool
  const fits = (group: readonly Field[]): boolean => {
    if (group === protocolFields) return pool.members.every(({ port }) => ports.has(port))
    if (group !== checkFields) return true
    // A check with an address of its own would still probe the old server.
    const checks = [old.healthCheck, ...(old.additionalChecks ?? [])]
    return checks.every(({ address }) => address === undefined) && (next.tls === undefined) === (old.tls === undefined)
  }
  const fields: Field[] = []
  for (const group of groups) {
    if (group.some((field) => isSet(pool, field)) || !fits(group)) continue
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
      !identityFields.includes(field) && isSet(old, field) && !same(comparable(old, field), comparable(pool, field)),
  )
  if (fields.length > 0) draft.out.warnings.push(siteMessages.lostSettings({ name: pool.name, old: old.name, fields }))
}

const memberFields = ['weight', 'maxConnections', 'checkPort'] as const
/** They give a server a role among the others. */
const roleFields = ['backup', 'priority', 'trackMember'] as const

/** The settings that all of `members` have in common. */
export function commonSettings(members: readonly Member[]): Partial<Member> {
  const [first] = members
  const fields = memberFields.filter((field) => first?.[field] && members.every((one) => one[field] === first[field]))
  return Object.fromEntries(fields.map((field) => [field, first![field]]))
}

/** Warns of the settings of `members` that `commonSettings` leaves out. */
export function nameLostMemberSettings({ out }: SiteDraft, name: string, members: readonly Member[]): void {
  const common = commonSettings(members)
  const fields = [...memberFields, ...roleFields].filter(
    (field) => !(field in common) && members.some((one) => one[field]),
  )
  if (fields.length > 0) out.warnings.push(siteMessages.lostMemberSettings({ name, fields }))
}
