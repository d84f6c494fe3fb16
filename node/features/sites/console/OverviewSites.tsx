/** The sites on the Overview. It is part of the first load, so it does without the feature's catalog. */
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { Panel } from '../../../../webui/src/display/Panel.tsx'
import { PageLink } from '../../../../webui/src/display/Text.tsx'
import { useFeatureText } from '../../../../webui/src/features/installed.ts'
import type { Site } from '../api-schemas.ts'
import { sitePath, useSites } from './data/queries.ts'
import { useSiteColumns } from './site-columns.tsx'

export function OverviewSites() {
  const text = useFeatureText()
  const { rows, columns, searchText, severity } = useSiteColumns(useSites().data)
  if (rows.length === 0) return null
  const name: Column<Site> = {
    title: text('siteList.site'),
    cell: ({ host }) => <PageLink href={sitePath(host)}>{host}</PageLink>,
  }
  return (
    <Panel title={text('nav.sites')} flush testId="overview-sites">
      <DataTable
        caption={text('nav.sites')}
        columns={[name, ...columns]}
        rows={rows}
        rowKey={({ host }) => host}
        searchText={searchText}
        severity={severity}
        pageSize={10}
      />
    </Panel>
  )
}
