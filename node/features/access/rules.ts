/** What `access` must fulfil beyond its shape. Pure. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { checkPattern } from '../../config/rules/route.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { Listener } from '../../config/schema/document.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import { checkNetwork } from '../../config/values/cidr.ts'
import { requestAccessMessages } from './messages/en.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { rulesMessages } from '../../../messages/en/rules.ts'
import { unknownName } from '../../config/rules/wording.ts'
import { checkSiteAccess } from './rules-sites.ts'

export const accessRules: FeatureRules = {
  check(document, out) {
    const lists = new Set(document.accessLists?.map(({ name }) => name))
    for (const use of usesOf(document, 'access')) {
      if (!out.unchanged.has(use.site ?? use.route ?? use.listener)) checkAccess(use, out)
      checkLists(use, lists, out)
    }
    for (const [at, listener] of document.listeners.entries()) checkAuthorities(listener, `/listeners/${at}`, out)
  },
  checkInSteps: checkSiteAccess,
}

function checkLists({ settings, field }: FilterUse<'access'>, known: ReadonlySet<string>, out: ProblemList): void {
  for (const key of ['allowLists', 'denyLists'] as const)
    for (const [at, name] of settings[key]?.entries() ?? [])
      if (!known.has(name) && !out.full)
        out.add(`${field}/${key}/${at}`, unknownName(rulesMessages.accessList(), name, known))
}

function checkAccess({ settings, field }: FilterUse<'access'>, out: ProblemList): void {
  for (const list of ['allowSources', 'denySources', 'authExempt', 'limitExempt'] as const)
    for (const [at, network] of settings[list].entries()) checkNetwork(network, `${field}/${list}/${at}`, out)
  checkPattern(settings.subjectRegex, `${field}/subjectRegex`, out)
  if (settings.clientAuthority !== undefined) return
  for (const name of ['subjectRegex', 'certificateOptional'] as const)
    if (settings[name]) out.add(`${field}/${name}`, requestAccessMessages.needsAuthority())
  if (settings.maxIntermediates !== undefined)
    out.add(`${field}/maxIntermediates`, requestAccessMessages.needsAuthority())
}

function checkAuthorities(listener: Listener, listenerField: string, out: ProblemList): void {
  if (listener.access?.clientAuthority !== undefined)
    out.add(`${listenerField}/access/clientAuthority`, requestAccessMessages.needsHosts())
  const byHost = new Map<string, string>()
  for (const [at, { access, hosts, match }] of entriesWith(listener.routes, 'access')) {
    if (access?.clientAuthority === undefined || access.enabled === false) continue
    const field = `${listenerField}/routes/${at}/access/clientAuthority`
    if ((listener.tls?.clientAuth.mode ?? 'none') !== 'none') out.add(field, requestAccessMessages.listenerVerifies())
    if (hosts.length === 0 || match?.hostRegex !== undefined || hosts.some((host) => host.startsWith('*')))
      out.add(field, requestAccessMessages.needsHosts())
    for (const host of hosts) {
      const name: string = byHost.get(host.toLowerCase()) ?? access.clientAuthority
      byHost.set(host.toLowerCase(), name)
      if (name !== access.clientAuthority) out.add(field, requestAccessMessages.otherAuthority({ name, host }))
    }
  }
}
