/**
 * Whose turn it is in a rolling update, and what blocks it. Every machine decides from its own view of the cluster; the
 * replicated state admits one at a time. Pure.
 */
import { commonMessages } from '../../../messages/en/common.ts'
import { updatesMessages } from '../../../messages/en/updates.ts'
import { messageAt, type Message } from '../../../messages/message.ts'
import type { ClusterOverview, NodeView } from '../../observe/schemas.ts'
import { stopWarnings } from '../../observe/takeover/stop-warnings.ts'
import { hasTurn, isAtEnd, type UpdateJob, type UpdateMachine } from '../../state/update-job.ts'

/** What keeps `id` from beginning its turn, or while it has that, from restarting; undefined: nothing does. */
export function obstacleTo(id: string, job: UpdateJob, overview: ClusterOverview): Message | undefined {
  return (
    (job.machines.some((machine) => machine.id === id && hasTurn(machine))
      ? undefined
      : othersFirst(id, job, overview)) ?? dangerOf(id, job, overview)
  )
}

function othersFirst(id: string, job: UpdateJob, overview: ClusterOverview): Message | undefined {
  const behind = job.machines.filter(({ step }) => step === 'waiting' || step === 'fetching')
  // Every machine must accept the release before any installs it.
  if (behind.length > 0) return updatesMessages.releasePending({ names: named(behind), count: behind.length })
  const busy = job.machines.find((machine) => machine.id !== id && hasTurn(machine))
  if (busy !== undefined) return updatesMessages.otherIsUpdating({ name: busy.id })
  const next = job.machines
    .filter((machine) => !isAtEnd(machine))
    .toSorted((a, b) => rank(a, overview) - rank(b, overview) || (a.id < b.id ? -1 : 1))[0]
  return next === undefined || next.id === id ? undefined : updatesMessages.otherIsNext({ name: next.id })
}

function dangerOf(id: string, job: UpdateJob, overview: ClusterOverview): Message | undefined {
  if (!overview.quorum) return updatesMessages.noQuorum()
  if (job.allowInterruption) {
    // Even then, wait for a machine that is still restarting.
    const away = overview.nodes.find((node) => node.id !== id && !node.reachable)
    return away === undefined ? undefined : updatesMessages.unreachable({ name: away.id })
  }
  return troubles(overview, id)[0] ?? restartRisk(id, overview)
}

/** Why clients would lose a service while `id` restarts; undefined: they would not. */
export function restartRisk(id: string, overview: ClusterOverview): Message | undefined {
  // A node that a downgrade has taken to a release without measurements must not block the rest for good.
  const isMeasured = (node: string): boolean =>
    overview.nodes.some((one) => one.id === node && one.faults !== undefined)
  const takeovers = (overview.takeovers ?? []).map((takeover) => ({
    ...takeover,
    standbys: takeover.standbys.map((standby) => ({
      ...standby,
      wouldBreak: standby.wouldBreak.filter(({ kind }) => kind !== 'unchecked' || isMeasured(standby.id)),
    })),
  }))
  return interruptionBy(id, overview) ?? stopWarnings(id, { ...overview, takeovers })[0]
}

/** Witnesses first, then standbys. The leader comes last, so that the VIPs are handed over only once. */
function rank({ id, role }: UpdateMachine, overview: ClusterOverview): number {
  if (role === 'witness') return 0
  if (overview.leader === id) return 3
  return overview.vips.some(({ holder, holders }) => holders === undefined && holder === id) ? 2 : 1
}

function named(machines: readonly UpdateMachine[]): Message | string {
  return machines.map(({ id }): Message | string => id).reduce((others, last) => commonMessages.and({ others, last }))
}

/** What is wrong with the members of the cluster, each in a few words. `except`: one that does not count. */
export function troubles({ nodes, revision }: ClusterOverview, except = ''): Message[] {
  return nodes.filter(({ id }) => id !== except).flatMap((node) => troubleOf(node, revision) ?? [])
}

function troubleOf({ id: name, role, reachable, report }: NodeView, revision: number): Message | undefined {
  if (!reachable) return updatesMessages.unreachable({ name })
  if (role === 'witness') return undefined
  if (report === null) return updatesMessages.noReport({ name })
  if (report.degraded !== '') return updatesMessages.degraded({ name, reason: messageAt(report, 'degraded') })
  return report.revisionInForce < revision ? updatesMessages.revisionPending({ name }) : undefined
}

/** Why clients would be without the VIPs while `id` restarts; undefined: they would not. */
export function interruptionBy(id: string, { nodes, anchorsOnStop }: ClusterOverview): Message | undefined {
  const voters = nodes.filter(({ voter }) => voter)
  const left = voters.filter((node) => node.id !== id && node.reachable)
  if (left.length > voters.length / 2) return undefined
  if (anchorsOnStop === true && left.some(({ role }) => role === 'node')) return undefined
  return updatesMessages.majorityLost({ name: id, count: left.length, total: voters.length })
}
