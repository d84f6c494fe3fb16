/** The status report that each node gossips to the others. Features fill in their parts of it. */
import { Type } from 'typebox'
import { conditions, severities } from './conditions.ts'
import { circuitStates, ListenerCounters, MemberCounters } from './counters.ts'
import { EpochMs, List, Nullable, OneOf, type Shape } from './schema-kit.ts'

export const AlarmCondition = Type.Enum([...conditions])
export const AlarmSeverity = Type.Enum([...severities])
/** What came of a message to a destination of alarms. */
export const AlarmAnswer = Type.Object({
  ok: Type.Boolean(),
  text: Type.String({ description: 'What the other side said, or why nothing reached it.' }),
  atEpochMs: EpochMs,
})
export type AlarmAnswer = Shape<typeof AlarmAnswer>

export const latencyFields = { p50Ms: Type.Number(), p90Ms: Type.Number(), p99Ms: Type.Number() }
/** BGP as one node has it. */
export const BgpReport = Type.Object({
  /** Of BIRD; `off`: no router is for this node. */
  state: OneOf(['off', 'starting', 'running', 'failed']),
  error: Type.String(),
  /** The node has taken its routes back, or is about to, as `bgp.nodes[].drain` says. */
  draining: Type.Boolean(),
  /** Where other nodes on the same network can send packets of connections that routers have moved away from this one. */
  takesStrayAt: List(Type.String()),
  /** Names of the VIPs that the routers are told of. */
  announced: List(Type.String()),
  routers: List(
    Type.Object({
      name: Type.String(),
      address: Type.String(),
      /** `established`, or how far the session is. */
      state: Type.String(),
      bfd: OneOf(['up', 'down', 'none']),
      /** VIP routes that the router has been given. */
      routes: Type.Integer(),
      error: Type.String(),
    }),
  ),
})
export type BgpReport = Shape<typeof BgpReport>

export const MachineFacts = Type.Object({
  version: Type.String(),
  slot: Type.String({ description: 'That runs, A or B; empty: not known.' }),
  otherVersion: Type.String({ description: 'In the other slot; empty: none, or not known.' }),
  failure: Type.String({ description: 'Of the last update, when it was given up: which release, and why.' }),
})
export type MachineFacts = Shape<typeof MachineFacts>

/** What a node tells the others about itself every second (gossip, ≤ 256 KiB). */
export const NodeReport = Type.Object({
  id: Type.String(),
  atEpochMs: EpochMs,
  startedEpochMs: EpochMs,
  revisionInForce: Type.Integer(),
  /** Why it is not fully in force or not fit, or empty. */
  degraded: Type.String(),
  /** What is wrong with it, for alarms; older versions do not tell. */
  troubles: Type.Optional(
    List(
      Type.Object({ condition: AlarmCondition, object: Type.String(), severity: AlarmSeverity, detail: Type.String() }),
    ),
  ),
  /** Of the node that tells the destinations of alarms. */
  alarms: Type.Optional(
    Type.Object({
      /** `key`: condition/object. */
      raised: List(Type.Object({ key: Type.String(), sinceEpochMs: EpochMs })),
      told: List(
        Type.Object({
          destination: Type.String(),
          alarms: List(Type.Object({ key: Type.String(), stage: Type.String() })),
          last: Nullable(AlarmAnswer),
        }),
      ),
    }),
  ),
  /** Who has the console open through it; older versions do not tell. At most 50. */
  people: Type.Optional(
    List(
      Type.Object({
        user: Type.String(),
        /** One browser window, 8 hexadecimal digits: a user may have several. */
        window: Type.String(),
        /** Changes that are not applied yet; null: only looks on. */
        draft: Nullable(Type.Object({ revision: Type.Integer(), changes: Type.Integer(), parts: List(Type.String()) })),
      }),
    ),
  ),
  /** Its machine's releases; absent: it is no appliance. */
  appliance: Type.Optional(MachineFacts),
  appliedIndex: Type.Integer(),
  vips: List(
    Type.Object({
      name: Type.String(),
      address: Type.String(),
      state: Type.String(),
      sinceEpochMs: EpochMs,
      leaseRemainingMs: Type.Number(),
      drain: Type.Optional(Type.Object({ connections: Type.Integer(), remainingMs: Type.Number() })),
      error: Type.String(),
    }),
  ),
  /** Absent without `bgp` in the configuration, and from older versions. */
  bgp: Type.Optional(BgpReport),
  /** Peers that it has heard from and how long ago, milliseconds: followers hardly hear each other or the witness. */
  heard: Type.Optional(List(Type.Object({ id: Type.String(), agoMs: Type.Number() }))),
  /** Of listeners and members by node: only in the answer to `GET /nodes`, elsewhere empty (the overview has the sums). */
  listeners: List(ListenerCounters),
  members: List(MemberCounters),
  /** Circuit breakers of the pools that have one; older versions do not tell them. */
  circuits: Type.Optional(List(Type.Object({ pool: Type.String(), state: OneOf(circuitStates) }))),
  /** Of pools that have had requests within the last half minute; older versions do not tell them. */
  latencies: Type.Optional(List(Type.Object({ pool: Type.String(), ...latencyFields }))),
  restarts: Type.Optional(Type.Boolean({ description: 'Whatever started the node starts it again when it ends.' })),
  /** Process id of the heart, the parent of all processes of the node. */
  heartPid: Type.Optional(Type.Integer()),
  heartLoopGapMs: Type.Number(),
  /** Longest gap of the last minute, milliseconds; older versions do not tell it. */
  heartLoopGapMaxMs: Type.Optional(Type.Number()),
  heartResidentBytes: Type.Number(),
  residentBytes: Type.Number(),
  version: Type.String(),
  /** SHA-256 over the replicated state at `appliedIndex`: equal on all nodes that applied the same entries. */
  stateHash: Type.String(),
})
export type NodeReport = Shape<typeof NodeReport>
/** What a node says is wrong with itself. */
export type NodeTrouble = NonNullable<NodeReport['troubles']>[number]
/** What the node that tells of alarms says to the others, so that the next one goes on from there. */
export type NodeAlarms = NonNullable<NodeReport['alarms']>
/** Somebody who has the console open. */
export type Person = NonNullable<NodeReport['people']>[number]
