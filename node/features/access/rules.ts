/** What `access` must fulfil beyond its shape. Pure. */
import type { FeatureRules } from '../../config/rules/feature.ts'
import { checkPattern } from '../../config/rules/route.ts'
import type { ProblemList } from '../../config/schema/complete.ts'
import type { Listener } from '../../config/schema/document.ts'
import { usesOf, type FilterUse } from '../../config/schema/filter-settings.ts'
import { checkNetwork } from '../../config/values/cidr.ts'
import { requestAccessMessages } from './messages/en.ts'
import { entriesWith } from '../../config/values/per-part.ts'

export const accessRules: FeatureRules = {
  check(document, out) {
    for (const use of usesOf(document, 'access')) checkAccess(use, out)
    for (const [at, listener] of document.listeners.entries()) checkAuthorities(listener, `/listeners/${at}`, out)
  },
}

function checkAccess({ settings, field }: FilterUse<'access'>, out: ProblemList): void {
  for (const list of ['allowSources', 'denySources', 'authExempt', 'limitExempt'] as const)
    for (const [at, network] of settings[list].entries()) checkNetwork(network, `${field}/${list}/${at}`, out)
  checkPattern(settings.subjectRegex, `${field}/subjectRegex`, out)
  if (settings.clientAuthority !== undefined) return
  for (const name of ['subjectRegex', 'certificateOptional'] as const)
    if (settings[name]) out.add(`${field}/${name}`, requestAccessMessages.needsAuthority())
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
