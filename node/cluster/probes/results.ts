/** What the path probes check, and how the results of one check become its state. Pure. */
import type { Port } from '../../base/ipc/services.ts'

/** By size and destination: an ICMP echo to the gateway, or a packet to this host that the gateway must route back. */
export type PathCheck = 'echo' | 'large-echo' | 'transit' | 'large-transit'

/** The ports of the VIPs of one interface and address family. */
export interface NetworkPorts {
  readonly interface: string
  readonly isV6: boolean
  readonly ports: readonly Port[]
}

type Network = Omit<NetworkPorts, 'ports'>

/**
 * `lossy`, `poor`: probes are lost now and then, or most of the time. `missed`, `failing`, `down`, `dead`: the latest
 * probes have failed, for longer and longer. `skipped`: the check does not apply to this host. `paused`: the probe has
 * never passed, and is now sent rarely.
 */
export type CheckState = 'up' | 'lossy' | 'poor' | 'missed' | 'failing' | 'down' | 'dead' | 'skipped' | 'paused'

export const isDown = (state: string | undefined): boolean => state === 'down' || state === 'dead' || state === 'paused'

/** The checks that have a state, by the keys below. The map is replaced when a state changes. */
export type CheckResults = ReadonlyMap<string, CheckState>

export const routeKey = (network: Network): string => `${network.interface} ${network.isV6} route`
export const pathKey = (target: { readonly interface: string; readonly address: string }, check: PathCheck): string =>
  `${target.interface} ${target.address} ${check}`
export const portKey = (network: Network, { protocol, number, isForwarded }: Port): string =>
  `${network.interface} ${network.isV6} ${protocol} ${number} ${isForwarded}`

/** The size of a large probe, if the interface allows it. Clients on the Internet use no larger packets. */
export const largeProbeBytes: number = 1500

/** Consecutive results from which a check has each state. */
const streaks = { up: 3, failing: 2, down: 5, dead: 20 } as const
const windowSamples: number = 30

/** The recent results of one check. */
export class CheckHistory {
  /** Up to the last success. An outage is left out, so that it does not look like loss afterwards. */
  #samples: boolean[] = []
  #failures: number = 0
  /** Undefined until enough probes agree. */
  state: CheckState | undefined

  record(hasPassed: boolean): void {
    if (hasPassed) {
      const wasDown = this.state === 'down' || this.state === 'dead'
      const before = wasDown ? [] : [...this.#samples, ...Array.from({ length: this.#failures }, () => false)]
      this.#samples = [...before, true].slice(-windowSamples)
    }
    this.#failures = hasPassed ? 0 : this.#failures + 1
    this.state = this.#judge()
  }

  #judge(): CheckState | undefined {
    const [samples, failures] = [this.#samples, this.#failures]
    const passed = samples.filter(Boolean).length
    if (failures >= streaks.dead) return 'dead'
    // Behind a gateway that limits its replies, a short run of failures is chance.
    const isUnsteady = samples.filter((sample, at) => sample && samples[at - 1] === false).length >= 2
    if (failures >= streaks.down) return isUnsteady ? 'failing' : 'down'
    if (isUnsteady) return 2 * passed > samples.length + failures ? 'lossy' : 'poor'
    if (failures > 0) return failures >= streaks.failing ? 'failing' : 'missed'
    return passed >= streaks.up ? 'up' : undefined
  }
}

/** What passes a gateway: any packet, the SYN-ACK of a VIP, and the client's ACK of it. */
export const trafficEvents = ['sent', 'offered', 'completed'] as const
export type TrafficEvent = (typeof trafficEvents)[number]
/** When each event last happened. */
export type TrafficTimes = { readonly [Event in TrafficEvent]?: number | undefined }

/** A request to observe a gateway's traffic. */
export interface Watch {
  readonly interface: string
  readonly address: string
  readonly subject: 'use' | 'handshakes'
  /** Handshakes that began earlier are ignored. */
  readonly sinceMs: number
}

export interface TrafficSource {
  /** Starts again if the arguments have changed. Returns whether this host can observe traffic. */
  watch(watches: readonly Watch[], vips: readonly string[]): boolean
  read(nowMs: number): [Watch, TrafficTimes][]
}
