/** An index of routes in their order, which finds the first that covers a given host and path. Pure. */
import { routeHostsCovering } from '../values/host-patterns.ts'
import { scopeCovers, scopeOf, type PathMode, type Scope } from './overlap.ts'
import type { PathTerm } from './paths.ts'
import type { RouteConditions } from './route-conditions.ts'

/** One host and one path of a route, with its other conditions. */
export interface RoutePart extends RouteConditions {
  /** For messages: a name, a wildcard, `~REGEX`, or empty for all. */
  readonly host: string
  /** For messages: a prefix, `=EXACT`, `~REGEX`, or empty for all. */
  readonly path: string
}

/** Splits a route into parts, because different routes may take the requests for each. */
export function* partsOfRoute({ hosts = [], paths = [], match, respond }: RouteConditions): Generator<RoutePart> {
  const { hostRegex, pathRegex, pathsExact = [], ...others } = match ?? {}
  const byHost: Piece[] = hosts.map((host) => ({ label: host.toLowerCase(), list: [host] }))
  if (hostRegex !== undefined) byHost.push({ label: `~${hostRegex}`, match: { hostRegex } })
  const byPath: Piece[] = paths.map((path) => ({ label: path.replace(/\/$/, ''), list: [path] }))
  for (const path of pathsExact) byPath.push({ label: `=${path}`, match: { pathsExact: [path] } })
  if (pathRegex !== undefined) byPath.push({ label: `~${pathRegex}`, match: { pathRegex } })
  for (const host of byHost.length === 0 ? [whole] : byHost)
    for (const path of byPath.length === 0 ? [whole] : byPath) {
      const own = match && { ...others, ...host.match, ...path.match }
      yield { host: host.label, path: path.label, hosts: host.list, paths: path.list, match: own, respond }
    }
}

interface Piece {
  readonly label: string
  readonly list?: readonly string[]
  readonly match?: RouteConditions['match']
}
const whole: Piece = { label: '' }

interface Entry<Route> {
  readonly route: Route
  readonly position: number
  readonly scope: Scope
}

/** Bounds the work where thousands of routes differ only in their host patterns or other conditions. */
const maxCandidates = 50

/** The key of the routes that may match a host without listing it. */
const anyHost = ''
const byPattern = '~'

const keyOf = ({ kind, text, folded }: PathTerm): string =>
  kind === 'start' ? folded : kind === 'exact' ? `=${folded}` : `~${text}`

class Index<Route> {
  readonly #byHost = new Map<string, Set<Entry<Route>>>()
  readonly #byPath = new Map<string, Set<Entry<Route>>>()
  /** Of the terms that are starts. */
  readonly #lengths = new Set<number>()

  add(entry: Entry<Route>): void {
    const { hosts, paths } = entry.scope
    const patternKeys = hosts.pattern === undefined ? [] : [byPattern, byPattern + hosts.pattern]
    for (const key of hosts.isAll ? [anyHost] : [...hosts.names, ...patternKeys]) addTo(this.#byHost, key, entry)
    for (const term of paths) {
      addTo(this.#byPath, keyOf(term), entry)
      if (term.kind === 'start') this.#lengths.add(term.folded.length)
    }
  }

  /** The first covering route under each pair of keys. @param narrow has at most one host */
  find(narrow: Scope): Entry<Route>[] {
    if (this.#byHost.size === 0) return []
    const { names, pattern } = narrow.hosts
    const hostKeys = names.length === 0 ? [anyHost] : [anyHost, ...routeHostsCovering(names[0]!)]
    if (!narrow.hosts.isAll) hostKeys.push(byPattern + (pattern ?? ''))
    const ofHosts = hostKeys.map((key) => this.#byHost.get(key)).filter((entries) => entries !== undefined)
    if (ofHosts.length === 0) return []
    // A route that covers all terms covers the first.
    const term = narrow.paths[0]!
    const ofPaths = term.kind === 'start' ? [] : [this.#byPath.get(keyOf(term))]
    for (const length of this.#lengths)
      if (length <= term.folded.length) ofPaths.push(this.#byPath.get(term.folded.slice(0, length)))
    const found: Entry<Route>[] = []
    for (const ofHost of ofHosts)
      for (const ofPath of ofPaths) {
        const first = ofPath && firstCovering(ofHost, ofPath, narrow)
        if (first !== undefined) found.push(first)
      }
    return found
  }
}

function addTo<Item>(sets: Map<string, Set<Item>>, key: string, item: Item): void {
  sets.set(key, (sets.get(key) ?? new Set<Item>()).add(item))
}

function firstCovering<Item extends Entry<unknown>>(a: Set<Item>, b: Set<Item>, narrow: Scope): Item | undefined {
  const [few, many] = a.size < b.size ? [a, b] : [b, a]
  let tried = 0
  for (const entry of few) {
    if (!many.has(entry)) continue
    if (scopeCovers(entry.scope, narrow)) return entry
    if (++tried === maxCandidates) break
  }
  return undefined
}

export class RouteSequence<Route extends RouteConditions> {
  readonly #mode: PathMode
  /** Kept apart, so that routes with conditions do not use up `maxCandidates` before a route without any. */
  readonly #plain = new Index<Route>()
  readonly #conditional = new Index<Route>()
  #length = 0

  constructor(mode: PathMode) {
    this.#mode = mode
  }

  add(route: Route): void {
    const scope = scopeOf(route, this.#mode)
    const index = scope.others.size === 0 ? this.#plain : this.#conditional
    index.add({ route, position: this.#length++, scope })
  }

  /** The first route that certainly matches all requests of a part. */
  firstCovering(part: RoutePart): Route | undefined {
    return this.#first([part])
  }

  /** As `firstCovering`, but also finds a route that takes the part's path only in the letter case that it is written in. */
  firstCoveringAsWritten(part: RoutePart): Route | undefined {
    if (part.match?.ignoreCase !== true) return this.firstCovering(part)
    return this.#first([part, { ...part, match: { ...part.match, ignoreCase: false } }])
  }

  #first(parts: readonly RoutePart[]): Route | undefined {
    const found = parts.flatMap((part) => {
      const scope = scopeOf(part, this.#mode)
      const plain = this.#plain.find(scope)
      return scope.others.size === 0 ? plain : plain.concat(this.#conditional.find(scope))
    })
    return found.sort((a, b) => a.position - b.position)[0]?.route
  }
}
