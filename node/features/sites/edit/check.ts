/** Checks with the walk and the proxy's certificate selection that an edit has its result, and changes no other site. */
import type { Message } from '../../../../messages/message.ts'
import type { Steps } from '../../../base/slices/steps.ts'
import type { ConfigurationDocument, Listener } from '../../../config/schema/document.ts'
import { isServing } from '../../../config/schema/maintenance.ts'
import { isExtension } from '../../../config/stored-copies/format/extensions.ts'
import { type HttpListener, isHttp, namesOn, reachedRoutes, routesWithDefault } from '../../../config/sites/reach.ts'
import { isUnconditional, poolsOf } from '../../../config/sites/route-hosts.ts'
import { asRoute, conditionsIn, rulesFor } from '../../../config/sites/rule-effects.ts'
import { unknownHost } from '../../../config/sites/derived-guards.ts'
import { isDenyRoute } from '../../../config/values/guards.ts'
import { same } from '../../../config/values/same.ts'
import { RoutePlans } from '../../../traffic/proxy/control/walk.ts'
import { isValidAt } from '../../../traffic/proxy/tls/certificate-choice.ts'
import { siteMessages } from '../messages/en.ts'
import { selectionOf } from '../../../traffic/certificates/selection.ts'
import { urlOf } from '../site.ts'
import { checkAllowedClients } from './allowed-clients.ts'
import { neighborsOn, tlsListenersOf } from './certificates.ts'
import { stateCoverage } from './coverage.ts'
import type { SiteDraft } from './draft.ts'
import { checkMounts } from './mounts.ts'
import { isSameOutcome, type Observation, probesFor, routerOf } from './probes.ts'

/**
 * Adds the first fault to the draft's problems.
 * @param next the draft's document after validation
 * @returns the results to state
 */
export function* checkResult(draft: SiteDraft, next: ConfigurationDocument): Steps<Message[]> {
  const { document } = draft.original
  const members = new Map(next.pools.map((pool) => [pool.name, pool.members]))
  const changedPools = new Set<string>()
  for (const pool of document.pools) {
    if (!same(pool.members, members.get(pool.name))) changedPools.add(pool.name)
    yield
  }
  const statements = new Map<string, Message>()
  const plans = new RoutePlans()
  const listeners = new Map(next.listeners.filter(isHttp).map((listener) => [listener.name, listener]))
  for (const old of document.listeners.filter(isHttp)) {
    yield
    const listener = listeners.get(old.name) ?? { ...old, routes: [] }
    if (
      !same(old.routes, listener.routes) ||
      draft.isOn(old) ||
      routesWithDefault(old)
        .flatMap(poolsOf)
        .some((pool) => changedPools.has(pool))
    )
      yield* checkRoutes(draft, { old, listener, next, plans, changedPools, statements })
    if (!same(old.tls, listener.tls) || (draft.certificate !== undefined && draft.isOn(old)))
      yield* checkCertificates(draft, old, listener)
    if (draft.out.problems.length > 0) return []
  }
  yield* checkAllowedClients(draft, next)
  yield* checkMounts(draft, next, statements)
  if (draft.out.problems.length > 0) return []
  yield* stateCoverage(draft, next, statements)
  draft.out.warnings.push(...statements.values())
  const { claims, certificate: name, hosts } = draft
  return [
    ...new Map(claims.map(({ text }) => [text.text, text])).values(),
    ...draft.results,
    ...statements.values(),
    ...(name === undefined ? [] : [siteMessages.resultCertificate({ hosts, name })]),
  ]
}

interface ListenerChange {
  readonly old: HttpListener
  readonly listener: HttpListener
  readonly next: ConfigurationDocument
  readonly plans: RoutePlans
  readonly changedPools: ReadonlySet<string>
  /** Collects the statements about unknown hosts, each once. */
  readonly statements: Map<string, Message>
}

function* checkRoutes(draft: SiteDraft, change: ListenerChange): Steps {
  const { old, listener, next, plans, changedPools, statements } = change
  const [before, after] = [yield* routerOf(draft.original.document, old, plans), yield* routerOf(next, listener, plans)]
  const own = new Set([...draft.original.hosts, ...draft.hosts, ...draft.redirectedHosts])
  const checked = new Set<string>()
  const [former, extensions] = [old.routes.filter(isExtension), listener.routes.filter(isExtension)]
  const changedExtensions = same(former, extensions) ? [] : [...former, ...extensions]
  const keepsRules = same(old.rules, listener.rules)
  const added = new Set(draft.hosts).difference(new Set(draft.original.hosts))
  for (const host of new Set([...own, ...namesOn(old), unknownHost])) {
    yield
    const [from, to] = [reachedRoutes(old, host), reachedRoutes(listener, host)]
    const rules = keepsRules ? [] : rulesFor(listener.rules, host)
    const changesRules = !keepsRules && rules.length !== rulesFor(old.rules, host).length
    if (
      !changesRules &&
      !(own.has(host) && draft.isOn(old)) &&
      changedExtensions.length === 0 &&
      same(from, to) &&
      !from.flatMap(poolsOf).some((pool) => changedPools.has(pool))
    )
      continue
    // Hosts with the same routes have the same outcomes.
    const key = [
      own.has(host),
      host === unknownHost,
      changesRules && host,
      ...from.map(({ name }) => name),
      '',
      ...to.map(({ name }) => name),
    ].join()
    if (checked.has(key) || from.length + to.length === 0) continue
    checked.add(key)
    const tested = new Set([...from, ...to, ...changedExtensions, ...rules.flatMap(conditionsIn).map(asRoute)])
    for (const probe of yield* probesFor(tested)) {
      const afterFor = (name: string) => after(name, probe)
      const seen = { ...probe, listener, host, before: before(host, probe), after: afterFor(host), afterFor }
      if (host === unknownHost && [seen.before.route, seen.after.route].some(isExtension))
        stateExtension(seen, statements)
      else judge(draft, own.has(host), urlOf(host, listener) + probe.path.slice(1), seen)
      // The pools that a new name reached before are not the site's.
      for (const name of added.has(host) ? [] : poolsLeftOpen(seen))
        statements.set(`${old.name} ${name}`, siteMessages.resultOtherHosts({ name, listener: old.name }))
      if (draft.out.problems.length > 0) return
      yield
    }
  }
}

function stateExtension(
  { listener: { name: listener }, before, after }: Observation,
  statements: Map<string, Message>,
): void {
  if (!isExtension(before.route)) statements.set(`+${listener}`, siteMessages.resultUnknownHosts({ listener }))
  if (!isExtension(after.route)) statements.set(`-${listener}`, siteMessages.resultUnknownHostsOpen({ listener }))
}

/** The pools that the edit keeps a request from, but that it still reaches under a name that no route lists. */
function poolsLeftOpen({ before, after, afterFor }: Observation): readonly string[] {
  if (before.isClosed || !after.isClosed) return []
  const other = afterFor(unknownHost)
  return other.isClosed ? [] : before.reached.filter((name) => other.reached.includes(name))
}

function judge({ claims, bypassed, hosts, out }: SiteDraft, isOwn: boolean, url: string, seen: Observation): void {
  const {
    before,
    after,
    host,
    listener: { name: listener },
  } = seen
  const claim = isOwn ? claims.findLast((one) => one.covers(seen)) : undefined
  if (claim === undefined) {
    if (!isSameOutcome(before, after) || before.ruleStatus !== after.ruleStatus)
      out.refuse(claims[0]?.field ?? '', siteMessages.changesOthers({ url, listener }))
  } else if (!claim.holds(seen))
    out.refuse(claim.field, siteMessages.noEffect({ url, listener, route: after.route?.name ?? '-' }))
  else if (before.route !== undefined && after.route !== undefined && hosts.includes(host)) {
    const { name: route } = before.route
    const isOpened = isDenyRoute(before.route) && !isUnconditional(before.route) && isServing(after.route)
    if (isOpened && !isExtension(before.route) && !bypassed.includes(route))
      out.refuse('/bypass', siteMessages.wouldBypass({ route, listener }))
  }
}

function* checkCertificates(draft: SiteDraft, old: Listener, { name: listener, tls }: Listener): Steps {
  if (old.tls === undefined || tls === undefined) return
  const { certificate: name, hosts, store, out } = draft
  const [before, after] = [yield* selectionOf(old.tls, store), yield* selectionOf(tls, store)]
  const validity = name === undefined ? undefined : store.validityOf?.(name)
  if (validity !== undefined && !isValidAt(validity, Date.now()))
    return out.refuse('/certificate', siteMessages.certificateInvalid({ name: name! }))
  const missed = hosts.find((host) => after(host) !== name)
  if (name !== undefined && missed !== undefined && tlsListenersOf(draft).some((one) => one.name === listener))
    return out.refuse('/certificate', siteMessages.certificateNotServed({ name, host: missed }))
  const host = (yield* neighborsOn(draft, old)).find((one) => before(one) !== undefined && before(one) !== after(one))
  if (host !== undefined) out.refuse('/certificate', siteMessages.changesCertificate({ host, listener }))
}
