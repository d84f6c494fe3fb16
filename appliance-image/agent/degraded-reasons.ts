/** Compares a node's degraded reasons before and after an update, by message code and parameters. Pure. */
import { messageAt, textOf, type Coded, type Parameter } from '../../messages/message.ts'
import type { Reason } from '../../messages/reason.ts'

type Report = Coded<'degraded'>

/** The reasons before the update. The old release writes this, and the new one reads it. */
interface Baseline {
  readonly degraded: string
  readonly reasonKeys?: readonly string[]
}

const leaderCodes: ReadonlySet<string> = new Set([
  'node.preferredNodeUnknown',
  'node.preferredNodeIsWitness',
  'node.fastTimingUnavailable',
  'node.pairIgnored',
  'node.bgpNodesUnknown',
])

/** The node's own reasons, and those that it would inherit from a peer by becoming the leader or a VIP holder. */
export function baselineOf(nodes: readonly { readonly self: boolean; readonly report?: Report | null }[]): Baseline {
  const reasons = nodes.flatMap(({ self, report }) =>
    report == null ? [] : split(messageAt(report, 'degraded')).filter((reason) => self || movesWithRole(reason)),
  )
  const hasCodes = reasons.every((reason) => typeof reason !== 'string')
  return { degraded: reasons.map(textOf).join('; '), ...(hasCodes ? { reasonKeys: reasons.map(keyOf) } : {}) }
}

/**
 * The reasons in `report` that the baseline lacks. Codes are missing from the baselines of releases up to 0.3.0, and
 * from very long reports. Only the subjects are compared then, so that a reworded reason causes no rollback.
 */
export function addedReasons(report: Report, { degraded, reasonKeys }: Baseline): Reason[] {
  if (reasonKeys !== undefined && report.degradedCoded !== undefined)
    return split(report.degradedCoded).filter((reason) => !reasonKeys.includes(keyOf(reason)))
  const subjects = new Set(split(degraded).map(subjectOf))
  return split(messageAt(report, 'degraded')).filter((reason) => !subjects.has(subjectOf(reason)))
}

/** Separates reasons without codes. The message about the timing profile has a semicolon of its own. */
const separator = /; (?!balanced is )/

/** Undoes `clauses`. */
function split(reason: Reason): Reason[] {
  if (typeof reason === 'string') return reason.split(separator).filter((text) => text !== '')
  return reason.code === 'common.clauses' ? (Object.values(reason.params) as Reason[]).flatMap(split) : [reason]
}

function movesWithRole(reason: Reason): boolean {
  if (typeof reason === 'string') return /^(?:failover|bgp|VIP)/.test(subjectOf(reason))
  const { code, params } = reason
  return leaderCodes.has(code) || (code === 'common.about' && textOf(params['subject'] ?? '').startsWith('VIP '))
}

/**
 * Such as `node.listenerProblem(web,node.interfaceDown(card1))`. Counts and times become 0, because they change while
 * the problem lasts. Digits in names and addresses stay. Later releases read these keys, so the format must not change.
 */
function keyOf(value: Parameter): string {
  if (typeof value !== 'object') return String(value).replaceAll(/(?<![\w.:-])\d+(?:[.,]\d+)?(?![\w.:-])/g, '0')
  if (!('code' in value)) return value.map(keyOf).join()
  const names = Object.keys(value.params).toSorted()
  return `${value.code}(${names.map((name) => keyOf(value.params[name] ?? '')).join()})`
}

/** What a reason is about, such as `listener web`; empty for the node as a whole. */
const subjectOf = (reason: Reason): string =>
  /^(?:failover|bgp|(?:listener|VIP|certificate) \S+?)(?=:? )/.exec(textOf(reason))?.[0] ?? ''
