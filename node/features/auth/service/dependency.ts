/** An authentication provider as an entry of the register, with the sites that need it. Pure. */
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { type FilterPlace, usesOf } from '../../../config/schema/filter-settings.ts'
import type { Contact, Dependency } from '../../../observe/dependencies/dependency.ts'
import { scopeOfPlaces } from '../../../observe/dependencies/filter-scope.ts'

const known = new WeakMap<ConfigurationDocument, ReadonlyMap<string | undefined, readonly FilterPlace[]>>()

function placesOf(document: ConfigurationDocument, provider: string): readonly FilterPlace[] {
  if (!known.has(document))
    known.set(
      document,
      Map.groupBy(usesOf(document, 'auth'), ({ settings }) => settings.provider),
    )
  return known.get(document)!.get(provider) ?? []
}

/** @param pool where the provider itself runs */
export function providerDependency(
  document: ConfigurationDocument,
  kind: Dependency['kind'],
  name: string,
  contact: Contact,
  pool?: string,
): Dependency {
  const affects = () => ({ ...scopeOfPlaces(placesOf(document, name)), ...(pool !== undefined && { pools: [pool] }) })
  return { kind, name, contact, affects }
}
