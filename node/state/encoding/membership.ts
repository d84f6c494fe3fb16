/** Decodes the log's membership entries, and describes their changes for the audit log. */
import { auditMessages, lines, roleName } from '../../../messages/en/audit.ts'
import { about } from '../../../messages/en/common.ts'
import type { Message } from '../../../messages/message.ts'
import type { Membership, Peer } from '../../../consensus/core/types.ts'
import type { AuditReader } from '../audit/audit-follower.ts'
import { readPeer } from './command.ts'
import { Fields } from '../codec/fields.ts'
import { FormatError } from '../codec/msgpack.ts'

const maxPeers = 1000
/** The suffix of the audit text for adding a Raft learner. It is matched as text, as older entries have no code. */
const asLearner = ' as learner'

/** From this command level on, members can change their addresses, and the audit log also names that of the API. */
const addressLevel = 7

/** A member's addresses for the audit log. */
export const addressesOf = ({ address, apiAddress }: Peer): string =>
  apiAddress === '' ? address : `${address} (API ${apiAddress})`

/** Decodes a membership from UTF-8 JSON (consensus/core/types.ts). Undefined if it is malformed. */
export function readMembership(data: Uint8Array): Membership | undefined {
  try {
    const fields = new Fields(JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(data)), 'membership')
    const peers = (key: string): Peer[] => fields.list(key, maxPeers).map((peer) => readPeer(new Fields(peer, key)))
    return { voters: peers('voters'), learners: peers('learners') }
  } catch (error) {
    if (error instanceof FormatError || error instanceof SyntaxError || error instanceof TypeError) return undefined
    throw error
  }
}

/** Describes a membership change as one audit entry (`node.change` if it is mixed). Undefined if nothing changed. */
export function membershipChange(
  before: Membership,
  after: Membership,
  level: number,
): { readonly action: string; readonly detail: Message } | undefined {
  const placeOf = (peer: Peer): string => (level < addressLevel ? peer.address : addressesOf(peer))
  const was = byId(before)
  const is = byId(after)
  const actions = new Set<string>()
  const notes: Message[] = []
  const note = (action: string, line: Message): void => {
    actions.add(action)
    notes.push(line)
  }
  for (const [id, { peer, voter }] of is) {
    const old = was.get(id)
    const member = { node: id, role: roleName(peer.role) }
    const added = { ...member, address: peer.address }
    if (old === undefined) note('node.add', voter ? auditMessages.voterAdded(added) : auditMessages.learnerAdded(added))
    else if (voter && !old.voter) note('node.promote', auditMessages.promoted(member))
    else if (!voter && old.voter) note('node.change', auditMessages.demoted(member))
    else if (JSON.stringify(peer) !== JSON.stringify(old.peer))
      note('node.change', about(id, auditMessages.changed({ before: placeOf(old.peer), after: placeOf(peer) })))
  }
  for (const [id, { peer }] of was)
    if (!is.has(id)) note('node.remove', auditMessages.nodeRemoved({ node: id, role: roleName(peer.role) }))
  if (notes.length === 0) return undefined
  const [action] = actions
  return { action: actions.size === 1 ? action! : 'node.change', detail: lines(notes) }
}

/** Whether the learner `id` was ever a voter. Also true if the audit log no longer reaches back to its addition. */
export function hasVoted(id: string, log: AuditReader): boolean {
  const entries = log.auditSince(-1, Infinity, /^node\.(?:add|promote|remove|change)$/)
  // The newest line about this node decides: unless it added the node as a learner, the node has been a voter.
  for (const { detail } of entries.toReversed()) {
    const line = detail.split('\n').find((text) => text.startsWith(`${id} (`))
    if (line !== undefined) return !line.endsWith(asLearner)
  }
  return true
}

interface Participant {
  readonly peer: Peer
  readonly voter: boolean
}

function byId({ voters, learners }: Membership): Map<string, Participant> {
  const participants = [
    ...learners.map((peer): Participant => ({ peer, voter: false })),
    ...voters.map((peer): Participant => ({ peer, voter: true })),
  ]
  return new Map(participants.map((participant) => [participant.peer.id, participant]))
}
