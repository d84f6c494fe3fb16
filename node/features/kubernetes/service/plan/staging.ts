/**
 * A new pool has no members until discovery has reported its pods. Routes that moved to it in the same revision would
 * respond with 503 meanwhile, so the pool gets a revision of its own first.
 */
import { managedObjects, withManaged } from '../../../../config/change/managed.ts'
import { newerFields } from '../../../../config/levels.ts'
import { sourceKey } from '../../../../config/rules/discovery.ts'
import { poolsOfRoute } from '../../../../config/rules/route.ts'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import { checkSteps } from '../../../../config/validate.ts'
import type { Steps } from '../../../../base/slices/steps.ts'
import { ownerOf } from '../model/names.ts'
import type { Revision } from '../../../../config/revision/revision.ts'

export interface Staging {
  /** The current document plus the new pools. Undefined: it has them already, or has no room for them. */
  readonly document: ConfigurationDocument | undefined
  /** The discovery results to wait for before the routes change. */
  readonly keys: readonly string[]
}

/** What must precede the change from `active` to `planned`. @param level the cluster's command level */
export function* stagePools(
  active: Revision,
  planned: ConfigurationDocument,
  connection: string,
  level: number,
): Steps<Staging> {
  const current = active.stored
  const owners = [ownerOf(connection, 'Ingress'), ownerOf(connection, 'Gateway')]
  const [before, after] = [current, planned].map(({ listeners, authProviders }) => {
    const authPools =
      authProviders?.forward.flatMap(({ managedBy, pool }) => (managedBy === undefined ? [] : pool)) ?? []
    const own = listeners.filter(({ managedBy }) => owners.some((owner) => managedBy?.startsWith(owner)))
    return new Set(own.flatMap(({ pool, routes }) => routes.flatMap(poolsOfRoute).concat(pool ?? [])).concat(authPools))
  })
  yield
  const incoming = planned.pools.filter(
    ({ name, discover }) => discover !== undefined && after!.has(name) && !before!.has(name),
  )
  const nothing = { document: undefined, keys: [] }
  // Without a route to a pool, there is no traffic to interrupt.
  if (before!.size === 0 || incoming.length === 0) return nothing
  const keys = incoming.flatMap(({ name, discover = [] }) => discover.map((source) => sourceKey(name, source.name)))
  const present = new Set(current.pools.map(({ name }) => name))
  const pools = incoming.filter(({ name }) => !present.has(name))
  if (pools.length === 0) return { document: undefined, keys }
  yield
  const result = yield* checkSteps(withManaged(current, [managedObjects(current, () => true), { pools }]), active)
  return result.ok && newerFields(result.document, level).length === 0 ? { document: result.document, keys } : nothing
}
