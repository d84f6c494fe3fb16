/** An `inet` table that belongs to its netlink socket (Linux ≥ 5.12): `nft flush ruleset` skips it, and it ends with the process. */
import {
  batch,
  deleteTable,
  forOwnedCopy,
  getElements,
  getTable,
  newTable,
  parseElements,
  typeOf,
  type NftMessage,
} from '../../../vip/fence/nftables.ts'
import {
  acknowledged,
  Netlink,
  NETLINK_NETFILTER,
  netlinkMessage,
  NLM_F_DUMP,
  NLM_F_REQUEST,
  NLMSG_DONE,
  refusalIn,
} from '../../../vip/kernel/syscalls.ts'

export class OwnedTable {
  readonly #name: string
  readonly #netlink: Netlink = new Netlink(NETLINK_NETFILTER)
  #exists: boolean = false

  /** @throws SyscallError */
  constructor(name: string) {
    this.#name = name
  }

  /** Creates or replaces the table, and returns whether the kernel accepted it. */
  replace(contents: readonly NftMessage[]): boolean {
    const isDone = this.#commit([
      ...(this.#exists ? [deleteTable('inet', this.#name)] : []),
      forOwnedCopy(newTable('inet', this.#name, false), this.#name),
      ...contents,
    ])
    this.#exists ||= isDone
    return isDone
  }

  remove(): void {
    if (this.#exists) this.#exists = !this.#commit([deleteTable('inet', this.#name)])
  }

  /** Whether the host has this other `inet` table. Unlike `tableExists`, it closes no socket, which can block. */
  isBeside(other: string): boolean {
    const { kind, body } = getTable('inet', other)
    this.#netlink.send(netlinkMessage(typeOf(kind), NLM_F_REQUEST, 0, body))
    return this.#netlink.receive().some(({ type }) => type === typeOf('newTable'))
  }

  /** The elements of a set; undefined if they cannot be read. */
  read(set: string): ReturnType<typeof parseElements> | undefined {
    const { kind, body } = getElements('inet', this.#name, set)
    this.#netlink.send(netlinkMessage(typeOf(kind), NLM_F_REQUEST | NLM_F_DUMP, 0, body))
    const replies = this.#netlink.receive()
    if (replies.at(-1)?.type !== NLMSG_DONE) return undefined
    return replies.slice(0, -1).flatMap((reply) => parseElements(reply.body))
  }

  #commit(messages: readonly NftMessage[]): boolean {
    const { bytes, last } = batch(messages, 1)
    this.#netlink.send(bytes)
    const replies = this.#netlink.receive()
    return refusalIn(replies) === undefined && acknowledged(replies, last)
  }
}
