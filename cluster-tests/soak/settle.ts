/** Waits for a stable cluster between faults. */
import type { ClusterOverview } from '../../node/api/contract/types.ts'
import { calmHolder } from '../lab/agreement.ts'
import type { Lab } from '../lab/lab.ts'
import { waitFor } from '../lab/wait.ts'
import type { Members } from './faults.ts'

/**
 * Waits until all nodes are reachable voters that agree on the leader, and one node holds the VIPs. Revisions are not
 * compared, because clients may still be writing. Returns the nodes' roles.
 *
 * @throws Error with the unmet condition on timeout.
 */
export async function calm(lab: Lab, timeoutMs: number): Promise<Members> {
  const witness = lab.nodes().find((node) => node.witness)!
  const serving = lab.cluster.serving()
  return await waitFor(
    'a calm cluster',
    async () => {
      for (const node of lab.nodes()) if (node.heartPid() === undefined) return `${node.name} does not run`
      const views = await Promise.all(serving.map((node) => node.get<ClusterOverview>('/status', { timeoutMs: 3000 })))
      const holder = calmHolder(views, lab.nodes().length)
      if (typeof holder === 'object') return holder.missing
      return { holder: lab.node(holder), other: serving.find((node) => node.name !== holder)!, witness }
    },
    { timeoutMs, everyMs: 100 },
  )
}
