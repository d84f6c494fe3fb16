/** Turns the routes of sites into entries of `sites`, where that changes no request's result. Pure. */
import { commonMessages } from '../../../messages/en/common.ts'
import { siteRuleMessages } from '../../../messages/en/site-rules.ts'
import { messageAt, type Message } from '../../../messages/message.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { type Expansion } from '../expansion/expand.ts'
import { firstExactHost } from '../expansion/own-pools.ts'
import { hasRouting } from '../expansion/site-routes.ts'
import type { ConfigurationDocument, Listener } from '../schema/document.ts'
import type { SiteEntry } from '../schema/site.ts'
import { guardsText, unknownHost } from '../sites/derived-guards.ts'
import { aliasesOf, isHttp, namesOn, reachedRoutes, siteNames } from '../sites/reach.ts'
import { freeName, isCatchAll, isDomainRedirect, listsAny, namesOf, nameLike } from '../sites/route-hosts.ts'
import { siteIndexOf } from '../sites/site-index.ts'
import { checkSteps } from '../validate.ts'
import { routeHostCovers } from '../values/host-patterns.ts'
import { mapNamedPools, withoutWebDefaults } from '../expansion/named-pools.ts'
import type { Fields } from '../values/fields.ts'
import { withAnchorsMoved, withOwnOrders, withOwnPools, withoutImpliedParts } from './absorb.ts'
import { certificatesOf, redirectedNames, withListen, type CertificateOf } from './front.ts'
import { withRouting } from './routing.ts'
import { listenerWithOtherGuards } from './same-guards.ts'
import { differingRoute } from './same-routing.ts'
import { partsOf } from '../sites/policy.ts'
import { hasBudget, tablesOf, type Table } from './site-tables.ts'
import type { Revision } from '../revision/revision.ts'

export interface Conversion {
  readonly document: ConfigurationDocument
  /** The new entries. */
  readonly converted: readonly SiteEntry[]
  /** By the first name of each site that stays in routes: what to edit, and why. */
  readonly refused: ReadonlyMap<string, Message>
}

interface Candidate {
  readonly hosts: readonly string[]
  readonly name: string
  /** Its entry so far, which is only a policy. */
  readonly policy: SiteEntry | undefined
  /** A copy of the policy for its wildcards that no route lists. They only guard the sites below them. */
  readonly rest: SiteEntry | undefined
  /** How many of its entries have failed. Each further one leaves more to the listeners. */
  failures: number
}

interface Plan {
  readonly candidate: Candidate
  readonly entry: SiteEntry
  readonly tables: readonly Table[]
}

/** After each number of failures: what the entry no longer takes in. */
const attempts = { redirectFrom: 1, sharedMain: 2, certificate: 3, all: 4 } as const
/** Each round reads the whole document. Sites that depend on each other can take a few. */
const maxRounds = 16

/**
 * @param revision of a valid document
 * @param names one or more names of each site, in lower case. Sites that are entries already are skipped.
 */
export function* convertSites(
  revision: Revision,
  names: readonly string[],
  certificateOf: CertificateOf,
): Steps<Conversion> {
  const { stored } = revision
  const expansion = yield* revision.expand()
  const refused = new Map<string, Message>()
  let candidates = yield* candidatesOf(revision, names, refused)
  const inbound = redirectsByTarget(stored)
  const plans = new Map<Candidate, Plan>()
  for (let round = 0; candidates.length > 0 && round < maxRounds; round++) {
    for (const candidate of candidates.filter((one) => !plans.has(one))) {
      const plan = planOf(expansion, candidate, inbound, certificateOf)
      if ('entry' in plan) plans.set(candidate, plan)
      else refused.set(candidate.hosts[0]!, plan)
      yield
    }
    candidates = candidates.filter((candidate) => plans.has(candidate))
    const chosen = withoutRedirected(candidates.map((one) => plans.get(one)!))
    if (chosen.length === 0) break
    const checked = yield* checkSteps(
      yield* withEntries(revision, chosen, certificateOf),
      Object.isFrozen(stored) ? revision : undefined,
    )
    const failures = checked.ok
      ? yield* differences(revision, revision.next(checked.document), chosen, certificateOf)
      : blamed(stored, chosen, checked.problems)
    if (checked.ok && failures.size === 0) {
      const added = new Set(chosen.map(({ entry }) => entry.name))
      return {
        document: checked.document,
        converted: checked.document.sites!.filter(({ name }) => added.has(name)),
        refused,
      }
    }
    for (const [{ candidate }, cause] of failures) {
      plans.delete(candidate)
      if (++candidate.failures === attempts.all) refused.set(candidate.hosts[0]!, cause)
    }
    candidates = candidates.filter(({ failures: count }) => count < attempts.all)
  }
  for (const { hosts } of candidates) refused.set(hosts[0]!, siteRuleMessages.convertAlone())
  return { document: stored, converted: [], refused }
}

/** Leaves out the sites that another one has in `redirectFrom`. In a chain of redirects, every second one remains. */
function withoutRedirected(plans: readonly Plan[]): Plan[] {
  const redirectedBy = (some: readonly Plan[]): ((plan: Plan) => boolean) => {
    const names = new Set(some.flatMap(({ entry }) => entry.redirectFrom ?? []))
    return ({ entry }) => entry.hosts.some((host) => names.has(host))
  }
  const isRedirected = redirectedBy(plans)
  const ends = plans.filter((plan) => !isRedirected(plan))
  const isTaken = redirectedBy(ends)
  const rest = plans.filter((plan) => isRedirected(plan) && !isTaken(plan))
  return ends.length === 0 || rest.length === 0 ? ends : [...ends, ...withoutRedirected(rest)]
}

function* candidatesOf(
  { stored, expanded: document }: Revision,
  names: readonly string[],
  refused: Map<string, Message>,
): Steps<Candidate[]> {
  const { byHost, byName } = siteIndexOf(stored.sites)
  const taken = new Set(byName.keys())
  const seen = new Set(
    stored.sites?.filter(hasRouting).flatMap(({ hosts, redirectFrom = [] }) => [...hosts, ...redirectFrom]),
  )
  const listed = new Set(siteNames(document))
  const candidates: Candidate[] = []
  for (const first of names) {
    if (seen.has(first)) continue
    yield
    const hosts = [...new Set([...aliasesOf(document, first), first])]
    for (const host of hosts) seen.add(host)
    const [policy, other] = new Set<SiteEntry>(hosts.flatMap((host) => byHost.get(host) ?? []))
    if (other !== undefined)
      refused.set(hosts[0]!, siteRuleMessages.dividedPolicy({ names: [policy!.name, other.name] }))
    else {
      const name = policy?.name ?? freeName(nameLike(hosts[0]!), taken)
      taken.add(name)
      const all = policy === undefined ? hosts : namesOf(policy)
      const spare =
        policy === undefined || partsOf(policy).some(hasBudget)
          ? []
          : all.filter((host) => host.startsWith('*.') && !listed.has(host))
      const rest =
        spare.length === 0 || spare.length === all.length
          ? undefined
          : { ...policy!, name: freeName(spare[0]!, taken), hosts: spare }
      if (rest !== undefined) taken.add(rest.name)
      candidates.push({ hosts: all.filter((host) => !rest?.hosts.includes(host)), name, policy, rest, failures: 0 })
    }
  }
  return candidates
}

/** The names whose routes redirect them to another, by that other. */
function redirectsByTarget({ listeners }: ConfigurationDocument): Map<string, Set<string>> {
  const names = new Map<string, Set<string>>()
  for (const route of listeners.flatMap(({ routes }) => routes.filter(isDomainRedirect)))
    for (const host of namesOf(route)) names.getOrInsert(route.redirect!.host!.toLowerCase(), new Set()).add(host)
  return names
}

function planOf(
  expansion: Expansion,
  candidate: Candidate,
  inbound: ReadonlyMap<string, ReadonlySet<string>>,
  certificateOf: CertificateOf,
): Plan | Message {
  const { hosts, name, policy, failures } = candidate
  const tables = tablesOf(expansion, hosts, failures < attempts.sharedMain, failures === attempts.redirectFrom)
  if (!Array.isArray(tables)) return tables
  const [table] = tables.filter(({ routes }) => routes.length > 0)
  if (table === undefined) return siteRuleMessages.noOwnRoute()
  const named: SiteEntry = { ...policy, name, hosts: [...hosts] }
  const sources = failures < attempts.redirectFrom ? [...(inbound.get(firstExactHost(named) ?? '') ?? [])] : []
  const redirectFrom = redirectedNames(expansion, named, tables, sources)
  const certificates =
    failures < attempts.certificate && certificatesOf([...hosts, ...redirectFrom], tables, certificateOf)
  const placed = withListen(
    expansion.document,
    { ...named, ...certificates, ...(redirectFrom.length > 0 && { redirectFrom }) },
    tables,
  )
  const entry = placed && withRouting(placed.site, tables, placed.homes)
  if (entry !== undefined) return { candidate, entry, tables }
  const { name: route } = table.routes.find(isCatchAll) ?? table.routes[0]!
  return siteRuleMessages.routeStays({ route, listener: table.listener.name, cause: siteRuleMessages.causeListeners() })
}

function* withEntries(
  revision: Revision,
  plans: readonly Plan[],
  certificateOf: CertificateOf,
): Steps<ConfigurationDocument> {
  const { stored } = revision
  const entries = new Map(plans.map(({ entry }) => [entry.name, entry]))
  const hosts = new Set(plans.flatMap(({ entry }) => [...entry.hosts, ...(entry.redirectFrom ?? [])]))
  const touched = new Set(plans.flatMap(({ tables }) => tables.map(({ listener }) => listener.name)))
  const left = new Set(plans.flatMap(({ tables }) => tables.flatMap((table) => table.left)))
  const withoutRoutes = (listener: Listener): Listener => ({
    ...listener,
    routes: listener.routes.flatMap((route) => {
      const others = route.hosts.filter((host) => left.has(route) || !hosts.has(host))
      return others.length === route.hosts.length ? route : others.length === 0 ? [] : { ...route, hosts: others }
    }),
  })
  let document: ConfigurationDocument = {
    ...stored,
    listeners: stored.listeners.map((listener) => (touched.has(listener.name) ? withoutRoutes(listener) : listener)),
    sites: [
      ...new Map([...(stored.sites ?? []).map((site) => [site.name, site] as const), ...entries]).values(),
      ...plans.flatMap(({ candidate }) => candidate.rest ?? []),
    ],
  }
  document = withAnchorsMoved(stored, document)
  const names = new Set(entries.keys())
  yield
  // The defaults of a site's servers would change the checks and retries that the routes' pools have had.
  const keeping = (pool: Fields): Fields =>
    revision.expansion.webPools.has(pool['name'] as string) ? pool : withoutWebDefaults(pool)
  document = mapNamedPools(yield* withOwnPools(document, names), [...entries.values()], keeping)
  document = yield* withOwnOrders(revision.next(document), names)
  return yield* withoutImpliedParts(revision.next(document), touched, certificateOf)
}

/** The plans that change where a name's requests go, or its certificate. */
function* differences(
  before: Revision,
  after: Revision,
  plans: readonly Plan[],
  certificateOf: CertificateOf,
): Steps<Map<Plan, Message>> {
  const failures = new Map<Plan, Message>()
  const onListener = Map.groupBy(
    plans.flatMap((plan) => plan.tables.map((table) => ({ plan, table }))),
    ({ table }) => table.listener,
  )
  const successors = new Map(after.expanded.listeners.map((listener) => [listener.name, listener]))
  for (const old of before.expanded.listeners.filter(isHttp)) {
    const placed = onListener.get(old) ?? []
    const next = successors.get(old.name)!
    const byHost = new Map(
      placed.flatMap(({ plan }) =>
        [...plan.entry.hosts, ...(plan.entry.redirectFrom ?? [])].map((host) => [host, plan] as const),
      ),
    )
    // The routes of exact names concern no other name.
    const broad = placed.filter(
      ({ plan, table }) => table.isDefault || plan.entry.hosts.some((host) => host.startsWith('*.')),
    )
    for (const host of broad.length === 0 ? byHost.keys() : new Set([...byHost.keys(), ...namesOn(old), unknownHost])) {
      yield
      const route = differingRoute(reachedRoutes(old, host), reachedRoutes(next, host))
      const cause =
        route !== undefined
          ? siteRuleMessages.routeStays({
              route: route.name,
              listener: old.name,
              cause: siteRuleMessages.causeOrder({ host }),
            })
          : old.protocol === 'https' &&
            certificateOf(old, host) !== certificateOf(next, host) &&
            siteRuleMessages.certificateChanges({ host, listener: old.name })
      if (cause === false) continue
      const covering = broad.filter(
        ({ plan, table }) => table.isDefault || plan.entry.hosts.some((one) => routeHostCovers(one, host)),
      )
      for (const plan of byHost.has(host)
        ? [byHost.get(host)!]
        : (covering.length > 0 ? covering : broad).map((one) => one.plan))
        if (!failures.has(plan)) failures.set(plan, cause)
    }
  }
  return failures.size > 0 ? failures : yield* guardChanges(before, after, plans)
}

/** The plans that may have changed the guards for unknown hosts: the guarded sites with copies, or else all. */
function* guardChanges(before: Revision, after: Revision, plans: readonly Plan[]): Steps<Map<Plan, Message>> {
  const listener = yield* listenerWithOtherGuards(before.effective, after.effective)
  if (listener === undefined) return new Map()
  const copying = plans.filter(({ entry, tables }) =>
    tables.some(({ routes }) => routes.some((route) => !listsAny(route, entry.hosts))),
  )
  const guarded = copying.filter(({ entry }) => guardsText(entry) !== '')
  const suspects = [guarded, copying, plans].find(({ length }) => length > 0)!
  return new Map(suspects.map((plan) => [plan, siteRuleMessages.guardsChange({ listener })]))
}

/** The plans whose entries are not valid. A problem elsewhere counts for all. */
function blamed(
  stored: ConfigurationDocument,
  plans: readonly Plan[],
  problems: readonly { field: string; message: string }[],
): Map<Plan, Message> {
  const order = [...new Set([...(stored.sites ?? []), ...plans.map(({ entry }) => entry)].map(({ name }) => name))]
  const causeOf = (problem: (typeof problems)[number]): Message =>
    commonMessages.verbatim({ text: messageAt(problem, 'message') })
  const byName = new Map(plans.map((plan) => [plan.entry.name, plan]))
  const failures = new Map<Plan, Message>()
  for (const problem of problems) {
    const name = order[Number(/^\/sites\/(\d+)/.exec(problem.field)?.[1])]
    const plan = byName.get(name ?? '')
    if (plan !== undefined && !failures.has(plan)) failures.set(plan, causeOf(problem))
  }
  return failures.size > 0 ? failures : new Map(plans.map((plan) => [plan, causeOf(problems[0]!)]))
}
