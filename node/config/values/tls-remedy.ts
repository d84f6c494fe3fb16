/** The setting that fixes a failed TLS handshake, by the error's code in Node or OpenSSL. Pure. */
import { tlsMessages } from '../../../messages/en/tls.ts'
import type { Message } from '../../../messages/message.ts'

/** Whether the error is a peer's alert about the certificate that it was given. */
export const rejectsCertificate = (error: string): boolean =>
  /ALERT_((UNSUPPORTED|BAD)_CERTIFICATE|CERTIFICATE_|UNKNOWN_CA)/.test(error)

/** Whether the error is a failed verification of the peer's certificate. */
export const failsVerification = (error: string): boolean =>
  /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)|ALTNAME_INVALID|CERT_(HAS_EXPIRED|NOT_YET_VALID|SIGNATURE_FAILURE)/.test(
    error,
  )

/** For a member with which no version or cipher suite was agreed. */
export function negotiationRemedy(error: string): Message | undefined {
  if (/UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION/.test(error)) return tlsMessages.allowVersion()
  if (rejectsCertificate(error)) return tlsMessages.clientCertificateRejected()
  if (/TOO_SMALL|TOO_WEAK|LEGACY_|WRONG_SIGNATURE_TYPE/.test(error)) return tlsMessages.allowInsecure()
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|RECORD_LAYER_FAILURE/.test(error)) return tlsMessages.checkPort()
  // Windows closes the connection without an alert.
  if (/HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY|ECONNRESET|closed$/.test(error)) return tlsMessages.allowCiphers()
  return undefined
}

/** As `negotiationRemedy`, and for a certificate that the pool does not accept. */
export function memberRemedy(error: string): Message | undefined {
  if (/SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY)/.test(error)) return tlsMessages.setAuthority()
  return error.includes('ALTNAME_INVALID') ? tlsMessages.setServerName() : negotiationRemedy(error)
}

/** For a client with which no version or cipher suite was agreed. */
export function clientRemedy(error: string): Message | undefined {
  if (/UNSUPPORTED_PROTOCOL|VERSION_TOO_LOW/.test(error)) return tlsMessages.allowVersion()
  return error.includes('NO_SHARED_CIPHER') ? tlsMessages.allowClientCiphers() : undefined
}

/** The error of a handshake with a member, for the log. */
export function withMemberRemedy(cause: string): string {
  const remedy = memberRemedy(cause)
  return remedy === undefined ? cause : tlsMessages.withRemedy({ cause, remedy }).text
}
