/** Keeps the WAF exclusions that name a host in step with the names of its site. Pure. */
import type { Listener } from '../../../config/schema/document.ts'
import { same } from '../../../config/values/same.ts'
import type { SiteDraft } from './draft.ts'

/**
 * The new names get the exclusions of `model`, and the removed ones lose theirs.
 * @param listeners those of the site before the change
 */
export function updateExclusions(
  draft: SiteDraft,
  listeners: readonly Listener[],
  model: string,
  added: readonly string[],
  removed: readonly string[],
): void {
  const follow = (exclusion: { readonly host?: string }): object[] => {
    const host = exclusion.host?.toLowerCase() ?? ''
    const copies =
      host === model ? added.filter((name) => !name.startsWith('*.')).map((name) => ({ ...exclusion, host: name })) : []
    return removed.includes(host) ? copies : [exclusion, ...copies]
  }
  function updated<Part>(part: Part): Part {
    const text = JSON.stringify(part, (key, value: unknown) =>
      /^exclusions$|[wW]afExclusions$/.test(key) ? (value as object[]).flatMap(follow) : value,
    )
    const next = JSON.parse(text) as Part
    return same(next, part) ? part : next
  }
  if (draft.entry !== undefined) draft.edit(updated)
  draft.editListeners(listeners, updated)
}
