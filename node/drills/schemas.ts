/** Schemas of drills and their reports. */
import { Type } from 'typebox'
import { EpochMs, List, Nullable, OneOf, type Shape } from '../observe/schema-kit.ts'

/** `hand-over`: planned, there and back. The others strike the node that holds the VIP: its data plane, or all of it. */
export const DrillKind = OneOf(['hand-over', 'data-plane-kill', 'data-plane-freeze', 'service-kill'])
export type DrillKind = Shape<typeof DrillKind>

const drillReportFields = {
  kind: Type.Literal('haechi-drill'),
  id: Type.String(),
  drill: DrillKind,
  clusterId: Type.String(),
  atEpochMs: EpochMs,
  /** User who asked for it. */
  by: Type.String(),
  version: Type.String(),
  vip: Type.String(),
  listener: Type.String(),
  /** Node that held the VIP. */
  holder: Type.String(),
  /** Node that measured. */
  observer: Type.String(),
  problem: Type.String({ description: 'Why there are no figures, or empty.' }),
  blackoutMs: Nullable(Type.Number({ description: 'Longest time without an answer.' })),
  dualHolderMs: Nullable(
    Type.Number({
      description: 'How long the former holder still claimed the VIP. Null: nothing can be seen of that.',
    }),
  ),
  /** Of the observer's own requests, one every 10 ms. */
  asked: Type.Integer(),
  unanswered: Type.Integer(),
  /** Requests that the nodes answered with an error of their own, by their counters. */
  failed: Type.Number(),
  /** Requests that were under way on the holder, by its last report before the fault: as many are lost at most. Null for a hand-over. */
  underWay: Nullable(Type.Number()),
  /** Entries of the session table before, and how many of them were there with the same member afterwards. */
  sessions: Type.Object({ before: Type.Integer(), kept: Type.Integer() }),
  /** From the fault on. */
  timeline: List(
    Type.Object({
      atMs: Type.Number(),
      what: OneOf(['struck', 'silent', 'taken-over', 'served', 'returned']),
      node: Type.String(),
    }),
  ),
}
/** What came of a drill, as another node than the one that was struck saw it. Durations and instants of the timeline in milliseconds. */
export const DrillReport = Type.Object(drillReportFields)
export type DrillReport = Shape<typeof DrillReport>
/** `struck`: the fault, or that a hand-over was asked for. `silent`: the last answer before the blackout. `taken-over`: `node` has the VIP. `served`: the
 *  first answer after it. `returned`: `node` is fit again. */
export type DrillMoment = DrillReport['timeline'][number]['what']

export const SignedDrillReport = Type.Object({
  ...drillReportFields,
  signature: Type.Object({ authority: Type.String(), value: Type.String() }),
})
export const DrillsView = Type.Object({
  drills: List(
    Type.Object({ drill: DrillKind, what: Type.String(), traffic: Type.String(), obstacles: List(Type.String()) }),
  ),
  running: Nullable(
    Type.Object({
      id: Type.String(),
      drill: DrillKind,
      by: Type.String(),
      holder: Type.String(),
      observer: Type.String(),
      startedEpochMs: EpochMs,
      /** Null until the fault. */
      struckEpochMs: Nullable(EpochMs),
    }),
  ),
  /** The newest first, at most 50. */
  reports: List(DrillReport),
})
export type DrillsView = Shape<typeof DrillsView>
