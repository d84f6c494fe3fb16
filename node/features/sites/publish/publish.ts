/** Turns a request to publish a site into its entry. The caller validates and applies the document. */
import { addressesOf } from '../../../config/values/listener-address.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Listener } from '../../../config/schema/document.ts'
import type { SiteEntry } from '../../../config/schema/site.ts'
import { reachedRoutes, siteNames } from '../../../config/sites/reach.ts'
import { freeName } from '../../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../../config/sites/site-index.ts'
import { without } from '../../../config/values/fields.ts'
import { isEnabled, isGuard } from '../../../config/values/guards.ts'
import { defaultPorts, serverText } from '../../../config/values/server-url.ts'
import { healthStatuses } from '../../../config/expansion/web-defaults.ts'
import type { PublishBody, SitePreview } from '../api-schemas.ts'
import { SiteDraft } from '../edit/draft.ts'
import { withListen } from '../edit/endpoints.ts'
import { placeOf } from '../edit/place.ts'
import { membersFor } from '../edit/servers.ts'
import { siteMessages } from '../messages/en.ts'
import { urlOf } from '../site.ts'
import { readHosts, readServers } from '../edit/addresses.ts'
import { keepChallenges, withChosenCertificate, type CertificateStore } from '../edit/certificate-choice.ts'
import { Findings } from '../edit/findings.ts'
import { withMonitor } from './monitor.ts'
import { checkPlacement } from './placement.ts'
import type { Revision } from '../../../config/revision/revision.ts'

export interface Publication {
  readonly out: Findings
  /** Undefined if `out` has problems. The document's new parts have no defaults yet. */
  readonly site?: Pick<SitePreview, 'host' | 'url' | 'listener'> & { readonly input: ConfigurationDocument }
}

export function* publish(active: Revision, store: CertificateStore, body: PublishBody): Steps<Publication> {
  const { httpsPort = defaultPorts.https, httpPort = defaultPorts.http, healthPath, serverTls, bypass = [] } = body
  const isSecure = body.tls !== false
  const read = new Findings()
  const hosts = readHosts(body.hosts, isSecure ? httpsPort : httpPort, read)
  const draft = new SiteDraft(active, hosts[0] ?? '', store)
  const { out } = draft
  out.problems.push(...read.problems)
  checkChoices(body, out)
  const servers = readServers(body.servers, '/servers', out)
  const place = placeOf(draft, body)
  const isHttps = servers[0]?.scheme === 'https'
  if (serverTls !== undefined && !isHttps) out.refuse('/serverTls', siteMessages.needsHttpsServers())
  const { byHost, byName } = siteIndexOf(active.stored.sites)
  const [policy, other] = new Set<SiteEntry>(hosts.flatMap((host) => byHost.get(host) ?? []))
  const taken =
    [draft.entry, draft.redirector, other, policy?.listeners && policy].find(Boolean) ??
    (policy && active.expansion.sites.get(policy.name)?.site.entry)
  if (taken !== undefined) out.refuse('/hosts', siteMessages.siteExists({ name: taken.name }))
  else
    for (const host of new Set(hosts).intersection(new Set(siteNames(draft.document))))
      out.refuse('/hosts', siteMessages.isServed({ host }))
  if (place === undefined || out.problems.length > 0) return { out }

  const pools = new Set(draft.document.pools.map(({ name }) => name))
  const name = policy?.name ?? freeName(hosts[0]!, { has: (one) => byName.has(one) || pools.has(one) })
  const poolName = freeName(name, pools)
  let entry: SiteEntry = {
    ...policy,
    name,
    hosts: [...new Set([...hosts, ...(policy?.hosts ?? [])])],
    servers: membersFor(servers),
    ...(poolName !== name && { poolName }),
    ...(healthPath !== undefined && { healthCheck: { path: healthPath } }),
    ...(isHttps && { serverTls: { enabled: true, ...serverTls } as NonNullable<SiteEntry['serverTls']> }),
  }
  const [path, statuses] =
    healthPath === undefined ? ['/', healthStatuses.withoutPath] : [healthPath, healthStatuses.withPath]
  out.steps.push(
    siteMessages.addsSite({ name, hosts }),
    siteMessages.addsPool({ name: poolName, servers: servers.map(serverText), path, statuses }),
  )
  entry = withChosenCertificate(draft, entry, body, '')
  const named = (body.vip ?? body.address ?? body.newVip) !== undefined && place
  entry = withListen(draft, entry, [
    { ...named, httpsPort: isSecure ? httpsPort : 0, httpPort: isSecure && body.redirect === false ? 0 : httpPort },
  ])
  const before = draft.document
  draft.bypass.confirmed = bypass
  draft.replaceEntry(siteIndexOf(draft.stored.sites).byName.get(name), entry)
  const index = draft.stored.sites!.indexOf(entry)
  const fields = {
    servers: '/servers',
    healthCheck: '/healthPath',
    serverTls: '/serverTls',
    hosts: '/hosts',
    certificate: body.acme ? '/acme' : '/certificate',
  }
  for (const [field, inRequest] of Object.entries(fields)) out.trace(`/sites/${index}/${field}`, inRequest)
  out.trace(`/sites/${index}`, isSecure ? '/httpsPort' : '/httpPort')
  const { problems, sites } = draft.expansion
  const { homes } = sites.get(name)!
  for (const { listener, httpsPort: target } of homes) {
    const known = before.listeners.find(
      (one) =>
        one.port === listener.port && addressesOf(one, before).join() === addressesOf(listener, draft.document).join(),
    )
    entry = { ...(yield* describeHome(draft, known, listener, hosts, target !== undefined)), ...entry }
    for (const { address, port } of servers.filter((one) => one.port === listener.port)) {
      if (addressesOf(listener, draft.document).includes(address))
        out.refuse('/servers', siteMessages.serverIsListener())
      if (hosts.includes(address) && port > 0) out.warnings.push(siteMessages.serverIsHost({ host: address }))
    }
  }
  if (out.problems.length === 0) out.problems.push(...problems.map((problem) => out.inRequest(problem)))
  for (const [at, route] of bypass.entries())
    if (!draft.bypass.needed.has(route)) out.refuse(`/bypass/${at}`, siteMessages.needlessBypass({ route }))
  if (out.problems.length > 0) return { out }
  draft.edit(() => entry)
  keepChallenges(draft)
  const main = homes[0]!.listener as Listener & { readonly protocol: 'http' | 'https' }
  const monitors = body.monitor && withMonitor(active.stored, body, hosts, main, out)
  if (out.problems.length > 0) return { out }
  const input = { ...draft.stored, ...(monitors && { monitors }) } as ConfigurationDocument
  return { out, site: { input, host: hosts[0]!, url: urlOf(hosts[0]!, main), listener: main.name } }
}

/** @param known the listener before the site. @returns the guards that the site takes over from its routes */
function* describeHome(
  draft: SiteDraft,
  known: Listener | undefined,
  listener: Listener,
  hosts: readonly string[],
  redirects: boolean,
): Steps<object> {
  const { out } = draft
  const { name, port, protocol } = listener
  if (known === undefined)
    out.steps.push(
      siteMessages.addsListener({ name, address: addressesOf(listener, draft.document).join(), port: String(port) }),
    )
  if (redirects) out.steps.push(siteMessages.addsRedirect({ listener: name }))
  if (known === undefined) return {}
  if (!isEnabled(known)) out.refuse(`/${protocol}Port`, siteMessages.listenerDisabled({ name }))
  const guards = yield* checkPlacement(draft, known, hosts)
  if (!redirects) return without(guards, 'clientAddress')
  if (
    [known, ...reachedRoutes(known, hosts[0]!)].some(isGuard) ||
    Object.keys(guards).length > 0 ||
    (known.allow ?? known.deny) !== undefined
  )
    out.warnings.push(siteMessages.guardsStayOnHttp({ listener: name }))
  return {}
}

function checkChoices(body: PublishBody, out: Findings): void {
  const { httpsPort = defaultPorts.https, httpPort = defaultPorts.http } = body
  if ([body.certificate !== undefined, body.acme !== undefined, body.tls === false].filter(Boolean).length !== 1)
    out.refuse('/certificate', siteMessages.exactlyOne({ fields: ['certificate', 'acme', 'tls: false'] }))
  if (body.httpPort === defaultPorts.https) out.refuse('/httpPort', siteMessages.plainOnTlsPort())
  if (body.tls === false) {
    if (body.httpsPort !== undefined) out.refuse('/httpsPort', siteMessages.needsTls())
    if (body.redirect === true) out.refuse('/redirect', siteMessages.needsTls())
  } else if (body.redirect === false) {
    if (body.httpPort !== undefined) out.refuse('/httpPort', siteMessages.needsRedirect())
  } else if (httpPort === httpsPort) out.refuse('/httpPort', siteMessages.samePorts())
}
