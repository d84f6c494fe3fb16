/** Which of a listener's certificates the clients of a host get, by the selection that the handshake uses. */
import { X509Certificate } from 'node:crypto'
import type { Steps } from '../../base/slices/steps.ts'
import type { Listener } from '../../config/schema/document.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { validityOf } from './describe.ts'
import { hostNamesOf } from './facts.ts'
import { CertificatesByName, namesOf } from '../proxy/tls/certificate-choice.ts'
import type { Validity } from './expiry.ts'

export interface KeyPairs {
  /** The names in a certificate; undefined if the store does not have it. */
  hostsOf(name: string): ReadonlySet<string> | undefined
  /** The validity period of a stored certificate. Left out: all are valid. */
  validityOf?(name: string): Validity
}

type Listed = Pick<NonNullable<Listener['tls']>, 'certificates' | 'certificateByHost'>

/** The name of a host's certificate. Undefined: none has the host. */
export type Selection = (host: string) => string | undefined

const alwaysValid = { notBeforeEpochMs: 0, notAfterEpochMs: Infinity }

const knownHosts = new WeakMap<StoredCertificate, ReadonlySet<string>>()

/** In lower case, with its IP addresses. */
export function hostsOf(stored: StoredCertificate | undefined): ReadonlySet<string> | undefined {
  if (stored?.kind !== 'key-pair') return stored && new Set()
  if (!knownHosts.has(stored)) {
    const certificate = new X509Certificate(stored.chain)
    knownHosts.set(stored, new Set([...hostNamesOf(certificate), ...namesOf(certificate)]))
  }
  return knownHosts.get(stored)
}

export const keyPairsOf = (find: (name: string) => StoredCertificate | undefined): Required<KeyPairs> => ({
  hostsOf: (name) => hostsOf(find(name)),
  validityOf: (name) => validityOf(find(name)!),
})

export function storeOf(
  certificates: readonly StoredCertificate[],
): Required<KeyPairs> & { certificates: typeof certificates } {
  const byName = new Map(certificates.map((one) => [one.name, one]))
  return { certificates, ...keyPairsOf((name) => byName.get(name)) }
}

export function* selectionOf({ certificates, certificateByHost }: Listed, store: KeyPairs): Steps<Selection> {
  const byName = new CertificatesByName<string>(certificateByHost)
  for (const name of certificates) {
    const hosts = store.hostsOf(name)
    if (hosts !== undefined) byName.add(name, [...hosts], store.validityOf?.(name) ?? alwaysValid, name)
    yield
  }
  return (host) => byName.find(host)
}
