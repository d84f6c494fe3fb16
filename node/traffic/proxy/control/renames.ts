/**
 * Carries pools and members across a rename. They keep their persistence names, so cookies and entry keys stay valid.
 * They also keep their slots in shared memory, and with them their health and their entries in the session table.
 */
import type { EffectiveDocument, ExpandedMember } from '../../../config/schema/document.ts'
import { hasAffinity } from '../../../config/schema/sticky.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import { memberNameIn, mergedNamesIn, type PersistenceNames } from '../../../config/change/persistence-names.ts'
import { persistenceNameOf, type Named } from '../../../state/sessions/keys.ts'
import { cookieNameOf, type RunningPool } from '../route/persistence-plan.ts'
import type { MemberPlan, PoolPlan } from '../route/table.ts'
import type { Shared } from '../shared/memory.ts'
import type { NamedSlots, SlotMove } from '../shared/slots.ts'
import { entryLifetimeMs } from './departed-slots.ts'
import type { MemberWatch } from './member-watch.ts'

/** The document for the compiler. Pools and members that need nothing added stay the same objects. */
export function withPersistenceNames(document: EffectiveDocument, names: PersistenceNames): EffectiveDocument {
  if (names.size === 0) return document
  const renamed = new Set([...names.keys()].map((key) => key.split('/', 1)[0]!))
  const pools = document.pools.map((pool): RunningPool => {
    if (!renamed.has(pool.name)) return pool
    const members = pool.members.map((member): ExpandedMember => {
      const persistenceName = memberNameIn(names, pool.name, member.name)
      const named = persistenceName === member.name ? member : { ...member, persistenceName }
      const merged = mergedNamesIn(names, pool.name, member.name)
      return merged === undefined
        ? named
        : { ...named, mergedCookie: { ...merged, name: cookieNameOf(pool, merged.pool) } }
    })
    const persistenceName = names.get(pool.name)
    return { ...pool, members, ...(persistenceName !== undefined && { persistenceName }) }
  })
  return { ...document, pools }
}

const isSameServer = (a: MemberPlan, b: ExpandedMember | undefined): boolean =>
  a.address === b?.address && a.port === b.port

export class Renames {
  readonly #slots: NamedSlots
  readonly #shared: Shared
  readonly #memberWatch: MemberWatch
  /** The slots of renamed members whose checks have not reported since. */
  readonly #withHealth = new Set<number>()

  constructor(slots: NamedSlots, shared: Shared, memberWatch: MemberWatch) {
    this.#slots = slots
    this.#shared = shared
    this.#memberWatch = memberWatch
  }

  /** Call before `after` is compiled. @param after from `withPersistenceNames` */
  moveSlots(before: readonly PoolPlan[], after: readonly RunningPool[]): void {
    if (!before.some(isRenamed) && !after.some(isRenamed)) return
    const successors = new Map(after.filter(hasAffinity).map((pool) => [persistenceNameOf(pool), pool]))
    const successorOf = (old: PoolPlan): RunningPool | undefined =>
      old.persistence !== undefined || old.balance === 'hash' ? successors.get(persistenceNameOf(old)) : undefined
    const pools = before.flatMap((old) => {
      const to = successorOf(old)?.name ?? old.name
      if (to === old.name) return []
      this.#shared.traffic.renew('pools', old.slot)
      return { from: old.name, to, holdMs: 0 }
    })
    const changedNames = new Set(pools.flatMap(({ from, to }) => [from, to]))
    const members = before.flatMap((old) => this.#memberMoves(old, successorOf(old), changedNames.has(old.name)))
    this.#slots.move(pools, members)
    this.#keepHealthOfNamesakes(before, after, changedNames)
  }

  /** @param losesName another pool may use the names of its members from now on */
  #memberMoves(old: PoolPlan, pool: RunningPool | undefined, losesName: boolean): SlotMove[] {
    if (!losesName && !hasNames(old.members) && !hasNames(pool?.members ?? [])) return []
    const successors = new Map(pool?.members.map((member) => [persistenceNameOf(member), member]))
    // The entries of a pool without a successor are cleared at once.
    const holdMs = pool === undefined ? 0 : entryLifetimeMs(old)
    const names = new Set(pool?.members.map(({ name }) => name))
    return old.members.flatMap((member) => {
      const from = `${old.name}/${member.name}`
      const next = successors.get(persistenceNameOf(member))
      const to = next && `${pool!.name}/${next.name}`
      // A member whose name stays has no reason to lose its slot, unless another takes it.
      if (to === from || (to === undefined && !losesName && names.has(member.name))) return []
      if (isSameServer(member, next)) this.#withHealth.add(member.slot)
      if (to !== undefined) this.#restartCounts(member.slot)
      return { from, to, holdMs }
    })
  }

  /** Readers take the counts of a new name for new traffic. */
  #restartCounts(slot: number): void {
    this.#shared.restartMemberCounts(slot)
    this.#shared.traffic.renew('members', slot)
  }

  #copyHealth(from: number, to: number): void {
    const health = this.#shared.health(from)
    this.#memberWatch.setHealth(to, health === 'ejected' ? 'up' : health, performance.now())
  }

  /** The checks report nothing for a name that keeps its server, although it has a new slot. */
  #keepHealthOfNamesakes(before: readonly PoolPlan[], after: readonly RunningPool[], names: ReadonlySet<string>): void {
    const namesakes = new Map(after.filter(({ name }) => names.has(name)).map((pool) => [pool.name, pool]))
    for (const old of before) {
      if (!namesakes.has(old.name)) continue
      const members = new Map(namesakes.get(old.name)!.members.map((member) => [member.name, member]))
      for (const member of old.members)
        if (isSameServer(member, members.get(member.name)))
          this.#copyHealth(member.slot, this.#slots.member(old.name, member.name))
    }
  }

  /** Whether the slot has the health from before its member was renamed. */
  hasHealth(slot: number): boolean {
    return this.#withHealth.has(slot)
  }

  /** Whether a report of the checks counts. They restart under a new name, but the server has not changed. */
  accepts(slot: number, health: MemberHealth): boolean {
    return !this.#withHealth.delete(slot) || health !== 'checking'
  }
}

const hasNames = (items: readonly Named[]): boolean =>
  items.some(({ persistenceName }) => persistenceName !== undefined)

const isRenamed = (pool: Named & { readonly members: readonly Named[] }): boolean =>
  pool.persistenceName !== undefined || hasNames(pool.members)
