/** Reports a forked history. Pure. */
import { clauses } from '../../../messages/en/common.ts'
import { forkMessages } from '../../../messages/en/fork.ts'
import { type Evidence, type Finding, finding } from './finding.ts'

export function checkFork({ measured, overview }: Evidence): Finding[] {
  if (measured?.fork === undefined) return []
  const { histories, unreachable } = measured.fork
  const reachable = histories.flatMap(({ members }) => members)
  const detail = clauses(
    histories.map(({ members, revisions }) =>
      forkMessages.atRevision({ nodes: members, revision: revisions[0]?.revision ?? '?' }),
    ),
  )
  const explains = [
    'fork',
    'voters',
    `no-quorum/${overview.self}`,
    ...reachable.flatMap((id) => [`node/${id}`, `node-lagging/${id}`]),
  ]
  const redundancy = [{ code: 'history-forked', object: '' }] as const
  const object = [...reachable, ...unreachable].sort().join(' ')
  return [finding('critical', 'history-forked', object, { detail, redundancy, explains })]
}
