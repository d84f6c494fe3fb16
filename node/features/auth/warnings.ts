/** Authentication settings that are valid, but admit the wrong clients. Pure. */
import { coded } from '../../../messages/message.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import { isDisabled } from '../../config/schema/effective.ts'
import { isDenyRoute } from '../../config/values/guards.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { authMessages } from './messages/en.ts'
import { identityHeadersOf, normalHeaderName, providersOf } from './schema-providers.ts'

/** A route is selected before authentication has replaced the header. One that refuses such requests is sound. */
export function routesByIdentity(document: ExpandedDocument): Problem[] {
  const providers = new Map(
    providersOf(document).flatMap((entry) =>
      identityHeadersOf(entry).map(({ name }) => [normalHeaderName(name), entry.name] as const),
    ),
  )
  if (providers.size === 0) return []
  return document.listeners.flatMap(({ routes }, i) =>
    entriesWith(routes, 'match').flatMap(([j, route]) =>
      (isDenyRoute(route) || isDisabled(route) ? [] : (route.match!.headers ?? [])).flatMap(({ name }, at) => {
        const provider = providers.get(normalHeaderName(name))
        if (provider === undefined) return []
        const field = `/listeners/${i}/routes/${j}/match/headers/${at}`
        return { field, ...coded('message', authMessages.identityInMatch({ name, provider })) }
      }),
    ),
  )
}
