/** Warns of guards that only one of an HTTP listener and the HTTPS listener that it redirects to has. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded } from '../../../messages/message.ts'
import { poolsOfRoutes } from '../rules/pool-maps.ts'
import type { ExpandedDocument, Listener, Problem } from '../schema/document.ts'
import { isDisabled } from '../schema/effective.ts'
import { guardsOf, isDenyRoute, refusesByRule } from '../values/guards.ts'
import { placeNamesOf } from '../values/listener-address.ts'

function guardKindsOf(listener: Listener): Set<string> {
  const routes = listener.routes.filter((route) => !isDisabled(route))
  const kinds = new Set([listener, ...routes].flatMap((owner) => Object.keys(guardsOf(owner))))
  if (routes.some(isDenyRoute) || [listener, ...routes].some(refusesByRule)) kinds.add('respond')
  for (const list of ['allow', 'deny'] as const) if ((listener[list]?.length ?? 0) > 0) kinds.add(list)
  return kinds
}

/** It compares only the kinds of guard, because their scopes and values often differ on purpose. */
export function redirectedGuards({ listeners }: ExpandedDocument): Problem[] {
  const endpointsOf = (listener: Listener, port: number): string[] =>
    placeNamesOf(listener).map((place) => `${place} ${port}`)
  const secure = listeners.filter(({ protocol }) => protocol === 'https')
  const targets = new Map(secure.flatMap((one) => endpointsOf(one, one.port).map((key) => [key, one] as const)))
  const redirects = listeners.flatMap((listener, index) => {
    if (listener.redirectToHttps === undefined || isDisabled(listener)) return []
    const found = new Set(endpointsOf(listener, listener.redirectToHttps).flatMap((key) => targets.get(key) ?? []))
    return [...found].map((target) => ({ listener, index, target }))
  })
  return redirects.flatMap(({ listener, index, target }) => {
    const field = `/listeners/${index}/redirectToHttps`
    const problems: Problem[] = []
    const skipped = onlyIn(guardKindsOf(listener), guardKindsOf(target))
    if (skipped !== '')
      problems.push({
        field,
        ...coded('message', rulesMessages.redirectSkipsGuards({ listener: target.name, guards: skipped })),
      })
    // Requests that a trusted proxy received over HTTPS are not redirected.
    if (listener.clientAddress === undefined || isDisabled(target) || !sharesPool(listener, target)) return problems
    const guards = onlyIn(guardKindsOf(target), guardKindsOf(listener))
    if (guards !== '')
      problems.push({ field, ...coded('message', rulesMessages.proxySkipsGuards({ listener: target.name, guards })) })
    return problems
  })
}

const onlyIn = (kinds: Set<string>, others: Set<string>): string =>
  [...kinds].filter((kind) => !others.has(kind)).join(', ')

function sharesPool(plain: Listener, secure: Listener): boolean {
  const poolsOf = ({ pool, routes }: Listener): string[] => [...(pool ? [pool] : []), ...poolsOfRoutes(routes, {})]
  const guarded = new Set(poolsOf(secure))
  return poolsOf(plain).some((pool) => guarded.has(pool))
}
