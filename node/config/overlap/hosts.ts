/** Compares the hosts of routes. Pure. */
import { routeHostCovers } from '../values/host-patterns.ts'
import { regexOf, type Regex } from '../values/regex.ts'
import type { RouteConditions } from './route-conditions.ts'

/** A request matches by a name or by the pattern. With neither, every host matches. */
export class HostSet {
  /** Names and wildcards in lower case, without a final dot. */
  readonly names: readonly string[]
  readonly pattern: string | undefined
  #regex: Regex | undefined

  constructor({ hosts = [], match }: RouteConditions) {
    this.names = hosts.map((host) => (host.endsWith('.') ? host.slice(0, -1) : host).toLowerCase())
    this.pattern = match?.hostRegex
  }

  get isAll(): boolean {
    return this.names.length === 0 && this.pattern === undefined
  }

  /** @param name in lower case; the `*` of a wildcard is taken as one label */
  has(name: string): boolean {
    return this.isAll || this.#lists(name) || this.#patternMatches(name)
  }

  mayOverlap(other: HostSet): boolean {
    if (this.isAll || other.isAll || (this.pattern !== undefined && other.pattern !== undefined)) return true
    return this.names.some((name) => other.#mayHave(name)) || other.names.some((name) => this.#mayHave(name))
  }

  covers(narrow: HostSet): boolean {
    if (this.isAll || narrow.isAll) return this.isAll
    if (narrow.pattern !== undefined && narrow.pattern !== this.pattern) return false
    return narrow.names.every((name) => (isWildcard(name) ? this.#lists(name) : this.has(name)))
  }

  #mayHave(name: string): boolean {
    return (isWildcard(name) && this.pattern !== undefined) || this.has(name)
  }

  #lists(name: string): boolean {
    return this.names.some((own) => routeHostCovers(own, name))
  }

  #patternMatches(name: string): boolean {
    if (this.pattern === undefined) return false
    const bytes = new TextEncoder().encode(name)
    return (this.#regex ??= regexOf(this.pattern, true)).test(bytes, 0, bytes.length)
  }
}

const isWildcard = (name: string): boolean => name.startsWith('*.')
