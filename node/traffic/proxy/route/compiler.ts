/** Compiles documents into route tables. Whatever a document leaves unchanged keeps its plan object. Pure. */
import type { EffectiveDocument, Listener, Member, Pool, Route } from '../../../config/schema/document.ts'
import { listEdit, withListEdit } from '../../../config/values/list-edit.ts'
import { same } from '../../../config/values/same.ts'
import { atOnce, type Steps } from '../../../base/slices/steps.ts'
import type { FilterMemory } from './filter-plan.ts'
import { healthPlan, type HealthPlan } from './health-plan.ts'
import type { RunningPool } from './persistence-plan.ts'
import { routePlanOf, type RoutePlan } from './plan.ts'
import {
  listenerPlanOf,
  memberPlansOf,
  poolPlanOf,
  type ListenerPlan,
  type MemberPlan,
  type PoolPlan,
  type RouteTable,
  type Slots,
} from './table.ts'
import { reservedPortsOf } from '../../../config/rules/shared-ports.ts'
import { needsByListener, type SiteNeeds } from '../../../config/sites/site-needs.ts'
import { identityNarrowing } from '../../../config/sites/identity-needs.ts'
import { sitePlanOf, type SitePlan } from './site-plan.ts'
import type { SitePolicy } from '../../../config/schema/site.ts'
import { derivedGuardsOf, type ListenerGuards } from '../../../config/sites/derived-guards.ts'
import { isHttp } from '../../../config/sites/reach.ts'
import { prefixesOfList } from '../../../config/rules/access-lists.ts'
import { trustedHeadersOf, type TrustedHeaders } from '../../../features/plans.ts'

export interface Compilation {
  readonly table: RouteTable
  /** The members that were added or changed. */
  readonly members: readonly ChangedMember[]
  /** A listener has a new plan. Members alone can cause that, because derived guards depend on them. */
  readonly changesListeners: boolean
}

export interface ChangedMember {
  readonly member: Member
  readonly slot: number
  readonly isNew: boolean
}

/** A part of the previous document with its plan. */
interface Compiled<Source, Plan> {
  readonly source: Source
  readonly plan: Plan
}

interface WithMemory<Plan> {
  readonly plan: Plan
  /** Its allocations of filter memory. They are repeated, because memory that a compilation omits is freed. */
  readonly memoryRequests: readonly (() => unknown)[]
}

type CompiledListener = Compiled<Listener, ListenerPlan> & WithMemory<ListenerPlan>

const itemsPerStep = 64
const noHeaders: TrustedHeaders = {}

export class TableCompiler {
  readonly #slots: Slots
  readonly #memory: FilterMemory
  #document: EffectiveDocument | undefined
  #pools: readonly PoolPlan[] = []
  #poolSlots: ReadonlyMap<string, number> = new Map()
  #listeners: ReadonlyMap<string, CompiledListener> = new Map()
  #sites: readonly WithMemory<SitePlan>[] = []
  #sitePlans: readonly SitePlan[] = []
  #siteNeedsOf: (listener: string) => SiteNeeds | undefined = () => undefined
  #trustedHeaders = noHeaders
  /** Consecutive pools with equal health settings share one plan. */
  #lastHealth: HealthPlan | undefined

  constructor(slots: Slots, memory: FilterMemory) {
    this.#slots = slots
    this.#memory = memory
  }

  /** One compilation must end before the next begins, and `document` must not be modified later. */
  *compile(revision: number, document: EffectiveDocument): Steps<Compilation> {
    const members: ChangedMember[] = []
    const poolList = new ListUpdate(this.#document?.pools, this.#pools, document.pools)
    for (const [index, pool] of poolList.candidates) {
      poolList.set(index, yield* this.#compilePool(pool, poolList.previous(pool), members))
      yield
    }
    const pools = poolList.plans()
    const hasSamePools =
      pools.length === this.#pools.length &&
      poolList.candidates.every(([index, { name }]) => this.#poolSlots.get(name) === pools[index]!.slot)
    const poolSlots = hasSamePools ? this.#poolSlots : new Map(pools.map(({ name, slot }) => [name, slot]))
    // A renamed pool takes its slot along, so a name that stays can have another one now.
    const hasMovedSlots = !hasSamePools && pools.some(({ name, slot }) => (this.#poolSlots.get(name) ?? slot) !== slot)

    yield* this.#compileSites(document)
    const { byListener: guardsByListener } = yield* derivedGuardsOf(document)
    const narrow = yield* identityNarrowing(document)
    const trusted = yield* trustedHeadersOf(document)
    if (!same(this.#trustedHeaders, trusted)) this.#trustedHeaders = trusted
    let changesListeners = false

    // A listener's plan may depend on any other section: access lists, VIPs, authentication providers and so on.
    const hasSameSections = same(otherSections(this.#document), otherSections(document))
    const listeners = new Map<string, CompiledListener>()
    for (const listener of document.listeners) {
      yield
      const before = hasMovedSlots ? undefined : this.#listeners.get(listener.name)
      const routes = yield* this.#compileRoutes(listener, before, poolSlots)
      const needs = isHttp(listener) ? this.#siteNeedsOf(listener.name) : undefined
      const siteNeeds = needs && narrow(listener, needs)
      const derivedGuards = guardsByListener.get(listener.name)
      const trustedHeaders = isHttp(listener) ? this.#trustedHeaders : noHeaders
      if (
        hasSameSections &&
        routes === before?.plan.routes &&
        same(before.source, listener) &&
        same(before.plan.siteNeeds, siteNeeds) &&
        before.plan.trustedHeaders === trustedHeaders &&
        sameGuards(before.plan.derivedGuards, derivedGuards) &&
        same(before.plan.reserved, reservedPortsOf(listener, document))
      ) {
        for (const request of before.memoryRequests) request()
        listeners.set(listener.name, { ...before, source: listener })
        continue
      }
      const slot = this.#slots.listener(listener.name)
      const pool = poolSlots.get(listener.pool ?? '') ?? -1
      const parts = { slot, pool, routes, siteNeeds, derivedGuards, trustedHeaders }
      const compiled = this.#withMemory((memory) => listenerPlanOf(listener, parts, document, memory))
      listeners.set(listener.name, { ...compiled, source: listener })
      changesListeners = true
    }
    this.#document = document
    this.#pools = pools
    this.#poolSlots = poolSlots
    this.#listeners = listeners
    const plans = [...listeners.values()].map(({ plan }) => plan)
    return { table: { revision, pools, listeners: plans, sites: this.#sitePlans }, members, changesListeners }
  }

  /** A site keeps its plan until it changes, or one of its access lists does. */
  *#compileSites(document: EffectiveDocument): Steps {
    const { sites = [] } = document
    const before = this.#sites
    const previous = this.#document
    let byName: Map<string, WithMemory<SitePlan>> | undefined
    const hasSameList = (name: string): boolean => same(prefixesOfList(previous!, name), prefixesOfList(document, name))
    const isCurrent = ({ plan }: WithMemory<SitePlan>, site: SitePolicy): boolean =>
      same(plan.site, site) &&
      (previous?.accessLists === document.accessLists ||
        plan.layers.every(({ accessLists }) => [...(accessLists?.keys() ?? [])].every(hasSameList)))
    const after: WithMemory<SitePlan>[] = []
    for (const site of sites) {
      let known = before[after.length]
      if (known?.plan.site.name !== site.name)
        known = (byName ??= new Map(before.map((one) => [one.plan.site.name, one]))).get(site.name)
      if (known !== undefined && isCurrent(known, site)) for (const request of known.memoryRequests) request()
      else known = this.#withMemory((memory) => sitePlanOf(site, document, memory))
      if (after.push(known) % itemsPerStep === 0) yield
    }
    if (after.length === before.length && after.every((one, index) => one === before[index])) return
    this.#siteNeedsOf = yield* needsByListener(sites)
    this.#sites = after
    this.#sitePlans = after.map(({ plan }) => plan)
  }

  *#compilePool(
    pool: RunningPool,
    namesake: Compiled<Pool, PoolPlan> | undefined,
    changed: ChangedMember[],
  ): Steps<PoolPlan> {
    const slot = this.#slots.pool(pool.name)
    const before = namesake?.plan.slot === slot ? namesake : undefined
    if (before !== undefined && same(before.source, pool)) return before.plan
    // A member's plan includes the TLS settings of its pool.
    const hasSameTls = same(before?.source.tls, pool.tls)
    const sources = hasSameTls ? pool.members : pool.members.map((member) => ({ ...member }))
    const list = new ListUpdate<Member, MemberPlan>(before?.source.members, before?.plan.members, sources)
    const planOf = memberPlansOf(pool, this.#slots)
    for (const [index, member] of list.candidates) {
      const known = list.previous(member)
      const plan = hasSameTls && known !== undefined && same(known.source, member) ? known.plan : planOf(member)
      if (plan !== known?.plan) changed.push({ member, slot: plan.slot, isNew: known === undefined })
      if (list.set(index, plan) % itemsPerStep === 0) yield
    }
    const health = healthPlan(pool)
    if (this.#lastHealth === undefined || !same(this.#lastHealth, health)) this.#lastHealth = health
    return poolPlanOf(pool, slot, list.plans(), this.#lastHealth)
  }

  /** An unchanged route keeps its plan: the pools that it names are in both documents, so they keep their slots. */
  *#compileRoutes(
    listener: Listener,
    before: CompiledListener | undefined,
    poolSlots: ReadonlyMap<string, number>,
  ): Steps<readonly RoutePlan[]> {
    if (before?.source.routes === listener.routes) return before.plan.routes
    const list = new ListUpdate<Route, RoutePlan>(before?.source.routes, before?.plan.routes, listener.routes)
    for (const [index, route] of list.candidates) {
      const known = list.previous(route)
      const plan =
        known !== undefined && same(known.source, route)
          ? known.plan
          : routePlanOf(route, this.#slots.route(listener.name, route.name), poolSlots)
      if (list.set(index, plan) % itemsPerStep === 0) yield
    }
    return list.plans()
  }

  #withMemory<Plan>(planOf: (memory: FilterMemory) => Plan): WithMemory<Plan> {
    const memoryRequests: (() => unknown)[] = []
    const record = <Result>(request: () => Result): Result => {
      memoryRequests.push(request)
      return request()
    }
    const memory: FilterMemory = {
      rateTable: (name) => record(() => this.#memory.rateTable(name)),
      addressSet: (name, prefixes) => record(() => this.#memory.addressSet(name, prefixes)),
    }
    return { memoryRequests, plan: planOf(memory) }
  }
}

/** Compiles one document without interruption. */
export function compileTable(
  revision: number,
  document: EffectiveDocument,
  slots: Slots,
  memory: FilterMemory,
): RouteTable {
  return atOnce(new TableCompiler(slots, memory).compile(revision, document)).table
}

function sameGuards(before: ListenerGuards | undefined, after: ListenerGuards | undefined): boolean {
  if (before === undefined || after === undefined || before.size !== after.size) return before === after
  return [...after].every(([route, { sites, formerSites, refusesAll, owners }]) => {
    const old = before.get(route)
    if (old?.refusesAll !== refusesAll || !same(old.sites, sites) || !same(old.formerSites, formerSites)) return false
    return old.owners === owners || (old.owners.size === owners.size && owners.isSubsetOf(old.owners))
  })
}

function otherSections(document: EffectiveDocument | undefined): object {
  return { ...document, pools: undefined, listeners: undefined, servers: undefined, sites: undefined }
}

/** Updates a list of plans to follow the list of named items that it was compiled from. */
class ListUpdate<Source extends { readonly name: string }, Plan> {
  /** The items that may have changed, with their new indexes. Each needs a call of `set`, in this order. */
  readonly candidates: readonly (readonly [index: number, source: Source])[]
  readonly #plans: readonly Plan[]
  readonly #removed: readonly number[]
  readonly #inserted: [number, Plan][] = []
  readonly #previous = new Map<string, Compiled<Source, Plan>>()

  constructor(before: readonly Source[] | undefined, plans: readonly Plan[] | undefined, after: readonly Source[]) {
    const { removed, inserted } = listEdit(before ?? [], after)
    this.candidates = inserted
    this.#plans = plans ?? []
    this.#removed = removed
    for (const index of removed)
      this.#previous.set(before![index]!.name, { source: before![index]!, plan: plans![index]! })
  }

  previous({ name }: Source): Compiled<Source, Plan> | undefined {
    return this.#previous.get(name)
  }

  /** @returns how many plans have been set */
  set(index: number, plan: Plan): number {
    return this.#inserted.push([index, plan])
  }

  /** The new list, or the previous one if it has the same plans. */
  plans(): readonly Plan[] {
    const before = this.#plans
    const after = withListEdit(before, { removed: this.#removed, inserted: this.#inserted })
    return after.length === before.length && after.every((plan, index) => plan === before[index]) ? before : after
  }
}
