/** Turns the routes of an imported document into entries of `sites`, where no request changes its result. Pure. */
import { atOnce } from '../base/slices/steps.ts'
import { convertSites } from '../config/adoption/convert.ts'
import type { CertificateOf } from '../config/adoption/front.ts'
import type { ConfigurationDocument } from '../config/schema/document.ts'
import type { SiteEntry } from '../config/schema/site.ts'
import { aliasesOf, siteNames } from '../config/sites/reach.ts'
import { validateDocument } from '../config/validate.ts'
import { sameValue } from '../config/values/compare.ts'
import type { Draft } from './draft/draft.ts'
import type { EntryOffer } from './entry-offer.ts'
import { Revision } from '../config/revision/revision.ts'

export function withEntries(routed: ConfigurationDocument, draft: Draft, offer: EntryOffer): ConfigurationDocument {
  const { except = [], present = [] } = offer
  const own = new Set(routed.listeners.map(({ name }) => name))
  const elsewhere = present.filter(({ listeners }) => !listeners.every((name) => own.has(name)))
  const kept = new Set([...except, ...elsewhere.flatMap(({ hosts }) => hosts)])
  const revision = new Revision(routed)
  const names = siteNames(revision.expanded).filter(
    (name) => !aliasesOf(revision.expanded, name).some((one) => kept.has(one)),
  )
  const { document } = atOnce(convertSites(revision, names, certificateChoiceOf(draft)))
  return withNamedListeners(document) ?? routed
}

/** The cluster that gets the file may have another first VIP, or the same address under another name. */
function withNamedListeners(document: ConfigurationDocument): ConfigurationDocument | undefined {
  const isOnVip = ({ listen }: SiteEntry): boolean => listen?.some(({ vip }) => vip !== undefined) ?? true
  if (document.sites?.some(isOnVip) !== true) return document
  const revision = new Revision(document)
  const { sites: placed, document: expanded } = revision.expansion
  const sites = document.sites.map((site) => {
    const listeners = placed.get(site.name)!.homes.map(({ listener }) => listener)
    if (!isOnVip(site)) return site
    return listeners.every((listener) => document.listeners.includes(listener))
      ? { ...site, listen: listeners.map(({ name }) => ({ listener: name })) }
      : { listen: [{ vip: document.vips[0]!.name }], ...site }
  })
  const result = validateDocument({ ...document, sites })
  return result.ok && sameValue(revision.next(result.document).expanded, expanded) ? result.document : undefined
}

/** The importers read no certificate, so they know only a listener's only one, and what the file says about a host. */
function certificateChoiceOf({ certificatesByHost }: Draft): CertificateOf {
  return ({ tls }, host) => {
    const { certificates = [] } = tls ?? {}
    const named = [...(certificatesByHost.get(host) ?? [])].filter((name) => certificates.includes(name))
    const [only, other] = named.length > 0 ? named : certificates
    return other === undefined ? only : undefined
  }
}
