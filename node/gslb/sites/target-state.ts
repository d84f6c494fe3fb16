/** The state of a target, from its site's report and its probe. Pure. */
import { sitesMessages } from '../../../messages/en/gslb/sites.ts'
import type { LocalState, SiteState, TargetSettings, TargetState } from './types.ts'

/** A target without `listener` stands for the whole site, which is down only if all its listeners are. */
function reportedState(site: string, listener: string | undefined, report: LocalState): Omit<TargetState, 'source'> {
  if (listener === undefined) {
    const isUp = report.listeners.length === 0 || report.listeners.some(({ available }) => available)
    if (!isUp) return { health: 'down', detail: sitesMessages.noneAvailable({ site }) }
  } else {
    const found = report.listeners.find(({ name }) => name === listener)
    if (found === undefined) return { health: 'down', detail: sitesMessages.unknownListener({ site, listener }) }
    if (!found.available) return { health: 'down', detail: sitesMessages.unavailable({ site, listener }) }
  }
  return { health: report.drained ? 'drained' : 'up' }
}

/** @param probed the result of the target's probe; undefined if it has none */
export function siteTargetState(target: TargetSettings, site: SiteState, probed: TargetState | undefined): TargetState {
  const { name, status, report } = site
  const reported: TargetState | undefined = report && {
    ...reportedState(name, target.listener, report),
    source: status === 'local' ? 'local' : 'report',
  }
  if (status === 'local' || status === 'reporting' || status === 'connecting')
    return reported ?? { health: 'checking', source: 'none' }
  if (probed === undefined) return { health: 'down', source: 'none', detail: sitesMessages.noReport({ site: name }) }
  // The site has already been silent for the whole timeout, so the first probe decides.
  if (probed.health === 'checking') return probed.detail ? { ...probed, health: 'down' } : (reported ?? probed)
  if (probed.health === 'down' || reported === undefined || reported.health === 'up') return probed
  // A listener without members still accepts connections, so only a check above TCP overrules the last report.
  const provesMembers = !['tcp', 'tls'].includes(target.healthCheck?.type ?? 'tcp')
  if (reported.health === 'down' && !provesMembers) return reported
  return report?.drained === true ? { health: 'drained', source: 'report' } : probed
}

/**
 * The port at which a silent site's target is probed. Without any report, as after a restart during a partition, this
 * site's listener of the same name stands in.
 */
export function probePortOf(target: TargetSettings, report: LocalState): number | undefined {
  const listener = report.listeners.find(({ name, tcp, available }) =>
    target.listener === undefined ? tcp && available : tcp && name === target.listener,
  )
  return target.port ?? target.healthCheck?.port ?? listener?.port
}
