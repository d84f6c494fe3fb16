/** The WAF's events with their matched rules. Clients control most of these values, so they are only ever text. */
import { useTranslation } from 'react-i18next'
import { Button, Select } from '@mantine/core'
import type { WafEventsView } from '../api-schemas.ts'
import { useMay } from '../../../../webui/src/api/session.ts'
import { useGet } from '../../../../webui/src/api/queries.ts'
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { EmptyState, Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { useUrlFilter } from '../../../../webui/src/display/url-filter.ts'
import { Instant } from '../../../../webui/src/display/Values.tsx'
import { Hint } from '../../../../webui/src/display/Text.tsx'
import { Loaded, MissingNodes, placeOf } from '../../../../webui/src/pages/edge/parts.tsx'
import { WafRule } from './WafRule.tsx'

/** Events have no id, so `key` is the position in the response. */
type Row = WafEventsView['events'][number] & { readonly key: string }

const limit = 500

export function WafEvents({ listeners }: { readonly listeners: readonly string[] }) {
  const { t } = useTranslation(['console', 'edge', 'waf'])
  const mayExclude = useMay('operator')
  const [{ listener }, setUrl] = useUrlFilter(['listener'])
  const path = `/waf/events?${new URLSearchParams({ limit: String(limit), ...(listener && { listener }) }).toString()}`
  // Refreshed only on request: if rows moved under the pointer, a click could exclude the rule of a real attack.
  const query = useGet<WafEventsView>(['edge', path], path, {
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
    gcTime: 0,
  })
  const columns: Column<Row>[] = [
    { title: t('column.when'), width: 160, cell: (row) => <Instant at={row.time} /> },
    {
      title: t('waf:result'),
      width: 110,
      cell: ({ action }) => <Status kind={action === 'blocked' ? 'bad' : 'warn'}>{t(`waf:action.${action}`)}</Status>,
    },
    { title: t('edge:client'), cell: (row) => <span className="h-mono">{row.client}</span> },
    {
      title: t('waf:request'),
      cell: (row) => (
        <span className="h-mono h-edge-text h-edge-request">{`${row.method} ${row.host}${row.path}`}</span>
      ),
    },
    { title: t('word.listener'), width: 130, cell: placeOf },
    { title: t('word.node'), width: 100, wide: true, cell: (row) => row.node },
    { title: t('waf:score'), width: 64, numeric: true, cell: (row) => row.score },
  ]
  const actions = (
    <>
      <Select
        size="xs"
        aria-label={t('word.listener')}
        data={[{ value: '', label: t('edge:allListeners') }, ...listeners]}
        value={listener ?? ''}
        onChange={(value) => setUrl({ listener: value ?? '' })}
      />
      <Button
        variant="default"
        loading={query.isRefetching}
        onClick={() => void query.refetch()}
        data-testid="waf-refresh"
      >
        {t('waf:refresh')}
      </Button>
    </>
  )
  return (
    <Panel title={t('waf:events')} note={t('waf:eventsNote', { limit })} actions={actions} flush>
      <Loaded query={query}>
        {({ events, missing }) => (
          <>
            <MissingNodes nodes={missing} />
            {events.length === 0 ? (
              <EmptyState title={t('waf:none')} next={t('waf:noneNext')} />
            ) : (
              <>
                {mayExclude && (
                  <Hint px="sm" pt={8}>
                    {t('waf:excludeHint')}
                  </Hint>
                )}
                <DataTable
                  caption={t('waf:events')}
                  columns={columns}
                  rows={events.map((event, at) => ({ ...event, key: `${event.time}-${at}` }))}
                  rowKey={(row) => row.key}
                  searchText={searchText}
                  alwaysFilter
                  below={(row) => <MatchedRules event={row} />}
                  pageSize={20}
                  minWidth={760}
                  testId="waf-events"
                />
              </>
            )}
          </>
        )}
      </Loaded>
    </Panel>
  )
}

function searchText(row: Row): string {
  const rules = row.rules.map(({ id, message, target }) => `${id} ${message} ${target}`)
  return [row.client, row.method, row.host + row.path, placeOf(row), row.node, ...rules].join(' ')
}

function MatchedRules({ event }: { readonly event: Row }) {
  const { t } = useTranslation('waf')
  // The status stands where the id of a rule would.
  const tooLarge = { id: 413, message: t('tooLarge'), target: '', exclusion: event.exclusion ?? null }
  const rules = event.reason === 'body-too-large' ? [tooLarge] : event.rules
  return (
    <ul className="h-edge-details h-edge-rules">
      {rules.map((rule, at) => (
        <WafRule key={at} event={event} rule={rule} />
      ))}
    </ul>
  )
}
