/** What the findings need to know about the certificates that listeners serve. */
import { issuedKeyPairsOf } from '../../config/schema/certificate-names.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { Evidence } from '../../observe/findings/finding.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { describe, factsOfChain } from './describe.ts'
import { isFromPublicCa } from './facts.ts'

export type ServedCertificates = NonNullable<Evidence['certificates']>

/** A certificate may stand alone if it is self-signed, issued by a root CA of the store, or obtained by Haechi. */
export function servedCertificates(
  stored: readonly StoredCertificate[],
  document: ExpandedDocument,
  replaced: (name: string) => StoredCertificate | undefined = () => undefined,
): ServedCertificates {
  const served = new Set(
    document.listeners.flatMap(({ tls, enabled }) => (enabled === false ? [] : (tls?.certificates ?? []))),
  )
  const obtained = new Set([...issuedKeyPairsOf(document)].map(({ text }) => text))
  const authorities = stored.flatMap((one) => describe(one).certificates.slice(one.kind === 'authority' ? 0 : 1))
  const roots = new Set(authorities.filter(({ subject, issuer }) => subject === issuer).map(({ subject }) => subject))
  const intermediates = new Set(authorities.map(({ subject }) => subject)).difference(roots)
  const hosts = new Map<string, readonly string[]>()
  const missingIssuers = new Map<string, string>()
  for (const one of stored.filter(({ name }) => served.has(name))) {
    const [leaf, intermediate] = describe(one).certificates
    if (leaf === undefined) continue
    hosts.set(
      one.name,
      leaf.names.map((name) => name.toLowerCase()),
    )
    if (intermediate !== undefined || leaf.issuer === leaf.subject || roots.has(leaf.issuer) || obtained.has(one.name))
      continue
    missingIssuers.set(one.name, leaf.issuer)
    if (!intermediates.has(leaf.issuer) && isIntermediate(leaf.issuer, one, replaced(one.name)))
      intermediates.add(leaf.issuer)
  }
  return { hosts, missingIssuers, intermediates }
}

const judged = new WeakMap<StoredCertificate, boolean>()

/** A public root never issues server certificates itself. A private issuer may be known from the replaced chain. */
function isIntermediate(name: string, stored: StoredCertificate, replaced: StoredCertificate | undefined): boolean {
  if (stored.kind !== 'key-pair') return false
  if (!judged.has(stored)) {
    const before = replaced?.kind === 'key-pair' ? factsOfChain(replaced.chain, 1) : []
    judged.set(
      stored,
      isFromPublicCa(stored.chain) || before.some(({ subject, issuer }) => subject === name && issuer !== name),
    )
  }
  return judged.get(stored)!
}
