/** Who else has the console open and what they are editing, so that administrators can avoid conflicts. */
import { useEffect } from 'react'
import type { Person } from '../../../node/api/contract/types.ts'
import { ownWindow, tellDraft } from '../api/live.ts'
import { useOverviewPart } from '../api/queries.ts'
import type { Difference } from './model/difference.ts'
import type { Draft } from './model/draft.ts'

/** The node's limit on reported objects. Reports are also debounced. */
const maxParts = 5
const quietMs = 400

/** The changed objects: `pools/web/members/b/port` gives `pools/web`, and an unnamed section gives itself. Pure. */
export function partsOf(differences: readonly Difference[]): string[] {
  const parts = differences.map(({ path }) =>
    path
      .split('/')
      .slice(0, /^(pools|listeners|vips|accessLists|sites)\//.test(path) ? 2 : 1)
      .join('/'),
  )
  return [...new Set(parts)].slice(0, maxParts)
}

/** Reports this user's draft to the other consoles while it exists. */
export function useTellDraft(draft: Draft | undefined): void {
  const revision = draft?.base.revision ?? 0
  const changes = draft?.differences.length ?? 0
  const parts = partsOf(draft?.differences ?? []).join(' ')
  useEffect(() => {
    const timer = setTimeout(
      () => tellDraft(changes === 0 ? null : { revision, changes, parts: parts.split(' ') }),
      quietMs,
    )
    return () => clearTimeout(timer)
  }, [revision, changes, parts])
}

/** The other open consoles, those with a draft first. */
export function useOthers(): readonly Person[] {
  return (
    useOverviewPart((overview) =>
      overview.nodes.flatMap((node) => node.report?.people ?? []).filter(({ window }) => window !== ownWindow),
    ) ?? []
  )
}
