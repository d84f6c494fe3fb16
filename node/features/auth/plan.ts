/** What a listener needs to know of the authentication providers that it, its routes and sites name. Pure. */
import type { EffectiveDocument, Listener } from '../../config/schema/document.ts'
import {
  identityHeadersOf,
  normalHeaderName,
  providersOf,
  type ProviderEntry,
  type ProviderType,
} from './schema-providers.ts'
import type { SiteNeeds } from '../../config/sites/site-needs.ts'

export interface AuthPlan {
  readonly providers: readonly {
    readonly name: string
    readonly type: ProviderType
    /**
     * Its identity headers. Those of a managed provider are removed only on its own routes, so that one namespace
     * cannot affect another.
     */
    readonly headers: readonly string[]
  }[]
  /** In lower case, with hyphens for underscores. */
  readonly identityHeaders: readonly string[]
  /** The headers that can have credentials, in lower case. */
  readonly credentialHeaders: readonly string[]
}

const isManaged = ({ provider }: ProviderEntry): boolean => 'managedBy' in provider
const headersOf = (entry: ProviderEntry): string[] => identityHeadersOf(entry).map(({ name }) => normalHeaderName(name))

/** A provider counts even where `auth` is turned off: members may still trust its headers. */
export function authPlanOf(
  listener: Listener,
  document: EffectiveDocument,
  _memory: unknown,
  sites?: SiteNeeds,
): AuthPlan | undefined {
  if (document.authProviders === undefined) return undefined
  const named = new Set([listener, ...listener.routes].map(({ auth }) => auth?.provider))
  const providers = providersOf(document).filter(({ name }) => named.has(name) || sites?.providers.includes(name))
  const isTrusted = ({ name }: ProviderEntry): boolean =>
    named.has(name) || (sites?.trustedProviders?.includes(name) ?? true)
  const headers = providers.filter((one) => isTrusted(one) && !isManaged(one)).flatMap(headersOf)
  const tokenHeaders = providers.flatMap(({ provider }) =>
    'tokenHeader' in provider && provider.tokenHeader !== undefined ? [provider.tokenHeader.toLowerCase()] : [],
  )
  return {
    providers: providers.map((one) => ({ name: one.name, type: one.type, headers: headersOf(one) })),
    identityHeaders: [...new Set(headers)],
    credentialHeaders: providers.length === 0 ? [] : ['authorization', 'cookie', ...tokenHeaders],
  }
}
