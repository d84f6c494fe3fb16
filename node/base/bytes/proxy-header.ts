/** Writes headers of the PROXY protocol, versions 1 (text) and 2 (binary). Pure. Source: haproxy.org, doc/proxy-protocol.txt. */
import ipaddr from 'ipaddr.js'

export interface ProxiedEndpoints {
  readonly source: string
  readonly sourcePort: number
  readonly destination: string
  readonly destinationPort: number
}

/** The start of a version 2 header, and its length without the addresses. */
export const signature = Uint8Array.of(0x0d, 0x0a, 0x0d, 0x0a, 0x00, 0x0d, 0x0a, 0x51, 0x55, 0x49, 0x54, 0x0a)
export const fixedBytes = 16

/**
 * A header to be sent in front of everything else.
 * @param endpoints undefined: the connection has no client (UNKNOWN, LOCAL)
 */
export function proxyHeader(version: 1 | 2, endpoints: ProxiedEndpoints | undefined): Buffer {
  return version === 1 ? line(endpoints) : binary(endpoints)
}

function line(endpoints: ProxiedEndpoints | undefined): Buffer {
  if (endpoints === undefined) return Buffer.from('PROXY UNKNOWN\r\n', 'latin1')
  const { family, source, destination } = sameFamily(endpoints)
  return Buffer.from(
    `PROXY TCP${family} ${source.toString()} ${destination.toString()} ${endpoints.sourcePort} ${endpoints.destinationPort}\r\n`,
    'latin1',
  )
}

function binary(endpoints: ProxiedEndpoints | undefined): Buffer {
  if (endpoints === undefined) return Buffer.concat([signature, Uint8Array.of(0x20, 0x00, 0x00, 0x00)])
  const { family, source, destination } = sameFamily(endpoints)
  const bytes = family === 4 ? 4 : 16
  const header = Buffer.alloc(fixedBytes + 2 * bytes + 4)
  header.set(signature)
  header[12] = 0x21
  header[13] = family === 4 ? 0x11 : 0x21
  header.writeUInt16BE(2 * bytes + 4, 14)
  header.set(source.toByteArray(), fixedBytes)
  header.set(destination.toByteArray(), fixedBytes + bytes)
  header.writeUInt16BE(endpoints.sourcePort, fixedBytes + 2 * bytes)
  header.writeUInt16BE(endpoints.destinationPort, fixedBytes + 2 * bytes + 2)
  return header
}

interface SameFamily {
  readonly family: 4 | 6
  readonly source: ipaddr.IPv4 | ipaddr.IPv6
  readonly destination: ipaddr.IPv4 | ipaddr.IPv6
}

/** A header has one family. If only one end is IPv4 (behind a translating proxy), it is written as IPv4-mapped. */
function sameFamily(endpoints: ProxiedEndpoints): SameFamily {
  // A zone means nothing to another machine.
  const source = ipaddr.parse(withoutZone(endpoints.source))
  // If the client has already disconnected, only its own address is known.
  const destination =
    endpoints.destination === ''
      ? ipaddr.parse(source instanceof ipaddr.IPv4 ? '0.0.0.0' : '::')
      : ipaddr.parse(withoutZone(endpoints.destination))
  if (source instanceof ipaddr.IPv4 && destination instanceof ipaddr.IPv4) return { family: 4, source, destination }
  return { family: 6, source: asIpv6(source), destination: asIpv6(destination) }
}
function asIpv6(address: ipaddr.IPv4 | ipaddr.IPv6): ipaddr.IPv6 {
  return address instanceof ipaddr.IPv4 ? address.toIPv4MappedAddress() : address
}
function withoutZone(address: string): string {
  const at = address.indexOf('%')
  return at < 0 ? address : address.slice(0, at)
}
