/** The top clients, paths, errors and refusals. Each row links to the live view, filtered by that row. */
import { type ReactNode, useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, SegmentedControl, Text } from '@mantine/core'
import { keepPreviousData } from '@tanstack/react-query'
import type { TopRequestsView } from '../../../../node/api/contract/types.ts'
import { useGet } from '../../api/queries.ts'
import { DataTable, type DataTableProps } from '../../display/DataTable.tsx'
import { useFormat } from '../../display/format.ts'
import { FailureNote, Panel, Waiting } from '../../display/Panel.tsx'
import { useUrlFilter } from '../../display/url-filter.ts'
import { PageLink } from '../../display/Text.tsx'
import { Slot } from '../../features/Slot.tsx'
import { MissingNodes } from './MissingNodes.tsx'

type Refusal = TopRequestsView['refusals'][number] & { readonly client?: string }

const windows = ['1', '5', '15']
const refreshMs = 5000

export function TopLists() {
  const { t } = useTranslation('requests')
  const format = useFormat()
  const [url, setUrl] = useUrlFilter(['minutes'])
  const minutes = windows.find((one) => one === url.minutes) ?? '5'
  // A row must stay while its dialog is open.
  const [heldClients, holdClients] = useState<TopRequestsView['refusedClients']>()
  const { data, error, refetch } = useGet<TopRequestsView>(
    ['requests', minutes],
    `/requests/top?minutes=${minutes}&limit=50`,
    { refetchInterval: refreshMs, placeholderData: keepPreviousData },
  )
  if (error !== null && heldClients === undefined) return <FailureNote error={error} retry={() => void refetch()} />
  if (data === undefined) return <Waiting />
  const about = (count: number): string => (count === 0 ? '0' : `≈ ${format.count(count)}`)
  const count = <Key extends 'requests' | 'errors' | 'refused'>(key: Key) => ({
    title: t(key as 'requests' | 'errors' | 'refused'),
    numeric: true,
    cell: (row: Readonly<Record<Key, number>>) => <span className="h-tabular">{about(row[key])}</span>,
  })
  const listener = { title: t('listener'), cell: (row: { readonly listener: string }) => row.listener }
  const cause = { title: t('cause'), cell: (row: Refusal) => <Cause refusal={row} /> }
  return (
    <>
      <Group gap="sm">
        <SegmentedControl
          aria-label={t('window')}
          value={minutes}
          onChange={(next) => setUrl({ minutes: next })}
          data={windows.map((value) => ({ value, label: t('minutes', { minutes: value }) }))}
        />
        <Text c="dimmed" data-testid="requests-totals">
          {t('totals', { requests: about(data.requests), errors: about(data.errors), refused: about(data.refused) })}
        </Text>
      </Group>
      <MissingNodes nodes={data.missingNodes} />
      <div className="h-requests-lists">
        <List
          caption={t('topClients')}
          empty={t('noRequests')}
          testId="top-clients"
          rows={data.clients}
          rowKey={(row) => row.client}
          columns={[
            { title: t('client'), cell: ({ client }) => <Watch filter={{ client }}>{client}</Watch> },
            count('requests'),
            count('errors'),
          ]}
        />
        <List
          caption={t('topPaths')}
          empty={t('noRequests')}
          testId="top-paths"
          rows={data.paths}
          rowKey={(row) => `${row.listener} ${row.host} ${row.path}`}
          columns={[
            {
              title: t('path'),
              cell: (row) => (
                <Watch filter={{ listener: row.listener, host: row.host, path: row.path }}>{row.host + row.path}</Watch>
              ),
            },
            listener,
            count('requests'),
            count('errors'),
          ]}
        />
        <List
          caption={t('topRefusals')}
          empty={t('noRefusals')}
          testId="top-refusals"
          rows={data.refusals}
          rowKey={(row) => `${row.listener} ${row.status} ${row.cause}`}
          columns={[cause, listener, count('refused')]}
        />
        <List
          caption={t('refusedClients')}
          empty={t('noRefusals')}
          testId="top-refused-clients"
          rows={heldClients ?? data.refusedClients}
          rowKey={(row) => `${row.client} ${row.listener} ${row.status} ${row.cause}`}
          columns={[
            { title: t('client'), cell: ({ client }) => <Watch filter={{ client }}>{client}</Watch> },
            cause,
            { ...listener, wide: true },
            count('refused'),
            {
              title: <span className="h-hidden">{t('action')}</span>,
              numeric: true,
              cell: (row) => (
                <Slot
                  name="clientActions"
                  client={row.client}
                  listener={row.listener}
                  onBusy={(isBusy) => holdClients(isBusy ? data.refusedClients : undefined)}
                />
              ),
            },
          ]}
        />
        <List
          caption={t('topErrors')}
          note={t('errorsNote')}
          empty={t('noErrors')}
          testId="top-errors"
          rows={data.failures}
          rowKey={(row) => `${row.listener} ${row.pool} ${row.member} ${row.status} ${row.error}`}
          columns={[
            {
              title: t('status'),
              cell: (row) => {
                const status = String(row.status || '')
                const filter = { listener: row.listener, pool: row.pool, member: row.member, status, errors: 'true' }
                return <Watch filter={filter}>{`${status} ${row.error}`.trim()}</Watch>
              },
            },
            listener,
            { title: t('pool'), cell: (row) => row.pool },
            { title: t('member'), cell: (row) => row.member },
            count('errors'),
          ]}
        />
      </div>
    </>
  )
}

function List<Row>({
  note,
  empty,
  ...table
}: DataTableProps<Row> & { readonly note?: string; readonly empty: string }) {
  return (
    <Panel flush title={table.caption} note={note}>
      {table.rows.length === 0 ? (
        <Text c="dimmed" p="md">
          {empty}
        </Text>
      ) : (
        <DataTable {...table} pageSize={10} />
      )}
    </Panel>
  )
}

function Cause({ refusal: { listener, status, cause, client = '' } }: { readonly refusal: Refusal }) {
  // A connection that is refused at accept does not appear in the live view.
  if (status === 0) return <span className="h-mono">{cause}</span>
  return <Watch filter={{ listener, client, status: String(status) }}>{`${status} ${cause}`}</Watch>
}

function Watch({ filter, children }: { readonly filter: Record<string, string>; readonly children: ReactNode }) {
  const query = new URLSearchParams(Object.entries({ view: 'live', ...filter }).filter(([, value]) => value !== ''))
  return (
    <PageLink href={`/requests?${query.toString()}`} className="h-mono h-requests-text">
      {children}
    </PageLink>
  )
}
