/**
 * gRPC calls by status, per listener and pool, in shared memory with one writer per row. The rows are separate from
 * those of `traffic.ts`, so that routes, members and traffic without gRPC use no memory for them.
 */
import { grpcStatusNames } from '../../config/values/grpc.ts'

/** Calls by the name of their status, such as `unavailable`. It has only the statuses that occurred. */
export type GrpcResponses = Readonly<Record<string, number>>

type Kind = 'listeners' | 'pools'
type Sizes = Readonly<Record<Kind, number>>

const stride = grpcStatusNames.length
const unknown = grpcStatusNames.indexOf('unknown')

/** The number of 8-byte cells that one worker needs. */
export function grpcCells({ listeners, pools }: Sizes): number {
  return (listeners + pools) * stride
}

export class GrpcCounters {
  readonly #cells: Float64Array
  readonly #listeners: number
  readonly #perWorker: number
  readonly #own: number
  /** Main thread: each reused row's totals under its previous name, which are subtracted. */
  readonly #base = new Map<number, readonly number[]>()

  /** @param cells `grpcCells` for each worker. @param worker whose rows `add` writes */
  constructor(cells: Float64Array, sizes: Sizes, worker: number) {
    this.#cells = cells
    this.#listeners = sizes.listeners
    this.#perWorker = grpcCells(sizes)
    this.#own = worker * this.#perWorker
  }

  /** Counts one call. A status that gRPC does not define counts as `unknown`. */
  add(kind: Kind, slot: number, status: number): void {
    this.#cells[this.#own + this.#row(kind, slot) + (status < stride ? status : unknown)]! += 1
  }

  /** The sums of all workers; undefined when there was no call. */
  read(kind: Kind, slot: number): GrpcResponses | undefined {
    const row = this.#row(kind, slot)
    const base = this.#base.get(row)
    let counts: Record<string, number> | undefined
    for (let status = 0; status < stride; status++) {
      const count = this.#sum(row + status) - (base?.[status] ?? 0)
      if (count > 0) (counts ??= {})[grpcStatusNames[status]!] = count
    }
    return counts
  }

  /** The totals of this slot begin at zero again, because it has another name now. */
  renew(kind: Kind, slot: number): void {
    const row = this.#row(kind, slot)
    const sums = grpcStatusNames.map((_, status) => this.#sum(row + status))
    if (sums.some((sum) => sum > 0)) this.#base.set(row, sums)
  }

  #row(kind: Kind, slot: number): number {
    return (kind === 'pools' ? this.#listeners + slot : slot) * stride
  }

  #sum(cell: number): number {
    let sum = 0
    for (let at = cell; at < this.#cells.length; at += this.#perWorker) sum += this.#cells[at]!
    return sum
  }
}
