/** What the findings need to know about the certificates that listeners serve. */
import { issuedKeyPairsOf } from '../../config/schema/certificate-names.ts'
import type { ConfigurationDocument } from '../../config/schema/document.ts'
import type { Evidence } from '../../observe/findings/finding.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { describe } from './describe.ts'

export type ServedCertificates = NonNullable<Evidence['certificates']>

/** A certificate may stand alone if it is self-signed, issued by a root CA of the store, or obtained by Haechi. */
export function servedCertificates(
  stored: readonly StoredCertificate[],
  document: ConfigurationDocument,
): ServedCertificates {
  const served = new Set(
    document.listeners.flatMap(({ tls, enabled }) => (enabled === false ? [] : (tls?.certificates ?? []))),
  )
  const obtained = new Set([...issuedKeyPairsOf(document)].map(({ text }) => text))
  const authorities = stored.flatMap((one) => (one.kind === 'authority' ? describe(one).certificates : []))
  const roots = new Set(authorities.filter(({ subject, issuer }) => subject === issuer).map(({ subject }) => subject))
  const hosts = new Map<string, readonly string[]>()
  const missingIssuers = new Map<string, string>()
  for (const one of stored.filter(({ name }) => served.has(name))) {
    const [leaf, intermediate] = describe(one).certificates
    if (leaf === undefined) continue
    hosts.set(
      one.name,
      leaf.names.map((name) => name.toLowerCase()),
    )
    if (
      intermediate === undefined &&
      leaf.issuer !== leaf.subject &&
      !roots.has(leaf.issuer) &&
      !obtained.has(one.name)
    )
      missingIssuers.set(one.name, leaf.issuer)
  }
  return { hosts, missingIssuers }
}
