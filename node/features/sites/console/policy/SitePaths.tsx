/** The table of a site's paths: where each goes, who may open it, and its limits. */
import { useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Group } from '@mantine/core'
import { AddButton, RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { actionsColumn, DataTable, type Column } from '../../../../../webui/src/display/DataTable.tsx'
import { Panel } from '../../../../../webui/src/display/Panel.tsx'
import { Hint, PageLink } from '../../../../../webui/src/display/Text.tsx'
import { RemoveButton } from '../../../../../webui/src/draft/Fields.tsx'
import type { SitePath } from '../../../../../webui/src/draft/model/sites.ts'
import { poolNameOf } from '../../../../config/expansion/own-pools.ts'
import { clientsOf } from './clients.ts'
import { outerPathOf, removalOf, valuesOf } from './path-form.ts'
import { PathDialog, type PathsProps } from './PathDialog.tsx'
import { usePathTexts } from './PathFilters.tsx'
import { EntryDialog } from './PolicyDialog.tsx'
import { Sources } from './Sources.tsx'
import { conditionTexts, hasPathConditions, pathKey } from '../../../../config/values/site-path.ts'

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
  const [edited, setEdited] = useState<{ readonly row?: SitePath }>()
  const [removal, setRemoval] = useState<ReturnType<typeof removalOf> & { readonly title: string }>()
  const rows: SitePath[] = [{ ...site, path: '' }, ...(site.paths ?? [])]
  const nameOf = (row: SitePath): string => pathKey(row) || t('wholeSite')
  const pathOf = (row: SitePath): ReactNode => (
    <>
      <strong className={row.path && 'h-mono h-site-url'}>{row.path || t('wholeSite')}</strong>
      {row.exact === true && <Hint>{t('exact')}</Hint>}
      {hasPathConditions(row) && <Hint>{t('conditions', { conditions: conditionTexts(row).join(' ') })}</Hint>}
    </>
  )
  const targetOf = (row: SitePath): ReactNode => {
    const { kind, target, prefix } = valuesOf(row)
    if (kind === 'status') return t('refused', { status: target })
    if (kind === 'redirect') return t('redirected', { target, status: row.redirect!.status })
    if (kind === 'respond' || kind === 'files' || kind === 'map') return t(`shown.${kind}`, { target })
    if (row.path === '')
      return poolLinks(
        settings?.shares.length ? settings.shares.map(({ pool }) => pool) : [settings?.pool ?? []].flat(),
      )
    const outer = outerPathOf(site, row)
    return (
      <>
        {kind === 'inherited' ? (
          <span className="h-dim">{outer ? t('sameAs', { path: outer }) : t('kinds.inherited')}</span>
        ) : (
          poolLinks(kind === 'servers' ? [poolNameOf(site, row)!] : target.split(' '))
        )}
        {row.static && <Hint>{t('shown.files', { target: row.static.archive ?? row.static.directory ?? '' })}</Hint>}
        {row.canary && (
          <Hint>{t('shown.canary', { percent: row.canary.percent, target: poolNameOf(site, row.canary) ?? '' })}</Hint>
        )}
        {prefix !== '' && <Hint>{`${t('prefix')}: ${prefix}`}</Hint>}
      </>
    )
  }
  const accessOf = (row: SitePath): ReactNode => {
    const { allow, deny } = clientsOf(row)
    const except = row.except?.filter((name) => name !== 'maxRequestBodyBytes' || !row[name]) ?? []
    const parts = [
      ...(allow.length > 0 ? [t('only', listed(allow))] : []),
      ...(deny.length > 0 ? [t('blocked', listed(deny))] : []),
      ...(except.length > 0 ? [t('exempt', { guards: except.map(titleOf).join(', ') })] : []),
      ...(row.path === '' ? [] : filtersOf(row)),
    ]
    return (
      <>
        {parts.join(' · ') || '–'}
        {row.path === '' && <Sources around={around} field="access" />}
      </>
    )
  }
  const actionsOf = (row: SitePath) => {
    const title = t('removePath', { path: pathKey(row) })
    const label = t(row.path === '' ? 'restrict' : 'edit')
    return (
      <Group gap="xs" justify="flex-end" wrap="nowrap">
        <RowButton aria-label={`${nameOf(row)}: ${label}`} onClick={() => setEdited({ row })} data-testid="path-edit">
          {label}
        </RowButton>
        {row.path !== '' && (
          <RemoveButton
            label={title}
            onClick={() => setRemoval({ title, ...removalOf(site, row, settings?.isEntry === true) })}
          />
        )}
      </Group>
    )
  }
  const columns: Column<SitePath>[] = [
    { title: t('path'), cell: pathOf },
    { title: t('target'), cell: (row) => <div className="h-site-url">{targetOf(row)}</div> },
    { title: t('clients'), cell: (row) => <div className="h-site-url">{accessOf(row)}</div> },
    { title: t('limit'), cell: (row) => valuesOf(row).limit || '–' },
    { title: t('timeout'), cell: (row) => valuesOf(row).timeout || '–' },
    actionsColumn(130, actionsOf),
  ]
  const add = (
    <AddButton compact onClick={() => setEdited({})} testId="site-add-path">
      {t('addPath')}
    </AddButton>
  )
  return (
    <Panel title={t('access')} note={t('accessNote')} actions={add} flush testId="site-access">
      <DataTable stacked caption={t('access')} columns={columns} rows={rows} rowKey={pathKey} testId="site-paths" />
      {edited && <PathDialog {...props} row={edited.row} close={() => setEdited(undefined)} />}
      {removal && (
        <EntryDialog {...removal} {...{ hosts, scope }} name={site.name} close={() => setRemoval(undefined)} />
      )}
    </Panel>
  )
}
