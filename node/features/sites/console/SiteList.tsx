/** The table of sites, with the health of their servers. */
import { useTranslation } from 'react-i18next'
import { useOverviewPart } from '../../../../webui/src/api/queries.ts'
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { place } from '../../../../webui/src/display/format.ts'
import { EmptyState, FailureNote, Waiting } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { PageLink } from '../../../../webui/src/display/Text.tsx'
import { FindingMark, useFindingsOf } from '../../../../webui/src/findings/rows.tsx'
import { ImpairedMembers, StandbyCount } from '../../../../webui/src/overview/health.tsx'
import { countImpaired, severityOf } from '../../../../webui/src/overview/severity.ts'
import type { PoolView } from '../../../api/contract/types.ts'
import type { Site } from '../api-schemas.ts'
import { sitePath, useSites } from './data/queries.ts'

const worstOf = (pools: readonly PoolView[]): number => Math.max(0, ...pools.map(severityOf))

export function SiteList() {
  const { t } = useTranslation('sites')
  const { data: sites, error, refetch } = useSites()
  const live = new Map(useOverviewPart((overview) => overview.pools)?.map((pool) => [pool.name, pool]))
  const { worst } = useFindingsOf('sites')
  const findingOf = (host: string) => worst.get(host) ?? worst.get(host.replace(/^[^.]+/, '*'))
  if (error !== null) return <FailureNote error={error} retry={() => void refetch()} />
  if (sites === undefined) return <Waiting />
  if (sites.length === 0) return <EmptyState title={t('list.none')} next={t('list.noneNext')} />

  const byFirstName = Map.groupBy(sites, ({ aliasOf }) => aliasOf)
  const aliasesOf = (host: string): string[] => byFirstName.get(host)?.map((alias) => alias.host) ?? []
  const worstFindingOf = (host: string) =>
    [host, ...aliasesOf(host)].map((name) => findingOf(name)).sort((a, b) => severityOf(b) - severityOf(a))[0]
  const poolsOf = ({ pools }: Site): PoolView[] => pools.flatMap((name) => live.get(name) ?? [])
  const columns: Column<Site>[] = [
    {
      title: t('list.host'),
      cell: ({ host }) => (
        <span className="h-inline">
          <PageLink href={sitePath(host)} fw={600}>
            {host}
          </PageLink>
          <Links list="sites" names={aliasesOf(host)} />
          <FindingMark finding={worstFindingOf(host)} />
        </span>
      ),
    },
    {
      title: t('list.servers'),
      cell: (site) =>
        site.disabled ? (
          <Status kind="off">{t('edit.disabled')}</Status>
        ) : (site.maintenance ?? site.poolsInMaintenance) ? (
          <Status kind="info">{t('edit.inMaintenance')}</Status>
        ) : (
          <Servers pools={poolsOf(site)} />
        ),
    },
    {
      title: t('list.address'),
      wide: true,
      cell: ({ listeners: [first] }) => first && `${first.protocol.toUpperCase()} ${place(first.address, first.port)}`,
    },
    {
      title: t('list.listeners'),
      wide: true,
      cell: ({ listeners }) => <Links list="listeners" names={listeners.map(({ name }) => name)} />,
    },
    { title: t('list.pools'), wide: true, cell: ({ pools }) => <Links list="pools" names={pools} /> },
  ]
  return (
    <DataTable
      caption={t('title')}
      columns={columns}
      rows={byFirstName.get(undefined)!}
      rowKey={({ host }) => host}
      searchText={({ host, pools }) => [host, ...aliasesOf(host), ...pools].join(' ')}
      severity={(site) => Math.max(worstOf(poolsOf(site)), severityOf(worstFindingOf(site.host)))}
      testId="site-list"
    />
  )
}

function Servers({ pools }: { readonly pools: readonly PoolView[] }) {
  const { t } = useTranslation('sites')
  if (pools.length === 0) return '–'
  const up = pools.reduce((sum, pool) => sum + pool.up, 0)
  const all = pools.reduce((sum, pool) => sum + pool.members.length, 0)
  const { failing, slow } = countImpaired(pools.flatMap(({ members }) => members))
  if (failing + slow > 0) return <ImpairedMembers failing={failing} slow={slow} all={all} />
  return (
    <Status kind={up === 0 ? 'bad' : worstOf(pools) > 0 ? 'warn' : 'ok'}>
      {t('list.up', { up, all })}
      <StandbyCount count={pools.flatMap(({ members }) => members).filter(({ standby }) => standby).length} />
    </Status>
  )
}

const maxLinks = 4

function Links({ list, names }: { readonly list: 'listeners' | 'pools' | 'sites'; readonly names: readonly string[] }) {
  return (
    <span className="h-inline">
      {names.slice(0, maxLinks).map((name) => (
        <PageLink key={name} href={`/${list}/${name}`}>
          {name}
        </PageLink>
      ))}
      {names.length > maxLinks && `+${names.length - maxLinks}`}
    </span>
  )
}
