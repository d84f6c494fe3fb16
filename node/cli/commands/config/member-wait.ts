/** `--wait` of `drain` and `disable`, for a member or a server. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type Command, InvalidArgumentError, Option } from 'commander'
import type { ClusterOverview, MemberView } from '../../../api/contract/types.ts'
import { formatDuration, parseDuration } from '../../../config/values/duration.ts'
import type { Connection } from '../../core/connection.ts'
import { remainingText } from '../../core/state-text.ts'
import { exit, Failure, progress, type Terminal } from '../../core/terminal.ts'

/** The members to wait for. */
interface Draining {
  readonly api: Connection
  readonly label: string
  readonly includes: (member: MemberView, pool: string) => boolean
}

/** Nodes report their counters once a second. */
const pollMs = 1000

export const withWaitOptions = (command: Command, noun: string): Command =>
  command
    .option('--wait', `return only when the ${noun} has no connections left and gets no more requests`)
    .addOption(
      new Option('--timeout <duration>', 'wait at most this long, then exit with 1')
        .argParser(parseTimeout)
        .implies({ wait: true }),
    )

export function parseTimeout(text: string): number {
  const ms = parseDuration(text)
  if (ms === undefined) throw new InvalidArgumentError('Expected a duration, such as 90s or 5m.')
  return ms
}

/** Resolves when every reachable node has applied `revision`, and the members are drained. */
export async function waitUntilDrained(
  { api, label, includes }: Draining,
  revision: number,
  terminal: Terminal,
  timeoutMs = Infinity,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs
  try {
    for (;;) {
      const pending = pendingOf(await api.call<ClusterOverview>('GET', '/status'), includes, revision)
      if (pending === undefined) return
      const leftMs = deadlineMs - performance.now()
      if (leftMs <= 0)
        throw new Failure(
          `${label} is not drained after ${formatDuration(timeoutMs)}: ${pending}`,
          exit.error,
          'It continues to drain. To move sticky clients, drain it with --deadline.',
          'timeout',
        )
      progress(terminal, `${label}: ${pending}`)
      await sleep(Math.min(pollMs, leftMs))
    }
  } finally {
    progress(terminal, '')
  }
}

/** Why the member is not drained yet; undefined once it is. */
function pendingOf(
  { quorum, nodes, pools }: ClusterOverview,
  includes: Draining['includes'],
  revision: number,
): string | undefined {
  if (!quorum) return 'this node has no quorum, so its figures may be old'
  const late = nodes.find(
    ({ role, reachable, self, report }) =>
      role === 'node' && (reachable || self) && (report?.revisionInForce ?? 0) < revision,
  )
  if (late !== undefined) return `node ${late.id} has not applied revision ${revision}`
  const members = pools.flatMap((pool) => pool.members.filter((member) => includes(member, pool.name)))
  if (members.some(({ health }) => health === 'up')) return 'it is in service'
  return remainingText(members)
}
