/**
 * Tracks each proposal until it has exactly one result. The leader queues and batches proposals and tracks them by
 * index and term; a follower forwards them to the leader. `retrySafe` is true only if the entry can never commit.
 */
import { clusterMessages } from '../../messages/en/cluster.ts'
import { coded, messageAt, type Coded, type Message } from '../../messages/message.ts'
import { received } from '../../messages/received.ts'
import type { ProposeErrorCode, ProposeResult } from '../contract/consensus.ts'
import { find } from '../core/membership.ts'
import type { NodeId, Peer } from '../core/types.ts'
import type { Raft } from '../core/raft.ts'
import type { Clock, Timer, Request } from '../contract/environment.ts'

/** `demote` is never sent between nodes: the leader proposes it for a member that has lost its log. */
export type ProposalRequest =
  | Exclude<Request, { type: 'transfer' | 'repair' | 'members' | 'history' | 'anchor' | 'read-index' }>
  | { readonly type: 'demote'; readonly peer: Peer }

export interface ProposalsOptions {
  readonly raft: Raft
  readonly clock: Clock
  /** Resolves with the peer's reply, or undefined if the stream broke first. `not-sent` if there is no stream. */
  readonly forward: (to: NodeId, request: Exclude<ProposalRequest, { type: 'demote' }>) => Promise<unknown> | 'not-sent'
  /** Makes the driver process the core's output. Call after giving the core input. */
  readonly pump: () => void
}

export const maxNormalBytes = 16 * 1024 * 1024
export const maxBulkBytes = 256 * 1024
/** Limits on the number and size of unresolved proposals, per priority. */
const maxOpen = { normal: 4096, bulk: 1024 } as const
const maxOpenBytes = { normal: 64 * 1024 * 1024, bulk: 16 * 1024 * 1024 } as const
/** Limits on one batch passed to the core. */
const maxBatchEntries = 1024
const maxBatchBytes = 4 * 1024 * 1024
/** Limit on uncommitted bulk entries in the log, which bounds how long they can delay a normal proposal. */
const maxBulkInLogBytes = 512 * 1024
const timeoutMs = 10_000
/** How long a proposal waits for a leader. An election normally takes much less. */
const waitForLeaderMs = 1500
/** How long a membership change may wait for the previous one to commit. */
const waitForMembershipMs = 5000
const retryEveryMs = 25

interface Item {
  readonly request: ProposalRequest
  readonly priority: 'normal' | 'bulk'
  readonly bytes: number
  /** Submitted on this node, so it may be forwarded to the leader. */
  readonly local: boolean
  readonly resolve: (result: ProposeResult) => void
  readonly deadlineMs: number
  state: 'queued' | 'waiting' | 'forwarded' | 'in-log' | 'settled'
  term: number
  index: number
  /** When this proposal stops waiting for a leader or an earlier membership change; 0 until it first waits. */
  waitUntilMs: number
}

export class Proposals {
  readonly #options: ProposalsOptions
  readonly #raft: Raft
  readonly #clock: Clock
  readonly #open = { normal: 0, bulk: 0 }
  readonly #openBytes = { normal: 0, bulk: 0 }
  #queued: { normal: Item[]; bulk: Item[] } = { normal: [], bulk: [] }
  readonly #inLog = new Map<number, Item>()
  readonly #waiting = new Set<Item>()
  readonly #forwarded = new Set<Item>()
  #bulkInLogBytes = 0
  #flushScheduled = false
  #retryTimer: Timer | undefined
  /** All unresolved proposals. They have the same timeout, so they are in deadline order and share one timer. */
  readonly #unsettled = new Set<Item>()
  #deadlineTimer: Timer | undefined
  #stopped = false

  constructor(options: ProposalsOptions) {
    this.#options = options
    this.#raft = options.raft
    this.#clock = options.clock
  }

  /** `local` is false for a proposal that a peer forwarded. Such a proposal is not forwarded again. */
  submit(request: ProposalRequest, local: boolean): Promise<ProposeResult> {
    const priority = request.type === 'propose' ? request.priority : 'normal'
    const bytes = request.type === 'propose' ? request.data.length : 1024
    const limit = priority === 'bulk' ? maxBulkBytes : maxNormalBytes
    if (this.#stopped) return Promise.resolve(refusal('stopped', true, clusterMessages.stopping()))
    if (bytes > limit)
      return Promise.resolve(refusal('too-large', true, clusterMessages.tooLarge({ bytes, max: limit })))
    if (this.#open[priority] >= maxOpen[priority] || this.#openBytes[priority] + bytes > maxOpenBytes[priority]) {
      return Promise.resolve(
        refusal('overloaded', true, clusterMessages.proposalsWaiting({ count: this.#open[priority] })),
      )
    }
    return new Promise((resolve) => {
      const item: Item = {
        request,
        priority,
        bytes,
        local,
        resolve,
        state: 'queued',
        term: 0,
        index: 0,
        waitUntilMs: 0,
        deadlineMs: this.#clock.now() + timeoutMs,
      }
      this.#unsettled.add(item)
      this.#deadlineTimer ??= this.#clock.after(timeoutMs, () => this.#expire())
      this.#open[priority] += 1
      this.#openBytes[priority] += bytes
      this.#route(item)
    })
  }

  /** Resolves the proposals at indexes `from` to `to`, which are now committed and durable here. */
  committed(from: number, to: number): void {
    if (this.#inLog.size === 0) return
    for (let index = from; index <= to; index += 1) {
      const item = this.#inLog.get(index)
      if (item === undefined) continue
      const term = this.#raft.termAt(index)
      if (term === item.term) this.#settle(item, { ok: true, index, term })
      else if (term === undefined) this.#settle(item, refusal('lost', false, clusterMessages.leaderChangedUnknown()))
      else this.#settle(item, refusal('lost', true, clusterMessages.leaderChangedUncommitted()))
    }
  }

  /** Fails the proposals up to `index` with an unknown outcome, because a snapshot has replaced their entries. */
  replaced(index: number): void {
    for (const item of this.#inLog.values()) {
      if (item.index <= index) this.#settle(item, refusal('lost', false, clusterMessages.leaderChangedUnknown()))
    }
  }

  /** Reroutes queued and waiting proposals after a change of role, leader or connection. */
  changed(): void {
    if (this.#raft.role !== 'leader') {
      const queued = [...this.#queued.normal, ...this.#queued.bulk]
      this.#queued = { normal: [], bulk: [] }
      for (const item of queued) this.#route(item)
    }
    this.#retryWaiting()
  }

  /** Fails all unresolved proposals. */
  stop(): void {
    this.#stopped = true
    this.#clock.cancel(this.#retryTimer)
    this.#clock.cancel(this.#deadlineTimer)
    const unknown = [...this.#inLog.values(), ...this.#forwarded]
    for (const item of unknown) this.#settle(item, refusal('stopped', false, clusterMessages.stoppingUnknown()))
    const safe = [...this.#queued.normal, ...this.#queued.bulk, ...this.#waiting]
    for (const item of safe) this.#settle(item, refusal('stopped', true, clusterMessages.stopping()))
    this.#queued = { normal: [], bulk: [] }
  }

  #route(item: Item): void {
    const { role, leader } = this.#raft
    if (role === 'leader') {
      item.state = 'queued'
      this.#queued[item.priority].push(item)
      this.#scheduleFlush()
    } else if (!item.local) {
      this.#settle(
        item,
        refusal('not-leader', true, leader === '' ? clusterMessages.noLeader() : clusterMessages.leaderIs({ leader })),
      )
    } else if (leader === '') {
      this.#wait(item, waitForLeaderMs)
    } else {
      this.#forward(item, leader)
    }
  }

  #forward(item: Item, leader: NodeId): void {
    if (item.request.type === 'demote')
      return this.#settle(item, refusal('not-leader', true, clusterMessages.leaderIs({ leader })))
    const reply = this.#options.forward(leader, item.request)
    if (reply === 'not-sent') return this.#wait(item, waitForLeaderMs)
    item.state = 'forwarded'
    this.#forwarded.add(item)
    void reply.then((value) => {
      this.#forwarded.delete(item)
      if (item.state !== 'forwarded') return
      const result = asResult(value)
      if (result === undefined)
        this.#settle(item, refusal('lost', false, clusterMessages.connectionLostUnknown({ leader })))
      else if (!result.ok && result.retrySafe && (result.code === 'not-leader' || result.code === 'stopped'))
        this.#wait(item, waitForLeaderMs)
      else this.#settle(item, result)
    })
  }

  #wait(item: Item, budgetMs: number): void {
    const now = this.#clock.now()
    if (item.waitUntilMs === 0) item.waitUntilMs = now + budgetMs
    if (now >= item.waitUntilMs) {
      const { leader, role } = this.#raft
      const why =
        role === 'leader' || leader !== '' ? clusterMessages.leaderRefuses({ leader }) : clusterMessages.noLeader()
      this.#settle(item, refusal('no-leader', true, why))
      return
    }
    item.state = 'waiting'
    this.#waiting.add(item)
    this.#retryTimer ??= this.#clock.after(retryEveryMs, () => {
      this.#retryTimer = undefined
      this.#retryWaiting()
    })
  }

  #retryWaiting(): void {
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    for (const item of waiting) this.#route(item)
  }

  // — on the leader —

  #scheduleFlush(): void {
    if (this.#flushScheduled) return
    this.#flushScheduled = true
    const flush = () => {
      this.#flushScheduled = false
      this.#flush()
    }
    // When idle, flush at once. Otherwise wait for pending I/O, so that proposals that arrive together share a batch.
    if (this.#inLog.size === 0) void Promise.resolve().then(flush)
    else this.#clock.soon(flush)
  }

  #flush(): void {
    if (this.#stopped || this.#raft.role !== 'leader') return
    const now = this.#clock.now()
    while (this.#raft.role === 'leader') {
      const batch = this.#nextBatch()
      if (batch.length === 0) break
      const single = batch[0]!.request
      if (single.type === 'propose') this.#proposeBatch(batch, now)
      else if (single.type === 'set-address') this.#proposeAddress(batch[0]!, single, now)
      else this.#proposeChange(batch[0]!, single, now)
    }
    this.#options.pump()
  }

  /** Takes the next batch: normal proposals first, a membership change alone, bulk up to `maxBulkInLogBytes`. */
  #nextBatch(): Item[] {
    const batch: Item[] = []
    let bytes = 0
    const { normal, bulk } = this.#queued
    while (batch.length < maxBatchEntries && normal.length > batch.length) {
      const item = normal[batch.length]!
      if (batch.length > 0 && (bytes + item.bytes > maxBatchBytes || item.request.type !== 'propose')) break
      batch.push(item)
      bytes += item.bytes
      if (item.request.type !== 'propose') break
    }
    if (batch.length > 0) {
      normal.splice(0, batch.length)
      return batch
    }
    while (batch.length < bulk.length && batch.length < maxBatchEntries) {
      const item = bulk[batch.length]!
      if (this.#bulkInLogBytes + bytes + item.bytes > maxBulkInLogBytes && this.#bulkInLogBytes + bytes > 0) break
      batch.push(item)
      bytes += item.bytes
    }
    bulk.splice(0, batch.length)
    return batch
  }

  #proposeBatch(batch: readonly Item[], now: number): void {
    const entries = batch.map(({ request }) => ({
      type: 'command' as const,
      data: (request as { data: Uint8Array }).data,
    }))
    const result = this.#raft.propose(entries, now)
    if (result.ok) {
      batch.forEach((item, at) => this.#track(item, result.firstIndex + at, result.term))
    } else {
      for (const item of batch) this.#refused(item, result)
    }
  }

  #proposeAddress(item: Item, { id, address, apiAddress }: Request & { type: 'set-address' }, now: number): void {
    const { membership, membershipIndex: index, term } = this.#raft
    const known = find(membership, id)
    if (known === undefined)
      return this.#settle(item, refusal('invalid', true, clusterMessages.notMember({ node: id })))
    // A member that is catching up asks because of an old entry. It asks again if the current one is overwritten.
    if (known.address === address && known.apiAddress === apiAddress)
      return this.#settle(item, { ok: true, index, term })
    const result = this.#raft.changeMembership({ type: 'update', peer: { ...known, address, apiAddress } }, now)
    if (result.ok) this.#track(item, result.firstIndex, result.term)
    else this.#refused(item, result)
  }

  #proposeChange(
    item: Item,
    request: Exclude<ProposalRequest, { type: 'propose' | 'set-address' }>,
    now: number,
  ): void {
    const change =
      request.type === 'add-peer'
        ? ({ type: 'add-learner', peer: request.peer } as const)
        : request.type === 'demote'
          ? request
          : ({ type: 'remove', id: request.id } as const)
    const result = this.#raft.changeMembership(change, now)
    if (result.ok) this.#track(item, result.firstIndex, result.term)
    else this.#refused(item, result)
  }

  #refused(item: Item, result: { readonly code: string } & Coded<'detail'>): void {
    const reason = messageAt(result, 'detail')
    switch (result.code) {
      case 'overloaded':
        return this.#settle(item, refusal('overloaded', true, reason))
      case 'no-majority':
        return this.#settle(item, refusal('no-leader', true, reason))
      case 'invalid-membership':
        return this.#settle(item, refusal('invalid', true, reason))
      case 'membership-pending':
      case 'term-not-committed':
        return this.#wait(item, waitForMembershipMs)
      default:
        // This node is handing over or no longer leads. A forwarded proposal is retried by the node that sent it.
        if (item.local) this.#wait(item, waitForLeaderMs)
        else this.#settle(item, refusal('not-leader', true, reason))
    }
  }

  #track(item: Item, index: number, term: number): void {
    const older = this.#inLog.get(index)
    if (older !== undefined) this.#settle(older, refusal('lost', false, clusterMessages.leaderChangedUnknown()))
    item.state = 'in-log'
    item.index = index
    item.term = term
    this.#inLog.set(index, item)
    if (item.priority === 'bulk') this.#bulkInLogBytes += item.bytes
  }

  #expire(): void {
    const now = this.#clock.now()
    this.#deadlineTimer = undefined
    for (const item of this.#unsettled) {
      if (item.deadlineMs > now) {
        this.#deadlineTimer = this.#clock.after(Math.max(item.deadlineMs - now, 1), () => this.#expire())
        return
      }
      this.#timedOut(item)
    }
  }

  #timedOut(item: Item): void {
    const inLog = item.state === 'in-log' || item.state === 'forwarded'
    this.#queued[item.priority] = this.#queued[item.priority].filter((other) => other !== item)
    this.#settle(
      item,
      refusal('timeout', !inLog, inLog ? clusterMessages.majorityTimeout() : clusterMessages.queueTimeout()),
    )
  }

  #settle(item: Item, result: ProposeResult): void {
    if (item.state === 'settled') return
    if (item.state === 'in-log') {
      // This node may have put another proposal at the same index in a later term.
      if (this.#inLog.get(item.index) === item) this.#inLog.delete(item.index)
      if (item.priority === 'bulk') {
        this.#bulkInLogBytes -= item.bytes
        if (this.#queued.bulk.length > 0) this.#scheduleFlush()
      }
    }
    this.#waiting.delete(item)
    this.#forwarded.delete(item)
    item.state = 'settled'
    this.#unsettled.delete(item)
    this.#open[item.priority] -= 1
    this.#openBytes[item.priority] -= item.bytes
    item.resolve(result)
  }
}

export function refusal(
  code: ProposeErrorCode,
  retrySafe: boolean,
  reason: Message | string,
): ProposeResult & { ok: false } {
  return { ok: false, code, retrySafe, ...coded('detail', reason) }
}

/** Parses a peer's reply; undefined if it is missing or malformed. */
function asResult(value: unknown): ProposeResult | undefined {
  if (typeof value !== 'object' || value === null) return undefined
  const { ok, index, term, code, retrySafe, detail, detailCoded, overloaded } = value as Record<string, unknown>
  if (overloaded === true) return refusal('overloaded', true, clusterMessages.leaderOverloaded())
  if (ok === true && typeof index === 'number' && typeof term === 'number') return { ok, index, term }
  if (ok === false && typeof code === 'string' && typeof retrySafe === 'boolean' && typeof detail === 'string') {
    return { ok, code: code as ProposeErrorCode, retrySafe, ...received('detail', detail, detailCoded) }
  }
  return undefined
}
