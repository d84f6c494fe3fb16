/** Chooses the certificate of a site, and keeps a managed one in step with its names. Pure. */
import { autoCertificate } from '../../../config/expansion/expanded-site.ts'
import { certificateNamesOf } from '../../../config/schema/certificate-names.ts'
import type { AnyDocument, ConfigurationDocument } from '../../../config/schema/document.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { namesOn, reachedRoutes, siteNames } from '../../../config/sites/reach.ts'
import { without } from '../../../config/values/fields.ts'
import { isDenyRoute } from '../../../config/values/guards.ts'
import { certificateCovers } from '../../../config/values/host-patterns.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import {
  certificateFinder,
  checkCertificate,
  freeCertificateName,
  namesInCertificate,
  orderFor,
} from './certificate-choice.ts'
import type { SiteDraft } from './draft.ts'
import type { Revision } from '../../../config/revision/revision.ts'

type Order = NonNullable<ConfigurationDocument['acme']>['certificates'][number]

export const orderOf = ({ acme }: AnyDocument, name: string | undefined): Order | undefined =>
  acme?.certificates.find((order) => order.name === name)

export const hasHttps = ({ listeners }: SiteDraft): boolean => listeners.some(({ protocol }) => protocol === 'https')

/** The certificates that an entry puts on its listeners, with the names of those that it orders. */
export const certificatesOf = ({ expansion }: Revision, { name }: SiteEntry): readonly string[] =>
  expansion.sites.get(name)?.site.certificates ?? []

/** Replaces a managed certificate of the document, adds one, or without hosts removes it. */
export function putOrder(draft: SiteDraft, order: Order): void {
  const acme = draft.stored.acme!
  const at = acme.certificates.findIndex(({ name }) => name === order.name)
  const certificates = acme.certificates.toSpliced(
    at < 0 ? acme.certificates.length : at,
    1,
    ...(order.hosts.length === 0 ? [] : [order]),
  )
  draft.set({ acme: { ...acme, certificates } })
}

export const isCertificateUsed = ({ document }: SiteDraft, name: string): boolean =>
  certificateNamesOf(document).some((use) => use.name === name)

export function setCertificate(draft: SiteDraft, { certificate, acme }: EditBody): void {
  const { out, hosts, store } = draft
  const entry = draft.entry!
  if (certificate !== undefined && acme !== undefined)
    return out.refuse('/certificate', siteMessages.exactlyOne({ fields: ['certificate', 'acme'] }))
  if ((certificate ?? acme) !== undefined && !hasHttps(draft))
    return out.refuse('/certificate', siteMessages.noTlsListener())
  const old = certificatesOf(draft.revision, entry)
  if (acme !== undefined) {
    const name = freeCertificateName(draft, entry.name)
    const settings = orderFor(draft, acme, '/acme')
    const { site, homes } = draft.expansion.sites.get(entry.name)!
    if (out.problems.length > 0) return
    const order = {
      ...site.usualOrder(homes),
      ...(settings.dnsProvider && { challenge: 'dns-01' as const }),
      ...settings,
      name,
    }
    putOrder(draft, order)
    out.steps.push(siteMessages.ordersAndRenews({ name }))
    return keepUntilIssued(draft, name)
  }
  if (certificate !== undefined) {
    checkCertificate(draft, certificate, hosts)
    if (certificate === old[0] || out.problems.length > 0) return
    if (store.hostsOf(certificate) === undefined) return keepUntilIssued(draft, certificate)
    // The redirected names keep the certificates that only they need.
    const covers = (name: string, host: string): boolean =>
      certificateCovers(namesInCertificate(draft, name) ?? new Set(), host)
    const lacking = entry.redirectFrom?.filter((host) => !covers(certificate, host)) ?? []
    const kept = old.filter((name) => name !== certificate && lacking.some((host) => covers(name, host)))
    const orders = [certificate, ...kept].flatMap((name) => orderOf(draft.document, name) ?? [])
    draft.edit(
      () => ({
        ...without(entry, 'acme', 'additionalCertificates'),
        certificate,
        ...(kept.length > 0 && { additionalCertificates: kept }),
      }),
      '/certificate',
    )
    for (const order of orders) putOrder(draft, order)
    keepSharedCertificates(draft)
    for (const name of old) retire(draft, name, certificate)
    return void draft.results.push(siteMessages.resultCertificate({ hosts, name: certificate }))
  }
  const find = certificateFinder(draft.document, store)
  const secure = draft.listeners.filter(({ protocol }) => protocol === 'https')
  const added = hosts.filter((host) => !draft.original.hosts.includes(host))
  const missing = added.filter((host) => secure.some((one) => find(one, host) === undefined))
  if (missing.length > 0) return out.refuse('/certificate', siteMessages.needsCertificate({ hosts: missing }))
  // A certificate that only another site brings must stay when that site goes.
  const borrowed = new Set(added.flatMap((host) => secure.map((one) => find(one, host)!))).difference(new Set(old))
  if (entry.certificate !== undefined) for (const name of borrowed) addCertificate(draft, name)
}

/** The site's present certificate stays its first choice, because the new one does not exist yet. */
function keepUntilIssued(draft: SiteDraft, name: string): void {
  addCertificate(draft, name)
  draft.out.warnings.push(siteMessages.keepsUntilIssued({ name }))
}

function addCertificate(draft: SiteDraft, name: string): void {
  draft.edit((entry) => {
    const {
      certificate,
      additionalCertificates = certificate === autoCertificate && entry.redirectFrom ? [certificate] : [],
    } = entry
    return certificate === undefined
      ? { ...entry, certificate: name }
      : { ...entry, additionalCertificates: [...new Set([...additionalCertificates, name])] }
  })
}

/**
 * Takes a certificate that the site has left off the listeners that list it for no other name, and ends its renewal.
 * @param successor takes its position, because the first certificate of a listener is its default
 */
function retire(draft: SiteDraft, name: string, successor: string): void {
  const { document, hosts, out } = draft
  const [names, covered] = [namesInCertificate(draft, name) ?? new Set<string>(), namesInCertificate(draft, successor)!]
  const find = certificateFinder(document, draft.store)
  const isSucceeded = [...names].every((host) => hosts.includes(host) || certificateCovers(covered, host))
  for (const listener of draft.listeners) {
    const declared = draft.stored.listeners.find((one) => one.name === listener.name)
    if (!declared?.tls?.certificates.includes(name)) continue
    const served = [...names].filter((host) => !host.startsWith('*.') && reachedRoutes(listener, host).some(isServing))
    if (!isSucceeded || [...siteNames(document), ...served].some((host) => find(listener, host) === name)) {
      out.warnings.push(siteMessages.sharedCertificate({ name }))
      continue
    }
    const certificates = [...new Set(declared.tls.certificates.map((one) => (one === name ? successor : one)))]
    draft.editListeners([declared], (one) => ({ ...one, tls: { ...one.tls!, certificates } }))
    out.steps.push(siteMessages.detachesCertificate({ name, listener: listener.name }))
  }
  const order = orderOf(draft.original.document, name)
  if (order === undefined) return
  // A listener may still list one that the entry has ordered.
  const isUsed = isCertificateUsed(draft, name)
  putOrder(draft, isUsed ? order : { ...order, hosts: [] })
  if (!isUsed) out.steps.push(siteMessages.endsRenewal({ name }))
}

/** A managed certificate that the site names follows its hosts. A name that no longer points here would fail its renewal. */
export function updateOrder(draft: SiteDraft, added: readonly string[], removed: readonly string[]): void {
  const { out } = draft
  const [name = ''] = certificatesOf(draft.revision, draft.entry!)
  const order = orderOf(draft.original.document, name)
  if (order === undefined) return
  const isAuto = draft.entry!.certificate === autoCertificate
  const missing = added.filter((host) => isAuto || !certificateCovers(new Set(order.hosts), host))
  const others = new Set(siteNames(draft.document))
  const gone = order.hosts.filter((host) => removed.includes(host) && (isAuto || !others.has(host)))
  if (missing.length > 0) out.steps.push(siteMessages.extendsOrder({ name, hosts: missing }))
  if (gone.length > 0) out.steps.push(siteMessages.shrinksOrder({ name, hosts: gone }))
  const hosts = [...order.hosts.filter((host) => !gone.includes(host)), ...missing]
  if (!isAuto && hosts.length > 0) putOrder(draft, { ...order, hosts })
}

/** A certificate that a site has brought to a listener stays there for the other names that it serves. */
export function keepSharedCertificates(draft: SiteDraft): void {
  const { original, store } = draft
  const [find, findNow] = [certificateFinder(original.document, store), certificateFinder(draft.document, store)]
  const withOwn = draft.stored.sites?.filter(({ certificate }) => certificate !== undefined) ?? []
  const supplied = new Set(withOwn.flatMap(({ hosts, redirectFrom = [] }) => [...hosts, ...redirectFrom]))
  for (const old of original.document.listeners.filter(({ tls }) => tls !== undefined)) {
    const listener = draft.document.listeners.find(({ name }) => name === old.name)
    const lost = new Set(old.tls!.certificates).difference(new Set(listener?.tls?.certificates))
    if (listener?.tls === undefined || lost.size === 0) continue
    // An entry brings its own certificates, and a name that is only refused needs none.
    const others = namesOn(listener).filter(
      (host) =>
        !original.hosts.includes(host) &&
        !(supplied.has(host) && findNow(listener, host) !== undefined) &&
        !reachedRoutes(listener, host).every(isDenyRoute),
    )
    const needed = [...lost.intersection(new Set(others.map((host) => find(old, host))))]
    if (needed.length === 0) continue
    for (const order of needed.flatMap((name) => orderOf(original.document, name) ?? [])) putOrder(draft, order)
    const next = { ...listener, tls: { ...listener.tls, certificates: [...listener.tls.certificates, ...needed] } }
    draft.setExpanded({ listeners: draft.document.listeners.map((one) => (one.name === old.name ? next : one)) })
  }
}
