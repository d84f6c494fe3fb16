/** Sets the share of a site's requests that one pool gets. Pure. */
import { modelPoolOf, poolNameOf, usualPoolName } from '../../../config/expansion/own-pools.ts'
import { reweighed, targetOf } from '../../../config/expansion/targets.ts'
import type { Pool, Route } from '../../../config/schema/document.ts'
import type { EntryPath, SiteEntry } from '../../../config/schema/site.ts'
import { isSticky } from '../../../config/schema/sticky.ts'
import { freeName, listsOnly, poolsOf } from '../../../config/sites/route-hosts.ts'
import { without } from '../../../config/values/fields.ts'
import { same } from '../../../config/values/same.ts'
import type { CanaryBody } from '../api-schemas.ts'
import { siteMessages } from '../messages/en.ts'
import { commonSettings, nameLostMemberSettings } from './inherited-settings.ts'
import type { SiteDraft } from './draft.ts'
import { defaultDrainMs } from '../drain.ts'
import { withPaths } from './entries.ts'
import { updateFormerPools } from './former-pools.ts'
import { updateChecks } from './health-checks.ts'
import { declarePool, moveToPool, preparePool } from './move.ts'
import {
  mainPoolOf,
  mainRouteOf,
  membersFor,
  memberText,
  readTargets,
  serversOf,
  setMembers,
  withTargets,
  type Endpoint,
} from './servers.ts'

export function setCanary(draft: SiteDraft, body: CanaryBody): void {
  const { percent, servers, finish = false } = body
  const { hosts, out } = draft
  if ((servers === undefined) === (body.pool === undefined))
    return out.refuse('/pool', siteMessages.exactlyOne({ fields: ['pool', 'servers'] }))
  if (Number(percent.toFixed(1)) !== percent) return out.refuse('/percent', siteMessages.percentStep())
  if (finish && percent % 100 !== 0) return out.refuse('/percent', siteMessages.finishPercent())
  const field = servers === undefined ? '/pool' : '/servers'
  draft.isForced = body.force === true
  const route = mainRouteOf(draft)
  const present = (route === undefined ? [] : poolsOf(route)).map((name) => draft.poolNamed(name)!)
  if (servers !== undefined && present.length === 0) return out.refuse(field, siteMessages.noSinglePool())
  const wanted = servers && readTargets(draft, present[0]!, servers)
  const texts = wanted?.map((server) => memberText(present[0]!, server)).toSorted()
  let name = body.pool ?? present.find((pool) => same(serversOf(draft, pool).toSorted(), texts))?.name
  if (name !== undefined && draft.poolNamed(name) === undefined) out.refuse(field, siteMessages.noPool({ name }))
  if (out.problems.length > 0) return

  const splits = draft.routes.map((one) => one.route).filter(({ pools }) => pools?.some(({ pool }) => pool === name))
  const isStep = splits.length > 0 && !finish
  if (finish && splits.length === 0) return out.refuse(field, siteMessages.noCanary({ name: name ?? texts!.join() }))
  if (isStep && draft.entry === undefined && splits.every((one) => listsOnly(one, hosts)))
    stepOnRoutes(draft, splits, name!, percent)
  else if (!draft.requireEntry(field)) return
  else if (splits.length === 0) name = start(draft, name ?? wanted!, percent, field)
  else if (finish) end(draft, name!, percent === 100, splits.includes(route!), field)
  else step(draft, name!, percent)
  if (name === undefined) return
  if (percent === 0) draft.trials.length = 0
  // The canary of an entry takes only the new visitors.
  if (percent === 100 && !finish && draft.entry?.canary?.percent !== 100)
    for (const old of present.filter((pool) => pool.name !== name && isSticky(pool)))
      out.warnings.push(siteMessages.poolSessionsEnd({ name: old.name, target: name }))
  if (finish) {
    updateChecks(draft, hosts)
    updateFormerPools(draft)
  }
  draft.results.push((finish ? siteMessages.resultFinished : siteMessages.resultShare)({ hosts, name, percent }))
}

/** @returns the name of the canary's pool; undefined if it is refused */
function start(
  draft: SiteDraft,
  target: string | readonly Endpoint[],
  percent: number,
  field: string,
): string | undefined {
  const old = draft.poolNamed(modelPoolOf(draft.entry!))
  if (old === undefined || old.name === target)
    return draft.out.refuse(
      field,
      siteMessages.noOtherPool({ name: String(typeof target === 'string' ? target : field.slice(1)) }),
    )
  // An earlier canary keeps its share of the rest.
  if (draft.entry!.canary !== undefined) {
    for (const { pool } of targetOf(draft.entry!, draft.entry!).pools!) declarePool(draft, pool)
    draft.edit((entry) => ({ ...without(entry, 'pool', 'canary'), ...targetOf(entry, entry) }))
  }
  if (typeof target === 'string') {
    preparePool(draft, target, [old], field)
    draft.edit((entry) => ({ ...entry, canary: { pool: target, percent } }), field)
    return target
  }
  const canary = { servers: membersFor(target, [], commonSettings(old.members)), percent }
  const usual = usualPoolName(draft.entry!, canary)
  const name = freeName(usual, new Set(draft.document.pools.map((pool) => pool.name)))
  draft.edit((entry) => ({ ...entry, canary: { ...canary, ...(name !== usual && { poolName: name }) } }), field)
  draft.out.steps.push(
    siteMessages.addsCanaryPool({ name, servers: target.map((one) => memberText(old, one)), old: old.name }),
  )
  nameLostMemberSettings(draft, name, old.members)
  draft.trials.push({ field, pool: name, members: canary.servers.map((member) => member.name), isNeeded: true })
  return name
}

const withShare = <Part extends Pick<Route, 'pools'>>(part: Part, name: string, percent: number): Part =>
  part.pools?.some(({ pool }) => pool === name) ? { ...part, pools: reweighed(part.pools, name, percent) } : part

function step(draft: SiteDraft, name: string, percent: number): void {
  const entry = withTargets(draft.entry!, (part) => withShare(part, name, percent))
  const stepped = <Owner extends SiteEntry | EntryPath>(owner: Owner): Owner => {
    const { canary } = owner
    if (canary === undefined) return owner
    if (name === poolNameOf(entry, canary)) return { ...owner, canary: { ...canary, percent } }
    return name === poolNameOf(entry, owner)
      ? { ...owner, canary: { ...canary, percent: Math.round(1000 - 10 * percent) / 10 } }
      : owner
  }
  draft.edit(() => withPaths(stepped(entry), stepped))
}

function stepOnRoutes(draft: SiteDraft, splits: readonly Route[], name: string, percent: number): void {
  const stepped = (route: Route): Route => (splits.includes(route) ? withShare(route, name, percent) : route)
  const listeners = draft.stored.listeners.map((one) =>
    one.routes.some((route) => splits.includes(route)) ? { ...one, routes: one.routes.map(stepped) } : one,
  )
  draft.set({ listeners })
}

/** @param isMain false: only some paths have the split */
function end(draft: SiteDraft, name: string, takesOver: boolean, isMain: boolean, field: string): void {
  const entry = draft.entry!
  const path = entry.paths?.find(
    (one) => one.canary && [one, one.canary].some((side) => poolNameOf(entry, side) === name),
  )
  if (path !== undefined) return draft.out.refuse(field, siteMessages.canaryOfPath({ path: path.path }))
  const canary = entry.canary && poolNameOf(entry, entry.canary)
  const main: Pool | undefined = mainPoolOf(draft)
  const winner = takesOver ? name : name === canary ? main?.name : name === main?.name ? canary : undefined
  const ended = (next: typeof entry) => without(next, 'canary', ...(next.pools === undefined ? ['split'] : []))
  if (canary !== undefined && isMain && (winner === main?.name || (!takesOver && name === canary))) draft.edit(ended)
  else if (winner === canary && entry.canary?.servers !== undefined && entry.servers !== undefined) {
    // Sessions follow their servers into the site's pool.
    if (isSticky(main!)) {
      draft.edit(ended)
      setMembers(draft, mainPoolOf(draft)!, entry.canary.servers, defaultDrainMs)
    } else draft.edit(() => ({ ...ended(entry), servers: entry.canary!.servers! }), field)
  } else if (winner !== undefined && isMain) return moveToPool(draft, winner, field)
  draft.edit((next) =>
    withTargets(next, (part) => {
      if (!part.pools?.some(({ pool }) => pool === name)) return part
      const pools = reweighed(part.pools, name, takesOver ? 100 : 0).filter(({ pool }) => (pool === name) === takesOver)
      return pools.length > 1 ? { ...part, pools } : { ...without(part, 'pools', 'split'), pool: pools[0]!.pool }
    }),
  )
}
