/** Applies the configured timing profile and dynamic quorum as far as the measured round trips allow. */
import type { TimingProfile } from '../../consensus/core/types.ts'
import { anchorDelayMs } from './dynamic-quorum.ts'
import type { LocalNode } from './local-node.ts'
import { affordable } from './networks.ts'

export class ConsensusTuning {
  readonly #node: LocalNode<'consensus' | 'stopping'>
  #timing: TimingProfile = 'balanced'
  /** Both are undefined until the child has read the configuration. */
  #configuredTiming: TimingProfile | undefined
  #dynamicQuorum: boolean | undefined

  constructor(node: LocalNode<'consensus' | 'stopping'>) {
    this.#node = node
  }

  updateTiming(configured = this.#configuredTiming): void {
    this.#configuredTiming = configured
    if (configured === undefined) return
    this.#timing = affordable(configured, this.#node.consensus.status().peers, this.#timing)
    this.#node.consensus.setTiming(this.#timing)
  }

  updateDynamicQuorum(configured = this.#dynamicQuorum): void {
    this.#dynamicQuorum = configured
    // A stopping node gives the anchor role up, and must not take it again.
    if (configured === undefined || this.#node.stopping) return
    this.#node.consensus.setDynamicQuorum(anchorDelayMs(configured, this.#node.consensus.status().peers))
  }
}
