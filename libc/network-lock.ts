/**
 * Tells whether the kernel's lock on the network configuration (RTNL) is held for long, as during the reset of a card or
 * the removal of a container. Queries of interfaces and changes of addresses wait for that lock and cannot be
 * interrupted, so periodic work asks here first. Otherwise it would stop the heartbeats, and the lease would expire.
 *
 * The test is a request that needs the lock. The C library sends it from a thread of its own (aio(7)), because a
 * stalled disk can occupy the thread pool of Node.js.
 */
import { constants } from 'node:os'
import { isMainThread } from 'node:worker_threads'
import { addressOf, libc } from './libc.ts'
import { RTM } from './rtnetlink.ts'
import { AF, SOCK } from './sockets.ts'

/** The longest wait for the lock. It is well below the shortest lease. */
const waitMs = 10
/** A free lock is not tested again for this long, so that a series of requests shares one test. */
const reuseMs = 4
/** After so many late requests in a row, the work runs anyway: the thread may only lack a CPU. */
const maxLate = 4
const SIGEV_NONE = 1

export interface LockRequest {
  /** Sends the request, and waits up to `waitMs` for its end. */
  send(): void
  isPending(): boolean
}

export class LockWatch {
  readonly #request: LockRequest
  readonly #now: () => number
  #lateCount = 0
  #freeUntilMs = -Infinity

  constructor(request: LockRequest, now: () => number = () => performance.now()) {
    this.#request = request
    this.#now = now
  }

  isLocked(): boolean {
    if (this.#now() < this.#freeUntilMs) return false
    if (this.#request.isPending()) return true
    // A lock that has just been released is often taken again at once, so it is tested again.
    if (this.#lateCount++ < maxLate) this.#request.send()
    if (this.#request.isPending()) return true
    this.#lateCount = 0
    this.#freeUntilMs = this.#now() + reuseMs
    return false
  }
}

/** The other thread uses the buffers, so an instance must never be released. */
class LinkRequest implements LockRequest {
  /** RTM_GETLINK for the loopback interface. Linux 7.3 refuses an unknown index without taking the lock. */
  readonly #message = Buffer.from(Int32Array.of(32, RTM.GETLINK | (1 << 16), 0, 0, 0, 1, 0, 0).buffer)
  /** struct aiocb, as glibc defines it on 64-bit machines. */
  readonly #control = Buffer.alloc(168)
  readonly #controls = Buffer.from(BigUint64Array.of(addressOf(this.#control)).buffer)
  readonly #timeout = Buffer.from(BigInt64Array.of(0n, BigInt(waitMs * 1e6)).buffer)
  /** A response is discarded, and the kernel drops the part that does not fit. */
  readonly #response = Buffer.alloc(64)
  #fd = -1

  /** @throws Error without glibc */
  constructor() {
    // struct aioinit: one thread, which does not end when it is idle.
    libc.aioInit(Int32Array.of(1, 1, 0, 0, 0, 0, 0x7fff_ffff, 0))
  }

  /** Sends nothing if no descriptor or thread is left. */
  send(): void {
    if (this.#fd < 0) this.#fd = libc.socket(AF.NETLINK, SOCK.RAW | SOCK.NONBLOCK | SOCK.CLOEXEC, 0)
    if (this.#fd < 0) return
    libc.recv(this.#fd, this.#response, this.#response.length, 0)
    const control = this.#control.fill(0)
    control.writeInt32LE(this.#fd, 0)
    control.writeBigUInt64LE(addressOf(this.#message), 16)
    control.writeBigUInt64LE(BigInt(this.#message.length), 24)
    control.writeInt32LE(SIGEV_NONE, 44)
    if (libc.aioWrite(control) === 0) libc.aioSuspend(this.#controls, 1, this.#timeout)
    else control.fill(0)
  }

  isPending(): boolean {
    return libc.aioError(this.#control) === constants.errno.EINPROGRESS
  }
}

/** Null where it is not available. A worker thread has none, because its memory is released when it ends. */
let watch: LockWatch | null | undefined = isMainThread ? undefined : null

/** Whether a query of the interfaces would block now. Takes at most `waitMs`. False if that cannot be found out. */
export function isNetworkLocked(): boolean {
  try {
    if (watch === undefined) watch = new LockWatch(new LinkRequest())
  } catch {
    watch = null
  }
  return watch?.isLocked() ?? false
}
