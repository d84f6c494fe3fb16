/** `haechi status --wait redundant`, for scripts that work on one machine after the other. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type Command, Option } from 'commander'
import type { ClusterOverview } from '../../../api/contract/types.ts'
import { formatDuration } from '../../../config/values/duration.ts'
import { type Connection, Unavailable } from '../../core/connection.ts'
import { stateText } from '../../core/state-text.ts'
import { exit, Failure, progress, type Terminal } from '../../core/terminal.ts'
import { parseTimeout } from '../config/member-wait.ts'

export interface WaitOptions {
  readonly wait?: 'redundant'
  /** Milliseconds. */
  readonly timeout?: number
}

/** Enough for another machine to reboot. */
const defaultTimeoutMs = 300_000
const pollMs = 250
/** A node that does not respond is asked again after this time, so that it cannot hold up the timeout for long. */
const responseMs = 5000

export const withRedundancyWait = (command: Command): Command =>
  command
    .addOption(
      new Option('--wait <state>', 'wait for this redundancy state, also while the node starts').choices(['redundant']),
    )
    .addOption(
      new Option(
        '--timeout <duration>',
        `wait at most this long, then exit with 1 (default: ${formatDuration(defaultTimeoutMs)})`,
      )
        .argParser(parseTimeout)
        .implies({ wait: 'redundant' }),
    )

/** Returns the first status that is redundant. Throws `Failure` after the timeout, or for an error that would last. */
export async function waitUntilRedundant(
  connect: () => Promise<Pick<Connection, 'call'>>,
  terminal: Terminal,
  timeoutMs: number = defaultTimeoutMs,
): Promise<ClusterOverview> {
  const deadlineMs = performance.now() + timeoutMs
  try {
    for (;;) {
      let pending: string
      try {
        const overview = await (await connect()).call<ClusterOverview>('GET', '/status', { timeoutMs: responseMs })
        if (overview.state === undefined) throw new Failure('this node runs a release that reports no redundancy')
        if (overview.state.redundancy.state === 'redundant') return overview
        pending = `redundancy ${stateText({ ...terminal, colour: false }, overview.state.redundancy)}`
      } catch (error) {
        if (!(error instanceof Unavailable)) throw error
        pending = error.message
      }
      const leftMs = deadlineMs - performance.now()
      if (leftMs <= 0)
        throw new Failure(
          `the cluster is not redundant after ${formatDuration(timeoutMs)}: ${pending}`,
          exit.error,
          'See what is wrong: haechi findings',
          'timeout',
        )
      progress(terminal, pending)
      await sleep(Math.min(pollMs, leftMs))
    }
  } finally {
    progress(terminal, '')
  }
}
