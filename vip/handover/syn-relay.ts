/**
 * Clients that begin a connection while a VIP moves. Their first packet meets the closed fence, and TCP repeats it only after a second
 * (RFC 6298 §2.1). So a node that lets a VIP go keeps such packets for a moment, and passes them on to the next holder as soon as that
 * has announced itself, as a slow network would. It answers nobody: who holds the VIP is decided by the fence alone.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { FilteredSocket } from '../kernel/syscalls.ts'
import { macText, type Claim } from '../conflict/claims.ts'
import { destinationOf, firstPacketBytes, firstPackets4, firstPackets6, passedOn } from './syn-packets.ts'

/** Longer than an election and a hand-over take; the client repeats the packet itself after a second. */
const patienceMs = 700
const lookEveryMs = 1
/** Until the neighbours send to the next holder by themselves. */
const settleMs = 20
/** More are left to their clients. */
const maxWaiting = 1024

export interface LatecomersOptions {
  /** Passes on what has been claimed on the network since the last call, to `claimed`. */
  readonly listen: () => void
  /** Whether a node of the cluster has this link-layer address. */
  readonly isMember: (mac: string) => boolean
  /** Sends a frame out of the interface of a VIP. `make` gets the link-layer address of that interface. */
  readonly send: (address: string, make: (from: Buffer) => Buffer | undefined) => void
}

export class Latecomers {
  readonly #options: LatecomersOptions
  /** Addresses that were let go, until when to wait, and who has them now. */
  readonly #left = new Map<string, { readonly untilMs: number; holder: Buffer | undefined; claimedMs: number }>()
  #sockets: readonly FilteredSocket[] = []
  #waiting: { readonly address: string; readonly frame: Buffer }[] = []
  #timer: NodeJS.Timeout | undefined

  constructor(options: LatecomersOptions) {
    this.#options = options
  }

  /** These are let go of now, or in a moment. Call it before the fence closes. @throws SyscallError */
  leave(addresses: readonly string[]): void {
    // What was claimed before is no word of the next holder.
    this.#options.listen()
    const isNew = addresses.some((address) => !this.#left.has(address))
    for (const address of addresses)
      this.#left.set(address, { untilMs: performance.now() + patienceMs, holder: undefined, claimedMs: Infinity })
    if (!isNew) return
    this.#timer ??= setInterval(() => this.#look(), lookEveryMs).unref()
    this.#close()
    const all = [...this.#left.keys()]
    const v4 = all.filter((address) => !address.includes(':'))
    const v6 = all.filter((address) => address.includes(':'))
    if (v4.length > 0) this.#sockets = [new FilteredSocket(0x0800, firstPackets4(v4), firstPacketBytes)]
    if (v6.length > 0)
      this.#sockets = [...this.#sockets, new FilteredSocket(0x86dd, firstPackets6(v6), firstPacketBytes)]
  }

  /** This node has it again. */
  hold(address: string): void {
    this.#left.delete(address)
  }

  claimed({ address, mac }: Claim): void {
    const left = this.#left.get(address)
    if (left === undefined || !this.#options.isMember(mac)) return
    left.holder = Buffer.from(mac.replaceAll(':', ''), 'hex')
    left.claimedMs = Math.min(left.claimedMs, performance.now())
  }

  /** Resolves when nobody needs this node any more for what it has let go of. */
  async settled(): Promise<void> {
    while ([...this.#left.values()].some(({ claimedMs }) => performance.now() < claimedMs + settleMs))
      await delay(lookEveryMs)
  }

  stop(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
    this.#left.clear()
    this.#waiting = []
    this.#close()
  }

  #look(): void {
    this.#options.listen()
    const now = performance.now()
    for (const [address, { untilMs }] of this.#left) if (now > untilMs) this.#left.delete(address)
    if (this.#left.size === 0) return this.stop()
    for (const frame of this.#sockets.flatMap((socket) => socket.receive(maxWaiting - this.#waiting.length))) {
      // What another node has passed on goes no further: there are no rounds.
      if (!this.#options.isMember(macText(frame.subarray(6, 12))))
        this.#waiting.push({ address: destinationOf(frame), frame })
    }
    this.#waiting = this.#waiting.filter(({ address, frame }) => {
      const left = this.#left.get(address)
      if (left === undefined) return false
      const { holder } = left
      if (holder === undefined) return true
      this.#options.send(address, (from) => passedOn(frame, from, holder))
      return false
    })
  }

  #close(): void {
    for (const socket of this.#sockets) socket.closeAside()
    this.#sockets = []
  }
}
