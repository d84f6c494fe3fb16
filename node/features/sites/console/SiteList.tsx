/** The table of sites, with their servers, traffic and certificates. */
import { useTranslation } from 'react-i18next'
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { place } from '../../../../webui/src/display/format.ts'
import { EmptyState, FailureNote, Waiting } from '../../../../webui/src/display/Panel.tsx'
import { PageLink } from '../../../../webui/src/display/Text.tsx'
import { FindingMark, useFindingsOf } from '../../../../webui/src/findings/rows.tsx'
import { severityOf } from '../../../../webui/src/overview/severity.ts'
import type { Site } from '../api-schemas.ts'
import { sitePath, useSites } from './data/queries.ts'
import { useSiteColumns } from './site-columns.tsx'

export function SiteList() {
  const { t } = useTranslation('sites')
  const { data: sites, error, refetch } = useSites()
  const { aliasesOf, ...list } = useSiteColumns(sites)
  const { worst } = useFindingsOf('sites')
  const findingOf = (host: string) => worst.get(host) ?? worst.get(host.replace(/^[^.]+/, '*'))
  if (error !== null) return <FailureNote error={error} retry={() => void refetch()} />
  if (sites === undefined) return <Waiting />
  if (sites.length === 0) return <EmptyState title={t('list.none')} next={t('list.noneNext')} />

  const worstFindingOf = (host: string) =>
    [host, ...aliasesOf(host)].map((name) => findingOf(name)).sort((a, b) => severityOf(b) - severityOf(a))[0]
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
    ...list.columns,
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
      rows={list.rows}
      rowKey={({ host }) => host}
      searchText={list.searchText}
      severity={(site) => Math.max(list.severity(site), severityOf(worstFindingOf(site.host)))}
      testId="site-list"
    />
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
