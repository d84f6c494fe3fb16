/** Edits of authentication providers, and the references to them. Pure. */
import type { AnyDocument, ConfigurationDocument, ExpandedDocument } from '../../../api/contract/types.ts'
import { blankAt, isOn, unlessBlank, type Settings } from '../../../../webui/src/draft/model/filters.ts'
import { metadataAt, withDefaults } from '../../../../webui/src/draft/model/metadata.ts'
import { freeName, withOptional } from '../../../../webui/src/draft/model/operations.ts'
import { changeSiteParts, siteUsers } from '../../../../webui/src/draft/model/sites.ts'

type Filters = Pick<ConfigurationDocument['listeners'][number]['routes'][number], 'auth'>
type Providers = NonNullable<ConfigurationDocument['authProviders']>
export type ProviderType = keyof Providers
export type Provider = NonNullable<Providers[ProviderType]>[number]
export const providerTypes = ['oidc', 'jwt', 'basic', 'ldap', 'forward', 'signedUrl'] as const satisfies ProviderType[]

export interface ProviderEntry {
  readonly type: ProviderType
  readonly at: number
  readonly name: string
  readonly provider: Provider
}

export const providersOf = ({ authProviders }: ExpandedDocument): ProviderEntry[] =>
  providerTypes.flatMap((type) =>
    (authProviders?.[type] ?? []).map((provider, at) => ({ type, at, name: provider.name, provider })),
  )

/** Changes the providers of one type. Without any provider, the document has no `authProviders`. */
export function withProviders(
  document: AnyDocument,
  type: ProviderType,
  change: (providers: readonly Settings[]) => readonly Settings[],
): AnyDocument {
  const all = document.authProviders ?? withDefaults('/authProviders')
  const list = change(all[type] ?? [])
  const isLeftOut = list.length === 0 && metadataAt(`/authProviders/${type}`)?.optional === true
  const next = unlessBlank('/authProviders', withOptional<Settings, string>(all, type, isLeftOut ? undefined : list))
  return withOptional(document, 'authProviders', next as Providers | undefined)
}

export const freeProviderName = (document: ExpandedDocument, type: ProviderType): string =>
  freeName(type === 'signedUrl' ? 'signed-url' : type, providersOf(document))

export const addProvider = (document: AnyDocument, type: ProviderType, name: string): AnyDocument =>
  withProviders(document, type, (list) => [...list, { ...blankAt(`/authProviders/${type}/[]`), name }])

/** Renames a provider together with every `auth` that names it, also one that is turned off. */
export function renameProvider(
  document: AnyDocument,
  { type, at, name, provider }: ProviderEntry,
  next: string,
): AnyDocument {
  const rename = <Owner extends Filters>(owner: Owner): Owner =>
    owner.auth?.provider === name ? { ...owner, auth: { ...owner.auth, provider: next } } : owner
  return {
    ...withProviders(changeSiteParts(document, rename), type, (list) => list.with(at, { ...provider, name: next })),
    listeners: document.listeners.map((listener) => ({ ...rename(listener), routes: listener.routes.map(rename) })),
  }
}

/** The listeners (`web`), routes (`web/api`) and sites that authenticate with the provider. */
export function usersOfProvider(document: ExpandedDocument, name: string): string[] {
  const uses = ({ auth }: Filters): boolean => isOn(auth) && auth?.provider === name
  return document.listeners
    .flatMap((listener) => [
      ...(uses(listener) ? [listener.name] : []),
      ...listener.routes.filter(uses).map((route) => `${listener.name}/${route.name}`),
    ])
    .concat(siteUsers(document, uses))
}
