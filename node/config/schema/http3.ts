/** The part of the configuration document about HTTP/3. */
import { Switch } from './base/parts.ts'

export const listenerHttp3Fields = {
  http3: Switch(
    false,
    'https: also serves HTTP/3 (QUIC) on the same UDP port, and advertises it in the Alt-Svc response header. That header is valid for a day and replaces a member’s own. QUIC always uses TLS 1.3. Certificates, limits, timeouts and `http2.maxConcurrentStreams` apply as over TCP. Cannot be combined with `portEnd` or `proxyProtocol: accept`.',
    { appliesTo: ['https'] },
  ),
}
