/** The list of pools, with their settings and live state. */
import { useMemo, useState } from 'react'
import { useTranslation } from 'react-i18next'
import { useLocation } from 'wouter'
import type { ExpandedDocument, Pool } from '../../../../node/api/contract/types.ts'
import { useOverview } from '../../api/queries.ts'
import { AddButton } from '../../display/Allowed.tsx'
import { byName, DataTable, ExpandButton, type Column } from '../../display/DataTable.tsx'
import { useFormat } from '../../display/format.ts'
import { EmptyState, PageHead, Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { Latency, Rate } from '../../display/Values.tsx'
import { PageLink } from '../../display/Text.tsx'
import { useEditing } from '../../draft/document.tsx'
import { NameDialog } from '../../draft/NameDialog.tsx'
import { DraftMark, ManagedMark, ReadOnlyNote, WithDocument } from '../../draft/ObjectPage.tsx'
import { SiteMark } from '../../draft/SiteMark.tsx'
import { freeName, newPool, putPool, usersByPool } from '../../draft/model/operations.ts'
import { placeOf } from '../../draft/model/places.ts'
import { featureUsersOfPool } from '../../draft/model/references.ts'
import { useFeatureText } from '../../features/installed.ts'
import { LivePoolState } from '../../overview/health.tsx'
import { DiscoveryConnections } from './DiscoveryConnections.tsx'
import { DnsSettings } from './Dns.tsx'
import { MemberSteps } from './MemberSteps.tsx'
import { severityOf } from '../../overview/severity.ts'
import { ManagerMark } from '../../draft/ManagerMark.tsx'

export function Pools() {
  const { t } = useTranslation()
  const format = useFormat()
  const { edit, current, document: edited } = useEditing()
  const users = useMemo(() => (edited === undefined ? undefined : usersByPool(edited)), [edited])
  const [, navigate] = useLocation()
  const [creating, setCreating] = useState(false)
  const [opened, setOpened] = useState<ReadonlySet<string>>(new Set())
  const live = new Map((useOverview().data?.pools ?? []).map((pool) => [pool.name, pool]))
  const create = (
    <AddButton onClick={() => setCreating(true)} testId="new-pool">
      {t('pool.create')}
    </AddButton>
  )
  return (
    <WithDocument title={t('nav.pools')}>
      {(document) => {
        const columns: Column<Pool>[] = [
          {
            title: t('word.pool'),
            cell: (pool) => (
              <span className="h-inline">
                <ExpandButton
                  isOpen={opened.has(pool.name)}
                  label={t('pool.members', { name: pool.name })}
                  testId={`open-${pool.name}`}
                  onClick={() =>
                    setOpened((before) =>
                      before.has(pool.name)
                        ? new Set([...before].filter((name) => name !== pool.name))
                        : new Set([...before, pool.name]),
                    )
                  }
                />
                <PageLink href={`/pools/${pool.name}`} fw={600}>
                  {pool.name}
                </PageLink>
                <DraftMark path={`pools/${pool.name}`} />
                <ManagedMark managedBy={pool.managedBy} />
                <ManagerMark path={`pools/${pool.name}`} />
                <SiteMark of={pool} />
              </span>
            ),
          },
          {
            title: t('pool.health'),
            cell: (pool) => {
              const livePool = live.get(pool.name)
              return livePool === undefined ? (
                <Status kind="off">{t('state.notApplied')}</Status>
              ) : (
                <LivePoolState pool={livePool} />
              )
            },
          },
          { title: t('pool.balance'), cell: (pool) => t(`balance.${pool.balance}`) },
          { title: t('pool.check'), cell: (pool) => <CheckSummary probe={pool.healthCheck} /> },
          {
            title: t('pool.usedBy'),
            cell: (pool) => <PoolUsers pool={pool} listeners={users?.get(pool.name) ?? []} edited={edited} />,
          },
          { title: t('column.active'), numeric: true, cell: (pool) => format.count(live.get(pool.name)?.active ?? 0) },
          {
            title: t('column.requests'),
            numeric: true,
            cell: (pool) => <Rate value={live.get(pool.name)?.requestsPerSecond ?? 0} />,
          },
          {
            title: <span title={t('observe.latencyHint')}>{t('observe.latency')}</span>,
            numeric: true,
            cell: (pool) => <Latency of={live.get(pool.name)?.latency ?? null} />,
          },
        ]
        return (
          <>
            <PageHead title={t('nav.pools')} note={t('pool.note')}>
              {create}
            </PageHead>
            <ReadOnlyNote />
            <Panel flush>
              {document.pools.length === 0 ? (
                <EmptyState title={t('pool.none')} next={t('pool.noneNext')}>
                  {create}
                </EmptyState>
              ) : (
                <DataTable
                  caption={t('nav.pools')}
                  columns={columns}
                  rows={document.pools}
                  rowKey={byName}
                  searchText={(pool) =>
                    `${pool.name} ${[...pool.members, ...(live.get(pool.name)?.members ?? [])].map((member) => `${member.name} ${member.address}`).join(' ')}`
                  }
                  severity={({ name }) => severityOf(live.get(name))}
                  minWidth={760}
                  pageSize={25}
                  below={({ name }) => {
                    if (!opened.has(name)) return false
                    const [applied, livePool] = [
                      current?.document.pools.find((pool) => pool.name === name),
                      live.get(name),
                    ]
                    return (
                      applied !== undefined && livePool !== undefined && <MemberSteps pool={applied} live={livePool} />
                    )
                  }}
                  testId="pool-list"
                />
              )}
            </Panel>
            <DnsSettings document={document} />
            <DiscoveryConnections document={document} />
            <NameDialog
              opened={creating}
              title={t('pool.create')}
              note={t('pool.createNote')}
              initial={document.pools.length === 0 ? 'web' : freeName('pool', document.pools)}
              taken={document.pools}
              close={() => setCreating(false)}
              done={(name) => {
                edit('', putPool(newPool(name)))
                navigate(`/pools/${name}`)
              }}
            />
          </>
        )
      }}
    </WithDocument>
  )
}

function CheckSummary({ probe }: { readonly probe: Pool['healthCheck'] }) {
  const { t } = useTranslation()
  if (probe.type === 'none') return <span className="h-dim">{t('probe.none')}</span>
  const target =
    probe.type === 'http' || probe.type === 'https' ? probe.path : probe.type === 'script' ? (probe.script ?? '') : ''
  return `${t(`probe.${probe.type}`)} ${target} · ${t('probe.every', { interval: probe.interval })}`
}

/** Links to the listeners and features that use a pool. */
function PoolUsers({
  pool,
  listeners,
  edited,
}: {
  readonly pool: Pool
  readonly listeners: readonly string[]
  readonly edited: ExpandedDocument | undefined
}) {
  const { t } = useTranslation()
  const text = useFeatureText()
  const names = [
    ...listeners.map((name) => ({ name, href: `/listeners/${name}` })),
    ...(edited === undefined ? [] : featureUsersOfPool(edited, pool.name)).map((user) => ({
      name: text(user.label, { name: user.name }),
      href: placeOf(user.pointer, edited).href,
    })),
  ]
  return names.length === 0 ? (
    <span className="h-dim">{t('pool.unused')}</span>
  ) : (
    names.map(({ name, href }, at) => (
      <span key={name}>
        {at > 0 && ', '}
        <PageLink href={href}>{name}</PageLink>
      </span>
    ))
  )
}
