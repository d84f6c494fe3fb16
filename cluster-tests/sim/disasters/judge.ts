/**
 * The invariants that hold although disks go back in time, checked at each event that could break them. The two cases
 * in which it accepts two holders are those of docs/reference/failover.md.
 */
import { find } from '../../../consensus/core/membership.ts'
import type { Membership, NodeId } from '../../../consensus/core/types.ts'
import type { Driver } from '../../../consensus/driver/driver.ts'
import { contains, diverge, type Commit } from './history.ts'
import type { Machine } from './machine.ts'
import type { Site } from './site.ts'

/** A resumed leader steps down within the longest election timeout, and its last lease then expires. */
const resumedMs = 1500
/** How long holders with different quorums may take to notice each other. */
const reunionMs = 3000

const quorumOf = ({ voters, anchor }: Membership): string => `${voters.map(({ id }) => id).join()}/${anchor ?? ''}`

export class Judge {
  readonly #site: Site
  readonly #leases = new Map<NodeId, { readonly untilMs: number; readonly membership: Membership }>()
  /** Each command with its term and index, and how many of `Histories.all` have been checked against that. */
  readonly #commands = new Set<string>()
  #checked = 1
  /** Commands in the memory of a resumed machine, which it may propose again. */
  readonly #repeatable = new Set<string>()
  /** The index of the newest membership that each machine has had. */
  readonly #membershipIndexes = new Map<NodeId, number>()
  #isMembershipForgotten = false
  #hasReverted = false
  #resumedMs = -Infinity
  #disturbedMs = 0
  isPartitioned = false

  constructor(site: Site) {
    this.#site = site
  }

  /** A process has started, or the network has changed. */
  disturbed(): void {
    this.#disturbedMs = this.#site.time.now
  }

  /** `past` judged the run that `machine` comes from. `pending` is undefined unless the machine has kept its memory. */
  reverted(machine: Machine, past: Judge, pending: ReadonlySet<string> | undefined): void {
    this.disturbed()
    this.#hasReverted = true
    const remembered = Math.min(past.#membershipIndexes.get(machine.id) ?? 0, machine.known.index)
    if (Math.max(...this.#membershipIndexes.values()) > Math.max(remembered, 1)) this.#isMembershipForgotten = true
    if (pending === undefined) return
    this.#resumedMs = this.#site.time.now
    for (const command of pending) this.#repeatable.add(command)
  }

  changed({ id, forkedPeers }: Machine, driver: Driver): void {
    this.#membershipIndexes.set(id, Math.max(this.#membershipIndexes.get(id) ?? 0, driver.core.membershipIndex))
    if (!this.#hasReverted && (forkedPeers.length > 0 || driver.status().unlistedForks !== undefined))
      this.#site.fail(`${id} reports a fork, but no disk was reverted`)
  }

  /** Safety rule 12: no member mixes two histories, or replaces a command that it knows to be committed. */
  applied(machine: Machine): void {
    const { id, applied, known } = machine
    const { all } = this.#site.histories
    for (; this.#checked <= applied.id; this.#checked += 1) this.#checkOrigin(id, all[this.#checked]!)
    if (diverge(applied, known) && !contains(applied, known.lastCommand))
      this.#site.fail(`${id} discards the committed entry ${known.lastCommand!.text} without an operator's choice`)
    if (!contains(known, applied)) machine.known = applied
  }

  #checkOrigin(id: NodeId, commit: Commit): void {
    const { text, index, parent } = commit
    if (index !== parent!.index + 1) this.#site.fail(`${id} is given entry ${index} after ${parent!.index}`)
    if (commit.lastCommand !== commit) return
    if (this.#commands.has(text) && !this.#repeatable.has(text.split(' ')[2]!))
      this.#site.fail(`${id} applies ${text} on top of another history`)
    this.#commands.add(text)
  }

  get holders(): Machine[] {
    const { all, time } = this.#site
    return all.filter(({ id, driver }) => driver !== undefined && (this.#leases.get(id)?.untilMs ?? 0) > time.now)
  }

  fenced({ id }: Machine): void {
    this.#leases.delete(id)
  }

  leased({ id }: Machine, membership: Membership, forMs: number): void {
    const { time, counts } = this.#site
    if (forMs <= 0) return
    this.#leases.set(id, { untilMs: time.now + forMs, membership })
    for (const [other, lease] of this.#leases) {
      if (other === id || lease.untilMs <= time.now) continue
      const quorums = [quorumOf(membership), quorumOf(lease.membership)]
      const areStrangers = find(membership, other) === undefined || find(lease.membership, id) === undefined
      const areApart = areStrangers || this.isPartitioned || time.now < this.#disturbedMs + reunionMs
      const haveOwnQuorums = this.#isMembershipForgotten && quorums[0] !== quorums[1] && areApart
      if (haveOwnQuorums || time.now < this.#resumedMs + resumedMs) counts.twoHolders = 1
      else this.#site.fail(`${id} and ${other} both hold the lease, with the quorums ${quorums.join(' and ')}`)
    }
  }
}
