/** The settings that depend on the list of a source in `listSources`. */
import { certificateNamesOf } from './certificate-names.ts'
import type { ConfigurationDocument, ExpandedDocument } from './document.ts'
import { usesOf } from './filter-settings.ts'

type Source = NonNullable<ConfigurationDocument['listSources']>[number]

/** @returns JSON pointers */
export function fieldsUsingList(document: ExpandedDocument, { accessList, authority }: Source): string[] {
  if (accessList === undefined)
    return certificateNamesOf(document)
      .filter(({ name, field }) => name === authority && !field.startsWith('/listSources/'))
      .map(({ field }) => field)
  const isIn = (...lists: (readonly string[] | undefined)[]): boolean =>
    lists.some((names) => names?.includes(accessList))
  return [
    ...document.listeners.flatMap(({ allow, deny, clientAddress }, at) =>
      isIn(allow, deny, clientAddress?.trustedLists) ? [`/listeners/${at}`] : [],
    ),
    ...usesOf(document, 'access')
      .filter(({ settings }) => isIn(settings.allowLists, settings.denyLists))
      .map(({ field }) => field),
  ]
}
