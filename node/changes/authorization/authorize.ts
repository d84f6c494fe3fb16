/** Decides whether a principal may make a configuration change or purge the cache. */
import { apiMessages } from '../../../messages/en/api.ts'
import type { Message } from '../../../messages/message.ts'
import { connectionOfOwner, managedObjects, withManaged } from '../../config/change/managed.ts'
import type { AdministratorOnly } from '../../config/schema/base/parts.ts'
import type { ConfigurationDocument, ExpandedDocument } from '../../config/schema/document.ts'
import { same } from '../../config/values/same.ts'
import { changedReference } from './administrator-references.ts'
import { bypassedScript, exposedSocket } from './administrator-routes.ts'
import { administratorSections, changedSection } from './administrator-sections.ts'
import { divertedMonitor } from './monitor-paths.ts'
import { hasRole, type Principal, type UserPrincipal } from './principal.ts'
import { grantMessages } from '../../../messages/en/grants.ts'
import { scopeOf, siteOfHost } from './grant-scope.ts'
import { ungrantedChange } from './granted-changes.ts'
import { bypassedSiteScript } from './administrator-sites.ts'
import { storedPointer } from '../../config/expansion/origins.ts'
import { pointerIn } from '../../config/change/objects.ts'
import type { Revision } from '../../config/revision/revision.ts'

/** Why a change is refused, as a response (`forbidden`) and as a clause for other messages (`skipped`). */
export type Denial = Pick<AdministratorOnly, 'forbidden' | 'skipped'>

/** A denial that gives only its cause, without advice on what to send. */
export const denialOf = (cause: Message): Denial => ({ forbidden: apiMessages.unchanged({ cause }), skipped: cause })
const signInSections = administratorSections.filter(({ grantsAccess }) => grantsAccess === true)
/** A site that is redirected has no routes, but serves its directories again when the redirect ends. */
const siteFileSections = administratorSections.filter(({ keys }) => keys[0] === 'sites' && keys.includes('static'))

/** Why `principal` may not replace `before` with `after`; undefined if it may. */
export function authorize(principal: Principal, before: Revision, after: Revision): Denial | undefined {
  if ('controller' in principal) {
    const name = principal.controller
    if (same(notManagedBy(name, before.stored), notManagedBy(name, after.stored))) return undefined
    return denialOf(apiMessages.controllerScope({ name }))
  }
  if (!hasRole(principal, 'operator')) {
    const grants = principal.grants?.() ?? []
    const cause = grants.length === 0 ? apiMessages.changeNeedsOperator() : ungrantedChange(grants, before, after)
    if (cause !== undefined) return denialOf(cause)
  }
  // A grant never allows more than the operator role.
  if (!hasRole(principal, 'administrator')) return authorizeOperator(before, after)
  // A token that is limited to topics would gain full access by changing who can sign in.
  return (principal.token?.topics.length ?? 0) > 0
    ? changedSection(signInSections, before.stored, after.stored)
    : undefined
}

/** Why `principal` may not purge responses of these lowercase hosts, or of any host; undefined if it may. */
export function authorizePurge(
  principal: UserPrincipal,
  hosts: readonly string[] | 'any',
  active: Revision,
): Message | undefined {
  if (hasRole(principal, 'operator')) return undefined
  if (hosts === 'any') return grantMessages.purgeScope()
  const { sites } = scopeOf(principal.grants?.() ?? [], 'purge', active)
  const site = hosts.map((host) => siteOfHost(host, active)).find((name) => !sites.has(name))
  return site === undefined ? undefined : denialOf(grantMessages.notOnSite({ right: 'purge', site })).forbidden
}

/** Refuses changes to administrator-only settings, and to the objects that they depend on. */
function authorizeOperator(active: Revision, draft: Revision): Denial | undefined {
  const [before, after] = [active.expanded, draft.expanded]
  // Disabling an object acts like removing it, and a disabled object must be safe to enable, so both forms count.
  const [was, now] = [active.effective, draft.effective]
  const denial = protectedChange(before, after, draft) ?? changedSection(siteFileSections, active.stored, draft.stored)
  return denial ?? (was === before && now === after ? undefined : protectedChange(was, now, draft))
}

/** @param after a form of `draft` */
function protectedChange(before: ExpandedDocument, after: ExpandedDocument, draft: Revision): Denial | undefined {
  const section = changedSection(administratorSections, before, after)
  if (section !== undefined) return section
  const reference =
    changedReference(before, after) ??
    exposedSocket(before, after) ??
    bypassedScript(before, after) ??
    bypassedSiteScript(before, after) ??
    divertedMonitor(before, after)
  if (reference === undefined) return undefined
  const field = storedPointer(draft.expansion, pointerIn(draft.expanded, after, reference.field))
  return denialOf(apiMessages.administratorReference({ ...reference, field }))
}

/** Everything except a controller's own objects. Optional lists come and go with those, so empty equals absent. */
function notManagedBy(controller: string, document: ConfigurationDocument): unknown {
  const others = managedObjects(document, (owner) => connectionOfOwner(owner) !== controller)
  const { accessLists = [], authProviders = {}, ...rest } = withManaged(document, [others])
  return [rest, accessLists, Object.entries(authProviders as object).filter(([, list]) => !same(list, []))]
}
