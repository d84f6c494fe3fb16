/** A client's persistence state during one exchange, and the interface of the persistence types. */
import type { Head } from '../http/message/head.ts'
import type { PoolPlan } from '../route/table.ts'

const nothing = new Uint8Array(0)

/** The persistence state of one exchange or connection. Reused. */
export class Stick {
  /** The member that the client belongs to: index into the pool's members, -1: none that is known. */
  named = -1
  /** The client keeps its member although another serves this request, which is a backup, or stands in for one at its limit. */
  stays = false
  /** What names the member could name one of another pool too: a group's entry, or a prefix without its pool. */
  isAmbiguous = false
  /** Only a scope that the pool does not write names the member. The pool cannot remove that cookie or entry. */
  isInherited = false
  /** The request's host, if the pool has scopes by host. */
  host = ''
  // — the inserted cookie —
  /** The cookie's cross-site copy names the client's member. */
  hasCopy = false
  /** Only the copy names it. */
  hasOnlyCopy = false
  /** The request names no member, but the browser may have withheld a cookie that does. */
  mayWithholdCookie = false
  // — session-table persistence —
  /** There is a key: the hash is set. */
  keyed = false
  low = 0
  high = 0
  /** The number of the entry's member, which may have left the pool; -1: there is no entry. */
  slot = -1
  /** The entry must be refreshed: it has lived long enough, or its client is back for the first time. */
  stale = false
  /** The readable key that the entry stores beside the hash. */
  text: Uint8Array = nothing
  /** In a persistence group, where the fields above describe the group's entry: the pool's own entry. */
  own: Stick | undefined = undefined

  reset(): void {
    this.named = -1
    this.stays = false
    this.isAmbiguous = this.isInherited = false
    this.host = ''
    this.hasCopy = this.hasOnlyCopy = this.mayWithholdCookie = false
    this.keyed = false
    this.slot = -1
    this.stale = false
    this.text = nothing
  }
}

export interface PoolPersistence {
  /** Set if a hash of the key places new clients: a hash of each member's identity. */
  readonly seeds?: readonly number[] | undefined
  /** The same for a client whose member is unavailable. Undefined: all workers balance it alike anyway. */
  readonly replacementSeeds?: readonly number[] | undefined
  /** Reads a request's persistence key, and may remove the cookie. Call before anything else uses the head. */
  read(stick: Stick, head: Head, buffer: Buffer, address: Uint8Array): void
  /** The same without changing the request, for the choice among the pools of a split. */
  peek(stick: Stick, head: Head, address: Uint8Array): void
  /** The same for a client of which only the address is known (as ASCII text). */
  readAddress(stick: Stick, address: Uint8Array): void
  /** The same for a key that a filter has chosen. An inserted cookie has no key. */
  readKey?(stick: Stick, key: Buffer): void
  /**
   * Records the chosen member, for all workers at once.
   * @returns false: another request of the client has chosen differently since the lookup; `stick` now has that member
   */
  chosen(stick: Stick, index: number): boolean
  /** The member's response has arrived: may add a cookie, or learn one. @param secure the client uses TLS */
  onResponse(stick: Stick, index: number, head: Head, secure: boolean): void
  /** The pool shares a route with `others` from now on, so its clients must be told from theirs. */
  joinSplit?(others: readonly PoolPlan[]): void
  /** The client has left for another pool of a split: removes the entry that the lookup has found. */
  forget?(stick: Stick): void
  /** The same for an inserted cookie, which this response removes. @param host as in `Stick` */
  expire?(head: Head, secure: boolean, host: string): void
}
