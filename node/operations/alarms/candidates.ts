/** Selects the findings that can become alarms. Each object keeps an alarm of its own, which names its cause. Pure. */
import { coded, type Message } from '../../../messages/message.ts'
import { type Condition, isCondition, severities, type Severity } from '../../observe/conditions.ts'
import type { Affected } from '../../observe/finding-schemas.ts'
import type { Assessment } from '../../observe/findings/assess.ts'
import { type Finding, keyOf } from '../../observe/findings/finding.ts'
import { affectedBy } from '../../observe/findings/views.ts'
import { usageOf } from '../../observe/usage.ts'

/** Further alarms appear as these end. */
export const maxAlarms = 200

export interface Candidate {
  readonly condition: Condition
  readonly object: string
  readonly severity: Severity
  readonly detail: string
  readonly detailCoded?: Message
  /** See `Finding`. */
  readonly stage: string
  /** The key of the alarm for its cause. */
  readonly causedBy?: string
  readonly affects?: Affected
}

const raisesAlarm = (one: Finding): one is Finding & { readonly code: Condition } =>
  isCondition(one.code) && !one.isQuiet

/** The most severe first, and within a severity the causes. */
export function candidatesOf({ incidents, document }: Assessment): Candidate[] {
  const causes = incidents.flatMap(({ cause, consequences }) =>
    raisesAlarm(cause) ? { one: cause, consequences, link: {} } : [],
  )
  const others = incidents.flatMap(({ cause, consequences }) => {
    const link = raisesAlarm(cause) ? { causedBy: keyOf(cause) } : {}
    return consequences.filter(raisesAlarm).map((one) => ({ one, consequences: [], link }))
  })
  return [...causes, ...others]
    .sort((a, b) => severities.indexOf(b.one.severity) - severities.indexOf(a.one.severity))
    .slice(0, maxAlarms)
    .map(({ one, consequences, link }) => {
      const { code: condition, object, severity, detail, stage = '' } = one
      const affects = affectedBy([one, ...consequences], usageOf(document))
      return { condition, object, severity, ...coded('detail', detail), stage, affects, ...link }
    })
}

/** Returns a test for whether an alarm is missing only because a worse problem masks it or the list is full. */
export function hides(candidates: readonly Candidate[]): (alarm: Candidate) => boolean {
  if (candidates.length >= maxAlarms) return () => true
  const of = (wanted: Condition): string[] =>
    candidates.flatMap(({ condition, object }) => (condition === wanted ? [object] : []))
  const [empty, gone] = [of('pool-empty'), of('node-gone')]
  return ({ condition, object }) =>
    (condition === 'member-down' && empty.some((pool) => object.startsWith(`${pool}/`))) ||
    (condition === 'standby-lost' && empty.includes(object)) ||
    (condition !== 'node-gone' && gone.some((node) => object === node || object.startsWith(`${node}/`)))
}
