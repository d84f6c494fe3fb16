/** The LDAP operations of a sign-in. Filters are objects, so a name is never parsed. Referrals are not followed. */
import { AndFilter, type Client, type Entry, EqualityFilter, type Filter, FilterParser, OrFilter } from 'ldapts'
import { MessageError } from '../../../../messages/message.ts'
import { normalizeDn } from '../dn.ts'
import { directoryMessages } from '../messages/en.ts'
import type { LdapSettings } from '../schema.ts'
import { searchDns } from './ldap-paging.ts'

const maxGroups = 2000
const membersPerSearch = 50
const statusAttributes = ['userAccountControl', 'accountExpires', 'nsAccountLock', 'pwdAccountLockedTime']
const idAttributes = ['objectGUID', 'entryUUID', 'nsUniqueId']
/** Active Directory counts time in units of 100 ns from this instant. */
const windowsEpochMs = Date.UTC(1601, 0, 1)

/** The directory works, and does not accept the user. */
export class Rejection extends MessageError {}

export interface Account {
  readonly dn: string
  readonly name: string
  readonly id: string
  readonly uids: readonly string[]
}

const equals = (attribute: string, value: string): Filter => new EqualityFilter({ attribute, value })

/** Throws `Rejection` unless exactly one enabled account has this name. */
export async function findAccount(client: Client, settings: LdapSettings, name: string): Promise<Account> {
  const isActiveDirectory = settings.type === 'active-directory'
  const { nameAttribute = isActiveDirectory ? 'sAMAccountName' : 'uid', baseDn, userFilter } = settings
  const names = isActiveDirectory ? [nameAttribute, 'userPrincipalName'] : [nameAttribute]
  const filters: Filter[] = [new OrFilter({ filters: names.map((attribute) => equals(attribute, name)) })]
  if (isActiveDirectory) filters.push(equals('objectClass', 'user'))
  if (userFilter !== undefined) filters.push(FilterParser.parseString(userFilter))
  const { searchEntries } = await client.search(baseDn, {
    filter: new AndFilter({ filters }),
    attributes: [nameAttribute, 'uid', ...idAttributes, ...statusAttributes],
    explicitBufferAttributes: ['objectGUID'],
    sizeLimit: 2,
  })
  const [entry, second] = searchEntries
  if (entry === undefined || entry.dn === '') throw new Rejection(directoryMessages.noSuchUser({ baseDn }))
  if (second !== undefined) throw new Rejection(directoryMessages.ambiguousUser())
  if (isDisabled(entry)) throw new Rejection(directoryMessages.disabled())
  // Every alias leads to one user, and so to the same second factor.
  const [canonical] = valuesOf(entry, nameAttribute).toSorted()
  if (canonical === undefined) throw new Rejection(directoryMessages.unreadableName({ attribute: nameAttribute }))
  const [id = entry.dn] = idAttributes.flatMap((attribute) => valuesOf(entry, attribute))
  return { dn: entry.dn, name: canonical, id, uids: isActiveDirectory ? [] : valuesOf(entry, 'uid') }
}

/** The normalized DNs of direct and nested groups. Each group is visited once, which ends cycles. */
export async function findGroups(client: Client, settings: LdapSettings, account: Account): Promise<string[]> {
  const attributes = settings.type === 'active-directory' ? ['member'] : ['member', 'uniqueMember']
  const containing = (dn: string): Filter[] => attributes.map((attribute) => equals(attribute, dn))
  const pending = [...containing(account.dn), ...account.uids.map((uid) => equals('memberUid', uid))]
  const groups = new Set<string>()
  while (pending.length > 0) {
    const filter = new OrFilter({ filters: pending.splice(0, membersPerSearch) })
    for await (const dn of searchDns(client, settings.groupBaseDn ?? settings.baseDn, filter)) {
      const normalized = normalizeDn(dn)
      if (normalized === undefined || groups.has(normalized)) continue
      if (groups.add(normalized).size > maxGroups)
        throw new Rejection(directoryMessages.tooManyGroups({ max: maxGroups }))
      pending.push(...containing(dn))
    }
  }
  return [...groups]
}

/** A lockout after wrong passwords does not count: anybody could cause one, and so end the user's sessions. */
function isDisabled(entry: Entry): boolean {
  const [control, expires, locked, lockedTime] = statusAttributes.map((attribute) => valuesOf(entry, attribute)[0])
  const hasExpired = Number(expires) > 0 && windowsEpochMs + Number(expires) / 10_000 < Date.now()
  return (Number(control) & 2) !== 0 || hasExpired || locked?.toLowerCase() === 'true' || lockedTime === '000001010000Z'
}

function valuesOf(entry: Entry, attribute: string): string[] {
  return Object.entries(entry)
    .filter(([name]) => name.toLowerCase() === attribute.toLowerCase())
    .flatMap<string | Buffer>(([, values]) => values)
    .map((value) => (typeof value === 'string' ? value : value.toString('hex')))
}
