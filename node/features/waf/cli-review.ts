/** `haechi waf review`: shows the proposals for a site, and applies those that the operator accepts. */
import { createHash } from 'node:crypto'
import type { Command } from 'commander'
import { addWatchOptions, changeQuery, reportChange, type WatchOptions } from '../../cli/commands/config/watches.ts'
import { basedOn } from '../../cli/core/base-revision.ts'
import type { CommandContext } from '../../cli/core/context.ts'
import { checkedChange, withEffectOptions } from '../../cli/core/hard-effects.ts'
import { exit, Failure, printable } from '../../cli/core/terminal.ts'
import type { WafReviewView } from './api-schemas.ts'
import { optionsOf } from './cli-options.ts'

type Proposal = WafReviewView['proposals'][number]

interface ReviewOptions extends WatchOptions {
  readonly listener?: string
  readonly trust?: string
  readonly accept?: string
  readonly block?: true
}

export function addReviewCommand(waf: Command, context: CommandContext): void {
  const review = withEffectOptions(waf.command('review'))
    .description('propose the exclusions that a site in detect mode needs, and switch it to blocking')
    .argument('[host]', 'one of the names of the site')
    .option('--listener <name>', 'instead of a host: the default pool of this listener, and its routes without hosts')
    .option('--trust <addresses>', 'comma-separated clients that you know to be users')
    .option('--accept <ids>', 'apply these comma-separated proposals')
    .option('--block', 'switch the site to block mode in the same change')
  addWatchOptions(review)
  review.action(async (host: string | undefined, options: ReviewOptions, command: Command) => {
    const { listener, trust, accept, block, acceptRefusals } = options
    if ((host === undefined) === (listener === undefined))
      throw new Failure('give either a host or --listener', exit.usage)
    const isChange = accept !== undefined || block === true
    if (!isChange && (options.guard ?? options.confirmWithin) !== undefined)
      throw new Failure('--guard and --confirm-within require --accept or --block', exit.usage)
    const site: Record<string, string> = host === undefined ? { listener: listener! } : { host }
    const api = await context.connect(command)
    const change = await changeQuery(api, { ...options, comment: `WAF review of ${host ?? listener}` })
    const query = new URLSearchParams({ ...site, ...(trust !== undefined && { trust }) })
    const view = await api.call<WafReviewView>('GET', `/waf/review?${query.toString()}`)
    const proposals = view.proposals.map((one) => ({ id: idOf(one), ...one }))
    if (!isChange) return context.print(command, { ...view, proposals }, () => reviewText(view))
    const exclusions = [...new Set(accept?.split(','))].map((id) => proposalOf(view, id).exclusion)
    const url = `/waf/review?${change}${acceptRefusals === undefined ? '' : `&acceptRefusals=${acceptRefusals}`}`
    const request = { body: { ...site, exclusions, block }, headers: basedOn(view.revision) }
    const result = await checkedChange({ api, command, terminal: context.terminal }, 'POST', url, request)
    const applied = `Applied as revision ${result.revision}, with ${exclusions.length} of ${proposals.length} proposals.\n`
    await reportChange(api, result, result.changed ? applied : 'Nothing to change.\n', options, command, context)
  })
}

/** The id follows from the content, so later traffic cannot widen a proposal that the operator has read. */
const idOf = ({ exclusion }: Proposal): string =>
  createHash('sha256').update(JSON.stringify(exclusion)).digest('hex').slice(0, 12)

function proposalOf({ proposals }: WafReviewView, id: string): Proposal {
  const found = proposals.find((one) => idOf(one) === id)
  if (found === undefined) throw new Failure(`--accept: there is no proposal "${id}"; run the review again`, exit.usage)
  return found
}

function supportLines(one: Proposal | WafReviewView['setAside'][number]): string[] {
  const addresses = one.addresses.length === 0 ? '' : ` (${one.addresses.join(', ')})`
  return [
    `  Clients: ${one.clients}${addresses}. Successful responses: ${one.successes} of ${one.requests}.`,
    ...one.examples.map((example) => `    ${example}`),
  ]
}

function reviewText(view: WafReviewView): string {
  const { hosts, mode, passed, unrecorded, uninspected, proposals, setAside, refusals, nodes, missing } = view
  const lines = [`${hosts.join(', ') || 'Default pool'}: ${mode} mode. Clean requests in detect mode: ${passed}.`]
  for (const { node, sinceEpochMs } of nodes)
    lines.push(
      sinceEpochMs === null
        ? `Evidence from ${node}: none. A node loses its evidence when it restarts.`
        : `Evidence from ${node}: since ${new Date(sinceEpochMs).toISOString().slice(0, 19)}Z.`,
    )
  if (passed === 0 && mode === 'detect')
    lines.push('! No ordinary traffic was recorded. Use the site in detect mode first.')
  if (unrecorded > 0) lines.push(`! Requests that were not inspected or not recorded: ${unrecorded}.`)
  if (uninspected.length > 0)
    lines.push(`! Routes without a WAF, and so without evidence: ${uninspected.join(', ')}. --block covers them too.`)
  if (missing.length > 0) lines.push(`! No response from ${missing.join(', ')}.`)
  if (proposals.length === 0) lines.push('', 'No proposals.')
  for (const one of proposals) lines.push('', `${idOf(one)}  ${one.summary}`, `  ${one.givesUp}`, ...supportLines(one))
  for (const one of setAside) lines.push('', `Set aside: ${one.cause}`, ...supportLines(one))
  for (const one of refusals)
    lines.push(
      '',
      'Refused in block mode, to clients that otherwise succeed:',
      ...supportLines(one),
      `  If they are users, run haechi waf exclude for this site with: ${optionsOf(one.exclusion)}`,
      `  ${one.givesUp}`,
    )
  if (proposals.length > 0)
    lines.push('', `To apply, repeat the command with: --accept ${proposals.map(idOf).join()} --block --guard 5m`)
  return lines.map((line) => `${printable(line)}\n`).join('')
}
