/** The page that takes a reference id, and lists the recent refusals and errors. */
import { useState, type FormEvent } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group, Text, TextInput } from '@mantine/core'
import { useLocation } from 'wouter'
import { useMay } from '../../../../webui/src/api/session.ts'
import { useGet } from '../../../../webui/src/api/queries.ts'
import { DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { EmptyState, PageHead, Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { useUrlFilter } from '../../../../webui/src/display/url-filter.ts'
import { Instant } from '../../../../webui/src/display/Values.tsx'
import { PageLink } from '../../../../webui/src/display/Text.tsx'
import { Loaded, placeOf } from '../../../../webui/src/pages/edge/parts.tsx'
import type { RefusalsView } from '../api-schemas.ts'
import { RequestText, useCauseText, type Refusal } from './parts.tsx'
import { findReference } from './reference.ts'
import { Retention } from './Retention.tsx'

const limit = 200
const minuteMs = 60_000
const fields = ['at', 'status', 'host', 'client', 'cause'] as const
const examples = { at: '', status: '403', host: 'shop.example.com', client: '203.0.113.7', cause: 'rate-limited' }

export function Refusals() {
  const { t } = useTranslation('explain')
  return (
    <>
      <PageHead title={t('title')} note={t('note')} />

      <ReferenceForm />
      <Recent />
      <Retention />
    </>
  )
}

function ReferenceForm() {
  const { t } = useTranslation('explain')
  const [, navigate] = useLocation()
  const [text, setText] = useState('')
  const [isInvalid, setInvalid] = useState(false)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    const id = findReference(text)
    if (id === undefined) setInvalid(true)
    else navigate(`/explain/${id}`)
  }
  return (
    <Panel>
      <form onSubmit={submit}>
        <TextInput
          label={t('reference')}
          description={t('referenceHint')}
          error={isInvalid && t('invalidReference')}
          value={text}
          onChange={(event) => {
            setText(event.currentTarget.value)
            setInvalid(false)
          }}
          maw={560}
          spellCheck={false}
          styles={{ wrapper: { flex: 1 } }}
          inputContainer={(input) => (
            <Group gap="xs" align="baseline" wrap="nowrap">
              {input}
              <Button type="submit">{t('submit')}</Button>
            </Group>
          )}
          data-testid="explain-id"
        />
      </form>
    </Panel>
  )
}

function Recent() {
  const { t } = useTranslation('explain')
  const maySeeClients = useMay('operator')
  const [filter, setFilter] = useUrlFilter(fields)
  const { at = '', ...rest } = filter
  const atMs = Date.parse(at)
  const range = Number.isNaN(atMs) ? {} : { since: String(atMs - minuteMs), until: String(atMs + 2 * minuteMs) }
  const path = `/refusals?${new URLSearchParams({ ...rest, ...range, limit: String(limit) }).toString()}`
  // Refreshed only on request, so that rows do not move under the pointer.
  const query = useGet<RefusalsView>(['explain', path], path, { refetchOnWindowFocus: false, gcTime: 0 })
  const search = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault()
    const form = new FormData(event.currentTarget)
    const values = fields.map((name) => [name, ((form.get(name) as string | null) ?? '').trim()] as const)
    if (values.every(([name, value]) => value === (filter[name] ?? ''))) void query.refetch()
    else setFilter(Object.fromEntries(values))
  }
  return (
    <Panel title={t('recent')} note={t('recentNote')} flush>
      <form onSubmit={search}>
        <Group p="sm" gap="xs" align="end">
          {fields
            .filter((name) => name !== 'client' || maySeeClients)
            .map((name) => (
              <TextInput
                key={`${name}=${filter[name]}`}
                name={name}
                type={name === 'at' ? 'datetime-local' : 'text'}
                size="xs"
                w={name === 'status' ? 90 : 200}
                label={t(name)}
                placeholder={examples[name]}
                defaultValue={filter[name] ?? ''}
                data-testid={`refusals-${name}`}
              />
            ))}
          <Button type="submit" variant="default" loading={query.isRefetching}>
            {t('search')}
          </Button>
        </Group>
      </form>
      <Loaded query={query}>{(view) => <Results {...view} />}</Loaded>
    </Panel>
  )
}

function Results({ refusals, more, catchingUp }: RefusalsView) {
  const { t } = useTranslation('explain')
  const causeText = useCauseText()
  const columns: Column<Refusal>[] = [
    { title: t('time'), width: 180, cell: (row) => <Instant at={row.time} /> },
    {
      title: t('status'),
      width: 80,
      cell: ({ status }) => <Status kind={status >= 500 ? 'bad' : 'warn'}>{status}</Status>,
    },
    { title: t('reason'), cell: (row) => <PageLink href={`/explain/${row.id}`}>{causeText(row.cause)}</PageLink> },
    { title: t('request'), cell: (row) => <RequestText of={row} /> },
    { title: t('client'), cell: (row) => <span className="h-mono">{row.client}</span> },
    { title: t('route'), wide: true, cell: placeOf },
    { title: t('node'), wide: true, cell: (row) => row.node },
  ]
  return (
    <>
      {refusals.length === 0 ? (
        <EmptyState title={t('none')} next={t('noneNext')} />
      ) : (
        <DataTable
          caption={t('recent')}
          columns={columns}
          rows={refusals}
          rowKey={(row) => row.id}
          pageSize={25}
          minWidth={760}
          testId="refusals"
        />
      )}
      {(more || catchingUp) && (
        <Text p="sm" c="dimmed">
          {more && t('more', { limit })} {catchingUp && t('catchingUp')}
        </Text>
      )}
    </>
  )
}
