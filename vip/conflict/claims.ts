/**
 * Filters and parses address claims: ARP packets and IPv6 neighbour advertisements in which a host says that it has an
 * IP address. The BPF filters run in the kernel, so that unrelated traffic never wakes the control process.
 */
import ipaddr from 'ipaddr.js'
import type { BpfInstruction } from '../kernel/syscalls.ts'
import { ethernet, ret, jumpIfEqual, loadByte, loadWord, oneOf, wordAt } from '../kernel/bpf.ts'

export interface Claim {
  /** The claimed IP address, in the canonical form of `ipaddr.js`. */
  readonly address: string
  /** The MAC address of the host that claims the IP address, such as `02:00:00:77:00:11`. */
  readonly mac: string
}

/** The number of leading bytes of an Ethernet frame that `claimIn` needs to parse it. */
export const claimBytes = 96

const arpSender = ethernet + 14
const icmpv6 = ethernet + 40
const neighbourAdvertisement = 136

/** Builds a BPF filter that passes ARP packets whose sender is one of these IPv4 addresses. */
export function arpClaims(addresses: readonly string[]): BpfInstruction[] {
  return [
    [loadWord, 0, 0, arpSender],
    ...oneOf(
      addresses.map((address) => wordAt(address, 0)),
      claimBytes,
    ),
  ]
}

/** Builds a BPF filter that passes neighbour advertisements for these IPv6 addresses, by their last four bytes. */
export function neighbourClaims(addresses: readonly string[]): BpfInstruction[] {
  return [
    [loadByte, 0, 0, ethernet + 6],
    [jumpIfEqual, 1, 0, 58],
    [ret, 0, 0, 0],
    [loadByte, 0, 0, icmpv6],
    [jumpIfEqual, 1, 0, neighbourAdvertisement],
    [ret, 0, 0, 0],
    [loadWord, 0, 0, icmpv6 + 20],
    ...oneOf(
      addresses.map((address) => wordAt(address, 12)),
      claimBytes,
    ),
  ]
}

/** Extracts the claimed IP address and the MAC address from an ARP or neighbour advertisement frame, if it is one. */
export function claimIn(frame: Buffer): Claim | undefined {
  if (frame.length < arpSender + 4) return undefined
  if (frame.readUInt16BE(12) === 0x0806)
    return claimOf(frame.subarray(arpSender, arpSender + 4), frame.subarray(ethernet + 8, ethernet + 14))
  if (frame.length < icmpv6 + 24 || frame[icmpv6] !== neighbourAdvertisement) return undefined
  // Prefer the target link-layer address option, as neighbours do: the frame's source MAC may be that of a bridge.
  const hasOption = frame.length >= icmpv6 + 32 && frame[icmpv6 + 24] === 2 && frame[icmpv6 + 25] === 1
  return claimOf(
    frame.subarray(icmpv6 + 8, icmpv6 + 24),
    hasOption ? frame.subarray(icmpv6 + 26, icmpv6 + 32) : frame.subarray(6, 12),
  )
}

function claimOf(address: Buffer, mac: Buffer): Claim {
  return {
    address: address.length === 4 ? address.join('.') : ipaddr.fromByteArray([...address]).toString(),
    mac: macText(mac),
  }
}

export function macText(mac: Buffer): string {
  return [...mac].map((byte) => byte.toString(16).padStart(2, '0')).join(':')
}
