/** What a failover or a hand-over would break, for `haechi status` and `haechi vip hand-over`. */
import type { ClusterOverview } from '../../../api/contract/types.ts'
import { Failure, paint, printable, type Terminal } from '../../core/terminal.ts'

/** One line for all VIP groups with the same holder and outcome. */
export function takeoverLines(terminal: Terminal, { takeovers = [] }: ClusterOverview): string[] {
  const held = takeovers.filter(({ holder }) => holder !== '')
  const outcomes = Map.groupBy(held, ({ holder, standbys: [best] }) => {
    const start = `If ${printable(holder)} failed now:`
    if (best === undefined) return `${start} ${paint(terminal, 'yellow', 'no node would take over')}`
    const gaps = best.notChecked?.map(({ text }) => text) ?? []
    const end = gaps.length === 0 ? '' : `; not checked: ${printable(gaps.join('; '))}`
    if (best.wouldBreak.length === 0)
      return `${start} ${printable(best.id)} would take over, and nothing would break${end}`
    const verb = best.wouldBreak.some(({ kind }) => kind === 'quorum')
      ? 'could not take over'
      : 'would take over with problems'
    const causes = best.wouldBreak.map(({ text }) => text).join('; ')
    return `${start} ${paint(terminal, 'yellow', printable(`${best.id} ${verb} (${causes})`))}${end}`
  })
  return [...outcomes].map(([line, groups]) =>
    outcomes.size === 1 ? line : `${line} [${printable(groups.map(({ group }) => group).join(', '))}]`,
  )
}

/** Prints the warnings, and prompts on a terminal. Scripts continue. */
export async function confirmWarnings(terminal: Terminal, warnings: readonly string[], yes: boolean): Promise<void> {
  for (const warning of warnings) terminal.err(`Warning: ${printable(warning)}\n`)
  if (warnings.length === 0 || yes || !terminal.interactive) return
  if (!(await terminal.askConfirm('Hand over anyway?'))) throw new Failure('nothing was changed')
}
