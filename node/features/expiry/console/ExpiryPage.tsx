/** The register of deadlines and outside services, in date order. */
import { useTranslation } from 'react-i18next'
import { useGet } from '../../../../webui/src/api/queries.ts'
import { type Column, DataTable } from '../../../../webui/src/display/DataTable.tsx'
import { useFormat } from '../../../../webui/src/display/format.ts'
import { FailureNote, PageHead, Panel, Waiting } from '../../../../webui/src/display/Panel.tsx'
import { Status, type StatusKind } from '../../../../webui/src/display/Status.tsx'
import { Hint } from '../../../../webui/src/display/Text.tsx'
import { AffectedSites } from '../../../../webui/src/findings/links.tsx'
import { localize } from '../../../../webui/src/words/localize.ts'
import type { ExpiryEntry, ExpiryView } from '../../../api/contract/types.ts'
import { SecretDates } from './SecretDates.tsx'

const kinds: Readonly<Record<ExpiryEntry['state'], StatusKind>> = {
  ok: 'ok',
  expiring: 'warn',
  expired: 'bad',
  failing: 'bad',
  unused: 'off',
  'not-checked': 'off',
}

const keyOf = ({ kind, name }: ExpiryEntry): string => `${kind}/${name}`
const searchText = (entry: ExpiryEntry): string => [keyOf(entry), ...entry.affects.sites].join(' ')

export function ExpiryPage() {
  const { t } = useTranslation('expiry')
  const format = useFormat()
  const { data, error, dataUpdatedAt } = useGet<ExpiryView>(['expiry'], '/expiry?limit=5000', {
    refetchInterval: 15_000,
  })
  const columns: Column<ExpiryEntry>[] = [
    {
      title: t('name'),
      cell: (entry) => (
        <>
          <span className="h-mono">{keyOf(entry)}</span>
          {entry.what !== '' && <Hint>{localize(entry.what, entry.whatCoded)}</Hint>}
        </>
      ),
    },
    { title: t('state'), cell: ({ state }) => <Status kind={kinds[state]}>{t(`states.${state}`)}</Status> },
    {
      title: t('expires'),
      cell: ({ expiresEpochMs: at }) =>
        at !== null && (
          <>
            <span className="h-nowrap">{format.instant(at).slice(0, 16)}</span>
            {at > dataUpdatedAt && <Hint>{t('left', { span: format.span(at - dataUpdatedAt) })}</Hint>}
          </>
        ),
    },
    { title: t('renewedBy'), cell: ({ renewedBy }) => renewedBy !== null && t(`renewers.${renewedBy}`) },
    {
      title: t('impact'),
      cell: ({ impact, impactCoded, affects }) => (
        <>
          {localize(impact, impactCoded)}
          <AffectedSites affects={affects} />
        </>
      ),
    },
    { title: t('contact'), cell: (entry) => <LastContact entry={entry} /> },
  ]
  return (
    <>
      <PageHead title={t('title')} note={t('note')} />
      {error !== null && <FailureNote error={error} />}
      <Panel flush>
        {data === undefined ? (
          error === null && <Waiting />
        ) : (
          <DataTable
            caption={t('title')}
            columns={columns}
            rows={data.entries}
            rowKey={keyOf}
            searchText={searchText}
            severity={({ state }) => Number(kinds[state] === 'bad' || kinds[state] === 'warn')}
            stacked
            testId="expiry-list"
          />
        )}
      </Panel>
      {data !== undefined && data.total > data.entries.length && (
        <Hint>{t('more', { shown: data.entries.length, total: data.total })}</Hint>
      )}
      <SecretDates />
    </>
  )
}

function LastContact({ entry: { lastSuccessEpochMs, lastFailure } }: { readonly entry: ExpiryEntry }) {
  const { t } = useTranslation('expiry')
  const format = useFormat()
  return (
    <>
      {lastSuccessEpochMs !== null && <div>{t('succeeded', { time: format.instant(lastSuccessEpochMs) })}</div>}
      {lastFailure !== null && (
        <>
          <div>{t('failed', { time: format.instant(lastFailure.atEpochMs), node: lastFailure.node })}</div>
          <Hint>{localize(lastFailure.cause, lastFailure.causeCoded)}</Hint>
        </>
      )}
    </>
  )
}
