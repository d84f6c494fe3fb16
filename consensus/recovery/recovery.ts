/**
 * `haechi recover`: after a permanent loss of the majority, makes one node the only voter. It runs offline because
 * nothing can commit, and only on an operator's command because nobody else can know that the other members are gone.
 *
 * One atomic log write starts a new term with a single-voter membership and the caller's commands (an audit entry), and
 * increments the cluster's generation. Members of earlier generations are then rejected, in case an old machine starts
 * again. identity.json is updated afterwards, or at the next start if the process crashes first.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { encodeMembership, find, isVoter } from '../core/membership.ts'
import type { Entry, Membership, Peer } from '../core/types.ts'
import { readRepairMarker } from './damage.ts'
import {
  certificateFingerprint,
  loadCredentials,
  loadIdentity,
  rewriteIdentity,
  type Identity,
} from '../identity/identity.ts'
import { openLog } from '../storage/level.ts'
import type { LogStorage } from '../storage/storage.ts'

/** The state of this node's log, shown to the operator before `haechi recover` is confirmed. */
export interface RecoveryView {
  readonly id: string
  readonly clusterId: string
  /** Number of earlier recoveries of this cluster. */
  readonly generation: number
  /** The newest membership in this node's log. */
  readonly membership: Membership
  /** Whether this node is a voter. If it is only a learner, its log may lack committed entries. */
  readonly voter: boolean
  readonly lastIndex: number
  readonly lastTerm: number
  /** The last index that this node knows to be committed. Later entries may or may not have committed. */
  readonly commitIndex: number
}

export interface Recovered {
  /** Index of the membership entry that made this node the only voter. */
  readonly index: number
  readonly term: number
  readonly generation: number
}

/** The cluster that a recovery begins. */
export interface Successor {
  /** The members that may rejoin with their certificates (`follow.ts`). */
  readonly learners: readonly Peer[]
  /** Above that of every member that could be asked. */
  readonly generation: number
}

/** Inspects the data directory without changing it. Rejects if it is in use or unsuitable for a recovery. */
export async function inspectForRecovery(directory: string): Promise<RecoveryView> {
  return withLog(directory, async (identity, storage) => viewOf(directory, identity, storage))
}

/**
 * Makes this node the only voter, and appends the state machine commands that `commands` returns. Rejects for the same
 * reasons as `inspectForRecovery`, and then changes nothing on disk.
 */
export async function recoverAlone(
  directory: string,
  commands: (view: RecoveryView) => readonly Uint8Array[],
  successor?: Successor,
): Promise<Recovered> {
  return withLog(directory, async (identity, storage) => {
    const view = viewOf(directory, identity, storage)
    const membership = soleVoter(directory, identity, successor?.learners ?? [])
    const generation = Math.max(view.generation + 1, successor?.generation ?? 0)
    const recovered = await appendRecovery(storage, membership, commands(view), generation)
    await rewriteIdentity(directory, inGeneration(identity, generation))
    return recovered
  })
}

/** The membership after a recovery on this node. */
export function soleVoter(directory: string, identity: Identity, learners: readonly Peer[]): Membership {
  const { id, role, address, apiAddress } = identity
  const fingerprint = certificateFingerprint(loadCredentials(directory).certificate)
  return { voters: [{ id, role, address, apiAddress, fingerprint }], learners }
}

/** The one write that begins a generation. */
export async function appendRecovery(
  storage: LogStorage,
  membership: Membership,
  commands: readonly Uint8Array[],
  generation: number,
): Promise<Recovered> {
  const term = storage.hardState.term + 1
  const index = storage.lastIndex + 1
  const entries: Entry[] = [
    { index, term, type: 'membership', data: encodeMembership(membership) },
    ...commands.map((data, at): Entry => ({ index: index + 1 + at, term, type: 'command', data })),
  ]
  await storage.recover(entries, { term, vote: membership.voters[0]!.id }, generation)
  return { index, term, generation }
}

/** The identity after `haechi recover`. Omits `demotedAtIndex`, because this node's log is now authoritative. */
export function inGeneration(
  { clusterId, id, role, address, apiAddress, membership }: Identity,
  generation: number,
): Identity {
  return { clusterId, id, role, address, apiAddress, membership, generation }
}

/** Runs the `haechi recover` checks that work while the node is running. Returns the identity, or throws. */
export function checkRecoverable(directory: string): Identity {
  const identity = loadIdentity(directory)
  if (identity.role === 'witness') {
    throw new Error(
      `${identity.id} is a witness: it has neither the configuration as a node keeps it nor the key of the cluster's CA, so it cannot go on alone. ` +
        'Use a node; if none is left, found a new cluster with haechi init and the configuration that you keep',
    )
  }
  const marker = readRepairMarker(directory)
  if (marker !== undefined) {
    throw new Error(`the log of ${identity.id} is damaged (${marker.reason}): recover from a node whose log is whole`)
  }
  if (!existsSync(join(directory, 'ca.key')))
    throw new Error(`${join(directory, 'ca.key')} is missing: nobody could join ${identity.id} afterwards`)
  return identity
}

async function withLog<T>(
  directory: string,
  work: (identity: Identity, storage: LogStorage) => Promise<T>,
): Promise<T> {
  const identity = checkRecoverable(directory)
  const storage = await openLog(join(directory, 'log'), { clusterId: identity.clusterId, nodeId: identity.id })
  try {
    return await work(identity, storage)
  } finally {
    await storage.close()
  }
}

function viewOf(directory: string, { id, clusterId, generation }: Identity, storage: LogStorage): RecoveryView {
  const { lastIndex, commitIndex, snapshot } = storage
  if (lastIndex === 0) throw new Error(`the log of ${id} is empty: it has nothing to go on with`)
  const membership = storage.membershipAt(lastIndex)
  const own = find(membership, id)
  if (own === undefined)
    throw new Error(`${id} was removed from the cluster: its data is old. Recover from a node that is a member`)
  if (
    own.fingerprint !== undefined &&
    own.fingerprint !== certificateFingerprint(loadCredentials(directory).certificate)
  ) {
    throw new Error(
      `the member ${id} has another certificate: this is the data of a node that was removed. Recover from the one that joined later`,
    )
  }
  const voter = isVoter(membership, id)
  if (voter && membership.voters.length === 1)
    throw new Error(`${id} is the only voter already: it needs no other. Start it with haechi start`)
  return {
    id,
    clusterId,
    generation: Math.max(generation ?? 0, storage.generation),
    membership,
    voter,
    lastIndex,
    commitIndex,
    lastTerm: storage.takeLoaded().at(-1)?.term ?? snapshot?.term ?? 0,
  }
}
