/** Admits a node or witness that presents a join token: checks it, signs its certificate and adds it to the cluster. */
import { createHash } from 'node:crypto'
import type { JoinRequest, JoinResponse } from '../../../consensus/contract/consensus.ts'
import type { Membership, Peer } from '../../../consensus/core/types.ts'
import { signCsr, type Identity } from '../../../consensus/identity/identity.ts'
import { readHeld } from '../../../consensus/storage/held-files.ts'
import { disk } from '../../base/disk/disk.ts'
import type { Log } from '../../observe/node-log/log.ts'
import { hasVoted } from '../../state/encoding/membership.ts'
import { oldestPeer } from '../../state/level.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import type { Command, Outcome } from '../../state/types.ts'
import type { IncompleteJoins } from './incomplete-joins.ts'

/** `signCsr` imports this module, which is read synchronously unless it is already loaded. */
const importCertificates = disk.lazy(() => import('../../../consensus/identity/certificates.ts'))

type Admission = { readonly ok: true; readonly response: JoinResponse } | { readonly ok: false; readonly error: string }
type Change = { readonly ok: true; readonly index?: number } | { readonly ok: false; readonly detail: string }

export interface AdmissionOptions {
  readonly directory: string
  readonly identity: Identity
  readonly log: Log
  readonly incompleteJoins: IncompleteJoins
  readonly replica: { readonly state: ClusterState }
  readonly proposals: {
    readBarrier(): Promise<{ readonly ok: true } | { readonly ok: false; readonly detail: string }>
    submit(
      command: Omit<Extract<Command, { kind: 'token-consume' }>, 'id' | 'atEpochMs'>,
    ): Promise<{ ok: true; outcome: Outcome } | { ok: false; refusal: { detail: string } }>
  }
  /** As consensus knows it, which may be ahead of the applied state. */
  membership(): Membership | undefined
  addPeer(peer: Peer): Promise<Change>
  removePeer(peerId: string): Promise<Change>
}

/** Never rejects: an exception becomes a refusal. */
export function admit(request: JoinRequest, options: AdmissionOptions): Promise<Admission> {
  return tryToAdmit(request, options).catch((error: Error) => ({ ok: false, error: error.message }))
}

async function tryToAdmit(request: JoinRequest, options: AdmissionOptions): Promise<Admission> {
  const { directory, identity, log, incompleteJoins, replica, proposals } = options
  const { peer, commandLevel = 1 } = request
  if (commandLevel < oldestPeer.commandLevel) {
    const error = `${peer.id} is too old to be a peer: install the cluster's version on it, which is ${oldestPeer.product} or newer`
    return { ok: false, error }
  }
  // A stale state could miss a new token, or let a spent one remove its namesake below.
  const barrier = await proposals.readBarrier()
  if (!barrier.ok) return { ok: false, error: barrier.detail }
  const { voters, learners } = replica.state.membership
  const members = [...voters, ...learners]
  const namesake = members.find((known) => known.id === peer.id)
  const taken =
    namesake === undefined
      ? ''
      : incompleteJoins.obstacle(namesake, peer, () => hasVoted(peer.id, replica.state), performance.now())
  if (taken !== '') return { ok: false, error: taken }
  if (members.some((known) => known !== namesake && known.address === peer.address)) {
    return { ok: false, error: `another node uses the address ${peer.address} already` }
  }
  const claim = {
    secretHash: createHash('sha256').update(request.secret).digest('hex'),
    peer,
    nowEpochMs: Date.now(),
    commandLevel,
  }
  // A guessed token must cost neither a signature nor a log entry.
  const problem = replica.state.joinProblem(claim)
  if (problem !== undefined) return { ok: false, error: problem.detail }
  await importCertificates()
  // The certificate is made before the token is spent, so that a faulty request leaves the token usable.
  const { certificate, peer: member } = await signCsr(directory, request.csr, peer)
  if (namesake !== undefined) {
    log('info', `${peer.id} joins again: no node has heard from it since its admission`)
    // It has never voted, so it can safely return with a new certificate and an empty log.
    const removed = await options.removePeer(peer.id)
    if (!removed.ok) return { ok: false, error: `the cluster could not add the node: ${removed.detail}` }
  }
  const spent = await proposals.submit({
    kind: 'token-consume',
    actor: { name: 'join-token', from: peer.address, node: identity.id },
    ...claim,
  })
  if (!spent.ok) return { ok: false, error: spent.refusal.detail }
  if (spent.outcome.code !== 'ok') return { ok: false, error: spent.outcome.detail }
  const added = await options.addPeer(member)
  if (!added.ok) return { ok: false, error: `the cluster could not add the node: ${added.detail}` }
  return {
    ok: true,
    response: {
      clusterId: identity.clusterId,
      ...(identity.generation === undefined ? {} : { generation: identity.generation }),
      caCertificate: readHeld(directory, 'ca.pem'),
      certificate,
      caKey: peer.role === 'node' ? readHeld(directory, 'ca.key') : '',
      membership: options.membership() ?? replica.state.membership,
      ...('index' in added ? { joinedAtIndex: added.index } : {}),
    },
  }
}
