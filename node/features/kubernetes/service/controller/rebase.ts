/** Keeps a controller's plan usable while others change their own objects. The next pass takes their changes into account. */
import type { Steps } from '../../../../base/slices/steps.ts'
import { connectionOfOwner, managedObjects, withManaged, type ObjectLists } from '../../../../config/change/managed.ts'
import type { ConfigurationDocument } from '../../../../config/schema/document.ts'
import { checkSteps } from '../../../../config/validate.ts'
import { same } from '../../../../config/values/same.ts'
import type { Revision } from '../../../../config/revision/revision.ts'

/**
 * `current` with the connection's objects of `planned`. Undefined if that is invalid, or if the connections or those
 * objects have changed since `base`.
 */
export function* rebasePlan(
  connection: string,
  base: ConfigurationDocument,
  planned: ConfigurationDocument,
  active: Revision,
): Steps<ConfigurationDocument | undefined> {
  const current = active.stored
  const isOwn = (owner: string): boolean => connectionOfOwner(owner) === connection
  const own = (document: ConfigurationDocument): ObjectLists => managedObjects(document, isOwn)
  if (!same(base.discovery, current.discovery) || !same(own(base), own(current))) return undefined
  const others = managedObjects(current, (owner) => !isOwn(owner))
  const result = yield* checkSteps(withManaged(current, [others, own(planned)]), active)
  return result.ok ? result.document : undefined
}
