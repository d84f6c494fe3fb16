/** A request body on disk that has no limit. Beyond `maxDiskBytes`, the file is sent, and the rest is streamed. */
import type { Message } from '../../../../messages/message.ts'
import type { BodyStore } from '../../../traffic/proxy/http/collected-body.ts'
import type { BodyStream } from '../../../traffic/proxy/http/stream.ts'
import { SpooledBody, type SpoolOwner } from './spooled-body.ts'
import type { WorkerDisk } from './worker-disk.ts'

export interface OverflowOwner {
  readonly client: string
  /** The body takes more from the client, or has more for the member. */
  onReady(): void
  /** Exactly one of these two follows, unless the file is lost. */
  onStored(length: number): void
  onOverflow(cause: Message): void
  /** The file has failed, found no room or was evicted. @param result one of `Result` */
  onLost(result: number, cause: Message): void
}

const nothing = Buffer.alloc(0)

export class OverflowingBody implements BodyStore, SpoolOwner {
  readonly #owner: OverflowOwner
  readonly #file: SpooledBody
  /** After an overflow: the pieces that follow the file. The client is paused until they are sent. */
  #rest: Buffer[] | undefined
  #isFileSent = false
  #hasEnded = false
  /** Set once all that was held is sent. */
  #next: BodyStream | undefined

  constructor(disk: WorkerDisk, owner: OverflowOwner) {
    this.#owner = owner
    this.#file = new SpooledBody(disk, this, Infinity)
  }

  get client(): string {
    return this.#owner.client
  }
  get isBusy(): boolean {
    return this.#file.isBusy
  }
  get isFull(): boolean {
    return this.#rest !== undefined && this.#next === undefined
  }

  data(bytes: Buffer, start: number, end: number, last: boolean): boolean {
    if (this.#next !== undefined) return this.#next.data(bytes, start, end, last)
    this.#hasEnded = last
    if (this.#rest === undefined) return this.#file.data(bytes, start, end, last)
    this.#rest.push(Buffer.from(bytes.subarray(start, end)))
    return last
  }

  /** Trailers are dropped, because a WSGI application cannot read them. */
  trailers(): void {
    this.data(nothing, 0, 0, true)
  }

  sendTo(next: BodyStream): void {
    const rest = this.#rest
    if (rest === undefined) return this.#file.sendTo(next)
    if (this.#next !== undefined) return
    if (!this.#isFileSent) {
      let flows = false
      const data: BodyStream['data'] = (bytes, start, end, last) => {
        this.#isFileSent = last
        return (flows = next.data(bytes, start, end, false))
      }
      this.#file.sendTo({ data, trailers: () => undefined })
      if (!this.#isFileSent || !flows) return
    }
    const bytes = Buffer.concat(rest.splice(0))
    this.#next = next
    if (next.data(bytes, 0, bytes.length, this.#hasEnded)) this.#owner.onReady()
  }

  /** The blocks that wait for the disk are limited by the number of files. */
  reserve(): void {}

  onDiskReady(): void {
    this.#owner.onReady()
  }

  onStored(length: number): void {
    this.#owner.onStored(length)
  }

  onOverflow(cause: Message, storedBytes: number, unwritten: Buffer[]): void {
    this.#rest = unwritten
    this.#isFileSent = storedBytes === 0
    this.#owner.onOverflow(cause)
  }

  refuse(result: number, cause: Message): void {
    this.close()
    this.#owner.onLost(result, cause)
  }

  close(): void {
    this.#file.close()
  }
}
