/** `haechi findings`: what is wrong, what it affects, and what to do. */
import type { Command } from 'commander'
import type { FindingsView, FindingView } from '../../../api/contract/types.ts'
import type { CommandContext } from '../../core/context.ts'
import { paint, printable, type Terminal } from '../../core/terminal.ts'

export const severityColours = { critical: 'red', warning: 'yellow', info: 'cyan' } as const

export function addFindingsCommand(program: Command, context: CommandContext): void {
  program
    .command('findings')
    .description('what is wrong now: each cause, what it affects, and the remedy')
    .option('--site <host>', 'only findings that affect this site')
    .option('--server <address>', 'only findings that affect this address, or address:port')
    .option('--certificate <name>', 'only findings about this certificate')
    .action(async (filters: Record<string, string>, command: Command) => {
      const view = await context.call<FindingsView>(command, 'GET', `/findings?${new URLSearchParams(filters)}`)
      const lines = view.findings.flatMap((one) => [headline(context.terminal, one), ...detailLines(one)])
      const more = totalOf(view) - view.findings.length
      if (more > 0) lines.push(`${more} more: select them with --site, --server or --certificate.`)
      context.print(command, view, () => `${lines.join('\n') || 'No findings.'}\n`)
    })
}

const maxInStatus = 10

/** The first findings, for `haechi status`. Older nodes report none. */
export function findingsText(terminal: Terminal, { findings = [], findingCounts }: Partial<FindingsView>): string {
  if (findingCounts === undefined || findings.length === 0) return ''
  const lines = findings.slice(0, maxInStatus).map((one) => headline(terminal, one))
  const more = totalOf({ findingCounts }) - lines.length
  return `${lines.join('\n')}\nFor ${more > 0 ? `${more} more, and for ` : ''}remedies: haechi findings\n\n`
}

const totalOf = ({ findingCounts }: Pick<FindingsView, 'findingCounts'>): number =>
  findingCounts.critical + findingCounts.warning + findingCounts.info

const headline = (terminal: Terminal, { severity, cause }: FindingView): string =>
  `${paint(terminal, severityColours[severity], severity.padEnd(8))}  ${printable(cause)}`

function detailLines({ affects, consequences, consequenceCount, remedy }: FindingView): string[] {
  const affected = (['sites', 'listeners', 'pools'] as const)
    .filter((kind) => affects[kind].length > 0)
    .map((kind) => `Affected ${kind}: ${affects[kind].join(', ')}${affects.truncated.includes(kind) ? ', …' : ''}`)
  const results = consequences.map(({ cause }) => `- ${cause}`)
  if (consequenceCount > results.length) results.push(`- and ${consequenceCount - results.length} more`)
  return [...results, ...affected, remedy].map((line) => `          ${printable(line)}`)
}
