/** Schemas of alarms and silences as the API reports them. */
import { Type } from 'typebox'
import { AlarmAnswer, AlarmCondition, AlarmSeverity } from '../observe/report.ts'
import { EpochMs, List, Nullable, OneOf, type Shape } from '../observe/schema-kit.ts'

export const AlarmSilence = Type.Object({
  id: Type.String(),
  condition: AlarmCondition,
  object: Type.String({ description: 'Empty: of all objects.' }),
  untilEpochMs: EpochMs,
  by: Type.String(),
  atEpochMs: EpochMs,
  comment: Type.String(),
})
export type AlarmSilence = Shape<typeof AlarmSilence>

export const AlarmView = Type.Object({
  condition: AlarmCondition,
  /** Which node, VIP, pool, certificate, destination; of members `pool/member`. */
  object: Type.String(),
  severity: AlarmSeverity,
  /** What is known of it, may be empty. */
  detail: Type.String(),
  /** In English: what is wrong, and what to do next. */
  title: Type.String(),
  next: Type.String({ description: 'What to do next.' }),
  sinceEpochMs: EpochMs,
  /** Null as long as it lasts. */
  clearedEpochMs: Nullable(EpochMs),
  acknowledged: Nullable(Type.Object({ by: Type.String(), atEpochMs: EpochMs, comment: Type.String() })),
  silenced: Type.Boolean(),
})
export type AlarmView = Shape<typeof AlarmView>

export const AlarmsView = Type.Object({
  /** The worst first; at most 200. */
  present: List(AlarmView),
  /** That are over, the newest first, as this node has seen them since its start; at most 200. */
  recent: List(AlarmView),
  silences: List(AlarmSilence),
  destinations: List(
    Type.Object({
      name: Type.String(),
      kind: OneOf(['webhook', 'mail', 'syslog']),
      to: Type.String(),
      minimumSeverity: AlarmSeverity,
      /** Null: it has not been told anything yet. */
      last: Nullable(AlarmAnswer),
    }),
  ),
  /** Who answers. */
  node: Type.String(),
  teller: Type.String({ description: 'Node that tells the destinations; empty: nobody leads.' }),
})
export type AlarmsView = Shape<typeof AlarmsView>
