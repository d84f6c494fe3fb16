/** The child's side of the link to the heart: messages, requests with replies, and the heart's latest status. */
import type { LogPage } from '../../consensus/contract/consensus.ts'
import type { HeartStatus, LinkResult, ToChild, ToHeart } from '../base/ipc/link.ts'

export class HeartClient {
  readonly send: (message: ToHeart) => void
  /** Undefined until the first status arrives. */
  status: HeartStatus | undefined
  readonly #replies = new Map<number, (result: never) => void>()
  #nextId = 1

  constructor(send: (message: ToHeart) => void) {
    this.send = send
  }

  get isLeader(): boolean {
    return this.status?.consensus.role === 'leader'
  }

  /** Whether this node holds a VIP, and the other one holds none. */
  servesInsteadOf(node: string): boolean {
    if (this.status === undefined) return false
    const { consensus, comparison, vips } = this.status
    const groups = comparison?.groups ?? []
    // Without groups the leader holds all VIPs, and a new leader is known sooner than the next comparison.
    const holds = groups.length > 1 ? groups.some(({ holder }) => holder === node) : consensus.leader === node
    return node !== consensus.id && !holds && vips.some(({ state }) => state === 'held')
  }

  /** Sends the message that `make` builds for a new request id, and resolves with the reply. */
  request<Result = LinkResult>(make: (id: number) => ToHeart): Promise<Result> {
    const id = this.#nextId++
    return new Promise((resolve) => {
      this.#replies.set(id, resolve)
      this.send(make(id))
    })
  }

  receiveReply(id: number, result: LinkResult | LogPage): void {
    this.#replies.get(id)?.(result as never)
    this.#replies.delete(id)
  }

  /** Returns whether the leader, the role, the quorum or the state of a VIP has changed. */
  receiveStatus({ status, sameVips }: Extract<ToChild, { type: 'status' }>): boolean {
    const before = this.status
    const kept = sameVips && before?.vips.map((vip) => (vip.state === 'held' ? { ...vip, ...sameVips } : vip))
    this.status = { ...status, vips: kept ?? status.vips }
    return before === undefined || summaryOf(before) !== summaryOf(this.status)
  }
}

function summaryOf({ consensus: { leader, role, quorum }, serveAlone, behindIndex, vips }: HeartStatus): string {
  const states = vips.map((vip) => `${vip.name}=${vip.state}`)
  return [leader, role, quorum?.state, serveAlone?.state, behindIndex, ...states].join()
}
