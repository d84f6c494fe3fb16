/** Reports the hosts that a change leaves without a valid certificate, or adds without one, which is a warning. */
import { X509Certificate } from 'node:crypto'
import { isIP } from 'node:net'
import { reviewMessages } from '../../../messages/en/review.ts'
import type { Steps } from '../../base/slices/steps.ts'
import { summariesOf, type CertificateSummary } from '../../base/x509/summary.ts'
import { ordersOf, type Order } from '../../config/schema/acme-orders.ts'
import type { EffectiveDocument, ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { isServing } from '../../config/schema/maintenance.ts'
import { reachedRoutes } from '../../config/sites/reach.ts'
import { isDenyRoute } from '../../config/values/guards.ts'
import { certificateCovers, routeHostsCovering } from '../../config/values/host-patterns.ts'
import { same } from '../../config/values/same.ts'
import type { ClusterState } from '../../state/machine/state.ts'
import { isValidAt, namesOf } from '../../traffic/proxy/tls/certificate-choice.ts'
import { StandIns } from '../../traffic/proxy/tls/stand-ins.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { listenerChanges, type ListenerChange } from './predecessors.ts'

/** The hosts of a stored certificate; none while it is not valid. Undefined: the certificate is not known. */
export type ValidNames = (certificate: string) => readonly string[] | undefined

interface Coverage {
  /** The hosts of the routes, each with the index of its first route. */
  readonly hosts: Map<string, number>
  readonly valid: Set<string>
  /** Also the hosts that ACME will order. */
  readonly expected: Set<string>
  /** The wildcards of routes that would match one of `expected`. */
  readonly wildcards: Set<string>
}

const leaves = new WeakMap<object, Omit<CertificateSummary, 'der'>>()

export function validNamesIn(store: Pick<ClusterState, 'certificate'>, epochMs: number): ValidNames {
  return (name) => {
    const stored = store.certificate(name)
    if (stored?.kind !== 'key-pair') return undefined
    if (!leaves.has(stored)) {
      const [summary] = summariesOf(stored.chain)
      if (summary === undefined) return undefined
      const { der, dnsNames = namesOf(new X509Certificate(der)), ...rest } = summary
      leaves.set(stored, { ...rest, dnsNames })
    }
    const leaf = leaves.get(stored)!
    return isValidAt(leaf, epochMs) ? leaf.dnsNames : []
  }
}

export function* uncoveredHosts(
  before: ExpandedDocument,
  after: ExpandedDocument,
  changes: readonly ListenerChange[],
  validNames: ValidNames,
  standIns: StandIns = new StandIns(),
): Steps<Hazard[]> {
  const [hard, soft]: [Hazard[], Hazard[]] = [[], []]
  const hasSameOrders = same(before.acme, after.acme)
  const [oldOrders, orders] = [ordersByName(before), ordersByName(after)]
  for (const { listener, former, field } of changes) {
    if (former !== undefined && hasSameOrders && hasSameCoverage(former, listener)) continue
    const now = yield* coverageOf(listener, orders, validNames, standIns)
    if (now === undefined) continue
    const old = former && (yield* coverageOf(former, oldOrders, validNames, standIns))
    const takesAll =
      listener.pool !== undefined || listener.routes.some((route) => route.hosts.length === 0 && !isDenyRoute(route))
    const isServed = (host: string): boolean => takesAll || routeHostsCovering(host).some((one) => now.hosts.has(one))
    for (const host of new Set([...now.hosts.keys(), ...(old?.valid ?? [])])) {
      yield
      const route = now.hosts.get(host)
      // The certificate of a site may be removed together with its route.
      if (route === undefined && (old!.hosts.has(host) || !isServed(host))) continue
      const describe = faultOf(host, old, now)
      if (describe === undefined) continue
      const isHard = describe !== reviewMessages.noCertificate || losesClients(host, changes)
      const list = isHard ? hard : soft
      if (list.length === maxHazards) continue
      list.push({
        kind: 'host-without-certificate',
        object: `${listener.name}/${host}`,
        field: route === undefined ? `${field}/tls/certificates` : `${field}/routes/${route}/hosts`,
        isHard,
        message: describe({ listener: listener.name, host }),
      })
      if (hard.length === maxHazards) return hard
    }
  }
  return [...hard, ...soft]
}

/** Whether the clients of a host that gains TLS cannot stay as they are: they are redirected, or were passed through. */
function losesClients(host: string, changes: readonly ListenerChange[]): boolean {
  const servesWithoutCertificate = (listener: Listener): boolean =>
    reachedRoutes(listener, host).some(
      (route) => isServing(route) && (listener.tls === undefined || route.passthrough === true),
    )
  return changes.some(
    ({ former, listener }) =>
      former !== undefined &&
      former !== listener &&
      servesWithoutCertificate(former) &&
      !servesWithoutCertificate(listener),
  )
}

/** The routes, as `listener/route`, that have one of the `uncoveredHosts`. */
export function* uncoveredRoutes(
  before: EffectiveDocument,
  after: EffectiveDocument,
  validNames: ValidNames,
  standIns?: StandIns,
): Steps<Set<string>> {
  const hazards = yield* uncoveredHosts(before, after, yield* listenerChanges(before, after), validNames, standIns)
  const hosts = new Set(hazards.map(({ object }) => object))
  const found = new Set<string>()
  for (const { name, routes } of hosts.size === 0 ? [] : after.listeners) {
    for (const route of routes) {
      if (route.hosts.some((host) => hosts.has(`${name}/${host.toLowerCase()}`))) found.add(`${name}/${route.name}`)
      yield
    }
  }
  return found
}

function faultOf(
  host: string,
  old: Coverage | undefined,
  now: Coverage,
): ((names: { listener: string; host: string }) => Hazard['message']) | undefined {
  if (old !== undefined && certificateCovers(old.valid, host) && certificateCovers(old.expected, host)) {
    if (!certificateCovers(now.expected, host)) return reviewMessages.certificateLost
    return certificateCovers(now.valid, host) ? undefined : reviewMessages.certificatePending
  }
  const lacks = ({ hosts, expected, wildcards }: Coverage): boolean =>
    hosts.has(host) && !certificateCovers(expected, host) && !wildcards.has(host)
  return lacks(now) && (old === undefined || !lacks(old)) ? reviewMessages.noCertificate : undefined
}

const ordersByName = (document: ExpandedDocument): Map<string, Order> =>
  new Map(ordersOf(document).map((order) => [order.name, order]))

/** Compares all that `coverageOf` reads of a listener. */
function hasSameCoverage(former: Listener, listener: Listener): boolean {
  if (former === listener) return true
  const inputsOf = (route: Route): unknown => [route.hosts, route.passthrough, isDenyRoute(route)]
  return (
    former.protocol === listener.protocol &&
    same(former.tls, listener.tls) &&
    former.routes.length === listener.routes.length &&
    former.routes.every((old, at) => old === listener.routes[at] || same(inputsOf(old), inputsOf(listener.routes[at]!)))
  )
}

/** Undefined: the listener does not terminate TLS, or one of its certificates is not known. */
function* coverageOf(
  { protocol, tls, routes }: Listener,
  orders: ReadonlyMap<string, Order>,
  validNames: ValidNames,
  standIns: StandIns,
): Steps<Coverage | undefined> {
  if (tls === undefined || (protocol !== 'https' && protocol !== 'tcp')) return undefined
  const coverage: Coverage = { hosts: new Map(), valid: new Set(), expected: new Set(), wildcards: new Set() }
  for (const name of tls.certificates) {
    const valid = validNames(name)
    const order = orders.get(name)
    const expected = order?.hosts ?? valid
    if (expected === undefined) return undefined
    for (const host of valid ?? []) coverage.valid.add(host)
    for (const host of order?.hosts ?? [])
      if (!certificateCovers(coverage.valid, host) && standIns.find(order!, host) !== undefined)
        coverage.valid.add(host)
    for (const host of expected) {
      coverage.expected.add(host)
      for (const wildcard of routeHostsCovering(host).slice(1)) coverage.wildcards.add(wildcard)
    }
    yield
  }
  for (const [at, route] of routes.entries()) {
    if (route.passthrough === true || isDenyRoute(route)) continue
    for (const host of route.hosts.map((one) => one.toLowerCase()))
      if (!coverage.hosts.has(host) && isIP(host) === 0 && !host.startsWith('[')) coverage.hosts.set(host, at)
    yield
  }
  return coverage
}
