/** Keeps the certificates of a site's listeners in step with its names. Pure. */
import type { Steps } from '../../../base/slices/steps.ts'
import { certificateNamesOf } from '../../../config/schema/certificate-names.ts'
import type { ConfigurationDocument, Listener } from '../../../config/schema/document.ts'
import { listenersOf, namesOn, siteNames } from '../../../config/sites/reach.ts'
import { listsOnly, namesOf } from '../../../config/sites/route-hosts.ts'
import { isDenyRoute } from '../../../config/values/guards.ts'
import { certificateCovers } from '../../../config/values/host-patterns.ts'
import { without } from '../../../config/values/fields.ts'
import type { EditBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { checkCertificate, withOrder } from '../publish/certificate.ts'
import { mayMatch } from '../publish/placement.ts'
import { selectionOf } from '../../../traffic/certificates/selection.ts'
import type { SiteDraft } from './draft.ts'

type Tls = NonNullable<Listener['tls']>
type Acme = NonNullable<ConfigurationDocument['acme']>

export interface ListedCertificate {
  readonly name: string
  readonly hosts: ReadonlySet<string>
}

export const tlsListenersOf = ({ routes }: SiteDraft): Listener[] => [
  ...new Set(routes.flatMap(({ listener, route }) => (listener.tls && route.passthrough !== true ? listener : []))),
]

/** The names of the other sites that a listener may serve. */
export function* neighborsOn(
  { original, hosts, redirectedHosts, store }: SiteDraft,
  listener: Listener,
): Steps<string[]> {
  const { certificates, certificateByHost = [] } = listener.tls!
  const names = new Set([...namesOn(listener), ...certificateByHost.map(({ host }) => host.toLowerCase())])
  // A site may reach this listener only through routes for all hosts.
  for (const host of [
    ...siteNames(original.document),
    ...certificates.flatMap((name) => [...(store.hostsOf(name) ?? [])]),
  ]) {
    if (names.has(host)) continue
    if (listenersOf(original.document, host).some(({ name }) => name === listener.name)) names.add(host)
    yield
  }
  return [...names.difference(new Set([...original.hosts, ...hosts, ...redirectedHosts]))]
}

export const orderOf = ({ acme }: ConfigurationDocument, name: string): Acme['certificates'][number] | undefined =>
  acme?.certificates.find((order) => order.name === name)

/** The certificates of a listener that are, or will be, valid for one of `wanted`. */
export function* certificatesFor(
  { document, store }: SiteDraft,
  { tls }: Listener,
  wanted: readonly string[],
): Steps<ListedCertificate[]> {
  const ordered = new Map(document.acme?.certificates.map(({ name, hosts }) => [name, hosts]))
  const found: ListedCertificate[] = []
  for (const name of tls?.certificates ?? []) {
    const hosts = new Set(ordered.get(name) ?? store.hostsOf(name))
    if (wanted.some((host) => certificateCovers(hosts, host))) found.push({ name, hosts })
    yield
  }
  return found
}

/** Whether the listener may serve a host of the certificate that is not one of `own`. */
export function servesOthers(
  { pool, routes }: Listener,
  { hosts }: ListedCertificate,
  own: readonly string[],
): boolean {
  const others = [...hosts].filter((host) => !own.includes(host))
  return (
    listsOthers(routes, hosts, own) ||
    (others.length > 0 && pool !== undefined) ||
    routes.some((route) => !isDenyRoute(route) && !listsOnly(route, own) && mayMatch(route, others))
  )
}

/** Whether a route names a host of a certificate that is not one of `own`. */
export const listsOthers = (routes: Listener['routes'], hosts: ReadonlySet<string>, own: readonly string[]): boolean =>
  routes.some((route) => namesOf(route).some((host) => !own.includes(host) && certificateCovers(hosts, host)))

/** Whether anything but these listeners uses a certificate. */
export function isUsedElsewhere(document: ConfigurationDocument, name: string, own: readonly Listener[]): boolean {
  const listeners = document.listeners.filter((listener) => !own.some((one) => one.name === listener.name))
  return certificateNamesOf({ ...document, listeners }).some((use) => use.name === name)
}

/** Without hosts, the certificate is no longer ordered. */
export function setOrderedHosts(draft: SiteDraft, name: string, hosts: readonly string[]): void {
  const acme = draft.document.acme!
  const certificates = acme.certificates.flatMap((order) =>
    order.name !== name ? order : hosts.length === 0 ? [] : { ...order, hosts: [...hosts] },
  )
  draft.set({ acme: { ...acme, certificates } })
}

export function* updateCertificates(
  draft: SiteDraft,
  { certificate, acme }: EditBody,
  added: readonly string[],
  removed: readonly string[],
): Steps {
  const { out, hosts, store } = draft
  const listeners = tlsListenersOf(draft)
  if (certificate !== undefined && acme !== undefined)
    return out.refuse('/certificate', siteMessages.exactlyOne({ fields: ['certificate', 'acme'] }))
  if ((certificate ?? acme) !== undefined && listeners.length === 0)
    return out.refuse('/certificate', siteMessages.noTlsListener())
  if (certificate !== undefined) {
    checkCertificate(draft.document, store, certificate, hosts, out)
    if (store.hostsOf(certificate) === undefined) listUntilIssued(draft, certificate)
    else {
      draft.certificate = certificate
      for (const listener of listeners) yield* replace(draft, listener, certificate, [...hosts, ...removed])
    }
  } else if (acme !== undefined) {
    const order = withOrder(draft.document.acme, store, acme, { hosts: [...hosts], listeners: draft.listeners }, out)
    draft.set({ acme: order.acme as Acme })
    listUntilIssued(draft, order.name)
  } else if (added.length > 0) for (const listener of listeners) yield* extend(draft, listener, added, removed)
  dropAssignments(draft, removed)
  if (removed.length > 0) for (const listener of tlsListenersOf(draft)) yield* shrink(draft, listener, removed)
}

function listUntilIssued(draft: SiteDraft, name: string): void {
  for (const { name: listener, tls } of tlsListenersOf(draft))
    draft.setListener(listener, { tls: { ...tls!, certificates: [...new Set([...tls!.certificates, name])] } })
  draft.out.warnings.push(siteMessages.keepsUntilIssued({ name }))
}

const withAssignments = (tls: Tls, certificateByHost: NonNullable<Tls['certificateByHost']>): Tls =>
  certificateByHost.length === 0 ? without(tls, 'certificateByHost') : { ...tls, certificateByHost }

/** Removes the entries of `certificateByHost` for these names. */
export function dropAssignments(draft: SiteDraft, hosts: readonly string[]): void {
  for (const { name, tls } of draft.listeners) {
    const kept = tls?.certificateByHost?.filter(({ host }) => !hosts.includes(host.toLowerCase()))
    if (kept !== undefined) draft.setListener(name, { tls: withAssignments(tls!, kept) })
  }
}

/** The new certificate takes the position of an old one, because a listener's first certificate is its default. */
function* replace(draft: SiteDraft, listener: Listener, wanted: string, own: readonly string[]): Steps {
  const { store, out } = draft
  const tls = listener.tls!
  const select = yield* selectionOf(tls, store)
  const others = (yield* neighborsOn(draft, listener)).map((host) => [host, select(host)] as const)
  const needed = new Set(others.map(([, name]) => name))
  const replaced = new Set(own.map(select))
  const covered = store.hostsOf(wanted)!
  const gone: string[] = []
  for (const old of yield* certificatesFor(draft, listener, own)) {
    yield
    if (old.name === wanted) continue
    const isSucceeded = replaced.has(old.name) && [...old.hosts].every((host) => certificateCovers(covered, host))
    if (!needed.has(old.name) && (isSucceeded || !servesOthers(listener, old, own))) gone.push(old.name)
    else if (replaced.has(old.name)) out.warnings.push(siteMessages.sharedCertificate({ name: old.name }))
  }
  const certificates = [...new Set([...tls.certificates.map((name) => (gone.includes(name) ? wanted : name)), wanted])]
  const choices = [...others, ...draft.hosts.map((host) => [host, wanted] as const)]
  draft.setListener(listener.name, { tls: yield* assigning(draft, { ...tls, certificates }, choices) })
  for (const name of gone) retire(draft, name, listener)
}

/** Assigns each host its certificate where the list alone would select another. A wildcard's entry affects exact names. */
function* assigning(
  { store }: SiteDraft,
  tls: Tls,
  choices: readonly (readonly [string, string | undefined])[],
): Steps<Tls> {
  const certificateByHost: NonNullable<Tls['certificateByHost']> = []
  for (const isWildcard of [true, false]) {
    const select = yield* selectionOf({ ...tls, certificateByHost }, store)
    for (const [host, certificate] of choices)
      if (host.startsWith('*.') === isWildcard && certificate !== undefined && select(host) !== certificate)
        certificateByHost.push({ host, certificate })
  }
  return withAssignments(tls, certificateByHost)
}

/** A new name gets the certificate that is assigned to the site, if that covers it. */
function extendAssignment(draft: SiteDraft, { name, tls }: Listener, added: readonly string[]): void {
  const entries = tls!.certificateByHost?.filter(({ host }) => !added.includes(host.toLowerCase())) ?? []
  const { certificate } = entries.find(({ host }) => draft.original.hosts.includes(host.toLowerCase())) ?? {}
  if (certificate === undefined) return
  const hosts = added.filter((host) => certificateCovers(draft.store.hostsOf(certificate) ?? new Set(), host))
  draft.setListener(name, { tls: withAssignments(tls!, [...entries, ...hosts.map((host) => ({ host, certificate }))]) })
}

/** Reports that a certificate has left a listener, and ends its renewal if nothing else uses it. */
function retire(draft: SiteDraft, name: string, listener: Listener): void {
  draft.out.steps.push(siteMessages.detachesCertificate({ name, listener: listener.name }))
  if (orderOf(draft.document, name) === undefined || isUsedElsewhere(draft.document, name, [])) return
  setOrderedHosts(draft, name, [])
  draft.out.steps.push(siteMessages.endsRenewal({ name }))
}

/** Adds the names that no certificate covers to the site's managed one. It is served until its successor is issued. */
function* extend(draft: SiteDraft, listener: Listener, added: readonly string[], removed: readonly string[]): Steps {
  extendAssignment(draft, listener, added)
  const present = yield* certificatesFor(draft, listener, [...draft.hosts, ...removed])
  const missing = added.filter((host) => !present.some(({ hosts }) => certificateCovers(hosts, host)))
  if (missing.length === 0) return
  const [order] = present.flatMap(({ name }) => orderOf(draft.document, name) ?? [])
  if (order === undefined) return draft.out.refuse('/certificate', siteMessages.needsCertificate({ hosts: missing }))
  draft.out.trace(`/acme/certificates/${draft.document.acme!.certificates.indexOf(order)}`, '/hosts')
  setOrderedHosts(draft, order.name, [...order.hosts, ...missing])
  draft.out.steps.push(siteMessages.extendsOrder({ name: order.name, hosts: missing }))
}

/** A name that no longer points to the cluster would fail the renewal for all other names. */
function* shrink(draft: SiteDraft, listener: Listener, removed: readonly string[]): Steps {
  let { certificates } = listener.tls!
  for (const { name } of yield* certificatesFor(draft, listener, removed)) {
    const ordered = orderOf(draft.document, name)?.hosts ?? []
    const hosts = ordered.filter(
      (host) => removed.includes(host) && !listsOthers(listener.routes, new Set([host]), removed),
    )
    if (hosts.length === 0 || isUsedElsewhere(draft.document, name, draft.listeners)) continue
    if (hosts.length < ordered.length) {
      setOrderedHosts(
        draft,
        name,
        ordered.filter((host) => !hosts.includes(host)),
      )
      draft.out.steps.push(siteMessages.shrinksOrder({ name, hosts }))
    } else {
      certificates = certificates.filter((one) => one !== name)
      draft.setListener(listener.name, { tls: { ...listener.tls!, certificates } })
      retire(draft, name, listener)
    }
  }
}
