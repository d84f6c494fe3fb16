/**
 * Keeps this member's record in the membership equal to the addresses in its identity. A member that has moved still
 * dials its peers, and that stream carries everything until they know where to send datagrams.
 */
import type { ConsensusOptions, ConsensusStatus, ProposeResult } from '../contract/consensus.ts'
import { pause, type Clock } from '../contract/environment.ts'
import { find } from '../core/membership.ts'
import type { NodeId } from '../core/types.ts'
import type { Identity } from '../identity/identity.ts'

const retryMs = 500

interface AnnouncerOptions {
  readonly identity: Identity
  readonly fingerprint: string
  readonly clock: Clock
  readonly log: ConsensusOptions['log']
}

export class AddressAnnouncer {
  readonly #options: AnnouncerOptions
  #hasLeader = false
  #isOutdated = false
  #isAnnouncing = false

  constructor(options: AnnouncerOptions) {
    this.#options = options
  }

  /** Where an operator said that `id` has moved. Needed only without a leader, whose log has the current addresses. */
  movedTo(id: NodeId): string | undefined {
    const { peerAddresses = {} } = this.#options.identity
    return this.#hasLeader || !Object.hasOwn(peerAddresses, id) ? undefined : peerAddresses[id]
  }

  /** Call on every change of the leader or the membership. `propose` asks the leader to record the addresses. */
  follow({ leader, membership }: ConsensusStatus, propose: () => Promise<ProposeResult>): void {
    const { identity, fingerprint } = this.#options
    const own = find(membership, identity.id)
    this.#hasLeader = leader !== ''
    this.#isOutdated =
      own !== undefined &&
      (own.fingerprint ?? fingerprint) === fingerprint &&
      (own.address !== identity.address || own.apiAddress !== identity.apiAddress)
    if (!this.#isAnnouncing) void this.#announce(propose)
  }

  async #announce(propose: () => Promise<ProposeResult>): Promise<void> {
    const { clock, log } = this.#options
    this.#isAnnouncing = true
    let logged = ''
    while (this.#hasLeader && this.#isOutdated) {
      const result = await propose()
      if (!result.ok && result.code === 'stopped' && result.retrySafe) break
      if (!result.ok && result.detail !== logged) {
        logged = result.detail
        log('warn', `the cluster has not recorded this node's new address yet: ${logged}`)
      }
      await pause(clock, retryMs)
    }
    this.#isAnnouncing = false
  }
}
