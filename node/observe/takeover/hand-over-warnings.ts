/** The warnings before a planned hand-over, the same for the API and the CLI. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { type Message, messageAt } from '../../../messages/message.ts'
import type { Takeover } from '../comparison-schemas.ts'

type Takeovers = readonly Takeover[] | undefined
type Target = Takeover['standbys'][number] & Pick<Takeover, 'holder'>

function targetsOf(takeovers: Takeovers, to: string, group: string): Target[] {
  const moving = (takeovers ?? []).filter((one) => one.holder !== '' && (group === '' || one.group === group))
  // Without a group, everything follows the leadership. If no VIP shows where that goes, each standby is a candidate.
  const name = to || moving.find((one) => one.group === (group || 'default'))?.standbys[0]?.id
  return moving.flatMap(({ holder, standbys }) =>
    standbys.filter(({ id }) => id === (name ?? id)).map((standby) => ({ ...standby, holder })),
  )
}

const distinct = (warnings: Message[]): Message[] => [...new Map(warnings.map((one) => [one.text, one])).values()]

/** What the target lacks that the holder has. `to`: empty for the best other node. `group`: empty for all VIPs. */
export function handOverWarnings(takeovers: Takeovers, to: string, group: string): Message[] {
  const warnings = targetsOf(takeovers, to, group).flatMap(({ id, holder, wouldBreak }) =>
    wouldBreak
      // The holder still votes after a planned hand-over.
      .filter(({ kind }) => kind !== 'quorum')
      .map((one) => faultsMessages.servesWorse({ name: id, holder, reason: messageAt(one, 'text') })),
  )
  return distinct(warnings)
}

/** Why open connections would be reset. The target serves no worse, so these refuse neither a hand-over nor an update. */
export function drainWarnings(takeovers: Takeovers, to: string, group: string): Message[] {
  const reasons = [
    ...targetsOf(takeovers, to, group).flatMap(({ noDrain }) => noDrain ?? []),
    ...(takeovers ?? []).flatMap(
      (one) => ((group === '' || one.group === group) && one.holder !== to && one.resets) || [],
    ),
  ]
  return distinct(reasons.map((one) => faultsMessages.resetsConnections({ reason: messageAt(one, 'text') })))
}
