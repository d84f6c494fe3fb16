/** The certificate of a new site: one that exists, or a managed one with its ACME account. */
import { apiMessages } from '../../../../messages/en/api.ts'
import { certificateCovers } from '../../../config/values/host-patterns.ts'
import type { ConfigurationDocument, Listener } from '../../../config/schema/document.ts'
import { challengeOf, letsEncryptDirectory } from '../../acme/exports.ts'
import type { PublishBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { type Findings, freeName } from './findings.ts'
import type { KeyPairs } from '../../../traffic/certificates/selection.ts'

type Acme = NonNullable<ConfigurationDocument['acme']>
type Order = NonNullable<PublishBody['acme']>
type Endpoint = Pick<Listener, 'protocol' | 'port'>

export interface CertificateStore extends KeyPairs {
  readonly certificates: readonly { readonly name: string }[]
}

/** Refuses a stored or managed certificate that is not valid for all hosts. */
export function checkCertificate(
  { acme }: ConfigurationDocument,
  store: CertificateStore,
  name: string,
  hosts: readonly string[],
  out: Findings,
): void {
  const managed = acme?.certificates.find((one) => one.name === name)
  const names = managed === undefined ? store.hostsOf(name) : new Set(managed.hosts)
  if (names === undefined) return out.refuse('/certificate', apiMessages.unknownCertificate({ name }))
  const host = hosts.find((one) => !certificateCovers(names, one))
  if (host !== undefined) out.refuse('/certificate', siteMessages.notCovered({ name, host }))
  out.steps.push(siteMessages.usesCertificate({ name }))
}

/**
 * The ACME settings in which no certificate changes its challenge. A new listener on port 80 would switch them to
 * HTTP-01, although their hosts may point to another address.
 */
export function withStableChallenges(document: ConfigurationDocument, added: readonly Endpoint[]): Acme | undefined {
  const { acme, listeners } = document
  const challenge = challengeOf({ hosts: [] }, listeners)
  if (acme === undefined || challenge === undefined) return acme
  if (challenge === challengeOf({ hosts: [] }, [...listeners, ...added])) return acme
  const certificates = acme.certificates.map((one) =>
    challengeOf(one, []) === undefined ? { ...one, challenge } : one,
  )
  return { ...acme, certificates }
}

/** Adds a managed certificate. `listeners` are those of the site, which the CA will reach. */
export function withOrder(
  acme: Acme | undefined,
  store: CertificateStore,
  order: Order,
  { hosts, listeners }: { readonly hosts: string[]; readonly listeners: readonly Endpoint[] },
  out: Findings,
): { readonly name: string; readonly acme: object } {
  const { settings, account } = withAccount(acme ?? { accounts: [], dnsProviders: [], certificates: [] }, order, out)
  const name = freeName(hosts[0]!, [...store.certificates, ...settings.certificates])
  const wanted = { hosts, ...(order.dnsProvider === undefined ? {} : { dnsProvider: order.dnsProvider }) }
  const challenge = challengeOf(wanted, listeners)!
  const pointer = `/acme/certificates/${settings.certificates.length}`
  out.trace(`${pointer}/hosts`, '/hosts')
  for (const field of ['account', 'dnsProvider']) out.trace(`${pointer}/${field}`, `/acme/${field}`)
  out.steps.push(siteMessages.ordersCertificate({ name, challenge }))
  const certificate = { name, ...wanted, challenge, ...(account === undefined ? {} : { account }) }
  return { name, acme: { ...settings, certificates: [...settings.certificates, certificate] } }
}

function withAccount(
  settings: Acme,
  { account, newAccount }: Order,
  out: Findings,
): { readonly settings: Acme; readonly account: string | undefined } {
  const { accounts } = settings
  if (newAccount === undefined) {
    if (accounts.length === 0) out.refuse('/acme/newAccount', siteMessages.noAccount())
    return { settings, account }
  }
  if (account !== undefined) out.refuse('/acme', siteMessages.exactlyOne({ fields: ['account', 'newAccount'] }))
  const { directory = letsEncryptDirectory, email, authority } = newAccount
  const same = accounts.find((one) => one.directory === directory && one.email === email && one.authority === authority)
  if (same !== undefined) return { settings, account: same.name }

  const name = freeName('main', accounts)
  for (const field of Object.keys(newAccount))
    out.trace(`/acme/accounts/${accounts.length}/${field}`, `/acme/newAccount/${field}`)
  out.steps.push(siteMessages.addsAccount({ name, directory }))
  // Certificates that relied on the only account must now name it.
  const certificates = settings.certificates.map((one) => ({ ...one, account: one.account ?? accounts[0]!.name }))
  const added = { ...newAccount, name, directory }
  return { settings: { ...settings, accounts: [...accounts, added], certificates }, account: name }
}
