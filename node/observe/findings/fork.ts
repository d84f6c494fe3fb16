/** Reports a forked history. Pure. */
import { clauses } from '../../../messages/en/common.ts'
import { forkMessages } from '../../../messages/en/fork.ts'
import { type Evidence, type Finding, finding } from './finding.ts'

const redundancy = [{ code: 'history-forked', object: '' }] as const

/** It explains no other finding, because a removed machine could otherwise hide them. */
function checkUnlistedForks({ measured, overview }: Evidence): Finding[] {
  const forks = measured?.consensus?.unlistedForks
  if (forks === undefined) return []
  const nodes = forks.map(({ id, host }) => (host ? `${id} (${host})` : id))
  const object = [overview.self, ...forks.map(({ id }) => id)].sort().join(' ')
  return [finding('critical', 'history-forked', object, { detail: forkMessages.unlisted({ nodes }), redundancy })]
}

export function checkFork(evidence: Evidence): Finding[] {
  const { measured, overview } = evidence
  if (measured?.fork === undefined) return checkUnlistedForks(evidence)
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
  const object = [...reachable, ...unreachable].sort().join(' ')
  return [finding('critical', 'history-forked', object, { detail, redundancy, explains })]
}
