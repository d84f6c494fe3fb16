/** Chooses the address of a SNAT pool that a connection to a member comes from. */
import { isHandedOver, SourceState, type SourceAddress } from '../route/source-plan.ts'
import type { MemberPlan } from '../route/table.ts'
import { mix32, xxHash32 } from './balance/hash.ts'
import { canReach } from './client-source.ts'
import { isHostAddress } from './host-addresses.ts'

/** The kernel chooses the address, as for health checks. A member that refuses it is not at fault, so it counts as lost. */
export const nodeAddress: SourceAddress = { address: '', state: Uint8Array.of(SourceState.missing, 0) }

export class SourceAddresses {
  readonly #all: readonly SourceAddress[]
  readonly #members: readonly MemberPlan[]
  /** One per member. With a common cursor, round robin over two members would give each only one of two addresses. */
  readonly #cursors: Uint8Array
  /** The hash of each address, if clients keep theirs. */
  readonly #hashes: Int32Array | undefined

  constructor(all: readonly SourceAddress[], members: readonly MemberPlan[], byClient = false) {
    this.#all = all
    this.#members = members
    this.#cursors = new Uint8Array(members.length)
    this.#hashes = byClient
      ? Int32Array.from(all, ({ address }) => xxHash32(Buffer.from(address), 0, address.length, 0))
      : undefined
  }

  /** The `client` of the other methods. It has 30 bits, so that storing it allocates nothing. */
  keyOf(address: Uint8Array): number {
    return this.#hashes === undefined ? 0 : xxHash32(address, 0, address.length, 1) >>> 2
  }

  /** The address that a pooled connection must have to serve this client. undefined: any. */
  required(member: number, failed: readonly string[] | undefined, client: number): string | undefined {
    if (this.#hashes === undefined) return undefined
    const at = this.#find(member, SourceState.owned, failed, client)
    return at < 0 ? undefined : this.#all[at]!.address
  }

  /** The next address for the member with this index. undefined: the node has none. */
  take(member: number, failed: readonly string[] | undefined, client = 0): SourceAddress | undefined {
    let at = this.#find(member, SourceState.owned, failed, client)
    if (at < 0 && this.#replacesVips) return nodeAddress
    if (at < 0) at = this.#find(member, SourceState.standby, failed, client)
    if (at < 0) return undefined
    this.#cursors[member] = at + 1
    return this.#all[at]
  }

  /** A node that has handed its VIPs over may not connect from them, but must still serve the clients that it drains. */
  get #replacesVips(): boolean {
    return this.#all.some(isHandedOver)
  }

  hasAnother(member: number, failed: readonly string[]): boolean {
    return failed.length < this.#all.length && this.#find(member, SourceState.owned, failed, 0) >= 0
  }

  /** Whether a pooled connection from this address may carry another request. */
  allows(source: SourceAddress | undefined): boolean {
    if (source === nodeAddress) return this.#replacesVips
    for (const { address, state } of this.#all)
      if (address === source?.address) return state[0] === SourceState.owned || state[0] === SourceState.draining
    return false
  }

  /** By client, this is rendezvous hashing: the order of the list is irrelevant, and a lost address moves only its clients. */
  #find(member: number, wanted: number, failed: readonly string[] | undefined, client: number): number {
    let best = -1
    let bestScore = -1
    const all = this.#all
    for (let i = 0; i < all.length; i++) {
      const at = (this.#cursors[member]! + i) % all.length
      const { address, state } = all[at]!
      if (state[0] !== wanted || !canReach(address, this.#members[member]!.address) || failed?.includes(address))
        continue
      if (this.#hashes === undefined) return at
      const score = mix32(client ^ this.#hashes[at]!)
      if (score <= bestScore) continue
      best = at
      bestScore = score
    }
    return best
  }
}

/** After a failure: whether the node lacks the address. The shared state can be a second old, so this asks the kernel. */
export function isLost(source: SourceAddress | undefined): boolean {
  return source !== undefined && (source.state[0] !== SourceState.owned || !isHostAddress(source.address))
}
