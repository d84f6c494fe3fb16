/** This node's gates: opens and closes them as the selections and the lease say, and knows which are idle. */
import { randomInt } from 'node:crypto'
import { GateCell } from '../../../traffic/proxy/shared/gate.ts'
import type { PoolPlan, RouteTable } from '../../../traffic/proxy/route/table.ts'
import { sharedClockMs } from '../../../traffic/proxy/shared/clock.ts'
import type { MemberFence } from './fence.ts'
import { serverOf, type Selections } from '../../../state/active-members.ts'

/** Grants are socket marks. The range leaves out the bits 0x4000 and 0x8000, on which kube-proxy acts. */
const firstGrant = 0x6801_0000
const grantCount = 0x4000

interface Gate {
  readonly cells: Int32Array
  /** The numbers by which workers know the servers. */
  servers: ReadonlyMap<string, number>
  /** The version of the selection for which it was opened. */
  version: number
  /** An unchanged pool keeps its plan, so that it is not sent to the workers again. */
  plans?: readonly [compiled: PoolPlan, extended: PoolPlan]
}

const grantOf = ({ cells }: Gate): number => Atomics.load(cells, GateCell.grant)
const close = ({ cells }: Gate): void => void Atomics.store(cells, GateCell.grant, 0)

/** Closed, and without connections. */
function isIdle(gate: Gate): boolean {
  const { cells } = gate
  if (grantOf(gate) !== 0 || Atomics.load(cells, GateCell.isConverting) !== 0) return false
  return cells.every((_, at) => at < GateCell.connections || Atomics.load(cells, at) === 0)
}

export class Gates {
  readonly #workers: number
  readonly #fence: MemberFence | undefined
  readonly #untilMs = new Float64Array(new SharedArrayBuffer(16))
  #gates = new Map<string, Gate>()
  /** Gates of removed pools. A renamed pool waits for their connections. */
  #retired: Gate[] = []
  #lastServer = 0
  #lastGrant = randomInt(grantCount)
  /** What the fence was told last. */
  #permitted = ''

  constructor(workers: number, fence: MemberFence | undefined) {
    this.#workers = workers
    this.#fence = fence
  }

  extendTable(table: RouteTable): RouteTable {
    const before = this.#gates
    if (before.size === 0 && !table.pools.some(({ balance }) => balance === 'single-active')) return table
    this.#gates = new Map()
    const pools = table.pools.map((plan) =>
      plan.balance === 'single-active' ? this.#extendPool(plan, before.get(plan.name)) : plan,
    )
    for (const [name, gate] of before) {
      if (this.#gates.has(name)) continue
      close(gate)
      Atomics.store(gate.cells, GateCell.isConverting, 0)
      this.#retired.push(gate)
    }
    return { ...table, pools }
  }

  #extendPool(plan: PoolPlan, known: Gate | undefined): PoolPlan {
    const gate: Gate = known ?? {
      cells: new Int32Array(new SharedArrayBuffer(4 * (GateCell.connections + this.#workers))),
      servers: new Map(),
      version: 0,
    }
    this.#gates.set(plan.name, gate)
    if (gate.plans?.[0] === plan) return gate.plans[1]
    const keys = plan.members.map(serverOf)
    gate.servers = new Map(keys.map((key) => [key, gate.servers.get(key) ?? ++this.#lastServer]))
    const servers = keys.map((key) => gate.servers.get(key)!)
    gate.plans = [plan, { ...plan, gate: { cells: gate.cells, untilMs: this.#untilMs, servers } }]
    return gate.plans[1]
  }

  /**
   * Closes outdated gates before it extends the lease, and opens a gate only after the kernel permits its grant.
   * @param untilMs the end of the lease, on the clock of `performance.now()`
   * @returns the pools whose gates it has opened
   */
  update(selections: Selections, untilMs: number, untilEpochMs: number): string[] {
    const hasLease = performance.now() < untilMs
    const opening = new Map<string, number>()
    for (const [name, gate] of this.#gates) {
      const { active = '', version = 0 } = selections.get(name) ?? {}
      const server = hasLease ? gate.servers.get(active) : undefined
      if (server !== gate.cells[GateCell.server] || version !== gate.version) close(gate)
      if (server === undefined || !this.isIdle(name)) continue
      gate.version = version
      Atomics.store(gate.cells, GateCell.server, server)
      opening.set(name, this.#nextGrant())
    }
    const grants = [...this.#grants(), ...opening.values()]
    const permitted = `${untilMs} ${grants.join()}`
    if (permitted !== this.#permitted) this.#fence?.permit(grants, untilMs)
    this.#permitted = permitted
    this.#untilMs[0] = sharedClockMs(untilMs)
    this.#untilMs[1] = untilEpochMs
    for (const [name, grant] of opening) {
      const { cells } = this.#gates.get(name)!
      Atomics.store(cells, GateCell.isFenced, Number(this.#fence?.isInPlace === true))
      Atomics.store(cells, GateCell.grant, grant)
    }
    return [...opening.keys()]
  }

  #grants(): number[] {
    return [...this.#gates.values()].map(grantOf).filter((grant) => grant !== 0)
  }

  #nextGrant(): number {
    const used = this.#grants()
    do this.#lastGrant = (this.#lastGrant + 1) % grantCount
    while (used.includes(firstGrant + this.#lastGrant))
    return firstGrant + this.#lastGrant
  }

  isOpen(pool: string): boolean {
    return this.#gates.has(pool) && grantOf(this.#gates.get(pool)!) !== 0
  }

  /** Whether no worker has a connection of this pool, or can make one. */
  isIdle(pool: string): boolean {
    this.#retired = this.#retired.filter((gate) => !isIdle(gate))
    return this.#gates.has(pool) && isIdle(this.#gates.get(pool)!) && this.#retired.length === 0
  }

  /** The sockets of a worker are closed with it. */
  workerEnded(worker: number): void {
    for (const { cells } of [...this.#gates.values(), ...this.#retired])
      Atomics.store(cells, GateCell.connections + worker, 0)
  }
}
