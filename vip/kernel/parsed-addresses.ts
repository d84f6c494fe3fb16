/** Caches parsed VIP addresses. Parsing thousands of them for each set, filter and frame would delay heartbeats. */
import ipaddr from 'ipaddr.js'

interface ParsedAddress {
  /** 4 or 16 bytes, shared by all callers: do not modify them. */
  readonly bytes: Buffer
  readonly canonical: string
}

const maxCached = 16_384
const cache = new Map<string, ParsedAddress>()

/** @throws Error if the text is not an IP address */
export function parsedAddress(address: string): ParsedAddress {
  const known = cache.get(address)
  if (known !== undefined) return known
  if (cache.size >= maxCached) cache.clear()
  const ip = ipaddr.parse(address)
  const parsed = { bytes: Buffer.from(ip.toByteArray()), canonical: ip.toString() }
  cache.set(address, parsed).set(parsed.canonical, parsed)
  return parsed
}

export const bytesOf = (address: string): Buffer => parsedAddress(address).bytes

/** Whether two addresses are of one family and agree in their first `prefixLength` bits. */
export function sharePrefix(a: string, b: string, prefixLength: number): boolean {
  const [left, right] = [bytesOf(a), bytesOf(b)]
  if (left.length !== right.length) return false
  for (let at = 0, bits = prefixLength; bits > 0; at++, bits -= 8)
    if ((left[at]! ^ right[at]!) >> Math.max(0, 8 - bits) !== 0) return false
  return true
}
