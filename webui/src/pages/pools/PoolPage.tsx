/** Editor of one pool: members with their live health, balancing, health check, connections to members. */
import { useTranslation } from 'react-i18next'
import { Text, Tooltip } from '@mantine/core'
import type { Member, MemberView, Pool } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { AddButton } from '../../display/Allowed.tsx'
import { actionsColumn, DataTable, type Column } from '../../display/DataTable.tsx'
import { EmptyState, Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { MemberLatency, Rate, ServerErrors } from '../../display/Values.tsx'
import { liveMembersOf, withMemberField } from '../../draft/model/discovered.ts'
import { invalidIndexes, useEditing } from '../../draft/document.tsx'
import { bindFields } from '../../draft/bind.ts'
import { DurationField, RemoveButton, TextField } from '../../draft/Fields.tsx'
import { ObjectPage } from '../../draft/ObjectPage.tsx'
import { changePool, freeName, newMember, removePool, renamePool, usersOfPool } from '../../draft/model/operations.ts'
import { FailingMembers } from '../../members/FailingMembers.tsx'
import { MemberActions } from '../../members/MemberActions.tsx'
import { Health } from '../../overview/health.tsx'
import { Traffic } from '../../overview/Traffic.tsx'
import { PageLink } from '../../display/Text.tsx'
import { ConcurrencyLimit } from './ConcurrencyLimit.tsx'
import { DiscoveredMembers, NameState } from './Dns.tsx'
import { MemberTry } from './MemberTry.tsx'
import { BalanceFields, MemberShares } from './PoolBalancing.tsx'
import { PoolCheck, PoolMaintenance, PoolTraffic } from './PoolHealth.tsx'
import { PoolProtocolField } from '../listeners/Http2.tsx'
import { PoolQueue } from '../listeners/TrafficLimits.tsx'
import { featureUsersOfPool } from '../../draft/model/references.ts'
import { useFeatureText } from '../../features/installed.ts'
import { Slot } from '../../features/Slot.tsx'
import { PoolPersistence } from './PoolPersistence.tsx'
import { NoStaticMembers, PoolSources } from './PoolSources.tsx'
import { PoolTlsPanel } from '../listeners/Tls.tsx'
import { localize } from '../../words/localize.ts'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { TcpKeepalive } from '../../draft/TcpKeepalive.tsx'
import { impliedAt } from '../../draft/model/metadata.ts'
import { memberSeverity } from '../../overview/severity.ts'
import { useGranted } from '../../api/grants.ts'
import { EditingGranted, useGrantedEditing } from '../../draft/EditingGranted.tsx'
import { CombinedChecks } from './CombinedChecks.tsx'

export function PoolPage({ name }: { readonly name: string }) {
  const { t } = useTranslation()
  const { document } = useEditing()
  const text = useFeatureText()
  const others = document === undefined ? [] : featureUsersOfPool(document, name)
  const usedBy = [
    ...(document === undefined ? [] : usersOfPool(document, name)),
    ...(document?.pools ?? []).filter(({ trackPool }) => trackPool === name).map((follower) => follower.name),
    ...others.map((user) => text(user.label, { name: user.name })),
  ]
  return (
    <ObjectPage
      part="pools"
      name={name}
      note={usedBy.length === 0 ? t('pool.notUsed') : t('pool.usedByNames', { names: usedBy.join(', ') })}
      usedBy={usedBy}
      rename={(next) => renamePool(name, next)}
      renameRole={others.some((user) => user.administratorOnly) ? 'administrator' : 'operator'}
      remove={removePool(name)}
    >
      {(index) => {
        const pool = document?.pools[index]
        return pool === undefined ? null : <Editor pool={pool} pointer={`/pools/${index}`} />
      }}
    </ObjectPage>
  )
}

function Editor({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation()
  const { edit } = useEditing()
  const mayMaintain = useGranted('maintenance', { pool: pool.name })
  const isApplied = useOverviewPart((overview) => overview.pools.some((live) => live.name === pool.name))
  const set = (field: keyof Pool, value: Pool[keyof Pool]) =>
    edit(`${pointer}/${field}`, changePool(pool.name, { [field]: value }))
  const bind = bindFields(pointer, pool, set)
  return (
    <>
      <FailingMembers pool={pool.name} />
      <Slot name="poolStatus" pool={pool} />
      <Members pool={pool} pointer={pointer} />
      <PoolSources pool={pool} pointer={pointer} />
      <Discovered name={pool.name} />
      {isApplied === true && <Traffic series={`pool/${pool.name}`} />}
      <MemberShares pool={pool} pointer={pointer} />
      <div className="h-columns">
        <div>
          <PoolCheck pool={pool} pointer={pointer} />
          <CombinedChecks pool={pool} pointer={pointer} />
          <PoolTraffic pool={pool} pointer={pointer} />
          <EditingGranted when={mayMaintain}>
            <PoolMaintenance pool={pool} pointer={pointer} />
          </EditingGranted>
          <Slot name="pool" pool={pool} pointer={pointer} />
        </div>
        <div>
          <Panel title={t('pool.connections')} columns={2}>
            <BalanceFields pool={pool} pointer={pointer} />
            <PoolProtocolField pool={pool} pointer={pointer} />
            <SchemaField {...bind.field('retries')} textKey="pool.retries" />
            <DurationField {...bind.optional('retryDelay')} textKey="pool.retryDelay" />
            <SchemaField {...bind.field('connectTimeout')} textKey="pool.connectTimeout" />
            <SchemaField {...bind.field('serverIdleTimeout')} textKey="pool.serverIdleTimeout" />
            <SchemaField {...bind.field('maxIdleConnections')} textKey="pool.maxIdle" />
            <SchemaField {...bind.field('keepAlive')} textKey="pool.keepAlive" />
            <SchemaField
              {...bind.field('connectionReuse')}
              label={t('http.reuse')}
              hint={t(`http.${pool.connectionReuse ?? impliedAt('/pools/[]/connectionReuse')}Hint`)}
              labelOf={(value) => t(`http.${value}`)}
              testId="pool-reuse"
            />
            <SchemaField {...bind.field('abortOnClose')} textKey="http.abortOnClose" />
            <SchemaField
              {...bind.field('sendProxyProtocol')}
              textKey="layer4.send"
              labelOf={(value) => t(`layer4.${value}`)}
              testId="pool-send-proxy"
            />
          </Panel>
          <TcpKeepalive {...bind.field('tcpKeepalive')} />
          <PoolQueue pool={pool} pointer={pointer} />
          <ConcurrencyLimit pool={pool} pointer={pointer} />
          <PoolTlsPanel pool={pool} pointer={pointer} />
          <PoolPersistence pool={pool} pointer={pointer} />
          <Panel>
            <SchemaField {...bind.field('description')} label={t('general.description')} />
          </Panel>
        </div>
      </div>
    </>
  )
}

function Discovered({ name }: { readonly name: string }) {
  const live = useOverviewPart((overview) => overview.pools.find((pool) => pool.name === name))
  return live === undefined ? null : <DiscoveredMembers pool={live} />
}

function Members({ pool, pointer }: { readonly pool: Pool; readonly pointer: string }) {
  const { t } = useTranslation()
  const isGranted = useGranted('members', { pool: pool.name })
  const { edit, problems, current } = useGrantedEditing(isGranted)
  const invalid = invalidIndexes(problems, `${pointer}/members`)
  const livePool = useOverviewPart((overview) => overview.pools.find((candidate) => candidate.name === pool.name))
  const live = new Map<string, MemberView>((livePool?.members ?? []).map((member) => [member.name, member]))
  const put = (field: string, members: readonly Member[]) =>
    edit(field, changePool(pool.name, { members: [...members] }))
  const set = (at: number, field: keyof Member, value: Member[keyof Member]) =>
    put(
      `${pointer}/members/${at}/${field}`,
      pool.members.map((member, index) => (index === at ? withMemberField(member, field, value) : member)),
    )
  const addMember = () =>
    put('', [
      ...pool.members,
      {
        ...newMember(freeName(`${pool.name}-${pool.members.length + 1}`, pool.members)),
        port: pool.members.at(-1)?.port ?? 80,
      },
    ])

  const rateOf = ({ name }: Member, field: 'requestsPerSecond' | 'serverErrorsPerSecond'): number =>
    liveMembersOf(name, livePool?.members ?? []).reduce((sum, one) => sum + (one[field] ?? 0), 0)

  /** The reason for a member's state, and what it is still waiting for. */
  const reasonOf = ({ health, slow, lastProbe, lastProbeCoded, active, weightFactor }: MemberView): string => {
    if (health === 'down' || slow === true) return localize(lastProbe, lastProbeCoded)
    if (health === 'ejected') return t('member.ejected')
    if (health === 'draining')
      return active === 0
        ? t('member.drained')
        : pool.drainTimeout === undefined
          ? t('member.left', { count: active })
          : t('member.leftAtMost', { count: active, time: pool.drainTimeout })
    return health === 'up' && weightFactor !== undefined
      ? t('member.factor', { percent: Math.round(weightFactor * 100) })
      : ''
  }
  const indexed = pool.members.map((member, at) => ({ member, at }))
  type Row = (typeof indexed)[number]
  const bind = ({ member, at }: Row) =>
    bindFields(`${pointer}/members/${at}`, member, (key, value) => set(at, key, value))
  const setAddress = ({ member, at }: Row, address: string) => {
    const port = address.startsWith('unix:/') ? 0 : member.port
    put(`${pointer}/members/${at}/address`, pool.members.with(at, { ...member, address, port }))
  }
  const columns: Column<Row>[] = [
    {
      title: t('column.name'),
      width: '17%',
      cell: (row) => <SchemaField {...bind(row).field('name')} inTable label={t('member.nameOf', { n: row.at + 1 })} />,
    },
    {
      title: t('member.address'),
      width: '20%',
      cell: (row) => (
        <TextField
          inTable
          mono
          {...bind(row).trimmed('address')}
          onChange={(address) => setAddress(row, address.trim())}
          label={t('member.addressOf', { name: row.member.name })}
          placeholder="10.0.0.10"
        />
      ),
    },
    {
      title: t('column.port'),
      width: 88,
      cell: (row) => (
        <SchemaField {...bind(row).field('port')} inTable label={t('member.portOf', { name: row.member.name })} />
      ),
    },
    {
      title: t('member.weight'),
      width: 76,
      cell: (row) => (
        <EditingGranted when={isGranted}>
          <SchemaField {...bind(row).field('weight')} inTable label={t('member.weightOf', { name: row.member.name })} />
        </EditingGranted>
      ),
    },
    {
      title: t('member.state'),
      width: 136,
      cell: (row) => (
        <EditingGranted when={isGranted}>
          <SchemaField
            {...bind(row).field('state')}
            inTable
            label={t('member.stateOf', { name: row.member.name })}
            labelOf={(value) => t(`memberState.${value}`)}
          />
        </EditingGranted>
      ),
    },
    {
      title: t('member.now'),
      cell: ({ member }) => {
        const source = livePool?.discovery?.find((one) => one.member === member.name)
        if (source !== undefined) {
          const members = liveMembersOf(member.name, livePool?.members ?? [])
          return (
            <MemberTry pool={pool} member={member}>
              <span>
                <NameState source={source} members={members} />
              </span>
            </MemberTry>
          )
        }
        const now = live.get(member.name)
        if (now === undefined)
          return (
            <MemberTry pool={pool} member={member}>
              <Status kind="off">{t('state.notApplied')}</Status>
            </MemberTry>
          )
        const server = current?.document.servers?.find(({ address }) => address === now.address)
        const willDrain =
          member.state !== 'enabled' && now.health !== 'draining' && now.health !== 'disabled' && now.active > 0
        const why = willDrain ? t('memberStep.drainText', { count: now.active }) : reasonOf(now)
        return (
          <>
            <MemberTry pool={pool} member={member}>
              <Tooltip
                label={
                  now.lastProbe === ''
                    ? t('member.noProbe')
                    : t('member.probe', { text: localize(now.lastProbe, now.lastProbeCoded) })
                }
              >
                <span tabIndex={0}>
                  <Health health={now.health} slow={now.slow} standby={now.standby} failure={now.failure} />
                </span>
              </Tooltip>
            </MemberTry>
            {server !== undefined && (
              <PageLink href={`/servers?search=${encodeURIComponent(server.address)}`} size="xs">
                {t('general.serverState', { state: t(`memberState.${server.state}`) })}
              </PageLink>
            )}
            {why !== '' && (
              <Text fz="xs" c="dimmed">
                {why}
              </Text>
            )}
          </>
        )
      },
    },
    {
      title: t('column.requests'),
      numeric: true,
      cell: ({ member }) => <Rate value={rateOf(member, 'requestsPerSecond')} />,
    },
    {
      title: t('column.errors'),
      numeric: true,
      cell: ({ member }) => <ServerErrors of={{ serverErrorsPerSecond: rateOf(member, 'serverErrorsPerSecond') }} />,
    },
    {
      title: t('column.latency'),
      numeric: true,
      cell: ({ member }) => <MemberLatency of={liveMembersOf(member.name, livePool?.members ?? [])} />,
    },
    actionsColumn(36, ({ member }) => <MemberActions menu pool={pool.name} member={member.name} />),
    {
      title: <span className="h-hidden">{t('action.remove')}</span>,
      width: 44,
      cell: ({ member, at }) => (
        <RemoveButton
          label={t('member.removeOf', { name: member.name })}
          onClick={() => put('', pool.members.toSpliced(at, 1))}
        />
      ),
    },
  ]
  const hasSources = (pool.discover ?? []).length > 0
  const add = (
    <AddButton compact onClick={addMember} testId="add-member">
      {t('member.add')}
    </AddButton>
  )
  return (
    <Panel
      title={t('word.members')}
      note={t('member.note')}
      flush
      actions={(pool.members.length > 0 || hasSources) && add}
      testId="members"
    >
      {pool.members.length === 0 && hasSources ? (
        <NoStaticMembers />
      ) : pool.members.length === 0 ? (
        <EmptyState title={t('member.none')} next={t('member.noneNext')}>
          {add}
        </EmptyState>
      ) : (
        <DataTable
          caption={t('word.members')}
          columns={columns}
          rows={indexed}
          rowKey={({ at }) => String(at)}
          searchText={({ member }) => `${member.name} ${member.address}:${member.port} ${member.state}`}
          severity={({ member, at }) => (invalid.has(at) ? 1 : memberSeverity(live.get(member.name)))}
          keepOrder
          minWidth={920}
          stacked
          testId="member-editor"
        />
      )}
    </Panel>
  )
}
