/**
 * Makes the kernel drop the packets of member connections whose grant has ended. That stops what a worker cannot: a
 * write that was under way when the process froze, and retransmissions from its sockets.
 *
 *   table inet haechi-active-PID { flags owner
 *     chain output { meta mark @issued meta mark != @granted tcp flags ! rst drop } }
 */
import * as nft from '../../../../vip/fence/nftables.ts'
import { Netlink, NETLINK_NETFILTER, refusalIn } from '../../../../vip/kernel/syscalls.ts'
import type { Log } from '../../../observe/node-log/log.ts'

/** Several nodes can share a network namespace, as in `haechi dev`. */
const table = `haechi-active-${process.pid}`
const NF_INET_LOCAL_OUT = 3
const TCP = 6
const tcpFlagsAt = 13
const RST = 0x04

function tableMessages(): nft.NftMessage[] {
  const hasEnded = [nft.loadMark(), nft.ifInSet('issued', true), nft.ifInSet('granted', false)]
  const isNoReset = [nft.load('transport', tcpFlagsAt, 1), nft.keepBits(RST), nft.ifEqual(Buffer.of(0))]
  return [
    nft.forOwnedCopy(nft.newTable('inet', table, false), table),
    nft.newTimerSet('inet', table, 'issued', 1),
    nft.newTimerSet('inet', table, 'granted', 2),
    // Before the chains that set marks for routing.
    nft.newChain('inet', table, 'output', { number: NF_INET_LOCAL_OUT, priority: -500 }),
    nft.newRule('inet', table, 'output', [
      ...hasEnded,
      ...nft.ifMeta('transportProtocol', Buffer.of(TCP)),
      ...isNoReset,
      ...nft.countAndDrop(),
    ]),
  ]
}

export class MemberFence {
  readonly #log: Log
  #netlink: Netlink | undefined
  #isUnavailable = false

  constructor(log: Log) {
    this.#log = log
  }

  get isInPlace(): boolean {
    return this.#netlink !== undefined
  }

  /** Lets exactly these grants pass, until `untilMs` on the clock of `performance.now()`. */
  permit(grants: readonly number[], untilMs: number): void {
    if (this.#isUnavailable || (grants.length === 0 && !this.isInPlace)) return
    try {
      const setup = this.isInPlace ? [] : tableMessages()
      const netlink = (this.#netlink ??= new Netlink(NETLINK_NETFILTER))
      const keys = grants.map((grant) => Buffer.from(Int32Array.of(grant).buffer))
      // A timeout of 0 would never expire.
      const timeoutMs = Math.max(1, Math.floor(untilMs - performance.now()))
      const messages = [
        ...setup,
        nft.flushSet('inet', table, 'granted'),
        ...nft.changeKeys('newElements', 'inet', table, 'issued', keys),
        ...nft.changeKeys('newElements', 'inet', table, 'granted', keys, timeoutMs),
      ]
      const code = netlink.send(nft.batch(messages, 1).bytes) || refusalIn(netlink.receive())?.code
      if (code !== undefined) this.#giveUp(code)
    } catch (error) {
      this.#giveUp((error as Error).message)
    }
  }

  #giveUp(cause: string): void {
    this.#isUnavailable = true
    // The kernel removes the table with its socket. A table that is not renewed would drop all traffic.
    this.#netlink?.close()
    this.#netlink = undefined
    this.#log('warn', `single-active pools have no kernel fence (${cause}); it needs CAP_NET_ADMIN and Linux 5.12`)
  }
}
