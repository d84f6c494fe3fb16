/** Explains why a connection to an outside service failed, and what to change. */
import { connectionMessages } from '../../../messages/en/connection.ts'
import { type Message, withoutRuntimeAdvice } from '../../../messages/message.ts'

const maxCauseLength: number = 160

/** By the error code of the system, Node.js or OpenSSL. */
const explanations: readonly (readonly [code: RegExp, explain: (params: { cause: string }) => Message])[] = [
  [/SELF_SIGNED|^UNABLE_TO_(GET_ISSUER|VERIFY)/, connectionMessages.untrusted],
  [/ALTNAME_INVALID/, connectionMessages.wrongName],
  [/^CERT_(HAS_EXPIRED|NOT_YET_VALID)/, connectionMessages.outdated],
  [/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG/, connectionMessages.notTls],
  [/UNSUPPORTED_PROTOCOL|PROTOCOL_VERSION|DH_KEY_TOO_SMALL|UNSAFE_LEGACY/, connectionMessages.oldTls],
  [/ALERT_(CERTIFICATE_|BAD_CERTIFICATE|UNKNOWN_CA)/, connectionMessages.clientCertificate],
  [/HANDSHAKE_FAILURE|INSUFFICIENT_SECURITY/, connectionMessages.handshakeRefused],
  [/^ECONNREFUSED$/, connectionMessages.refused],
  [/^(ENOTFOUND|EAI_AGAIN)$/, connectionMessages.unresolved],
  [/^E(HOST|NET)UNREACH$/, connectionMessages.unreachable],
]

/**
 * For clients that have an `authority` setting. Undefined: the error has no known remedy.
 * @param isPlain the connection did not use TLS
 */
export function explainConnectionError(error: unknown, isPlain: boolean = false): Message | undefined {
  if (!(error instanceof Error)) return undefined
  // nodemailer replaces the code with one of its own.
  const { code: ownCode, originalCode } = error as Error & { code?: unknown; originalCode?: unknown }
  // A TLS failure during a write has the code EPROTO, and OpenSSL's reason only in its message.
  const reason = /:SSL routines:[^:]*:([^:]+)/.exec(error.message)?.[1]
  const code = reason?.toUpperCase().replaceAll(' ', '_') ?? String(originalCode ?? ownCode)
  const cause = (reason ?? (withoutRuntimeAdvice(error.message) || code))
    .replaceAll(/[\p{Cc}\s]+/gu, ' ')
    .slice(0, maxCauseLength)
    .trim()
  // Node.js has one code for a close during the handshake, before the response, and inside its body (`aborted`).
  if (code === 'ECONNRESET' && cause.includes('before secure TLS'))
    return connectionMessages.handshakeRefused({ cause: code })
  if (isPlain && cause !== 'aborted' && (code === 'ECONNRESET' || code === 'HPE_INVALID_CONSTANT'))
    return connectionMessages.mayNeedTls({ cause })
  return explanations.find(([pattern]) => pattern.test(code))?.[1]({ cause })
}
