/** The certificate of a site: one that exists, or a managed one with its ACME account. */
import { apiMessages } from '../../../../messages/en/api.ts'
import { atOnce } from '../../../base/slices/steps.ts'
import type { CertificateOf } from '../../../config/adoption/front.ts'
import { autoCertificate } from '../../../config/expansion/expanded-site.ts'
import type { ConfigurationDocument, ExpandedDocument } from '../../../config/schema/document.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { freeName } from '../../../config/sites/route-hosts.ts'
import { certificateCovers } from '../../../config/values/host-patterns.ts'
import { isValidAt } from '../../../traffic/proxy/tls/certificate-choice.ts'
import { selectionOf, type KeyPairs, type Selection } from '../../../traffic/certificates/selection.ts'
import { challengeOf, letsEncryptDirectory } from '../../acme/exports.ts'
import type { PublishBody } from '../api-schemas.ts'
import type { SiteDraft } from './draft.ts'
import { siteMessages } from '../messages/en.ts'

type Acme = NonNullable<ConfigurationDocument['acme']>
type Order = NonNullable<PublishBody['acme']>

export interface CertificateStore extends KeyPairs {
  readonly certificates: readonly { readonly name: string }[]
}

/** The names that a stored certificate has, or that a managed one has or will have. */
export function namesInCertificate(
  { document, store }: Pick<SiteDraft, 'document' | 'store'>,
  name: string,
): ReadonlySet<string> | undefined {
  const managed = document.acme?.certificates.find((one) => one.name === name)
  return managed === undefined ? store.hostsOf(name) : new Set(managed.hosts)
}

/** Selects as the handshake does, once the managed certificates of `document` are issued. */
export function certificateFinder({ acme }: Pick<ExpandedDocument, 'acme'>, store: CertificateStore): CertificateOf {
  const ordered = new Map(acme?.certificates.map(({ name, hosts }) => [name, new Set(hosts)]))
  const pairs: KeyPairs = {
    hostsOf: (name) => ordered.get(name) ?? store.hostsOf(name),
    validityOf: (name) =>
      (!ordered.has(name) && store.validityOf?.(name)) || { notBeforeEpochMs: 0, notAfterEpochMs: Infinity },
  }
  const selections = new WeakMap<object, Selection>()
  return ({ tls }, host) => tls && selections.getOrInsertComputed(tls, () => atOnce(selectionOf(tls, pairs)))(host)
}

/** Refuses a stored or managed certificate that is not valid for all hosts. */
export function checkCertificate(draft: SiteDraft, name: string, hosts: readonly string[]): void {
  const { store, out } = draft
  const names = namesInCertificate(draft, name)
  if (names === undefined) return out.refuse('/certificate', apiMessages.unknownCertificate({ name }))
  if (name === autoCertificate) return out.refuse('/certificate', siteMessages.certificateNamedAuto())
  const host = hosts.find((one) => !certificateCovers(names, one))
  const validity = store.certificates.some((one) => one.name === name) ? store.validityOf?.(name) : undefined
  if (host !== undefined) out.refuse('/certificate', siteMessages.notCovered({ name, host }))
  else if (validity !== undefined && !isValidAt(validity, Date.now()))
    out.refuse('/certificate', siteMessages.certificateInvalid({ name }))
  out.steps.push(siteMessages.usesCertificate({ name }))
}

export const freeCertificateName = ({ store, document }: SiteDraft, text: string): string =>
  freeName(text, new Set([...store.certificates, ...(document.acme?.certificates ?? [])].map(({ name }) => name)))

/** An entry with its first certificate. @param field of the request, which has `acme` */
export function withChosenCertificate(
  draft: SiteDraft,
  entry: SiteEntry,
  { certificate, acme }: Pick<PublishBody, 'certificate' | 'acme'>,
  field: string,
): SiteEntry {
  if (certificate !== undefined) checkCertificate(draft, certificate, entry.hosts)
  if (acme === undefined) return certificate === undefined ? entry : { ...entry, certificate }
  const name = freeCertificateName(draft, entry.name)
  const settings = { ...(name !== entry.name && { name }), ...orderFor(draft, acme, `${field}/acme`) }
  draft.out.steps.push(siteMessages.ordersAndRenews({ name }))
  return {
    ...entry,
    certificate: autoCertificate,
    ...(Object.keys(settings).length > 0 && { acme: { keyType: 'ec-p256', ...settings } }),
  }
}

/** The settings of a new order. It adds the account that the request describes. */
export function orderFor(
  draft: SiteDraft,
  { account, newAccount, dnsProvider }: Order,
  field: string,
): { account?: string; dnsProvider?: string } {
  const { out, stored } = draft
  const acme: Acme = stored.acme ?? { accounts: [], dnsProviders: [], certificates: [] }
  const { accounts } = acme
  if (account !== undefined && newAccount !== undefined)
    out.refuse(field, siteMessages.exactlyOne({ fields: ['account', 'newAccount'] }))
  if (newAccount === undefined && accounts.length === 0) out.refuse(`${field}/newAccount`, siteMessages.noAccount())
  let name = account
  if (newAccount !== undefined) {
    const { directory = letsEncryptDirectory, email, authority } = newAccount
    const isSame = (one: Acme['accounts'][number]): boolean =>
      one.directory === directory && one.email === email && one.authority === authority
    name = accounts.find(isSame)?.name
    if (name === undefined) {
      name = freeName('main', new Set(accounts.map((one) => one.name)))
      for (const key of Object.keys(newAccount))
        out.trace(`/acme/accounts/${accounts.length}/${key}`, `${field}/newAccount/${key}`)
      out.steps.push(siteMessages.addsAccount({ name, directory }))
      // Certificates that relied on the only account must now name it.
      const certificates =
        draft.document.acme?.certificates.map((one) => ({ ...one, account: one.account ?? accounts[0]!.name })) ?? []
      draft.setExpanded({
        acme: {
          ...acme,
          accounts: [...accounts, { ...newAccount, name, directory } as Acme['accounts'][number]],
          certificates,
        },
      })
    }
  }
  const isImplied = draft.stored.acme?.accounts.length === 1 && draft.stored.acme.accounts[0]!.name === name
  return {
    ...(name !== undefined && !isImplied && { account: name }),
    ...(dnsProvider !== undefined && { dnsProvider }),
  }
}

/** A new listener on port 80 would switch the certificates of the document to HTTP-01, although their hosts may point elsewhere. */
export function keepChallenges(draft: SiteDraft): void {
  const { acme } = draft.stored
  const [challenge, next] = [draft.original.document, draft.document].map(({ listeners }) =>
    challengeOf({ hosts: [] }, listeners),
  )
  if (acme === undefined || challenge === undefined || challenge === next) return
  const certificates = acme.certificates.map((one) =>
    challengeOf(one, []) === undefined ? { ...one, challenge } : one,
  )
  draft.set({ acme: { ...acme, certificates } })
}
