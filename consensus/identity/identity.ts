/**
 * The files that make a machine a member of one cluster. `initCluster` creates them by bootstrapping a cluster, and
 * `joinCluster` by joining one with a token.
 *
 *     identity.json      cluster id, node id, role, addresses, initial members; written last, so it marks completion
 *     ca.pem ca.key      the cluster's CA; every node has the key so that it can admit members, but a witness does not
 *     node.pem node.key  this member's certificate and key
 *     spare/             a second copy of the files above (spare.ts)
 *     log/               the durable log
 *     members.json       the last known members; see ../recovery/damage.ts for this file and repair.json
 */
import { createPrivateKey, randomUUID, X509Certificate } from 'node:crypto'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, open, readdir, rename, rm } from 'node:fs/promises'
import { join, resolve } from 'node:path'
import { heldText, readHeld, readHeldIfPresent } from '../storage/held-files.ts'
import { emptyMembership, encodeMembership, find, isMembership } from '../core/membership.ts'
import type { Entry, Membership, NodeRole, Peer } from '../core/types.ts'
import type { Credentials, JoinResponse } from '../contract/consensus.ts'
import { readPlainFile, replaceFile, syncDirectory } from '../storage/durable-file.ts'
import { createLog } from '../storage/level.ts'
import { decodeJoinToken, isClusterId } from './token.ts'
import { clusterTraces } from './traces.ts'
import { pinnedFingerprint } from '../transport/trust.ts'
import { parseHostPort } from '../transport/address.ts'
import { requestJoin } from '../transport/join.ts'

export { decodeJoinToken, encodeJoinToken } from './token.ts'
export type { JoinTokenContent } from './token.ts'

export const spareFolder = 'spare'

export interface Identity {
  readonly clusterId: string
  readonly id: string
  readonly role: NodeRole
  /** host:port of the consensus listener. */
  readonly address: string
  /** host:port of the API; empty for a witness. */
  readonly apiAddress: string
  /** The members at the time of the join or repair, used until the log lists them. Empty on the bootstrap node. */
  readonly membership: Membership
  /**
   * Index of the membership entry that admitted this node, or demoted it after it lost its log
   * (`../recovery/repair.ts`). The node does not vote until its log has that entry, because it may have forgotten an
   * earlier vote under this name.
   */
  readonly demotedAtIndex?: number
  /** Set after a repair without a leader; see `RaftOptions.restoreTerm`. */
  readonly restoreTerm?: number | undefined
  /** How often `haechi recover` was run on this cluster. Members with different counts reject each other. */
  readonly generation?: number
  /** New addresses of members that moved together with this one, by name (`addresses.ts`). */
  readonly peerAddresses?: Readonly<Record<string, string>>
}

interface NewNode {
  /** The data directory; created if missing. It must not already hold an identity. */
  readonly directory: string
  readonly id: string
  readonly role: NodeRole
  readonly address: string
  readonly apiAddress: string
}

export interface InitOptions extends NewNode {
  readonly role: 'node'
  /** The new cluster's id; random by default. Pass one if `firstEntries` must contain it. */
  readonly clusterId?: string
  /** Payloads of the first commands of the log, after the membership entry. */
  readonly firstEntries: readonly Uint8Array[]
}

export interface JoinOptions extends NewNode {
  readonly token: string
  /** Newest version of the replicated command set that this machine supports. Default: 1. */
  readonly commandLevel?: number
}

export function newClusterId(): string {
  return randomUUID()
}

/** Bootstraps a cluster with one voter. On failure it rejects and leaves no usable identity behind. */
export async function initCluster(options: InitOptions): Promise<Identity> {
  const peer = checkedPeer(options)
  const clusterId = options.clusterId ?? newClusterId()
  if (!isClusterId(clusterId)) throw new Error(`${clusterId} is not a cluster id`)
  const certificates = await import('./certificates.ts')
  const authority = await certificates.createAuthority(clusterId)
  const { csrPem, keyPem } = await certificates.createRequest(peer.id)
  const certificate = await certificates.issue(authority, csrPem, peer)
  const identity: Identity = { clusterId, ...peer, membership: emptyMembership }
  const member: Peer = { ...peer, fingerprint: certificateFingerprint(certificate) }
  const initial: Entry = {
    index: 1,
    term: 1,
    type: 'membership',
    data: encodeMembership({ voters: [member], learners: [] }),
  }
  const commands = options.firstEntries.map((data, at): Entry => ({ index: at + 2, term: 1, type: 'command', data }))
  await using draft = await DirectoryDraft.begin(options.directory)
  const traces = clusterTraces(options.directory)
  if (traces.length > 0) throw holdsRemains(options.directory, `files of a cluster (${traces.join(', ')})`)
  await createLog(draft.path('log'), { clusterId, nodeId: peer.id }, { term: 1, vote: '' }, [initial, ...commands])
  await draft.write('ca.pem', authority.certificatePem, 0o644)
  await draft.write('ca.key', authority.keyPem, 0o600)
  await draft.write('node.pem', certificate, 0o644)
  await draft.write('node.key', keyPem, 0o600)
  await draft.write('members.json', `${JSON.stringify({ voters: [member], learners: [] })}\n`, 0o644)
  await draft.finish(identity)
  return identity
}

/** Joins the cluster that the token names. On failure it rejects and leaves no usable identity behind. */
export async function joinCluster(options: JoinOptions): Promise<Identity> {
  const peer = checkedPeer(options)
  const decoded = decodeJoinToken(options.token)
  if (!decoded.ok) throw new Error(decoded.error)
  const { clusterId, caFingerprint: pinned, secret, addresses } = decoded.content
  // Write to the directory first, so that an unwritable directory does not waste the one-time token.
  await using draft = await DirectoryDraft.begin(options.directory)
  await createLog(draft.path('log'), { clusterId, nodeId: peer.id }, { term: 0, vote: '' }, [])
  const { createRequest } = await import('./certificates.ts')
  const { csrPem, keyPem } = await createRequest(peer.id)
  const failures: string[] = []
  for (const address of addresses) {
    const attempt = await requestJoin(address, pinned, {
      secret,
      peer,
      csr: csrPem,
      ...(options.commandLevel === undefined ? {} : { commandLevel: options.commandLevel }),
    })
    if (!attempt.ok) {
      failures.push(attempt.error)
      if (attempt.final) break
      continue
    }
    const { response } = attempt
    checkResponse(response, { clusterId, pinned, keyPem, peer })
    const { membership, generation, joinedAtIndex } = response
    const identity: Identity = {
      clusterId,
      ...peer,
      membership,
      ...(generation === undefined ? {} : { generation }),
      ...(joinedAtIndex === undefined ? {} : { demotedAtIndex: joinedAtIndex }),
    }
    await draft.write('ca.pem', response.caCertificate, 0o644)
    if (peer.role === 'node') await draft.write('ca.key', response.caKey, 0o600)
    await draft.write('node.pem', response.certificate, 0o644)
    await draft.write('node.key', keyPem, 0o600)
    await draft.finish(identity)
    return identity
  }
  throw new Error(`could not join: ${failures.join('; ')}`)
}

/** A new member's certificate (PEM), and its member record to propose to the cluster. */
export interface SignedPeer {
  readonly certificate: string
  readonly peer: Peer
}

/**
 * Signs a joining machine's request (PEM PKCS#10) with the CA in `directory`. Returns the certificate and the member
 * record with its fingerprint. Rejects if the request is not signed by its own key, or if this machine has no CA key.
 */
export async function signCsr(directory: string, csrPem: string, asked: Peer): Promise<SignedPeer> {
  const peer = checkedPeer(asked)
  const keyPem = readHeldIfPresent(directory, 'ca.key')
  if (keyPem === undefined) throw new Error('this node does not have the key of the CA')
  const { issue } = await import('./certificates.ts')
  const certificate = await issue({ certificatePem: readHeld(directory, 'ca.pem'), keyPem }, csrPem, peer)
  return { certificate, peer: { ...peer, fingerprint: certificateFingerprint(certificate) } }
}

/** Reads identity.json. Throws if it is missing or damaged. */
export function loadIdentity(directory: string): Identity {
  const file = join(directory, 'identity.json')
  if (!existsSync(file)) throw new Error(`${directory} belongs to no cluster yet: there is no identity.json`)
  let value: unknown
  try {
    value = JSON.parse(readPlainFile(file))
  } catch (error) {
    throw new Error(`${file} cannot be read: ${(error as Error).message}`, { cause: error })
  }
  return identityOf(value, file)
}

/** Throws if `text` is not the content of an identity.json. */
export function parseIdentity(text: string): Identity {
  return identityOf(JSON.parse(text), 'identity.json')
}

function identityOf(value: unknown, file: string): Identity {
  const {
    clusterId,
    id,
    role,
    address,
    apiAddress,
    membership,
    demotedAtIndex,
    restoreTerm,
    generation,
    peerAddresses,
  } = (value ?? {}) as Partial<Identity>
  const peer = { id, role, address, apiAddress } as Peer
  const isNone = membership?.voters.length === 0 && membership.learners.length === 0
  if (
    !isClusterId(clusterId) ||
    (!isNone && !isMembership(membership)) ||
    problemOf(peer) !== '' ||
    !isCountOrAbsent(demotedAtIndex) ||
    !isCountOrAbsent(restoreTerm) ||
    !isCountOrAbsent(generation) ||
    Object.values(peerAddresses ?? {}).some((text) => typeof text !== 'string')
  ) {
    throw new Error(`${file} is damaged`)
  }
  return {
    clusterId,
    ...peer,
    membership: membership!,
    ...(peerAddresses === undefined ? {} : { peerAddresses: { ...peerAddresses } }),
    ...(demotedAtIndex === undefined ? {} : { demotedAtIndex }),
    ...(restoreTerm === undefined ? {} : { restoreTerm }),
    ...(generation === undefined ? {} : { generation }),
  }
}

function isCountOrAbsent(value: unknown): boolean {
  return value === undefined || (typeof value === 'number' && Number.isSafeInteger(value) && value >= 0)
}

/** Replaces identity.json atomically, and its spare copy: an outdated `demotedAtIndex` could allow a second vote. */
export async function rewriteIdentity(directory: string, identity: Identity): Promise<void> {
  await replaceFile(directory, 'identity.json', textOf(identity))
  const spare = join(directory, spareFolder)
  if (existsSync(spare)) await replaceFile(spare, 'identity.json', textOf(identity))
}

function textOf(identity: Identity): string {
  return `${JSON.stringify(identity, undefined, 2)}\n`
}

/** Reads node.pem, node.key and ca.pem. Throws if one is missing or damaged, or if they do not match. */
export function loadCredentials(directory: string): Credentials {
  const read = (name: string, check: (text: string) => unknown): string => {
    const held = heldText(directory, name)
    if (held !== undefined) return held
    const file = join(directory, name)
    if (!existsSync(file)) throw new Error(`${file} is missing`)
    let text: string
    try {
      text = readPlainFile(file)
    } catch (error) {
      throw new Error(`${file} cannot be read: ${(error as Error).message}`, { cause: error })
    }
    try {
      check(text)
    } catch (error) {
      throw new Error(`${file} is damaged`, { cause: error })
    }
    return text
  }
  const certificate = read('node.pem', (text) => new X509Certificate(text))
  const key = read('node.key', (text) => createPrivateKey(text))
  const ca = read('ca.pem', (text) => new X509Certificate(text))
  const own = new X509Certificate(certificate)
  if (!own.checkPrivateKey(createPrivateKey(key)))
    throw new Error(`node.key and node.pem in ${directory} do not belong together`)
  if (!own.verify(new X509Certificate(ca).publicKey))
    throw new Error(`node.pem in ${directory} is not signed by the CA in ca.pem`)
  return { certificate, key, ca }
}

/** SHA-256 of the cluster's original CA certificate (DER), in lower-case hex. A join token pins this value. */
export function caFingerprint(directory: string): string {
  return certificateFingerprint(readHeld(directory, 'ca.pem'))
}

/** The `pinnedFingerprint` of a PEM certificate. It distinguishes machines that used the same name. */
export function certificateFingerprint(certificatePem: string): string {
  return pinnedFingerprint(new X509Certificate(certificatePem))
}

function problemOf({ id, role, address, apiAddress }: Peer): string {
  if (!isMembership({ voters: [{ id, role, address, apiAddress }], learners: [] })) {
    return `${String(id)} is no valid node name: 1 to 63 characters of a-z, 0-9 and "-"`
  }
  const parsed = parseHostPort(address)
  if (parsed === undefined || parsed.port === 0) return `${address} is not host:port`
  if (role === 'witness') return apiAddress === '' ? '' : 'a witness has no API address'
  const api = parseHostPort(apiAddress)
  return api === undefined || api.port === 0 ? `${apiAddress} is not host:port` : ''
}

function checkedPeer({ id, role, address, apiAddress }: Peer): Peer {
  const peer: Peer = { id, role, address, apiAddress: role === 'witness' ? '' : apiAddress }
  const problem = problemOf(peer)
  if (problem !== '') throw new Error(problem)
  return peer
}

/** Throws if the join response is inconsistent. This catches a faulty node; TLS has already authenticated it. */
function checkResponse(
  response: JoinResponse,
  expected: { clusterId: string; pinned: string; keyPem: string; peer: Peer },
): void {
  const refuse = (what: string): never => {
    throw new Error(`the cluster's answer cannot be used: ${what}`)
  }
  try {
    if (response.clusterId !== expected.clusterId) refuse('it names another cluster')
    if (certificateFingerprint(response.caCertificate) !== expected.pinned) refuse('its CA is not that of the token')
    const ca = new X509Certificate(response.caCertificate)
    const certificate = new X509Certificate(response.certificate)
    if (!certificate.verify(ca.publicKey)) refuse('the certificate is not signed by the CA')
    if (!certificate.checkPrivateKey(createPrivateKey(expected.keyPem))) refuse('the certificate is for another key')
    if (!certificate.subject.split('\n').includes(`CN=${expected.peer.id}`))
      refuse('the certificate is for another node')
    const recorded = find(response.membership, expected.peer.id)?.fingerprint
    if (recorded !== undefined && recorded !== certificateFingerprint(response.certificate))
      refuse('it knows this node by another certificate')
    if (expected.peer.role === 'node' && !ca.checkPrivateKey(createPrivateKey(response.caKey)))
      refuse('the CA key does not fit')
  } catch (error) {
    if ((error as Error).message.startsWith("the cluster's answer")) throw error
    refuse((error as Error).message)
  }
}

function holdsRemains(directory: string, what: string): Error {
  return new Error(`${directory} holds ${what} but no identity.json; run haechi recover, or move it away first`)
}

/** Stages the files of a new data directory. They take effect only when `finish` moves identity.json into place. */
class DirectoryDraft implements AsyncDisposable {
  readonly #directory: string
  readonly #draft: string

  private constructor(directory: string, draft: string) {
    this.#directory = directory
    this.#draft = draft
  }

  static async begin(directory: string): Promise<DirectoryDraft> {
    const target = resolve(directory)
    await mkdir(target, { recursive: true, mode: 0o700 })
    if (existsSync(join(target, 'identity.json'))) {
      const { clusterId, id } = loadIdentity(target)
      throw new Error(`${directory} already belongs to node ${id} of cluster ${clusterId}`)
    }
    // A log without identity.json is left by an interrupted init or join, or by a member that lost the file. Only the
    // operator can tell which, so do not overwrite it.
    if (existsSync(join(target, 'log'))) throw holdsRemains(directory, 'a log')
    return new DirectoryDraft(target, await mkdtemp(join(target, '.new-')))
  }

  path(name: string): string {
    return join(this.#draft, name)
  }

  async write(name: string, text: string, mode: number): Promise<void> {
    const file = await open(this.path(name), 'wx', mode)
    try {
      await file.writeFile(text)
      await file.sync()
    } finally {
      await file.close()
    }
  }

  async finish(identity: Identity): Promise<void> {
    await this.write('identity.json', textOf(identity), 0o644)
    await rm(join(this.#directory, spareFolder), { recursive: true, force: true })
    const names = (await readdir(this.#draft)).filter((name) => name !== 'identity.json' && name !== 'log')
    for (const name of names) await rename(this.path(name), join(this.#directory, name))
    await rename(this.path('log'), join(this.#directory, 'log'))
    await syncDirectory(this.#directory)
    await rename(this.path('identity.json'), join(this.#directory, 'identity.json'))
    await syncDirectory(this.#directory)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await rm(this.#draft, { recursive: true, force: true })
  }
}
