/** The certificates and pools that administrator-only settings refer to. They are administrator-only too. */
import { poolsOfRoutes } from '../../config/rules/pool-maps.ts'
import { certificateNamesOf, issuedKeyPairsOf, poolReferencesOf } from '../../config/schema/certificate-names.ts'
import type { ExpandedDocument, Pool } from '../../config/schema/document.ts'
import { same } from '../../config/values/same.ts'
import { isUnixAddress } from '../../config/values/unix-address.ts'
import { monitoredPools } from './monitor-paths.ts'
import type { Reference } from './route-scope.ts'

/** The pools that administrator-only settings send requests to, each with the field that names it. */
const calledPools = (document: ExpandedDocument): Reference[] =>
  poolReferencesOf(document)
    .filter(
      ({ annotations, parent }) => annotations.administratorOnly !== undefined && !('managedBy' in (parent as object)),
    )
    .map(({ text, field }) => ({ name: text, field }))

/** By name in the certificate store, the administrator-only field that depends on it. */
export function administratorCertificates(document: ExpandedDocument): Map<string, string> {
  const fields = new Map<string, string>()
  for (const { field, name, administratorOnly } of certificateNamesOf(document))
    if (administratorOnly !== undefined) fields.set(name, field)
  for (const { name: pool, field } of calledPools(document)) {
    const tls = document.pools.find(({ name }) => name === pool)?.tls
    for (const name of [tls?.authority, tls?.certificate])
      if (name !== undefined && name !== '') fields.set(name, field)
  }
  return fields
}

/** By name, the called and monitored pools, and those with a Unix socket or an administrator-only key pair. */
export function administratorPools(document: ExpandedDocument, pools = document.pools): Map<string, Reference> {
  const certificates = administratorCertificates(document)
  const references = new Map<string, Reference>()
  for (const { name: pool, tls } of pools) {
    const name = tls?.certificate ?? ''
    const field = certificates.get(name)
    if (field !== undefined) references.set(pool, { name, field })
  }
  for (const list of new Set([document.pools, pools])) {
    for (const [index, { name, members }] of list.entries()) {
      const position = members.findIndex(({ address }) => isUnixAddress(address))
      if (position >= 0)
        references.set(name, { name: members[position]!.address, field: `/pools/${index}/members/${position}/address` })
    }
  }
  for (const reference of [...monitoredPools(document), ...calledPools(document)])
    references.set(reference.name, reference)
  return references
}

/**
 * Each use of a key pair outside administrator-only settings, as `[user, name]`. A listener uses the key pairs of the
 * pools that it sends requests to, except the `calledPools`: their sign-in pages are meant to be published.
 */
function keyPairUses(document: ExpandedDocument): (readonly [string, string])[] {
  const presented = new Map(document.pools.map(({ name, tls }) => [name, tls?.certificate]))
  for (const { name } of calledPools(document)) presented.delete(name)
  return [
    ...document.listeners.flatMap(({ name, pool = '', routes }) =>
      [pool, ...poolsOfRoutes(routes, document)].flatMap((one) => {
        const certificate = presented.get(one)
        return certificate === undefined ? [] : [[`pool ${one} of listener ${name}`, certificate] as const]
      }),
    ),
    ...document.listeners.flatMap(({ name, tls }) =>
      (tls?.certificates ?? []).map((certificate) => [`listener ${name}`, certificate] as const),
    ),
    ...issuedKeyPairsOf(document).map(({ parent, text }) => [JSON.stringify(parent), text] as const),
    ['console', document.console?.certificate ?? ''],
  ]
}

/** Operators may still drain, disable and weight the members. */
const withoutMemberStates = (pool: Pool | undefined): unknown =>
  pool && { ...pool, members: pool.members.map((member) => ({ ...member, state: '', weight: 0 })) }

/** The first administrator-only object that `after` changes or newly uses, with the field that refers to it. */
export function changedReference(before: ExpandedDocument, after: ExpandedDocument): Reference | undefined {
  const references = administratorPools(before, after.pools)
  const pools = new Map(before.pools.map((pool) => [pool.name, pool]))
  const changed = after.pools.find(
    (pool) =>
      references.has(pool.name) &&
      pools.get(pool.name) !== pool &&
      !same(withoutMemberStates(pools.get(pool.name)), withoutMemberStates(pool)),
  )
  if (changed !== undefined) return references.get(changed.name)
  const certificates = administratorCertificates(before)
  if (certificates.size === 0) return undefined
  const known = new Set(keyPairUses(before).map((use) => use.join(' ')))
  for (const [user, name] of keyPairUses(after)) {
    const field = certificates.get(name)
    if (field !== undefined && !known.has(`${user} ${name}`)) return { name, field }
  }
  return undefined
}
