/**
 * A virtual machine with the production driver. It reaches the rest of the simulation only through `site`, so that it
 * can be moved, with its memory, from one run of a seed into another (`Site.revert`).
 */
import type { ConsensusHooks } from '../../../consensus/contract/consensus.ts'
import type { Network, NetworkParts } from '../../../consensus/contract/environment.ts'
import type { Entry, HardState, Membership, NodeId, Peer } from '../../../consensus/core/types.ts'
import { Driver } from '../../../consensus/driver/driver.ts'
import type { Identity } from '../../../consensus/identity/identity.ts'
import { askForRepair } from '../../../consensus/recovery/repair.ts'
import type { RepairProgress } from '../../../consensus/recovery/survey.ts'
import { decodeState, stateKey, StorageError } from '../../../consensus/storage/records.ts'
import { LogStorage } from '../../../consensus/storage/storage.ts'
import type { Store } from '../../../consensus/storage/store.ts'
import { Disk } from '../environment/disk.ts'
import { Life, type VirtualTime } from '../environment/time.ts'
import { upTo, type Commit } from './history.ts'
import type { Site } from './site.ts'

const clusterId = 'simulated'
/** How long the service manager takes to restart a process that has exited. */
const restartMs = 200
/** After this time, a member must have stored that an entry is committed. */
const commitStoredMs = 300

export class Machine {
  readonly id: NodeId
  readonly role: Peer['role']
  readonly disk: Disk
  site: Site
  life: Life | undefined
  driver: Driver | undefined
  /** The contents of identity.json, members.json and repair.json. */
  identity: Pick<Identity, 'membership' | 'demotedAtIndex' | 'restoreTerm'>
  members: Membership
  repair: { committedIndex?: number; hasConsent?: boolean; state?: RepairProgress['state'] } | undefined
  /** The members with another history, by its own report. */
  forkedPeers: readonly NodeId[] = []
  /** Whether the simulation has damaged the present log. */
  isDamaged = false
  /** What its state machine has applied. */
  applied: Commit
  /** What it knows to be committed, and therefore must not discard. */
  known: Commit
  /** The index of `known` that a crash may not undo. */
  #settledIndex = 0
  /** The commit index in the file beside the log, which survives a flipped bit. */
  #lastWriteIndex = 0
  readonly #time: VirtualTime
  readonly #rate: number
  /** Connects the running process to the network of `site`. */
  #reattach: (() => void) | undefined

  constructor(site: Site, { id, role }: Peer, identity: Machine['identity'], entries: readonly Entry[]) {
    this.id = id
    this.role = role
    this.site = site
    this.identity = identity
    this.members = identity.membership
    this.applied = this.known = site.histories.empty
    this.#time = site.time
    this.#rate = site.between(0.95, 1.05)
    this.disk = new Disk(site.time, () => this.site.random(), { writeMs: [0.1, site.pick([1, 10])], full: false })
    this.#createLog({ term: entries.length, vote: '' }, entries)
  }

  get peers(): Peer[] {
    return [...this.members.voters, ...this.members.learners]
  }

  describe(): string {
    if (this.driver === undefined) return `repair ${JSON.stringify(this.repair)}`
    const { core } = this.driver
    const { role, term, leader, lastIndex, membership } = core
    const quorum = `voters ${membership.voters.map(({ id }) => id).join()}, anchor ${membership.anchor}`
    const log = `${core.isLogRestored ? 'log' : 'incomplete log'} to ${core.termAt(lastIndex)}.${lastIndex}`
    return `${role} of "${leader}" in ${term}, ${quorum}, ${log}, forked from [${this.forkedPeers.join()}], knows ${this.known.text.slice(0, 20)}`
  }

  #createLog({ term, vote }: HardState, entries: readonly Entry[]): void {
    this.disk.wipe()
    this.isDamaged = false
    void LogStorage.create(this.disk.prepare() as Store, { clusterId, nodeId: this.id }, { term, vote }, entries)
  }

  start(): void {
    if (this.life !== undefined) return
    const life = new Life(this.#time, this.#rate, 0)
    this.life = life
    this.applied = this.site.histories.empty
    this.site.note(this.id, 'starts')
    this.site.judge.disturbed()
    this.#boot(life).catch((error: unknown) => this.#exited(life, error as Error))
  }

  powerOff(): void {
    if (this.life === undefined) return
    this.site.note(this.id, 'is off')
    this.#end()
    if (this.isDamaged || this.repair !== undefined) return
    const { commitIndex } = decodeState(this.disk.stored(stateKey)!)
    this.known = upTo(this.known, Math.max(commitIndex, this.#settledIndex))
  }

  #end(): void {
    this.life?.end()
    this.life = this.driver = this.#reattach = undefined
    this.forkedPeers = []
    this.site.wires.down(this.id)
    this.disk.crash()
  }

  /** Flips a bit in the log, or deletes it. */
  damage(): void {
    this.powerOff()
    if (this.site.random() < 0.5) this.disk.wipe()
    this.#lastWriteIndex = this.disk.empty ? 0 : this.known.index
    this.site.note(this.id, `is damaged: ${this.disk.rot() ?? 'the log is deleted'}`)
    this.isDamaged = true
    this.forget()
  }

  /** Does what `consensus/recovery/leave-history.ts` does, and restarts. */
  leaveHistory(kept: Membership): void {
    this.powerOff()
    this.members = kept
    this.repair = { hasConsent: true }
    this.forget()
    this.start()
  }

  /** Releases the machine from its duty to keep what it has applied. */
  forget(): void {
    this.known = this.site.histories.empty
    this.#settledIndex = 0
  }

  /** Continues in `site`, whose time is later. */
  moveTo(site: Site, hasClockStoodStill: boolean): void {
    this.site.wires.down(this.id)
    this.site = site
    this.#time.resumeIn(site.time, hasClockStoodStill)
    this.#reattach?.()
  }

  /** Takes a snapshot of the state machine, which lets the log be compacted. */
  compact(): void {
    const { driver, applied, life } = this
    if (driver === undefined) return
    if (this.role === 'witness') return void driver.core.requestSnapshot(life!.now())
    const chunks = async function* (): AsyncGenerator<Uint8Array> {
      yield Buffer.from(String(applied.id))
    }
    driver.storeSnapshot(applied.index, chunks()).catch(() => undefined)
  }

  /** Does what `open.ts` does, without files. */
  async #boot(life: Life): Promise<void> {
    const { id, role } = this
    const log = (level: string, message: string): void => {
      if (level !== 'debug') this.site.note(id, message)
    }
    const connect = (parts: NetworkParts): Network => this.#connect(life, parts)
    if (this.repair !== undefined) {
      const start = await askForRepair({
        id,
        fingerprint: '',
        members: this.peers,
        clock: life,
        log,
        connect,
        committedIndex: this.repair.committedIndex ?? 0,
        hasConsent: () => this.repair!.hasConsent === true,
        report: ({ state }) => (this.repair!.state = state),
      })
      const { source, membership, index, restoreTerm } = start
      this.site.note(
        id,
        `fetches the log of ${source} up to ${index}, as a ${restoreTerm === undefined ? 'learner' : 'voter'}`,
      )
      this.identity = { membership, demotedAtIndex: index, ...(restoreTerm !== undefined && { restoreTerm }) }
      this.members = membership
      this.#createLog(start, [])
      this.repair = undefined
      this.site.counts.refetches += 1
    }
    const driver: Driver = new Driver({
      identity: { id, role, clusterId, ...this.identity },
      storage: await LogStorage.open(() => this.disk.open(life), { clusterId, nodeId: id }),
      world: { clock: life, random: () => this.site.random(), crash: (error) => this.#exited(life, error) },
      log,
      hooks: this.#hooks(life, () => driver),
      demandRepair: async () => void (this.repair = {}),
    })
    await driver.start(connect)
    this.driver = driver
    if (role === 'witness') return
    driver.setDynamicQuorum(this.site.anchorAfterMs)
    driver.setTiming(this.site.profile)
  }

  #connect(life: Life, parts: NetworkParts): Network {
    let peers: readonly Peer[] = []
    const attach = (): Network => {
      const port = this.site.wires.attach(this.id, life, parts)
      port.setPeers(peers)
      return { ...port, setPeers: (next) => port.setPeers((peers = next)) }
    }
    const network = attach()
    this.#reattach = () => void Object.assign(network, attach())
    return network
  }

  #hooks(life: Life, driver: () => Driver): ConsensusHooks {
    const reached = (commit: Commit): void => {
      if (life.over) return
      this.applied = commit
      this.site.guard(() => this.site.judge.applied(this))
      driver().applied(commit.index)
      life.after(commitStoredMs, () => (this.#settledIndex = Math.max(this.#settledIndex, commit.index)))
    }
    return {
      committed: async (entries) =>
        reached(entries.reduce((parent, entry) => this.site.histories.extend(parent, entry), this.applied)),
      restore: async (_meta, chunks) => {
        const parts: Uint8Array[] = []
        for await (const chunk of chunks) parts.push(chunk)
        const id = Number(Buffer.concat(parts).toString())
        reached(this.site.histories.all[id]!)
      },
      lease: (lease) => {
        if (life.over || lease === null || lease.names?.has('vip') === false) return
        const forMs = (lease.untilMs - life.now()) / this.#rate
        this.site.guard(() => this.site.judge.leased(this, driver().core.committedMembership, forMs))
      },
      closeFence: async () => this.site.judge.fenced(this),
      settled: async () => {
        if (driver().status().leaseRemainingMs === 0) this.site.judge.fenced(this)
      },
      transferRequested: (to) => driver().transfer(to === '' ? undefined : to),
      changed: ({ membership, role, fork }) => {
        if (life.over) return
        if (driver().core.isLogRestored) this.members = membership
        this.forkedPeers = fork?.peers.map(({ id }) => id) ?? []
        this.site.guard(() => this.site.judge.changed(this, driver()))
        if (this.site.isDivided) life.soon(() => driver().hold(true, role === 'leader' ? ['vip'] : []))
      },
      gossip: () => undefined,
    }
  }

  #exited(life: Life, error: Error): void {
    if (life.over) return
    this.site.note(this.id, `exits: ${error.message}`)
    this.#end()
    if (error instanceof StorageError && this.isDamaged) this.repair ??= { committedIndex: this.#lastWriteIndex }
    if (this.repair === undefined)
      return this.site.guard(() => this.site.fail(`${this.id} exits although its log is whole: ${error.stack}`))
    const waiting = new Life(this.#time, 1, 0)
    this.life = waiting
    waiting.after(restartMs, () => {
      this.life = undefined
      this.start()
    })
  }
}
