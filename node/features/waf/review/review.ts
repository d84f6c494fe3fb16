/** Groups the evidence of a site into proposals, and lists what supports none. */
import { coded, type Message } from '../../../../messages/message.ts'
import { mapSteps, type Steps } from '../../../base/slices/steps.ts'
import { wafMessages } from '../messages/en.ts'
import type { WafExclusion } from '../schema.ts'
import { joinSources } from './evidence.ts'
import { needsBodyExclusion, originalFields } from './matches.ts'
import { covers, fewest } from './merge.ts'
import { needsOf } from './needs.ts'
import { distrustOf, doubtOf } from './trust.ts'
import type { Evidence, Group, Reason, Review, Source } from './views.ts'

/** A refusal is shown if so many clients got it, each with at least so many successful requests. */
const commonRefusal = { clients: 3, successes: 5 }
const maxExamples = 5
/** The number of clients listed for each reason. The other clients share one entry. */
const maxListedClients = 10

/** The reasons that most often hide a legitimate client come first. */
const causes: Readonly<Record<Reason, () => Message>> = {
  'too-broad': wafMessages.asideTooBroad,
  anonymous: wafMessages.asideAnonymous,
  failed: wafMessages.asideFailed,
  'cross-site': wafMessages.asideCrossSite,
  'no-ordinary-use': wafMessages.asideNoOrdinaryUse,
  scanning: wafMessages.asideScanning,
  probing: wafMessages.asideProbing,
}

interface Judged extends Group {
  readonly client: string
  readonly needs: readonly WafExclusion[]
  readonly reason: Reason | undefined
}

/** @param existing the site's exclusions. @param trusted clients that the operator vouches for */
export function* review(
  nodes: readonly Evidence[],
  existing: readonly WafExclusion[],
  trusted: readonly string[] = [],
): Steps<Review> {
  const sources = joinSources(nodes.flatMap((node) => node.sources))
  const bySource = yield* mapSteps(sources, (source) => judge(source, trusted.includes(source.client)))
  const judged = yield* mapSteps(bySource.flat(), (one) => ({
    ...one,
    needs: one.needs.filter((need) => !existing.some((stored) => covers(stored, need))),
  }))
  const proposals = yield* proposalsOf(judged.filter(({ reason }) => reason === undefined))
  return {
    passed: sum(nodes, 'passed'),
    unrecorded: sum(nodes, 'unrecorded'),
    proposals: proposals.sort((a, b) => a.summary.localeCompare(b.summary, 'en')),
    setAside: (Object.keys(causes) as Reason[]).flatMap((reason) => setAside(judged, reason)),
  }
}

/**
 * What `block` mode has refused to many clients that otherwise succeed. These are no proposals, because the application
 * has never accepted the requests, and anonymous clients count too, with a warning.
 */
export function* commonRefusals(
  nodes: readonly Evidence[],
  existing: readonly WafExclusion[],
): Steps<Review['proposals']> {
  const bySource = yield* mapSteps(joinSources(nodes.flatMap((node) => node.sources)), (source): Judged[] => {
    const { client, passed, groups } = source
    if (passed < Math.max(commonRefusal.successes, sum(groups, 'requests')) || distrustOf(source) !== undefined)
      return []
    return groups.map((group) => {
      const needs = (needsOf(group.shape) ?? []).filter((need) => !existing.some((stored) => covers(stored, need)))
      return { ...group, successes: 0, client, needs, reason: doubtOf(group) }
    })
  })
  const all = yield* proposalsOf(bySource.flat())
  return all.filter(({ clients }) => clients >= commonRefusal.clients).sort((a, b) => b.clients - a.clients)
}

function* proposalsOf(supporting: readonly Judged[]): Steps<Review['proposals'][number][]> {
  return yield* mapSteps(yield* fewest(supporting.flatMap(({ needs }) => needs)), (exclusion) => {
    const [summary, loss] = describe(exclusion)
    const groups = supporting.filter(({ needs }) => needs.some((need) => covers(exclusion, need)))
    const isAnonymous = groups.some(({ reason }) => reason !== undefined)
    const givesUp = isAnonymous ? wafMessages.anonymousGivesUp({ loss }) : loss
    return { exclusion, ...coded('summary', summary), ...coded('givesUp', givesUp), ...supportOf(groups) }
  })
}

function judge(source: Source, isTrusted: boolean): Judged[] {
  const distrust = distrustOf(source)
  return source.groups.map((group) => {
    const needs = needsOf(group.shape)
    const obstacle = group.successes === 0 ? 'failed' : needs === undefined ? 'too-broad' : undefined
    const reason = isTrusted ? obstacle : (distrust ?? obstacle ?? doubtOf(group))
    return { ...group, client: source.client, needs: needs ?? [], reason }
  })
}

function setAside(judged: readonly Judged[], reason: Reason): Review['setAside'] {
  const groups = judged.filter((one) => one.reason === reason)
  const byClient = [...Map.groupBy(groups, ({ client }) => client).values()]
  return [...byClient.slice(0, maxListedClients), byClient.slice(maxListedClients).flat()]
    .filter(({ length }) => length > 0)
    .map((some) => ({ reason, ...coded('cause', causes[reason]()), ...supportOf(some) }))
}

const sum = <Key extends string>(items: readonly Record<Key, number>[], key: Key): number =>
  items.reduce((total, item) => total + item[key], 0)

function supportOf(groups: readonly Judged[]): Omit<Review['setAside'][number], 'reason' | 'cause' | 'causeCoded'> {
  const addresses = [...new Set(groups.map(({ client }) => client))]
  return {
    requests: sum(groups, 'requests'),
    successes: sum(groups, 'successes'),
    clients: addresses.length,
    addresses: addresses.slice(0, maxExamples),
    examples: [...new Set(groups.map(exampleOf))].slice(0, maxExamples),
    rules: [...new Set(groups.flatMap(({ shape }) => shape.fields.flatMap(({ rules }) => rules)))].sort(
      (a, b) => a - b,
    ),
  }
}

function exampleOf({ shape }: Group): string {
  const targets = originalFields(shape).map(({ target }) => target)
  const type = needsBodyExclusion(shape) ? shape.contentType : ''
  return [shape.method, shape.path, type, ...targets.slice(0, maxExamples)].filter(Boolean).join(' ')
}

function describe(exclusion: WafExclusion): readonly [summary: Message, givesUp: Message] {
  const [proposal, givesUp] = describeKind(exclusion)
  const { method, contentType } = exclusion
  if (method === undefined) return [proposal, givesUp]
  const requests = contentType === undefined ? method : `${method} (Content-Type: ${contentType})`
  return [wafMessages.proposeOnlyFor({ proposal, requests }), givesUp]
}

function describeKind(exclusion: WafExclusion): readonly [summary: Message, givesUp: Message] {
  const { profile, freeText: field, rule, target, maxInspectedBytes } = exclusion
  const path = exclusion.pathPattern ?? exclusion.path ?? '/'
  if (profile === 'rest') return [wafMessages.proposeProfile({ profile }), wafMessages.restGivesUp()]
  if (profile !== undefined) return [wafMessages.proposeProfile({ profile }), wafMessages.profileGivesUp({ profile })]
  if (field !== undefined) return [wafMessages.proposeFreeText({ field, path }), wafMessages.freeTextGivesUp()]
  if (maxInspectedBytes !== undefined)
    return [wafMessages.proposeLimit({ kibibytes: maxInspectedBytes / 1024, path }), wafMessages.limitGivesUp()]
  if (rule === undefined) return [wafMessages.proposeFiles({ path }), wafMessages.filesGivesUp()]
  const givesUp = target === undefined ? wafMessages.ruleGivesUp() : wafMessages.targetGivesUp({ target })
  return [wafMessages.proposeRule({ rule: String(rule), path }), givesUp]
}
