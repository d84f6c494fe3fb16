/** Changes a site's entry of `sites` as a revision of its own. The draft's fields edit a copy that only this dialog has. */
import { useMemo, useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { EditingContext, useEditing } from '../../../../../webui/src/draft/document.tsx'
import type { SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { Edited } from '../../../../../webui/src/features/feature.ts'
import { localize } from '../../../../../webui/src/words/localize.ts'
import { ChangeDialog, useChange } from '../edit/change.tsx'
import { withEntry, withoutEntry } from './entry.ts'

export interface PolicyChange {
  readonly title: string
  /** The entry as the dialog opens; null: removed. */
  readonly start: SitePolicy | null
  readonly fields?: (edited: Edited<SitePolicy>) => ReactNode
}

interface Props extends PolicyChange {
  readonly name: string
  readonly hosts: readonly string[]
  /** Notes on what the entry covers. */
  readonly scope: ReactNode
  readonly close: () => void
}

export function PolicyDialog({ title, start, fields, name, hosts, scope, close }: Props) {
  const { t } = useTranslation('sites')
  const editing = useEditing()
  const [{ base, names }] = useState({ base: editing.current!, names: hosts })
  // A field can add another object, such as an authentication provider.
  const [rest, setRest] = useState(base.document)
  const [entry, setEntry] = useState(start)
  const document = useMemo(
    () => (entry === null ? withoutEntry(rest, name) : withEntry(rest, entry, names)),
    [rest, entry, name, names],
  )
  const query = { comment: `${hosts[0]}: ${title}` }
  const change = useChange(
    { method: 'PUT', path: '/config', body: document, baseRevision: base.revision, query },
    close,
    undefined,
    editing.mayEdit,
  )
  const problems = change.problems.map(({ field, message, messageCoded }) => ({
    field,
    text: localize(message, messageCoded),
    isUnfilled: false,
  }))
  const sites = document.sites ?? []
  const at = sites.findIndex((site) => site.name === name)
  const pointer = `/sites/${at < 0 ? sites.length : at}`
  return (
    <EditingContext value={{ ...editing, document, problems, edit: (_field, apply) => setRest(apply) }}>
      <ChangeDialog title={title} label={t('edit.apply')} change={change} close={close} isWide={fields !== undefined}>
        {scope}
        {entry !== null && <div>{fields?.({ pointer, value: entry, onChange: (_field, next) => setEntry(next) })}</div>}
      </ChangeDialog>
    </EditingContext>
  )
}
