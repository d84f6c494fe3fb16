/** Follows in which address families this host has a default route, in any routing table. */
import { isNetworkLocked } from '../../libc/network-lock.ts'
import { RouteDump } from '../gateways/routes.ts'
import { SyscallError } from '../kernel/syscalls.ts'

const readEveryMs = 2000
const stepEveryMs = 10

export class DefaultRoutes {
  /** Undefined while the routes have not been read, or cannot be. */
  families: readonly (4 | 6)[] | undefined
  #dump: RouteDump | undefined
  #readMs = -Infinity

  /** Starts reading the routes if that is due. Call it once a second. */
  update(): void {
    const isDue = this.#dump === undefined && performance.now() - this.#readMs >= readEveryMs
    if (isDue && !isNetworkLocked()) this.#step()
  }

  #step(): void {
    try {
      this.#dump ??= new RouteDump()
      if (this.#dump.step() === undefined) return void setTimeout(() => this.#step(), stepEveryMs).unref()
      this.families = [...this.#dump.defaultFamilies].toSorted((a, b) => a - b)
    } catch (error) {
      if (!(error instanceof SyscallError)) throw error
      this.families = undefined
    }
    this.#dump?.close()
    this.#dump = undefined
    this.#readMs = performance.now()
  }
}
