/** Validates the TLS settings of listeners and pools. It cannot check that a named certificate exists. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { svidMessages } from '../../../messages/en/svid.ts'
import { trustDomainOf } from '../../base/x509/spiffe-id.ts'
import type { ProblemList } from '../schema/complete.ts'
import { hasConnectionRoutes, testsHello } from './connection-routes.ts'
import { poolsOfRoutes } from './pool-maps.ts'
import { checkCiphers } from './tls-policy.ts'
import type { ExpandedDocument, Listener, Pool } from '../schema/document.ts'
import { checkPassthroughRoutes } from './passthrough.ts'
import { addressMessages } from '../../../messages/en/address.ts'
import { awaitsSites } from '../schema/effective.ts'

export function checkListenerTls(
  listener: Listener,
  pools: ReadonlyMap<string, Pool>,
  field: string,
  out: ProblemList,
): void {
  const { tls, protocol } = listener
  checkPassthroughRoutes(listener, field, pools, out)
  if (protocol === 'tls-passthrough' && !hasConnectionRoutes(listener)) checkPassthrough(listener, field, out)
  if (tls === undefined) {
    if (protocol === 'https' && !awaitsSites(listener)) out.add(`${field}/tls`, rulesMessages.tlsMissing())
    return
  }
  if (protocol !== 'https' && protocol !== 'tcp') {
    return void out.add(
      `${field}/tls`,
      protocol === 'http' ? rulesMessages.tlsOnHttp({ protocol }) : rulesMessages.tlsUnused({ protocol }),
    )
  }
  checkCiphers(tls, field, out)
  if (tls.certificates.length === 0 && !awaitsSites(listener))
    out.add(`${field}/tls/certificates`, rulesMessages.noCertificates())
  checkDuplicates(tls.certificates, `${field}/tls/certificates`, out)
  if (tls.certificateByHost !== undefined) checkAssignments(tls, `${field}/tls/certificateByHost`, out)
  if (protocol === 'https' && tls.alpn.some((name) => name !== 'http/1.1'))
    out.add(`${field}/tls/alpn`, rulesMessages.listenerAlpn())
  const alpnBytes = tls.alpn.reduce((sum, name) => sum + name.length + 1, 0)
  if (alpnBytes > 1000) out.add(`${field}/tls/alpn`, rulesMessages.alpnTooLong({ count: alpnBytes }))
  const { mode, authority, forwardHeaders } = tls.clientAuth
  if (mode !== 'none' && authority === undefined)
    out.add(`${field}/tls/clientAuth/authority`, rulesMessages.clientAuthorityMissing())
  if (mode === 'none' && authority !== undefined)
    out.add(`${field}/tls/clientAuth/mode`, rulesMessages.clientAuthMode())
  if (forwardHeaders && protocol !== 'https')
    out.add(`${field}/tls/clientAuth/forwardHeaders`, rulesMessages.forwardHeadersOnTcp())
}

function checkAssignments(
  { certificates, certificateByHost = [] }: NonNullable<Listener['tls']>,
  field: string,
  out: ProblemList,
): void {
  const [listed, hosts] = [new Set(certificates), new Set<string>()]
  for (const [index, { host, certificate: name }] of certificateByHost.entries()) {
    if (!listed.has(name)) out.add(`${field}/${index}/certificate`, rulesMessages.certificateNotListed({ name }))
    if (hosts.has(host.toLowerCase())) out.add(`${field}/${index}/host`, rulesMessages.hostAssignedTwice({ host }))
    hosts.add(host.toLowerCase())
  }
}

/** A passthrough listener sees only the ClientHello, so its routes can use nothing else. */
function checkPassthrough(listener: Listener, field: string, out: ProblemList): void {
  if (listener.routes.length === 0 && listener.pool === undefined)
    out.add(`${field}/pool`, rulesMessages.passthroughNeedsPool())
  for (const [index, route] of listener.routes.entries()) {
    const at = `${field}/routes/${index}`
    if (route.pool === undefined) out.add(`${at}/pool`, rulesMessages.passthroughRouteNeedsPool())
    if (route.hosts.length === 0 && !testsHello(route)) out.add(`${at}/hosts`, rulesMessages.passthroughNeedsHosts())
    if (route.timeouts?.request !== undefined) {
      out.add(`${at}/timeouts/request`, rulesMessages.passthroughRequestTimeout())
    }
    if (route.match !== undefined && !testsHello(route)) out.add(`${at}/match`, rulesMessages.passthroughRouteField())
  }
}

export function checkPoolTls(pool: Pool, field: string, out: ProblemList): void {
  const { tls } = pool
  if (tls === undefined) return
  checkCiphers(tls, field, out)
  if (!tls.verify && tls.authority !== undefined) out.add(`${field}/tls/authority`, rulesMessages.authorityUnused())
  if (tls.verifyName === false && tls.authority === undefined)
    out.add(`${field}/tls/verifyName`, addressMessages.nameCheckNeedsAuthority())
  if (tls.spiffeIds === undefined) return
  if (tls.spiffeIds.length === 0) out.add(`${field}/tls/spiffeIds`, svidMessages.emptyList())
  if (!tls.verify || tls.authority === undefined) out.add(`${field}/tls/spiffeIds`, svidMessages.needsAuthority())
  if (tls.verifyName === false) out.add(`${field}/tls/verifyName`, svidMessages.alwaysVerified())
  const [expected = '', ...domains] = tls.spiffeIds.map(trustDomainOf)
  const other = domains.findIndex((domain) => domain !== expected)
  if (other >= 0) out.add(`${field}/tls/spiffeIds/${other + 1}`, svidMessages.otherTrustDomain({ expected }))
}

/** Refuses other ALPN names than `http/1.1` in HTTP pools: a member that chose one would fail every request. */
export function checkMemberProtocols(document: ExpandedDocument, out: ProblemList): void {
  /** For each pool, the index of the first name in `tls.alpn` that is not `http/1.1`. */
  const others = new Map<string, number>()
  for (const { name, tls } of document.pools) {
    const at = tls?.enabled === true ? tls.alpn.findIndex((protocol) => protocol !== 'http/1.1') : -1
    if (at >= 0) others.set(name, at)
  }
  if (others.size === 0) return
  for (const listener of document.listeners) {
    if (listener.protocol !== 'http' && listener.protocol !== 'https') continue
    for (const name of [...poolsOfRoutes(listener.routes, document), listener.pool ?? '']) {
      const at = others.get(name)
      if (at === undefined) continue
      others.delete(name)
      const index = document.pools.findIndex((pool) => pool.name === name)
      out.add(
        `/pools/${index}/tls/alpn/${at}`,
        rulesMessages.poolAlpn({ protocol: listener.protocol, name: listener.name }),
      )
    }
  }
}

function checkDuplicates(names: readonly string[], field: string, out: ProblemList): void {
  const seen = new Set<string>()
  for (const [index, name] of names.entries()) {
    if (seen.has(name)) out.add(`${field}/${index}`, rulesMessages.certificateTwice({ name }))
    seen.add(name)
  }
}
