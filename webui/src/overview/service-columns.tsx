/** The columns that listeners and pools share: requests by status class, error rate and latency. */
import { useTranslation } from 'react-i18next'
import type { ServiceView } from '../../../node/api/contract/types.ts'
import type { Column } from '../display/DataTable.tsx'
import { useFormat } from '../display/format.ts'
import { Rate, Unit } from '../display/Values.tsx'

interface Service {
  readonly requestsPerSecond: number
  readonly service?: ServiceView
}

/** A share of 0 to 1 as a percentage. It has no colour: the findings say whether it is too high. */
export function ErrorRate({ ratio }: { readonly ratio: number }) {
  return (
    <span data-testid="error-rate">
      <Unit value={useFormat().rate(ratio * 100)} unit="%" />
    </span>
  )
}

export function useServiceColumns(): Column<Service>[] {
  const { t } = useTranslation()
  const format = useFormat()
  const figure = { numeric: true, width: '7%' }
  return [
    {
      ...figure,
      title: t('column.requests'),
      // `service` counts at the end of a request, and nothing that the kernel forwards.
      cell: (row) => <Rate value={row.service?.requestsPerSecond || row.requestsPerSecond} />,
    },
    ...(['2xx', '3xx', '4xx', '5xx'] as const).map((key) => ({
      ...figure,
      title: key,
      wide: true,
      cell: ({ service }: Service) => {
        const value = service?.responsesPerSecond[key] ?? 0
        return value === 0 ? '–' : <Rate value={value} />
      },
    })),
    {
      ...figure,
      title: <span title={t('overview.errorsHint')}>{t('overview.errorRate')}</span>,
      cell: ({ service }) => (service === undefined ? '–' : <ErrorRate ratio={service.errorRatio} />),
    },
    ...(['p50', 'p95', 'p99'] as const).map((key) => ({
      ...figure,
      title: <span title={t('observe.latencyHint')}>{key}</span>,
      wide: true,
      cell: ({ service }: Service) => {
        const ms = service?.latency?.[`${key}Ms`]
        return ms === undefined ? '–' : <Unit {...format.latency(ms)} />
      },
    })),
  ]
}
