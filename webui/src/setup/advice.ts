/** Advice for a failed probe and for a failed test request. Pure. */
import type { Message } from '../../../messages/message.ts'

export type ServerAdvice = 'replica' | 'refused' | 'silent' | 'unreachable' | 'status' | 'noHttp' | 'needsTls' | 'other'

const byResult: Readonly<Record<string, ServerAdvice>> = {
  'health.connectionRefused': 'refused',
  'health.status': 'status',
  'health.statusWithoutText': 'status',
  'health.statusWithoutPattern': 'status',
  'health.notHttp': 'noHttp',
  'health.notHttp2': 'noHttp',
  'health.notStatusLine': 'noHttp',
  'health.hostUnreachable': 'unreachable',
  'health.networkUnreachable': 'unreachable',
  'health.connectTimeout': 'silent',
  'health.handshakeTimeout': 'silent',
  'health.responseTimeout': 'silent',
  'health.connectionTimedOut': 'silent',
}

/**
 * @param result the result of a probe that failed
 * @param primaryOnly whether only a primary passes the check
 */
export function adviceForServer(result: Message | undefined, primaryOnly = false): ServerAdvice {
  if (result === undefined) return 'other'
  const { code, params } = result
  if (
    primaryOnly &&
    (code === 'health.wrongRole' ||
      code === 'health.replicationUnchecked' ||
      code === 'health.patroniPaused' ||
      Number(params['status']) === 503)
  )
    return 'replica'
  // A server that expects TLS responds to plain HTTP with an alert (RFC 8446 §6), whose bytes are shown as dots.
  const { response } = params
  if (code === 'health.notHttp' && typeof response === 'string' && response.startsWith('"...')) return 'needsTls'
  return byResult[code] ?? 'other'
}

export type RequestAdvice =
  | 'noMember'
  | 'memberFailed'
  | 'vipAway'
  | 'notListening'
  | 'noAnswer'
  | 'tls'
  | 'limited'
  | 'other'

const byCode: Readonly<Record<string, RequestAdvice>> = {
  'no-member-available': 'noMember',
  'circuit-open': 'noMember',
  maintenance: 'noMember',
  'member-connect-failed': 'memberFailed',
  'member-connect-timeout': 'memberFailed',
  'member-timeout': 'memberFailed',
  'member-closed': 'memberFailed',
  'bad-member-response': 'memberFailed',
  'member-tls-failed': 'memberFailed',
  closed: 'memberFailed',
  unreachable: 'vipAway',
  'no-connection': 'vipAway',
  refused: 'notListening',
  'no-answer': 'noAnswer',
  tls: 'tls',
  'rate-limited': 'limited',
}

/** @param error the error code from `POST /try/request` */
export function adviceForRequest(error: string): RequestAdvice {
  return byCode[error] ?? 'other'
}
