/** Changes which clients may use a site or one of its paths. Pure. */
import { ProblemList } from '../../../config/schema/complete.ts'
import type { SitePolicy } from '../../../config/schema/site.ts'
import { checkNetwork } from '../../../config/values/cidr.ts'
import { isEnabled } from '../../../config/values/guards.ts'
import { without } from '../../../config/values/fields.ts'
import type { AccessBody, SiteSettings } from '../api-schemas.ts'
import { prefixOf } from '../../../config/sites/route-paths.ts'
import { siteMessages } from '../messages/en.ts'
import type { SiteDraft } from './draft.ts'
import {
  changeEntry,
  coveringEntries,
  namesBelow,
  ownEntries,
  pathIn,
  plainPathsOf,
  lowerPrefixOf,
  withoutSpareExceptions,
  withPath,
} from './entries.ts'
import { readPath } from './path-rules.ts'

type Access = SitePolicy['access']
type Clients = Record<'allow' | 'deny', readonly string[]>

/** Names of access lists have neither dots nor colons. */
const isAddress = (client: string): boolean => /[.:]/.test(client)

const keyOf = (client: string): string => client.toLowerCase().replace(client.includes(':') ? /\/128$/ : /\/32$/, '')

const clientsOf = (access: Access): Clients => ({
  allow: [...(access?.allowLists ?? []), ...(access?.allowSources ?? [])],
  deny: [...(access?.denyLists ?? []), ...(access?.denySources ?? [])],
})

export const accessOf = (draft: SiteDraft): SiteSettings['access'] =>
  ownEntries(draft)
    .flatMap((entry) => [{ ...entry, path: '/' }, ...plainPathsOf(entry)])
    .filter(({ access }) => isEnabled(access))
    .map(({ path, access }) => ({ path, ...clientsOf(access) }))
    .filter(({ allow, deny }) => allow.length + deny.length > 0)

export function setAccess(draft: SiteDraft, body: AccessBody): void {
  const { host, out } = draft
  const [entry, other] = ownEntries(draft)
  if (other !== undefined) return out.refuse('', siteMessages.dividedPolicy())
  const typed = body.path === undefined || /^\/\*?$/.test(body.path) ? '' : readPath(draft, body.path, '/path')
  if (typed === undefined) return
  // A guard holds in every letter case, so another spelling means the same list.
  const guarded = plainPathsOf(entry).find(
    (one) => one.access !== undefined && lowerPrefixOf(one.path) === lowerPrefixOf(typed),
  )
  const path = typed === '' || guarded === undefined ? typed : prefixOf(guarded.path)
  const stored = (path === '' ? entry : pathIn(entry, path))?.access
  const old = isEnabled(stored) ? stored : undefined
  const before = clientsOf(body.clear === true ? undefined : old)
  const allow = changedList(draft, before.allow, body, 'allow', 'removeAllow')
  const deny = changedList(draft, before.deny, body, 'deny', 'removeDeny')
  if (before.allow.length > 0 && allow.length === 0) out.refuse('/removeAllow', siteMessages.lastAllowed())
  if (out.problems.length > 0) return
  warnOfOthers(draft, entry, path)
  const access = withClients(old, { allow, deny })
  const change = <Part extends object>(part: Part): Part => (access ? { ...part, access } : without(part, 'access'))
  changeEntry(draft, (one) => withoutSpareExceptions(path === '' ? change(one) : withPath(one, path, change), 'access'))
  if (body.allow !== undefined) draft.allowed = { path, clients: body.allow }
  const place = host + path
  if (allow.length > 0) draft.results.push(siteMessages.resultAllowed({ place, clients: allow }))
  if (deny.length > 0) draft.results.push(siteMessages.resultDenied({ place, clients: deny }))
  if (allow.length + deny.length === 0) draft.results.push(siteMessages.resultNoClients({ place }))
  draft.results.push(...out.warnings)
}

function changedList(
  { document, out }: SiteDraft,
  old: readonly string[],
  body: AccessBody,
  add: 'allow' | 'deny',
  remove: 'removeAllow' | 'removeDeny',
): string[] {
  const clients = new Map(old.map((client) => [keyOf(client), client]))
  const networks = new ProblemList()
  for (const [at, client] of (body[remove] ?? []).entries())
    if (!clients.delete(keyOf(client))) out.refuse(`/${remove}/${at}`, siteMessages.notListed({ client }))
  for (const [at, client] of (body[add] ?? []).entries()) {
    if (isAddress(client)) checkNetwork(client, `/${add}/${at}`, networks)
    else if (document.accessLists?.some(({ name }) => name === client) !== true)
      out.refuse(`/${add}/${at}`, siteMessages.noAccessList({ client }))
    if (!clients.has(keyOf(client))) clients.set(keyOf(client), client)
  }
  out.problems.push(...networks.problems)
  return [...clients.values()]
}

/** Undefined: no setting is left. */
function withClients(old: Access, { allow, deny }: Clients): Access {
  const fields = Object.entries({
    ...without(old ?? {}, 'enabled'),
    allowSources: allow.filter(isAddress),
    denySources: deny.filter(isAddress),
    allowLists: allow.filter((client) => !isAddress(client)),
    denyLists: deny.filter((client) => !isAddress(client)),
  }).filter(([, value]) => (Array.isArray(value) ? value.length > 0 : value !== false))
  return fields.length === 0 ? undefined : (Object.fromEntries(fields) as Partial<Access> as Access)
}

/** Guards add up, so a client that is allowed here can still be refused elsewhere. */
function warnOfOthers(draft: SiteDraft, entry: SitePolicy | undefined, path: string): void {
  const { warnings } = draft.out
  const hasAccess = ({ access }: { readonly access?: Access }): boolean => isEnabled(access)
  const others = [
    ...draft.listeners.filter(hasAccess).map(({ name }) => `listeners/${name}`),
    ...draft.routes
      .filter(({ route }) => hasAccess(route))
      .map(({ listener, route }) => `listeners/${listener.name}/routes/${route.name}`),
    ...coveringEntries(draft)
      .filter((one) => (one !== entry || path !== '') && hasAccess(one))
      .map(({ name }) => `sites/${name}`),
  ]
  if (others.length > 0) warnings.push(siteMessages.otherAccess({ names: others.slice(0, 10) }))
  const below = namesBelow(draft)
  if (below.length > 0) warnings.push(siteMessages.appliesBelow({ hosts: below.slice(0, 10) }))
}
