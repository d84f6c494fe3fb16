/** The machines that a banner names first. Pure. */
import type { ClusterOverview } from '../../../node/api/contract/types.ts'

interface LostMachine {
  readonly code: 'node-gone' | 'witness-gone'
  readonly object: string
}

/** The machines that this node does not reach, with nodes before witnesses. */
export const lostMachines = (nodes: ClusterOverview['nodes']): LostMachine[] =>
  nodes
    .filter(({ reachable, self }) => !reachable && !self)
    .toSorted((a, b) => Number(a.role === 'witness') - Number(b.role === 'witness'))
    .map(({ id, role }) => ({ code: role === 'witness' ? 'witness-gone' : 'node-gone', object: id }))
