/** HAProxy and nginx choose the source address per backend or location; Haechi chooses it per listener. Pure. */
import { transparentMessages } from '../../../messages/en/transparent.ts'
import type { Draft, Part, Source } from './draft.ts'

/**
 * The `transparent` field of a listener.
 * @param sources for each of its targets, the line that asks for the client's address, if there is one
 */
export function transparentOf(sources: readonly (Source | undefined)[], draft: Draft): Part {
  const lines = sources.filter((source) => source !== undefined)
  const isAll = lines.length > 0 && lines.length === sources.length
  for (const line of lines) {
    if (isAll) draft.note('differs', line, transparentMessages.imported())
    else draft.note('skipped', line, transparentMessages.importedForSome())
  }
  return isAll ? { transparent: true } : {}
}
