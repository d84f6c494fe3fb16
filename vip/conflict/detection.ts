/**
 * Address conflict detection. Before the cluster claims a VIP that none of its nodes has held recently, it probes for
 * the address (RFC 5227 §2.1, RFC 4862 §5.4), and does not claim it if another machine replies. Once the cluster has
 * the address, a move between nodes waits for no probe. A conflicting claim is then reported, and answered with a new
 * announcement (RFC 5227 §2.4). A virtual MAC address may be a VRRP router's, and keepalived may run on a node, so
 * claims from either make an address the cluster's only if a node is known to hold it. An address that another machine
 * had is free after a silence that outlasts a failover of that machine's own cluster.
 *
 * The first probes can fall into such a failover. With a configured timeout, they therefore last that long. Without
 * one, a new VIP is claimed after one round, and is given back if another machine claims it within the default timeout.
 * The caller passes in the current time, in milliseconds.
 */
import { nodeMessages } from '../../messages/en/node.ts'
import type { Reason } from '../../messages/reason.ts'
import type { Claim } from './claims.ts'

/** When each probe of a round is sent. A wired network does not need RFC 5227's delays of several seconds. */
const probeAtMs: readonly number[] = [0, 200, 400]
const roundMs = 700
/** Interval between probe rounds. A conflicting host that stays silent for a whole round is forgotten. */
const probeEveryMs = 60_000
/** With many addresses, those without a conflict are probed less often, which bounds the rate of broadcasts. */
const probeMsPerAddress = 300
/** The longest time between steps. Each step records that the held addresses are still the cluster's. */
const idleStepMs = 10_000
/** The default of `failover.conflictTimeout`. A VRRP backup with default timers takes over within 4 s. */
const defaultTimeoutMs = 5000
/** A taken address is probed five times per timeout, but at most at every poll, and 1,000 addresses a second. */
const probesPerTimeout = 5
const minTakenProbeMs = 90
/** A taken address is free only after this many probes without a reply, so that a lost frame frees nothing. */
const minUnanswered = 3
const replyWithinMs = 50
/** A node reports a VIP that it holds within this time. Until then, its claims are not taken for another program's. */
const reportMs = 3000
/** The timeout for a node that fell silent before it could report. It is about as long as an election. */
const unreportedTimeoutMs = 300
/** Nodes exchange their MAC addresses within this time after starting. Until then, an unknown MAC may be a node's. */
const introductionMs = 1200
/** How long a VIP counts as the cluster's after a node last announced it. Long enough to miss one announcement. */
const oursForMs = 150_000
/** The minimum interval between announcements that defend an address in a conflict (RFC 5227, DEFEND_INTERVAL). */
const defendEveryMs = 10_000
/** The most conflicting hosts remembered per address, so that a flood of ARP packets cannot grow the table. */
const maxClaimants = 16

interface Claimant {
  firstMs: number
  lastMs: number
}

interface Watched {
  /** When this node began to watch the address. */
  readonly sinceMs: number
  /** Until then, the address is being given back, and the nodes' reports that they hold it are outdated. */
  yieldsUntilMs: number
  /** When the current or last probe round began. */
  beganMs: number
  probesSent: number
  /** Whether a probe round has been completed. */
  known: boolean
  /** When a node of the cluster last held or claimed the address. */
  oursMs: number
  /** Machines outside the cluster that claim the address, by MAC address. */
  readonly claimants: Map<string, Claimant>
  defendedMs: number
  /** When a claimant was last heard, and the number of probes since then. */
  claimedMs: number
  unanswered: number
  probedMs: number
  /** Another program had the address on this host before the first probe. */
  wasLocal: boolean
}

export interface Verdict {
  readonly mayClaim: boolean
  /** Describes the conflict, even if the address may be claimed anyway. Empty if there is no conflict. */
  readonly error: Reason
}

export class ConflictDetector {
  readonly #watched = new Map<string, Watched>()
  #members: ReadonlySet<string> = new Set()
  #virtual: ReadonlySet<string> = new Set()
  /** The addresses that this or another node holds. */
  #heldInCluster: readonly string[] = []
  /** Whether `heldInCluster` gets all VIPs of the other nodes. Otherwise a node's MAC address is the only evidence. */
  knowsHolders = false
  /** How long an address must be silent before it is claimed. Undefined: the default, and only if it was taken. */
  timeoutMs: number | undefined
  /** When `step` must next be called if there is no other input. */
  dueMs = -Infinity

  /** Sets the addresses to watch. Addresses that were already watched keep their state. */
  configure(addresses: readonly string[], nowMs: number): void {
    const wanted = new Set(addresses)
    for (const address of this.#watched.keys()) if (!wanted.has(address)) this.#watched.delete(address)
    for (const address of addresses) {
      if (this.#watched.has(address)) continue
      this.#watched.set(address, {
        sinceMs: nowMs,
        yieldsUntilMs: -Infinity,
        beganMs: nowMs,
        probesSent: 0,
        known: false,
        oursMs: -Infinity,
        claimants: new Map(),
        defendedMs: -Infinity,
        claimedMs: -Infinity,
        unanswered: 0,
        probedMs: -Infinity,
        wasLocal: false,
      })
    }
  }

  /** Sets the known MAC addresses of the cluster's nodes, and which of them are virtual. */
  members(macs: ReadonlySet<string>, virtual: ReadonlySet<string> = new Set()): void {
    this.#members = macs
    this.#virtual = virtual
    for (const one of this.#watched.values()) {
      for (const [mac, { lastMs }] of one.claimants) {
        if (!this.#isNode(mac, one, lastMs)) continue
        one.oursMs = Math.max(one.oursMs, lastMs)
        one.claimants.delete(mac)
      }
    }
  }

  /** Sets the addresses that a node of the cluster holds. */
  heldInCluster(addresses: readonly string[], nowMs: number): void {
    this.#heldInCluster = addresses
    for (const address of addresses) {
      const one = this.#watched.get(address)
      if (one === undefined || nowMs < one.yieldsUntilMs) continue
      if (this.#isContested(one, nowMs)) {
        // The holder found the address free. A new round shows whether a claimant is still there.
        one.claimants.clear()
        this.probeFailed(address, nowMs)
      }
      one.oursMs = nowMs
      for (const mac of one.claimants.keys()) if (this.#members.has(mac)) one.claimants.delete(mac)
    }
  }

  /** Returns whether the claim may be that of a machine outside the cluster. */
  heard({ address, mac }: Claim, nowMs: number): boolean {
    const one = this.#watched.get(address)
    if (one === undefined) return false
    if (this.#virtual.has(mac) && this.#isOurs(one, nowMs)) return false
    const isNode = this.#isNode(mac, one, nowMs)
    if (isNode) one.oursMs = nowMs
    else if (this.#endsFailover(one, mac, nowMs)) {
      one.oursMs = -Infinity
      one.yieldsUntilMs = nowMs + reportMs
      this.#addClaim(one, mac, nowMs - reportMs, nowMs)
    } else this.#addClaim(one, mac, nowMs, nowMs)
    return !isNode
  }

  /** Whether a machine outside the cluster claims an address that only seemed free to the first probes. */
  #endsFailover(one: Watched, mac: string, nowMs: number): boolean {
    const seemedFree = one.known || this.#isOurs(one, nowMs)
    // Until the other nodes have reported, an unknown MAC address may be theirs.
    const isOutsider = this.knowsHolders && !this.#members.has(mac)
    return seemedFree && isOutsider && nowMs - one.sinceMs < defaultTimeoutMs
  }

  /**
   * Records that another program has the address on this host, where no probe finds it. Behind the fence it counts only
   * as the successor of a claimant, or during the first probes of a configured timeout, as when keepalived fails over to
   * this host. Returns whether it counts.
   */
  heardLocally({ address, mac }: Claim, isGuarded: boolean, nowMs: number): boolean {
    const one = this.#watched.get(address)
    if (one === undefined || this.#isOurs(one, nowMs)) return false
    // An address that an earlier process has kept behind the fence stays there.
    one.wasLocal ||= one.probedMs === -Infinity
    const isCutOver = this.timeoutMs !== undefined && !one.known && !one.wasLocal
    if (isGuarded && one.claimants.size === 0 && !isCutOver) return false
    this.#addClaim(one, mac, nowMs - reportMs, nowMs)
    return true
  }

  #addClaim(one: Watched, mac: string, sinceMs: number, nowMs: number): void {
    // A machine that takes the address from another one continues that conflict.
    const earlier = this.#isOurs(one, nowMs) ? [] : [...one.claimants.values()]
    const known = one.claimants.get(mac)
    const firstMs = Math.min(known?.firstMs ?? sinceMs, sinceMs, ...earlier.map((other) => other.firstMs))
    if (known !== undefined || one.claimants.size < maxClaimants) one.claimants.set(mac, { firstMs, lastMs: nowMs })
    one.claimedMs = nowMs
    one.unanswered = 0
  }

  /** Returns the addresses to probe now, and those of `held` (this node's VIPs) to announce again. */
  step(
    held: Pick<ReadonlySet<string>, 'has'>,
    nowMs: number,
  ): { readonly probe: readonly string[]; readonly defend: readonly string[] } {
    const probe: string[] = []
    const defend: string[] = []
    this.dueMs = nowMs + idleStepMs
    this.heldInCluster(this.#heldInCluster, nowMs)
    for (const [address, one] of this.#watched) {
      if (held.has(address) && nowMs >= one.yieldsUntilMs) {
        one.oursMs = nowMs
        const isClaimed =
          one.claimants.size > 0 && [...one.claimants.values()].some(({ lastMs }) => lastMs > one.defendedMs)
        if (isClaimed && nowMs - one.defendedMs >= defendEveryMs) {
          one.defendedMs = nowMs
          defend.push(address)
        }
      }
      if (this.#isContested(one, nowMs)) {
        if (this.#awaitRelease(one, nowMs)) probe.push(address)
        this.dueMs = nowMs
        continue
      }
      const isRoundOver = nowMs - one.beganMs >= roundMs && one.probesSent === probeAtMs.length
      const firstSilenceEndMs = one.sinceMs + (this.timeoutMs ?? 0)
      if (isRoundOver && !one.known && nowMs < firstSilenceEndMs) {
        // A machine that takes the address announces it, so one more round at the end is enough.
        one.beganMs = Math.max(nowMs, firstSilenceEndMs - roundMs)
        one.probesSent = 0
      } else if (isRoundOver) {
        one.known = true
        for (const [mac, { lastMs }] of one.claimants) if (lastMs < one.beganMs) one.claimants.delete(mac)
        if (nowMs - one.beganMs >= this.#roundEveryMs(one)) {
          one.beganMs = nowMs
          one.probesSent = 0
        }
      }
      const isIdle = one.known && one.claimants.size === 0 && one.probesSent === probeAtMs.length
      this.dueMs = Math.min(this.dueMs, isIdle ? one.beganMs + this.#roundEveryMs(one) : nowMs)
      const dueMs = probeAtMs[one.probesSent]
      if (dueMs === undefined || nowMs < one.beganMs + dueMs) continue
      one.probesSent += 1
      one.probedMs = nowMs
      probe.push(address)
    }
    return { probe, defend }
  }

  /** Frees an address whose claimants have been silent for long enough. Returns whether to probe it now. */
  #awaitRelease(one: Watched, nowMs: number): boolean {
    const isUnreported = [...one.claimants].every(
      ([mac, { firstMs, lastMs }]) => this.#members.has(mac) && lastMs - firstMs < reportMs,
    )
    // With a configured timeout, keepalived may run on the nodes.
    const timeoutMs = this.timeoutMs ?? (isUnreported ? unreportedTimeoutMs : defaultTimeoutMs)
    const everyMs = Math.max(minTakenProbeMs, timeoutMs / probesPerTimeout, this.#watched.size)
    // The silence ends at the last probe, not now: this process may have been paused since.
    if (one.unanswered >= minUnanswered && one.probedMs - one.claimedMs >= timeoutMs) {
      if (nowMs - one.probedMs < replyWithinMs) return false
      one.claimants.clear()
      one.known = true
      one.beganMs = nowMs
      one.probesSent = probeAtMs.length
      return false
    }
    const isLast = one.unanswered >= minUnanswered && nowMs - one.claimedMs >= timeoutMs
    if (!isLast && nowMs - one.probedMs < everyMs) return false
    one.probedMs = nowMs
    one.unanswered += 1
    return true
  }

  /** Restarts the address's probe round. Call it when a probe could not be sent. */
  probeFailed(address: string, nowMs: number): void {
    const one = this.#watched.get(address)
    if (one === undefined) return
    one.beganMs = nowMs
    one.probesSent = 0
    one.unanswered = 0
  }

  verdict(address: string, nowMs: number): Verdict {
    const one = this.#watched.get(address)
    if (one === undefined) return { mayClaim: true, error: '' }
    const mac = this.#foreignClaimant(one, nowMs)
    if (this.#isOurs(one, nowMs))
      return { mayClaim: true, error: mac === undefined ? '' : nodeMessages.addressConflict({ mac }) }
    if (mac !== undefined) return { mayClaim: false, error: nodeMessages.addressTaken({ mac }) }
    // A host that only just claimed the address blocks it without an error: it may turn out to be a cluster node.
    return { mayClaim: one.known && one.claimants.size === 0, error: '' }
  }

  #roundEveryMs({ claimants }: Watched): number {
    return claimants.size === 0 ? Math.max(probeEveryMs, probeMsPerAddress * this.#watched.size) : probeEveryMs
  }

  #isContested(one: Watched, nowMs: number): boolean {
    return one.claimants.size > 0 && !this.#isOurs(one, nowMs)
  }

  /** Whether a claim from this MAC address is Haechi's. */
  #isNode(mac: string, one: Watched, nowMs: number): boolean {
    return this.#members.has(mac) && !this.#virtual.has(mac) && (!this.knowsHolders || this.#isOurs(one, nowMs))
  }

  /** Whether a node of the cluster holds the address, or did so recently. */
  #isOurs({ oursMs }: Watched, nowMs: number): boolean {
    return nowMs - oursMs <= oursForMs
  }

  /** The MAC address of the latest claimant that has had the time to turn out to be a node, and has not. */
  #foreignClaimant({ claimants }: Watched, nowMs: number): string | undefined {
    if (claimants.size === 0) return undefined
    const patienceMs = (mac: string): number =>
      this.#members.has(mac) && !this.#virtual.has(mac) ? reportMs : introductionMs
    return [...claimants]
      .filter(([mac, { firstMs }]) => nowMs - firstMs >= patienceMs(mac))
      .sort(([, a], [, b]) => b.lastMs - a.lastMs)[0]?.[0]
  }
}
