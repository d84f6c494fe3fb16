/**
 * Builds the frames that announce a VIP or probe for it. Gratuitous ARP: RFC 5227 §3 and RFC 5944 §4.6. Unsolicited
 * neighbour advertisement: RFC 4861 §4.4, §7.2.6.
 */
import { bytesOf } from './parsed-addresses.ts'

const broadcast = Buffer.from('ffffffffffff', 'hex')
/** Takes the bytes from Node's pool, which is much cheaper than `Buffer.alloc` for thousands of frames. */
const zeros = (length: number): Buffer => Buffer.allocUnsafe(length).fill(0)

function arp(mac: Buffer, operation: 1 | 2, sender: Buffer, target: Buffer): Buffer {
  const frame = zeros(42)
  broadcast.copy(frame, 0)
  mac.copy(frame, 6)
  frame.writeUInt16BE(0x0806, 12)
  frame.writeUInt16BE(1, 14)
  frame.writeUInt16BE(0x0800, 16)
  frame[18] = 6
  frame[19] = 4
  frame.writeUInt16BE(operation, 20)
  mac.copy(frame, 22)
  sender.copy(frame, 28)
  target.copy(frame, 38)
  return frame
}

/** Builds a gratuitous ARP request or reply. Both are needed: some hosts update their ARP cache from only one form. */
export function gratuitousArp(address: string, mac: Buffer, form: 'request' | 'reply'): Buffer {
  const ip = bytesOf(address)
  const frame = arp(mac, form === 'request' ? 1 : 2, ip, ip)
  if (form === 'reply') broadcast.copy(frame, 32)
  return frame
}

/** An ARP probe. Its sender address is 0.0.0.0, so that it changes no ARP cache (RFC 5227 §2.1.1). */
export function arpProbe(address: string, mac: Buffer): Buffer {
  return arp(mac, 1, zeros(4), bytesOf(address))
}

/**
 * An advertisement to all nodes on the link, with the override flag and the target's MAC address. Set `router` if the
 * host forwards IPv6; otherwise neighbours would stop using it as a router (RFC 4861 §7.2.5).
 */
export function unsolicitedAdvertisement(address: string, mac: Buffer, router: boolean): Buffer {
  const target = bytesOf(address)
  const allNodes = bytesOf('ff02::1')
  const message = zeros(32)
  message[0] = 136
  message.writeUInt32BE(router ? 0xa0000000 : 0x20000000, 4)
  target.copy(message, 8)
  message[24] = 2
  message[25] = 1
  mac.copy(message, 26)
  return icmpv6(mac, target, allNodes, message)
}

/** An IPv6 probe: the solicitation of duplicate address detection (RFC 4862 §5.4.2), from the unspecified address. */
export function neighbourProbe(address: string, mac: Buffer): Buffer {
  const target = bytesOf(address)
  const message = zeros(24)
  message[0] = 135
  target.copy(message, 8)
  return icmpv6(mac, zeros(16), solicitedNode(target), message)
}

/**
 * An ordinary ARP request or neighbour solicitation from `address` for `neighbour`. Its target records the sender's MAC
 * address (RFC 826, RFC 4861 §7.2.3), even if it ignores unsolicited announcements.
 */
export function neighbourRequest(address: string, mac: Buffer, neighbour: string): Buffer {
  const target = bytesOf(neighbour)
  if (target.length === 4) return arp(mac, 1, bytesOf(address), target)
  const message = zeros(32)
  message[0] = 135
  target.copy(message, 8)
  message[24] = 1
  message[25] = 1
  mac.copy(message, 26)
  return icmpv6(mac, bytesOf(address), solicitedNode(target), message)
}

type Host = { readonly address: string; readonly mac: Buffer }

/**
 * A unicast ARP reply or neighbour solicitation that ends with `payload`, whose length is a multiple of 8: as padding,
 * or in a nonce option (RFC 3971 §5.3.2). A virtual switch may respond to an ARP request itself, but forwards a reply.
 */
export function neighbourUnicast(from: Host, to: Host, payload: Buffer): Buffer {
  const [source, target] = [bytesOf(from.address), bytesOf(to.address)]
  const nonce = [Buffer.of(14, 1 + payload.length / 8), zeros(6), payload]
  const frame =
    target.length === 4
      ? Buffer.concat([arp(from.mac, 2, source, target), payload])
      : icmpv6(from.mac, source, target, Buffer.concat([Buffer.of(135), zeros(7), target, ...nonce]))
  to.mac.copy(frame, 0)
  if (target.length === 4) to.mac.copy(frame, 32)
  return frame
}

function solicitedNode(target: Buffer): Buffer {
  const group = Buffer.from(bytesOf('ff02::1:ff00:0'))
  target.copy(group, 13, 13)
  return group
}

/** A frame to a multicast address, with the checksum of the message filled in. */
function icmpv6(mac: Buffer, source: Buffer, destination: Buffer, message: Buffer): Buffer {
  // Pseudo-header (RFC 8200 §8.1): source, destination, length, next header.
  const pseudo = zeros(40)
  source.copy(pseudo, 0)
  destination.copy(pseudo, 16)
  pseudo.writeUInt32BE(message.length, 32)
  pseudo[39] = 58
  message.writeUInt16BE(checksum(Buffer.concat([pseudo, message])), 2)
  const head = zeros(54)
  head.writeUInt16BE(0x3333, 0)
  destination.copy(head, 2, 12)
  mac.copy(head, 6)
  head.writeUInt16BE(0x86dd, 12)
  head[14] = 0x60
  head.writeUInt16BE(message.length, 18)
  head[20] = 58
  head[21] = 255
  source.copy(head, 22)
  destination.copy(head, 38)
  return Buffer.concat([head, message])
}

/** Internet checksum (RFC 1071). */
export function checksum(data: Buffer): number {
  let sum = 0
  for (let at = 0; at + 1 < data.length; at += 2) sum += data.readUInt16BE(at)
  if (data.length % 2 === 1) sum += data[data.length - 1]! << 8
  while (sum > 0xffff) sum = (sum & 0xffff) + (sum >>> 16)
  return ~sum & 0xffff
}
