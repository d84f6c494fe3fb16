/**
 * What people have said to alarms, as the audit log tells it: it is replicated, so that every node knows who looks after an alarm and
 * which ones nobody wants to hear of, also after a failover. Pure.
 */
import type { AlarmSilence } from './schemas.ts'
import { contentOf } from '../state/audit-content.ts'
import { AuditFollower, type AuditReader } from '../state/audit-follower.ts'
import type { AuditEntry } from '../state/types.ts'
import { type Alarm, keyOf } from './tracker.ts'

/** Actions of the audit entries. */
export const acknowledged = 'alarm.acknowledge'
export const silenced = 'alarm.silence'
export const unsilenced = 'alarm.unsilence'

export interface Acknowledgement {
  readonly by: string
  readonly atEpochMs: number
  readonly comment: string
}
export type Silence = AlarmSilence

/** More are forgotten, the oldest first. */
export const maxSilences = 200
const maxAcknowledgements = 1000
/** Nodes do not find an alarm at the same instant, and their clocks differ a little. */
const toleranceMs = 5000

export class AlarmRecord {
  readonly #log = new AuditFollower()
  readonly #acknowledgements = new Map<string, Acknowledgement>()
  readonly #silences = new Map<string, Silence>()

  /** Takes what is new in the log. */
  follow(state: AuditReader): void {
    for (const entry of this.#log.take(state)) {
      if (!entry.action.startsWith('alarm.')) continue
      const content = contentOf(entry)
      if (content !== undefined) this.#take(entry, content)
    }
  }

  #take({ action, atEpochMs, actor: { name: by } }: AuditEntry, content: Record<string, unknown>): void {
    const said = content as unknown as Silence
    if (action === acknowledged)
      remember(this.#acknowledgements, keyOf(said), { by, atEpochMs, comment: said.comment }, maxAcknowledgements)
    else if (action === silenced) remember(this.#silences, said.id, { ...said, by, atEpochMs }, maxSilences)
    else if (action === unsilenced) this.#silences.delete(said.id)
  }

  /** Of this occurrence: one that comes back needs another. */
  acknowledgementOf(alarm: Alarm): Acknowledgement | null {
    const found = this.#acknowledgements.get(keyOf(alarm))
    return found !== undefined && found.atEpochMs >= alarm.sinceEpochMs - toleranceMs ? found : null
  }

  /** Those in force, the one that ends first first. */
  silences(nowEpochMs: number): readonly Silence[] {
    return [...this.#silences.values()]
      .filter(({ untilEpochMs }) => untilEpochMs > nowEpochMs)
      .toSorted((a, b) => a.untilEpochMs - b.untilEpochMs)
  }
}

/** `silences`: those in force. */
export const isSilenced = (
  { condition, object }: Pick<Alarm, 'condition' | 'object'>,
  silences: readonly Silence[],
): boolean =>
  silences.some((silence) => silence.condition === condition && (silence.object === '' || silence.object === object))

function remember<T>(map: Map<string, T>, key: string, value: T, most: number): void {
  map.delete(key)
  map.set(key, value)
  if (map.size > most) map.delete(map.keys().next().value!)
}
