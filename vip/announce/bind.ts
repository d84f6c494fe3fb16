/**
 * Bind mode, for clusters on one machine's loopback interface: only the holder listens on a VIP. All nodes share one
 * kernel, so an exclusive UDP socket on the VIP serves as a lock, which the kernel frees when its process exits. A
 * frozen holder keeps the lock, so no other node can listen until it exits: a VIP never has two holders.
 *
 * To acquire: lock, then listen. To release: stop listening, then unlock.
 */
import { createSocket, type Socket } from 'node:dgram'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { nodeMessages } from '../../messages/en/node.ts'
import type { Reason } from '../../messages/reason.ts'

/** The UDP port that a node binds on a VIP as an exclusive lock. It carries no traffic. */
export const defaultBindLockPort = 7946

/** Binding completes without a turn of the event loop, so one is made after this many locks. */
const locksPerTurn = 32
const lockRetryMs = 20
const listenRetryMs = 1000
/** How long to wait for a VIP's previous holder to release its lock, before reporting the VIP as blocked. */
const lockGraceMs = 500

export interface BindOptions {
  readonly lockPort: number
  readonly clock: () => number
  /** Makes the data plane listen on exactly these addresses. Resolves with an error, or empty. */
  readonly listenChange: (addresses: readonly string[]) => Promise<Reason>
  /** Reports, by address, that the node now listens on it (empty), or why it cannot yet. */
  readonly report: (errors: ReadonlyMap<string, Reason>) => void
}

interface Claim {
  socket: Socket | undefined
  readonly sinceMs: number
}

export class BindAnnouncer {
  readonly #options: BindOptions
  #wanted: ReadonlySet<string> = new Set()
  readonly #claims = new Map<string, Claim>()
  /** The addresses last passed to `listenChange`. After an error, the data plane may still be listening on them. */
  #listening: ReadonlySet<string> = new Set()
  /** Whether the outcome for `#wanted` was reported. Reset by every change, even one that is undone right away. */
  #isReported = true
  #listenError: Reason = ''
  #working: Promise<void> | undefined
  #dirty = false
  #retry: NodeJS.Timeout | undefined

  constructor(options: BindOptions) {
    this.#options = options
  }

  /** Sets the addresses that this node should hold. */
  want(addresses: readonly string[]): void {
    const wanted = new Set(addresses)
    if (sameSet(wanted, this.#wanted)) return
    this.#wanted = wanted
    this.#isReported = false
    this.#kick()
  }

  /** Resolves when the listeners and locks of all unwanted addresses are released. */
  async settled(): Promise<void> {
    while (this.#working !== undefined) await this.#working
  }

  #kick(): void {
    clearTimeout(this.#retry)
    this.#dirty = true
    this.#working ??= this.#work().finally(() => (this.#working = undefined))
  }

  #retryAfter(afterMs: number): void {
    clearTimeout(this.#retry)
    this.#retry = setTimeout(() => this.#kick(), afterMs)
  }

  async #work(): Promise<void> {
    while (this.#dirty) {
      this.#dirty = false
      await this.#release()
      await this.#acquire()
    }
  }

  async #release(): Promise<void> {
    const kept = new Set([...this.#listening].filter((address) => this.#wanted.has(address)))
    // Errors are ignored: they mean that the data plane has exited, or is unresponsive and being killed.
    if (kept.size < this.#listening.size) await this.#listen(kept)
    for (const [address, { socket }] of this.#claims) {
      if (this.#wanted.has(address) || this.#listening.has(address)) continue
      socket?.close()
      this.#claims.delete(address)
    }
  }

  async #acquire(): Promise<void> {
    const now = this.#options.clock()
    let missing = false
    let attempts = 0
    const blocked = new Map<string, Reason>()
    for (const address of this.#wanted) {
      const claim = this.#claims.get(address) ?? { socket: undefined, sinceMs: now }
      this.#claims.set(address, claim)
      if (claim.socket !== undefined) continue
      if (++attempts % locksPerTurn === 0) await nextTurn()
      const { socket, error } = await bindExclusively(address, this.#options.lockPort)
      claim.socket = socket
      if (socket !== undefined) continue
      missing = true
      if (this.#options.clock() - claim.sinceMs >= lockGraceMs && this.#wanted.has(address)) blocked.set(address, error)
    }
    this.#options.report(blocked)
    // The set of wanted addresses changed while the locks were being taken, so the lease may be lost. Start over.
    if (this.#dirty) return
    const locked = new Set([...this.#wanted].filter((address) => this.#claims.get(address)?.socket !== undefined))
    if (!sameSet(locked, this.#listening) || this.#listenError !== '') {
      this.#isReported = false
      await this.#listen(locked)
      if (this.#dirty) return
    }
    if (!this.#isReported) {
      this.#isReported = true
      this.#options.report(new Map([...locked].map((address) => [address, this.#listenError])))
    }
    if (missing) this.#retryAfter(lockRetryMs)
    else if (this.#listenError !== '' && locked.size > 0) this.#retryAfter(listenRetryMs)
  }

  async #listen(addresses: ReadonlySet<string>): Promise<void> {
    this.#listenError = await this.#options.listenChange([...addresses])
    this.#listening = addresses
  }
}

function sameSet(a: ReadonlySet<string>, b: ReadonlySet<string>): boolean {
  return a.size === b.size && [...a].every((one) => b.has(one))
}

function bindExclusively(address: string, port: number): Promise<{ socket: Socket | undefined; error: Reason }> {
  const socket = createSocket({ type: address.includes(':') ? 'udp6' : 'udp4', reuseAddr: false })
  return new Promise((resolve) => {
    socket.once('error', (error) => {
      socket.close()
      const taken = (error as NodeJS.ErrnoException).code === 'EADDRINUSE'
      resolve({
        socket: undefined,
        error: taken
          ? nodeMessages.addressLocked({ address })
          : nodeMessages.lockFailed({ address, error: error.message }),
      })
    })
    socket.bind({ address, port, exclusive: true }, () => {
      socket.removeAllListeners('error').on('error', () => undefined)
      resolve({ socket, error: '' })
    })
  })
}
