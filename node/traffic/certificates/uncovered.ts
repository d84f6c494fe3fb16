/** Watches for the hosts of TLS listeners that have no valid certificate. */
import { isIP } from 'node:net'
import type { Steps } from '../../base/slices/steps.ts'
import { ordersOf, type Order } from '../../config/schema/acme-orders.ts'
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import { routeHostsCovering, wildcardOf } from '../../config/values/host-patterns.ts'
import type { UncoveredHost } from '../../observe/findings/finding.ts'
import type { StoredCertificate } from '../../state/types.ts'
import { StandIns } from '../proxy/tls/stand-ins.ts'
import { servedHosts, validSelectionOf } from './hosts.ts'
import { selectionOf, storeOf, type KeyPairs } from './selection.ts'

/** An order may wait 10 minutes for its DNS records. One that fails raises `acme-failing` much sooner. */
export const orderGraceMs = 15 * 60_000

export class UncoveredHosts {
  /** By listener. Without hosts whose certificate has expired, which `certificate-expired` reports. */
  byListener: ReadonlyMap<string, readonly UncoveredHost[]> = new Map()
  /** By listener and host: when it was first seen waiting for ACME. */
  #waitingSinceMs = new Map<string, number>();

  /** @param nowMs monotonic */
  *update(
    document: EffectiveDocument,
    certificates: readonly StoredCertificate[],
    nowMs: number,
    standIns: StandIns = new StandIns(),
  ): Steps {
    const store = storeOf(certificates)
    const orders = new Map(ordersOf(document).map((order) => [order.name, order]))
    const byListener = new Map<string, UncoveredHost[]>()
    const waiting = new Map<string, number>()
    for (const listener of document.listeners)
      for (const uncovered of yield* uncoveredOn(listener, store, orders)) {
        const key = `${listener.name} ${uncovered.host}`
        if (uncovered.order !== undefined) {
          if (standIns.find(orders.get(uncovered.order)!, uncovered.host) !== undefined) continue
          waiting.set(key, this.#waitingSinceMs.get(key) ?? nowMs)
          if (nowMs - waiting.get(key)! < orderGraceMs) continue
        }
        byListener.getOrInsert(listener.name, []).push(uncovered)
      }
    this.byListener = byListener
    this.#waitingSinceMs = waiting
  }
}

function* uncoveredOn(
  { tls, protocol, pool, routes, managedBy }: Listener,
  store: Required<KeyPairs>,
  orders: ReadonlyMap<string, Order>,
): Steps<UncoveredHost[]> {
  // A controller reports the certificates of its hosts in Kubernetes, where a host may be meant for HTTP only.
  if (tls === undefined || (protocol !== 'https' && protocol !== 'tcp') || managedBy !== undefined) return []
  const select = yield* selectionOf(tls, store)
  const selectValid = yield* validSelectionOf(tls, store)
  const ordered = new Map<string, string>()
  const names = new Set<string>()
  for (const name of tls.certificates) {
    for (const host of orders.get(name)?.hosts ?? []) ordered.set(host, name)
    for (const host of store.hostsOf(name) ?? []) names.add(host)
    yield
  }
  const known = names.union(ordered)
  // A route's wildcard may stand for only the names that the certificates have.
  const wildcards = new Set([...known].flatMap((host) => routeHostsCovering(host).slice(1)))
  const uncovered: UncoveredHost[] = []
  for (const host of (yield* servedHosts({ routes, ...(pool !== undefined && { pool }) }, known)).keys()) {
    yield
    if (isIP(host) !== 0 || host.startsWith('[') || selectValid(host) !== undefined) continue
    if (wildcards.has(host) && !known.has(host)) continue
    const invalid = select(host)
    if (invalid !== undefined && store.validityOf(invalid).notAfterEpochMs <= Date.now()) continue
    const order = ordered.get(host) ?? ordered.get(wildcardOf(host))
    uncovered.push({ host, order })
  }
  return uncovered
}
