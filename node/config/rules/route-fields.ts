/** Finds the fields that a route's kind does not use, by their `appliesToRoutes` annotation. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded, type Message } from '../../../messages/message.ts'
import { annotationsOf } from '../schema/base/parts.ts'
import type { ProblemList } from '../schema/complete.ts'
import type { ExpandedDocument, Listener, Problem, Sections } from '../schema/document.ts'
import { Route } from '../schema/route.ts'
import { guardFields } from '../values/guard-fields.ts'
import { isEnabled } from '../values/guards.ts'
import { entriesWhere } from '../values/per-part.ts'
import { declaredKindOf, effectiveKindOf, httpRoutes, type RouteKind } from '../values/route-kinds.ts'
import { routesToCheck } from './changed-routes.ts'

/** The fields that only the expansion adds have no schema. */
const annotationsOfField = (name: string) =>
  annotationsOf(Route.properties[name as keyof typeof Route.properties] ?? {})

export const appliesToRoute = (name: string, kind: RouteKind): boolean =>
  annotationsOfField(name).appliesToRoutes?.includes(kind) ?? true

const bodyFilters = ['cache', 'compression', 'replace', 'requestBuffering', 'responseRate']
/** Users' files have these fields, so they get only a warning. */
const accepted: Readonly<Partial<Record<RouteKind, readonly string[]>>> = {
  redirect: ['auth', 'challenge', 'compression', 'responseRate', 'waf', 'wafExclusions'],
  respond: ['compression', 'responseRate'],
  rules: bodyFilters,
  'rewrite.last': [...bodyFilters, 'headers', 'responseRules'],
}

const isHttp = (kind: RouteKind): boolean => httpRoutes.some((one) => one === kind)

/** Which empty values are accepted differs by kind. */
function unusedFields(route: Route, kind: RouteKind): string[] {
  return Object.entries<unknown>(route).flatMap(([name, value]) => {
    if (value === undefined || appliesToRoute(name, kind) || (Array.isArray(value) && value.length === 0)) return []
    if (value === false) return kind === 'tcp' || name === 'passthrough' ? [] : name
    return isHttp(kind) && typeof value === 'object' && !isEnabled(value) ? [] : name
  })
}

function refusalOf(name: string, kind: RouteKind, { protocol }: Listener): Message {
  if (kind === 'tcp') return rulesMessages.notForProtocol({ protocol })
  if (kind === 'tls-passthrough') return rulesMessages.passthroughRouteField()
  if (kind === 'passthrough') return rulesMessages.eitherOr({ one: kind, other: name })
  return annotationsOfField(name).notApplicable ?? rulesMessages.needsPoolAction({ action: kind })
}

/** Refuses the unused fields, other than those that already have a problem. */
export function checkRouteFields({ listeners }: ExpandedDocument, out: ProblemList): void {
  for (const [i, listener] of listeners.entries())
    for (const [j, route] of routesToCheck(listener, out)) {
      const kind = declaredKindOf(listener.protocol, route)
      for (const name of unusedFields(route, kind)) {
        // A Kubernetes TLSRoute has weighted backends.
        if (accepted[kind]?.includes(name) || (name === 'pools' && listener.managedBy !== undefined)) continue
        const field = `/listeners/${i}/routes/${j}/${name}`
        if (!out.problems.some((problem) => problem.field === field)) out.add(field, refusalOf(name, kind, listener))
      }
    }
}

/** The fields without effect in a valid route of an http or https listener. */
export function idleFieldsOf(route: Route): string[] {
  const kind = effectiveKindOf('http', route)
  return isHttp(kind) ? unusedFields(route, kind) : []
}

const idleRoutes = entriesWhere((route: Route) => idleFieldsOf(route).length > 0)

/** A warning for each field without effect, unless `causeOf` gives no message. Skipped guards come first. */
export function idleRouteFields(
  { listeners }: Sections<ExpandedDocument, 'listeners'>,
  causeOf: (field: string, kind: RouteKind, route: Route) => Message | undefined = idleCauseOf,
): Problem[] {
  const problems = listeners.flatMap(({ protocol, routes }, i) =>
    (protocol.startsWith('http') ? idleRoutes(routes) : []).flatMap(([j, route]) =>
      idleFieldsOf(route).flatMap((name) => {
        const cause = causeOf(name, effectiveKindOf(protocol, route), route)
        return cause === undefined ? [] : { field: `/listeners/${i}/routes/${j}/${name}`, ...coded('message', cause) }
      }),
    ),
  )
  const isGuard = ({ field }: Problem): number => Number(Object.hasOwn(guardFields, field.split('/').at(-1)!))
  return problems.sort((a, b) => isGuard(b) - isGuard(a))
}

/** The feature `maps` has the message for `rewrite.last`. */
function idleCauseOf(field: string, kind: RouteKind, route: Route): Message | undefined {
  if (kind === 'rewrite.last') return undefined
  return appliesToRoute(field, 'respond')
    ? rulesMessages.redirectComesFirst({ field })
    : rulesMessages.onlyLocalReplies({ field, action: declaredKindOf('http', route) })
}
