/** `haechi requests …`: the top lists, the live request view, and the switch for a listener's access log. */
import { type Command, Option } from 'commander'
import type { LiveRequest, LiveRequestBatch, TopRequestsView } from '../../../api/contract/types.ts'
import { latestPart } from '../../core/latest-config.ts'
import { maxTopRows, topWindowsMinutes } from '../../../observe/requests/limits.ts'
import type { CommandContext, GlobalOptions } from '../../core/context.ts'
import { Events } from '../../core/events.ts'
import { checkedChange, withEffectOptions } from '../../core/hard-effects.ts'
import { exit, Failure, paint, printable, table, type Terminal } from '../../core/terminal.ts'
import { bytes, localTime } from '../../core/units.ts'
import { basedOn } from '../../core/base-revision.ts'
import type { Listener } from '../../../config/schema/document.ts'

export function addRequestCommands(program: Command, context: CommandContext): void {
  const requests = program.command('requests').description('top clients, paths and errors, and live requests')
  addTop(requests, context)
  addLive(requests, context)
  addLog(requests, context)
}

function addTop(requests: Command, context: CommandContext): void {
  requests
    .command('top')
    .description('the busiest clients and paths and the most frequent errors and refusals of all nodes (estimates)')
    .addOption(new Option('--minutes <n>', 'time window').choices(topWindowsMinutes.map(String)).default('5'))
    .option('-n, --limit <count>', `rows per list, at most ${maxTopRows}`, '10')
    .action(async ({ minutes, limit }: { minutes: string; limit: string }, command: Command) => {
      if (!/^[1-9]\d*$/.test(limit) || Number(limit) > maxTopRows)
        throw new Failure(`--limit must be a number from 1 to ${maxTopRows}`, exit.usage)
      const view = await context.call<TopRequestsView>(
        command,
        'GET',
        `/requests/top?minutes=${minutes}&limit=${limit}`,
      )
      context.print(command, view, () => topText(context.terminal, view))
    })
}

function topText(terminal: Terminal, view: TopRequestsView): string {
  const about = (count: number): string => (count === 0 ? '0' : `~${count}`)
  const list = (headings: readonly string[], rows: readonly (readonly string[])[]): string => {
    const cells = rows.map((row) => row.map((cell) => printable(cell) || '-'))
    return rows.length === 0 ? '' : `\n${table(terminal, headings, cells)}`
  }
  const refusal = (row: TopRequestsView['refusals'][number]): string[] => [
    about(row.refused),
    String(row.status || ''),
    row.cause,
    row.listener,
  ]
  return [
    `Last ${view.minutes} min: ${about(view.requests)} requests, ${about(view.errors)} errors. Counts are estimates from samples.\n`,
    missingText(view.missingNodes),
    list(
      ['>REQUESTS', '>ERRORS', 'CLIENT'],
      view.clients.map((row) => [about(row.requests), about(row.errors), row.client]),
    ),
    list(
      ['>REQUESTS', '>ERRORS', 'LISTENER', 'PATH'],
      view.paths.map((row) => [about(row.requests), about(row.errors), row.listener, row.host + row.path]),
    ),
    list(
      ['>ERRORS', 'STATUS', 'ERROR CODE', 'LISTENER', 'POOL/MEMBER'],
      view.failures.map((row) => [about(row.errors), String(row.status || ''), row.error, row.listener, target(row)]),
    ),
    list(['>REFUSED', 'STATUS', 'CAUSE', 'LISTENER'], view.refusals.map(refusal)),
    list(
      ['>REFUSED', 'STATUS', 'CAUSE', 'LISTENER', 'CLIENT'],
      view.refusedClients.map((row) => [...refusal(row), row.client]),
    ),
  ].join('')
}

function missingText(nodes: readonly string[]): string {
  return nodes.length === 0 ? '' : `Not included (unreachable): ${printable(nodes.join(', '))}\n`
}

function target({ pool, member }: Pick<LiveRequest, 'pool' | 'member'>): string {
  return member === '' ? pool : `${pool}/${member}`
}

function addLive(requests: Command, context: CommandContext): void {
  const { terminal } = context
  requests
    .command('live')
    .description('print the requests of all nodes as they finish; needs no access log')
    .option('--listener <name>', 'only this listener')
    .option('--pool <name>', 'only this pool')
    .option('--member <name>', 'only this member')
    .option('--client <address>', 'only this client IP address')
    .option('--method <method>', 'only this method, such as POST')
    .option('--host <prefix>', 'only host names with this prefix')
    .option('--path <prefix>', 'only paths with this prefix')
    .option('--status <status>', 'only this status or class, such as 404 or 5xx')
    .option('--errors', 'only 5xx responses, and failures of a member or the proxy')
    .option('--min-ms <milliseconds>', 'only requests that took at least this long')
    .action(async (filter: Record<string, string>, command: Command) => {
      if (filter.status !== undefined && !/^[1-5](\d\d|xx)$/.test(filter.status))
        throw new Failure('--status must be a status such as 404, or a class such as 5xx', exit.usage)
      if (filter.minMs !== undefined && !/^\d+$/.test(filter.minMs))
        throw new Failure('--min-ms must be a whole number of milliseconds', exit.usage)
      const api = await context.connect(command)
      const isJson = command.optsWithGlobals<GlobalOptions>().json === true
      let missing = ''
      const events = new Events<LiveRequestBatch>((batch) => {
        for (const request of batch.requests)
          terminal.out(isJson ? `${JSON.stringify(request)}\n` : requestText(terminal, request))
        if (batch.skipped > 0) terminal.err(`… ${batch.skipped} requests skipped. Add filters to see every match.\n`)
        if (missingText(batch.missingNodes) !== missing) terminal.err((missing = missingText(batch.missingNodes)))
      })
      await api.answer('GET', `/requests/live?${new URLSearchParams(filter).toString()}`, {
        receive: (piece) => events.add(piece),
      })
      throw new Failure(
        `${api.name} has closed the connection`,
        exit.error,
        'The node was stopped, or the session has expired. See haechi status.',
      )
    })
}

function requestText(terminal: Terminal, request: LiveRequest): string {
  const { node, client, listener, method, host, path, protocol, status, error } = request
  const what = method === '' ? protocol : `${method} ${host}${path}`
  const result = printable(`${status || '-'} ${error}`.trimEnd())
  const before = printable(`${localTime(request.atEpochMs)} ${node} ${client} ${listener} ${what}`)
  const after = printable(`${target(request) || '-'} ${request.totalMs.toFixed(1)} ms ${bytes(request.bytesOut)}`)
  return `${before} ${request.isError ? paint(terminal, 'red', result) : result} ${after}\n`
}

function addLog(requests: Command, context: CommandContext): void {
  withEffectOptions(requests.command('log'))
    .description(
      'turn on the access log of a listener, in JSON; without a declared listener, the change goes to its sites',
    )
    .argument('<listener>', 'name of the listener')
    .option('--off', 'turn it off')
    .action(async (name: string, { off = false }: { off?: boolean }, command: Command) => {
      const api = await context.connect(command)
      const missing = new Failure(`there is no listener ${name}`, exit.error, 'See haechi status.')
      const { part: listener, revision } = await latestPart<Listener>(api, 'listeners', name, missing)
      const state = off ? 'off' : 'on'
      const isOff = (listener.accessLog?.format ?? 'off') === 'off'
      // `format: off` keeps the sample rate and the destination for the next time.
      const accessLog = isOff === off ? listener.accessLog : { ...listener.accessLog, format: off ? 'off' : 'json' }
      const result = await checkedChange(
        { api, command, terminal: context.terminal },
        'PUT',
        `/listeners/${encodeURIComponent(name)}?comment=${encodeURIComponent(`turn ${state} the access log of ${name}`)}`,
        { body: { ...listener, accessLog }, headers: basedOn(revision) },
      )
      context.print(command, result, () =>
        result.changed
          ? `The access log of ${name} is ${state} (revision ${result.revision}).\n`
          : `Nothing to change: the access log of ${name} is already ${state}.\n`,
      )
    })
}
