/** The lines of an imported file that were not translated exactly, by consequence. Minor ones are folded. */
import { useTranslation } from 'react-i18next'
import { reportOf, type ReportEntry } from '../../../../messages/import-report/report.ts'
import type { ImportView } from '../../../../node/api/contract/types.ts'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { Status, type StatusKind } from '../../display/Status.tsx'
import { localize } from '../../words/localize.ts'

const kinds: Readonly<Record<ReportEntry['consequence'], StatusKind>> = {
  refuses: 'bad',
  protection: 'bad',
  failure: 'warn',
  other: 'warn',
  minor: 'off',
}

export function ImportNotes({ notes }: { readonly notes: ImportView['notes'] }) {
  const { t } = useTranslation()
  const entries = reportOf(notes)
  const major = entries.filter(({ consequence }) => consequence !== 'minor')
  const minor = entries.slice(major.length)
  const minorTitle = t('import.minor', { count: minor.reduce((sum, { count }) => sum + count, 0) })
  return (
    <>
      {major.length > 0 && <Entries caption={t('import.title')} entries={major} />}
      {minor.length > 0 && (
        <details>
          <summary>{minorTitle}</summary>
          <Entries caption={minorTitle} entries={minor} />
        </details>
      )}
    </>
  )
}

function Entries({ caption, entries }: { readonly caption: string; readonly entries: readonly ReportEntry[] }) {
  const { t } = useTranslation()
  const columns: Column<ReportEntry>[] = [
    {
      title: t('import.kind'),
      width: 180,
      cell: ({ consequence, note }) => {
        const label = consequence === 'other' || consequence === 'minor' ? note.kind : consequence
        return <Status kind={kinds[consequence]}>{t(`import.${note.blocks ? 'blocks' : label}`)}</Status>
      },
    },
    {
      title: t('import.text'),
      cell: ({ note, places, directives }) => (
        <>
          <code>{directives}</code>
          <div>{localize(note.why, note.whyCoded)}</div>
          <div className="h-dim">
            {t('import.line')} {places.replaceAll(',', ', ')}
          </div>
        </>
      ),
    },
  ]
  return (
    <DataTable
      caption={caption}
      columns={columns}
      rows={entries}
      rowKey={({ places, note }) => `${places} ${note.why}`}
      top
    />
  )
}
