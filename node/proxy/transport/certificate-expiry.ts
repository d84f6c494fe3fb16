/** A resumed session skips verification, so a client certificate may have expired since its ticket was issued. */
import type { X509Certificate } from 'node:crypto'

/** The last second of the validity period is part of it (RFC 5280 §4.1.2.5). */
export function hasExpired(certificate: X509Certificate): boolean {
  return Date.now() >= certificate.validToDate.getTime() + 1000
}
