/** The certificates and pools that administrator-only settings refer to. They are administrator-only too. */
import { certificateNamesOf } from '../../../config/schema/certificate-names.ts'
import type { ConfigurationDocument, Pool } from '../../../config/schema/document.ts'
import { same } from '../../../config/values/same.ts'

const administratorField = /^\/(acme|alarms|authProviders|discovery|tracing)\//

/** By name in the certificate store, the administrator-only field that depends on it. */
export function administratorCertificates(document: ConfigurationDocument): Map<string, string> {
  const fields = new Map<string, string>()
  for (const { field, name } of certificateNamesOf(document))
    if (administratorField.test(field)) fields.set(name, field)
  for (const [at, { pool }] of (document.authProviders?.forward ?? []).entries()) {
    const tls = document.pools.find(({ name }) => name === pool)?.tls
    for (const name of [tls?.authority, tls?.certificate])
      if (name !== undefined && name !== '') fields.set(name, `/authProviders/forward/${at}/pool`)
  }
  return fields
}

/** Each use of a key pair outside pools and administrator-only settings, as `[user, name]`. */
function keyPairUses(document: ConfigurationDocument): (readonly [string, string])[] {
  return [
    ...document.listeners.flatMap(({ name, tls }) =>
      (tls?.certificates ?? []).map((certificate) => [`listener ${name}`, certificate] as const),
    ),
    ...(document.acme?.certificates ?? []).map((order) => [JSON.stringify(order), order.name] as const),
    ['console', document.console?.certificate ?? ''],
  ]
}

/** Operators may still drain, disable and weight the members. */
const withoutMemberStates = (pool: Pool | undefined): unknown =>
  pool && { ...pool, members: pool.members.map((member) => ({ ...member, state: '', weight: 0 })) }

/** The first administrator-only object that `after` changes or newly uses, with the field that refers to it. */
export function changedReference(
  before: ConfigurationDocument,
  after: ConfigurationDocument,
): { readonly name: string; readonly field: string } | undefined {
  const certificates = administratorCertificates(before)
  const forward = before.authProviders?.forward ?? []
  const pools = new Map(before.pools.map((pool) => [pool.name, pool]))
  for (const pool of after.pools) {
    const at = forward.findIndex((provider) => provider.pool === pool.name)
    const name = at < 0 ? (pool.tls?.certificate ?? '') : pool.name
    const field = at < 0 ? certificates.get(name) : `/authProviders/forward/${at}/pool`
    if (field !== undefined && !same(withoutMemberStates(pools.get(pool.name)), withoutMemberStates(pool)))
      return { name, field }
  }
  const known = new Set(keyPairUses(before).map((use) => use.join(' ')))
  for (const [user, name] of keyPairUses(after)) {
    const field = certificates.get(name)
    if (field !== undefined && !known.has(`${user} ${name}`)) return { name, field }
  }
  return undefined
}
