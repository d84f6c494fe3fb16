/** Advertises a listener's HTTP/3 in the Alt-Svc response header (RFC 7838), for as long as this worker serves it. */
import type { FilterExchange, FilterFactory } from '../http/filter.ts'
import { ascii } from '../http/message/bytes.ts'
import type { Head } from '../http/message/head.ts'
import { authoritiesOf } from '../../../config/sites/site-needs.ts'

/** How long clients may remember the advertisement. One that finds the port closed uses TCP. */
const maxAgeSeconds = 86_400

const name = ascii('alt-svc')

export const altSvc: FilterFactory = ({ listener, route, policy }) => {
  const { http3, port } = listener.plan
  // QUIC handshakes do not ask for the client certificates of single hosts.
  if (!http3 || route?.settings.access?.clientAuthority !== undefined) return undefined
  if (policy?.layers.some(({ site }) => authoritiesOf(site).length > 0) === true) return undefined
  const line = ascii(`Alt-Svc: h3=":${port}"; ma=${maxAgeSeconds}\r\n`)
  const advertise = ({ client }: FilterExchange, head: Head): void => {
    // A field in the overlay comes from a header edit, which takes precedence.
    if (listener.http3Port === port && client.connection.tls?.alpn !== 'h3' && head.findAdded(name) < 0)
      head.addLines(line)
  }
  return {
    onResponseHead(exchange, head) {
      // A member's field is about the member's own ports, and would replace the advertisement in the client.
      head.removeAll(name)
      advertise(exchange, head)
    },
    onLocalReply: advertise,
  }
}
