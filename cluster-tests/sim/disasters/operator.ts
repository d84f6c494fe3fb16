/** After a disaster: what the cluster must report and do by itself, and that an operator's commands bring it back. */
import { isVoter } from '../../../consensus/core/membership.ts'
import { contains, diverge } from './history.ts'
import type { Machine } from './machine.ts'
import type { Site } from './site.ts'

const settleMs = 15_000

export function recover(site: Site): void {
  site.reaches(() => isHealthy(site) || isForkNamed(site), settleMs)
  if (site.all.some((machine) => rivalsOf(site, machine).length > 0)) {
    if (!isForkNamed(site)) site.fail('histories differ, but no fork is reported')
  } else if (site.all.every(({ isDamaged }) => isDamaged)) return
  else if (!isHealthy(site)) site.fail('the cluster does not heal')
}

function rivalsOf(site: Site, machine: Machine): Machine[] {
  return site.all.filter((other) => diverge(other.known, machine.known))
}

function isForkNamed(site: Site): boolean {
  return site.all.some(({ driver }) => driver?.status().fork !== undefined)
}

function isHealthy(site: Site): boolean {
  const [holder] = site.judge.holders
  return (
    holder !== undefined &&
    site.all.every(
      ({ id, applied, known, driver }) =>
        driver?.core.leader === holder.id &&
        isVoter(holder.driver!.core.membership, id) &&
        applied === holder.applied &&
        contains(applied, known.lastCommand),
    )
  )
}
