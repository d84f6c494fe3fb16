/** The guard of `auth`. Only a provider can tell whether credentials are valid. Pure. */
import type { Settings } from '../../config/filters/resolve.ts'
import {
  allowsMore,
  exempting,
  fieldsWhere,
  hasMore,
  type Guard,
  type RequestFacts,
} from '../../traffic/proxy/guards/guard.ts'
import { providersOf, type ProviderEntry } from './schema-providers.ts'
import type { JwtProvider } from './schema.ts'

/** False for a provider that may admit a request without any, such as a forward service. */
function lacksCredentials({ type, provider }: ProviderEntry, request: RequestFacts): boolean {
  if (type === 'basic' || type === 'ldap') return !request.has('headers', 'authorization')
  if (type === 'signedUrl') return !request.has('query', 'signature')
  if (type !== 'jwt') return false
  const { tokenHeader = 'authorization', tokenCookie } = provider as JwtProvider
  if (tokenCookie !== undefined && request.has('cookies', tokenCookie)) return false
  return !request.has('headers', tokenHeader)
}

export const authGuard: Guard<'auth'> = {
  prepare({ settings, access }, { authProviders }) {
    const byAddress = exempting(access?.authExempt, 'unknown')
    const entry = authProviders && providersOf({ authProviders }).find(({ name }) => name === settings.provider)
    if (entry === undefined) return byAddress
    return (client, request) => {
      if (byAddress(client) === 'admit') return 'admit'
      return request !== undefined && lacksCredentials(entry, request) ? 'refuse' : 'unknown'
    }
  },
  weakenedFields: ({ settings: before, access: formerAccess }, { settings: after, access }) =>
    fieldsWhere<Settings<'auth'> & { authExempt: unknown }>({
      provider: after.provider !== before.provider,
      claims: !before.claims.every(({ name, values }) =>
        after.claims.some((claim) => claim.name === name && !allowsMore(claim.values, values)),
      ),
      authExempt: hasMore(access?.authExempt, formerAccess?.authExempt),
    }),
}
