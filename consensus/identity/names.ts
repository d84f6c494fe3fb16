/** The names in a member's certificate. Only API clients check them; peers check the fingerprint. */
import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import type { Peer } from '../core/types.ts'
import { parseHostPort } from '../transport/address.ts'

/** The subject alternative names: the node's id, the hosts of its addresses, and loopback for local API calls. */
export function alternativeNames(peer: Peer): { type: 'dns' | 'ip'; value: string }[] {
  const names = [peer.id, 'localhost', '127.0.0.1', '::1']
  for (const address of [peer.address, peer.apiAddress]) {
    const host = parseHostPort(address)?.host.replace(/%.*/, '')
    if (host === undefined || host === '0.0.0.0' || host === '::') continue
    // The X.509 library misreads an IPv6 address that ends in dotted notation.
    names.push(isIP(host) === 6 ? new URL(`https://[${host}]`).hostname.slice(1, -1) : host)
  }
  return [...new Set(names)].map((value) => ({ type: isIP(value) === 0 ? 'dns' : 'ip', value }) as const)
}

/** Whether a certificate (PEM) has all of `alternativeNames`. It does not after a change of address. */
export function coversAddresses(certificatePem: string, peer: Peer): boolean {
  const certificate = new X509Certificate(certificatePem)
  return alternativeNames(peer).every(
    ({ type, value }) => (type === 'ip' ? certificate.checkIP(value) : certificate.checkHost(value)) !== undefined,
  )
}
