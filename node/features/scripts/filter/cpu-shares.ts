/**
 * Divides a worker's time for scripts between clients. A client that has used its slice begins no further request until
 * a later turn of the event loop. Nothing is refused, and the worker is never idle while a request waits.
 */
import { clientNameOf } from '../../../traffic/proxy/shared/client-name.ts'
import { LinkedList, type Entry } from '../../../traffic/proxy/shared/linked-list.ts'
import { scriptLimits } from '../limits.ts'

const sliceMs = 10

interface Client {
  readonly addressText: string
}

interface Share {
  usedMs: number
  readonly waiting: LinkedList<() => void>
}

export class CpuShares {
  /** Empty while all scripts together take less than a slice of each turn. */
  readonly #shares = new Map<string, Share>()
  #turnMs = 0
  #isScheduled = false

  /** Records the duration of one call. */
  charge(client: Client, elapsedMs: number): void {
    this.#schedule()
    if ((this.#turnMs += elapsedMs) < sliceMs && this.#shares.size === 0) return
    const name = clientNameOf(client.addressText)
    let share = this.#shares.get(name)
    if (share === undefined) this.#shares.set(name, (share = { usedMs: 0, waiting: new LinkedList() }))
    // A longer call has waited for a CPU, which is not the client's doing.
    share.usedMs += Math.min(elapsedMs, scriptLimits.hardCpuMs)
  }

  mustWait(client: Client): boolean {
    return this.#shares.size > 0 && (this.#shares.get(clientNameOf(client.addressText))?.usedMs ?? 0) >= sliceMs
  }

  /** Call after `mustWait`. The caller removes the entry in `start`, or when its request ends. */
  wait(client: Client, start: () => void): Entry {
    return this.#shares.get(clientNameOf(client.addressText))!.waiting.add(start)
  }

  #schedule(): void {
    if (this.#isScheduled) return
    this.#isScheduled = true
    setImmediate(this.#beginTurn)
  }

  readonly #beginTurn = (): void => {
    this.#isScheduled = false
    this.#turnMs = 0
    if (this.#shares.size === 0) return
    this.#schedule()
    for (const [name, share] of this.#shares) {
      share.usedMs = Math.max(0, share.usedMs - sliceMs)
      while (share.usedMs < sliceMs && share.waiting.size > 0) share.waiting.first!()
      if (share.usedMs === 0) this.#shares.delete(name)
    }
  }
}
