/** The route tester's list of the ordered rules that apply to the request and its response. */
import { useTranslation } from 'react-i18next'
import type { RouteTestView } from '../../../../node/api/contract/types.ts'
import { DataTable } from '../../display/DataTable.tsx'

export function RouteTestRules({ rules }: Required<Pick<RouteTestView, 'rules'>>) {
  const { t } = useTranslation('requests')
  return (
    <div style={{ marginBottom: 14 }}>
      <DataTable
        caption={t('tester.rule')}
        testId="route-test-rules"
        rows={rules.map((rule, step) => ({ ...rule, step }))}
        rowKey={({ step }) => String(step)}
        columns={[
          {
            title: t('tester.rule'),
            cell: ({ list, index, description }) =>
              t(`tester.lists.${list}`, { number: index + 1 }) + (description && `: ${description}`),
          },
          { title: t('tester.setOn'), cell: ({ route }) => (route === '' ? t('listener') : `${t('route')} ${route}`) },
          {
            title: t('tester.action'),
            cell: ({ action, result, conditional }) => (
              <>
                {t(`tester.actions.${action as 'stop'}`)} <span className="h-mono">{result}</span>{' '}
                {conditional && t('tester.conditional')}
              </>
            ),
          },
        ]}
      />
    </div>
  )
}
