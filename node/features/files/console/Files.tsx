/** The files view: uploaded databases and rule sets, and what uses them. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group } from '@mantine/core'
import type { FilesView, FileView } from '../api-schemas.ts'
import { useConfig } from '../../../../webui/src/api/queries.ts'
import { useMay } from '../../../../webui/src/api/session.ts'
import { AddButton, RowAction, RowButton } from '../../../../webui/src/display/Allowed.tsx'
import { actionsColumn, byName, DataTable, type Column } from '../../../../webui/src/display/DataTable.tsx'
import { useFormat } from '../../../../webui/src/display/format.ts'
import { EmptyState, Panel } from '../../../../webui/src/display/Panel.tsx'
import { Instant } from '../../../../webui/src/display/Values.tsx'
import { PageLink } from '../../../../webui/src/display/Text.tsx'
import { useFeatureText } from '../../../../webui/src/features/installed.ts'
import { RemoveFile, RollBackFile, UploadFile } from './FileDialogs.tsx'
import { fileKinds, listOf } from './kinds.ts'
import { Loaded, placeOf, usePolled, useSize } from '../../../../webui/src/pages/edge/parts.tsx'
import { policyHref } from '../../../../webui/src/draft/model/sites.ts'
import { pathKey } from '../../../config/values/site-path.ts'

export function Files() {
  const query = usePolled<FilesView>('/files')
  const { t } = useTranslation(['console', 'files'])
  const [format, size, text] = [useFormat(), useSize(), useFeatureText()]
  const [isOperator, isAdministrator] = [useMay('operator'), useMay('administrator')]
  const kinds = new Map(fileKinds().map((kind) => [kind.name, kind]))
  /** `name`: of the file that is replaced. */
  const [upload, setUpload] = useState<{ readonly name?: string }>()
  const [removing, setRemoving] = useState<string>()
  const [rollingBack, setRollingBack] = useState<Pick<FileView, 'name' | 'replaced'>>()
  const columns: Column<FileView>[] = [
    { title: t('column.name'), cell: (row) => row.name },
    {
      title: t('files:type'),
      cell: (row) => (
        <>
          {row.contents.map((contents) => text(`${kinds.get(row.kind)?.texts}.contents.${contents}`)).join(', ')}{' '}
          <span className="h-dim">{row.databaseType}</span>
        </>
      ),
    },
    { title: t('files:size'), numeric: true, cell: (row) => size(row.bytes) },
    {
      title: t('files:built'),
      cell: ({ builtEpochMs }) => (builtEpochMs === null ? '–' : format.instant(builtEpochMs).split(' ')[0]),
    },
    { title: t('files:uploaded'), cell: (row) => <Instant at={row.updatedEpochMs} /> },
    { title: t('files:usedBy'), cell: (row) => <Users fields={row.usedBy} /> },
  ]
  const actions: Column<FileView> = actionsColumn(
    'auto',
    ({ name, kind, usedBy, ...file }) =>
      (isAdministrator || kinds.get(kind)?.administratorOnly === false) && (
        <Group gap={6} wrap="nowrap" justify="flex-end">
          <RowButton aria-label={t('files:replaceOf', { name })} onClick={() => setUpload({ name })}>
            {t('files:replace')}
          </RowButton>
          {file.replaced !== undefined && (
            <RowButton aria-label={t('files:rollBackOf', { name })} onClick={() => setRollingBack({ name, ...file })}>
              {t('files:rollBack')}
            </RowButton>
          )}
          <RowAction
            label={t('files:removeOf', { name })}
            blocked={usedBy.length > 0 ? t('files:inUse') : undefined}
            onClick={() => setRemoving(name)}
          >
            {t('files:remove')}
          </RowAction>
        </Group>
      ),
  )
  const usage = ({ files, limits }: FilesView): string =>
    t('files:usage', {
      files: files.length,
      maxFiles: limits.files,
      stored: size(files.reduce((sum, file) => sum + file.storedBytes, 0)),
      maxStored: size(limits.storedBytes),
    })
  const add = isOperator && (
    <AddButton compact onClick={() => setUpload({})} testId="upload-file">
      {t('files:uploadTitle')}
    </AddButton>
  )
  return (
    <>
      <Panel title={t('files:list')} note={query.data && usage(query.data)} actions={add} flush>
        <Loaded query={query}>
          {({ files }) =>
            files.length === 0 ? (
              <EmptyState title={t('files:none')} next={t('files:noneNext', { kinds: listOf('purpose', 'or') })} />
            ) : (
              <DataTable
                caption={t('files:list')}
                columns={isOperator ? [...columns, actions] : columns}
                rows={files}
                rowKey={byName}
                minWidth={760}
                testId="file-list"
              />
            )
          }
        </Loaded>
      </Panel>
      {upload !== undefined && query.data !== undefined && (
        <UploadFile stored={query.data} replaces={upload.name} close={() => setUpload(undefined)} />
      )}
      {rollingBack?.replaced !== undefined && (
        <RollBackFile name={rollingBack.name} previous={rollingBack.replaced} close={() => setRollingBack(undefined)} />
      )}
      {removing !== undefined && <RemoveFile name={removing} close={() => setRemoving(undefined)} />}
    </>
  )
}

/** `fields`: JSON pointers into the applied configuration. */
function Users({ fields }: { readonly fields: readonly string[] }) {
  const { t } = useTranslation('files')
  const { listeners = [], sites = [] } = useConfig().data?.document ?? {}
  if (fields.length === 0) return <span className="h-dim">{t('unused')}</span>
  return fields.map((field) => {
    const [, section, key, part, index] = field.split('/')
    const site = section === 'sites' ? sites[Number(key)] : undefined
    const path = part === 'paths' ? site?.paths?.[Number(index)] : undefined
    if (site !== undefined)
      return (
        <div key={field}>
          <PageLink href={policyHref(site)} inherit>
            sites/{site.name}
            {path && pathKey(path)}
          </PageLink>
        </div>
      )
    const listener = section === 'listeners' ? listeners[Number(key)] : undefined
    if (listener === undefined)
      return <div key={field}>{key === 'country' || key === 'asn' ? t(`lookups.${key}`) : field}</div>
    const route = part === 'routes' ? listener.routes[Number(index)]?.name : undefined
    return (
      <div key={field}>
        <PageLink href={`/listeners/${listener.name}`} inherit>
          {placeOf({ listener: listener.name, route: route ?? '' })}
        </PageLink>
      </div>
    )
  })
}
