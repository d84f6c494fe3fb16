/** Checks that a request's connection has shown the client certificate that its route or site requires. */
import { regexOf } from '../../../config/values/regex.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import { hostAuthorities } from '../../../traffic/proxy/tls/client-certificate.ts'
import type { TlsFacts } from '../../../traffic/proxy/transport/transport.ts'
import type { FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { layerOf, type AppliedFilter } from '../../../config/filters/resolve.ts'
import type { GuardContext } from '../../../traffic/proxy/guards/guard.ts'
import { certificateGuard, requiresCertificate } from '../guard.ts'

/** Undefined: nothing is required. */
export function certificateCheck(
  guard: AppliedFilter<'access'>,
  context: GuardContext,
): ((exchange: FilterExchange) => ErrorCode | '') | undefined {
  const { clientAuthority, subjectRegex, maxIntermediates } = guard.settings
  if (clientAuthority === undefined) return undefined
  const regex = subjectRegex === undefined ? undefined : regexOf(subjectRegex, false)
  const withoutCertificate = requiresCertificate(guard.settings) ? 'auth-forbidden' : ''
  const accepted = new WeakSet<TlsFacts>()
  const decide = certificateGuard.prepare(guard, context)
  // No handshake for an unknown host asks for a certificate, so a new connection would not help.
  const ofOtherHost = layerOf(guard)?.isDerived === true ? withoutCertificate : 'misdirected-request'
  return (exchange) => {
    const decision = decide(exchange.client)
    if (decision !== 'unknown') return decision === 'admit' ? '' : 'auth-forbidden'
    const tls = exchange.client.connection.tls!
    // The handshake was for another host. After a 421, clients open a connection for this one.
    if (hostAuthorities.get(tls) !== clientAuthority) return ofOtherHost
    if (tls.clientCertificate === undefined) return withoutCertificate
    if (maxIntermediates !== undefined) {
      const { intermediates } = tls.clientCertificate
      // The connection is older than the limit.
      if (intermediates === undefined) return 'misdirected-request'
      if (intermediates > maxIntermediates) return 'auth-forbidden'
    }
    if (regex === undefined || accepted.has(tls)) return ''
    const subject = Buffer.from(tls.clientCertificate.subject.split('\n').reverse().join(','))
    if (!regex.test(subject, 0, subject.length)) return 'auth-forbidden'
    accepted.add(tls)
    return ''
  }
}
