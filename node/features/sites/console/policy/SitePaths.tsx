/** The table of a site's paths: where each goes, who may open it, and its limits. */
import { useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Group } from '@mantine/core'
import { AddButton, RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { actionsColumn, DataTable, type Column } from '../../../../../webui/src/display/DataTable.tsx'
import { Panel } from '../../../../../webui/src/display/Panel.tsx'
import { Hint, PageLink } from '../../../../../webui/src/display/Text.tsx'
import { RemoveButton } from '../../../../../webui/src/draft/Fields.tsx'
import { clientsOf } from './clients.ts'
import { outerRowOf, type PathRow, removalOf, rowsOf, sizeText, valuesOf } from './path-form.ts'
import { PathDialog, type PathsProps } from './PathDialog.tsx'
import { usePathTexts } from './PathFilters.tsx'
import { EntryDialog } from './PolicyDialog.tsx'
import { Sources } from './Sources.tsx'

const maxClientsShown = 6

const listed = (all: readonly string[]) => ({
  clients:
    all.slice(0, maxClientsShown).join(', ') +
    (all.length > maxClientsShown ? ` (+${all.length - maxClientsShown})` : ''),
})

const poolLinks = (names: readonly string[]) => (
  <span className="h-inline">
    {names.map((name) => (
      <PageLink key={name} href={`/pools/${name}`} inherit>
        {name}
      </PageLink>
    ))}
  </span>
)

export function SitePaths(props: PathsProps) {
  const { site, hosts, settings, around, scope } = props
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { filtersOf, titleOf } = usePathTexts()
  const [edited, setEdited] = useState<{ readonly row?: PathRow }>()
  const [removal, setRemoval] = useState<ReturnType<typeof removalOf> & { readonly title: string }>()
  const rows: PathRow[] = [{ path: '' }, ...rowsOf(site, settings)]
  const nameOf = ({ path }: PathRow): string => path || t('wholeSite')
  const targetOf = ({ path, policy, rule, route }: PathRow): ReactNode => {
    const status = policy?.deny === true ? (policy.status ?? 403) : rule?.status
    if (status !== undefined) return t('refused', { status })
    if (rule?.redirect !== undefined)
      return t('redirected', { target: rule.redirect, status: rule.permanent ? 301 : 302 })
    const pools = route?.pools ?? (rule?.pool === undefined ? [] : [rule.pool])
    if (pools.length > 0)
      return (
        <>
          {poolLinks(pools)}
          {rule?.replacePrefix !== undefined && <Hint>{`${t('prefix')}: ${rule.replacePrefix}`}</Hint>}
        </>
      )
    if (path === '')
      return poolLinks(settings?.pool ? [settings.pool] : (settings?.shares.map(({ pool }) => pool) ?? []))
    const outer = outerRowOf(rows, path)
    return <span className="h-dim">{outer ? t('sameAs', { path: outer.path }) : t('kinds.inherited')}</span>
  }
  const accessOf = ({ path, policy }: PathRow): ReactNode => {
    const { allow, deny } = clientsOf(path === '' ? site : policy)
    const except = policy?.except?.filter((name) => name !== 'maxRequestBodyBytes' || !policy[name]) ?? []
    const parts = [
      ...(allow.length > 0 ? [t('only', listed(allow))] : []),
      ...(deny.length > 0 ? [t('blocked', listed(deny))] : []),
      ...(except.length > 0 ? [t('exempt', { guards: except.map(titleOf).join(', ') })] : []),
      ...(policy === undefined ? [] : filtersOf(policy)),
    ]
    return (
      <>
        {parts.join(' · ') || '–'}
        {path === '' && <Sources around={around} field="access" />}
      </>
    )
  }
  const limitOf = (row: PathRow): string =>
    row.path === '' && site.maxRequestBodyBytes ? sizeText(site.maxRequestBodyBytes) : valuesOf(row, site, null).limit
  const actionsOf = (row: PathRow) => {
    const title = t('removePath', { path: row.path })
    const label = t(row.path === '' ? 'restrict' : 'edit')
    return (
      <Group gap="xs" justify="flex-end" wrap="nowrap">
        <RowButton aria-label={`${nameOf(row)}: ${label}`} onClick={() => setEdited({ row })} data-testid="path-edit">
          {label}
        </RowButton>
        {row.path !== '' && (
          <RemoveButton label={title} onClick={() => setRemoval({ title, ...removalOf(site, row) })} />
        )}
      </Group>
    )
  }
  const columns: Column<PathRow>[] = [
    { title: t('path'), cell: (row) => <strong className={row.path && 'h-mono h-site-url'}>{nameOf(row)}</strong> },
    { title: t('target'), cell: (row) => <div className="h-site-url">{targetOf(row)}</div> },
    { title: t('clients'), cell: (row) => <div className="h-site-url">{accessOf(row)}</div> },
    { title: t('limit'), cell: (row) => limitOf(row) || '–' },
    { title: t('timeout'), cell: ({ route }) => route?.timeout ?? '–' },
    actionsColumn(130, actionsOf),
  ]
  const add = (
    <AddButton compact onClick={() => setEdited({})} testId="site-add-path">
      {t('addPath')}
    </AddButton>
  )
  return (
    <Panel title={t('access')} note={t('accessNote')} actions={add} flush testId="site-access">
      <DataTable
        stacked
        caption={t('access')}
        columns={columns}
        rows={rows}
        rowKey={({ path }) => path}
        testId="site-paths"
      />
      {edited && <PathDialog {...props} row={edited.row} close={() => setEdited(undefined)} />}
      {removal && (
        <EntryDialog {...removal} {...{ hosts, scope }} name={site.name} close={() => setRemoval(undefined)} />
      )}
    </Panel>
  )
}
