/**
 * Keeps checking the gateways that the survivor of a pair would ask. It sends ordinary ARP requests and neighbour
 * solicitations: those of `PairProbes` look like duplicate address detection, and could disturb a gateway that starts.
 */
import { Probe } from '../gateways/probe.ts'
import { interfaceIndex } from '../kernel/syscalls.ts'
import type { VipSpec } from '../kernel/types.ts'
import { pairGateways } from './probes.ts'

/** A gateway that has missed this many probes in a row does not respond. */
const maxMissed = 3
/** The routes are read again after this many probes. */
const readEveryProbes = 5

export class PairGateways {
  #vips: readonly VipSpec[] = []
  #gateway = ''
  /** By interface index and address. */
  readonly #probes = new Map<string, Probe>()
  #checks = 0
  #missed = maxMissed

  /** The parameters are those of `PairProbes`. Without VIPs, nothing is probed. Takes effect with the next `check`. */
  configure(vips: readonly VipSpec[], gateway: string): void {
    this.#vips = vips
    this.#gateway = gateway
    this.#checks = 0
  }

  get hasGateway(): boolean {
    return this.#probes.size > 0
  }

  get responds(): boolean {
    return this.hasGateway && this.#missed < maxMissed
  }

  /** Reads the replies and sends the next probes. Call it about once a second. @throws SyscallError */
  check(): void {
    const replies = [...this.#probes.values()].map((probe) => probe.receive().neighbour)
    this.#missed = replies.includes(true) ? 0 : this.#missed + 1
    if (this.#checks % readEveryProbes === 0) this.#followRoutes()
    this.#checks += 1
    for (const probe of this.#probes.values()) probe.send({ wantsEcho: false, wantsBroadcast: this.#missed > 0 })
  }

  #followRoutes(): void {
    const addresses = new Set(this.#vips.map(({ address }) => address))
    const stale = new Map(this.#probes)
    for (const { address, interface: device } of pairGateways(this.#vips, this.#gateway)) {
      const index = interfaceIndex(device)
      if (index === 0) continue
      const key = `${index} ${address}`
      this.#probes.getOrInsertComputed(key, () => new Probe(address, index)).chooseSender(addresses)
      stale.delete(key)
    }
    for (const [key, probe] of stale) {
      probe.close()
      this.#probes.delete(key)
    }
  }
}
