/**
 * Address conflict detection. Before the cluster claims a VIP that none of its nodes has held recently, it probes for
 * the address (RFC 5227 §2.1, RFC 4862 §5.4), and does not claim it if another machine replies. Once the cluster has
 * the address, a move between nodes waits for no probe. A conflicting claim is then reported, and answered with a new
 * announcement (RFC 5227 §2.4). A virtual MAC address may be a VRRP router's, so a claim from it is the cluster's only
 * if a node is known to hold the address. The caller passes in the current time, in milliseconds.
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
/** Interval between probe rounds while a host outside the cluster has the address. */
const probeAgainMs = 5000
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
  /** The addresses with a virtual MAC address that this or another node holds. */
  #heldInCluster: readonly string[] = []
  /** When `step` must next be called if there is no other input. */
  dueMs = -Infinity

  /** Sets the addresses to watch. Addresses that were already watched keep their state. */
  configure(addresses: readonly string[], nowMs: number): void {
    const wanted = new Set(addresses)
    for (const address of this.#watched.keys()) if (!wanted.has(address)) this.#watched.delete(address)
    for (const address of addresses) {
      if (this.#watched.has(address)) continue
      this.#watched.set(address, {
        beganMs: nowMs,
        probesSent: 0,
        known: false,
        oursMs: -Infinity,
        claimants: new Map(),
        defendedMs: -Infinity,
      })
    }
  }

  /** Sets the known MAC addresses of the cluster's nodes, and which of them are virtual. */
  members(macs: ReadonlySet<string>, virtual: ReadonlySet<string> = new Set()): void {
    this.#members = macs
    this.#virtual = virtual
    for (const one of this.#watched.values()) {
      for (const [mac, { lastMs }] of one.claimants) {
        if (!macs.has(mac) || virtual.has(mac)) continue
        one.oursMs = Math.max(one.oursMs, lastMs)
        one.claimants.delete(mac)
      }
    }
  }

  /** Sets the addresses with a virtual MAC address that a node of the cluster holds. */
  heldInCluster(addresses: readonly string[], nowMs: number): void {
    this.#heldInCluster = addresses
    for (const address of addresses) {
      const one = this.#watched.get(address)
      if (one === undefined) continue
      one.oursMs = nowMs
      for (const mac of one.claimants.keys()) if (this.#virtual.has(mac)) one.claimants.delete(mac)
    }
  }

  /** Returns whether the claim may be that of a machine outside the cluster. */
  heard({ address, mac }: Claim, nowMs: number): boolean {
    const one = this.#watched.get(address)
    if (one === undefined) return false
    const isVirtual = this.#virtual.has(mac)
    if (isVirtual && this.#isOurs(one, nowMs)) return false
    const isMember = !isVirtual && this.#members.has(mac)
    const known = one.claimants.get(mac)
    if (isMember) one.oursMs = nowMs
    else if (known !== undefined) known.lastMs = nowMs
    else if (one.claimants.size < maxClaimants) one.claimants.set(mac, { firstMs: nowMs, lastMs: nowMs })
    return !isMember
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
      if (held.has(address)) {
        one.oursMs = nowMs
        const isClaimed =
          one.claimants.size > 0 && [...one.claimants.values()].some(({ lastMs }) => lastMs > one.defendedMs)
        if (isClaimed && nowMs - one.defendedMs >= defendEveryMs) {
          one.defendedMs = nowMs
          defend.push(address)
        }
      }
      if (nowMs - one.beganMs >= roundMs && one.probesSent === probeAtMs.length) {
        one.known = true
        for (const [mac, { lastMs }] of one.claimants) if (lastMs < one.beganMs) one.claimants.delete(mac)
        if (nowMs - one.beganMs >= this.#roundEveryMs(one, nowMs)) {
          one.beganMs = nowMs
          one.probesSent = 0
        }
      }
      const isIdle = one.known && one.claimants.size === 0 && one.probesSent === probeAtMs.length
      this.dueMs = Math.min(this.dueMs, isIdle ? one.beganMs + this.#roundEveryMs(one, nowMs) : nowMs)
      const dueMs = probeAtMs[one.probesSent]
      if (dueMs === undefined || nowMs < one.beganMs + dueMs) continue
      one.probesSent += 1
      probe.push(address)
    }
    return { probe, defend }
  }

  /** Restarts the address's probe round. Call it when a probe could not be sent. */
  probeFailed(address: string, nowMs: number): void {
    const one = this.#watched.get(address)
    if (one === undefined) return
    one.beganMs = nowMs
    one.probesSent = 0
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

  #roundEveryMs(one: Watched, nowMs: number): number {
    if (one.claimants.size === 0) return Math.max(probeEveryMs, probeMsPerAddress * this.#watched.size)
    // It may have been a node that failed before its report arrived. The takeover then waits only for the next round.
    const isUnexplained = ([mac, { firstMs }]: [string, Claimant]): boolean =>
      this.#virtual.has(mac) && nowMs - firstMs < probeAgainMs
    if ([...one.claimants].some(isUnexplained)) return roundMs
    return this.#isTaken(one, nowMs) ? probeAgainMs : probeEveryMs
  }

  #isTaken(one: Watched, nowMs: number): boolean {
    return !this.#isOurs(one, nowMs) && this.#foreignClaimant(one, nowMs) !== undefined
  }

  /** Whether a node of the cluster holds the address, or did so recently. */
  #isOurs({ oursMs }: Watched, nowMs: number): boolean {
    return nowMs - oursMs <= oursForMs
  }

  /** The MAC address of a host that claims the address and, after `introductionMs`, is still not a known node. */
  #foreignClaimant({ claimants }: Watched, nowMs: number): string | undefined {
    if (claimants.size === 0) return undefined
    return [...claimants].find(([, { firstMs }]) => nowMs - firstMs >= introductionMs)?.[0]
  }
}
