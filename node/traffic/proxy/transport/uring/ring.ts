/**
 * The thread's io_uring as JavaScript sees it: tables and buffers shared with `ring.c`. Commands written here are
 * submitted in one system call at the end of the turn, and their completions return in one call too.
 */
import { existsSync } from 'node:fs'
import { createRequire } from 'node:module'
import type { SecureContext } from 'node:tls'
import { fileURLToPath } from 'node:url'
import { getSystemErrorName } from 'node:util'
import { discardPages } from '../../../../../libc/free-memory.ts'
import { withWords } from '../../../../base/bytes/words.ts'
import { proxyMessages } from '../../../../../messages/en/proxy.ts'
import { MessageError } from '../../../../../messages/message.ts'
import constants from './constants.json' with { type: 'json' }
import { refusalReason } from './refusal.ts'

/**
 * The operations. `build.cjs` gives the same constants to the C compiler. `sendLater` is a send to a full socket,
 * outside TLS: it begins when the socket is writable, and completes as `send`.
 */
export const Op: Readonly<typeof constants.opcodes> = constants.opcodes
const { maxCommands, commandWords, eventWords, maxSlots, smallBlocks, smallBytes, largeBytes } = constants.sizes
export const largeBlocks: number = constants.sizes.largeBlocks
/** The length of a block that was freed. `ring.c` ends the process rather than send it. */
const freed = -1
const largeFrom = smallBlocks * smallBytes
const startOf = (id: number): number =>
  id < smallBlocks ? id * smallBytes : largeFrom + (id - smallBlocks) * largeBytes
/** While fewer large blocks than this are free, a connection gets one at a time. */
const scarceFrom = largeBlocks / 4
/** Connections per thread before new clients are refused. The rest is reserved for member connections. */
export const maxCrowd = Math.floor(maxSlots * 0.9)

interface Native {
  readonly commands: ArrayBuffer
  readonly events: ArrayBuffer
  readonly sending: ArrayBuffer
  readonly begun: ArrayBuffer
  readonly filled: ArrayBuffer
  readonly next: ArrayBuffer
  readonly skipped: ArrayBuffer
  readonly descriptors: ArrayBuffer
  readonly relays: ArrayBuffer
  readonly relayed: ArrayBuffer
  readonly receive: ArrayBuffer
  readonly blocks: ArrayBuffer
  submit(): void
  /** Returns a descriptor or -errno, as `open` does. */
  listen(host: string, port: number, backlog: number): number
  open(host: string, port: number, slot: number): number
  /** Opens a UDP socket that is bound (1) or connected (0) to the address. */
  datagrams(host: string, port: number, listens: number): number
  /** Sets the TCP keepalive options; an idle time of 0 turns it off. */
  keepalive(descriptor: number, idleSeconds: number, intervalSeconds: number, count: number): number
  reset(descriptor: number): number
  shutdown(descriptor: number): number
  close(descriptor: number): number
  /**
   * Writes directly, bypassing the ring.
   * @returns bytes of `[start, end)` that the kernel has taken at once, or -errno
   */
  write(descriptor: number, data: Buffer, start: number, end: number): number
  /** Reads directly. @returns the number of bytes, 0 if the peer has ended, or -errno */
  read(descriptor: number, into: Buffer, start: number, end: number): number
  /** Encrypts and sends without the ring. @returns 0, or -errno. After -EAGAIN, the next send completes the bytes. */
  writeSecure(slot: number, data: Buffer, start: number, end: number): number
  /** Total bytes that the peer has acknowledged. */
  acknowledged(descriptor: number): number
  /** An endpoint as `address port`; empty if the connection is gone. */
  end(descriptor: number, local: number): string
  /** A datagram's sender in the same form. Its address begins at `start` in `receive`. */
  sender(start: number): string
  keep(on: number): void
  /** Begins a handshake; returns 0 on failure. The early bytes are those already received from the peer. */
  secure(
    slot: number,
    descriptor: number,
    flags: number,
    context: SecureContext,
    alpn: Buffer | undefined,
    early: Buffer | undefined,
    name: string | ((serverName: string) => object | undefined) | undefined,
    more: Buffer | undefined,
  ): number
  facts(slot: number, name: string): HandshakeFacts
  session(slot: number): Buffer | undefined
  /** Bytes of `receive` that belong to a handshake. */
  feed(slot: number, start: number, length: number): void
}

/** The result of `facts`. */
export interface HandshakeFacts {
  readonly serverName: string
  readonly alpn: string
  readonly version: string
  readonly cipher: string
  readonly resumed: boolean
  /** Why it failed; empty: it did not. */
  readonly fault: string
  /** What is wrong with the peer's certificate; empty: nothing, or there is none. */
  readonly verdict: string
  /** The peer's certificate (DER), if `secure` asked for it. */
  readonly certificate?: Buffer
  /** The CAs between that certificate and its root. A resumed session has no count. */
  readonly intermediates?: number
}
/** Flags for `secure`. */
export const TlsFlag = { asksCertificate: 1, needsCertificate: 2, isClient: 4 } as const

/** The owner of a slot, which receives the completions of its commands. */
export interface RingUser {
  /** @param flags of the completion, see `hasMore`. @param start where in `Ring.received` its bytes begin */
  completed(op: number, result: number, flags: number, start: number): void
}

/** The same operation will complete again (IORING_CQE_F_MORE). */
export const hasMore = (flags: number): boolean => (flags & 2) !== 0

export class Ring {
  /** The receive buffers. Each returns to the kernel at the end of the turn. */
  readonly received: Buffer
  /** Per slot: the number of blocks in the current send; 0: there is none. */
  readonly sending: Int32Array
  readonly #begun: Int32Array
  /** Per slot: the bytes of its first block that were already sent. */
  readonly skipped: Int32Array
  readonly #descriptors: Int32Array
  readonly #relays: Int32Array
  readonly #relayed: Float64Array
  /** Per block: its length, and the next block (-1: none). */
  readonly filled: Int32Array
  readonly next: Int32Array
  readonly native: Native
  readonly #commands: Int32Array
  readonly #events: Int32Array
  readonly #blocks: Buffer
  readonly #users: (RingUser | undefined)[] = []
  readonly #freeSlots: number[] = []
  #used = 0
  /** Free blocks, the last one used first: it is still in the processor's cache. */
  readonly #small = new Int32Array(smallBlocks)
  #smallCount = 0
  readonly #large = new Int32Array(largeBlocks)
  #largeCount = 0

  constructor(addon: Pick<Addon, 'ring'>) {
    const native = addon.ring((count) => this.#completed(count))
    if (typeof native === 'number')
      throw Object.assign(new MessageError(refusalReason(getSystemErrorName(-native))), {
        code: getSystemErrorName(-native),
      })
    this.native = native
    this.#commands = new Int32Array(native.commands)
    this.#events = new Int32Array(native.events)
    this.sending = new Int32Array(native.sending)
    this.#begun = new Int32Array(native.begun)
    this.skipped = new Int32Array(native.skipped)
    this.#descriptors = new Int32Array(native.descriptors)
    this.#relays = new Int32Array(native.relays)
    this.#relayed = new Float64Array(native.relayed)
    this.filled = new Int32Array(native.filled)
    this.next = new Int32Array(native.next)
    this.received = withWords(Buffer.from(native.receive))
    this.#blocks = Buffer.from(native.blocks)
    for (let id = smallBlocks - 1; id >= 0; id--) this.#small[this.#smallCount++] = id
    for (let id = smallBlocks + largeBlocks - 1; id >= smallBlocks; id--) this.#large[this.#largeCount++] = id
  }

  /** See `Transport.isCrowded`. */
  get isCrowded(): boolean {
    return this.#used > maxCrowd
  }
  /** A slot for a user; -1: all are taken. */
  take(user: RingUser): number {
    const slot = this.#freeSlots.pop() ?? (this.#users.length < maxSlots ? this.#users.length : -1)
    if (slot < 0) return -1
    this.#users[slot] = user
    if (this.#used++ === 0) this.native.keep(1)
    return slot
  }
  /** Assigns a descriptor to the slot, so that it is closed when the thread ends. -1 removes it. */
  own(slot: number, descriptor: number): void {
    this.#descriptors[slot] = descriptor + 1
  }
  /** The ring forwards input of `from` to `to` (-1: stop), and reports only what the kernel does not take at once. */
  relay(from: number, to: number): void {
    this.#relays[from] = to + 1
  }
  /** Bytes that the ring has relayed from the slot's connection. */
  relayed(slot: number): number {
    return this.#relayed[slot]!
  }
  /** Frees a slot that has no operations in progress. */
  release(slot: number): void {
    if (this.#users[slot] === undefined) throw new Error(`ring slot ${slot} is released twice`)
    if (this.#descriptors[slot] !== 0) throw new Error(`ring slot ${slot} is released with an open descriptor`)
    this.#relays[slot] = 0
    this.#relayed[slot] = 0
    this.#users[slot] = undefined
    this.#freeSlots.push(slot)
    if (--this.#used === 0) this.native.keep(0)
  }

  command(op: number, slot: number, descriptor: number, argument = 0): void {
    const commands = this.#commands
    if (commands[0]! >= maxCommands) {
      this.native.submit()
      // The kernel has lacked memory for so long that the command table is full. Throw, so that the worker is replaced.
      if (commands[0]! >= maxCommands) throw new Error('the kernel no longer accepts io_uring operations')
    }
    const at = 4 + commands[0]! * commandWords
    commands[at] = op
    commands[at + 1] = slot
    commands[at + 2] = descriptor
    commands[at + 3] = argument
    commands[0]! += 1
  }

  #completed(count: number): void {
    const events = this.#events
    const commands = this.#commands
    for (let told = commands[2]!; told < count;) {
      const at = told * eventWords
      // Count before telling the owner: if that ends the thread, unreported accepted connections are closed with it.
      commands[2] = ++told
      this.#users[events[at + 1]!]?.completed(events[at]!, events[at + 2]!, events[at + 3]!, events[at + 4]!)
    }
  }

  /**
   * Whether the kernel could not finish this slot's send at once. A finished send is reported in the next turn, and
   * looks like a pending one until then.
   */
  isStuck(slot: number): boolean {
    return this.sending[slot]! > 0 && ((this.#commands[1]! - this.#begun[slot]!) | 0) >= 2
  }

  /**
   * An empty block, large enough for `bytes` if there is one; -1: none. @param isOnly the slot has no other block. It
   * then always gets one, perhaps small, so that peers that do not read cannot block others' responses
   */
  takeBlock(bytes: number, isOnly = false): number {
    let id: number
    if (bytes <= smallBytes && this.#smallCount > (isOnly ? 0 : maxSlots)) id = this.#small[--this.#smallCount]!
    else if (this.#largeCount > (isOnly ? 0 : scarceFrom)) id = this.#large[--this.#largeCount]!
    else if (isOnly) id = this.#small[--this.#smallCount]!
    else return -1
    this.filled[id] = 0
    this.next[id] = -1
    return id
  }
  freeBlock(id: number): void {
    if (this.filled[id] === freed) throw new Error(`ring block ${id} is freed twice`)
    this.filled[id] = freed
    if (id < smallBlocks) this.#small[this.#smallCount++] = id
    else this.#large[this.#largeCount++] = id
  }
  /** Returns the pages of the free blocks to the system, with one call for each run of them. */
  releaseMemory(): void {
    const { filled } = this
    for (let first = filled.indexOf(freed); first >= 0;) {
      let end = first + 1
      while (filled[end] === freed) end++
      discardPages(this.#blocks.subarray(startOf(first), startOf(end)))
      first = filled.indexOf(freed, end)
    }
  }
  /** Appends as much data as fits to the block. @returns the number of bytes copied */
  fill(id: number, data: Buffer, from: number, to: number): number {
    const filled = this.filled[id]!
    if (filled === freed) throw new Error(`ring block ${id} is written after it was freed`)
    const room = (id < smallBlocks ? smallBytes : largeBytes) - filled
    const length = Math.min(room, to - from)
    if (length <= 0) return 0
    const start = startOf(id) + filled
    data.copy(this.#blocks, start, from, from + length)
    this.filled[id] = filled + length
    return length
  }
}

interface Addon {
  /** A digest of the addon's sources. */
  readonly sources: string
  ring(events: (count: number) => void): Native | number
}

/** The digest that the addon must have; undefined in a packaged product, which has no sources. */
function wantedSources(): string | undefined {
  const build = new URL('build.cjs', import.meta.url)
  return existsSync(build)
    ? (createRequire(import.meta.url)(fileURLToPath(build)) as { digest(): string }).digest()
    : undefined
}

let found: Ring | undefined

/** The ring of this thread, made when it is first asked for. @throws Error that says why there is none */
export function threadRing(): Ring {
  if (found !== undefined) return found
  let addon: Addon
  try {
    addon = createRequire(import.meta.url)('./ring.node') as Addon
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    throw new MessageError(
      code === 'MODULE_NOT_FOUND' ? proxyMessages.addonMissing() : proxyMessages.addonUnloadable({ cause: message }),
      { cause: error },
    )
  }
  const wanted = wantedSources()
  // The addon shares memory with this file, so one with another layout would corrupt memory.
  if (wanted !== undefined && addon.sources !== wanted) throw new MessageError(proxyMessages.addonOutdated())
  return (found = new Ring(addon))
}
