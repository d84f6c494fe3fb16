/** What all types of authentication providers have in common. Workers import this file, so it imports only types. */
import type { ConfigurationDocument } from '../../config/schema/document.ts'

type AuthProviders = NonNullable<ConfigurationDocument['authProviders']>
export type ProviderType = keyof AuthProviders
type Provider = NonNullable<AuthProviders[ProviderType]>[number]

export interface ProviderEntry {
  readonly type: ProviderType
  readonly name: string
  readonly provider: Provider
  /** JSON pointer of the provider. */
  readonly field: string
}

/** The providers of all types. */
export function providersOf({ authProviders }: { readonly authProviders?: AuthProviders }): ProviderEntry[] {
  return (Object.entries(authProviders ?? {}) as [ProviderType, readonly Provider[]][]).flatMap(([type, list]) =>
    list.map((provider, at) => ({ type, name: provider.name, provider, field: `/authProviders/${type}/${at}` })),
  )
}

/** The request headers that a provider sets for members, each with its JSON pointer. Clients cannot send them. */
export function identityHeadersOf({ provider, field }: ProviderEntry): { name: string; field: string }[] {
  if ('claimHeaders' in provider)
    return provider.claimHeaders.map(({ header }, at) => ({
      name: header,
      field: `${field}/claimHeaders/${at}/header`,
    }))
  if ('identityHeaders' in provider)
    return [
      ...provider.identityHeaders.map((name, at) => ({ name, field: `${field}/identityHeaders/${at}` })),
      ...(provider.renamedHeaders ?? []).map(({ to }, at) => ({ name: to, field: `${field}/renamedHeaders/${at}/to` })),
    ]
  return []
}

/** Whether the users of a provider have claims that a route can require. */
export const hasClaims = ({ provider }: ProviderEntry): boolean => 'claimHeaders' in provider

/** One spelling for the names that an application may take for the same header. */
export const normalHeaderName = (name: string): string => name.toLowerCase().replaceAll('_', '-')
