/** The warnings before a planned hand-over, the same for the API and the CLI. Pure. */
import { faultsMessages } from '../../../messages/en/faults.ts'
import { type Message, messageAt } from '../../../messages/message.ts'
import type { Takeover } from '../comparison-schemas.ts'

/** What the target lacks that the holder has. `to`: empty for the best other node. `group`: empty for all VIPs. */
export function handOverWarnings(takeovers: readonly Takeover[] | undefined, to: string, group: string): Message[] {
  const moving = (takeovers ?? []).filter((one) => one.holder !== '' && (group === '' || one.group === group))
  // Without a group, everything follows the leadership. If no VIP shows where that goes, each standby is a candidate.
  const name = to || moving.find((one) => one.group === (group || 'default'))?.standbys[0]?.id
  const warnings = moving.flatMap(({ holder, standbys }) =>
    standbys
      .filter(({ id }) => id === (name ?? id))
      .flatMap(({ id, wouldBreak }) =>
        wouldBreak
          // The holder still votes after a planned hand-over.
          .filter(({ kind }) => kind !== 'quorum')
          .map((one) => faultsMessages.servesWorse({ name: id, holder, reason: messageAt(one, 'text') })),
      ),
  )
  return [...new Map(warnings.map((warning) => [warning.text, warning])).values()]
}
