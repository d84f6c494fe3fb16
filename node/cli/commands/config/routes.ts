/** `haechi route-test`: the route of a request or TLS passthrough connection, in the cluster or in a local file. */
import { lookup } from 'node:dns/promises'
import { type Command, InvalidArgumentError } from 'commander'
import type { ListenerSummaries, RouteTestView } from '../../../api/contract/types.ts'
import { readAddress } from '../../../config/values/address.ts'
import { listenerSummaries, type ListenerSummary } from '../../../config/listener-summaries.ts'
import { isDisabled } from '../../../config/schema/effective.ts'
import { filesHelp, filesOption, problemLines, readFiles } from '../../core/config-files.ts'
import type { CommandContext } from '../../core/context.ts'
import { exit, Failure, printable, table, type Terminal } from '../../core/terminal.ts'
import { hasRoutes, listenerOfUrl } from './url-listener.ts'
import { Revision } from '../../../config/revision/revision.ts'

interface Options {
  readonly country?: string
  readonly asn?: number
  readonly alpn?: readonly string[]
  readonly notTls?: boolean
  readonly listener?: string
  readonly method: string
  readonly header: readonly { readonly name: string; readonly value: string }[]
  readonly from: string
  readonly file?: readonly string[]
}

export interface TestedRoute {
  readonly request: Record<'listener' | 'method' | 'target' | 'host' | 'source', string> & {
    headers: Options['header']
  }
  readonly view: Partial<RouteTestView>
  /** Undefined if the cluster's active configuration was tested. */
  readonly revision: Revision | undefined
}

/** What a feature adds to the output, with and without --json. */
export interface RouteTestAddition {
  readonly fields: object
  readonly text: string
}

type Extension = (tested: TestedRoute, command: Command) => Promise<RouteTestAddition | undefined>
const extensions = new WeakMap<Command, Extension>()

/** Lets one feature continue the test. @returns the command, for the feature's options */
export function extendRouteTest(program: Command, extension: Extension): Command {
  extensions.set(program, extension)
  return program.commands.find((command) => command.name() === 'route-test')!
}

export function addRouteCommands(program: Command, context: CommandContext): void {
  const { terminal } = context
  program
    .command('route-test')
    .description('show which route a request would match, why others do not, and its filters; sends no request')
    .argument('<url>', 'such as http://www.example.com/a?b')
    .option(
      '-l, --listener <name>',
      'the listener that gets the request (default: found by the scheme, port and host of the URL; with --file, without DNS)',
    )
    .option('-X, --method <method>', 'method of the request', 'GET')
    .option(
      '-H, --header <field>',
      'a header field, such as "Cookie: a=b"; may be given several times',
      parseHeader,
      [],
    )
    .option('--from <address>', 'address of the client', parseAddress, '192.0.2.1')
    .option('--country <code>', 'country of the client (default: that of --from; with --file: unknown)', parseCountry)
    .option('--asn <number>', 'ASN of the client (default: that of --from; with --file: unknown)', parseAsn)
    .option(
      '--alpn <protocols>',
      'tcp, tls-passthrough: the protocols that the client offers, such as h2,http/1.1',
      (text: string) => text.split(','),
    )
    .option('--not-tls', 'tcp, tls-passthrough: the client does not begin with TLS')
    .addOption(filesOption(`use this configuration instead of a cluster (${filesHelp})`))
    .action(async (url: string, options: Options, command: Command) => {
      const { host, target } = partsOf(url)
      let { listener } = options
      const { method, header: headers, from: source, country, asn, alpn, notTls, file } = options
      let view: RouteTestView
      let local: Revision | undefined
      if (file === undefined) {
        if (listener === undefined) {
          const listenersFor = async (name: string): Promise<ListenerSummaries['listeners']> => {
            const path = `/listener-summaries?host=${encodeURIComponent(name)}`
            return (await context.call<ListenerSummaries>(command, 'GET', path)).listeners
          }
          listener = (await listenerOfUrl(listenersFor, url, addressesOf)).name
        }
        view = await context.call<RouteTestView>(command, 'POST', '/route-test', {
          body: { listener, method, target, host, headers, source, country, asn, alpn, notTls },
        })
      } else {
        const result = await readFiles(file, terminal)
        if (!result.ok) throw new Failure(problemLines(result.problems))
        local = new Revision(result.document)
        const document = local.expanded
        const routed = document.listeners.filter(hasRoutes)
        const listenersFor = async (name: string): Promise<ListenerSummary[]> => listenerSummaries(document, name)
        listener ??= (await listenerOfUrl(listenersFor, url, async () => [])).name
        const found = routed.find(({ name }) => name === listener)
        if (found === undefined) {
          throw new Failure(
            `there is no listener ${listener} that has routes`,
            exit.usage,
            `There are: ${routed.map(({ name }) => name).join(', ')}`,
          )
        }
        if (isDisabled(found)) throw new Failure(`listener ${found.name} is disabled and accepts no connections`)
        const { explainClient } = await import('../../../traffic/proxy/control/explain-client.ts')
        const { client, secure, isRefused } = await explainClient(document, found, {
          method,
          target,
          host,
          headers,
          source,
        })
        const question = { method, target, host, headers, source: client, secure, country, asn, alpn, notTls }
        const { explainRequest } = await import('../../../traffic/proxy/control/explain-filters.ts')
        view = { ...(await explainRequest(local, found, question, isRefused)), ...(client !== source && { client }) }
      }
      const request = { listener, method, target, host, headers, source }
      const more = await extensions.get(program)?.({ request, view, revision: local }, command)
      const heading = options.listener === undefined ? `Listener: ${printable(listener)}\n` : ''
      context.print(
        command,
        { listener, ...view, ...more?.fields },
        () =>
          heading +
          maskedText(view) +
          text(terminal, view) +
          rulesText(terminal, view) +
          sitesText(terminal, view) +
          filtersText(terminal, view, view.client ?? source) +
          (more?.text ?? ''),
      )
    })
}

function maskedText({ maskedRoutes }: RouteTestView): string {
  if (maskedRoutes === undefined) return ''
  const names = printable(maskedRoutes.join(', '))
  return `Not checked: the hidden values in the conditions of ${names}. Send <hidden> as the value to simulate a match.\n`
}

async function addressesOf(host: string): Promise<string[]> {
  return (await lookup(host, { all: true }).catch(() => [])).map(({ address }) => address)
}

/** Splits a URL without normalizing it: `new URL` would turn `/a/../b` into a different request. */
export function partsOf(url: string): { host: string; target: string } {
  const found = /^(?:https?:\/\/)?([^/?#\s]+)([/?][^#\s]*)?$/i.exec(url)
  if (found === null)
    throw new Failure(`${JSON.stringify(url)} is not a URL such as http://www.example.com/a`, exit.usage)
  const target = found[2] ?? '/'
  return { host: found[1]!, target: target.startsWith('/') ? target : `/${target}` }
}

function parseHeader(
  field: string,
  before: readonly { name: string; value: string }[],
): { name: string; value: string }[] {
  const colon = field.indexOf(':')
  if (colon <= 0) throw new InvalidArgumentError('expected a name, a colon and a value.')
  return [...before, { name: field.slice(0, colon), value: field.slice(colon + 1).trim() }]
}

function parseAddress(address: string): string {
  const read = readAddress(address)
  if (!read.ok) throw new InvalidArgumentError(`expected ${read.expected}.`)
  return read.address
}

function parseCountry(code: string): string {
  if (!/^[a-z]{2}$/i.test(code)) throw new InvalidArgumentError('expected a two-letter country code such as KR.')
  return code
}

function parseAsn(value: string): number {
  const asn = Number(/^(?:AS)?(\d+)$/i.exec(value)?.[1])
  if (!(asn >= 1 && asn < 2 ** 32)) throw new InvalidArgumentError('expected a number such as 13335 or AS13335.')
  return asn
}

function text(terminal: Terminal, view: RouteTestView): string {
  const rows = view.routes.map(({ name, matches, fails }) => [
    name,
    matches ? (name === view.route ? 'matches' : 'matches, but an earlier route wins') : `no: ${fails.join(', ')}`,
  ])
  return `${rows.length === 0 ? '' : table(terminal, ['ROUTE', ''], rows)}${printable(outcome(view))}\n`
}

function rulesText(terminal: Terminal, { rules = [] }: RouteTestView): string {
  const rows = rules.map(({ list, route, index, action, result, conditional, description }) => [
    `${list}/${index}`,
    route === '' ? 'listener' : `route ${route}`,
    printable(`${action} ${result}`.trim()) + (conditional ? ' (depends on the response)' : ''),
    printable(description),
  ])
  return rows.length === 0 ? '' : `\n${table(terminal, ['RULE', 'SET ON', 'ACTION', 'DESCRIPTION'], rows)}`
}

function sitesText(terminal: Terminal, { sites = [] }: RouteTestView): string {
  const rows = sites.map(({ site, path, unknownHost, exact, applied, excepted }) => [
    unknownHost ? `${site} (unknown host, same servers)` : site,
    printable(path || '(all)') + (exact ? '' : ' (other spelling, or rewritten)'),
    applied.join(', ') || '-',
    excepted.join(', ') || '-',
  ])
  return rows.length === 0 ? '' : `\n${table(terminal, ['SITE', 'PATH', 'APPLIES', 'EXCEPTED'], rows)}`
}

function refusalText(
  { name, scope, owner }: RouteTestView['filters'][number],
  source: string,
  isForwarded: boolean,
): string {
  // The outcome has reported a denied path, which no other client passes either.
  if (name === 'deny' && scope === 'path') return ''
  const cause =
    name === 'maintenance'
      ? `${scope} ${printable(owner)} is in maintenance for ${source}`
      : `an access list ${isForwarded || name === 'access' ? 'refuses requests' : 'resets connections'} from ${source} (address-denied)`
  return `But ${cause}. Test another client with --from.\n`
}

function filtersText(terminal: Terminal, { filters, client }: RouteTestView, source: string): string {
  if (filters.length === 0) return ''
  const rows = filters.map(({ name, scope, owner, settings, refuses, decision }) => {
    const values = settings.map((one) => (one.name === '' ? one.value : `${one.name}: ${one.value}`)).join('; ')
    const byAddress = refuses === undefined ? '' : ` (${refuses ? 'refuses' : 'admits'} ${source})`
    const verdict = decision === 'refuse' && refuses !== true ? ' (refuses this request)' : byAddress
    return [name, `${scope} ${owner}`, printable(values || 'defaults') + verdict]
  })
  const refusing = filters.find(({ refuses }) => refuses === true)
  const refusal = refusing ? refusalText(refusing, source, client !== undefined) : ''
  const forwarded =
    client === undefined ? '' : `Client named by the proxy: ${client || 'none, the header is malformed'}\n`
  return `${forwarded}${refusal}\n${table(terminal, ['FILTER', 'SET ON', 'SETTINGS'], rows)}`
}

function outcome(view: RouteTestView): string {
  // Status 0 means a tcp or tls-passthrough listener, which sends no HTTP responses.
  if (view.status === 0 && view.outcome === 'malformed') return 'This is not a valid server name.'
  if (view.status === 0 && view.outcome === 'none')
    return 'The connection is reset (tls-name-refused): no route has this name, and the listener has no pool.'
  if (view.outcome === 'malformed') return '400: the request is malformed.'
  if (view.outcome === 'refused') return '400: the path is ambiguous (normalizePath).'
  if (view.outcome === 'none') return '404: no route matches, and the listener has no pool.'
  const denied = view.action === 'respond' && view.sites?.find(({ applied }) => applied.includes('deny'))
  if (denied) return `Site ${denied.site} denies ${denied.path} with ${view.status}.`
  const who = view.outcome === 'route' ? `Route ${view.route}` : 'The listener'
  if (view.action === 'redirect') return `${who} redirects with ${view.status} to ${view.location}`
  if (view.action === 'static') {
    const others = view.pools.map(({ pool }) => pool).join(', ')
    return `${who} serves ${view.target} from static files${others && `, or sends it to ${others}`}.`
  }
  if (view.action !== 'pools') return `${who} responds with ${view.status}.`
  const all = view.pools.reduce((sum, { weight }) => sum + weight, 0)
  const pools = view.pools.map(({ pool, weight }) =>
    view.pools.length === 1 ? pool : `${pool} (${Math.round((weight / all) * 1000) / 10} %)`,
  )
  const what =
    view.target === ''
      ? `, without decryption${view.memberHost === '' ? '' : `, for ${view.memberHost}`}`
      : ` as ${view.target} of ${view.memberHost}`
  const sticky = view.stickyPools
    ? `\nA client that has a session in ${view.stickyPools.join(' or ')} stays there.`
    : ''
  return `${who} sends it to pool ${pools.join(' or ')}${what}${sticky}`
}
