/**
 * A session belongs to its host and server. Cookies and entries are made with the names of a *scope*: one for the pool,
 * and one for each member. A host that goes to another pool, as when a site is split or joined, takes its scope along.
 * Only one pool writes a scope, because two with different servers would overwrite each other's entries. So a host that
 * cannot take its scope gets a new one, and goes on reading the old one. Pure.
 *
 * The state machine stores the result, so a change of the rules needs a new command level.
 */
import { parseJson } from '../../base/json/parse.ts'
import type { ExpandedDocument, Pool } from '../schema/document.ts'
import { isSticky } from '../schema/sticky.ts'
import { isFields } from '../values/fields.ts'
import { routeHostsCovering } from '../values/host-patterns.ts'
import { distinctNames } from './distinct-names.ts'
import { hostTargets, type HostTarget } from './host-targets.ts'
import { entriesOf, formerEntries } from './renames.ts'

export interface Scope {
  readonly name: string
  /** By the configured name of a member or source. One that has no session in this scope is left out. */
  readonly members: readonly (readonly [configured: string, name: string])[]
}

/** Hosts of one pool that do not just have the pool's own scope. */
export interface HostScopes {
  readonly hosts: readonly string[]
  /** New sessions go to the first. The others are only read. */
  readonly scopes: readonly Scope[]
}

/** The pools of one revision, with their scopes. */
export interface ScopedPools {
  readonly document: ExpandedDocument
  ownScope(pool: Pool): Scope
}

/** Each scope costs a new client one lookup. A host gains one when it is split off, and when a canary ends. */
const maxScopes = 16

export const isScopeName = (name: unknown): boolean => typeof name === 'string' && /^[a-z0-9-]{1,63}$/.test(name)

/** Reads a stored list, which may come from a backup. Empty if it is malformed. */
export function parseHostScopes(text: string): readonly HostScopes[] {
  const isList = (value: unknown, isItem: (item: unknown) => boolean): boolean =>
    Array.isArray(value) && value.length > 0 && value.every(isItem)
  const isMember = (pair: unknown): boolean => isList(pair, isScopeName) && (pair as unknown[]).length === 2
  const isScope = (one: unknown): boolean =>
    isFields(one) && isScopeName(one['name']) && isList(one['members'], isMember)
  const isGroup = (one: unknown): boolean =>
    isFields(one) && isList(one['hosts'], (host) => typeof host === 'string') && isList(one['scopes'], isScope)
  const value = parseJson(text)
  return isList(value, isGroup) ? (value as HostScopes[]) : []
}

/** The group that has the host, or else its most specific wildcard. */
const groupOf = (groups: readonly HostScopes[] | undefined, host: string): HostScopes | undefined =>
  groups && routeHostsCovering(host).flatMap((name) => groups.find(({ hosts }) => hosts.includes(name)) ?? [])[0]

/** A scope in which a host has had sessions on the servers of a pool. */
interface Inherited extends Scope {
  readonly wasWritten: boolean
}

/** Finds the scopes of the hosts for the next revision. */
export class ScopeSuccession {
  readonly #before: ScopedPools
  readonly #after: ScopedPools
  readonly #known: ReadonlyMap<string, readonly HostScopes[]>
  readonly #former: ReadonlyMap<string, Pool>
  readonly #oldPools: ReadonlyMap<string, Pool>
  readonly #pools: ReadonlyMap<string, Pool>
  /** The pool that writes each scope. */
  readonly #writers: Map<string, Pool>
  /** The names that entries or cookies may have. */
  readonly #used: ReadonlySet<string>
  /** Those, and the names in the next revision. */
  readonly #taken: Set<string>
  /** By pool and by the names of the inherited scopes, so that hosts which have shared their sessions still do. */
  readonly #written = new Map<string, Scope>()
  /** New pools whose own scope has gone to some of their hosts. */
  readonly #occupied = new Set<Pool>()

  /**
   * @param known the scopes of the hosts in `before`, by pool
   * @param former from `formerPools`
   * @param nameOf the name of a pool's own scope in `after`
   * @param used the names of all scopes in `before`
   */
  constructor(
    before: ScopedPools,
    after: ScopedPools,
    known: ReadonlyMap<string, readonly HostScopes[]>,
    former: ReadonlyMap<string, Pool>,
    nameOf: (pool: Pool) => string,
    used: ReadonlySet<string>,
  ) {
    const byName = ({ document }: ScopedPools) => new Map(document.pools.filter(isSticky).map((one) => [one.name, one]))
    this.#before = before
    this.#after = after
    this.#known = known
    this.#former = former
    this.#oldPools = byName(before)
    this.#pools = byName(after)
    this.#writers = new Map([...this.#pools.values()].map((pool) => [nameOf(pool), pool]))
    this.#used = used
    this.#taken = used.union(this.#writers)
  }

  /** By pool. */
  hostScopes(): Map<string, HostScopes[]> {
    const result = new Map<string, HostScopes[]>()
    const listed = new Set([...this.#known.values()].flatMap((groups) => groups.flatMap(({ hosts }) => hosts)))
    const targets = hostTargets(this.#before.document, this.#after.document, listed)
    // A wildcard sorts before the hosts that it covers.
    for (const [host, own] of Map.groupBy(targets, (one) => one.host))
      for (const pool of new Set(own.flatMap(({ after }) => after.flatMap((name) => this.#pools.get(name) ?? [])))) {
        const inherited = own.flatMap((one) => (one.after.includes(pool.name) ? this.#inheritedBy(pool, one) : []))
        const scopes = this.#scopesIn(pool, inherited)
        const text = JSON.stringify(scopes)
        const groups = result.get(pool.name)
        if (text === JSON.stringify(groupOf(groups, host)?.scopes ?? [this.#after.ownScope(pool)])) continue
        const at = groups?.findIndex((one) => JSON.stringify(one.scopes) === text) ?? -1
        if (at < 0) result.getOrInsert(pool.name, []).push({ hosts: [host], scopes })
        else groups![at] = { hosts: [...groups![at]!.hosts, host], scopes }
      }
    return result
  }

  /** The scopes of the pools that have served the target, with the members that `pool` has taken over. */
  #inheritedBy(pool: Pool, { host, before, after }: HostTarget): Inherited[] {
    const rank = (old: Pool, next: Pool): number =>
      this.#former.get(next.name) === old ? 0 : before.indexOf(old.name) === after.indexOf(next.name) ? 1 : 2
    const olds = before.flatMap((name) => this.#oldPools.get(name) ?? [])
    const pools = after.flatMap((name) => this.#pools.get(name) ?? [])
    return olds
      .filter((old) => old.persistence!.type === pool.persistence!.type)
      .toSorted((a, b) => rank(a, pool) - rank(b, pool))
      .flatMap((old) => {
        const closer = pools.filter((other) => rank(old, other) < rank(old, pool))
        const entries = rank(old, pool) === 0 ? formerEntries(old, pool) : sharedEntries(old, pool, closer)
        const scopes = groupOf(this.#known.get(old.name), host)?.scopes ?? [this.#before.ownScope(old)]
        return scopes.flatMap(({ name, members: oldMembers }, at) => {
          const names = new Map(oldMembers)
          const members = entriesOf(pool).flatMap((entry) => {
            const kept = names.get(entries.get(entry.name) ?? '')
            return kept === undefined ? [] : [[entry.name, kept] as const]
          })
          // A scope ends with its last server.
          return members.length === 0 ? [] : { name, members, wasWritten: at === 0 }
        })
      })
  }

  #scopesIn(pool: Pool, inherited: readonly Inherited[]): Scope[] {
    const distinct = inherited.filter(({ name }, at) => inherited.findIndex((one) => one.name === name) === at)
    const [first] = distinct
    if (first === undefined) return [this.#after.ownScope(pool)]
    const key = [pool.name, ...distinct.map(({ name }) => name)].join()
    const written =
      this.#continued(pool, first) ?? this.#written.getOrInsertComputed(key, () => this.#newScope(pool, first))
    const read = distinct.filter(({ name }) => name !== written.name).map(({ name, members }) => ({ name, members }))
    return [written, ...read].slice(0, maxScopes)
  }

  /** The scope with all members of the pool, if the pool may write it. */
  #continued(pool: Pool, scope: Inherited): Scope | undefined {
    if (!scope.wasWritten || this.#writers.getOrInsert(scope.name, pool) !== pool) return undefined
    const own = this.#after.ownScope(pool)
    if (own.name !== scope.name) return withAllMembers(scope.name, scope, pool)
    return agrees(own, scope) ? own : undefined
  }

  /** Its members keep their names, which prefixed cookies have. */
  #newScope(pool: Pool, model: Scope): Scope {
    const own = this.#after.ownScope(pool)
    const isUnused = !this.#used.has(own.name) && !this.#occupied.has(pool) && agrees(own, model)
    this.#occupied.add(pool)
    if (isUnused) return own
    const [[, name] = ['', pool.name]] = distinctNames([pool], () => undefined, this.#taken)
    this.#taken.add(name)
    return withAllMembers(name, model, pool)
  }
}

/** The name in `old` of each entry of `pool` that has the same server, unless one of `others` has that too. */
function sharedEntries(old: Pool, pool: Pool, others: readonly Pool[]): Map<string, string> {
  const elsewhere = new Set(others.flatMap(entriesOf).map(({ server }) => server))
  const oldServers = new Map(entriesOf(old).map(({ name, server }) => [name, server]))
  const servers = new Map(entriesOf(pool).map(({ name, server }) => [name, server]))
  const isShared = ([name, oldName]: [string, string]): boolean =>
    servers.get(name) === oldServers.get(oldName) && !elsewhere.has(servers.get(name)!)
  return new Map([...formerEntries(old, pool)].filter(isShared))
}

function agrees(whole: Scope, part: Scope): boolean {
  const names = new Map(whole.members)
  return part.members.every(([configured, name]) => names.get(configured) === name)
}

function withAllMembers(name: string, { members }: Scope, pool: Pool): Scope {
  const [inherited, entries] = [new Map(members), entriesOf(pool)]
  const names = new Map(distinctNames(entries, (entry) => inherited.get(entry)))
  return { name, members: entries.map((entry) => [entry.name, names.get(entry.name) ?? entry.name]) }
}
