/**
 * The types of the core's API, also for the console. They derive from the schemas. Each feature exports its own.
 * Rates are per second, instants are milliseconds since the epoch, and
 * durations are milliseconds. A running node lists the routes at /api/docs.
 */
export type * from '../../operations/alarms/schemas.ts'
export type { AlarmThresholds, ThresholdDefaults } from '../../config/schema/alarm-thresholds.ts'
export type * from './schemas/backup.ts'
export type * from './schemas/certificates.ts'
export type * from './schemas/cluster.ts'
export type * from './schemas/config.ts'
export type { Effect } from '../../changes/effects/schemas.ts'
export type * from './schemas/managers.ts'
export type * from './schemas/import-f5.ts'
export type * from './schemas/member-setup.ts'
export type * from './schemas/monitoring.ts'
export type * from './schemas/session-table.ts'
export type * from './schemas/streams.ts'
export type * from './schemas/try.ts'
export type * from './schemas/users.ts'
export type * from './schemas/grants.ts'
export type * from '../../cluster/certificate-authority/schemas.ts'
export type * from '../../observe/dependencies/schemas.ts'
export type * from '../../traffic/certificates/schemas.ts'
export type * from '../../operations/drills/schemas.ts'
export type { AccessEntry, AccessSearchQuery, AccessSearchView } from '../../observe/access-search/schemas.ts'
export type * from '../../observe/requests/schemas.ts'
export type * from '../../observe/schemas.ts'
export type * from '../../observe/finding-schemas.ts'
export type * from '../../operations/updates/schemas.ts'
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
export type { ForkHistory, ForkView } from '../../base/ipc/fork.ts'
export type { Plan } from '../../config/change/plan.ts'
export type {
  AnyDocument,
  ConfigurationDocument,
  EffectiveDocument,
  ExpandedDocument,
  Problem,
  Vip,
  Pool,
  Listener,
  Member,
  Route,
  HealthCheck,
  Failover,
} from '../../config/schema/document.ts'
export type { RouteTestResult as RouteTestView } from '../../traffic/proxy/control/explanation.ts'
export type { AuditEntry, UserRole } from '../../state/types.ts'
export type { UpdateJob, UpdateMachine, UpdateStep } from '../../state/update-job.ts'

export interface QuorumOverrideResult {
  readonly node: string
  readonly audited: boolean
}
export type { RevertPreview, WatchView } from './schemas/watches.ts'
