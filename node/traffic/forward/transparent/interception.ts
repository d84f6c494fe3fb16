/**
 * Delivers members' responses, which are addressed to clients, to the proxy's transparent sockets: an nftables rule
 * marks every packet that has such a socket, and a policy route (`./routes.ts`) makes marked packets local.
 */
import { isNetworkLocked } from '../../../../libc/network-lock.ts'
import { transparentMessages } from '../../../../messages/en/transparent.ts'
import type { Message } from '../../../../messages/message.ts'
import { tableExists } from '../../../../vip/fence/exists.ts'
import type { Interception, ProxyOptions } from '../../proxy/control/proxy.ts'
import { commit } from '../nat/kernel.ts'
import { addPolicyRoute, removePolicyRoute, socketMark } from './routes.ts'

const table = 'haechi-transparent'
/** Other programs remove what they do not know: `nft flush ruleset`, or systemd-networkd when it starts. */
const repairEveryMs = 1000

const removal = `add table inet ${table}\ndelete table inet ${table}\n`

/** Runs after the fence (-500) and after reassembly (-400). */
const rules = `${removal}table inet ${table} {
chain responses {
type filter hook prerouting priority -150
socket transparent 1 meta mark set ${socketMark}
}
}
`

/**
 * Only a datagram's first fragment has the ports that find its socket. A `tproxy` statement makes the kernel reassemble
 * fragments first, without connection tracking, even in a chain that no packet enters.
 */
const reassembly = `table inet ${table} {\nchain reassembly {\nmeta l4proto udp tproxy to :1\n}\n}\n`

export class KernelInterception implements Interception {
  readonly #log: ProxyOptions['log']
  #working: Promise<unknown> = Promise.resolve()
  #repair: NodeJS.Timeout | undefined
  #isInstalled = false
  #reassembles = false

  constructor(log: ProxyOptions['log']) {
    this.#log = log
  }

  enable(hasUdp: boolean): Promise<Message | undefined> {
    return this.#inTurn(() => this.#install(hasUdp))
  }

  disable(): Promise<void> {
    return this.#inTurn(async () => {
      if (this.#isInstalled) await this.#remove()
    })
  }

  /** Removes what a process that was killed has left. Call it before `enable`. */
  removeLeftovers(): Promise<void> {
    return this.#inTurn(async () => {
      if (tableExists('inet', table)) await this.#remove()
    })
  }

  #inTurn<Result>(step: () => Promise<Result>): Promise<Result> {
    const result = this.#working.then(step)
    this.#working = result.catch(() => undefined)
    return result
  }

  async #install(hasUdp: boolean): Promise<Message | undefined> {
    const code = addPolicyRoute()
    if (code === 'EPERM') return transparentMessages.notPermitted()
    if (code !== undefined) return this.#refuse(transparentMessages.policyRouteFailed({ cause: code }))
    if (!this.#isInstalled || !tableExists('inet', table)) {
      const cause = await commit(rules)
      if (cause !== undefined) return this.#refuse(transparentMessages.socketMatchFailed({ cause }))
      this.#isInstalled = true
      this.#reassembles = false
    }
    if (hasUdp && !this.#reassembles) {
      this.#reassembles = true
      const cause = await commit(reassembly)
      if (cause !== undefined)
        this.#log('warn', `transparent udp listeners lose fragmented responses without nft_tproxy: ${cause.text}`)
    }
    this.#repair ??= setInterval(() => void this.#inTurn(() => this.#reinstall()), repairEveryMs).unref()
    return undefined
  }

  #refuse(reason: Message): Message {
    if (!this.#isInstalled) removePolicyRoute()
    return reason
  }

  async #reinstall(): Promise<void> {
    if (!this.#isInstalled || isNetworkLocked()) return
    const wasRemoved = !tableExists('inet', table)
    const error = await this.#install(this.#reassembles)
    if (wasRemoved && error === undefined)
      this.#log('warn', 'the rules of transparent mode were removed by another program and have been restored')
  }

  async #remove(): Promise<void> {
    clearInterval(this.#repair)
    this.#repair = undefined
    this.#isInstalled = false
    removePolicyRoute()
    await commit(removal)
  }
}
