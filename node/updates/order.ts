/**
 * Whose turn it is in a rolling update, and what stands in its way. Every machine asks this for itself, with what it sees of the cluster;
 * the replicated state lets one at a time through. Pure.
 */
import type { ClusterOverview, NodeView } from '../observe/schemas.ts'
import { hasTurn, isAtEnd, type UpdateJob, type UpdateMachine } from '../state/update-job.ts'

/** What keeps `id` from beginning its turn, or while it has that, from restarting; empty: nothing does. */
export function obstacleTo(id: string, job: UpdateJob, overview: ClusterOverview): string {
  return (
    (job.machines.some((machine) => machine.id === id && hasTurn(machine)) ? '' : othersFirst(id, job, overview)) ||
    dangerOf(id, job, overview)
  )
}

function othersFirst(id: string, job: UpdateJob, overview: ClusterOverview): string {
  const behind = job.machines.filter(({ step }) => step === 'waiting' || step === 'fetching')
  // Whoever cannot take the release says so before any machine is touched.
  if (behind.length > 0) return `${named(behind)} ${behind.length === 1 ? 'does' : 'do'} not have the release yet`
  const busy = job.machines.find((machine) => machine.id !== id && hasTurn(machine))
  if (busy !== undefined) return `${busy.id} has its turn`
  const next = job.machines
    .filter((machine) => !isAtEnd(machine))
    .toSorted((a, b) => rank(a, overview) - rank(b, overview) || (a.id < b.id ? -1 : 1))[0]
  return next === undefined || next.id === id ? '' : `${next.id} is next`
}

function dangerOf(id: string, job: UpdateJob, overview: ClusterOverview): string {
  if (!overview.quorum) return 'the cluster has no quorum'
  if (job.allowInterruption) {
    // Still, a machine that is on its way back is waited for.
    const away = overview.nodes.find((node) => node.id !== id && !node.reachable)
    return away === undefined ? '' : `${away.id} cannot be reached`
  }
  return troubles(overview, id)[0] ?? interruptionBy(id, overview)
}

/** Witnesses first, then who holds nothing; who leads comes last, so that clients are handed over once. */
function rank({ id, role }: UpdateMachine, overview: ClusterOverview): number {
  if (role === 'witness') return 0
  if (overview.leader === id) return 3
  return overview.vips.some(({ holder, holders }) => holders === undefined && holder === id) ? 2 : 1
}

const named = (machines: readonly { readonly id: string }[]): string => machines.map(({ id }) => id).join(' and ')

/** What is wrong with the members of the cluster, each in a few words. `except`: one that does not count. */
export function troubles({ nodes, revision }: ClusterOverview, except = ''): string[] {
  return nodes
    .filter(({ id }) => id !== except)
    .flatMap((node) => {
      const trouble = troubleOf(node, revision)
      return trouble === '' ? [] : [`${node.id} ${trouble}`]
    })
}

function troubleOf({ role, reachable, report }: NodeView, revision: number): string {
  if (!reachable) return 'cannot be reached'
  if (role === 'witness') return ''
  if (report === null) return 'has not said how it is'
  if (report.degraded !== '') return `is degraded: ${report.degraded}`
  return report.revisionInForce < revision ? 'does not have the newest configuration in force yet' : ''
}

/** Why clients would be without the VIPs while `id` restarts; empty: they would not. */
export function interruptionBy(id: string, { nodes }: ClusterOverview): string {
  const voters = nodes.filter(({ voter }) => voter)
  const left = voters.filter((node) => node.id !== id && node.reachable)
  if (left.length <= voters.length / 2)
    return `while ${id} restarts, ${left.length} of ${voters.length} members ${left.length === 1 ? 'is' : 'are'} left, which is no majority: nobody answers for the VIPs then`
  return ''
}
