/** For tests: a cluster of real nodes on loopback in one process, with real files, TLS and datagrams. */
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { mkdtemp, rm, statfs } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { ExecutionContext } from 'ava'
import { until } from '../../testing/until.ts'
import type { ConsensusHooks, JoinRequest, JoinResponse, Lease } from '../contract/consensus.ts'
import type { Versions } from '../contract/versions.ts'
import type { Entry, NodeRole, SnapshotMeta } from '../core/types.ts'
import type { AbortableConsensus } from '../driver/driver.ts'
import {
  caFingerprint,
  encodeJoinToken,
  initCluster,
  joinCluster,
  loadIdentity,
  signCsr,
} from '../identity/identity.ts'
import { realWorld } from '../contract/environment.ts'
import { openConsensus } from '../open.ts'
import { freePort } from '../../testing/ports.ts'
import { useSteadyClock } from '../../testing/steady-clock.ts'

export { until }

const secret = 'secret-secret-secret'
export const text = (entry: Entry) => Buffer.from(entry.data).toString()

/**
 * A file system in memory, if it has room. The steady clock keeps running during an fsync, so on a disk that other
 * programs keep busy, storing a new term can outlast an election timeout.
 */
async function dataFolder(): Promise<string> {
  const space = await statfs('/dev/shm').catch(() => undefined)
  return space !== undefined && space.bavail * space.bsize >= 2 ** 30 ? '/dev/shm' : tmpdir()
}

/** One node of the test cluster. It outlives restarts of its consensus, and records the calls to its hooks. */
export class Member {
  readonly id: string
  readonly directory: string
  readonly role: NodeRole
  consensus!: AbortableConsensus
  /** The versions that this member announces after its next `open`; undefined uses this build's. */
  versions: Versions | undefined
  entries: Entry[] = []
  restored: { meta: SnapshotMeta; data: Buffer }[] = []
  lease: Lease | null = null
  leases: (Lease | null)[] = []
  calls: string[] = []
  gossip: string[] = []
  /** The error that would have crashed this node's process. */
  crashed: Error | undefined
  #logs: string[] = []

  constructor(id: string, directory: string, role: NodeRole) {
    this.id = id
    this.directory = directory
    this.role = role
  }

  get logText(): string {
    return this.#logs.join('\n')
  }

  async open(overrides: Partial<ConsensusHooks> = {}, signal?: AbortSignal): Promise<void> {
    this.entries = []
    this.restored = []
    this.crashed = undefined
    const crash = (error: Error): void => {
      this.crashed = error
      void this.consensus.abort()
    }
    const hooks: ConsensusHooks = {
      committed: async (entries) => {
        this.entries.push(...entries)
        this.consensus?.applied(entries.at(-1)!.index)
      },
      restore: async (meta, chunks) => {
        const parts: Uint8Array[] = []
        for await (const chunk of chunks) parts.push(chunk)
        this.entries = []
        this.restored.push({ meta, data: Buffer.concat(parts) })
      },
      lease: (lease) => {
        this.lease = lease
        this.leases.push(lease)
      },
      closeFence: async () => void this.calls.push('closeFence'),
      transferRequested: (to) => this.consensus.transfer(to === '' ? undefined : to),
      changed: () => undefined,
      gossip: (from, data) => void this.gossip.push(`${from}: ${Buffer.from(data).toString()}`),
      ...(this.role === 'witness' ? {} : { join: (request: JoinRequest) => this.#admit(request) }),
      ...overrides,
    }
    this.consensus = await openConsensus(
      {
        directory: this.directory,
        hooks,
        ...(signal === undefined ? {} : { signal }),
        ...(this.versions === undefined ? {} : { versions: this.versions }),
        log: (level, message, fields) =>
          this.#logs.push(`${this.id} ${level} ${message} ${JSON.stringify(fields ?? {})}`),
      },
      { ...realWorld, crash },
    )
  }

  async #admit(request: JoinRequest): Promise<{ ok: true; response: JoinResponse } | { ok: false; error: string }> {
    if (request.secret !== secret) return { ok: false, error: 'the token is not valid' }
    const { certificate, peer } = await signCsr(this.directory, request.csr, request.peer)
    const added = await this.consensus.addPeer(peer)
    if (!added.ok) return { ok: false, error: added.detail }
    const { clusterId, generation } = loadIdentity(this.directory)
    return {
      ok: true,
      response: {
        clusterId,
        ...(generation === undefined ? {} : { generation }),
        caCertificate: readFileSync(join(this.directory, 'ca.pem'), 'utf8'),
        certificate,
        caKey: request.peer.role === 'node' ? readFileSync(join(this.directory, 'ca.key'), 'utf8') : '',
        membership: this.consensus.status().membership,
        joinedAtIndex: added.index,
      },
    }
  }
}

export class Cluster {
  readonly directory: string
  readonly members = new Map<string, Member>()

  constructor(directory: string) {
    this.directory = directory
  }

  static async start(
    t: ExecutionContext,
    ids: readonly string[],
    roles: Record<string, NodeRole> = {},
  ): Promise<Cluster> {
    useSteadyClock(t)
    const cluster = new Cluster(await mkdtemp(join(await dataFolder(), 'haechi-driver-')))
    t.teardown(() => cluster.end())
    const [first, ...others] = ids
    const bootstrapNode = cluster.member(first!, 'node')
    await initCluster({
      directory: bootstrapNode.directory,
      id: bootstrapNode.id,
      role: 'node',
      address: `127.0.0.1:${await freePort()}`,
      apiAddress: '127.0.0.1:1',
      firstEntries: [Buffer.from('first')],
    })
    await bootstrapNode.open()
    for (const id of others) await cluster.join(id, roles[id] ?? 'node')
    return cluster
  }

  member(id: string, role: NodeRole, directory = join(this.directory, id)): Member {
    const member = new Member(id, directory, role)
    this.members.set(id, member)
    return member
  }

  /** Joins a new member with a new identity, and waits until it is a voter. */
  async join(id: string, role: NodeRole, directory?: string): Promise<Member> {
    const via = this.leader() ?? (await this.waitForLeader())
    const member = this.member(id, role, directory)
    const token = encodeJoinToken({
      clusterId: loadIdentity(via.directory).clusterId,
      caFingerprint: caFingerprint(via.directory),
      secret,
      addresses: [loadIdentity(via.directory).address],
    })
    await joinCluster({
      directory: member.directory,
      token,
      id,
      role,
      address: `127.0.0.1:${await freePort()}`,
      apiAddress: role === 'node' ? '127.0.0.1:1' : '',
    })
    await member.open()
    await until(`${id} votes`, () => via.consensus.status().membership.voters.some((voter) => voter.id === id))
    return member
  }

  get(id: string): Member {
    return this.members.get(id)!
  }

  leader(): Member | undefined {
    return [...this.members.values()].find((member) => member.consensus?.status().role === 'leader')
  }

  /** Waits until all of `among` agree on a leader that is one of them. */
  async waitForLeader(among: readonly Member[] = [...this.members.values()]): Promise<Member> {
    await until('all know one leader', () => {
      const known = new Set(among.map((member) => member.consensus.status().leader))
      return known.size === 1 && !known.has('') && among.some((member) => known.has(member.id))
    })
    return this.get(among[0]!.consensus.status().leader)
  }

  /**
   * Transfers leadership from `from` to `to`. Waits until `to` has responded in this term, because a new leader waits
   * for that only briefly.
   */
  async handOver(from: Member, to: string): ReturnType<Member['consensus']['transfer']> {
    const answered = (): boolean =>
      (from.consensus.status().peers.find(({ peer }) => peer.id === to)?.matchIndex ?? 0) > 0
    await until(`${to} has answered ${from.id}`, answered)
    return from.consensus.transfer(to)
  }

  async end(): Promise<void> {
    await Promise.all([...this.members.values()].map((member) => member.consensus?.abort()))
    await rm(this.directory, { recursive: true, force: true })
  }
}

/** A hash of all entries delivered to the member's state machine. */
export function digest(member: Member): string {
  const hash = createHash('sha256')
  for (const { index, term, type, data } of member.entries) hash.update(`${index} ${term} ${type} `).update(data)
  return hash.digest('hex')
}

/** Asserts that the member received each entry exactly once, in order. */
export function assertInOrder(t: ExecutionContext, member: Member): void {
  const start = member.restored.at(-1)?.meta.index ?? 0
  t.deepEqual(
    member.entries.map(({ index }) => index),
    member.entries.map((_, at) => start + at + 1),
    `${member.id} is in order`,
  )
}
