/** Persistence for a pool whose hosts have brought their sessions from other pools, as after a split or join of sites. */
import type { Head } from '../http/message/head.ts'
import { hostNameIn } from '../route/matcher.ts'
import type { ScopePlan } from '../route/persistence-plan.ts'
import type { PoolPlan } from '../route/table.ts'
import type { PoolPersistence, Stick } from './stick.ts'

/** The pool as it is in one scope. A member without a session there has the empty name, which no client has. */
export const planInScope = (plan: PoolPlan, { name, cookieName, members, numbers }: ScopePlan): PoolPlan => ({
  ...plan,
  persistenceName: name,
  persistence: { ...plan.persistence!, cookieName, numbers, byHost: undefined },
  members: plan.members.map((member, at) => ({ ...member, persistenceName: members[at]! })),
})

/** The value for a host, or else for its most specific wildcard. */
function valueOfHost<Value>(values: ReadonlyMap<string, Value>, host: string): Value | undefined {
  let value = values.get(host)
  for (let dot = host.indexOf('.'); value === undefined && dot >= 0; dot = host.indexOf('.', dot + 1))
    value = values.get(`*${host.slice(dot)}`)
  return value
}

/** The pool in the scope that gets the new sessions of a host. */
export function planOfHost(plan: PoolPlan, host: string): PoolPlan {
  const groups = plan.persistence?.byHost
  if (groups === undefined) return plan
  const scopes = new Map(groups.flatMap((group) => group.hosts.map((name) => [name, group.scopes[0]!])))
  const scope = valueOfHost(scopes, host)
  return scope === undefined ? plan : planInScope(plan, scope)
}

export class PersistenceByHost implements PoolPersistence {
  readonly #own: PoolPersistence
  readonly #byHost: ReadonlyMap<string, PoolPersistence>
  readonly readKey?: (stick: Stick, key: Buffer) => void

  /** @param own for all other hosts */
  constructor(own: PoolPersistence, byHost: ReadonlyMap<string, PoolPersistence>) {
    this.#own = own
    this.#byHost = byHost
    if (own.readKey !== undefined) this.readKey = (stick, key) => this.#readKey(stick, key)
  }

  get seeds(): readonly number[] | undefined {
    return this.#own.seeds
  }

  get replacementSeeds(): readonly number[] | undefined {
    return this.#own.replacementSeeds
  }

  #of(host: string): PoolPersistence {
    return valueOfHost(this.#byHost, host) ?? this.#own
  }

  read(stick: Stick, head: Head, buffer: Buffer, address: Uint8Array): void {
    const host = hostNameIn(head)
    this.#of(host).read(stick, head, buffer, address)
    stick.host = host
  }

  peek(stick: Stick, head: Head, address: Uint8Array): void {
    const host = hostNameIn(head)
    this.#of(host).peek(stick, head, address)
    stick.host = host
  }

  readAddress(stick: Stick, address: Uint8Array): void {
    this.#own.readAddress(stick, address)
  }

  /** For a request, it follows `read` or `peek`. */
  #readKey(stick: Stick, key: Buffer): void {
    const { host } = stick
    this.#of(host).readKey!(stick, key)
    stick.host = host
  }

  chosen(stick: Stick, index: number): boolean {
    return this.#of(stick.host).chosen(stick, index)
  }

  onResponse(stick: Stick, index: number, head: Head, secure: boolean): void {
    this.#of(stick.host).onResponse(stick, index, head, secure)
  }

  joinSplit(others: readonly PoolPlan[]): void {
    for (const one of new Set([this.#own, ...this.#byHost.values()])) one.joinSplit?.(others)
  }

  forget(stick: Stick): void {
    this.#of(stick.host).forget?.(stick)
  }

  expire(head: Head, secure: boolean, host: string): void {
    this.#of(host).expire?.(head, secure, host)
  }
}
