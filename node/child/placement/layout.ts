/** The listeners and pools of each VIP group, and the services that they stand for. Pure. */
import { activeActiveScope } from '../../base/ipc/measurements.ts'
import { numbersOf, type ListenerServices } from '../../base/ipc/services.ts'
import { serviceKey, type ServiceKind } from '../../observe/rates/services.ts'
import type { Services } from './services.ts'
import { baselineOf, type Baseline } from './symptoms.ts'
import type { NodeTraffic } from './traffic.ts'

/** A listener or pool whose traffic is checked after a move. */
export interface Subject {
  readonly kind: ServiceKind
  readonly name: string
  /** See `serviceKey`. */
  readonly key: string
  readonly baseline: Baseline
}

export class Layout {
  readonly services: Services
  /** Without the active-active VIPs, which do not move. */
  readonly scopeOfVip: ReadonlyMap<string, string>
  readonly #listeners: ReadonlyMap<string, readonly ListenerServices[]>
  /** By scope, then by key. Filled on demand. */
  readonly #numbers = new Map<string, ReadonlyMap<string, readonly number[]>>()

  constructor(services: Services) {
    const moving = services.list.listeners.filter(({ scope }) => !scope.startsWith(activeActiveScope))
    this.services = services
    this.scopeOfVip = new Map(moving.map(({ vip, scope }) => [vip, scope]))
    this.#listeners = Map.groupBy(moving, ({ scope }) => scope)
  }

  /** The services of a listener or pool within a scope. */
  numbersOf(scope: string, key: string): readonly number[] {
    if (!this.#numbers.has(scope)) {
      const { all } = this.services
      const numbers = numbersOf(this.#listeners.get(scope) ?? [])
      const by = (kind: ServiceKind): Map<string, number[]> =>
        Map.groupBy(numbers, (number) => serviceKey(kind, all[number]![kind]))
      this.#numbers.set(scope, new Map([...by('listener'), ...by('pool')]))
    }
    return this.#numbers.get(scope)!.get(key) ?? []
  }

  poolsOf(scope: string, key: string): string[] {
    return this.numbersOf(scope, key).flatMap((number) => this.services.all[number]!.pool || [])
  }

  /** The listeners that had steady traffic until a node gave up the scope, and those of their pools that had. */
  subjectsOf(scope: string, traffic: NodeTraffic, releasedEpochMs: number): Subject[] {
    const steady = (kind: ServiceKind, names: Iterable<string>): Subject[] =>
      [...names].flatMap((name) => {
        const key = serviceKey(kind, name)
        const baseline = baselineOf(traffic, key, releasedEpochMs)
        return baseline === undefined ? [] : [{ kind, name, key, baseline }]
      })
    const names = (this.#listeners.get(scope) ?? []).map(({ name }) => name)
    const listeners = steady('listener', names)
    return [...listeners, ...steady('pool', new Set(listeners.flatMap(({ key }) => this.poolsOf(scope, key))))]
  }
}
