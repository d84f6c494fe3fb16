/** The states of the cluster, of nodes and of members in words, the same on every page. */
import { useTranslation } from 'react-i18next'
import type {
  ClusterOverview,
  MemberHealth,
  MemberView,
  NodeView,
  OverviewState,
  PoolView,
} from '../../../node/api/contract/types.ts'
import { Status, type StatusKind } from '../display/Status.tsx'
import { countImpaired } from './severity.ts'

const kinds: Readonly<Record<MemberHealth, StatusKind>> = {
  up: 'ok',
  down: 'bad',
  checking: 'busy',
  draining: 'warn',
  disabled: 'off',
  ejected: 'bad',
}

export function Health({
  health,
  slow,
  standby,
  failure,
}: {
  readonly health: MemberHealth
  readonly slow?: boolean | undefined
  readonly standby?: boolean | undefined
  readonly failure?: MemberView['failure']
}) {
  const { t } = useTranslation()
  if (failure !== undefined) return <Status kind="bad">{t('health.failing')}</Status>
  if (slow === true) return <Status kind="warn">{t('health.slow')}</Status>
  if (standby === true) return <Status kind="off">{t('health.standby')}</Status>
  return <Status kind={kinds[health]}>{t(`health.${health}`)}</Status>
}

type Overall = OverviewState[keyof OverviewState]['state']

/** Only failing traffic is red: without redundancy, clients are still served. */
const overallKinds: Partial<Record<Overall, StatusKind>> = {
  served: 'ok',
  redundant: 'ok',
  impaired: 'bad',
  down: 'bad',
  idle: 'off',
  passive: 'warn',
}

/** The traffic state or the redundancy state. */
export function OverallState({ state = 'unknown' }: { readonly state: Overall | undefined }) {
  const { t } = useTranslation()
  return <Status kind={overallKinds[state] ?? 'warn'}>{t(`overview.states.${state}`)}</Status>
}

export function NodeState({
  node,
  revision,
}: {
  readonly node: NodeView
  readonly revision: ClusterOverview['revision']
}) {
  const { t } = useTranslation()
  if (!node.reachable && !node.self) return <Status kind="bad">{t('node.unreachable')}</Status>
  if (node.repairing) return <Status kind="bad">{t('node.repairing')}</Status>
  if (node.storage !== undefined) return <Status kind="bad">{t(`node.storage.${node.storage.state}`)}</Status>
  const report = node.report
  if (node.role === 'node' && report !== null) {
    if (report.degraded !== '' || node.faults?.[0] !== undefined)
      return <Status kind="warn">{t('node.degraded')}</Status>
    if (report.revisionInForce < revision) return <Status kind="busy">{t('node.behind')}</Status>
  }
  return <Status kind="ok">{t('node.fit')}</Status>
}

/** Follows a count of members that are up. */
export function StandbyCount({ count }: { readonly count: number }) {
  const { t } = useTranslation()
  return count === 0 ? null : (
    <>
      {' '}
      <span className="h-dim h-nowrap">{t('pool.standby', { standby: count })}</span>
    </>
  )
}

export function PoolState({
  up,
  standby = 0,
  members,
  hasFinding = false,
}: {
  readonly up: number
  readonly standby?: number | undefined
  readonly members: number
  readonly hasFinding?: boolean
}) {
  const { t } = useTranslation()
  const kind: StatusKind =
    members === 0 ? 'off' : up === 0 ? 'bad' : up + standby < members || hasFinding ? 'warn' : 'ok'
  return (
    <Status kind={kind}>
      <span className="h-nowrap">{members === 0 ? t('pool.empty') : t('pool.up', { up, all: members })}</span>
      <StandbyCount count={standby} />
    </Status>
  )
}

/** Replaces "2 of 2 up" while members fail requests or are slow. They count as up, but must not look healthy. */
export function ImpairedMembers({
  failing = 0,
  slow = 0,
  all,
}: {
  readonly failing?: number | undefined
  readonly slow?: number | undefined
  readonly all: number
}) {
  const { t } = useTranslation()
  return (
    <Status kind={failing > 0 ? 'bad' : 'warn'}>
      <span className="h-nowrap">
        {failing > 0 ? t('pool.failing', { failing, all }) : t('pool.slow', { slow, all })}
      </span>
    </Status>
  )
}

/** `PoolState` of these members. */
export function MembersState({
  members,
  severity,
}: {
  readonly members: readonly MemberView[]
  readonly severity?: PoolView['severity']
}) {
  const { failing, slow } = countImpaired(members)
  if (failing + slow > 0) return <ImpairedMembers failing={failing} slow={slow} all={members.length} />
  return (
    <PoolState
      up={members.filter(({ health }) => health === 'up').length}
      standby={members.filter(({ standby }) => standby).length}
      members={members.length}
      hasFinding={severity !== undefined}
    />
  )
}

/** `PoolState` of a whole pool, which may be in maintenance. */
export function LivePoolState({ pool }: { readonly pool: PoolView }) {
  const { t } = useTranslation()
  if (pool.maintenance === undefined) return <MembersState members={pool.members} severity={pool.severity} />
  return <Status kind="info">{t('pool.inMaintenance')}</Status>
}
