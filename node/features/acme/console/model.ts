/** Edits of ACME accounts, DNS providers and managed certificates. Pure. */
import type { AnyDocument, ConfigurationDocument } from '../../../api/contract/types.ts'
import { withDefaults } from '../../../../webui/src/draft/model/metadata.ts'
import { changeListener, freeName, newListenerTls, withOptional } from '../../../../webui/src/draft/model/operations.ts'

type Change = (document: AnyDocument) => AnyDocument
export type Acme = NonNullable<ConfigurationDocument['acme']>
export type AcmeList = keyof Acme
export type AcmeItem<List extends AcmeList> = Acme[List][number]

/** The field of a certificate that refers to an item of each list. */
const referenceTo = { accounts: 'account', dnsProviders: 'dnsProvider' } as const

export const isWildcard = (host: string): boolean => host.startsWith('*.')

/** Whether all hosts are in GSLB zones. Without a DNS provider, the dns listeners then publish the DNS-01 records. */
export const areInOwnZones = (hosts: readonly string[], document: AnyDocument | undefined): boolean =>
  hosts.length > 0 &&
  hosts.every((host) =>
    document?.gslb?.zones.some(({ name }) => `.${host}`.endsWith(`.${name.toLowerCase().replace(/\.$/, '')}`)),
  )

/** The document has no `acme` while all its lists are empty. */
const editAcme =
  (change: (acme: Acme, document: AnyDocument) => Acme): Change =>
  (document) => {
    const next = change(document.acme ?? withDefaults('/acme'), document)
    return withOptional(document, 'acme', Object.values(next).some((list) => list.length > 0) ? next : undefined)
  }

/** Replaces an item. Certificates follow a renamed account or DNS provider, unless either name is ambiguous. */
export const putAcmeItem = <List extends AcmeList>(list: List, at: number, item: AcmeItem<List>): Change =>
  editAcme((acme) => {
    const items: readonly AcmeItem<AcmeList>[] = acme[list]
    const next: Acme = { ...acme, [list]: items.with(at, item) }
    const before = items[at]!.name
    const isAmbiguous = items.some(({ name }, index) => index !== at && (name === before || name === item.name))
    if (list === 'certificates' || isAmbiguous) return next
    const field = referenceTo[list as keyof typeof referenceTo]
    const certificates = acme.certificates.map((one) => (one[field] === before ? { ...one, [field]: item.name } : one))
    return { ...next, certificates }
  })

export const removeAcmeItem = (list: AcmeList, at: number): Change =>
  editAcme((acme) => ({ ...acme, [list]: acme[list].toSpliced(at, 1) }))

/** Certificates that relied on the only account now name it. */
export const addAccount: Change = editAcme((acme) => {
  const { accounts } = acme
  const added = withDefaults('/acme/accounts/[]', { name: freeName('account', accounts) })
  const certificates = acme.certificates.map((one) =>
    accounts.length === 1 ? { ...one, account: one.account ?? accounts[0]!.name } : one,
  )
  return { ...acme, accounts: [...accounts, added], certificates }
})

/** DNS-01 certificates that relied on the only provider now name it. */
export const addDnsProvider: Change = editAcme((acme, document) => {
  const { dnsProviders } = acme
  const added = withDefaults('/acme/dnsProviders/[]', { name: freeName('dns', dnsProviders), secret: '' })
  const certificates = acme.certificates.map((one) =>
    dnsProviders.length === 1 &&
    one.challengeZone === undefined &&
    !areInOwnZones(one.hosts, document) &&
    (one.challenge === 'dns-01' || one.hosts.some(isWildcard))
      ? { ...one, dnsProvider: one.dnsProvider ?? dnsProviders[0]!.name }
      : one,
  )
  return { ...acme, dnsProviders: [...dnsProviders, added], certificates }
})

/** The host names in typed text, in lower case and each once. International names become punycode. */
export function hostsIn(text: string): string[] {
  const hosts = text.split(/[\s,]+/).filter((host) => host !== '')
  return [...new Set(hosts.map((host) => asciiHost(host.toLowerCase().replace(/\.$/, ''))))]
}

function asciiHost(host: string): string {
  if (isWildcard(host)) return `*.${asciiHost(host.slice(2))}`
  if (!/^[\p{L}\p{M}\p{N}.-]+$/u.test(host) || !/\P{ASCII}/u.test(host)) return host
  return URL.parse(`https://${host}`)?.hostname ?? host
}

/** A DNS name or a wildcard for one, but no IP address. */
export const isCertificateHost = (host: string): boolean =>
  host.length <= 253 && /^(\*\.)?([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/.test(host)

export interface CertificateRequest {
  readonly hosts: readonly string[]
  /** Used if the document has several accounts. */
  readonly account: string
  /** Used if it has none: an account at the default CA is added, and the user has agreed to its terms. */
  readonly email: string
  /** The certificate store. The new certificate must not replace one of these. */
  readonly stored: readonly { readonly name: string }[]
  /** The listener that serves the certificate. */
  readonly listener?: string | undefined
}

/** Adds a managed certificate that is named after its first host. */
export const addManagedCertificate =
  ({ hosts, account, email, stored, listener }: CertificateRequest): Change =>
  (document) => {
    const wanted = hosts[0]!.replace('*', 'wildcard').replaceAll('.', '-').slice(0, 56).replace(/-+$/, '')
    const name = freeName(wanted, [...stored, ...(document.acme?.certificates ?? [])])
    const next = editAcme((acme) => ({
      ...acme,
      accounts:
        acme.accounts.length > 0
          ? acme.accounts
          : [withDefaults('/acme/accounts/[]', { name: 'main', email, agreeToTerms: true })],
      certificates: [
        ...acme.certificates,
        withDefaults('/acme/certificates/[]', {
          name,
          hosts: [...hosts],
          ...(acme.accounts.length > 1 ? { account } : {}),
        }),
      ],
    }))(document)
    if (listener === undefined) return next
    return changeListener(listener, ({ tls = newListenerTls, ...rest }) => ({
      ...rest,
      tls: { ...tls, certificates: [...tls.certificates, name] },
    }))(next)
  }
