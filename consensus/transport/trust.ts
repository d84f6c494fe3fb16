/**
 * Verifies the cluster's own certificates without the wall clock, so that a wrong date cannot split the cluster. Trust
 * comes from the CA's signature and from pinned fingerprints, and it ends with a member's removal.
 */
import { createHash, X509Certificate } from 'node:crypto'
import { Agent, type RequestOptions } from 'node:https'
import type { TLSSocket } from 'node:tls'

/** The common name of a cluster's CA is this text and the cluster id. */
export const authorityPrefix = 'Haechi cluster '
/** A renewed certificate has a URI among its alternative names: this text and the original (DER) in base64url. */
export const originalPrefix = 'urn:haechi:original:'
const originalPattern = new RegExp(`URI:${originalPrefix}([\\w-]+)`)

/**
 * The first certificate that was issued for this certificate's key. An embedded original with another key is ignored.
 * Otherwise a removed node, which still has the CA's key, could issue itself a member's identity.
 */
export function originalOf(certificate: X509Certificate): X509Certificate {
  const embedded = originalPattern.exec(certificate.subjectAltName ?? '')?.[1]
  if (embedded === undefined) return certificate
  try {
    const original = new X509Certificate(Buffer.from(embedded, 'base64url'))
    const isSame = original.publicKey.equals(certificate.publicKey) && original.subject === certificate.subject
    return isSame ? original : certificate
  } catch {
    return certificate
  }
}

/** What member records and join tokens pin: the SHA-256 (hex) of the original certificate. Renewals keep it. */
export function pinnedFingerprint(certificate: X509Certificate): string {
  return createHash('sha256').update(originalOf(certificate).raw).digest('hex')
}

export function commonNameOf(certificate: X509Certificate): string | undefined {
  return /^CN=(.*)$/m.exec(certificate.subject)?.[1]
}

/** Whether `authority` itself has issued this end-entity certificate. */
export function isIssuedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  return !certificate.ca && certificate.checkIssued(authority) && certificate.verify(authority.publicKey)
}

/** The certificate whose key the other end has proved to hold, if `authority` has issued it. */
export function verifiedPeer(socket: TLSSocket, authority: X509Certificate): X509Certificate | undefined {
  const raw: Buffer | undefined = socket.getPeerCertificate()?.raw
  if (raw === undefined) return undefined
  const certificate = new X509Certificate(raw)
  return isIssuedBy(certificate, authority) ? certificate : undefined
}

/** An HTTPS agent whose `check` replaces the usual verification. It sends nothing to a server that fails the check. */
export class CheckingAgent extends Agent {
  readonly #check: (socket: TLSSocket) => Error | undefined

  constructor(check: (socket: TLSSocket) => Error | undefined) {
    // A resumed session has no certificate to check.
    super({ rejectUnauthorized: false, maxCachedSessions: 0 })
    this.#check = check
  }

  override createConnection(options: RequestOptions): TLSSocket {
    const socket = super.createConnection(options) as TLSSocket
    // Node.js rejects certificates at this same point, before it encrypts the queued request.
    return socket.prependOnceListener('secureConnect', () => {
      const error = this.#check(socket)
      if (error !== undefined) socket.destroy(error)
    })
  }
}

/** An agent for a server whose certificate `authority` has issued, and that passes `check`. */
export function memberAgent(
  authority: X509Certificate,
  check?: (certificate: X509Certificate) => Error | undefined,
): Agent {
  return new CheckingAgent((socket) => {
    const certificate = verifiedPeer(socket, authority)
    return certificate === undefined ? new Error("the certificate is not from the cluster's CA") : check?.(certificate)
  })
}
