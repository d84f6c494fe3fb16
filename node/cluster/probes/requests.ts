/** The gossip message with which a node asks the others to probe its ports. */
import { isIP } from 'node:net'
import type { Port } from '../../base/ipc/services.ts'

/** The ports that one node has probed in a round. */
export const maxPortsPerRound: number = 32

export interface PortProbe extends Port {
  /** The requesting node's own address on the VIP's network. */
  readonly address: string
  readonly id: number
  /** Direct probes do not arrive, as between isolated switch ports. */
  readonly viaGateway?: boolean
}

export interface ProbeRequest {
  /** In hexadecimal. */
  readonly token: string
  readonly probes: readonly PortProbe[]
}

const isBelow = (value: number, limit: number): boolean => Number.isInteger(value) && value >= 0 && value < limit

const isPortProbe = ({ address, id, protocol, number }: PortProbe): boolean =>
  typeof address === 'string' &&
  isIP(address) !== 0 &&
  !address.includes('%') &&
  isBelow(id, 2 ** 32) &&
  (protocol === 'tcp' || protocol === 'udp') &&
  isBelow(number, 2 ** 16)

/** Undefined if the request is malformed or too large. */
export function parseRequest(text: string): ProbeRequest | undefined {
  try {
    const { token, probes } = JSON.parse(text) as ProbeRequest
    const isToken = typeof token === 'string' && /^[0-9a-f]{16}$/.test(token)
    return isToken && probes.length <= maxPortsPerRound && probes.every(isPortProbe) ? { token, probes } : undefined
  } catch {
    return undefined
  }
}
