/** Findings as the commands print them. */
import type { FindingsQuery, FindingsView, FindingView } from '../../api/contract/types.ts'
import type { CommandContext } from './context.ts'
import { Failure, paint, printable, type Terminal } from './terminal.ts'

export const severityColours = { critical: 'red', warning: 'yellow', info: 'cyan' } as const

export function allFindingsText(terminal: Terminal, view: FindingsView): string {
  const lines = view.findings.flatMap((one) => [headline(terminal, one), ...detailLines(one)])
  const more = totalOf(view) - view.findings.length
  if (more > 0) lines.push(`${more} more: select them with --site, --server or --certificate.`)
  return `${lines.join('\n') || 'No findings.'}\n`
}

const maxInStatus = 10

/** The first findings that match any of the filters, for the top of a `show` command. */
export async function ownFindingsText(
  api: Awaited<ReturnType<CommandContext['connect']>>,
  terminal: Terminal,
  ...filters: Omit<FindingsQuery, 'limit'>[]
): Promise<string> {
  const texts = new Set<string>()
  try {
    for (const filter of filters) {
      const { findings } = await api.call<FindingsView>('GET', `/findings?${new URLSearchParams(filter)}`)
      for (const one of findings) texts.add(`${[headline(terminal, one), ...detailLines(one)].join('\n')}\n\n`)
    }
  } catch (error) {
    if (!(error instanceof Failure)) throw error
    // For example, a token may have the object's topic but not `cluster`.
    return `Findings not checked: ${printable(error.message)}\n\n`
  }
  const more = texts.size > maxInStatus ? 'For more: haechi findings\n\n' : ''
  return [...texts].slice(0, maxInStatus).join('') + more
}

/** The first findings, for `haechi status`. */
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

function detailLines({ kind: objectKind, affects, consequences, consequenceCount, remedy }: FindingView): string[] {
  const affected = (['sites', 'listeners', 'pools'] as const)
    .filter((kind) => affects[kind].length > 0)
    .map((kind) => `Affected ${kind}: ${affects[kind].join(', ')}${affects.truncated.includes(kind) ? ', …' : ''}`)
  const more = affects.truncated.includes('servers') ? ', …' : ''
  if (objectKind === 'pool' && affects.servers.length > 0)
    affected.unshift(`Servers: ${affects.servers.join(', ')}${more}`)
  const results = consequences.map(({ cause }) => `- ${cause}`)
  if (consequenceCount > results.length) results.push(`- and ${consequenceCount - results.length} more`)
  return [...results, ...affected, remedy].map((line) => `          ${printable(line)}`)
}
