/** An authentication provider as an entry of the register, with the sites that need it. Pure. */
import type { ConfigurationDocument } from '../../../config/schema/document.ts'
import { usesOf } from '../../../config/schema/filter-settings.ts'
import { perPart } from '../../../config/values/per-part.ts'
import type { Contact, Dependency } from '../../../observe/dependencies/dependency.ts'
import { scopeOfPlaces } from '../../../observe/dependencies/filter-scope.ts'

const usesByProvider = perPart((document: ConfigurationDocument) =>
  Map.groupBy(usesOf(document, 'auth'), ({ settings }) => settings.provider),
)

/** @param pool where the provider itself runs */
export function providerDependency(
  document: ConfigurationDocument,
  kind: Dependency['kind'],
  name: string,
  contact: Contact,
  pool?: string,
): Dependency {
  const affects = () => ({
    ...scopeOfPlaces(usesByProvider(document).get(name) ?? []),
    ...(pool !== undefined && { pools: [pool] }),
  })
  return { kind, name, contact, affects }
}
