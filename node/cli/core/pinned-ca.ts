/** Verifies a node against a pinned cluster CA as its peers do, so that operators can sign in when a date is wrong. */
import { X509Certificate } from 'node:crypto'
import type { RequestOptions } from 'node:https'
import { checkServerIdentity } from 'node:tls'
import { authorityPrefix, CheckingAgent, commonNameOf, verifiedPeer } from '../../../consensus/transport/trust.ts'

/** TLS options that trust the certificates in `ca` (PEM). Dates still count for any CA that is not a cluster's own. */
export function trusting(ca: string, url: URL): RequestOptions {
  const authorities = clusterAuthorities(ca)
  if (authorities.length === 0) return { ca }
  const agent = new CheckingAgent((socket) => {
    if (socket.authorized) return undefined
    if (authorities.some((authority) => verifiedPeer(socket, authority) !== undefined))
      return checkServerIdentity(url.hostname.replace(/^\[(.*)\]$/, '$1'), socket.getPeerCertificate())
    const code = String(socket.authorizationError)
    return Object.assign(new Error(`the certificate is not trusted (${code})`), { code })
  })
  return { ca, agent }
}

function clusterAuthorities(bundle: string): X509Certificate[] {
  return (bundle.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).flatMap((pem) => {
    try {
      const certificate = new X509Certificate(pem)
      return certificate.ca && commonNameOf(certificate)?.startsWith(authorityPrefix) === true ? [certificate] : []
    } catch {
      return []
    }
  })
}
