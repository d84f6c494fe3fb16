/** No other setting may write the header of a SPIFFE id, or read the client's unverified copy of it. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { proxyRequestHeaders } from '../../config/rules/route.ts'
import { ownTemplates } from '../../config/rules/templates.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { variablesIn } from '../../config/values/variables.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { spiffeMessages } from './messages/en.ts'
import { normalName, spiffeHeadersOf } from './plan.ts'
import { partsOfSite, sitePartsWith, type SitePart } from '../../config/schema/site-parts.ts'
import { holdsOn } from '../../config/sites/site-index.ts'
import { matchesOf, rulesOf, type RuleOwner } from '../../config/schema/rule-parts.ts'

/** Every request header is compared with each of them. */
const maxHeaders = 16
const reserved =
  /^(x-client-cert-(verified|subject|fingerprint)|x-forwarded-(host|port)|x-real-ip|forwarded|via|http2-settings|(proxy-)?authorization|cookie|trace(parent|state)|x-haechi-who-answers)$/

type Owner = Listener | Route | SitePart['owner']

/** A JSON pointer, and the name of the header that the setting there uses. */
type HeaderUse = readonly [field: string, name: string | undefined]

export function* checkHeaders(document: ExpandedDocument, out: ProblemList): Steps {
  const refuseShared = (names: readonly string[], [field, name]: HeaderUse): void => {
    if (name !== undefined && names.includes(normalName(name))) out.add(field, spiffeMessages.headerInUse({ name }))
  }
  const providerHeaders = providerHeadersOf(document)
  const checkOwner = (owner: Owner, field: string, protocol: string, names: readonly string[]): void => {
    checkName(owner.spiffe?.header, protocol, `${field}/spiffe/header`, out)
    for (const use of headerUsesOf(owner, field)) refuseShared(names, use)
    for (const name of providerHeaders.get(owner.auth?.provider) ?? [])
      refuseShared(names, [`${field}/auth/provider`, name])
  }
  const ofSites = sitePartsWith(document, 'spiffe').filter(({ owner }) => owner.spiffe!.header !== undefined)
  const namesIn = (parts: readonly SitePart[]): string[] => [
    ...new Set(parts.map(({ owner }) => normalName(owner.spiffe!.header!))),
  ]
  const byListener = new Map<string, readonly string[]>()
  for (const [i, listener] of document.listeners.entries()) {
    // A site must not keep a controller from changing its listeners.
    const hasSites = listener.protocol.startsWith('http') && listener.managedBy === undefined
    const parts = hasSites ? ofSites.filter(({ site }) => holdsOn(site, listener.name)) : []
    const names = [...new Set([...spiffeHeadersOf(listener), ...namesIn(parts)])]
    if (names.length === 0) continue
    if (names.length > maxHeaders) {
      out.add(`/listeners/${i}/routes`, spiffeMessages.tooManyHeaders({ max: maxHeaders }))
      continue
    }
    byListener.set(listener.name, names)
    for (const [at, { key = '' }] of (document.maps ?? []).entries())
      for (const use of headersIn(key, `/maps/${at}/key`)) refuseShared(names, use)
    for (const [j, owner] of [listener, ...listener.routes].entries())
      yield checkOwner(owner, j === 0 ? `/listeners/${i}` : `/listeners/${i}/routes/${j - 1}`, listener.protocol, names)
  }
  const all = [...new Set([...byListener.values(), namesIn(ofSites)].flat())]
  if (all.length === 0) return
  for (const [index, site] of document.sites?.entries() ?? []) {
    const names = site.listeners?.flatMap((name) => byListener.get(name) ?? []) ?? all
    for (const { owner, field } of partsOfSite(site, index)) yield checkOwner(owner, field, 'https', names)
  }
}

function checkName(name: string | undefined, protocol: string, field: string, out: ProblemList): void {
  if (name === undefined) return
  const normal = normalName(name)
  if (protocol !== 'https') out.add(field, spiffeMessages.needsHttps())
  else if (proxyRequestHeaders.includes(normal) || reserved.test(normal))
    out.add(field, rulesMessages.headerReserved({ name }))
}

function* headerUsesOf(owner: Owner, field: string): Generator<HeaderUse> {
  yield [`${field}/rateLimit/header`, owner.rateLimit?.header]
  for (const [at, { name }] of (owner.headers?.setRequest ?? []).entries())
    yield [`${field}/headers/setRequest/${at}/name`, name]
  for (const template of ownTemplates(owner, field)) yield* headersIn(template.text, template.field)
  if ('routes' in owner) {
    yield [`${field}/requestId/header`, owner.requestId?.header]
    yield [`${field}/clientAddress/header`, owner.clientAddress?.header]
  }
  for (const [{ headers }, match] of matchesOf(owner as RuleOwner, field))
    for (const [at, { name }] of headers.entries()) yield [`${match}/headers/${at}/name`, name]
  for (const { rule, field: at, isResponse } of rulesOf(owner as RuleOwner, field)) {
    if (isResponse) continue
    yield [`${at}/setHeader/name`, rule.setHeader?.name]
    yield [`${at}/removeHeader`, rule.removeHeader]
  }
}

function* headersIn(template: string, field: string): Generator<HeaderUse> {
  if (!template.includes('{header.')) return
  for (const { variable, argument } of variablesIn(template)) if (variable === 'header') yield [field, argument]
}

/** The identity headers of each authentication provider. */
function providerHeadersOf({ authProviders }: ExpandedDocument): Map<string | undefined, readonly string[]> {
  const headers = new Map<string | undefined, readonly string[]>()
  for (const provider of authProviders === undefined ? [] : Object.values(authProviders).flat()) {
    if ('identityHeaders' in provider)
      headers.set(provider.name, [...provider.identityHeaders, ...(provider.renamedHeaders ?? []).map(({ to }) => to)])
    if ('claimHeaders' in provider)
      headers.set(
        provider.name,
        provider.claimHeaders.map(({ header }) => header),
      )
  }
  return headers
}
