/** The lines of an imported file that were not translated exactly, by consequence. Minor ones are folded. */
import { useTranslation } from 'react-i18next'
import { importsMessages } from '../../../../messages/en/imports.ts'
import { labelOf, needsReview, reportOf, type ReportEntry } from '../../../../messages/import-report/report.ts'
import type { ImportView } from '../../../../node/api/contract/types.ts'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { Status, type StatusKind } from '../../display/Status.tsx'
import { localize } from '../../words/localize.ts'

const kinds: Readonly<Record<ReportEntry['consequence'], StatusKind>> = {
  refuses: 'bad',
  protection: 'bad',
  failure: 'warn',
  other: 'warn',
  general: 'off',
  minor: 'off',
}

/** `isPart`: the notes of one object, without the differences of every import. */
export function ImportNotes({ notes, isPart }: { readonly notes: ImportView['notes']; readonly isPart?: boolean }) {
  const { t } = useTranslation()
  const entries = reportOf(notes)
  const major = entries.filter(needsReview)
  const minor = entries.filter(({ consequence }) => consequence === 'minor')
  const general = importsMessages.generalDifferences()
  const minorTitle = t('import.minor', { count: minor.reduce((sum, { count }) => sum + count, 0) })
  return (
    <>
      {major.length > 0 && <Entries caption={t('import.title')} entries={major} />}
      {!isPart && <p className="h-dim">{localize(general.text, general)}</p>}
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
      cell: (entry) => (
        <Status kind={kinds[entry.consequence]}>{t(`import.${entry.note.blocks ? 'blocks' : labelOf(entry)}`)}</Status>
      ),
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
