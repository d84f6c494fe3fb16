/** Checks the register: deadlines that are near, and outside services that fail. Pure. */
import { alarmsMessages } from '../../../messages/en/alarms.ts'
import { clauses } from '../../../messages/en/common.ts'
import { expiryMessages } from '../../../messages/en/expiry.ts'
import type { Reason } from '../../../messages/reason.ts'
import type { Deadline, Scope } from '../dependencies/dependency.ts'
import { type Entry, nameOf } from '../dependencies/entry.ts'
import { requestPathKinds } from '../dependencies/impact.ts'
import { type Stage, stageOf } from '../dependencies/warning.ts'
import { usageOf } from '../usage/usage.ts'
import { type Evidence, type Finding, finding } from './finding.ts'
import { listenersOn } from './listeners.ts'

/** Of each of the two sorts. `GET /expiry` has all entries. */
const maxFindings = 100
/** The stages of alarms, which nodes of different releases share. */
const alarmStages = { early: '30', warning: '7', last: '1', expired: '' } as const
const severityOf = { early: 'info', warning: 'warning', last: 'critical', expired: 'critical' } as const
const storeKinds: ReadonlySet<Entry['kind']> = new Set(['certificate', 'authority', 'revocation-list'] as const)

interface Due {
  readonly entry: Entry
  readonly deadline: Deadline
  readonly stage: Exclude<Stage, 'ok'>
}

export function checkDependencies(evidence: Evidence): Finding[] {
  const { dependencies = [], overview } = evidence
  const due: Due[] = []
  const failing: Entry[] = []
  for (const entry of dependencies) {
    const { deadline, failingNodes, ownFinding } = entry
    if (failingNodes?.length && ownFinding === undefined) failing.push(entry)
    if (deadline === undefined || deadline.silence !== undefined) continue
    const stage = stageOf(deadline, overview.atEpochMs)
    if (stage !== 'ok' && (stage !== 'early' || storeKinds.has(entry.kind))) due.push({ entry, deadline, stage })
  }
  // An authority and its revocation list share a finding, and the first counts.
  const rank = ({ stage }: Due): number => ['expired', 'last', 'warning', 'early'].indexOf(stage)
  due.sort((a, b) => rank(a) - rank(b) || a.deadline.endEpochMs - b.deadline.endEpochMs)
  return [
    ...due.slice(0, maxFindings).map(expiring),
    ...failing.slice(0, maxFindings).map((entry) => failure(entry, evidence)),
  ]
}

/** Only an end that clients meet, or certainly will, is critical. */
function severityOfDue({ entry: { kind }, deadline, stage }: Due): Finding['severity'] {
  // The token or secret may have been replaced already, which Haechi cannot see.
  const mayBeReplaced = kind === 'api-token' || kind === 'secret'
  // A responder need not publish the next response before the current one ends.
  const mayBeRenewed = kind === 'ocsp-response' && deadline.renewalDueEpochMs !== undefined && stage !== 'expired'
  const isUncertain = mayBeReplaced || mayBeRenewed || deadline.mayBeUnused === true
  return isUncertain && stage !== 'early' ? 'warning' : severityOf[stage]
}

function expiring(due: Due): Finding {
  const { entry, deadline, stage } = due
  const severity = severityOfDue(due)
  const { kind, name } = entry
  const { what, endEpochMs, renewalDueEpochMs } = deadline
  const time = `${new Date(endEpochMs).toISOString().slice(0, 16)}Z`
  const when = what ? alarmsMessages.expiry({ what, time }) : time
  const detail = renewalDueEpochMs === undefined ? when : clauses([when, expiryMessages.renewalLate()])
  const more = { ...entry.affects?.(), detail, stage: alarmStages[stage] }
  const ending = stage === 'expired' ? 'expired' : 'expiring'
  if (storeKinds.has(kind))
    return finding(severity, `certificate-${ending}`, name, { ...more, dueTo: [`acme-failing/${name}`] })
  const links = { explains: [`dependency-failing/${nameOf(entry)}`] }
  return finding(severity, `dependency-${ending}`, nameOf(entry), { ...more, ...links })
}

function failure(entry: Entry, evidence: Evidence): Finding {
  const { kind, failingNodes = [], lastFailure, lastSuccessEpochMs = 0 } = entry
  const object = nameOf(entry)
  const scope = entry.affects?.() ?? {}
  const cause: Reason = lastFailure?.cause ?? ''
  const worksElsewhere = lastSuccessEpochMs > (lastFailure?.atEpochMs ?? 0)
  const detail = worksElsewhere ? expiryMessages.onNodes({ nodes: failingNodes.join(', '), cause }) : cause
  const failsClients = requestPathKinds.has(kind) && hasClientsOn(failingNodes, scope, evidence)
  const severity = failsClients ? 'critical' : 'warning'
  const traffic = failsClients ? [{ code: 'dependency-failing', object } as const] : []
  const explains = consequencesOf(scope, evidence)
  return finding(severity, 'dependency-failing', object, { ...scope, detail, stage: severity, traffic, explains })
}

function listenersOf({ sites = [], listeners = [] }: Scope, { document }: Evidence): Set<string> {
  const names = new Set(listeners)
  for (const site of sites) for (const { listener } of usageOf(document).of('site', site)) names.add(listener)
  return names
}

/** Whether clients of the scope arrive at one of the nodes. On a standby, only Haechi's own checks fail. */
function hasClientsOn(nodes: readonly string[], scope: Scope, evidence: Evidence): boolean {
  const names = listenersOf(scope, evidence)
  if (names.size === 0) return Boolean(scope.sites?.length)
  return nodes.some((node) => listenersOn(node, evidence).some(({ name }) => names.has(name)))
}

function consequencesOf(scope: Scope, evidence: Evidence): string[] {
  const { sites = [], pools = [] } = scope
  return [
    ...sites.map((site) => `site/${site}`),
    ...[...listenersOf(scope, evidence)].map((listener) => `listener-errors/${listener}`),
    ...pools.flatMap((pool) => [`pool-empty/${pool}`, `pool-errors/${pool}`]),
  ]
}
