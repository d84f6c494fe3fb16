/** Weighs the failed probes of one gateway against the traffic through it. Pure: times are arguments. */
import type { GatewayMeasurement } from '../../../vip/gateways/monitor.ts'
import type { TrafficTimes, Watch } from '../probes/results.ts'

/** `neighbour`: ARP or neighbour discovery. */
export type GatewayCheck = 'neighbour' | 'echo' | 'transit'

/** Clients may still pass a dying gateway on cached addresses, so against its new silence a handshake counts this long. */
const freshMs = 1500
/** Handshakes with at most `gapMs` between them, for `runMs`, are steady. They have stopped after `silenceMs`. */
const steady = { gapMs: 1000, runMs: 10_000, silenceMs: 5000 } as const
/** SYN-ACKs are unacknowledged after a run that is longer than the retransmissions to one lost client. */
const unacknowledged = { gapMs: 2500, runMs: 8000 } as const
/** A route is in use for `validMs` after a packet, and is not observed for `restMs` of that. */
const use = { validMs: 86_400_000, restMs: 3_600_000 } as const
/** Time for the probes to show the effect of a move, and for the first clients to arrive. */
const settleMs = 4000
/** The kernel reports the time of one event with this variation. */
const jitterMs = 20

/** Events that follow each other closely. */
class Run {
  lastMs = -Infinity
  lengthMs = 0

  add(atMs: number | undefined, maxGapMs: number): boolean {
    if (atMs === undefined || atMs - this.lastMs < jitterMs) return false
    this.lengthMs = atMs - this.lastMs <= maxGapMs ? this.lengthMs + atMs - this.lastMs : 0
    this.lastMs = atMs
    return true
  }
}

export class GatewayRecord {
  /** Set while a failed check would be a fault without the clients, who must then stay under observation. */
  isContested = false
  /** Whether the gateway has replied while this node held no VIP on its network. */
  hasRepliedToStandby = false
  /** Whether the gateway has ever replied to this node's ping. */
  hasEchoed = false
  #hasRepliedToHolder = false
  #holds = false
  #movedMs = -Infinity
  #nowMs = 0
  #usedMs = -Infinity
  /** The failing checks. `isDisproved`: a client has connected since. */
  readonly #failures = new Map<GatewayCheck, { readonly sinceMs: number; isDisproved: boolean }>()
  #completed = new Run()
  #offered = new Run()

  /** Takes the traffic since the last `update`. */
  observe({ sent = -Infinity, offered, completed }: TrafficTimes): void {
    this.#usedMs = Math.max(this.#usedMs, sent)
    this.#offered.add(offered, unacknowledged.gapMs)
    if (!this.#completed.add(completed, steady.gapMs)) return
    this.#offered.lengthMs = 0
    for (const failure of this.#failures.values()) failure.isDisproved = true
  }

  /** Takes a new client of `forward: direct`. Its route is unknown, so it overrules only a ping that has never worked. */
  observeDirectClient(): void {
    const failure = this.#failures.get('echo')
    if (failure !== undefined && !this.hasEchoed) failure.isDisproved = true
  }

  /** `holds`: clients are sent to this node on the gateway's network. */
  update(gateway: GatewayMeasurement, failing: readonly GatewayCheck[], holds: boolean, nowMs: number): void {
    // An outage keeps the traffic away, and must not turn into an unused route.
    if (gateway.state === 'down' || this.isContested) this.#usedMs += nowMs - this.#nowMs
    this.#nowMs = nowMs
    if (holds !== this.#holds) this.#movedMs = nowMs
    this.#holds = holds
    // Without an own address in its subnet, single replies may be those to the VIP's requests.
    const isRegular = gateway.sent >= 8 && gateway.lost === 0 && !gateway.isSilent && nowMs - this.#movedMs >= settleMs
    if (gateway.state === 'up' && (isRegular || !gateway.isOffSubnet)) {
      this.#hasRepliedToHolder ||= holds || !gateway.isOffSubnet
      this.hasRepliedToStandby ||= !holds || !gateway.isOffSubnet
    }
    for (const check of this.#failures.keys()) if (!failing.includes(check)) this.#failures.delete(check)
    for (const check of failing)
      if (!this.#failures.has(check)) this.#failures.set(check, { sinceMs: nowMs, isDisproved: false })
    if (!this.#needsHandshakes) [this.#completed, this.#offered] = [new Run(), new Run()]
    const hasStopped = this.#completed.lengthMs >= steady.runMs && nowMs - this.#completed.lastMs >= steady.silenceMs
    // Steady clients beside a failed ping show a firewall's rule. That ping says nothing about their pause.
    for (const [check, failure] of this.#failures)
      if (this.failsClients || (hasStopped && this.isContested && check !== 'echo')) failure.isDisproved = false
  }

  get isUsed(): boolean {
    return this.#nowMs - this.#usedMs < use.validMs
  }

  /** Whether the gateway has replied to the probes that this node sends in its present role. */
  get hasReplied(): boolean {
    return this.#holds ? this.#hasRepliedToHolder : this.hasRepliedToStandby
  }

  /** Whether clients keep trying to connect, and none succeeds. */
  get failsClients(): boolean {
    return this.#offered.lengthMs >= unacknowledged.runMs
  }

  /** Whether clients have shown that the failure of this check does not affect them. */
  overrules(check: GatewayCheck): boolean {
    if (this.#failures.get(check)?.isDisproved !== true) return false
    return check !== 'neighbour' || !this.hasReplied || this.#nowMs - this.#completed.lastMs < freshMs
  }

  /**
   * Whether the VIPs came here in spite of this failure, and should wait for a client. After a forced hand-over they
   * wait indefinitely if only echo requests fail, which many firewalls drop.
   */
  awaitsClients(check: GatewayCheck, isForced: boolean): boolean {
    const isOlder = (this.#failures.get(check)?.sinceMs ?? Infinity) < this.#movedMs
    if (!this.#holds || !isOlder || this.failsClients || this.#completed.lastMs > -Infinity) return false
    return this.#nowMs - this.#movedMs < settleMs || (isForced && check === 'echo')
  }

  /** What must be observed next. */
  watches({ interface: device, address, isDefault }: GatewayMeasurement): Watch[] {
    const watch = (subject: Watch['subject'], sinceMs: number): Watch => ({
      interface: device,
      address,
      subject,
      sinceMs,
    })
    const latestMs = Math.max(...[...this.#failures.values()].map(({ sinceMs }) => sinceMs))
    return [
      ...(this.#needsHandshakes ? [watch('handshakes', latestMs)] : []),
      ...(isDefault === false && this.#nowMs - this.#usedMs >= use.restMs ? [watch('use', 0)] : []),
    ]
  }

  get #needsHandshakes(): boolean {
    return (
      this.#holds &&
      [...this.#failures].some(([check, { isDisproved }]) => !isDisproved || this.isContested || check === 'neighbour')
    )
  }
}
