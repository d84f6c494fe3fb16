/**
 * The types of the API, and the only file of the node that the console imports. They derive from the schemas; only
 * messages without a schema are written here. Rates are per second, instants are milliseconds since the epoch, and
 * durations are milliseconds. A running node lists the routes at /api/docs.
 */
import type { AlarmView } from '../../alarms/schemas.ts'
import type { MemberHealth } from '../../observe/counters.ts'
import type { Person } from '../../observe/report.ts'
import type { ClusterOverview, LogLine } from '../../observe/schemas.ts'

export type * from '../../acme/schemas.ts'
export type * from '../../alarms/schemas.ts'
export type { AlarmThresholds, ThresholdDefaults } from '../../config/schema/alarm-thresholds.ts'
export type * from './schemas/backup.ts'
export type * from './schemas/bans.ts'
export type * from './schemas/cache.ts'
export type * from './schemas/certificates.ts'
export type * from './schemas/cluster.ts'
export type * from './schemas/config.ts'
export type * from './schemas/files.ts'
export type * from './schemas/gslb.ts'
export type * from './schemas/member-setup.ts'
export type * from './schemas/monitoring.ts'
export type * from './schemas/session-table.ts'
export type * from './schemas/try.ts'
export type * from './schemas/users.ts'
export type * from './schemas/waf.ts'
export type * from '../../certificates/schemas.ts'
export type * from '../../drills/schemas.ts'
export type * from '../../observe/requests/schemas.ts'
export type * from '../../observe/schemas.ts'
export type * from '../../updates/schemas.ts'
export type * from '../../observe/counters.ts'
export type {
  AlarmAnswer,
  BgpReport,
  MachineFacts,
  NodeAlarms,
  NodeReport,
  NodeTrouble,
  Person,
} from '../../observe/report.ts'
export type { Condition as AlarmCondition, Severity as AlarmSeverity } from '../../observe/conditions.ts'
export type { ApiProblem } from './schemas/common.ts'

// These types belong to modules without schemas. schemas/checks.ts compares them with the API's schemas.
export type { Change, ChangeKind } from '../../config/change/diff.ts'
export type { Plan } from '../../config/change/plan.ts'
export type { ForecastView } from '../../forecast/schemas.ts'
export type {
  ConfigurationDocument,
  Problem,
  Vip,
  Pool,
  Listener,
  Member,
  Route,
  HealthCheck,
  Failover,
} from '../../config/schema/document.ts'
export type { RouteExplanation as RouteTestView } from '../../proxy/control/explanation.ts'
export type { AuditEntry, UserRole } from '../../state/types.ts'
export type { UpdateJob, UpdateMachine, UpdateStep } from '../../state/update-job.ts'

export interface LogBatch {
  readonly lines: readonly LogLine[]
  /** Lines dropped because they arrived faster than they could be sent. */
  readonly dropped: number
}
export interface QuorumOverrideResult {
  readonly node: string
  readonly audited: boolean
}

/** Presence message that a browser sends over the live connection. */
export type LiveNotice = { readonly type: 'present' } & Pick<Person, 'window' | 'draft'>
export type LiveMessage =
  | { readonly type: 'overview'; readonly overview: ClusterOverview }
  /** With `?changes=true`: omits unchanged listeners and pools. The revision is that of the previous message. */
  | { readonly type: 'changes'; readonly overview: ClusterOverview }
  | { readonly type: 'revision'; readonly revision: number; readonly author: string; readonly comment: string }
  /** Continues the session on another node (POST /session/continue). Valid for 90 s from the same address. */
  | { readonly type: 'pass'; readonly pass: string }
  /** The session has ended; sign in again. */
  | { readonly type: 'signed-out' }

/** The data of each event type of `GET /events`. `gone`: the object was removed, or the alarm has cleared. */
export interface EventData {
  readonly revision: {
    readonly revision: number
    readonly author: string
    readonly comment: string
    readonly atEpochMs: number
    readonly rolledBackTo: number | null
  }
  readonly node: {
    readonly id: string
    readonly role: 'node' | 'witness'
    readonly reachable: boolean
    readonly leader: boolean
    readonly gone?: true
  }
  /** `holders`: nodes that answer for it. */
  readonly vip: {
    readonly name: string
    readonly address: string
    readonly holders: readonly string[]
    readonly error: string
    readonly gone?: true
  }
  readonly member: {
    readonly pool: string
    readonly name: string
    readonly health: MemberHealth
    readonly sinceEpochMs: number
    readonly gone?: true
  }
  readonly alarm: Pick<
    AlarmView,
    'condition' | 'object' | 'severity' | 'title' | 'next' | 'sinceEpochMs' | 'silenced'
  > & { readonly acknowledged: boolean; readonly gone?: true }
  /** The initial state is complete; only changes follow. */
  readonly ready: { readonly revision: number }
}
export type EventType = keyof EventData
