/** The workers' TLS settings for listeners and pools. Certificates are only named, and arrive separately. Pure. */
import { tlsWithIdentity } from '../../../config/rules/member-identity.ts'
import { ordersOf, type Order } from '../../../config/schema/acme-orders.ts'
import type { EffectiveDocument, ExpandedMember, Listener, Pool } from '../../../config/schema/document.ts'
import { durationMs } from '../../../config/values/duration.ts'
import { policyOf, type TlsPolicy } from '../../../config/values/tls-policy.ts'
import { trustDomainOf } from '../../../base/x509/spiffe-id.ts'
import type { SiteNeeds } from '../../../config/sites/site-needs.ts'

export interface ListenerTlsPlan extends TlsPolicy {
  readonly certificates: readonly string[]
  readonly certificateByHost?: readonly { readonly host: string; readonly certificate: string }[]
  /** Those of `certificates` that ACME issues, so that they may not exist yet. */
  readonly managed: readonly Order[]
  readonly strict: boolean
  readonly alpn: readonly string[]
  readonly tickets: boolean
  readonly clientCertificate: 'none' | 'optional' | 'required'
  /** Empty: none. */
  readonly authority: string
  /** The SPIFFE trust domain of each CA that has one. Its certificates of other trust domains are not trusted. */
  readonly trustDomains?: readonly (readonly [string, string])[]
  /** Server names whose clients are asked for a certificate, each with its CA. */
  readonly hostAuthorities?: readonly (readonly [string, string])[]
  /** Those of these names that have `access.maxIntermediates`. */
  readonly chainLimitedHosts?: readonly string[]
  readonly forwardHeaders: boolean
  readonly handshakeMs: number
  readonly maxHandshakes: number
}

export interface PoolTlsPlan extends TlsPolicy {
  readonly verify: boolean
  /** The certificate is verified by its CA alone. */
  readonly anyName?: boolean
  /** Patterns, of which one must match the member's SPIFFE id. */
  readonly spiffeIds?: readonly string[]
  /** The trust domain of `spiffeIds`. */
  readonly trustDomain?: string
  /** Empty: the system's CA certificates. */
  readonly authority: string
  /** The pool's `serverName`, or else the member's DNS name; empty: it has neither. */
  readonly serverName: string
  /** The pool has no `serverName`, so the Host of a request takes its place. */
  readonly followsHost?: boolean
  /** Empty: none. */
  readonly certificate: string
  readonly alpn: readonly string[]
  readonly sessionReuse: boolean
}

/** Undefined: connections of the listener are plain. */
export function listenerTlsOf(
  listener: Listener,
  document: EffectiveDocument,
  sites?: SiteNeeds,
): ListenerTlsPlan | undefined {
  const { tls } = listener
  if (tls === undefined || (listener.protocol !== 'https' && listener.protocol !== 'tcp')) return undefined
  const names = new Set(document.acme === undefined ? [] : tls.certificates)
  const offersHttp2 = listener.http2?.enabled ?? tls.alpn.length === 0
  const hostAuthorities = listener.routes.flatMap(({ access, hosts }) => {
    const authority = access?.enabled === false ? undefined : access?.clientAuthority
    return authority === undefined ? [] : hosts.map((host) => [host.toLowerCase(), authority] as const)
  })
  // The CA of a host replaces the listener's in the handshake, so a site would lift the listener's own check.
  if (tls.clientAuth.mode === 'none') for (const entry of sites?.hostAuthorities ?? []) hostAuthorities.push(entry)
  const chainLimitedHosts = listener.routes
    .flatMap(({ access, hosts }) => (access?.enabled === false || access?.maxIntermediates === undefined ? [] : hosts))
    .concat(sites?.chainLimitedHosts ?? [])
    .map((host) => host.toLowerCase())
  const trustDomains = trustDomainsOf(listener, sites)
  return {
    certificates: tls.certificates,
    ...(tls.certificateByHost && { certificateByHost: tls.certificateByHost }),
    managed: ordersOf(document).filter(({ name }) => names.has(name)),
    strict: tls.strictSni,
    ...policyOf(tls),
    alpn: listener.protocol === 'https' ? [...(offersHttp2 ? ['h2'] : []), 'http/1.1', 'http/1.0'] : tls.alpn,
    tickets: tls.sessionTickets,
    clientCertificate: tls.clientAuth.mode,
    authority: tls.clientAuth.authority ?? '',
    ...(hostAuthorities.length > 0 && { hostAuthorities }),
    ...(chainLimitedHosts.length > 0 && { chainLimitedHosts }),
    ...(trustDomains.size > 0 && { trustDomains: [...trustDomains] }),
    forwardHeaders: tls.clientAuth.forwardHeaders,
    handshakeMs: durationMs(tls.handshakeTimeout),
    maxHandshakes: tls.maxHandshakes,
  }
}

/** By the name of a CA. Validation allows only one for each. */
function trustDomainsOf(listener: Listener, sites: SiteNeeds | undefined): Map<string, string> {
  const domains = new Map<string, string>()
  for (const { pattern, authority = listener.tls?.clientAuth.authority } of sites?.spiffeIds ?? [])
    if (authority !== undefined) domains.set(authority, trustDomainOf(pattern))
  for (const { spiffe, access } of [listener, ...listener.routes]) {
    const pattern = spiffe?.enabled === false ? undefined : spiffe?.allow?.[0]
    const authority = listener.tls?.clientAuth.authority ?? access?.clientAuthority
    if (pattern !== undefined && authority !== undefined) domains.set(authority, trustDomainOf(pattern))
  }
  return domains
}

/** TLS for each member of a pool. */
export function memberTlsOf(pool: Pool): (member: ExpandedMember) => PoolTlsPlan | undefined {
  const plan = poolTlsOf(pool.tls)
  const byName = new Map<string, PoolTlsPlan>()
  const byIdentity = new Map<string, PoolTlsPlan | undefined>()
  return ({ hostName, identity }) => {
    if (identity !== undefined) {
      const key = JSON.stringify(identity)
      if (!byIdentity.has(key)) byIdentity.set(key, poolTlsOf(tlsWithIdentity(pool.tls, identity)))
      return byIdentity.get(key)
    }
    if (plan === undefined || plan.serverName !== '' || hostName === undefined) return plan
    if (!byName.has(hostName)) byName.set(hostName, { ...plan, serverName: hostName })
    return byName.get(hostName)
  }
}

/** Undefined: connections to its members are plain. */
function poolTlsOf(tls: Pool['tls']): PoolTlsPlan | undefined {
  if (tls === undefined || !tls.enabled) return undefined
  const { spiffeIds } = tls
  return {
    verify: tls.verify,
    ...(tls.verifyName === false && { anyName: true }),
    ...(spiffeIds && { verify: true, anyName: true, spiffeIds, trustDomain: trustDomainOf(spiffeIds[0] ?? '') }),
    authority: tls.authority ?? '',
    serverName: tls.serverName.toLowerCase(),
    followsHost: tls.serverName === '',
    certificate: tls.certificate ?? '',
    alpn: tls.alpn,
    sessionReuse: tls.sessionReuse,
    ...policyOf(tls),
  }
}
