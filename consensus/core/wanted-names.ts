/**
 * The resources that a node requests leases on. Resources with the same history share one record, a cohort, so that a
 * renewal costs the same for thousands as for one. Pure.
 */
import type { NodeId } from './types.ts'

export interface Cohort {
  readonly names: Set<string>
  /** Sequence number of the first lease request that listed all of these resources. */
  since: number
  readonly wantedMs: number
  /** Per voter: when its grant expires, and the dynamic quorum anchor (if any) that must also grant the lease. */
  readonly support: Map<NodeId, { readonly untilMs: number; readonly anchor: NodeId | undefined }>
  /** When the majority's grants expire. The lease ends at `untilMs`, which dynamic quorum can extend beyond this. */
  majorityMs: number
  untilMs: number
}

export function sameItems<Item>(a: readonly Item[], b: readonly Item[]): boolean {
  return a === b || (a.length === b.length && a.every((item, index) => item === b[index]))
}

export class WantedNames {
  readonly #byName = new Map<string, Cohort>()
  readonly #cohorts = new Set<Cohort>()
  /** The last results of `list` and `setOf`. */
  #list: { readonly of: readonly Cohort[]; readonly names: readonly string[] } | undefined
  #set: { readonly of: readonly Cohort[]; readonly names: ReadonlySet<string> } | undefined

  get size(): number {
    return this.#byName.size
  }

  names(): Iterable<string> {
    return this.#byName.keys()
  }

  cohorts(): Cohort[] {
    return [...this.#cohorts]
  }

  /** Adds the names that are new, and returns whether there were any. */
  add(names: readonly string[], since: number, now: number): boolean {
    const fresh = names.filter((name) => !this.#byName.has(name))
    this.#move(fresh, {
      names: new Set(),
      since,
      wantedMs: now,
      support: new Map(),
      majorityMs: -Infinity,
      untilMs: -Infinity,
    })
    return fresh.length > 0
  }

  delete(name: string): void {
    this.#leaveCohort(name)
    this.#byName.delete(name)
  }

  /** Returns the cohorts of all other names. A cohort that has only some of these names is split first. */
  except(names: Iterable<string>): Cohort[] {
    const excluded = new Set<Cohort>()
    for (const [cohort, own] of Map.groupBy(new Set(names), (name) => this.#byName.get(name))) {
      if (cohort === undefined) continue
      const part =
        own.length === cohort.names.size
          ? cohort
          : { ...cohort, names: new Set<string>(), support: new Map(cohort.support) }
      if (part !== cohort) this.#move(own, part)
      excluded.add(part)
    }
    return this.cohorts().filter((cohort) => !excluded.has(cohort))
  }

  /** Joins leased cohorts whose unexpired grants have become the same. */
  merge(now: number): void {
    const [first, ...others] = this.cohorts().filter(({ majorityMs }) => majorityMs > now)
    if (first === undefined) return
    for (const other of others) {
      if (first.untilMs !== other.untilMs || first.majorityMs !== other.majorityMs) continue
      if (!hasGrantsOf(first, other, now) || !hasGrantsOf(other, first, now)) continue
      first.since = Math.max(first.since, other.since)
      this.#move([...other.names], first)
    }
  }

  /** The names of these cohorts, in order. Returns the same array while nothing changes. */
  list(of: readonly Cohort[]): readonly string[] {
    if (this.#list === undefined || !sameItems(this.#list.of, of)) this.#list = { of, names: namesOf(of) }
    return this.#list.names
  }

  /** Like `list`, as a set. */
  setOf(of: readonly Cohort[]): ReadonlySet<string> {
    if (this.#set === undefined || !sameItems(this.#set.of, of)) this.#set = { of, names: new Set(namesOf(of)) }
    return this.#set.names
  }

  #move(names: readonly string[], to: Cohort): void {
    for (const name of names) {
      this.#leaveCohort(name)
      this.#byName.set(name, to)
      this.#cohorts.add(to)
      to.names.add(name)
    }
  }

  #leaveCohort(name: string): void {
    const cohort = this.#byName.get(name)
    cohort?.names.delete(name)
    if (cohort?.names.size === 0) this.#cohorts.delete(cohort)
    this.#list = this.#set = undefined
  }
}

const namesOf = (cohorts: readonly Cohort[]): string[] => cohorts.flatMap(({ names }) => [...names])

function hasGrantsOf({ support }: Cohort, other: Cohort, now: number): boolean {
  return [...other.support].every(
    ([id, { untilMs, anchor }]) =>
      untilMs <= now || (support.get(id)?.untilMs === untilMs && support.get(id)?.anchor === anchor),
  )
}
