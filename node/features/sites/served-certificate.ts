/** Which of a listener's certificates the clients of a host get, by the selection that the handshake uses. */
import { X509Certificate } from 'node:crypto'
import type { Steps } from '../../base/slices/steps.ts'
import type { Listener } from '../../config/schema/document.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { validityOf } from '../../traffic/certificates/describe.ts'
import { hostNamesOf } from '../../traffic/certificates/facts.ts'
import { CertificatesByName, namesOf } from '../../traffic/proxy/tls/certificate-choice.ts'
import type { CertificateStore } from './publish/certificate.ts'

type Listed = Pick<NonNullable<Listener['tls']>, 'certificates' | 'certificateByHost'>

/** The name of a host's certificate. Undefined: none has the host. */
export type Selection = (host: string) => string | undefined

const alwaysValid = { notBeforeEpochMs: 0, notAfterEpochMs: Infinity }

const knownHosts = new WeakMap<StoredCertificate, ReadonlySet<string>>()

function hostsOf(stored: StoredCertificate | undefined): ReadonlySet<string> | undefined {
  if (stored?.kind !== 'key-pair') return stored && new Set()
  if (!knownHosts.has(stored)) {
    const certificate = new X509Certificate(stored.chain)
    knownHosts.set(stored, new Set([...hostNamesOf(certificate), ...namesOf(certificate)]))
  }
  return knownHosts.get(stored)
}

export function storeOf(certificates: readonly StoredCertificate[]): CertificateStore {
  const byName = new Map(certificates.map((one) => [one.name, one]))
  return {
    certificates,
    hostsOf: (name) => hostsOf(byName.get(name)),
    validityOf: (name) => validityOf(byName.get(name)!),
  }
}

export function* selectionOf({ certificates, certificateByHost }: Listed, store: CertificateStore): Steps<Selection> {
  const byName = new CertificatesByName<string>(certificateByHost)
  for (const name of certificates) {
    const hosts = store.hostsOf(name)
    if (hosts !== undefined) byName.add(name, [...hosts], store.validityOf?.(name) ?? alwaysValid, name)
    yield
  }
  return (host) => byName.find(host)
}
