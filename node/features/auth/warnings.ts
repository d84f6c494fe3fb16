/** Authentication settings that are valid, but admit the wrong clients. Pure. */
import { coded } from '../../../messages/message.ts'
import type { ConfigurationDocument, Problem } from '../../config/schema/document.ts'
import { isDisabled } from '../../config/schema/effective.ts'
import { isDenyRoute } from '../../config/values/guards.ts'
import { entriesWith } from '../../config/values/per-part.ts'
import { authMessages } from './messages/en.ts'
import { identityHeadersOf, normalHeaderName, providersOf } from './schema-providers.ts'

/** The claims with which identity providers name the application of a token. */
const applicationClaims = ['aud', 'azp', 'client_id', 'appid']

/** An identity provider signs the tokens of all its applications with one key set, and often those of all its tenants. */
export function unboundTokens({ authProviders }: ConfigurationDocument): Problem[] {
  return (authProviders?.jwt ?? []).flatMap(({ jwksUrl, issuer, audiences, claims }, at) => {
    const requires = (names: readonly string[]): boolean =>
      claims.some(({ name, values }) => names.includes(name) && values.length > 0)
    const field = `/authProviders/jwt/${at}`
    if (jwksUrl === undefined) return []
    if (audiences.length === 0 && !requires(applicationClaims))
      return { field, ...coded('message', authMessages.noAudiences()) }
    return issuer !== undefined || requires(['iss', 'tid'])
      ? []
      : { field, ...coded('message', authMessages.noIssuer()) }
  })
}

/** A route is selected before authentication has replaced the header. One that refuses such requests is sound. */
export function routesByIdentity(document: ConfigurationDocument): Problem[] {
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
