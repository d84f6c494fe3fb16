/** Checks that a request's connection has shown the client certificate that its route or site requires. */
import type { SettingsOf } from '../../../config/schema/filter-settings.ts'
import { regexOf } from '../../../config/values/regex.ts'
import type { ErrorCode } from '../../../traffic/proxy/shared/error-codes.ts'
import { hostAuthorities } from '../../../traffic/proxy/tls/client-certificate.ts'
import type { TlsFacts } from '../../../traffic/proxy/transport/transport.ts'
import type { FilterContext, FilterExchange } from '../../../traffic/proxy/http/filter.ts'
import { redirectTest } from '../../../traffic/proxy/filters/core/layers.ts'

/** Undefined: nothing is required. A redirect may send a client without TLS on to HTTPS */
export function certificateCheck(
  { clientAuthority, certificateOptional, subjectRegex, maxIntermediates }: SettingsOf<'access'>,
  context: FilterContext,
): ((exchange: FilterExchange) => ErrorCode | '') | undefined {
  if (clientAuthority === undefined) return undefined
  const regex = subjectRegex === undefined ? undefined : regexOf(subjectRegex, false)
  const withoutCertificate = certificateOptional && regex === undefined ? '' : 'auth-forbidden'
  const accepted = new WeakSet<TlsFacts>()
  const { layer, route } = context
  const isRedirect =
    layer === undefined ? () => route?.redirect !== undefined && route.rules === undefined : redirectTest(context)
  // No handshake for an unknown host asks for a certificate, so a new connection would not help.
  const ofOtherHost = layer?.isDerived === true ? withoutCertificate : 'misdirected-request'
  return (exchange) => {
    const { tls } = exchange.client.connection
    if (tls === undefined) return isRedirect(exchange) ? '' : withoutCertificate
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
