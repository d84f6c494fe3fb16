/**
 * What one node has seen in one mode, counted by route, client and shape. Clients that look like users have a
 * space of their own, so a flood displaces only other suspects.
 */
import type { ClientReport, Observation } from '../filter/protocol.ts'
import { attackedFields, isAmbient, needsBodyExclusion, withoutFileMatches } from './matches.ts'
import { RecentRate } from './recent-rate.ts'
import { distrustOf, doubtOf } from './trust.ts'
import type { Evidence, Group, NodeEvidence, Source } from './views.ts'

const maxAgeMs = 7 * 24 * 3600_000
/** Sizes are characters of JSON. A response to another node must fit into one gossip message. */
const limits = { users: 4 * 2 ** 20, suspects: 2 ** 20, source: 48_000, response: 200_000, visitors: 10_000 }
const overhead = 100

interface Entry {
  readonly route: string
  readonly client: string
  readonly hasCredentials: boolean
  readonly groups: Map<string, Group>
  readonly rate: RecentRate
  passed: number
  hasOverflowed: boolean
  size: number
  seenMs: number
}

/** The least recently active entry comes first. */
interface Space {
  readonly entries: Map<string, Entry>
  size: number
}

export const routeKey = (listener: string, route: string): string => `${listener}/${route}`

export class EvidenceStore {
  readonly #users: Space = { entries: new Map(), size: 0 }
  readonly #suspects: Space = { entries: new Map(), size: 0 }
  /** Clean requests by client and route. */
  readonly #visitors = new Map<string, number>()
  readonly #totals = new Map<string, { passed: number; unrecorded: number; firstMs: number; seenMs: number }>()
  #hosts: ReadonlyMap<string, readonly string[]> = new Map()

  /** Forgets the routes that are gone or serve another site now. @param hosts the hosts by `routeKey` */
  useRoutes(hosts: ReadonlyMap<string, readonly string[]>): void {
    const gone = new Set([...this.#totals.keys()].filter((key) => !isSameSite(this.#hosts.get(key), hosts.get(key))))
    this.#hosts = hosts
    if (gone.size === 0) return
    for (const route of gone) this.#totals.delete(route)
    for (const key of this.#visitors.keys()) if (gone.has(key.slice(key.indexOf(' ') + 1))) this.#visitors.delete(key)
    for (const space of [this.#users, this.#suspects])
      for (const [key, { route }] of space.entries) if (gone.has(route)) remove(space, key)
  }

  add({ listener, route: name, client, passed, unrecorded, observations }: ClientReport, nowMs: number): void {
    const route = routeKey(listener, name)
    const before = this.#totals.get(route) ?? { passed: 0, unrecorded: 0, firstMs: nowMs }
    this.#totals.set(route, {
      passed: before.passed + passed,
      unrecorded: before.unrecorded + unrecorded,
      firstMs: before.firstMs,
      seenMs: nowMs,
    })
    const visitor = `${client} ${route}`
    const earlier = this.#visitors.get(visitor) ?? 0
    if (passed > 0) this.#countVisitor(visitor, earlier + passed)
    for (const hasCredentials of [true, false]) {
      const key = `${visitor} ${hasCredentials}`
      const own = observations.filter(({ shape }) => shape.hasCredentials === hasCredentials)
      const known = this.#users.entries.get(key) ?? this.#suspects.entries.get(key)
      if (known !== undefined) known.passed += passed
      // A client's first clean requests can change the space that it belongs in.
      if (own.length === 0 && (known === undefined || passed === 0 || known.passed - passed >= known.groups.size))
        continue
      const start = { passed: earlier + passed, hasOverflowed: false, size: overhead, seenMs: nowMs }
      this.#update(
        key,
        known ?? { route, client, hasCredentials, groups: new Map(), rate: new RecentRate(), ...start },
        own,
        nowMs,
      )
    }
  }

  expire(nowMs: number): void {
    for (const space of [this.#users, this.#suspects])
      for (const [key, { seenMs }] of space.entries) if (nowMs - seenMs > maxAgeMs) remove(space, key)
    for (const [route, { seenMs }] of this.#totals) if (nowMs - seenMs > maxAgeMs) this.#totals.delete(route)
  }

  /** A client is included with all its requests or not at all, because a part of a scan can look harmless. */
  evidenceOf(routes: readonly string[]): Evidence {
    const wanted = new Set(routes)
    const entries = [...this.#users.entries.values(), ...[...this.#suspects.entries.values()].reverse()]
    const own = entries.filter(({ route }) => wanted.has(route))
    const evidence = { sources: [] as Source[], passed: 0, unrecorded: 0 }
    let size = 0
    for (const parts of Map.groupBy(own, sourceKey).values()) {
      const added = parts.reduce((total, part) => total + part.size, 0)
      if (size + added > limits.response) for (const part of parts) evidence.unrecorded += requestsOf(part)
      else {
        size += added
        evidence.sources.push(this.#siteSource(parts, routes))
      }
    }
    for (const route of wanted) {
      evidence.passed += this.#totals.get(route)?.passed ?? 0
      evidence.unrecorded += this.#totals.get(route)?.unrecorded ?? 0
    }
    return evidence
  }

  ageOf(routes: readonly string[], nowMs: number): NodeEvidence['ageMs'] {
    const starts = routes.flatMap((route) => this.#totals.get(route)?.firstMs ?? [])
    return starts.length === 0 ? null : Math.round(nowMs - Math.min(...starts))
  }

  /** Clients that are set aside for a weaker reason may be legitimate, so they are not counted. */
  scansOf(routes: readonly string[], nowMs: number): NodeEvidence['scans'] {
    const wanted = new Set(routes)
    const rates = new Map<string, number>()
    for (const entry of this.#suspects.entries.values()) {
      const perSecond = wanted.has(entry.route) ? entry.rate.perSecond(nowMs) : 0
      const reason = perSecond > 0 ? distrustOf(sourceOf(entry)) : undefined
      if (reason === 'probing' || reason === 'scanning')
        rates.set(entry.route, (rates.get(entry.route) ?? 0) + perSecond)
    }
    return [...rates].map(([route, perSecond]) => ({ route, perSecond }))
  }

  /** Joins a client's entries, and adds its clean requests on the site's other routes. */
  #siteSource(parts: readonly Entry[], routes: readonly string[]): Source {
    const source = joinSources(parts.map(sourceOf))[0]!
    const passed = routes.reduce((total, route) => total + (this.#visitors.get(`${source.client} ${route}`) ?? 0), 0)
    return { ...source, passed: Math.max(passed, source.passed) }
  }

  #countVisitor(visitor: string, passed: number): void {
    this.#visitors.delete(visitor)
    this.#visitors.set(visitor, passed)
    if (this.#visitors.size <= limits.visitors) return
    // Delete many at once, because finding the first key of a map gets slower with every deletion.
    for (const oldest of [...this.#visitors.keys()].slice(0, limits.visitors / 10)) this.#visitors.delete(oldest)
  }

  #update(key: string, entry: Entry, observations: readonly Observation[], nowMs: number): void {
    remove(this.#users, key)
    remove(this.#suspects, key)
    entry.seenMs = nowMs
    entry.rate.add(observations.length, nowMs)
    for (const observation of observations) if (!record(entry, observation)) this.#lose(entry.route, 1)
    const isUser = this.#users.size + entry.size <= limits.users && looksLikeUser(entry)
    const space = isUser ? this.#users : this.#suspects
    space.entries.set(key, entry)
    space.size += entry.size
    for (const [oldest, suspect] of this.#suspects.entries) {
      if (this.#suspects.size <= limits.suspects) break
      remove(this.#suspects, oldest)
      // Its clean requests must not outlast the memory of its attacks.
      if (suspect.hasCredentials) this.#visitors.delete(`${suspect.client} ${suspect.route}`)
      this.#lose(suspect.route, requestsOf(suspect))
    }
  }

  #lose(route: string, requests: number): void {
    const totals = this.#totals.get(route)
    if (totals !== undefined) totals.unrecorded += requests
  }
}

function isSameSite(before: readonly string[] | undefined, after: readonly string[] | undefined): boolean {
  if (before === undefined || after === undefined) return false
  return before.length + after.length === 0 || before.some((host) => after.includes(host))
}

function remove(space: Space, key: string): void {
  space.size -= space.entries.get(key)?.size ?? 0
  space.entries.delete(key)
}

/** @returns false if the entry is full */
function record(entry: Entry, { shape: sent, status }: Observation): boolean {
  let shape = withoutFileMatches(sent)
  if (shape.fields.length > 0 && shape.fields.every(isAmbient) && !needsBodyExclusion(shape))
    shape = { ...shape, path: '/' }
  const key = JSON.stringify(shape)
  const group = entry.groups.get(key) ?? { shape, requests: 0, successes: 0, stored: 0 }
  if (group.requests === 0) {
    // Uploads get only half of the space, so that they cannot hide attacks.
    const isAttack = attackedFields(shape).length > 0
    if (entry.size + key.length > limits.source / (isAttack ? 1 : 2)) {
      entry.hasOverflowed ||= isAttack
      return false
    }
    entry.groups.set(key, group)
    entry.size += key.length + overhead
  }
  group.requests++
  if (status > 0 && status < 400) group.successes++
  if (status === 201 || status === 202) group.stored++
  return true
}

function looksLikeUser(entry: Entry): boolean {
  if (entry.hasOverflowed || entry.passed === 0) return false
  const source = sourceOf(entry)
  const isEvidence = (group: Group): boolean => group.successes > 0 && doubtOf(group) === undefined
  return source.groups.some(isEvidence) && distrustOf(source) === undefined
}

const requestsOf = ({ groups }: Entry): number =>
  [...groups.values()].reduce((total, { requests }) => total + requests, 0)

const sourceKey = ({ client, hasCredentials }: Source | Entry): string => `${client} ${hasCredentials}`

function sourceOf({ client, hasCredentials, passed, hasOverflowed, groups }: Entry): Source {
  return { client, hasCredentials, passed, hasOverflowed, groups: [...groups.values()] }
}

/** Joins what several routes or nodes know of each client. */
export function joinSources(sources: readonly Source[]): Source[] {
  return [...Map.groupBy(sources, sourceKey).values()].map((parts) => ({
    ...parts[0]!,
    passed: parts.reduce((total, { passed }) => total + passed, 0),
    hasOverflowed: parts.some(({ hasOverflowed }) => hasOverflowed),
    groups: parts.flatMap(({ groups }) => groups),
  }))
}
