/** The route tester's list of the filters that would act on the request. */
import { useTranslation } from 'react-i18next'
import { Text } from '@mantine/core'
import type { RouteTestView } from '../../../../node/api/contract/types.ts'
import { DataTable } from '../../display/DataTable.tsx'
import { Status } from '../../display/Status.tsx'
import { useFeatureText } from '../../features/installed.ts'
import { filterForms } from './filters/forms.ts'
import '../../words/requests.ts'

export function useFilterTitle(): (name: string, scope: string) => string {
  const text = useFeatureText()
  return (name, scope) => {
    const form = filterForms().find((one) => one.name === name)
    const key = name === 'deny' && scope === 'path' ? 'deniedPath' : name
    return text(form === undefined ? `requests:tester.names.${key}` : `${form.texts}.title`, { defaultValue: name })
  }
}

function Verdict({ filter: { refuses, decision } }: { readonly filter: RouteTestView['filters'][number] }) {
  const { t } = useTranslation(['console', 'requests'])
  if (refuses === true) return <Status kind="bad">{t('requests:tester.refuses')}</Status>
  if (decision === 'refuse') return <Status kind="bad">{t('requests:tester.refusesRequest')}</Status>
  return refuses === false && <Status kind="ok">{t('requests:tester.admits')}</Status>
}

export function RouteTestFilters({ filters }: Pick<RouteTestView, 'filters'>) {
  const { t } = useTranslation(['console', 'requests'])
  const titleOf = useFilterTitle()
  if (filters.length === 0)
    return (
      <Text c="dimmed" mb="sm">
        {t('requests:tester.none')}
      </Text>
    )
  return (
    <div style={{ marginBottom: 14 }}>
      <DataTable
        caption={t('requests:tester.filter')}
        testId="route-test-filters"
        rows={filters}
        rowKey={({ field }) => field}
        pageSize={filters.length}
        columns={[
          { title: t('route.order'), width: 52, cell: (_filter, at) => at + 1 },
          { title: t('requests:tester.filter'), width: '28%', cell: ({ name, scope }) => titleOf(name, scope) },
          { title: t('requests:tester.setOn'), cell: ({ scope, owner }) => `${t(`requests:${scope}`)} ${owner}` },
          {
            title: t('requests:tester.settings'),
            cell: (filter) => (
              <>
                {filter.settings.map(({ name, value }) => (name === '' ? value : `${name}: ${value}`)).join(' · ') ||
                  t('requests:tester.defaults')}{' '}
                <Verdict filter={filter} />
              </>
            ),
          },
        ]}
      />
    </div>
  )
}
