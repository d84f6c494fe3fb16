/** Redirects a whole domain: the site's own names to another host, or further names to the site. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Route } from '../../../config/schema/document.ts'
import { type HttpListener, listenersOf } from '../../../config/sites/reach.ts'
import { listsAny, namesOf, withoutNames } from '../../../config/sites/route-hosts.ts'
import { certificateCovers } from '../../../config/values/host-patterns.ts'
import type { EditBody, SiteSettings } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { readHosts } from '../publish/addresses.ts'
import { checkCertificate, withOrder } from '../publish/certificate.ts'
import { siteOf, urlOf } from '../site.ts'
import { certificatesFor, orderOf, tlsListenersOf } from './certificates.ts'
import type { SiteDraft } from './draft.ts'
import { servesChallenges } from './inherited.ts'
import { removeFromEntries } from './entries.ts'
import { retarget } from './names.ts'
import {
  isDomainRedirect,
  originFields,
  originText,
  refuseLoops,
  warnOfMonitors,
  withRedirectFirst,
} from './redirect-routes.ts'

type Acme = NonNullable<ConfigurationDocument['acme']>
type From = NonNullable<EditBody['redirectFrom']>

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

const withoutRedirect = ({ routes }: HttpListener, hosts: readonly string[]): Route[] =>
  routes.flatMap((route) => (isDomainRedirect(route) ? withoutNames(route, hosts) : route))

function claimRedirect(draft: SiteDraft, hosts: readonly string[], target: URL, field: string): void {
  draft.claims.push({
    field,
    text: siteMessages.resultDomainRedirected({ hosts, target: target.origin }),
    covers: ({ host }) => hosts.includes(host),
    holds: ({ after: { route } }) =>
      route !== undefined && (route.redirect?.host === target.hostname || servesChallenges(route)),
  })
  refuseLoops(draft, [...hosts, target.hostname], field)
}

/** Whether the names have nothing but their redirect, so that ending it removes them. */
export function isOnlyRedirect({ routes, hosts }: SiteDraft): boolean {
  const own = routes.map(({ route }) => route).filter((route) => listsAny(route, hosts) && !servesChallenges(route))
  return own.length > 0 && own.every(isDomainRedirect)
}

/** The site's other routes stay behind the redirect, and serve again when it ends. Empty `text` ends it. */
export function redirectTo(draft: SiteDraft, text: string): void {
  const { document, hosts, listeners, out } = draft
  const field = '/redirectTo'
  if (text === '') {
    if (!domainRedirectsOf(draft).some(({ from }) => hosts.includes(from)))
      return out.refuse(field, siteMessages.notRedirected({ host: draft.host }))
    for (const listener of listeners) draft.setListener(listener.name, { routes: withoutRedirect(listener, hosts) })
    return void draft.claims.push({
      field,
      text: siteMessages.resultNames({ hosts }),
      covers: ({ host }) => hosts.includes(host),
      holds: ({ after: { route } }) => route === undefined || !isDomainRedirect(route),
    })
  }
  const hasScheme = /^https?:\/\//i.test(text)
  const given = URL.parse(hasScheme ? text : `https://${text}`)
  if (given === null || given.href !== `${given.origin}/` || !/^\w[\w.-]*$/.test(given.hostname))
    return out.refuse(field, siteMessages.invalidHost({ text }))
  if (hosts.includes(given.hostname)) return out.refuse(field, siteMessages.redirectsLoop({ url: given.href }))
  const target = hasScheme || given.port !== '' ? given : new URL(siteOf(document, given.hostname)?.url ?? given)
  for (const listener of listeners) {
    const redirect = { status: 301, ...originFields(target) } as const
    draft.setListener(listener.name, {
      routes: withRedirectFirst(listener, withoutRedirect(listener, hosts), hosts, redirect),
    })
    warnOfMonitors(draft, listener)
  }
  claimRedirect(draft, hosts, target, field)
}

/** A name of the site itself, such as its `www.` form, leaves the site and keeps its certificate. */
export function* redirectFrom(draft: SiteDraft, wanted: From): Steps {
  const { document, out } = draft
  const field = '/redirectFrom'
  const names = readHosts(wanted.hosts, draft.main.listener.port, out)
  const kept = draft.hosts.filter((host) => !names.includes(host))
  const host = [draft.host, ...kept].find((one) => kept.includes(one) && !one.startsWith('*.'))
  for (const name of names) {
    if (name.startsWith('*.')) out.refuse(field, siteMessages.invalidHost({ text: name }))
    else if (!draft.hosts.includes(name) && listenersOf(document, name).length > 0)
      out.refuse(field, siteMessages.otherSite({ host: name }))
  }
  if (host === undefined) return out.refuse(field, siteMessages.noRedirectTarget())
  if (out.problems.length > 0) return
  const target = new URL(urlOf(host, draft.main.listener))
  yield* certify(draft, names, wanted)
  const aliases = names.filter((name) => draft.hosts.includes(name))
  removeFromEntries(draft, aliases)
  draft.host = host
  draft.hosts = kept
  draft.redirectedHosts = names
  retarget(draft, aliases)
  for (const { name: listener } of draft.listeners)
    for (const name of names) {
      const present = draft.listener(listener)
      const routes = present.routes.flatMap((route) => withoutNames(route, [name]))
      const redirect = { status: 301, ...originFields(target) } as const
      draft.setListener(listener, { routes: withRedirectFirst(present, routes, [name], redirect) })
      yield
    }
  claimRedirect(draft, names, target, field)
}

/** An order of their own, so that names that do not point here yet cannot fail the renewal of the site. */
function* certify(draft: SiteDraft, hosts: string[], { certificate, acme }: From): Steps {
  const { document, store, out } = draft
  const field = '/redirectFrom/certificate'
  const listeners = tlsListenersOf(draft)
  if (certificate !== undefined && acme !== undefined)
    return out.refuse(field, siteMessages.exactlyOne({ fields: ['certificate', 'acme'] }))
  if (listeners.length === 0)
    return (certificate ?? acme) === undefined ? undefined : out.refuse(field, siteMessages.noTlsListener())
  let name = certificate
  if (name !== undefined) checkCertificate(document, store, name, hosts, out)
  else {
    const missing = new Set(acme === undefined ? [] : hosts)
    for (const listener of listeners) {
      const present = yield* certificatesFor(draft, listener, hosts)
      for (const host of hosts) if (!present.some((one) => certificateCovers(one.hosts, host))) missing.add(host)
    }
    if (missing.size === 0) return
    const own = yield* certificatesFor(draft, listeners[0]!, draft.hosts)
    const [model] = own.flatMap((one) => orderOf(document, one.name) ?? [])
    const settings = acme ?? (model && (model.account === undefined ? {} : { account: model.account }))
    if (settings === undefined) return out.refuse(field, siteMessages.needsCertificate({ hosts: [...missing] }))
    const order = withOrder(document.acme, store, settings, { hosts: [...missing], listeners: draft.listeners }, out)
    draft.set({ acme: order.acme as Acme })
    name = order.name
  }
  for (const { name: listener, tls } of listeners)
    draft.setListener(listener, { tls: { ...tls!, certificates: [...new Set([...tls!.certificates, name])] } })
}
