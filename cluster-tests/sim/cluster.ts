/**
 * A whole simulated cluster: the production driver, core, storage and state feed on virtual clocks, disks and wires.
 * Each machine runs a small state machine (registers that clients write and read), and everything that anybody does is
 * checked at once, see `checks.ts`.
 */
import { encodeMembership, find } from '../../consensus/core/membership.ts'
import type { Raft } from '../../consensus/core/raft.ts'
import { atLeastBalanced } from '../../consensus/core/timing.ts'
import type { Entry, Membership, NodeId, Peer, SnapshotMeta, TimingProfile } from '../../consensus/core/types.ts'
import { Driver } from '../../consensus/driver/driver.ts'
import { askForRepair } from '../../consensus/recovery/repair.ts'
import { peer } from '../../consensus/scenarios/harness.ts'
import { StorageError } from '../../consensus/storage/records.ts'
import { LogStorage } from '../../consensus/storage/storage.ts'
import type { Store } from '../../consensus/storage/store.ts'
import { Checks } from './checks.ts'
import { Disk, type DiskFaults } from './environment/disk.ts'
import { Drains } from './drains.ts'
import { Names } from './names.ts'
import type { NetworkFaults } from './environment/network.ts'
import { Simulation } from './environment/simulation.ts'
import { Life } from './environment/time.ts'

const clusterId = 'simulated'
const decoder = new TextDecoder()
const encoder = new TextEncoder()
/**
 * A pair's decision interval, the silence before a takeover (longer than a lease, during which the peer may still hold
 * the VIPs), and how long a returning peer has to catch up.
 */
const pairStepMs = 50
const pairSilenceMs = 700
const pairReunionMs = 1500

/** The state machine of one machine: registers, and how far it has applied. */
interface Registers {
  applied: number
  values: Map<string, string>
}

export interface Host {
  readonly id: NodeId
  readonly role: Peer['role']
  readonly disk: Disk
  /** The membership that it received when it joined. */
  membership: Membership
  demotedAtIndex: number | undefined
  restoreTerm?: number | undefined
  /** Local milliseconds for each true one. */
  rate: number
  offsetMs: number
  life: Life | undefined
  driver: Driver | undefined
  registers: Registers
  /** Callbacks that wait for the state machine to apply an index. */
  waiters: { readonly index: number; readonly run: () => void }[]
  /** True instant until which this machine may hold VIPs. */
  leaseUntilMs: number
  /** The timing profile that its state machine requests; undefined: none yet. */
  profile: TimingProfile | undefined
  /** The true time since which no peer has heard from it; undefined while it is heard. */
  silentSinceMs: number | undefined
  /** When the peer returned, while this node still serves alone. */
  metMs: number | undefined
  standsAlone: boolean
  /** The log is damaged: the next start repairs it from the leader. */
  damaged: string
  /** It was removed while it was damaged: only an operator can do something with it. */
  gone: boolean
}

interface Counts {
  elections: number
  leases: number
  /** Leases of single names (VIP groups). */
  names: number
  committed: number
  installs: number
  transfers: number
  crashes: number
  membershipChanges: number
  writes: number
  reads: number
  replays: number
  timings: number
  /** Leases of a pair's survivor. */
  alone: number
  /** Leases of an anchor without a majority, and operators' overrides of a lost anchor. */
  anchored: number
  overrides: number
  /** Clean stops that the other node of a pair served through, and uses of the serve-alone override. */
  pairStops: number
  servedAlone: number
  damaged: number
  repairs: number
}

export interface ClusterOptions {
  readonly seed: number
  readonly membership: Membership
  readonly disk: DiskFaults
  readonly network: NetworkFaults
  /** Keep every message in the transcript. */
  readonly trace?: boolean
}

export class SimulatedCluster extends Simulation {
  readonly hosts = new Map<NodeId, Host>()
  readonly checks: Checks
  readonly names: Names
  readonly counts: Counts = {
    elections: 0,
    leases: 0,
    names: 0,
    committed: 0,
    installs: 0,
    transfers: 0,
    crashes: 0,
    membershipChanges: 0,
    writes: 0,
    reads: 0,
    replays: 0,
    timings: 0,
    alone: 0,
    anchored: 0,
    overrides: 0,
    pairStops: 0,
    servedAlone: 0,
    damaged: 0,
    repairs: 0,
  }
  /** Probability that a fence cannot be closed on purpose. (It closes by itself when the lease ends.) */
  fenceFails = 0
  /** Dynamic quorum: how long a voter must be silent; undefined: off. */
  anchorAfterMs: number | undefined
  /** Anchors that an operator has declared to be off, and machines that have asked for a repair. */
  readonly overridden = new Set<NodeId>()
  /** The node that an operator has told to serve alone. `availabilityFirst` then leaves the cluster to it. */
  servesAlone: NodeId | undefined
  #overriding = false
  /** Nodes that are stopped or stopping cleanly. They do not restart by themselves. */
  readonly stopped = new Set<NodeId>()
  /** Machines that stay off until they are readmitted with a new disk. */
  readonly settingUp = new Set<NodeId>()
  /** Called when a machine begins to lead. */
  onLeader: ((id: NodeId) => void) | undefined
  readonly #drains: Drains
  readonly #disk: DiskFaults

  constructor(options: ClusterOptions) {
    super(options.seed, options.network, options.trace === true)
    this.#disk = options.disk
    this.checks = new Checks(this)
    this.names = new Names(this, options.seed)
    this.#drains = new Drains(this, options.seed)
    this.wires.onMessage = (message) => {
      this.noteMessage(message)
      this.checks.sent(message)
    }
    for (const { id, role } of options.membership.voters) this.add(id, role, options.membership, true)
  }

  // ---- machines -----------------------------------------------------------------------------------------------------

  /** A machine with a new log. `founder`: its log starts with the membership. */
  add(id: NodeId, role: Peer['role'], membership: Membership, founder = false): Host {
    const disk = new Disk(this.time, this.random, this.#disk)
    const host: Host = {
      id,
      role,
      disk,
      membership,
      demotedAtIndex: undefined,
      rate: 1,
      offsetMs: 0,
      life: undefined,
      driver: undefined,
      registers: { applied: 0, values: new Map() },
      waiters: [],
      leaseUntilMs: -Infinity,
      profile: undefined,
      silentSinceMs: 0,
      metMs: undefined,
      standsAlone: false,
      damaged: '',
      gone: false,
    }

    disk.onWrite = (operations) => this.guard(() => this.checks.written(host, operations))
    this.hosts.set(id, host)
    void LogStorage.create(
      disk.prepare() as Store,
      { clusterId, nodeId: id },
      { term: founder ? 1 : 0, vote: '' },
      founder ? [{ index: 1, term: 1, type: 'membership', data: encodeMembership(membership) }] : [],
    )
    return host
  }

  host(id: NodeId): Host {
    const host = this.hosts.get(id)
    if (host === undefined) throw new Error(`no machine ${id}`)
    return host
  }

  start(id: NodeId): void {
    const host = this.host(id)
    if (host.life !== undefined || host.gone || this.settingUp.has(id)) return
    const life = new Life(this.time, host.rate, host.offsetMs)
    this.stopped.delete(id)
    host.life = life
    host.registers = { applied: 0, values: new Map() }
    host.waiters = []
    this.checks.started(host)
    this.note(id, 'starts')
    void this.#boot(host, life).catch((error: unknown) => this.guard(() => this.#ended(host, life, error as Error)))
  }

  async #boot(host: Host, life: Life): Promise<void> {
    if (host.damaged !== '') await this.#repair(host, life)
    const storage = await LogStorage.open(() => host.disk.open(life), { clusterId, nodeId: host.id })
    const driver: Driver = new Driver({
      identity: {
        id: host.id,
        role: host.role,
        clusterId,
        membership: host.membership,
        ...(host.demotedAtIndex === undefined ? {} : { demotedAtIndex: host.demotedAtIndex }),
        restoreTerm: host.restoreTerm,
      },
      storage,
      world: { clock: life, random: this.random, crash: (error) => this.guard(() => this.#ended(host, life, error)) },
      log: (level, message, fields) => {
        if (this.trace || level !== 'debug')
          this.note(
            host.id,
            `${level === 'info' ? '' : `${level}: `}${message}${this.trace && fields !== undefined ? ` ${JSON.stringify(fields)}` : ''}`,
          )
      },
      hooks: {
        // Entries in flight when the state machine is replaced go to the old one.
        committed: async (entries) => {
          const { registers } = host
          await this.#reach(life, this.random() * 2)
          this.guard(() => this.#apply(host, registers, entries, driver))
        },
        restore: async (meta, chunks) => {
          const { registers } = host
          const parts: Uint8Array[] = []
          for await (const chunk of chunks) parts.push(chunk)
          this.guard(() => this.#restore(host, registers, meta, Buffer.concat(parts).toString(), driver))
        },
        lease: (lease) =>
          this.guard(() => {
            // A lost lease counts until it expires, because only the kernel's timeout guarantees that the fence is
            // closed.
            this.names.leased(host, lease, life)
            this.#drains.leased(host.id, lease, life)
            if (lease === null || lease.names !== undefined) return
            this.counts.leases += 1
            if (lease.alone === true) this.counts.alone += 1
            if (driver.core.lacksMajority(life.now())) this.counts.anchored += 1
            this.checks.leased(host, lease.term, life.toTrue(lease.untilMs), lease.alone)
          }),
        closeFence: async () => {
          await this.#reach(life, this.random() * 10)
          if (this.random() < this.fenceFails) throw new Error('the fence is stuck')
          host.leaseUntilMs = -Infinity
          this.names.closed(host)
          this.guard(() => this.#drains.closed(host.id, life))
        },
        settled: () => this.names.settled(host, () => this.#reach(life, this.random() * 10)),
        transferRequested: (to) => driver.transfer(to === '' ? undefined : to),
        changed: ({ role, term, fork }) =>
          this.guard(() => {
            if (fork !== undefined) this.fail(`${host.id} reports a fork, but no disk was reverted`)
            if (role !== 'leader' || !this.checks.leads(host, term)) return
            life.soon(() => this.guard(() => this.onLeader?.(host.id)))
          }),
        gossip: () => undefined,
      },
    })
    host.driver = driver
    await driver.start((parts) => this.wires.attach(host.id, life, parts))
    // The state machine of a witness does not exist, that of a node needs a while until it has read its configuration.
    life.after(this.random() * 300, () => {
      this.#tellTiming(host)
      if (host.role === 'node') driver.setDynamicQuorum(this.anchorAfterMs)
    })
  }

  /** Applies a changed timing profile on one machine. Other machines may apply it later, or never. */
  setTiming(id: NodeId, profile: TimingProfile): void {
    const host = this.host(id)
    host.profile = profile
    this.#tellTiming(host)
  }

  #tellTiming({ id, role, profile, driver }: Host): void {
    if (role === 'witness' || profile === undefined || driver === undefined) return
    if (driver.core.role === 'leader' && driver.core.timing.profile !== profile) {
      this.counts.timings += 1
      this.note(id, `goes over to ${profile}`)
    }
    driver.setTiming(profile)
  }

  /** Repairs a log as `open.ts` does, but without files. */
  async #repair(host: Host, life: Life): Promise<void> {
    const { voters, learners } = host.membership
    this.overridden.add(host.id)
    const start = await askForRepair({
      id: host.id,
      fingerprint: '',
      members: [...voters, ...learners],
      clock: life,
      log: (_level, message) => this.note(host.id, message),
      connect: (parts) => this.wires.attach(host.id, life, parts),
    })
    this.note(host.id, `begins anew with the membership at ${start.index}`)
    this.counts.repairs += 1
    host.disk.wipe()
    this.checks.wiped(host.id)
    host.membership = start.membership
    host.demotedAtIndex = start.index
    host.restoreTerm = start.restoreTerm
    await LogStorage.create(
      host.disk.prepare() as Store,
      { clusterId, nodeId: host.id },
      { term: start.term, vote: start.vote },
      [],
    )
    host.damaged = ''
  }

  /** Waits on the clock of one process run. */
  #reach(life: Life, ms: number): Promise<void> {
    return new Promise((resolve) => life.arrive(ms, resolve))
  }

  /** The process ended by itself. */
  #ended(host: Host, life: Life, error: Error): void {
    if (host.life !== life || life.over) return
    this.note(host.id, `ends: ${error.message}`)
    this.#stop(host)
    host.disk.crash()
    if (host.damaged !== '' && error.message.includes('is no longer a member of the cluster')) {
      host.gone = true
      return
    }
    if (!(error instanceof StorageError)) this.fail(`${host.id} ended: ${error.stack}`)
    if (!this.checks.mayBeDamaged(host))
      this.fail(`${host.id} calls its log damaged, but nothing damaged it: ${error.message}`)
    this.counts.damaged += 1
    host.damaged = error.message
  }

  #stop(host: Host): void {
    host.life?.end()
    host.life = undefined
    host.driver = undefined
    host.waiters = []
    this.wires.down(host.id)
  }

  /** `kill -9` or a power failure. The kernel's fence stays open until the lease ends. */
  crash(id: NodeId): void {
    const host = this.host(id)
    if (host.life === undefined) return
    this.counts.crashes += 1
    this.note(id, 'crashes')
    this.#stop(host)
    host.disk.crash()
  }

  /** `systemctl stop`: it hands over what it has. */
  end(id: NodeId): void {
    const driver = this.awake(id)
    if (driver === undefined) return
    this.note(id, 'is stopped')
    this.stopped.add(id)
    void driver.stop()
  }

  /** Readmits a removed machine, with its old disk or a new one. */
  readmit(id: NodeId, via: Driver, isNew: boolean): void {
    const host = this.host(id)
    this.crash(id)
    this.note(id, isNew ? 'is to join again, with a new disk' : 'is to be a member again')
    if (isNew) this.settingUp.add(id)
    void via.addPeer(peer(id, host.role)).then((result) =>
      this.guard(() => {
        // If its setup was cancelled meanwhile, the machine keeps its old disk.
        const given = isNew && !this.settingUp.delete(id)
        if (!result.ok || given) return
        if (isNew) {
          this.crash(id)
          host.disk.wipe()
          this.checks.wiped(id)
          host.membership = via.core.membership
          host.demotedAtIndex = result.index
          host.restoreTerm = undefined
          host.damaged = ''
          host.gone = false
          this.note(id, `has a new disk, and joined at ${result.index}`)
          void LogStorage.create(host.disk.prepare() as Store, { clusterId, nodeId: id }, { term: 0, vote: '' }, [])
        }
        this.start(id)
      }),
    )
  }

  freeze(id: NodeId): void {
    const { life } = this.host(id)
    if (life === undefined || life.frozen) return
    this.note(id, 'is frozen')
    life.freeze()
  }

  thaw(id: NodeId): void {
    const { life } = this.host(id)
    if (life === undefined || !life.frozen) return
    this.note(id, 'goes on')
    life.thaw()
  }

  /** Running, not frozen, and ready. */
  awake(id: NodeId): Driver | undefined {
    const host = this.hosts.get(id)
    return host?.life?.frozen === false ? host.driver : undefined
  }

  core(id: NodeId): Raft | undefined {
    return this.hosts.get(id)?.driver?.core
  }

  /** The leader of the newest term among those that run. */
  get leader(): NodeId | undefined {
    let best: NodeId | undefined
    let bestTerm = -1
    for (const { id, driver } of this.hosts.values()) {
      if (driver?.core.role === 'leader' && driver.core.term > bestTerm) {
        best = id
        bestTerm = driver.core.term
      }
    }
    return best
  }

  // ---- pairs --------------------------------------------------------------------------------------------------------

  /**
   * From now on the survivor of two nodes goes on alone, as `node/cluster/failover/pair.ts` decides it: here a machine is
   * silent only when it is dead or frozen.
   */
  availabilityFirst(): void {
    if (this.servesAlone !== undefined) return
    const { now } = this.time
    for (const host of this.hosts.values()) {
      if (this.awake(host.id) === undefined) host.silentSinceMs ??= now
      else host.silentSinceMs = undefined
    }
    for (const host of this.hosts.values()) this.guard(() => this.#considerAlone(host, now))
    this.time.after(pairStepMs, () => this.availabilityFirst())
  }

  #considerAlone(host: Host, now: number): void {
    const driver = this.awake(host.id)
    const voters = driver?.core.membership.voters ?? []
    const other = voters.find(({ id }) => id !== host.id)
    const silentMs = other === undefined ? 0 : now - (this.host(other.id).silentSinceMs ?? now)
    if (silentMs > 0) host.metMs = undefined
    else if (host.standsAlone) host.metMs ??= now
    const isLed =
      driver !== undefined &&
      driver.core.leader !== '' &&
      (driver.core.leader !== host.id || driver.status().alone !== true)
    const may =
      driver !== undefined &&
      voters.length === 2 &&
      !isLed &&
      (silentMs >= pairSilenceMs || (host.standsAlone && host.metMs !== undefined && now - host.metMs < pairReunionMs))
    const before = host.standsAlone
    host.standsAlone = may && driver.standAlone(host.life!.now() + atLeastBalanced(driver.core.timing).leaseMs)
    if (host.standsAlone && !before) this.note(host.id, 'goes on alone')
    if (before && !host.standsAlone) driver?.letGo()
  }

  // ---- dynamic quorum -----------------------------------------------------------------------------------------------

  /** What an operator does when the anchor cannot start again. The command is refused while it is not needed. */
  overrideLostAnchor(): void {
    if (this.#overriding) return
    for (const { id } of this.hosts.values()) {
      const driver = this.awake(id)
      const quorum = driver?.status().quorum
      if (driver === undefined || quorum === undefined || this.host(quorum.anchor).driver !== undefined) continue
      if (!driver.core.membership.voters.some((voter) => voter.id === id)) continue
      this.#overriding = true
      this.counts.overrides += 1
      this.overridden.add(quorum.anchor)
      this.note(id, `is told that the anchor ${quorum.anchor} is off`)
      // A damaged machine is connected while it asks for its repair.
      this.crash(quorum.anchor)
      this.time.after(
        50,
        () =>
          void driver.overrideAnchor(quorum.anchor).then(() => {
            this.#overriding = false
            this.start(quorum.anchor)
          }),
      )
      return
    }
  }

  // ---- the state machine --------------------------------------------------------------------------------------------

  #apply(host: Host, registers: Registers, entries: readonly Entry[], driver: Driver): void {
    for (const entry of entries) {
      if (entry.index !== registers.applied + 1)
        this.fail(`${host.id} is given entry ${entry.index} after ${registers.applied}`)
      const text = entry.type === 'noop' ? '' : decoder.decode(entry.data)
      this.checks.committed(host, entry.index, entry.term, entry.type, text)
      registers.applied = entry.index
      if (entry.type !== 'command') continue
      const at = text.indexOf('=')
      registers.values.set(text.slice(0, at), text.slice(at + 1))
    }
    if (host.registers === registers) this.#applied(host, driver)
  }

  #restore(host: Host, registers: Registers, meta: SnapshotMeta, text: string, driver: Driver): void {
    const values = new Map(JSON.parse(text) as [string, string][])
    this.checks.restored(host, meta, values)
    this.counts.installs += 1
    registers.applied = meta.index
    registers.values = values
    if (host.registers === registers) this.#applied(host, driver)
  }

  #applied(host: Host, driver: Driver): void {
    driver.applied(host.registers.applied)
    const { waiters } = host
    host.waiters = waiters.filter(({ index }) => index > host.registers.applied)
    for (const { index, run } of waiters) if (index <= host.registers.applied) run()
  }

  /** The process with the state machine died; a new one starts from nothing. */
  replay(id: NodeId): void {
    const host = this.host(id)
    const driver = this.awake(id)
    if (driver === undefined) return
    this.counts.replays += 1
    host.registers = { applied: 0, values: new Map() }
    host.waiters = []
    this.note(id, 'replays')
    void driver.replay()
  }

  /** Takes a snapshot of the state machine, whether it is time for one or not. */
  snapshot(id: NodeId): void {
    const host = this.host(id)
    const driver = this.awake(id)
    if (driver === undefined || host.role === 'witness' || host.registers.applied === 0) return
    const { applied } = host.registers
    const data = encoder.encode(JSON.stringify([...host.registers.values]))
    const pieces = async function* () {
      for (let at = 0; at < data.length; at += 40) yield data.subarray(at, at + 40)
    }
    driver.storeSnapshot(applied, pieces()).catch(() => undefined)
  }

  /** Every machine that is a member by the leader's log. */
  isMember(id: NodeId): boolean {
    const { leader } = this
    return leader !== undefined && find(this.core(leader)!.membership, id) !== undefined
  }
}
