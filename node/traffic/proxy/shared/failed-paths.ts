/**
 * Whether a member's consecutive failures all concern one path, and whether another member serves that path. A URL that
 * fails everywhere looks like a broken member if only that member's visitors poll it.
 */

/** A request, whose target is decoded only when it is needed. */
export interface RequestSource {
  requestLine(): { readonly target: string }
}

/** Stands for several paths, and for a failure or a protocol without one. */
const noPath = 0

export const allocateFailedPaths = (members: number, pools: number): SharedArrayBuffer =>
  new SharedArrayBuffer(4 * (members + 2 * pools))

/** FNV-1a of the path without the query, which pollers vary to avoid caches. */
function keyOf(request: RequestSource | undefined): number {
  if (request === undefined) return noPath
  const { target } = request.requestLine()
  let hash = 0x811c9dc5
  for (let at = 0; at < target.length && target[at] !== '?'; at++)
    hash = Math.imul(hash ^ target.charCodeAt(at), 0x01000193)
  return hash | 1
}

export class FailedPaths {
  /** By member. */
  readonly #failed: Int32Array
  /** By pool: the path that the workers watch for, and the last watched path that a member has served. */
  readonly #watched: Int32Array
  readonly #served: Int32Array

  constructor(buffer: SharedArrayBuffer, pools: number) {
    this.#watched = new Int32Array(buffer, 0, pools)
    this.#served = new Int32Array(buffer, 4 * pools, pools)
    this.#failed = new Int32Array(buffer, 8 * pools)
  }

  /** @param isFirst whether this failure begins a new series */
  noteFailure(slot: number, request: RequestSource | undefined, isFirst: boolean): void {
    if (isFirst) Atomics.store(this.#failed, slot, keyOf(request))
    else if (this.#failed[slot] !== noPath && this.#failed[slot] !== keyOf(request))
      Atomics.store(this.#failed, slot, noPath)
  }

  /** Costs one read while no path of the pool is watched. */
  noteSuccess(poolSlot: number, request: RequestSource | undefined): void {
    const watched = this.#watched[poolSlot]!
    if (watched !== noPath && watched !== this.#served[poolSlot] && watched === keyOf(request))
      Atomics.store(this.#served, poolSlot, watched)
  }

  /** Main thread: watches for the path of one of a pool's failing members, or for none. */
  watch(poolSlot: number, failingSlots: readonly number[]): void {
    const paths = failingSlots.map((slot) => Atomics.load(this.#failed, slot)).filter((path) => path !== noPath)
    if (paths.includes(Atomics.load(this.#watched, poolSlot))) return
    Atomics.store(this.#watched, poolSlot, paths[0] ?? noPath)
    Atomics.store(this.#served, poolSlot, noPath)
  }

  /** Whether the member has failed for one path only, which no other member has served since. */
  mayBeFaultOfPath(poolSlot: number, slot: number): boolean {
    const path = Atomics.load(this.#failed, slot)
    return path !== noPath && path !== Atomics.load(this.#served, poolSlot)
  }
}
