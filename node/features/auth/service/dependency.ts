/** An authentication provider as an entry of the register, with the sites that need it. Pure. */
import type { EffectiveDocument } from '../../../config/schema/document.ts'
import type { Contact, Dependency } from '../../../observe/dependencies/dependency.ts'
import { scopeOfProvider } from '../../../observe/dependencies/filter-scope.ts'

/** @param pool where the provider itself runs */
export function providerDependency(
  document: EffectiveDocument,
  kind: Dependency['kind'],
  name: string,
  contact: Contact,
  pool?: string,
): Dependency {
  const affects = () => ({ ...scopeOfProvider(document, name), ...(pool !== undefined && { pools: [pool] }) })
  return { kind, name, contact, affects }
}
