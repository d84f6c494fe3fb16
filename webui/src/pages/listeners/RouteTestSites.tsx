/** The route tester's list of the sites and paths that apply to the request. */
import { useTranslation } from 'react-i18next'
import type { RouteTestView } from '../../../../node/api/contract/types.ts'
import { DataTable } from '../../display/DataTable.tsx'
import { useFilterTitle } from './RouteTestFilters.tsx'

export function RouteTestSites({ sites }: Required<Pick<RouteTestView, 'sites'>>) {
  const { t } = useTranslation('requests')
  const titleOf = useFilterTitle()
  const titles = (names: readonly string[]): string => names.map((name) => titleOf(name, 'path')).join(', ')
  return (
    <div style={{ marginBottom: 14 }}>
      <DataTable
        caption={t('site')}
        testId="route-test-sites"
        rows={sites}
        rowKey={({ field, path }) => field + path}
        pageSize={sites.length}
        columns={[
          {
            title: t('site'),
            cell: ({ site, unknownHost }) => (unknownHost ? t('tester.unknownHost', { site }) : site),
          },
          {
            title: t('path'),
            cell: ({ path, exact }) => (exact ? path || t('tester.allPaths') : t('tester.otherSpelling', { path })),
          },
          { title: t('tester.applied'), cell: ({ applied }) => titles(applied) },
          { title: t('tester.excepted'), cell: ({ excepted }) => titles(excepted) },
        ]}
      />
    </div>
  )
}
