/** Each managed certificate with its account, challenge and DNS provider resolved. Pure. */
import { createHash } from 'node:crypto'
import { activeChallengeOf, challengeProtocols, chosen, usesOwnZones } from '../rules.ts'
import type { AcmeAccount, AcmeCertificate, AcmeChallengeType, AcmeDnsProvider } from '../schema.ts'
import { canonicalName } from '../../../config/values/zone-name.ts'
import { addressesOf } from '../../../config/values/listener-address.ts'
import type { Revision } from '../../../config/revision/revision.ts'

/** The digests are computed on first use, so that a new revision does not hash every certificate at once. */
export class Plan {
  readonly name: string
  readonly hosts: AcmeCertificate['hosts']
  readonly keyType: AcmeCertificate['keyType']
  readonly profile: string | undefined
  /** Canonical. */
  readonly challengeZone: string | undefined
  readonly account: AcmeAccount
  readonly challenge: AcmeChallengeType
  /** Only for DNS-01 outside the zones of `gslb`. */
  readonly provider: AcmeDnsProvider | undefined
  readonly #revision: Revision
  #certificateDigest: string | undefined
  #orderDigest: string | undefined
  #settingsDigest: string | undefined

  constructor(certificate: AcmeCertificate, revision: Revision) {
    const document = revision.expanded
    const { accounts, dnsProviders } = document.acme!
    this.#revision = revision
    this.name = certificate.name
    this.hosts = certificate.hosts
    this.keyType = certificate.keyType
    this.profile = certificate.profile
    this.challengeZone = certificate.challengeZone && canonicalName(certificate.challengeZone)
    this.account = chosen(accounts, certificate.account)!
    this.challenge = activeChallengeOf(certificate, document)
    const needsProvider = this.challenge === 'dns-01' && !usesOwnZones(certificate, document)
    this.provider = needsProvider ? chosen(dnsProviders, certificate.dnsProvider) : undefined
  }

  /** A certificate that was issued with another digest is replaced. */
  get certificateDigest(): string {
    return (this.#certificateDigest ??= digest(
      this.account.directory,
      this.hosts.toSorted(),
      this.keyType,
      ...ifSet(this.profile),
    ))
  }

  /** An order that was started with another digest is abandoned. */
  get orderDigest(): string {
    return (this.#orderDigest ??= digest(
      this.certificateDigest,
      accountIdOf(this.account),
      this.challenge,
      ...ifSet(this.challengeZone),
    ))
  }

  /** Failures with another digest no longer delay the next attempt. */
  get settingsDigest(): string {
    return (this.#settingsDigest ??= digest(this.orderDigest, this.account, this.provider))
  }

  /** Where the CA can reach the challenge. A change ends the backoff, but not a `Retry-After`. */
  get listenersDigest(): string {
    return this.provider === undefined ? listenersDigestOf(this.#revision, challengeProtocols[this.challenge]) : ''
  }
}

const listenersDigests = (): Map<string, string> => new Map()

/** Leaves out routes and `deny`, which programs change often: each change would cause more failed validations. */
function listenersDigestOf(revision: Revision, protocol: string): string {
  const byProtocol = revision.index(listenersDigests)
  if (!byProtocol.has(protocol)) {
    const endpoints = revision.effective.listeners
      .filter((listener) => listener.protocol === protocol)
      .flatMap((one) => addressesOf(one, revision.effective).map((address) => [address, one.port, one.allow]))
    byProtocol.set(protocol, digest(endpoints))
  }
  return byProtocol.get(protocol)!
}

/** An omitted field leaves the digests of earlier releases unchanged. */
const ifSet = (value: string | undefined): string[] => (value === undefined ? [] : [value])

const digest = (...parts: readonly unknown[]): string =>
  createHash('sha256').update(JSON.stringify(parts)).digest('hex').slice(0, 32)

/** Identifies the account at the CA: another directory or binding needs another key. */
export function accountIdOf({ name, directory, externalAccount }: AcmeAccount): string {
  return `${name}/${digest(directory, externalAccount?.keyId)}`
}

const makePlans = (revision: Revision): ReadonlyMap<string, Plan> =>
  new Map(revision.expanded.acme?.certificates.map((one) => [one.name, new Plan(one, revision)]))

/** By name, with the orders of sites. The document must be valid. */
export const plansOf = (revision: Revision): ReadonlyMap<string, Plan> => revision.index(makePlans)
