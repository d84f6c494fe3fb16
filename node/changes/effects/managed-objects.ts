/** What a change does to the objects of other writers. Pure. */
import { writersMessages } from '../../../messages/en/writers.ts'
import type { Message } from '../../../messages/message.ts'
import { connectionOfOwner, controllersOf, managedObjects } from '../../config/change/managed.ts'
import { userChanges } from '../../config/change/rebase.ts'
import type { ConfigurationDocument, Listener } from '../../config/schema/document.ts'
import { placesOf } from '../../config/values/listener-address.ts'
import type { Hazard } from '../review/model/hazard.ts'

const maxPaths = 8

export const pathList = (paths: readonly string[]): string =>
  paths.slice(0, maxPaths).join(', ') + (paths.length > maxPaths ? ', …' : '')

/**
 * Returns at most two effects for each manager, removals first.
 * @param writer the manager that makes the change
 * @param isWhole the change is a complete file, whose author may not know the objects that it omits
 */
export function managerEffects(
  old: ConfigurationDocument,
  next: ConfigurationDocument,
  managers: ReadonlyMap<string, string>,
  writer: string | undefined,
  isWhole: boolean,
): Hazard[] {
  const kept = controllersOf(next)
  const effects = controllersOf(old)
    .filter((name) => !kept.includes(name))
    .map((name) => {
      const total = Object.values(managedObjects(old, (owner) => connectionOfOwner(owner) === name)).flat().length
      return hazardOf('removed', `kubernetes/${name}`, writersMessages.controllerRemoved({ name, total }), total > 0)
    })
  const changed = managers.size === 0 ? [] : userChanges(old, next)
  const added = new Set(
    changed.flatMap(({ path, before, after }) => (before === undefined ? identityOf(path, after) : [])),
  )
  const foreign = changed.filter(
    ({ path, before }) => before !== undefined && managers.has(path) && managers.get(path) !== writer,
  )
  for (const action of ['removed', 'changed'] as const) {
    const changes = foreign.filter(({ after }) => (after === undefined) === (action === 'removed'))
    for (const [manager, own] of Map.groupBy(changes, ({ path }) => managers.get(path)!)) {
      const all = new Set(own.map(({ path }) => path))
      // A pool or listener stands for its members or routes.
      const paths = [...all].filter((path) => !all.has(path.split('/').slice(0, -2).join('/')))
      const message = action === 'removed' ? writersMessages.removed : writersMessages.changed
      // Whether a pool can do without a member is for `pool-empty` to say.
      const isLost = ({ path, before }: (typeof own)[number]): boolean =>
        !/^pools\/[^/]+\/members\//.test(path) && !added.has(identityOf(path, before))
      const isHard = isWhole && action === 'removed' && own.some(isLost)
      effects.push(hazardOf(action, manager, message({ manager, total: paths.length, paths: pathList(paths) }), isHard))
    }
  }
  return effects
}

/** Equal for an object before and after a rename. A listener may change at the same time, because its routes count separately. */
function identityOf(path: string, object: unknown): string {
  if (!/^listeners\/[^/]+$/.test(path)) return JSON.stringify({ ...(object as object), name: undefined })
  const listener = object as Listener
  return JSON.stringify([placesOf(listener), listener.port, listener.protocol])
}

function hazardOf(action: 'removed' | 'changed', object: string, message: Message, isHard: boolean): Hazard {
  return { kind: `managed-${action}`, object, isHard, message }
}
