/** A cluster of virtual machines, with its clients and its hypervisor. The seed decides its shape and settings. */
import { encodeMembership } from '../../../consensus/core/membership.ts'
import type { NodeId, Peer, TimingProfile } from '../../../consensus/core/types.ts'
import { members } from '../../../consensus/scenarios/harness.ts'
import { Simulation } from '../environment/simulation.ts'
import type { Histories } from './history.ts'
import { Judge } from './judge.ts'
import { Machine } from './machine.ts'

const shapes = ['a b w!', 'a b w!', 'a b w!', 'a b w!', 'a b', 'a b', 'a b c', 'a b c w!', 'a b c d w!', 'a']

export class Site extends Simulation {
  readonly machines = new Map<NodeId, Machine>()
  readonly histories: Histories
  readonly judge: Judge = new Judge(this)
  readonly counts = {
    reverts: 0,
    resumes: 0,
    refetches: 0,
    forks: 0,
    consents: 0,
    noCopy: 0,
    differentMembers: 0,
    selfHealed: 0,
    twoHolders: 0,
  }
  /** Production's delay, or one that lets anchors come and go within a run. */
  readonly anchorAfterMs: number = this.pick([10_000, 1300])
  readonly profile: TimingProfile = this.pick<TimingProfile>(['balanced', 'balanced', 'wan'])
  readonly isDivided: boolean = this.random() < 0.15
  /** The commands whose clients wait for a result. */
  readonly #pending = new Set<string>()
  #commands = 0

  constructor(seed: number, histories: Histories, trace: boolean) {
    const network = { loss: 0, duplicate: 0, straggle: 0, breaks: 0, lostReplies: 0, wild: false }
    super(seed ^ 0x6a09e667, { ...network, delayMs: [0.1, seed % 4 === 0 ? 20 : 1] }, trace)
    this.histories = histories
    this.wires.onMessage = (message) => this.noteMessage(message)
    const membership = members(...this.pick(shapes).split(' '))
    const first = { index: 1, term: 1, type: 'membership', data: encodeMembership(membership) } as const
    for (const voter of membership.voters)
      this.machines.set(voter.id, new Machine(this, voter, { membership }, [first]))
  }

  pick<T>(values: readonly T[]): T {
    return values[Math.floor(this.random() * values.length)]!
  }

  between(low: number, high: number): number {
    return low + this.random() * (high - low)
  }

  get all(): Machine[] {
    return [...this.machines.values()]
  }

  get leaders(): Machine[] {
    return this.all.filter(({ driver }) => driver?.core.role === 'leader')
  }

  /** Runs until the condition holds, for at most `ms`. Returns whether it holds. */
  reaches(condition: () => boolean, ms: number): boolean {
    for (const endMs = this.time.now + ms; !condition(); this.run(50)) if (this.time.now >= endMs) return false
    return true
  }

  /** Proposes a unique command through `machine`. */
  write({ driver }: Machine, acknowledged?: () => void): void {
    if (driver === undefined) return
    const text = `v${(this.#commands += 1)}`
    this.#pending.add(text)
    void driver.propose(Buffer.from(text), 'normal').then(({ ok }) => {
      this.#pending.delete(text)
      if (ok) acknowledged?.()
    })
  }

  /** Joins a new machine through `leader`. */
  join({ driver }: Machine, peer: Peer): void {
    let index = 0
    void driver!.addPeer(peer).then((result) => (index = result.ok ? result.index : 0))
    if (!this.reaches(() => index > 0, 12_000)) return
    const machine = new Machine(this, peer, { membership: driver!.core.membership, demotedAtIndex: index }, [])
    this.machines.set(peer.id, machine)
    machine.start()
  }

  /**
   * Replaces a machine that is off by its state in `past`: another run of this seed, which stopped at the time of the
   * hypervisor's snapshot. That run cannot be used again.
   */
  revert(id: NodeId, past: Site, withMemory: boolean): void {
    const machine = past.machines.get(id)
    if (machine === undefined) return
    for (const other of past.all) if (other !== machine || !withMemory) other.powerOff()
    const isResumed = machine.life !== undefined
    this.note(id, `is reverted to ${past.time.now.toFixed(2)}${isResumed ? ', with its memory' : ''}`)
    this.counts[isResumed ? 'resumes' : 'reverts'] += 1
    this.machines.set(id, machine)
    this.judge.reverted(machine, past.judge, isResumed ? past.#pending : undefined)
    machine.moveTo(this, this.random() < 0.7)
  }
}
