/** The listeners and pools of each VIP group, and the services that they stand for. Pure. */
import { activeActiveScope } from '../../base/ipc/measurements.ts'
import { numbersOf, type ListenerServices } from '../../base/ipc/services.ts'
import { serviceKey, type ServiceKind } from '../../observe/rates/services.ts'
import { trafficKeyOf, type Services } from './services.ts'
import { baselineOf, type Baseline } from './symptoms.ts'
import type { NodeTraffic } from './traffic.ts'

/** A listener or pool whose traffic is checked after a move. */
export interface Subject {
  readonly kind: ServiceKind
  readonly name: string
  /** See `serviceKey` and `trafficKeyOf`. */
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
      const listeners = this.#listeners.get(scope) ?? []
      const byKey = Map.groupBy(numbersOf(listeners), (number) => serviceKey('pool', all[number]!.pool))
      for (const listener of listeners) byKey.set(trafficKeyOf(listener), numbersOf([listener]))
      this.#numbers.set(scope, byKey)
    }
    return this.#numbers.get(scope)!.get(key) ?? []
  }

  poolsOf(scope: string, key: string): string[] {
    return this.numbersOf(scope, key).flatMap((number) => this.services.all[number]!.pool || [])
  }

  /** The listeners that had steady traffic until a node gave up the scope, and those of their pools that had. */
  subjectsOf(scope: string, traffic: NodeTraffic, releasedEpochMs: number): Subject[] {
    const steady = (kind: ServiceKind, name: string, key: string): Subject[] => {
      const baseline = baselineOf(traffic, key, releasedEpochMs)
      return baseline === undefined ? [] : [{ kind, name, key, baseline }]
    }
    const listeners = (this.#listeners.get(scope) ?? []).flatMap((one) =>
      steady('listener', one.name, trafficKeyOf(one)),
    )
    const pools = new Set(listeners.flatMap(({ key }) => this.poolsOf(scope, key)))
    return [...listeners, ...[...pools].flatMap((name) => steady('pool', name, serviceKey('pool', name)))]
  }
}
