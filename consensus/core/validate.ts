/**
 * Checks the shape of messages from the network. A faulty peer, or one of another version, must not be able to crash
 * the control process, so a message that fails a check is dropped. Pure.
 */
import { decodeMembership, isMembership } from './membership.ts'
import type { Checkpoint, ClaimMessage, Entry, Message, NodeId } from './types.ts'

/** Upper bound for terms and indexes in messages: above any real value, and still exact as a double. */
const maxNumber = 2 ** 52

/** Limit on the resources in one lease request. */
export const maxNames = 4096

/** Limit on the entries in a received append message. A leader sends at most 256. */
const maxEntries = 4096

/** Limit on received checkpoints. A member sends fewer than 1,000. */
const maxCheckpoints = 2048

export function isValidMessage(message: Message, self: NodeId): boolean {
  if (typeof message !== 'object' || message === null) return false
  if (typeof message.from !== 'string' || message.from === '' || message.from === self || message.to !== self) {
    return false
  }
  if (!isCount(message.term)) return false
  switch (message.type) {
    case 'pre-vote':
      return message.term > 0 && isCount(message.lastIndex) && isCount(message.lastTerm)
    case 'vote':
      return (
        message.term > 0 &&
        isCount(message.lastIndex) &&
        isCount(message.lastTerm) &&
        typeof message.transfer === 'boolean'
      )
    case 'pre-vote-reply':
    case 'vote-reply':
      return typeof message.granted === 'boolean'
    case 'heartbeat':
      return message.term > 0 && isCount(message.sequence) && isCount(message.commit) && isName(message.profile)
    case 'heartbeat-ack':
      return isCount(message.sequence) && isCount(message.lastIndex) && isName(message.profile)
    case 'append':
      return (
        message.term > 0 &&
        isCount(message.prevIndex) &&
        isCount(message.prevTerm) &&
        (message.prevDigest === undefined || isCount(message.prevDigest)) &&
        isCount(message.commit) &&
        message.prevTerm <= message.term &&
        Array.isArray(message.entries) &&
        message.count === message.entries.length &&
        message.count <= maxEntries &&
        areEntries(message.entries, message.prevIndex, message.prevTerm, message.term)
      )
    case 'append-reply':
      return (
        typeof message.ok === 'boolean' &&
        isCount(message.matchIndex) &&
        isCount(message.hintIndex) &&
        isCount(message.hintTerm)
      )
    case 'snapshot': {
      const { meta } = message
      return (
        typeof meta === 'object' &&
        meta !== null &&
        message.term > 0 &&
        isCount(meta.index) &&
        meta.index > 0 &&
        isCount(meta.term) &&
        meta.term <= message.term &&
        isCount(meta.bytes) &&
        (meta.history === undefined || areCheckpoints(meta.history)) &&
        isMembership(meta.membership)
      )
    }
    case 'snapshot-reply':
      return typeof message.ok === 'boolean' && isCount(message.index)
    case 'timeout-now':
    case 'snapshot-request':
      return true
    default:
      return false
  }
}

export function isValidClaim(message: ClaimMessage, self: NodeId): boolean {
  const { from, to, term, life, sequence, voter } = message
  if (typeof from !== 'string' || from === '' || from === self || to !== self) return false
  if (![term, life, sequence, voter].every(isCount)) return false
  if (message.type === 'claim') {
    return (
      (message.lease === '' || message.lease === 'whole' || message.lease === 'divided') &&
      typeof message.voters === 'string' &&
      areNames(message.names) &&
      (message.held === undefined || isCount(message.held))
    )
  }
  return (
    typeof message.clear === 'boolean' &&
    isCount(message.leaseMs) &&
    areNames(message.refused) &&
    isName(message.anchor)
  )
}

/** Whether `value` is a list of checkpoints with ascending indexes. */
export function areCheckpoints(value: unknown): value is readonly Checkpoint[] {
  if (!Array.isArray(value) || value.length > maxCheckpoints) return false
  return value.every(
    (one, at) => Array.isArray(one) && one.length === 3 && one.every(isCount) && one[0]! > (value[at - 1]?.[0] ?? 0),
  )
}

function areNames(names: unknown): boolean {
  return Array.isArray(names) && names.length <= maxNames && names.every((name) => typeof name === 'string')
}

/** Whether the entries follow `prevIndex` without a gap, with terms that never decrease or exceed the leader's. */
function areEntries(entries: readonly Entry[], prevIndex: number, prevTerm: number, term: number): boolean {
  let index = prevIndex
  let lastTerm = prevTerm
  for (const entry of entries) {
    index += 1
    if (entry.index !== index || !Number.isInteger(entry.term) || entry.term < lastTerm || entry.term > term) {
      return false
    }
    if (!(entry.data instanceof Uint8Array)) return false
    if (entry.type === 'membership') {
      if (decodeMembership(entry.data) === undefined) return false
    } else if (entry.type !== 'command' && entry.type !== 'noop') return false
    lastTerm = entry.term
  }
  return true
}

/** Accepts any optional string: an unknown timing profile is treated as `balanced`, not rejected. */
function isName(value: unknown): boolean {
  return value === undefined || typeof value === 'string'
}

function isCount(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) >= 0 && (value as number) < maxNumber
}
