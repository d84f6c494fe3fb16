/** The references to access lists. Pure. */
import type { AnyDocument, Listener } from '../../../../node/api/contract/types.ts'
import { changeSiteParts, siteUsers } from './sites.ts'

type Owner = Pick<Listener, 'access'>

const hasList = ({ access }: Owner, name: string): boolean =>
  access?.allowLists?.includes(name) === true || access?.denyLists?.includes(name) === true

/** The listeners, routes, sites and paths that name the list. */
export function usersOfAccessList(document: AnyDocument, name: string): string[] {
  const uses = (owner: Owner): boolean => hasList(owner, name)
  const users = document.listeners.flatMap((listener) => {
    const lists = [listener.allow, listener.deny, listener.clientAddress?.trustedLists]
    return [
      ...(uses(listener) || lists.some((names) => names?.includes(name)) ? [listener.name] : []),
      ...listener.routes.filter(uses).map((route) => `${listener.name}/${route.name}`),
    ]
  })
  return [...users, ...siteUsers(document, uses)]
}

/** Renames the list at an index. Its users follow, unless another list has the old or the new name. */
export function renameAccessList(document: AnyDocument, at: number, name: string): AnyDocument {
  const lists = document.accessLists ?? []
  const before = lists[at]!.name
  const accessLists = lists.with(at, { ...lists[at]!, name })
  if (lists.some((list, index) => index !== at && [before, name].includes(list.name)))
    return { ...document, accessLists }
  const named = (names: readonly string[]): string[] => names.map((one) => (one === before ? name : one))
  const rename = <Part extends Owner>(owner: Part): Part => {
    if (!hasList(owner, before)) return owner
    const access = { ...owner.access }
    for (const field of ['allowLists', 'denyLists'] as const) if (access[field]) access[field] = named(access[field])
    return { ...owner, access }
  }
  const listeners = document.listeners.map((listener) => ({
    ...rename(listener),
    ...(listener.allow && { allow: named(listener.allow) }),
    ...(listener.deny && { deny: named(listener.deny) }),
    ...(listener.clientAddress && {
      clientAddress: { ...listener.clientAddress, trustedLists: named(listener.clientAddress.trustedLists) },
    }),
    routes: listener.routes.map(rename),
  }))
  const listSources = document.listSources?.map((one) =>
    one.accessList === before ? { ...one, accessList: name } : one,
  )
  return changeSiteParts({ ...document, accessLists, listeners, ...(listSources && { listSources }) }, rename)
}
