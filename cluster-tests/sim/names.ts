/**
 * Simulates leases of single names (VIP groups). Machines get conflicting placements, as when only one has applied a
 * configuration. No name may ever have two holders in true time.
 */
import type { Lease } from '../../consensus/contract/consensus.ts'
import type { NodeId } from '../../consensus/core/types.ts'
import { randomFrom } from '../../consensus/scenarios/events.ts'
import type { Host, SimulatedCluster } from './cluster.ts'
import type { Life } from './environment/time.ts'

const names = ['x', 'y', 'z'] as const
/** Stands for a lease on all names. */
const everything = '*'

interface Holdings {
  /** What the machine was last given, and until which true instant it may hold each name. */
  lease: Lease | null
  readonly untilMs: Map<string, number>
}

export class Names {
  readonly #cluster: SimulatedCluster
  readonly #random: () => number
  readonly #holdings = new Map<NodeId, Holdings>()

  constructor(cluster: SimulatedCluster, seed: number) {
    this.#cluster = cluster
    this.#random = randomFrom(seed ^ 0x2c1b3c6d)
  }

  #of(id: NodeId): Holdings {
    const known = this.#holdings.get(id) ?? { lease: null, untilMs: new Map<string, number>() }
    this.#holdings.set(id, known)
    return known
  }

  /** A name that the lease no longer lists counts as held until it expires, unless its fence is known to be closed. */
  leased(host: Host, lease: Lease | null, life: Life): void {
    const own = this.#of(host.id)
    own.lease = lease
    if (lease === null) return
    const untilMs = life.toTrue(lease.untilMs)
    const { now } = this.#cluster.time
    if (lease.names !== undefined) this.#cluster.counts.names += 1
    if (untilMs <= now) return
    for (const name of lease.names ?? [everything]) {
      own.untilMs.set(name, untilMs)
      for (const [id, other] of this.#holdings) {
        if (id === host.id) continue
        for (const [theirs, endMs] of other.untilMs) {
          if (endMs <= now || (theirs !== name && theirs !== everything && name !== everything)) continue
          this.#cluster.fail(
            `${host.id} holds ${name} and ${id} holds ${theirs}, for another ${(endMs - now).toFixed(3)} ms`,
          )
        }
      }
    }
  }

  /** Whether the machine may serve `name` now. */
  holds(id: NodeId, name: string): boolean {
    const { lease, untilMs } = this.#of(id)
    if (lease === null || lease.names?.has(name) === false) return false
    return (untilMs.get(lease.names === undefined ? everything : name) ?? 0) > this.#cluster.time.now
  }

  /** Records that all of the host's fences are closed. */
  closed(host: Host): void {
    this.#of(host.id).untilMs.clear()
  }

  /** Closes the fences of names outside the lease, shortly after the request. */
  async settled(host: Host, pause: () => Promise<void>): Promise<void> {
    const own = this.#of(host.id)
    const isHeld = (name: string) => own.lease !== null && (own.lease.names?.has(name) ?? name === everything)
    const closing = [...own.untilMs.keys()].filter((name) => !isHeld(name))
    await pause()
    for (const name of closing) if (!isHeld(name)) own.untilMs.delete(name)
    if (closing.includes(everything) && !isHeld(everything)) host.leaseUntilMs = -Infinity
  }

  /** Keeps giving machines random placements until `over`. */
  trouble(over: () => boolean): void {
    const { time } = this.#cluster
    time.after(this.#random() * 300, () => {
      if (over()) return
      this.#tell()
      this.trouble(over)
    })
  }

  #tell(): void {
    const { hosts, time } = this.#cluster
    const ids = [...hosts.keys()]
    const someone = () => ids[Math.floor(this.#random() * ids.length)]!
    const choice = this.#random()
    if (choice < 0.2)
      return this.#hold(
        someone(),
        this.#random() < 0.7,
        names.filter(() => this.#random() < 0.5),
      )
    const owners = choice < 0.4 ? undefined : new Map(names.map((name) => [name, someone()]))
    for (const id of ids)
      time.after(this.#random() * 60, () =>
        this.#hold(
          id,
          owners !== undefined,
          names.filter((name) => owners?.get(name) === id || owners === undefined),
        ),
      )
  }

  #hold(id: NodeId, divided: boolean, held: readonly string[]): void {
    const driver = this.#cluster.awake(id)
    if (driver === undefined) return
    this.#cluster.note(id, divided ? `is to hold [${held.join(' ')}]` : 'is to hold everything if it leads')
    driver.hold(divided, held)
  }

  /**
   * The heal phase: each name must reach its assigned machine, and then all must reach the leader. `owners`: the voting
   * nodes. If a pending removal completes meanwhile, the phase restarts with the remaining ones.
   */
  heal(owners: () => readonly NodeId[]): void {
    while (owners().length > 0 && !this.#healed(owners(), owners));
    for (const id of this.#cluster.hosts.keys()) this.#hold(id, false, names)
  }

  /** False if one of the owners is no longer a voter. */
  #healed(owners: readonly NodeId[], now: () => readonly NodeId[]): boolean {
    let isLess = false
    const isHeld = (id: NodeId, name: string) => {
      const { lease, untilMs } = this.#of(id)
      return lease?.names?.has(name) === true && (untilMs.get(name) ?? 0) > this.#cluster.time.now
    }
    const meant = new Map(names.map((name) => [name, owners[Math.floor(this.#random() * owners.length)]!]))
    // Repeat the placement after each start, because a machine with an empty log may not be ready yet.
    const told = new Map<NodeId, unknown>()
    this.#cluster.until(
      () => {
        for (const id of this.#cluster.hosts.keys()) {
          const driver = this.#cluster.awake(id)
          if (driver !== undefined && told.get(id) !== driver)
            this.#hold(
              id,
              true,
              names.filter((name) => meant.get(name) === id),
            )
          told.set(id, driver)
        }
        isLess = owners.some((id) => !now().includes(id))
        return isLess || [...meant].every(([name, id]) => isHeld(id, name))
      },
      3000,
      'each name is held where it should be',
    )
    return !isLess
  }
}
