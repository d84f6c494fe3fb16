/** The local ports that a setting or a node uses, and whether two uses collide. Pure. */
import { familyOf, isWildcard, readAddress } from './address.ts'

export interface PortUse {
  readonly transport: 'TCP' | 'UDP'
  /** A canonical address, a wildcard, or a node's host name. */
  readonly address: string
  readonly port: number
  readonly portEnd?: number | undefined
  /** The kernel forwards the port. There is no socket that a wildcard socket could collide with. */
  readonly isForwarded?: boolean
  /** On `::`, the socket leaves IPv4 to others. */
  readonly isIpv6Only?: boolean
}

/** A port that a setting opens. */
export interface ConfiguredPort extends PortUse {
  /** JSON pointer of the setting. */
  readonly field: string
}

/** A host from the command line, spelled as the document spells addresses. */
export function canonicalHost(host: string): string {
  const read = readAddress(host)
  return read.ok ? read.address : host
}

/** Whether they have a port in common, whatever their addresses. */
export const sharePort = (a: PortUse, b: Omit<PortUse, 'address'>): boolean =>
  a.port <= (b.portEnd ?? b.port) && b.port <= (a.portEnd ?? a.port) && a.transport === b.transport

/** `::` is a dual-stack socket. A host name counts as an IPv4 address. */
const covers = (wildcard: PortUse, { address }: PortUse): boolean =>
  isWildcard(wildcard.address) && (familyOf(address) === 4 ? !wildcard.isIpv6Only : wildcard.address === '::')

/** Whether one machine cannot serve both. */
export function collide(a: PortUse, b: PortUse): boolean {
  if (!sharePort(a, b)) return false
  if (a.address === b.address) return true
  return !a.isForwarded && !b.isForwarded && (covers(a, b) || covers(b, a))
}
