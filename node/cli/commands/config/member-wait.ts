/** `--wait` of `drain`, `disable` and `enable`, for a member or a server. */
import { setTimeout as sleep } from 'node:timers/promises'
import { type Command, InvalidArgumentError, Option } from 'commander'
import type { ClusterOverview, MemberView } from '../../../api/contract/types.ts'
import { formatDuration, parseDuration } from '../../../config/values/duration.ts'
import type { Connection } from '../../core/connection.ts'
import { remainingText } from '../../core/state-text.ts'
import { exit, Failure, printable, progress, type Terminal } from '../../core/terminal.ts'
import type { ExpandedDocument, Member } from '../../../config/schema/document.ts'
import { serverKey } from '../../../config/schema/effective.ts'
import { configuredNameOf } from '../../../config/values/host-name.ts'
import { latestConfig } from '../../core/latest-config.ts'
import { statusWith } from '../../core/pool-status.ts'
import { Revision } from '../../../config/revision/revision.ts'

/** The members to wait for. */
interface Waited {
  readonly api: Connection
  readonly label: string
  readonly pools: readonly string[]
  readonly includes: (member: MemberView, pool: string) => boolean
}

type PoolMember = MemberView & { readonly pool: string }

/** Nodes report their counters once a second. */
const pollMs = 1000

export const withWaitOptions = (command: Command, noun: string, state: Member['state']): Command =>
  command
    .option(
      '--wait',
      `return only when the ${noun} ${state === 'enabled' ? 'passes its health check and is in service' : 'has no connections left and gets no more requests'}`,
    )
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

/** Resolves when every reachable node has applied `revision`, and the members are drained, or else in service. */
export async function waitForState(
  { api, label, pools, includes }: Waited,
  state: Member['state'],
  revision: number,
  terminal: Terminal,
  timeoutMs = Infinity,
): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs
  const document = state === 'enabled' ? new Revision((await latestConfig(api)).document).expanded : undefined
  try {
    for (;;) {
      const overview = await statusWith(api, pools)
      const members = overview.pools.flatMap(({ name: pool, members: all }) =>
        all.filter((member) => includes(member, pool)).map((member) => ({ ...member, pool })),
      )
      const pending =
        outdatedText(overview, revision) ??
        (document === undefined ? drainingText(members) : startingText(label, members, document))
      if (pending === undefined) return
      const leftMs = deadlineMs - performance.now()
      if (leftMs <= 0)
        throw new Failure(
          `${label} is not ${state === 'enabled' ? 'in service' : 'drained'} after ${formatDuration(timeoutMs)}: ${pending}`,
          exit.error,
          state === 'enabled'
            ? 'It stays enabled, and gets traffic once it passes its health check.'
            : 'It continues to drain. To move sticky clients, drain it with --deadline.',
          'timeout',
        )
      progress(terminal, `${label}: ${pending}`)
      await sleep(Math.min(pollMs, leftMs))
    }
  } finally {
    progress(terminal, '')
  }
}

/** How a successful wait continues the command's message. */
export const waitedText = (state: Member['state']): string =>
  state === 'enabled' ? ', and is in service' : ', and has no active connections'

/** Why the figures do not show the change yet; undefined once they do. */
function outdatedText({ quorum, nodes }: ClusterOverview, revision: number): string | undefined {
  if (!quorum) return 'this node has no quorum, so its figures may be old'
  const late = nodes.find(
    ({ role, reachable, self, report }) =>
      role === 'node' && (reachable || self) && (report?.revisionInForce ?? 0) < revision,
  )
  return late && `node ${late.id} has not applied revision ${revision}`
}

const drainingText = (members: readonly MemberView[]): string | undefined =>
  members.some(({ health }) => health === 'up') ? 'it is in service' : remainingText(members)

/** Members that another state keeps out of service are not waited for. Throws if that leaves none. */
function startingText(label: string, members: readonly PoolMember[], document: ExpandedDocument): string | undefined {
  const enabled = members.filter((member) => isEnabledIn(document, member))
  if (enabled.length === 0)
    throw new Failure(
      `${label} cannot enter service: ${members.length === 0 ? 'it has no members' : 'another drain or disable still applies'}`,
      exit.error,
      'See haechi server list.',
    )
  const late = enabled.find(({ health, standby }) => health !== 'up' && standby !== true)
  return late && printable(`${late.pool}/${late.name} is ${late.health}${late.lastProbe && ` (${late.lastProbe})`}`)
}

function isEnabledIn({ pools, servers = [] }: ExpandedDocument, { pool, name, address }: PoolMember): boolean {
  const { members = [], discover = [] } = pools.find((one) => one.name === pool) ?? {}
  const entry = [...members, ...discover].find((one) => one.name === configuredNameOf(name))
  const addresses = [address, ...(entry !== undefined && 'address' in entry ? [entry.address] : [])].map(serverKey)
  return (
    entry?.state === 'enabled' &&
    entry.overrides?.some((one) => one.name === name) !== true &&
    !servers.some((one) => addresses.includes(serverKey(one.address)))
  )
}
