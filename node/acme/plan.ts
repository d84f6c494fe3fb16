/** Each managed certificate with its account, challenge and DNS provider resolved. Pure. */
import { createHash } from 'node:crypto'
import { challengeOf, chosen, usesOwnZones } from '../config/rules/acme.ts'
import type { AcmeAccount, AcmeCertificate, AcmeChallengeType, AcmeDnsProvider } from '../config/schema/acme.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'

export interface Plan extends Pick<AcmeCertificate, 'name' | 'hosts' | 'keyType'> {
  readonly account: AcmeAccount
  readonly challenge: AcmeChallengeType
  /** Only for DNS-01 outside the zones of `gslb`. */
  readonly provider: AcmeDnsProvider | undefined
  /** A certificate that was issued with another digest is replaced. */
  readonly certificateDigest: string
  /** An order that was started with another digest is abandoned. */
  readonly orderDigest: string
  /** Failures with another digest no longer delay the next attempt. */
  readonly settingsDigest: string
}

const digest = (...parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 32)

/** Identifies the account at the CA: another directory or binding needs another key. */
export function accountIdOf({ name, directory, externalAccount }: AcmeAccount): string {
  return `${name}/${digest(directory, externalAccount?.keyId)}`
}

const known = new WeakMap<ConfigurationDocument, ReadonlyMap<string, Plan>>()

/** By name. The document must be valid. */
export function plansOf(document: ConfigurationDocument): ReadonlyMap<string, Plan> {
  const before = known.get(document)
  if (before !== undefined) return before
  const { accounts = [], dnsProviders = [], certificates = [] } = document.acme ?? {}
  const plans = new Map<string, Plan>()
  for (const certificate of certificates) {
    const { name, hosts, keyType } = certificate
    const account = chosen(accounts, certificate.account)!
    const challenge = challengeOf(certificate, document.listeners)!
    const needsProvider = challenge === 'dns-01' && !usesOwnZones(certificate, document)
    const provider = needsProvider ? chosen(dnsProviders, certificate.dnsProvider) : undefined
    const certificateDigest = digest(account.directory, hosts.toSorted(), keyType)
    const orderDigest = digest(certificateDigest, accountIdOf(account), challenge)
    const digests = { certificateDigest, orderDigest, settingsDigest: digest(orderDigest, account, provider) }
    plans.set(name, { name, hosts, keyType, account, challenge, provider, ...digests })
  }
  known.set(document, plans)
  return plans
}
