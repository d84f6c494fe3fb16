/** Redirects a whole domain: the site's own names to another host, or further names to the site. Pure. */
import { autoCertificate } from '../../../config/expansion/expanded-site.ts'
import { firstExactHost } from '../../../config/expansion/own-pools.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import { hasRouting } from '../../../config/expansion/site-routes.ts'
import { withoutRedirect, withWholeRedirect } from '../../../config/expansion/whole-redirect.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { listenersOf } from '../../../config/sites/reach.ts'
import { isDomainRedirect, namesOf } from '../../../config/sites/route-hosts.ts'
import { certificateCovers } from '../../../config/values/host-patterns.ts'
import type { EditBody, SiteSettings } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { readHosts } from './addresses.ts'
import {
  certificateFinder,
  checkCertificate,
  freeCertificateName,
  namesInCertificate,
  orderFor,
} from './certificate-choice.ts'
import { siteOf, urlOf } from '../site.ts'
import { hasHttps, orderOf, putOrder } from './certificates.ts'
import type { SiteDraft } from './draft.ts'
import { warnOfMonitors } from './endpoints.ts'
import { retarget } from './left-names.ts'
import { originFields, originText } from './redirect-origin.ts'
import { removeSite } from './removal.ts'

export function domainRedirectsOf({ document, hosts }: SiteDraft): NonNullable<SiteSettings['redirects']> {
  const all = document.listeners
    .flatMap(({ routes }) => routes.filter(isDomainRedirect))
    .flatMap((route) => {
      const isInbound = hosts.includes(route.redirect!.host!.toLowerCase().replace(/:\d+$/, ''))
      const names = namesOf(route).filter((name) => isInbound || hosts.includes(name))
      return names.map((from) => ({ from, to: originText(route.redirect!).replace(/^\/\//, '') }))
    })
  return [...new Map(all.map((one) => [one.from, one])).values()]
}

/** The site's servers stay in its entry, and serve again when the redirect ends. Empty `text` ends it. */
export function* redirectTo(draft: SiteDraft, text: string): Steps {
  const { document, hosts, out } = draft
  const field = '/redirectTo'
  const entry = draft.entry!
  if (text === '') {
    if (entry.redirect === undefined) return out.refuse(field, siteMessages.notRedirected({ host: draft.host }))
    if (!hasRouting(withoutRedirect(entry))) return void (yield* removeSite(draft, { isAdministrator: false }))
    draft.edit(() => withoutRedirect(entry), field)
    return void draft.results.push(siteMessages.resultNames({ hosts }))
  }
  const hasScheme = /^https?:\/\//i.test(text)
  const given = URL.parse(hasScheme ? text : `https://${text}`)
  // `https:///app` would be read as the host `app`.
  if (
    given === null ||
    /^(https?:\/\/)?[/\\]/i.test(text) ||
    given.href !== `${given.origin}/` ||
    !/^\w[\w.-]*$/.test(given.hostname)
  )
    return out.refuse(field, siteMessages.invalidHost({ text }))
  const target = hasScheme || given.port !== '' ? given : new URL(siteOf(document, given.hostname)?.url ?? given)
  draft.edit(() => withWholeRedirect(entry, { status: 301, ...originFields(target), keepQuery: true }), field)
  warnOfMonitors(draft, draft.listeners)
  draft.results.push(siteMessages.resultDomainRedirected({ hosts, target: target.origin }))
}

/** A name of the site itself, such as its `www.` form, leaves its hosts and keeps its certificate. */
export function redirectFrom(draft: SiteDraft, wanted: NonNullable<EditBody['redirectFrom']>): void {
  const { document, out } = draft
  const field = '/redirectFrom'
  const entry = draft.entry!
  const { listener } = draft.main!
  const names = readHosts(wanted.hosts, listener.port, out).filter((name) => !entry.redirectFrom?.includes(name))
  // The name by which the site is addressed is the target, so it leads.
  const hosts = [...new Set([draft.host, ...entry.hosts])].filter((host) => !names.includes(host))
  const kept = entry.redirectFrom === undefined ? hosts : entry.hosts.filter((host) => hosts.includes(host))
  for (const name of names) {
    if (name.startsWith('*.')) out.refuse(field, siteMessages.invalidHost({ text: name }))
    else if (!entry.hosts.includes(name) && listenersOf(document, name).length > 0)
      out.refuse(field, siteMessages.otherSite({ host: name }))
  }
  const host = firstExactHost({ hosts: kept })
  if (host === undefined) return out.refuse(field, siteMessages.noRedirectTarget())
  const certificates = certificatesFor(draft, names, wanted)
  if (out.problems.length > 0 || names.length === 0) return
  draft.edit(
    (next) => ({ ...next, hosts: kept, redirectFrom: [...(entry.redirectFrom ?? []), ...names], ...certificates }),
    field,
  )
  draft.host = host
  draft.hosts = kept
  retarget(draft, names)
  draft.results.push(
    siteMessages.resultDomainRedirected({ hosts: names, target: new URL(urlOf(host, listener)).origin }),
  )
}

/** The fields of the entry that give further names a certificate. */
function certificatesFor(
  draft: SiteDraft,
  hosts: string[],
  { certificate, acme }: NonNullable<EditBody['redirectFrom']>,
): Partial<SiteEntry> {
  const { out } = draft
  const field = '/redirectFrom/certificate'
  const entry = draft.entry!
  if (certificate !== undefined && acme !== undefined)
    return out.refuse(field, siteMessages.exactlyOne({ fields: ['certificate', 'acme'] })) ?? {}
  if (!hasHttps(draft))
    return (certificate ?? acme) === undefined ? {} : (out.refuse(field, siteMessages.noTlsListener()) ?? {})
  const isAuto = entry.certificate === autoCertificate
  const { additionalCertificates: others = isAuto && entry.redirectFrom ? [autoCertificate] : [] } = entry
  const adding = (name: string): Partial<SiteEntry> => {
    const all = [...new Set([...others, name])].filter((one) => one === autoCertificate || one !== entry.certificate)
    if (entry.certificate === undefined) return { certificate: name }
    return all.length === 0 || (isAuto && all.join() === autoCertificate) ? {} : { additionalCertificates: all }
  }
  if (certificate !== undefined) {
    checkCertificate(draft, certificate, hosts)
    return adding(certificate)
  }
  if (isAuto && acme === undefined) return adding(autoCertificate)
  const find = certificateFinder(draft.document, draft.store)
  const own = (host: string): boolean =>
    certificateCovers(namesInCertificate(draft, entry.certificate ?? '') ?? new Set(), host)
  const missing = acme === undefined ? hosts.filter((host) => find(draft.main!.listener, host) === undefined) : hosts
  // A certificate that only another site brings must stay when that site goes.
  const borrowed = hosts.filter((host) => !own(host)).flatMap((host) => find(draft.main!.listener, host) ?? [])
  if (missing.length === 0)
    return borrowed.length === 0 || entry.certificate === undefined
      ? {}
      : { additionalCertificates: [...new Set([...others, ...borrowed])] }
  const model = orderOf(draft.document, entry.certificate)
  if ((acme ?? model) === undefined) return out.refuse(field, siteMessages.needsCertificate({ hosts: missing })) ?? {}
  const settings =
    acme === undefined
      ? { ...(model!.account && { account: model!.account }) }
      : orderFor(draft, acme, '/redirectFrom/acme')
  if (out.problems.length > 0) return {}
  const name = freeCertificateName(draft, missing[0]!)
  putOrder(draft, { name, hosts: missing, keyType: 'ec-p256', ...settings })
  out.steps.push(siteMessages.ordersAndRenews({ name }))
  return adding(name)
}
