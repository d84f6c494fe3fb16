/** Refuses a change that would rely on a list that has not been downloaded yet. */
import { apiMessages } from '../../messages/en/api.ts'
import { fieldProblem } from '../config/problem-text.ts'
import type { ExpandedDocument, Problem } from '../config/schema/document.ts'
import { fieldsUsingList } from '../config/schema/list-uses.ts'
import { copyOf, withListCopies } from '../state/list-copies.ts'
import type { ClusterState } from '../state/machine/state.ts'
import type { Revision } from '../config/revision/revision.ts'

/** An empty list would refuse everybody or nobody. Settings that already work with an empty one may get a source. */
export function missingLists(
  { expanded: document }: Revision,
  state: Pick<ClusterState, 'active' | 'records' | 'certificate'>,
): Problem[] {
  return (document.listSources ?? []).flatMap((source, at) => {
    const { accessList, authority } = source
    const stored = authority === undefined ? undefined : state.certificate(authority)
    const hasEntries = ({ accessLists }: ExpandedDocument): boolean =>
      stored?.kind === 'authority'
        ? stored.revocations !== ''
        : (accessLists?.find(({ name }) => name === accessList)?.prefixes.length ?? 0) > 0
    if (hasEntries(document) || (accessList !== undefined && copyOf(source, state) !== undefined)) return []
    const usesBefore = hasEntries(withListCopies(state.active, state).expanded)
      ? 0
      : fieldsUsingList(state.active.expanded, source).length
    if (fieldsUsingList(document, source).length <= usesBefore) return []
    return [fieldProblem(`/listSources/${at}`, apiMessages.listNotDownloaded({ name: accessList ?? authority! }))]
  })
}
