/** `haechi logs`: the node's log and the access log. */
import type { Command } from 'commander'
import { Option } from 'commander'
import type { AccessSearchQuery, LogBatch, LogLine } from '../../../api/contract/types.ts'
import { AccessMatcher } from '../../../observe/access-search/matcher.ts'
import type { CommandContext, GlobalOptions } from '../../core/context.ts'
import { Events } from '../../core/events.ts'
import { type Colour, exit, Failure, paint, printable, type Terminal } from '../../core/terminal.ts'
import { localTime } from '../../core/units.ts'
import { addAccessFilters, lacksFieldsText, printAccessSearch } from './access-log.ts'

interface LogsOptions extends AccessSearchQuery {
  readonly table?: boolean
  readonly follow?: boolean
  readonly access?: boolean
  readonly level?: string
  readonly component?: string
  readonly lines: string
}

export function addLogsCommand(program: Command, context: CommandContext): void {
  const { terminal } = context
  const logs = program
    .command('logs')
    .description('show the log of the node that the CLI connects to, or search the access logs of all nodes')
    .option('-f, --follow', 'keep printing new lines')
    .option('--access', 'show the access log, which sites write by default')
    .addOption(new Option('--level <level>', 'minimum log level').choices(['debug', 'info', 'warn', 'error']))
    .addOption(
      new Option(
        '--component <name>',
        'only lines of this component; heart: consensus and VIPs; node: everything else',
      ).choices(['heart', 'node']),
    )
    .option('--text <words>', 'only lines with all of these words')
    .option('-n, --lines <count>', 'number of earlier lines to show', '50')
  addAccessFilters(logs).action(async (options: LogsOptions, command: Command) => {
    const { follow, access, lines, table, level, component, text, ...fields } = options
    if (!/^[1-9]\d{0,3}$/.test(lines) || Number(lines) > 2000)
      throw new Failure(`${lines} is not a number from 1 to 2000`, exit.usage)
    const isSearch = table === true || Object.keys(fields).length > 0
    if (isSearch) checkSearch(options)
    if (isSearch && follow !== true)
      return printAccessSearch(context, command, { ...fields, ...(text && { text }) }, Number(lines))
    const query = new URLSearchParams({ limit: lines, source: access === true ? 'access' : 'node' })
    for (const [name, value] of Object.entries({ level, component, text }))
      if (value !== undefined) query.set(name, value)
    const api = await context.connect(command)
    const isJson = command.optsWithGlobals<GlobalOptions>().json === true
    const show = (line: LogLine): void => terminal.out(isJson ? `${JSON.stringify(line)}\n` : lineText(terminal, line))
    if (follow !== true) {
      for (const line of await api.call<LogLine[]>('GET', `/logs?${query.toString()}`)) show(line)
      return
    }
    const matcher = new AccessMatcher(fields)
    const events = new Events<LogBatch>(({ lines: come, dropped }) => {
      const hasWarned = matcher.lacksFields
      for (const line of come) if (!isSearch || matcher.match(line.text) !== undefined) show(line)
      if (matcher.lacksFields && !hasWarned) terminal.err(lacksFieldsText)
      if (dropped > 0) terminal.err(`… ${dropped} lines skipped. Narrow the output with --text or --level.\n`)
    })
    await api.answer('GET', `/logs/live?${query.toString()}`, { receive: (piece) => events.add(piece) })
    throw new Failure(
      `${api.name} has closed the connection`,
      exit.error,
      'The node was stopped, or the session has expired. See haechi status.',
    )
  })
}

function checkSearch({ access, follow, table, node, level, component }: LogsOptions): void {
  if (access !== true)
    throw new Failure('--table and the field filters apply to the access log', exit.usage, 'Add --access.')
  if (level !== undefined || component !== undefined)
    throw new Failure('--level and --component do not apply to the access log', exit.usage)
  if (follow === true && (table === true || node !== undefined))
    throw new Failure(
      '--follow cannot be combined with --table or --node',
      exit.usage,
      'To follow all nodes, use haechi requests live.',
    )
}

const colours: Readonly<Record<string, Colour>> = { debug: 'dim', info: 'cyan', warn: 'yellow', error: 'red' }

function lineText(terminal: Terminal, { atEpochMs, level, component, text, fields }: LogLine): string {
  if (level === null) return `${printable(text)}\n`
  const head = `${localTime(atEpochMs ?? 0)} ${paint(terminal, colours[level] ?? 'dim', level.padEnd(5))} ${component.padEnd(5)}`
  return `${head} ${printable(text.replaceAll('\n', ' '))}${fields === '' ? '' : ` ${paint(terminal, 'dim', printable(fields))}`}\n`
}
