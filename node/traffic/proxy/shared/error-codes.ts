/** The codes of local replies and of connections that the proxy ends. Operators and scripts match on them. */
import type { grpcStatusNames } from '../../../config/values/grpc.ts'

interface ErrorKind {
  /** The status of the local reply. Left out: the connection ends without one. */
  readonly status?: number
  /** Left out: Node's reason phrase for the status. */
  readonly reason?: string
  /** The status of a gRPC call. Left out: `unavailable`. */
  readonly grpc?: (typeof grpcStatusNames)[number]
  /** A failure of a member or of the proxy. It counts as one even in a TCP session, or after a 200. */
  readonly isServerError?: boolean
  /** The configuration refused the client. Guarded apply watches these codes for a rise after a change. */
  readonly refuses?: 'request' | 'connection'
}

/** Append new codes, and never reorder: the position of a code is the index of its counters. */
const kinds = {
  'bad-request': { status: 400, grpc: 'internal', refuses: 'request' },
  'head-too-large': { status: 431, refuses: 'request' },
  'target-too-long': { status: 414, refuses: 'request' },
  'request-timeout': { status: 408, refuses: 'request' },
  'no-route': { status: 404, grpc: 'unimplemented', refuses: 'request' },
  'no-member-available': { status: 503, isServerError: true },
  'member-connect-failed': { status: 502, isServerError: true },
  'member-connect-timeout': { status: 504, isServerError: true },
  'member-timeout': { status: 504, isServerError: true },
  'member-closed': { status: 502, isServerError: true },
  'bad-member-response': { status: 502, grpc: 'internal', isServerError: true },
  'not-implemented': { status: 501 },
  'version-not-supported': { status: 505 },
  'client-closed': { grpc: 'cancelled' },
  'client-timeout': { status: 408, grpc: 'cancelled' },
  'connection-limit': { refuses: 'connection' },
  'expectation-failed': { status: 417 },
  'tunnel-timeout': {},
  'body-malformed': { status: 400 },
  'udp-session-limit': { refuses: 'connection' },
  'udp-dropped': {},
  'proxy-header-invalid': { refuses: 'connection' },
  'proxy-header-timeout': { refuses: 'connection' },
  'drain-timeout': {},
  'descriptor-limit': { status: 503, isServerError: true },
  'client-reset': {},
  'member-reset': { isServerError: true },
  'address-denied': { status: 403, grpc: 'permission-denied', refuses: 'connection' },
  'rate-limited': { status: 429, grpc: 'resource-exhausted', refuses: 'request' },
  'source-connection-limit': { status: 429, grpc: 'resource-exhausted', refuses: 'connection' },
  'queue-full': { status: 503, isServerError: true },
  'queue-timeout': { status: 503, isServerError: true },
  'circuit-open': { status: 503, isServerError: true },
  maintenance: {},
  'member-drained': { status: 503, isServerError: true },
  'route-timeout': { status: 504, grpc: 'deadline-exceeded', isServerError: true },
  'tls-handshake-failed': { refuses: 'connection' },
  'tls-handshake-timeout': { refuses: 'connection' },
  'tls-handshake-limit': { refuses: 'connection' },
  'tls-name-refused': { refuses: 'connection' },
  'tls-certificate-refused': { refuses: 'connection' },
  'tls-hello-invalid': { refuses: 'connection' },
  'member-tls-failed': { status: 502, isServerError: true },
  'body-too-large': { status: 413, reason: 'Content Too Large', grpc: 'resource-exhausted', refuses: 'request' },
  'member-down': { status: 503, isServerError: true },
  'http2-protocol-error': { grpc: 'internal' },
  'http2-limit': {},
  'http1-required': {},
  'misdirected-request': { status: 421, refuses: 'request' },
  'grpc-timeout': { status: 504, grpc: 'deadline-exceeded', isServerError: true },
  'auth-required': { status: 401, grpc: 'unauthenticated', refuses: 'request' },
  'auth-forbidden': { status: 403, grpc: 'permission-denied', refuses: 'request' },
  'auth-unavailable': { status: 503 },
  'compression-failed': { isServerError: true },
  'client-banned': { status: 403, grpc: 'permission-denied', refuses: 'request' },
  'challenge-required': { status: 403, grpc: 'permission-denied', refuses: 'request' },
  'geo-denied': { status: 403, grpc: 'permission-denied', refuses: 'request' },
  'waf-blocked': { status: 403, grpc: 'permission-denied', refuses: 'request' },
  'waf-unavailable': { status: 503, isServerError: true },
  'http3-protocol-error': {},
  'http3-limit': {},
  'concurrency-limit': { status: 503, isServerError: true },
  'resource-limit': { status: 503, isServerError: true },
  'destination-denied': { status: 403, refuses: 'request' },
  'reroute-limit': { status: 500, grpc: 'internal', isServerError: true },
  'file-not-found': { status: 404, grpc: 'unimplemented', refuses: 'request' },
  'file-forbidden': { status: 403, grpc: 'permission-denied', refuses: 'request' },
  'file-unavailable': { status: 503, isServerError: true },
  'method-not-allowed': { status: 405, grpc: 'unimplemented', refuses: 'request' },
  'script-failed': { status: 500, grpc: 'internal', isServerError: true },
  'spiffe-denied': { status: 403, grpc: 'permission-denied', refuses: 'request' },
} satisfies Record<string, ErrorKind>

export type ErrorCode = keyof typeof kinds
export const errorKinds: Readonly<Record<ErrorCode, ErrorKind>> = kinds
export const errorCodes = Object.keys(kinds) as readonly ErrorCode[]

/** Whether an exchange has ended because its client left, fell silent or reached its own deadline. */
export function isDeparture(code: ErrorCode | ''): boolean {
  return code === 'client-closed' || code === 'client-reset' || code === 'client-timeout' || code === 'grpc-timeout'
}
