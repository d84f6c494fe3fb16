/** Warns of guards that stayed on an HTTP listener when its clients were redirected to an HTTPS listener. Pure. */
import { rulesMessages } from '../../../messages/en/rules.ts'
import { coded } from '../../../messages/message.ts'
import type { ConfigurationDocument, Listener, Problem } from '../schema/document.ts'
import { isDisabled } from '../schema/effective.ts'
import { guardsOf, isDenyRoute, refusesByRule } from '../values/guards.ts'

function guardKindsOf(listener: Listener): Set<string> {
  const routes = listener.routes.filter((route) => !isDisabled(route))
  const kinds = new Set([listener, ...routes].flatMap((owner) => Object.keys(guardsOf(owner))))
  if (routes.some(isDenyRoute) || [listener, ...routes].some(refusesByRule)) kinds.add('respond')
  for (const list of ['allow', 'deny'] as const) if ((listener[list]?.length ?? 0) > 0) kinds.add(list)
  return kinds
}

/** It compares only the kinds of guard, because their scopes and values often differ on purpose. */
export function redirectedGuards({ listeners }: ConfigurationDocument): Problem[] {
  const endpointOf = ({ vip, address }: Listener, port: number): string => `${vip ?? address} ${port}`
  const secure = listeners.filter(({ protocol }) => protocol === 'https')
  const targets = new Map(secure.map((listener) => [endpointOf(listener, listener.port), listener]))
  return listeners.flatMap((listener, index) => {
    if (listener.redirectToHttps === undefined || isDisabled(listener)) return []
    const target = targets.get(endpointOf(listener, listener.redirectToHttps))
    const own = guardKindsOf(listener)
    if (target === undefined || own.size === 0) return []
    const present = guardKindsOf(target)
    const guards = [...own].filter((kind) => !present.has(kind)).join(', ')
    if (guards === '') return []
    const message = rulesMessages.redirectSkipsGuards({ listener: target.name, guards })
    return { field: `/listeners/${index}/redirectToHttps`, ...coded('message', message) }
  })
}
