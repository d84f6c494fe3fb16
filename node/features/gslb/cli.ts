/** `haechi gslb`: sites and targets, the response that a client would get, and draining a site. */
import type { Command } from 'commander'
import type { GslbResolveView, GslbSiteChangeView, GslbView } from './api-schemas.ts'
import type { CommandContext } from '../../cli/core/context.ts'
import { exit, Failure, printable, table, type Terminal } from '../../cli/core/terminal.ts'

export function addGslbCommands(program: Command, context: CommandContext): void {
  const gslb = program.command('gslb').description('global load balancing by DNS')
  gslb
    .command('status')
    .description('show the sites, and the targets of the balanced names')
    .action(context.show<GslbView>('GET', '/gslb', (view) => statusText(context.terminal, view)))
  gslb
    .command('resolve')
    .description('show the DNS response that a client would get, and why')
    .argument('<name>', 'the full name')
    .argument(
      '<client>',
      'address or network of the client, or of its resolver if the policy does not know its private network',
    )
    .option('--type <type>', 'A, AAAA, CNAME, TXT, SOA or NS', 'A')
    .action(async (name: string, client: string, { type }: { type: string }, command: Command) => {
      const api = await context.connect(command)
      const query = new URLSearchParams({ name, client, type: type.toUpperCase() })
      const view = await api.call<GslbResolveView>('GET', `/gslb/resolve?${query.toString()}`)
      context.print(command, view, () => resolveText(context.terminal, view))
    })
  for (const [action, description] of [
    ['drain', 'send no clients to a site while another target is up'],
    ['resume', 'end the drain of a site'],
  ] as const) {
    gslb
      .command(action)
      .description(description)
      .argument('<site>')
      .action(async (site: string, _options: unknown, command: Command) => {
        const view = await context.call<GslbSiteChangeView>(
          command,
          'POST',
          `/gslb/sites/${encodeURIComponent(site)}/${action}`,
        )
        if (action === 'resume' && view.drainedBy.length > 0) {
          const message = `site ${site} is still drained by the configuration of ${view.drainedBy.join(', ')}`
          throw new Failure(message, exit.error, `Run haechi gslb resume ${site} there.`)
        }
        const done = action === 'drain' ? 'is drained; clients leave it as their TTL expires' : 'gets clients again'
        context.print(command, view, () => `Site ${site} ${done} (revision ${view.revision}).\n`)
      })
  }
}

function statusText(terminal: Terminal, { sites, names }: GslbView): string {
  const siteRows = sites.map((site) => [
    site.isLocal ? `${site.name} (this site)` : site.name,
    site.state,
    String(site.connections ?? '-'),
    site.drainedBy.join(', '),
    printable(site.error ?? ''),
  ])
  const targetRows = names.flatMap(({ name, policy, targets }) =>
    targets.map(({ address, site, state, reason }) => [name, policy, address, site ?? '-', state, printable(reason)]),
  )
  const tables = [
    siteRows.length > 0 && table(terminal, ['SITE', 'STATE', 'CONNECTIONS', 'DRAINED BY', 'PROBLEM'], siteRows),
    targetRows.length > 0 && table(terminal, ['NAME', 'POLICY', 'TARGET', 'SITE', 'STATE', 'REASON'], targetRows),
  ]
  return tables.filter((text) => text !== false).join('\n') || 'There are no sites and no balanced names.\n'
}

function resolveText(terminal: Terminal, { rcode, records, reason, scope, targets }: GslbResolveView): string {
  const lines = [
    `${rcode}: ${reason}`,
    ...records.map(({ name, ttlSeconds, type, value }) => `${name}. ${ttlSeconds} IN ${type} ${printable(value)}`),
    ...(scope > 0 ? [`Client subnet scope: /${scope}`] : []),
  ]
  const rows = targets.map(({ address, site, state, share, roundTripMs, reason: why }) => [
    address,
    site ?? '-',
    state,
    `${Math.round(100 * share)}%`,
    roundTripMs === null ? '-' : `${roundTripMs.toFixed(1)} ms`,
    printable(why),
  ])
  const headings = ['TARGET', 'SITE', 'STATE', 'SHARE', 'RTT', 'REASON']
  return `${lines.join('\n')}\n${rows.length === 0 ? '' : `\n${table(terminal, headings, rows)}`}`
}
