/**
 * Recognizes a name whose responses list a changing subset of its records, and keeps the records that a response omits.
 * Records that are really removed must go at once, so it waits for evidence. Pure.
 */
import { discoveryLimits } from '../../config/schema/dns.ts'
import { endpointId, type DiscoveryResult, type Endpoint } from '../../state/discovery.ts'
import { compareEndpoints } from './dns-lookup.ts'

interface Known {
  readonly endpoint: Endpoint
  /** How many responses in a row have omitted it. */
  readonly misses: number
}

/** Fewer changes in a row would include a rolling deployment that reuses one address. */
const minResponses = 4
/** Two sets that alternate are a rollback, or two caches of which one is behind. */
const minDifferentSets = 3
/** The most responses that are compared. */
const maxResponses = 12
/** Equal responses in a row after which a change is believed. With 3 of 4 records, chance gives 4 once in 256 times. */
const maxRepeats = 4
/** A record goes when chance would omit it for so long less often than this. */
const missProbability = 1e-6

const textOf = (endpoints: readonly Endpoint[]): string => endpoints.map(endpointId).join()

export class Rotation {
  /** The latest responses, as long as each has the size of the one before, and other records. */
  #run: readonly (readonly Endpoint[])[] = []
  /** Whether the last response was the same as the one before. */
  #hasRepeated = false
  /** Empty unless the name rotates. */
  #known: readonly Known[] = []

  /** @param stored what an earlier leader has found */
  constructor(stored: DiscoveryResult | undefined) {
    if (stored?.isRotating === true) this.#known = stored.endpoints.map((endpoint) => ({ endpoint, misses: 0 }))
    else if (stored !== undefined) this.#run = [stored.endpoints]
  }

  get isRotating(): boolean {
    return this.#known.length > 0
  }

  /**
   * Returns the endpoints to use after a response.
   * @param askAgain repeats the lookup at once, which unmasks a server that no cache hides; null: it failed
   * @param isDead an omitted endpoint that fails is not kept
   */
  async apply(
    response: readonly Endpoint[],
    askAgain: () => Promise<readonly Endpoint[] | null>,
    isDead: (endpoint: Endpoint) => boolean,
  ): Promise<readonly Endpoint[]> {
    let latest = response
    const runBefore = this.#run.length
    if (!this.isRotating) this.#record(latest)
    if (runBefore === 1 && this.#run.length === 2) {
      for (let repeats = 0, asked = 0; repeats < maxRepeats && asked < maxResponses && !this.isRotating; asked++) {
        const next = await askAgain()
        if (next === null) break
        repeats = textOf(next) === textOf(latest) ? repeats + 1 : 0
        if (repeats === 0) this.#record((latest = next))
      }
    }
    return this.isRotating ? this.#withOmitted(latest, isDead) : latest
  }

  #record(response: readonly Endpoint[]): void {
    const last = this.#run.at(-1)
    const isRepeat = last !== undefined && textOf(last) === textOf(response)
    // A lookup at the end of the TTL may still get a cache's old response.
    const isExcused = isRepeat && !this.#hasRepeated
    this.#hasRepeated = isRepeat
    if (isExcused) return
    const isSwap = last?.length === response.length && !isRepeat
    const run = (this.#run = isSwap ? [...this.#run.slice(1 - maxResponses), response] : [response])
    if (run.length < minResponses || new Set(run.map(textOf)).size < minDifferentSets) return
    const ids = run.map((one) => new Set(one.map(endpointId)))
    const hasReturned = (id: string, at: number): boolean =>
      ids[at - 1]?.has(id) === false && ids.slice(0, at).some((earlier) => earlier.has(id))
    if (!ids.some((one, at) => [...one].some((id) => hasReturned(id, at)))) return
    const all = new Map(run.flat().map((endpoint) => [endpointId(endpoint), endpoint]))
    this.#known = [...all.values()].map((endpoint) => ({ endpoint, misses: 0 }))
    this.#run = []
  }

  #withOmitted(response: readonly Endpoint[], isDead: (endpoint: Endpoint) => boolean): readonly Endpoint[] {
    const listed = new Set(response.map(endpointId))
    const omitted = this.#known.filter(({ endpoint }) => !listed.has(endpointId(endpoint)))
    const omittedShare = omitted.length / (omitted.length + response.length)
    const held = omitted
      .map(({ endpoint, misses }) => ({ endpoint, misses: misses + 1 }))
      .filter(({ endpoint, misses }) => omittedShare ** misses > missProbability && !isDead(endpoint))
      .toSorted((a, b) => a.misses - b.misses)
      .slice(0, discoveryLimits.membersPerName - response.length)
    const known = [...response.map((endpoint) => ({ endpoint, misses: 0 })), ...held]
    this.#known = held.length === 0 ? [] : known
    if (held.length === 0) this.#run = [response]
    return known.map(({ endpoint }) => endpoint).toSorted(compareEndpoints)
  }
}
