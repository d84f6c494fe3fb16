/**
 * Carries listeners, pools and members across a rename. Pools and members keep their persistence names, so cookies and
 * entry keys stay valid. All keep their slots in shared memory, and with them their health and their open connections.
 */
import type { EffectiveDocument, ExpandedMember, Pool } from '../../../config/schema/document.ts'
import { hostTargets } from '../../../config/change/host-targets.ts'
import { renamedListeners } from '../../../config/change/renamed-listeners.ts'
import { hasAffinity } from '../../../config/schema/sticky.ts'
import type { MemberHealth } from '../../../observe/counters.ts'
import {
  hostScopesOf,
  memberNameIn,
  translatedMember,
  type PersistenceNames,
} from '../../../config/change/persistence-names.ts'
import type { Scope } from '../../../config/change/session-scopes.ts'
import { persistenceNameOf, type Named } from '../../../state/sessions/keys.ts'
import { cookieNameOf, type RunningPool, type ScopePlan } from '../route/persistence-plan.ts'
import type { MemberPlan, PoolPlan } from '../route/table.ts'
import type { Shared } from '../shared/memory.ts'
import type { NamedSlots, SlotMove } from '../shared/slots.ts'
import type { MemberWatch } from './member-watch.ts'

/** The document for the compiler. Pools and members that need nothing added stay the same objects. */
export function withPersistenceNames(document: EffectiveDocument, names: PersistenceNames): EffectiveDocument {
  if (names.size === 0) return document
  const renamed = new Set([...names.keys()].map((key) => key.split('/', 1)[0]!))
  const pools = document.pools.map((pool): RunningPool => {
    if (!renamed.has(pool.name)) return pool
    const members = pool.members.map((member): ExpandedMember => {
      const persistenceName = memberNameIn(names, pool.name, member.name)
      return persistenceName === member.name ? member : { ...member, persistenceName }
    })
    const persistenceName = names.get(pool.name)
    const byHost = hostScopesOf(names)
      .get(pool.name)
      ?.map(({ hosts, scopes }) => ({ hosts, scopes: scopes.map((scope) => scopePlanOf(scope, pool)) }))
    return { ...pool, members, ...(persistenceName !== undefined && { persistenceName }), ...(byHost && { byHost }) }
  })
  return { ...document, pools }
}

function scopePlanOf(scope: Scope, pool: Pool): ScopePlan {
  const names = new Map(scope.members)
  const members = pool.members.map(({ name }) => translatedMember(name, (entry) => names.get(entry)) ?? '')
  return { name: scope.name, cookieName: cookieNameOf(pool, scope.name), members }
}

const isSameServer = (a: MemberPlan, b: ExpandedMember | undefined): boolean =>
  a.address === b?.address && a.port === b.port

const serverOf = ({ address, port }: MemberPlan): string => `${address} ${port}`

/** A document with the plans of its pools. */
interface Compiled {
  readonly document: EffectiveDocument
  readonly pools: readonly PoolPlan[]
}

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
      return { from: old.name, to }
    })
    const changedNames = new Set(pools.flatMap(({ from, to }) => [from, to]))
    const members = before.flatMap((old) => this.#memberMoves(old, successorOf(old), changedNames.has(old.name)))
    this.#slots.move(pools, members)
    this.#keepHealthOfNamesakes(before, after, changedNames)
  }

  /** Call before `after` is compiled. A renamed listener keeps its slot, by which the workers keep its connections. */
  moveListeners(before: EffectiveDocument, after: EffectiveDocument): void {
    const moves = [...renamedListeners(before, after)].map(([from, to]) => ({ from, to }))
    for (const { from } of moves) {
      const slot = this.#slots.listener(from)
      this.#shared.renewListener(slot)
      this.#shared.traffic.renew('listeners', slot)
    }
    this.#slots.moveListeners(moves)
  }

  /**
   * Call after the member watch has the new plans. Where a host goes to another pool with the same server, a new member
   * starts with the health of the former one, and the connections of a removed member last as long as those of the new.
   */
  followHosts(before: Compiled, after: Compiled): void {
    const targets = hostTargets(before.document, after.document)
    if (targets.length === 0) return
    const [oldPools, pools] = [before, after].map((one) => new Map(one.pools.map((pool) => [pool.name, pool])))
    const knownSlots = new Set(before.pools.map(({ slot }) => slot))
    const successors = new Map<number, number>()
    for (const target of targets) {
      const left = target.before.flatMap((name) => (target.after.includes(name) ? [] : (oldPools!.get(name) ?? [])))
      const former = new Map(left.flatMap(({ members }) => members.map((one) => [serverOf(one), one.slot])))
      for (const pool of target.after.flatMap((name) => pools!.get(name) ?? []))
        for (const member of pool.gate === undefined ? pool.members : []) {
          const slot = former.get(serverOf(member)) ?? member.slot
          if (slot === member.slot) continue
          successors.set(slot, member.slot)
          if (!knownSlots.has(pool.slot) && !pool.health.checksRole) this.#inheritHealth(slot, member.slot)
        }
    }
    this.#memberWatch.passConnections(successors)
  }

  #inheritHealth(from: number, to: number): void {
    if (!['up', 'down', 'ejected'].includes(this.#shared.health(from))) return
    this.#copyHealth(from, to)
    this.#withHealth.add(to)
  }

  /** @param losesName another pool may use the names of its members from now on */
  #memberMoves(old: PoolPlan, pool: RunningPool | undefined, losesName: boolean): SlotMove[] {
    if (!losesName && !hasNames(old.members) && !hasNames(pool?.members ?? [])) return []
    const successors = new Map(pool?.members.map((member) => [persistenceNameOf(member), member]))
    const names = new Set(pool?.members.map(({ name }) => name))
    return old.members.flatMap((member) => {
      const from = `${old.name}/${member.name}`
      const next = successors.get(persistenceNameOf(member))
      const to = next && `${pool!.name}/${next.name}`
      // A member whose name stays has no reason to lose its slot, unless another takes it.
      if (to === from || (to === undefined && !losesName && names.has(member.name))) return []
      if (isSameServer(member, next)) this.#withHealth.add(member.slot)
      if (to !== undefined) this.#restartCounts(member.slot)
      return { from, to }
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
