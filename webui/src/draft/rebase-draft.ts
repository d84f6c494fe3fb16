/** For actions that apply a revision of their own while a draft may be open. */
import type { ConfigView } from '../../../node/api/contract/types.ts'
import { queries } from '../api/queries.ts'
import { currentDraft, moveDraft, type Draft } from './model/draft.ts'
import { rebase } from './model/rebase.ts'

/** Loads the new revision and rebases the draft onto it. If they overlap, the draft bar reports that instead. */
export async function rebaseDraft(draft: Draft | undefined): Promise<void> {
  await queries.refetchQueries({ queryKey: ['config'] })
  const current = queries.getQueryData<ConfigView>(['config'])
  // The user may have edited or discarded the draft during the request.
  if (draft === undefined || current === undefined || currentDraft()?.document !== draft.document) return
  const { document, overlaps } = rebase(draft.base.document, draft.document, current.document)
  if (overlaps.length === 0) moveDraft(current, document)
}
