/** `haechi waf …`: the state of the web application firewall, its events, and exclusions. */
import { type Command, InvalidArgumentError } from 'commander'
import type { WafEventsView, WafStatusView } from './api-schemas.ts'
import { optionsOf } from './cli-options.ts'
import { addReviewCommand } from './cli-review.ts'
import type { ConfigView } from '../../api/contract/types.ts'
import type { CommandContext } from '../../cli/core/context.ts'
import { confirm, exit, Failure, table, type Terminal } from '../../cli/core/terminal.ts'
import { basedOn } from '../../cli/core/base-revision.ts'
import { accepts, canAsk, checkedChange, withEffectOptions } from '../../cli/core/hard-effects.ts'
import { sitesSharingWaf } from './exclusion-reach.ts'
import type { WafExclusion } from './schema.ts'
import { wafExclusionKinds } from './values.ts'
import { Revision } from '../../config/revision/revision.ts'

type RuleSet = WafStatusView['ruleSets'][number]

interface ExcludeOptions extends WafExclusion {
  readonly site?: string
  readonly route?: string
}

const missingNote = (missing: readonly string[]): string =>
  missing.length === 0 ? '' : `No response from ${missing.join(', ')}.\n`

export function addWafCommands(program: Command, context: CommandContext): void {
  const { terminal } = context
  const waf = program.command('waf').description('the web application firewall')

  waf
    .command('status')
    .description('show the rule sets in use and their engines on each node')
    .action(async (_options: unknown, command: Command) => {
      const view = await context.call<WafStatusView>(command, 'GET', '/waf')
      const rows = view.ruleSets.map(({ node, name, version, state, engines, problem, screen }) => [
        node,
        name || '(installed)',
        version,
        state,
        String(engines),
        screenText(screen),
        problem || screen.problem,
      ])
      const heading = ['NODE', 'RULE SET', 'VERSION', 'STATE', 'ENGINES', 'SCREENED', 'PROBLEM']
      const text = rows.length === 0 ? 'No listener, route or site uses the WAF.\n' : table(terminal, heading, rows)
      context.print(command, view, () => text + view.ruleSets.map(referralText).join('') + missingNote(view.missing))
    })

  waf
    .command('events')
    .description('list blocked and detected requests of all nodes, newest first')
    .option('--listener <name>', 'only this listener')
    .option('--route <name>', 'only this route')
    .option('--client <address>', 'only this client')
    .option('--rule <id>', 'only events in which this rule matched', parseNumber)
    .option('--limit <count>', 'events to show, at most 1000', parseNumber, 20)
    .action(async (options: Record<string, string | number | undefined>, command: Command) => {
      const api = await context.connect(command)
      const query = new URLSearchParams()
      for (const name of ['listener', 'route', 'client', 'rule', 'limit'])
        if (options[name] !== undefined) query.set(name, String(options[name]))
      const view = await api.call<WafEventsView>('GET', `/waf/events?${query.toString()}`)
      context.print(
        command,
        view,
        ({ events, missing }) => (events.map(eventText).join('') || 'No events.\n') + missingNote(missing),
      )
    })

  withEffectOptions(waf.command('exclude'))
    .description('add an exclusion for a false positive')
    .argument('[listener]', 'name of the listener')
    .option('--site <name>', 'instead of a listener: an entry of sites, or one of its hosts')
    .option('--route <name>', 'only for this route; "" for requests that match no route')
    .option('--host <host>', 'only for requests to this host')
    .option('--profile <name>', 'turn on an application profile, such as wordpress, git, registry, s3 or rest')
    .option('--free-text <field>', 'do not inspect arg:NAME, header:NAME or cookie:NAME; * is one index or id')
    .option('--files', 'bodies are files of any type and size; not even forms or JSON are inspected')
    .option('--max-inspected-bytes <bytes>', 'a higher limit for large forms, which stay inspected', parseNumber)
    .option('--rule <id>', 'the rule to exclude', parseNumber)
    .option('--tag <tag>', 'exclude all rules with this tag')
    .option('--path <path>', 'only for this path and the paths below it')
    .option('--path-pattern <pattern>', 'like --path, but a segment * matches any one segment')
    .option('--method <method>', 'only for this method, such as PUT')
    .option('--content-type <type>', 'only for this media type, such as text/calendar or image/*, or none')
    .option('--target <target>', 'only for arg:NAME, header:NAME or cookie:NAME')
    .action(async (listener: string | undefined, options: ExcludeOptions, command: Command) => {
      const { site, route, host, rule, tag, profile, freeText, files, path, pathPattern, target } = options
      const { maxInspectedBytes, method, contentType } = options
      if ((listener === undefined) === (site === undefined))
        throw new Failure('give either a listener or --site', exit.usage)
      if (wafExclusionKinds.filter((kind) => options[kind] !== undefined).length !== 1)
        throw new Failure(
          'give exactly one of --profile, --free-text, --files, --max-inspected-bytes, --rule and --tag',
          exit.usage,
        )
      const api = await context.connect(command)
      const { revision, document } = await api.call<ConfigView>('GET', '/config')
      if (listener !== undefined && (route ?? host) === undefined)
        await confirmEverySite(listener, sitesSharingWaf(new Revision(document).expanded, listener), command, terminal)
      const comment = encodeURIComponent(`add a WAF exclusion to ${listener ?? site}${route ? `/${route}` : ''}`)
      const result = await checkedChange({ api, command, terminal }, 'POST', `/waf/exclusions?comment=${comment}`, {
        body: {
          listener,
          site,
          route,
          exclusion: {
            rule,
            tag,
            profile,
            freeText,
            files,
            maxInspectedBytes,
            path,
            pathPattern,
            target,
            host,
            method,
            contentType,
          },
        },
        headers: basedOn(revision),
      })
      context.print(command, result, () =>
        result.changed
          ? `Exclusion added (revision ${result.revision}).\n`
          : 'Nothing to change: the exclusion exists.\n',
      )
    })

  addReviewCommand(waf, context)
}

/** A false positive belongs to one application, so an exclusion for all of them is rarely intended. */
async function confirmEverySite(
  listener: string,
  [first, second]: readonly string[],
  command: Command,
  terminal: Terminal,
): Promise<void> {
  if (second === undefined || accepts(command, 'every-site')) return
  const effect = `the exclusion would hold for every site that uses the WAF of ${listener}, such as ${first} and ${second}. To limit it to one, add --host or --route.`
  if (!canAsk({ command, terminal }))
    throw new Failure(
      `nothing was changed: ${effect} If this is intended: --accept-effect every-site`,
      exit.error,
      '',
      'hard-effects',
    )
  terminal.err(`warning: ${effect}\n`)
  await confirm(terminal, 'Add it for every site?')
}

function screenText(screen: RuleSet['screen']): string {
  if (screen.state !== 'on') return screen.state
  const total = screen.screened + screen.referred
  return total === 0 ? 'on' : `${((100 * screen.screened) / total).toFixed(1)}%`
}

function referralText({ node, name, screen }: RuleSet): string {
  if (screen.state !== 'on' || screen.rules.length === 0) return ''
  const lines = screen.rules.map(({ rule, requests, unsupported }) => {
    const cause =
      unsupported === '' ? 'may match' : `the screen does not support ${unsupported.replace(/\p{Cc}/gu, '?')}`
    return `  rule ${rule}: ${requests} (${cause})\n`
  })
  return `\nRequests left to ModSecurity on ${node}, rule set ${name || '(installed)'}:\n${lines.join('')}`
}

function eventText(event: WafEventsView['events'][number]): string {
  const { time, node, action, client, listener, route, method, host, path, reason, score } = event
  const place = route === '' ? listener : `${listener}/${route}`
  const site = event.site === undefined ? '' : `, site ${event.site}`
  const cause = reason === 'rules' ? `score ${score}` : 'body larger than maxInspectedBytes'
  const lines = [
    `${new Date(time).toISOString()} ${node} ${action} ${client} ${place} ${method} ${host}${path} (${cause}${site})`,
    ...event.rules.map(({ id, target, message }) => `  ${id} ${target}: ${message}`),
  ]
  if (event.exclusion) lines.push(`  Options of haechi waf exclude that allow it: ${optionsOf(event.exclusion)}`)
  // Clients and uploaded rules choose parts of this text.
  return lines.map((line) => `${line.replace(/\p{Cc}/gu, '?')}\n`).join('')
}

function parseNumber(text: string): number {
  if (!/^[1-9]\d{0,8}$/.test(text)) throw new InvalidArgumentError('Expected a positive whole number.')
  return Number(text)
}
