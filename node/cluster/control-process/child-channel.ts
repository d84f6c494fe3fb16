/** What the heart sends to the current child: committed entries, log lines, and requests that expect a response. */
import { isRunnable, type Threads } from '../../../libc/scheduler.ts'
import { nodeMessages } from '../../../messages/en/node.ts'
import { coded, type Coded, messageAt } from '../../../messages/message.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { JoinRequest, JoinResult } from '../../../consensus/contract/consensus.ts'
import type { Entry, SnapshotMeta } from '../../../consensus/core/types.ts'
import type { Link, ToChild, ToHeart } from '../../base/ipc/link.ts'

/** Log lines kept for the next child, and the longest line that is forwarded, in characters. */
const maxKeptLines = 100
const maxLineLength = 4096
/** A bind-mode VIP fails if the child is blocked for `holdSilenceMs`, or does not listen within `holdLimitMs`. */
const holdSilenceMs = 5000
const holdLimitMs = 60_000

export type ChildLink = Link<ToHeart, ToChild>
type Response = (Coded<'error'> & { readonly connections?: number }) | JoinResult

export class ChildChannel {
  /** Undefined while no child runs. */
  link: ChildLink | undefined
  /** The last lines before a child ended may not have reached it, and they say why it ended. */
  readonly #lines: string[] = []
  readonly #pending = new Map<number, (response: Response) => void>()
  #nextId = 1
  #messagesHeard = 0
  #mainThread: Threads = () => []

  attach(link: ChildLink, mainThread: Threads = () => []): void {
    this.#mainThread = mainThread
    this.link = link
    for (const line of this.#lines) link.send({ type: 'log', line, again: true })
  }

  /** Call it for every message from the child. */
  heard(): void {
    this.#messagesHeard++
  }

  /** Drops the message if the child does not keep up, so that nothing piles up in the heart. */
  offer(message: ToChild): void {
    if (this.link?.full === false) this.link.send(message)
  }

  forwardLog(line: string): void {
    if (line.length > maxLineLength) return
    if (this.#lines.push(line) > maxKeptLines) this.#lines.shift()
    this.offer({ type: 'log', line, again: false })
  }

  async committed(entries: readonly Entry[]): Promise<void> {
    const { link } = this
    if (link !== undefined && !link.send({ type: 'entries', entries })) await link.drained()
  }

  async restore(meta: SnapshotMeta, chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const { link } = this
    if (link === undefined) return
    link.send({ type: 'restore-begin', meta })
    for await (const data of chunks) if (!link.send({ type: 'restore-chunk', data })) await link.drained()
    link.send({ type: 'restore-end' })
  }

  /**
   * Bind mode: makes the child listen on these VIP addresses. Resolves with an error text, empty on success. The child
   * first finishes loading its configuration, which can take seconds and would take as long on any other node.
   */
  async hold(addresses: readonly string[]): Promise<Reason> {
    const id = this.#nextId
    let heard = this.#messagesHeard
    const watch = setInterval(() => {
      if (heard === this.#messagesHeard && !isRunnable(this.#mainThread)) this.#timeOut(id)
      heard = this.#messagesHeard
    }, holdSilenceMs)
    const response = await this.request(() => ({ type: 'hold', id, addresses }), holdLimitMs)
    clearInterval(watch)
    return 'error' in response ? messageAt(response, 'error') : ''
  }

  async join(request: JoinRequest): Promise<JoinResult> {
    const response = await this.request((id) => ({ type: 'join', id, request }), 15_000)
    return 'ok' in response ? response : { ok: false, error: response.error }
  }

  /** Never rejects: a missing, silent or ended child yields a response with an error. */
  request(message: (id: number) => ToChild, timeoutMs: number): Promise<Response> {
    const { link } = this
    if (link === undefined) return Promise.resolve({ ok: false, ...coded('error', nodeMessages.dataPlaneNotRunning()) })
    const id = this.#nextId++
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.#timeOut(id), timeoutMs)
      this.#pending.set(id, (response) => {
        clearTimeout(timer)
        resolve(response)
      })
      link.send(message(id))
    })
  }

  #timeOut(id: number): void {
    this.resolve(id, { ok: false, ...coded('error', nodeMessages.dataPlaneTimeout()) })
  }

  resolve(id: number, response: Response): void {
    this.#pending.get(id)?.(response)
    this.#pending.delete(id)
  }

  failRequests(error: Reason): void {
    for (const id of this.#pending.keys()) this.resolve(id, { ok: false, ...coded('error', error) })
  }
}
