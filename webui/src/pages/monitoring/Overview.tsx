/** The start page: the two states, what needs attention, sites, listeners and pools, charts, then VIPs and nodes. */
import { lazy } from 'react'
import { useTranslation } from 'react-i18next'
import { Button } from '@mantine/core'
import { Link, Redirect, useLocation, useSearch } from 'wouter'
import type { ClusterOverview } from '../../../../node/api/contract/types.ts'
import { useOverview } from '../../api/queries.ts'
import { useMay } from '../../api/session.ts'
import { Later } from '../../display/Later.tsx'
import { EmptyState, PageHead, Panel, QueryFallback } from '../../display/Panel.tsx'
import { features } from '../../features/installed.ts'
import { AnchorNotice } from '../../overview/AnchorNotice.tsx'
import { AttentionList } from '../../overview/AttentionList.tsx'
import { NodeTable, VipTable } from '../../overview/ClusterTables.tsx'
import { ListenerTable } from '../../overview/ListenerTable.tsx'
import { PoolTable } from '../../overview/PoolTable.tsx'
import { PublishButton } from '../../overview/PublishButton.tsx'
import { SetupButton } from '../../overview/SetupButton.tsx'
import { wasSeen } from '../../overview/setup-seen.ts'
import { Summary } from '../../overview/Summary.tsx'
import { Traffic } from '../../overview/Traffic.tsx'
import { lazyPart } from '../../display/lazy-part.ts'
import { MaintenanceNote } from '../../overview/MaintenanceNote.tsx'
import { OperationalState } from '../../overview/OperationalState.tsx'

const HandOver = lazyPart(async () => (await import('../../overview/HandOver.tsx')).HandOver)

const FeaturePanels = lazy(async () => {
  const panels = await Promise.all(features.flatMap(({ overview }) => overview?.() ?? []))
  return { default: () => panels.map((Content, at) => <Content key={at} />) }
})

export function Overview() {
  const { t } = useTranslation()
  const status = useOverview()
  if (status.data === undefined) {
    return (
      <>
        <PageHead title={t('nav.overview')} />
        <Panel>{<QueryFallback query={status} />}</Panel>
      </>
    )
  }
  return <Loaded overview={status.data} />
}

function Loaded({ overview }: { readonly overview: ClusterOverview }) {
  const { t } = useTranslation()
  const search = useSearch()
  const [, navigate] = useLocation()
  const handingOver = new URLSearchParams(search).has('hand-over')
  const isPassive = overview.state?.traffic.state === 'passive'
  const isEmpty = overview.listeners.length === 0 && !isPassive
  const mayEdit = useMay('operator')
  // A new cluster opens the setup, once per browser.
  if (
    isEmpty &&
    overview.pools.length === 0 &&
    overview.vips.length === 0 &&
    overview.quorum &&
    mayEdit &&
    !handingOver &&
    !wasSeen()
  )
    return <Redirect to="/setup" replace />
  if (isPassive)
    return (
      <>
        <PageHead title={t('nav.overview')} note={t('overview.cluster', { id: overview.clusterId })} />
        <AnchorNotice view={overview} />
        <AttentionList overview={overview} />
        <NodeTable overview={overview} />
      </>
    )
  return (
    <>
      <PageHead title={t('nav.overview')} note={t('overview.cluster', { id: overview.clusterId })}>
        <SetupButton />
        <PublishButton />
      </PageHead>
      <AnchorNotice view={overview} />
      <Summary overview={overview} />
      {isEmpty && mayEdit && (
        <Panel testId="nothing-yet">
          <EmptyState title={t('overview.nothingYet')} next={t('overview.nothingYetNext')}>
            <Button component={Link} href="/setup" data-testid="go-to-setup">
              {t('overview.setUp')}
            </Button>
          </EmptyState>
        </Panel>
      )}
      <AttentionList overview={overview} />
      <MaintenanceNote overview={overview} />
      <OperationalState overview={overview} />
      <Later wanted={!isEmpty}>
        <FeaturePanels />
      </Later>
      <ListenerTable listeners={overview.listeners} hasPools={overview.pools.length > 0} />
      <PoolTable pools={overview.pools} />
      <Traffic series="cluster" live={overview} />
      <div className="h-columns">
        <VipTable overview={overview} handOver={() => navigate(`/?${search === '' ? '' : `${search}&`}hand-over`)} />
        <NodeTable overview={overview} />
      </div>
      <Later wanted={handingOver}>
        <HandOver
          overview={overview}
          opened={handingOver}
          close={() => navigate(`/?${search.replace(/&?hand-over=?/, '')}`.replace(/\?$/, ''), { replace: true })}
        />
      </Later>
    </>
  )
}
