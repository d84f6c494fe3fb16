/** The result of a QUIC handshake, in the form that connections over TCP have. */
import { X509Certificate } from 'node:crypto'
import type { ServerTls, TlsFacts } from '../transport.ts'

/** What `tls_session_facts` in handshake.c returns. */
export interface SessionFacts {
  /** SNI; empty: none. */
  readonly serverName: string
  readonly resumed: boolean
  /** The client's verified certificate, DER. */
  readonly certificate?: Buffer
  /** With `certificate`: the settings with which the handshake began. Its reader clears it, to free their lists. */
  verifiedBy?: ServerTls | undefined
  /** Why the handshake failed; empty if TLS did not fail. */
  readonly fault: string
  /** As in `Handshake.failed`. */
  readonly refusal: '' | 'name' | 'certificate'
}

export function tlsFactsOf({ serverName, resumed, certificate }: SessionFacts): TlsFacts {
  const client = certificate === undefined ? undefined : new X509Certificate(certificate)
  return {
    serverName,
    alpn: 'h3',
    version: 'TLSv1.3',
    resumed,
    clientCertificate: client && {
      subject: client.subject ?? '',
      fingerprint: client.fingerprint256.replaceAll(':', '').toLowerCase(),
      der: client.raw,
    },
  }
}
