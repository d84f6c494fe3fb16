/** The name under which a client is banned, challenged, or charged for a shared resource. Pure. */
import { parseAddress, type AddressWords } from './address.ts'

/** An IPv4 address, or the /64 of an IPv6 address in the form of RFC 5952. */
export function clientName(family: 4 | 6, words: AddressWords): string {
  const first = words[0]!
  if (family === 4) return `${first >>> 24}.${(first >>> 16) & 255}.${(first >>> 8) & 255}.${first & 255}`
  const groups = [first >>> 16, first & 0xffff, words[1]! >>> 16, words[1]! & 0xffff]
  while (groups.at(-1) === 0) groups.pop()
  return `${groups.map((group) => group.toString(16)).join(':')}::/64`
}

/** The same for an address as text. */
export function clientNameOf(address: string): string {
  if (!address.includes(':')) return address
  const words = new Uint32Array(4)
  const family = parseAddress(address, words)
  return family === 0 ? address : clientName(family, words)
}
