/** Which files a document names, and whether they are there. */
import { filesMessages } from '../../../messages/en/files.ts'
import { coded } from '../../../messages/message.ts'
import type { ExpandedDocument, Problem } from '../../config/schema/document.ts'
import * as fileKinds from '../../features/file-kinds.ts'
import type { FileReference } from '../file-kind.ts'
import type { FileDescription } from '../../state/files.ts'
import { distinctProblems, inStored } from '../../config/expansion/origins.ts'
import type { Revision } from '../../config/revision/revision.ts'

export const fileReferencesOf = (document: ExpandedDocument): FileReference[] =>
  Object.values(fileKinds).flatMap((kind) => kind.references(document))

/** With the fields of the stored document, each once. */
export function fileReferences({ stored, expanded, expansion }: Revision): FileReference[] {
  const all = [
    ...inStored(expansion, fileReferencesOf(expanded)),
    ...Object.values(fileKinds).flatMap((kind) => kind.referencesOfSites?.(stored) ?? []),
  ]
  return [...new Map(all.map((one) => [`${one.field} ${one.name} ${one.needs}`, one])).values()]
}

/** The references to files that are missing or have other contents. Of files with the same name, the last counts. */
export function unknownFiles(revision: Revision, files: readonly FileDescription[]): Problem[] {
  const problems = fileReferences(revision).flatMap(({ field, name, needs, lacks }) => {
    const file = files.findLast((one) => one.name === name)
    if (file?.contents.includes(needs) === true) return []
    return { field, ...coded('message', (file === undefined ? filesMessages.unknownFile : lacks)({ name })) }
  })
  return distinctProblems(problems)
}
