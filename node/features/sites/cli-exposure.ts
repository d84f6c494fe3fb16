/** `haechi site exposure [HOST]`: who can reach what, and the ways around guards. */
import { Option, type Command } from 'commander'
import type { CommandContext } from '../../cli/core/context.ts'
import { Pager, withPagingOptions } from '../../cli/core/paging.ts'
import { printable, table, type Terminal } from '../../cli/core/terminal.ts'
import type { Exposure } from './api-exposure-schemas.ts'
import { hostOf } from './cli-change.ts'

type Options = Partial<Record<'accept' | 'revoke' | 'comment', string>>

export function addExposureCommand(site: Command, context: CommandContext): void {
  withPagingOptions(site.command('exposure'))
    .description('show the guards for each name, listener and path, and the ways around them')
    .argument('[host]', 'only this name')
    .option('--accept <id>', 'accept a way around a guard, so that it is no longer a finding')
    .addOption(new Option('--revoke <id>', 'make an accepted way a finding again').conflicts('accept'))
    .option('-m, --comment <text>', 'with --accept: the reason')
    .action(async (host: string | undefined, { accept, revoke, comment }: Options, command: Command) => {
      const api = await context.connect(command)
      const id = accept ?? revoke
      if (id !== undefined) {
        const isAccepted = accept !== undefined
        await api.call(
          isAccepted ? 'PUT' : 'DELETE',
          `/exposure/accepted/${encodeURIComponent(id)}`,
          isAccepted ? { body: { comment } } : {},
        )
        return context.print(command, { id, isAccepted }, () => `${id} is ${isAccepted ? '' : 'no longer '}accepted.\n`)
      }
      const query = host === undefined ? '' : `?host=${encodeURIComponent(hostOf(host))}`
      const exposure = await api.call<Exposure>('GET', `/exposure${query}`)
      const pager = new Pager(context.terminal, command)
      context.print(
        command,
        exposure,
        () => rowsText(context.terminal, exposure, pager) + notesText(exposure, pager) + pager.footer(),
      )
    })
}

const placeOf = ({ host, listener }: { readonly host: string; readonly listener: string }): string =>
  `${host} ${listener}`

function rowsText(terminal: Terminal, exposure: Exposure, pager: Pager): string {
  if (exposure.rows.length === 0) return 'Nothing is served.\n'
  const rows = exposure.rows.map(({ host, listener, path, condition, action, pools, audience, guards }) =>
    [
      host || '(IP address, other names)',
      listener,
      condition === '' ? path : `${path} [${condition}]`,
      audience,
      pools.join(', ') || `(${action === 'forward' ? 'files' : action})`,
      guards.map(({ text }) => text).join('; ') || '-',
    ].map((cell) => printable(cell)),
  )
  const open = new Set(
    exposure.findings
      .filter(({ accepted }) => accepted === null)
      .flatMap(({ ways }) => ways)
      .map(placeOf),
  )
  const faulty = new Set(rows.filter((_row, at) => open.has(placeOf(exposure.rows[at]!))))
  const shown = pager.select({
    noun: 'rows',
    rows,
    searchText: (row) => row.join(' '),
    severity: (row) => Number(faulty.has(row)),
  })
  return table(terminal, ['HOST', 'LISTENER', 'PATH', 'WHO', 'REACHES', 'GUARDS'], shown)
}

function notesText({ findings, notChecked }: Exposure, pager: Pager): string {
  const ways = pager
    .select({
      noun: 'ways around guards',
      rows: findings,
      searchText: (one) => [one.text, one.guardedUrl, ...one.ways.map(({ url }) => url)].join(' '),
      severity: ({ accepted }) => Number(accepted === null),
    })
    .map(({ id, text, accepted }) => `  ${id}  ${text}${accepted === null ? '' : ` (accepted by ${accepted.by})`}`)
  const hint = findings.some(({ accepted }) => accepted === null)
    ? ['If one is intended: haechi site exposure --accept ID']
    : []
  const gaps = [...new Set(notChecked.map(({ text }) => text))]
  return [
    '',
    ...(findings.length === 0 ? ['No way around a guard was found.'] : ['Ways around guards:', ...ways, ...hint]),
    // What was not checked may be a problem.
    ...pager.select({ noun: 'notes', rows: gaps, searchText: (text) => text, severity: () => 1 }),
  ]
    .map((line) => `${printable(line)}\n`)
    .join('')
}
