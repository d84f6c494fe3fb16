/** Reports the guards that lose their effect by `enabled: false`, on their route or on their own filter. Pure. */
import { reviewMessages } from '../../../messages/en/review.ts'
import { mapSteps, type Steps } from '../../base/slices/steps.ts'
import { resolveFilter } from '../../config/filters/resolve.ts'
import { partsOfRoute, RouteSequence } from '../../config/overlap/route-sequence.ts'
import { isDisabled } from '../../config/schema/effective.ts'
import type { ExpandedDocument, Listener, Route } from '../../config/schema/document.ts'
import { guardNames, isDenyRoute, isEnabled, isGuard } from '../../config/values/guards.ts'
import { maxHazards, type Hazard } from '../review/model/hazard.ts'
import { formerRoutes, type ListenerChange, listenerChanges } from './predecessors.ts'

type Guards = Partial<Record<(typeof guardNames)[number], unknown>>
type FormerOf = (route: Route) => Route | undefined

export function* disabledGuards(before: ExpandedDocument, after: ExpandedDocument): Steps<Hazard[]> {
  const hazards: Hazard[] = []
  for (const change of yield* listenerChanges(before, after)) {
    if (change.former === change.listener) continue
    const formerOf = yield* formerRoutes(change)
    hazards.push(...(yield* disabledRoutes(change, formerOf)), ...(yield* disabledFilters(change, formerOf)))
  }
  return hazards.sort((a, b) => Number(b.isHard) - Number(a.isHard)).slice(0, maxHazards)
}

/** The guards with `enabled: false` in `owner` that `old` had, itself or from its listener. */
const turnedOff = (owner: Guards, old: Guards, listener: Guards): string[] =>
  guardNames
    .filter((name) => name !== 'clientAddress')
    .filter((name) => typeof owner[name] === 'object' && !isEnabled(owner[name]))
    .filter((name) => resolveFilter(name, listener, old, []).length > 0)

/** It includes disabled routes and listeners, because the change that enables them no longer shows the guard. */
function* disabledFilters({ listener, former, field }: ListenerChange, formerOf: FormerOf): Steps<Hazard[]> {
  if (former === undefined) return []
  const check = (owner: Guards, old: Guards, object: string, pointer: string): Hazard[] =>
    turnedOff(owner, old, former).map((filter) => ({
      kind: 'guard-disabled',
      object,
      field: `${pointer}/${filter}/enabled`,
      isHard: true,
      message: reviewMessages.guardFilterDisabled({ object, filter }),
    }))
  const ofRoutes = yield* mapSteps(listener.routes.entries(), ([at, route]) =>
    check(route, formerOf(route) ?? route, `${listener.name}/${route.name}`, `${field}/routes/${at}`),
  )
  return [...check(listener, former, listener.name, field), ...ofRoutes.flat()].slice(0, maxHazards)
}

/** A disabled listener refuses everything, so its routes are reported when it is enabled. */
function* disabledRoutes({ listener, former, field }: ListenerChange, formerOf: FormerOf): Steps<Hazard[]> {
  if (isDisabled(listener) || !listener.routes.some(isDisabled)) return []
  const losesInheritedGuard = yield* inheritedGuardCheck(listener)
  const hazards: Hazard[] = []
  for (const [at, route] of listener.routes.entries()) {
    if (!isDisabled(route)) continue
    yield
    const old = formerOf(route)
    const isKnown = old !== undefined && isDisabled(old) && !isDisabled(former!)
    if (isKnown || !(isGuard(old ?? route) || losesInheritedGuard(old ?? route))) continue
    hazards.push({
      kind: 'guard-disabled',
      object: `${listener.name}/${route.name}`,
      field: `${field}/routes/${at}/enabled`,
      isHard: old !== undefined,
      message: reviewMessages.guardDisabled({ listener: listener.name, route: route.name }),
    })
  }
  return hazards
}

/** Tests whether the requests of a disabled route go to a route that turns a guard of the listener off. */
function* inheritedGuardCheck(listener: Listener): Steps<(route: Route) => boolean> {
  if (!isGuard(listener)) return () => false
  const enabled = new RouteSequence<Route>(listener.normalizePath)
  yield* mapSteps(listener.routes.filter(isEnabled), (route) => enabled.add(route))
  return (route) =>
    [...partsOfRoute(route)].some((part) => {
      const successor = enabled.firstCoveringAsWritten(part)
      return successor !== undefined && !isDenyRoute(successor) && turnedOff(successor, route, listener).length > 0
    })
}
