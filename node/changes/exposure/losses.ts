/** Compares the guards of two requests of one client. Pure. */
import { setsPath } from '../../config/sites/rule-effects.ts'
import { stranger } from './clients.ts'
import { isAsStrict, isLimit, isOfRule, lostFields, restricts, type Guard } from './guards.ts'
import { clientConditionsOf, isServed, type Trace } from './view.ts'

/** A guard that `guarded` must pass, and `open` need not. */
export interface GuardLoss {
  readonly guard: Guard
  readonly guarded: Trace
  readonly open: Trace
}

export const sharesServers = (a: Trace, b: Trace): boolean => !a.servers.isDisjointFrom(b.servers)

const inspectsBody = ({ kind, skipsBody }: Guard): boolean => kind === 'waf' && skipsBody !== true

function lostWafSettings(guarded: Trace, open: Trace): Guard[] {
  const [old, next] = [guarded, open].map(({ guards }) => guards.find(({ kind }) => kind === 'waf'))
  if (old === undefined || next === undefined) return []
  const lost: Guard = { ...old, kind: 'wafSetting', skipsBody: false }
  const settings = old.filter!.settings as Readonly<Record<string, unknown>>
  return lostFields(lost, next).map((field) => ({ ...lost, key: `${field}: ${String(settings[field])}` }))
}

export function lossesOf(guarded: Trace, open: Trace): GuardLoss[] {
  if (!isServed(open) || guarded.action === 'none' || guarded.action === 'redirect') return []
  const isKept = (guard: Guard): boolean => {
    if (guard.verdict !== undefined) return guard.verdict === 'admits'
    const isRenamed = (other: Guard): boolean =>
      guard.kind === 'auth' &&
      !open.view.model.providers.has(guard.key!) &&
      !guarded.view.model.providers.has(other.key!)
    return open.guards.some((other) => isAsStrict(other, guard) && (other.key === guard.key || isRenamed(other)))
  }
  const lost = guarded.guards.filter((guard) => !isKept(guard))
  const waf = guarded.guards.find(inspectsBody)
  if (waf !== undefined && isKept(waf) && !open.guards.some(inspectsBody)) lost.push({ ...waf, kind: 'wafBody' })
  lost.push(...lostWafSettings(guarded, open))
  return lost.map((guard) => ({ guard, guarded, open }))
}

/** For two spellings of a path. One that rules do not rewrite like the other is for other content. */
export function lossesBySpelling(guarded: Trace, open: Trace): GuardLoss[] {
  const isRewritten = ({ probe, target }: Trace): boolean => target !== probe.path
  return open.view.rules.some(setsPath) && isRewritten(guarded) && !isRewritten(open) ? [] : lossesOf(guarded, open)
}

/** Whether a limit has only another value, such as on a route for uploads. */
export const isOtherLimit = ({ guard, guarded, open }: GuardLoss): boolean =>
  isLimit(guard) &&
  open.guards.some(
    ({ kind, setting, verdict }) =>
      kind === guard.kind &&
      !(verdict === 'admits' && open.client.isPublic) &&
      (setting === guard.setting || !guarded.guards.some((old) => old.kind === kind && old.setting === setting)),
  )

/** Whether a loss makes a way around a guard. */
export const isRelevant = (loss: GuardLoss): boolean =>
  !loss.guard.isDerived && loss.guard.kind !== 'scripts' && loss.guard.kind !== 'wafBody' && !isOtherLimit(loss)

export const keepsClientsOut = ({ guard }: GuardLoss): boolean =>
  restricts(guard) || guard.kind === 'blocked' || guard.kind === 'maintenance'

export const reachesServers = (trace: Trace): boolean =>
  trace.action === 'forward' &&
  isServed(trace) &&
  !trace.probe.path.toLowerCase().startsWith('/.well-known/acme-challenge')

const clientValues: ReadonlySet<string> = new Set(['sources', 'equals', 'secret', 'description'])
const shapeOf = ({ view }: Trace): string =>
  JSON.stringify(view.rules, (key, value: unknown) => (clientValues.has(key) ? String(value) !== '' : value))

/** Whether rules only list other addresses or keys, and still refuse a client that has none. */
function keepsPublicOut(guarded: Trace, open: Trace): boolean {
  const { path, method } = open.probe
  return (
    !isServed(open.view.trace({ path, method }, open.client.isPublic ? open.client : stranger)) &&
    shapeOf(guarded) === shapeOf(open)
  )
}

/** Whether the guard is still in its place, and only lists more clients. */
export function isWidened({ guard, guarded, open }: GuardLoss): boolean {
  if (isOfRule(guard) && guarded.route?.name === (guarded.route && open.route?.name))
    return keepsPublicOut(guarded, open)
  const { client, route, probe } = open
  const former = clientConditionsOf(guarded.view.routes.find(({ name }) => name === route?.name))
  const keepsConditions = former.length > 0 && former.every((kind) => clientConditionsOf(route).includes(kind))
  const isChosen = !client.isPublic || (probe.match !== undefined && !former.includes('sources'))
  const isOfRoute = guard.setting.startsWith('listeners/') && guarded.route?.name !== route?.name
  if (keepsConditions && isChosen && (isOfRoute || guard.kind === 'condition')) return true
  // Each address that is blocked in place is a guard of its own. Access lists lose entries all the time.
  if (guard.kind === 'blocked' && guard.key === undefined) return false
  return open.guards.some(
    ({ kind, key, setting, verdict }) =>
      kind === guard.kind &&
      key === guard.key &&
      setting === guard.setting &&
      !(verdict === 'admits' && client.isPublic),
  )
}
