/** Who can reach what in the applied configuration, the ways around guards, and what could not be checked. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Text, TextInput } from '@mantine/core'
import { keepPreviousData } from '@tanstack/react-query'
import { call } from '../../../../../webui/src/api/client.ts'
import { invalidate, useGet } from '../../../../../webui/src/api/queries.ts'
import { RowAction } from '../../../../../webui/src/display/Allowed.tsx'
import { Confirm } from '../../../../../webui/src/display/Confirm.tsx'
import { DataTable, type Column } from '../../../../../webui/src/display/DataTable.tsx'
import { Panel, QueryFallback } from '../../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../../webui/src/display/Status.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { Instant } from '../../../../../webui/src/display/Values.tsx'
import { localize } from '../../../../../webui/src/words/localize.ts'
import type { Exposure } from '../../api-schemas.ts'

type Row = Exposure['rows'][number]

const audienceKinds = { everyone: 'info', restricted: 'ok', nobody: 'off' } as const

export function SiteExposure({ host, revision }: { readonly host: string; readonly revision: number }) {
  const { t } = useTranslation('sites', { keyPrefix: 'exposure' })
  const query = useGet<Exposure>(['exposure', host, revision], `/exposure?${new URLSearchParams({ host })}`, {
    placeholderData: keepPreviousData,
  })
  const { data } = query
  return (
    <Panel title={t('title')} note={data && t('note', { revision: data.revision })} flush testId="site-exposure">
      {data === undefined ? (
        <QueryFallback query={query} />
      ) : (
        <>
          {data.findings.map((finding) => (
            <WayAround key={finding.id} finding={finding} />
          ))}
          {data.findings.some(({ accepted }) => accepted === null) && (
            <div className="h-site-filter h-dim">{t('howToClose')}</div>
          )}
          {[...new Set(data.notChecked.map(({ text, textCoded }) => localize(text, textCoded)))].map((text) => (
            <div key={text} className="h-site-filter" data-testid="not-checked">
              <Status kind="warn">{t('notChecked')}</Status>
              <Text>{text}</Text>
            </div>
          ))}
          <ExposureTable rows={data.rows} />
        </>
      )}
    </Panel>
  )
}

function ExposureTable({ rows }: Pick<Exposure, 'rows'>) {
  const { t } = useTranslation('sites', { keyPrefix: 'exposure' })
  const columns: Column<Row>[] = [
    {
      title: t('request'),
      cell: ({ url, host, condition }) => (
        <div>
          <span className="h-mono h-site-url">{url}</span>
          {host === '' && <Hint>{t('unknownHosts')}</Hint>}
          {condition !== '' && <Hint>{condition}</Hint>}
        </div>
      ),
    },
    { title: t('who'), cell: ({ audience }) => <Status kind={audienceKinds[audience]}>{t(audience)}</Status> },
    {
      title: t('guards'),
      cell: ({ guards }) => (
        <div className="h-site-url">
          {guards.length === 0 && t('none')}
          {guards.map(({ setting, text, textCoded }, at) => (
            <div key={at}>
              {localize(text, textCoded)} <GuardSource setting={setting} />
            </div>
          ))}
        </div>
      ),
    },
    { title: t('route'), wide: true, cell: ({ listener, route }) => (route ? `${listener}/${route}` : listener) },
    { title: t('target'), cell: ({ action, pools }) => (action === 'forward' && pools.join(', ')) || t(action) },
  ]
  return (
    <DataTable
      top
      stacked
      keepOrder
      pageSize={12}
      caption={t('title')}
      columns={columns}
      rows={rows}
      rowKey={({ host, listener, path, route, condition }) => [host, listener, path, route, condition].join(' ')}
      searchText={({ url, listener, route }) => `${url} ${listener}/${route}`}
    />
  )
}

/** Names the policy, route or listener of a setting such as `sites/shop/paths//admin`. */
function GuardSource({ setting }: { readonly setting: string }) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const [section, owner = '', , ...rest] = setting.split('/')
  const kind = section === 'sites' ? 'site' : rest.length > 0 ? 'route' : 'listener'
  const name = rest.length === 0 ? owner : owner + (kind === 'site' ? ' ' : '/') + rest.join('/')
  return <span className="h-dim">· {t(`source.${kind}`, { name })}</span>
}

function WayAround({ finding }: { readonly finding: Exposure['findings'][number] }) {
  const { t } = useTranslation('sites', { keyPrefix: 'exposure' })
  const [isOpen, setOpen] = useState(false)
  const [comment, setComment] = useState('')
  const { id, accepted } = finding
  const text = <Text className="h-site-url">{localize(finding.text, finding.textCoded)}</Text>
  const action = t(accepted === null ? 'accept' : 'revoke')
  const toggle = async (): Promise<void> => {
    const path = `/exposure/accepted/${id}`
    await (accepted === null ? call('PUT', path, { body: { comment } }) : call('DELETE', path))
    invalidate('exposure', 'findings', 'audit')
  }
  return (
    <div className="h-site-filter" data-testid="way-around">
      <Group justify="space-between" gap="xs">
        <Status kind={accepted === null ? 'bad' : 'off'}>
          {accepted === null ? t('wayAround') : t('acceptedBy', { user: accepted.by })}
        </Status>
        <RowAction onClick={() => setOpen(true)}>{action}</RowAction>
      </Group>
      {text}
      {accepted !== null && (
        <Hint>
          <Instant at={accepted.atEpochMs} /> {accepted.comment}
        </Hint>
      )}
      <Confirm opened={isOpen} title={t('wayAround')} action={action} run={toggle} close={() => setOpen(false)}>
        {text}
        {accepted === null && (
          <TextInput
            label={t('reason')}
            description={t('reasonHint')}
            maxLength={200}
            value={comment}
            onChange={(event) => setComment(event.currentTarget.value)}
            data-autofocus
          />
        )}
      </Confirm>
    </div>
  )
}
