/** Finds the fields of a pool that none of its listeners reads, by the `appliesToTraffic` annotation. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded } from '../../../messages/message.ts'
import { isForwarded, trafficOf, unusedPoolFields } from '../rules/field-traffic.ts'
import { poolsOfRoutes } from '../rules/pool-maps.ts'
import { poolsOfRoute } from '../rules/route.ts'
import type { TrafficKind } from '../schema/base/parts.ts'
import { poolReferencesOf } from '../schema/certificate-names.ts'
import type { ExpandedDocument, Listener, Problem } from '../schema/document.ts'
import { entriesWith } from '../values/per-part.ts'

interface IdleField {
  /** Equal for the same field of the same pool in another revision. */
  readonly key: string
  readonly isRefused: boolean
  readonly problem: Problem
}

const isHttp = ({ protocol }: Listener): boolean => protocol === 'http' || protocol === 'https'

/** By pool: the kinds of its traffic, other than HTTP requests. */
function layer4TrafficOf({ listeners }: ExpandedDocument): Map<string, Set<TrafficKind>> {
  const traffic = new Map<string, Set<TrafficKind>>()
  const add = (pools: readonly (string | undefined)[], kind: TrafficKind | undefined): void => {
    for (const pool of pools)
      if (pool !== undefined && kind !== undefined) traffic.getOrInsert(pool, new Set()).add(kind)
  }
  for (const listener of listeners) {
    if (!isHttp(listener)) add([listener.pool, ...listener.routes.flatMap(poolsOfRoute)], trafficOf(listener))
    for (const [, route] of entriesWith(listener.routes, 'passthrough'))
      if (route.passthrough === true) add(poolsOfRoute(route), 'tls-passthrough')
  }
  return traffic
}

/** Whether a pool may get HTTP requests: from a listener, from forward authentication, or from a script that names it. */
function httpUseTest(document: ExpandedDocument): (pool: string) => boolean {
  const routed = document.listeners.filter(isHttp).flatMap(({ pool, routes }) => [
    pool,
    ...poolsOfRoutes(
      routes.filter(({ passthrough }) => passthrough !== true),
      document,
    ),
  ])
  const ofFeatures = poolReferencesOf(document).filter(({ field }) => !/^\/(pools|listeners|sites)\//.test(field))
  const names = new Set([...routed, ...ofFeatures.map(({ text }) => text)])
  const quoted = (document.scripts ?? []).flatMap(({ source }) => source.match(/(?<=['"`])[\w-]+(?=['"`])/g) ?? [])
  return (pool) => names.has(pool) || quoted.includes(pool)
}

/** A pool without any listener is not judged, and neither is one that only gets HTTP requests, which use every such field. */
function idleFieldsOf(document: ExpandedDocument): IdleField[] {
  const traffic = layer4TrafficOf(document)
  if (traffic.size === 0) return []
  let getsHttp: ((pool: string) => boolean) | undefined
  return document.pools.flatMap((pool, index) => {
    const ofListeners = [...(traffic.get(pool.name) ?? [])]
    if (ofListeners.length === 0 || pool.managedBy !== undefined) return []
    const kinds: TrafficKind[] = pool.xds === undefined ? ofListeners : [...ofListeners, 'xds']
    const unused = unusedPoolFields(pool, kinds)
    if (unused.length === 0 || (getsHttp ??= httpUseTest(document))(pool.name)) return []
    return unused.map(({ pointer, label, annotations: { notApplicable, appliesToTraffic = [] } }) => {
      const message =
        notApplicable ??
        rulesMessages.poolFieldUnused({
          pool: pool.name,
          traffic: ofListeners.map((kind) => (isForwarded(kind) ? `forward: ${kind}` : kind)).join(', '),
          users: appliesToTraffic.filter((kind) => kind !== 'xds').join(', '),
        })
      return {
        key: `${pool.name} ${label}`,
        isRefused: notApplicable !== undefined || ofListeners.every(isForwarded),
        problem: { field: `/pools/${index}/${pointer}`, ...coded('message', message) },
      }
    })
  })
}

/**
 * The idle fields of pools that only the kernel forwards to, and those with `notApplicable`.
 * @param current the applied document, whose idle fields are not reported
 */
export function idlePoolFieldErrors(document: ExpandedDocument, current?: ExpandedDocument): Problem[] {
  const refused = idleFieldsOf(document).filter(({ isRefused }) => isRefused)
  if (refused.length === 0) return []
  const stored = new Set(current && idleFieldsOf(current).map(({ key }) => key))
  return refused.filter(({ key }) => !stored.has(key)).map(({ problem }) => problem)
}

/** The other idle fields, such as `keepAlive` for a tcp listener. Files for earlier releases have them, and keep working. */
export const idlePoolFieldWarnings = (document: ExpandedDocument): Problem[] =>
  idleFieldsOf(document)
    .filter(({ isRefused }) => !isRefused)
    .map(({ problem }) => problem)
