/**
 * Lets one node of a two-node cluster serve without its peer, when `pair.ts` so decides. The control process loads it
 * only for `failover.pair`. Consensus grants the lease, and supports no other node's lease while it lasts.
 */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { nodeMessages } from '../../../messages/en/node.ts'
import { causeOf, coded, messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Consensus } from '../../../consensus/contract/consensus.ts'
import { PairGateways } from '../../../vip/conflict/pair-gateways.ts'
import { PairProbes } from '../../../vip/conflict/probes.ts'
import type { VipSpec } from '../../../vip/kernel/types.ts'
import type { PairStatus } from '../../base/ipc/link.ts'
import { Pair, seen, stepMs } from './pair.ts'

/** While the node serves alone, it probes the gateway and the VIPs this often, even if load delays its steps. */
const probeEveryMs = 175
const forecastEveryMs = 1000

export interface SurvivorOptions {
  readonly consensus: Pick<Consensus, 'status' | 'standAlone' | 'letGo'>
  readonly log: (level: 'info' | 'warn' | 'error', message: string) => void
  readonly changed: () => void
}

/** The obstacle that `pair` would meet if the peer failed now, with its remedy; or empty. */
export function forecastOf(pair: Pair, gateways: Pick<PairGateways, 'hasGateway' | 'responds'>, nowMs: number): Reason {
  if (pair.obstacleIfPeerFailed(gateways.responds, nowMs) === '') return ''
  if (pair.obstacleIfPeerFailed(true, nowMs) !== '') return faultsMessages.pairOneNetwork()
  return gateways.hasGateway ? faultsMessages.pairSilentGateway() : nodeMessages.noGateway()
}

export class Survivor {
  readonly #options: SurvivorOptions
  readonly #pair = new Pair()
  readonly #gateways = new PairGateways()
  #wanted = false
  #gateway = ''
  #vips: readonly VipSpec[] = []
  #probes: PairProbes | undefined
  /** Why this node cannot send its ARP or neighbour discovery probes, or empty. */
  #probeError: Reason = ''
  #steps = 0
  #probedMs = -Infinity
  #heard = { gatewayMs: -Infinity, claimedMs: -Infinity, contestedMs: -Infinity }
  #status: PairStatus = { state: 'together', obstacle: '' }
  /** Why this node would not serve alone if its peer failed now, or empty. Undefined without `failover.pair`. */
  forecast: Reason | undefined

  constructor(options: SurvivorOptions) {
    this.#options = options
    setInterval(() => this.#step(), stepMs).unref()
    setInterval(() => (this.forecast = this.#forecast()), forecastEveryMs).unref()
  }

  /** Sets whether this node may serve alone. `gateway` is the address to probe; empty means the default gateways. */
  configure(wanted: boolean, gateway: string): void {
    this.#wanted = wanted
    this.#gateway = gateway
    this.#reconfigure()
    this.forecast ??= this.#forecast()
  }

  carry(vips: readonly VipSpec[]): void {
    this.#vips = vips.filter(({ announcer, interface: name }) => announcer === 'kernel' && name !== '')
    this.#reconfigure()
  }

  get status(): PairStatus {
    return this.#status
  }

  #reconfigure(): void {
    this.#stopProbing()
    this.#gateways.configure(this.#wanted ? this.#vips : [], this.#gateway)
  }

  #forecast(): Reason | undefined {
    try {
      this.#gateways.check()
    } catch (error) {
      return nodeMessages.probeFailed({ reason: causeOf(error) })
    }
    return this.#wanted ? forecastOf(this.#pair, this.#gateways, performance.now()) : undefined
  }

  #step(): void {
    const { consensus } = this.#options
    const now = performance.now()
    const view = seen(consensus.status())
    this.#receive(now)
    const before = this.#status
    const decided = this.#pair.step(
      { ...view, ...this.#heard, wanted: this.#wanted && view.wanted && this.#vips.length > 0 },
      now,
    )
    const isAlone = decided.state === 'alone' && consensus.standAlone(now + view.leaseMs)
    if (before.state === 'alone' && !isAlone) consensus.letGo()
    // Consensus refuses to let this node serve alone while an earlier lease may still be valid. Keep probing then.
    const next: PairStatus = decided.state === 'alone' && !isAlone ? this.#pair.refused() : decided
    if (next.state === 'together') this.#stopProbing()
    else this.#probe(next, now)
    // Keep the last reason for not taking over between two probe replies, so that the status does not flap.
    const isUnchanged = next.state === 'asking' && next.obstacle === '' && before.state === 'asking'
    const obstacle = messageAt(isUnchanged ? before : next, 'obstacle')
    this.#status = {
      state: next.state,
      ...coded('obstacle', obstacle !== '' && this.#probeError !== '' ? this.#probeError : obstacle),
    }
    this.#logChange(before)
  }

  #receive(now: number): void {
    const answers = this.#probes?.receive()
    if (answers === undefined) return
    const { gatewayMs, claimedMs, contestedMs } = this.#heard
    this.#heard = {
      gatewayMs: answers.gateway ? now : gatewayMs,
      claimedMs: answers.claimed ? now : claimedMs,
      contestedMs: answers.contested ? now : contestedMs,
    }
  }

  #probe({ state }: PairStatus, now: number): void {
    this.#steps += 1
    if (this.#probes === undefined) {
      if (this.#probeError !== '' && this.#steps % 20 !== 0) return
      try {
        this.#probes = new PairProbes(this.#vips, this.#gateway)
        this.#probeError = this.#probes.hasGateway ? '' : nodeMessages.noGateway()
      } catch (error) {
        this.#probeError = nodeMessages.probeFailed({ reason: causeOf(error) })
        return
      }
    }
    if (state === 'alone' && now - this.#probedMs < probeEveryMs) return
    this.#probedMs = now
    this.#probes.send()
  }

  #stopProbing(): void {
    this.#probes?.close()
    this.#probes = undefined
    this.#probeError = ''
  }

  #logChange(before: PairStatus): void {
    const { state, obstacle } = this.#status
    if (state === before.state && obstacle === before.obstacle) return
    const { log, changed } = this.#options
    if (state === 'alone' && before.state !== 'alone') {
      log(
        'error',
        'the other node is silent on every network: this one answers for the VIPs WITHOUT A MAJORITY (failover.pair). If the other one still runs, cut off, both may answer. The configuration is frozen',
      )
    } else if (before.state === 'alone' && state !== 'alone')
      log('warn', 'this node no longer serves the VIPs without a majority')
    if (obstacle !== '' && obstacle !== before.obstacle)
      log('error', `the other node is silent, and its VIPs are not taken: ${obstacle}`)
    changed()
  }
}
