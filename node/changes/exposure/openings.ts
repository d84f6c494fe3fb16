/** Groups the requests that avoid a guard, so that one cause is reported once. Pure. */
import { isBelow, prefixOf } from '../../config/sites/route-paths.ts'
import type { GuardLoss } from './losses.ts'
import { conditionsOf, exampleOf, placeOf, shortList } from './texts.ts'
import type { Trace } from './view.ts'

export const guardKeyOf = ({ guard: { setting, kind, key } }: GuardLoss): string => `${setting} ${kind} ${key ?? ''}`

export class Opening {
  readonly first: GuardLoss
  readonly guardedHosts = new Set<string>()
  readonly #examples = new Set<string>()
  readonly #listeners = new Set<string>()
  /** Those of the latest view. */
  #traces: Trace[] = []

  constructor(first: GuardLoss) {
    this.first = first
  }

  /** Leaves out a request that an earlier example implies. */
  add({ guarded, open }: GuardLoss): void {
    this.guardedHosts.add(placeOf(guarded.view).host)
    if (this.#traces[0]?.view !== open.view) this.#traces = []
    const implies = (known: Trace): boolean =>
      isBelow(open.probe.path.toLowerCase(), prefixOf(known.probe.path.toLowerCase())) &&
      (known.client.isPublic || known.client.address === open.client.address) &&
      (known.probe.match === undefined || conditionsOf(known) === conditionsOf(open))
    if (this.#traces.some(implies)) return
    this.#traces.push(open)
    this.#examples.add(exampleOf(open))
    this.#listeners.add(open.view.listener.name)
  }

  get params(): { listener: string; urls: string } {
    return { listener: shortList([...this.#listeners]), urls: shortList([...this.#examples]) }
  }

  /** All examples. They are part of an id, so that accepting one opening does not accept a larger one. */
  get requests(): string {
    return [...this.#listeners, ...this.#examples].sort().join()
  }
}

export function addLoss(openings: Map<string, Opening>, key: string, loss: GuardLoss): void {
  openings.getOrInsertComputed(key, () => new Opening(loss)).add(loss)
}
