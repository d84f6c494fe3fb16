/**
 * Negotiates the wire protocol version between two nodes. Pure.
 *
 * A new protocol raises `max`, and `min` follows one release later. Consecutive releases therefore always share a
 * protocol, so a cluster can be upgraded, or rolled back, one node at a time.
 */
import type { NodeId } from '../core/types.ts'

/** Supported protocol versions of the log stream and the datagrams, inclusive. */
export interface ProtocolRange {
  readonly min: number
  readonly max: number
}

/** The versions that a node announces in the first (`hello`) frame of each connection to a peer. */
export interface Versions {
  readonly protocol: ProtocolRange
  /** Newest version of the replicated command set that the node's state machine supports. */
  readonly commandLevel: number
  /** Haechi's version string, for display; at most 64 characters. */
  readonly product: string
}

/** The oldest release that may be a peer. */
export type OldestPeer = Pick<Versions, 'commandLevel' | 'product'>

/** Longest accepted `Versions.product`, in UTF-16 code units. */
export const maxProductLength = 64

/**
 * The protocols of this build. Raise `max` for every wire format change that an older node would not ignore, and send
 * the new format only where the stream's `protocol` allows it. A datagram has the version of the stream that keyed it.
 */
export const spokenProtocols: ProtocolRange = { min: 1, max: 1 }

export const defaultVersions: Versions = { protocol: spokenProtocols, commandLevel: 1, product: '' }

/** The newest protocol that both sides support, or undefined. Both ends of a stream compute the same result. */
export function commonProtocol(a: ProtocolRange, b: ProtocolRange): number | undefined {
  const protocol = Math.min(a.max, b.max)
  return protocol >= a.min && protocol >= b.min ? protocol : undefined
}

/** The log message for two nodes without a common protocol. It says which one to upgrade. */
export function noCommonProtocol(own: Versions, peer: NodeId, theirs: Versions): string {
  const behind = theirs.protocol.min > own.protocol.max
  const [what, needed] = behind ? ['this node', theirs.protocol.min] : [peer, own.protocol.min]
  return (
    `${peer} (${named(theirs)}) speaks protocol ${range(theirs.protocol)}, this node (${named(own)}) ${range(own.protocol)}: no stream between them; ` +
    `upgrade ${what} to a version that speaks protocol ${needed}, or take the other one back to a version that both understand`
  )
}

/** The log message for a peer that is older than `oldest`. */
export function peerTooOld(peer: NodeId, theirs: Versions, oldest: OldestPeer): string {
  return `${peer} (${named(theirs)}) is too old to be a peer, and is refused: install ${oldest.product} on every machine first, or stop all machines and install this version on each`
}

function range({ min, max }: ProtocolRange): string {
  return min === max ? String(min) : `${min} to ${max}`
}

function named({ product }: Versions): string {
  return product === '' ? 'version not told' : `version ${product}`
}
