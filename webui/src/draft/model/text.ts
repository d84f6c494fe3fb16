/** The whole configuration as text while somebody edits it, with the revision that it began with: other pages, a reload and another node's console do not lose it. */
import { useSyncExternalStore } from 'react'
import type { ConfigView, ConfigurationDocument } from '../../../../node/api/contract/types.ts'
import { currentDraft, edit } from './draft.ts'
import { rebase, type Overlap, type Side } from './rebase.ts'
import { TabValue } from './tab.ts'

export interface EditedText {
  /** The revision that the text is a change of. */
  readonly base: ConfigView
  /** The draft that the text began from; absent: the revision itself. */
  readonly begun?: ConfigurationDocument
  readonly text: string
}

const edited = new TabValue<EditedText>('haechi.text')

export const editedText = (): EditedText | undefined => edited.value
export const useEditedText = (): EditedText | undefined => useSyncExternalStore(edited.subscribe, editedText)
export function keepText(text: EditedText | undefined): void {
  edited.value = text
}

/**
 * Lays what the text has changed (it says `document` now) over the draft, as one step of undo. Without a draft all of the text is one, of the revision that it began with:
 * if there is a newer one, applying compares.
 * @param choices by the path of an overlap; `mine` is the text's value
 * @returns where text and draft have changed the same differently, as long as that is not all chosen: then nothing was done
 */
export function takeText(
  { base, begun = base.document }: EditedText,
  document: ConfigurationDocument,
  choices: ReadonlyMap<string, Side> = new Map(),
): readonly Overlap[] {
  const draft = currentDraft()
  const merged = draft === null ? { document, overlaps: [] } : rebase(begun, document, draft.document, choices)
  if (merged.overlaps.some(({ path }) => !choices.has(path))) return merged.overlaps
  edit(base, '', () => merged.document)
  keepText(undefined)
  return []
}
