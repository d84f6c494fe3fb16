/** Finds the guarded hosts that are very probably typing errors, which a default pool would hide. Pure. */
import type { Steps } from '../../base/slices/steps.ts'
import type { ExpandedDocument } from '../../config/schema/document.ts'
import type { SitePolicy } from '../../config/schema/site.ts'
import { restricts } from '../../config/sites/derived-guards.ts'
import { siteNames } from '../../config/sites/reach.ts'
import { namesOf } from '../../config/sites/route-hosts.ts'
import { siteIndexOf } from '../../config/sites/site-index.ts'
import { routeHostsCovering } from '../../config/values/host-patterns.ts'
import type { Sample } from '../review/model/request.ts'
import type { ValidNames } from './uncovered-hosts.ts'

export interface GuardedHost {
  readonly site: string
  readonly host: string
  readonly field: string
}

/** Shorter words that differ in one letter are usually both meant, as `de` and `dk`, or `api` and `app`. */
const minWordLength = 4

/** The hosts of `sites` that no route lists, and that no listener's certificate names exactly. */
export function* unlistedHosts(
  document: ExpandedDocument,
  counts: (site: SitePolicy, host: string) => boolean,
  namesIn: ValidNames,
): Steps<GuardedHost[]> {
  const listed = new Set(siteNames(document))
  const hosts = new Map<string, GuardedHost>()
  for (const [i, site] of document.sites!.entries()) {
    yield
    for (const [j, host] of namesOf(site).entries())
      if (counts(site, host) && !routeHostsCovering(host).some((name) => listed.has(name)))
        hosts.set(host, { site: site.name, host, field: `/sites/${i}/hosts/${j}` })
  }
  for (const certificate of hosts.size === 0 ? [] : document.listeners.flatMap(({ tls }) => tls?.certificates ?? [])) {
    yield
    for (const name of namesIn(certificate) ?? []) hosts.delete(name.toLowerCase())
  }
  return [...hosts.values()]
}

/** Those of `hosts` that have no clients, each with the similar host that is in use and has no guard. */
export function* mistypedHosts(
  document: ExpandedDocument,
  hosts: readonly GuardedHost[],
  { requests }: Sample,
): Steps<(GuardedHost & { readonly meant: string })[]> {
  const requested = new Set(requests.map(({ host }) => host.toLowerCase().replace(/\.?(:\d+)?$/, '')))
  const names = [...siteNames(document), ...requested]
  const used = new Set(names.flatMap(routeHostsCovering))
  const candidates = [...used]
  const isOpen = (name: string): boolean => !siteIndexOf(document.sites).covering(name).some(restricts)
  const found = []
  for (const one of hosts.filter(({ host }) => !used.has(host))) {
    yield
    const meant = candidates.find((name) => isTypingError(one.host, name) && isOpen(name))
    if (meant !== undefined) found.push({ ...one, meant })
  }
  return found
}

/** Whether one character is missing, added, replaced or swapped with the next. Another number is no error. */
function isTypingError(a: string, b: string): boolean {
  const shorter = Math.min(a.length, b.length)
  let [start, end] = [0, 0]
  while (start < shorter && a[start] === b[start]) start++
  while (start + end < shorter && a.at(-1 - end) === b.at(-1 - end)) end++
  const [x, y] = [a.slice(start, a.length - end), b.slice(start, b.length - end)]
  const isOneEdit = (x.length <= 1 && y.length <= 1) || (x.length === 2 && y === `${x[1]}${x[0]}`)
  if (!isOneEdit || !/[a-z]/.test(x + y)) return false
  const around = /[a-z]*$/.exec(a.slice(0, start))![0] + /^[a-z]*/.exec(a.slice(a.length - end))![0]
  return around.length + Math.max(x.length, y.length) >= minWordLength
}
