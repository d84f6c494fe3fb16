/** Who may open a site and each of its paths, and the paths' own settings. */
import { useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Checkbox, Group } from '@mantine/core'
import { AddButton, RoleButton, RowAction, RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { FieldGrid, Panel } from '../../../../../webui/src/display/Panel.tsx'
import { bindEdited, itemOf, listAt } from '../../../../../webui/src/draft/bind.ts'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { RemoveButton, SwitchField, TextField } from '../../../../../webui/src/draft/Fields.tsx'
import { FoldingPart } from '../../../../../webui/src/draft/Fold.tsx'
import { isOn, settingsOf } from '../../../../../webui/src/draft/model/filters.ts'
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import { partsOf, type SitePath, type SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import { SchemaField } from '../../../../../webui/src/draft/SchemaField.tsx'
import type { Edited } from '../../../../../webui/src/features/feature.ts'
import { Row } from '../jobs/SettingsPanel.tsx'
import { AccessDialog, useClientsText } from './AccessDialog.tsx'
import { clientsOf } from './clients.ts'
import { guardNames, type Surroundings } from './filters.ts'
import { PartSettings, useSettingTitles } from './PartSettings.tsx'
import type { PolicyChange } from './PolicyDialog.tsx'
import { Sources } from './Sources.tsx'

interface Props {
  readonly site: SitePolicy
  readonly around: Surroundings
  /** Notes on what the entry covers, which the dialog repeats. */
  readonly scope: ReactNode
  readonly open: (change: PolicyChange) => void
}

export function SitePaths({ site, around, scope, open }: Props) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const describe = useClientsText()
  const { filtersOf, titleOf } = usePathTexts()
  const [dialog, setDialog] = useState<{ readonly path?: string }>()
  const { paths = [] } = site
  const edit = (title: string, start: SitePolicy, at: number): void =>
    open({
      title,
      start,
      fields: (edited) => <PathSettings {...itemOf(listAt(edited, 'paths'), at)} site={edited.value} around={around} />,
    })
  const add = (): void => edit(t('addPath'), { ...site, paths: [...paths, { path: '' }] }, paths.length)
  const remove = (at: number): void =>
    open({
      title: t('removePath', { path: paths[at]!.path }),
      start: withOptional(site, 'paths', paths.length === 1 ? undefined : paths.toSpliced(at, 1)),
    })
  const clientsButton = (path: string) => (
    <RowAction label={`${path || t('wholeSite')}: ${t('clients')}`} onClick={() => setDialog({ path })}>
      {t('clients')}
    </RowAction>
  )
  const summaryOf = (one: SitePath): string => {
    const own = one.deny === true ? t('refused', { status: one.status ?? 403 }) : describe(clientsOf(one))
    const except = one.except?.length ? [t('exempt', { guards: one.except.map(titleOf).join(', ') })] : []
    const filters = filtersOf(one.access?.clientAuthority === undefined ? withOptional(one, 'access', undefined) : one)
    return [own, ...except, ...filters].join(' · ')
  }
  const actions = (
    <>
      <RoleButton size="compact-sm" onClick={() => setDialog({})} testId="site-restrict">
        {t('restrict')}
      </RoleButton>
      <AddButton compact onClick={add} testId="site-add-path">
        {t('addPath')}
      </AddButton>
    </>
  )
  return (
    <Panel title={t('access')} note={t('accessNote')} actions={actions} flush testId="site-access">
      <div className="h-site-filter">
        <Row name={t('wholeSite')} summary={describe(clientsOf(site))}>
          {clientsButton('')}
        </Row>
        <Sources around={around} field="access" />
      </div>
      {paths.map((one, at) => (
        <div key={at} className="h-site-filter" data-testid="site-path">
          <Row name={<span className="h-mono">{one.path}</span>} summary={summaryOf(one)}>
            {one.path !== '' && one.deny !== true && clientsButton(one.path)}
            <RowButton aria-label={`${one.path}: ${t('settings')}`} onClick={() => edit(one.path, site, at)}>
              {t('settings')}
            </RowButton>
            <RemoveButton label={t('removePath', { path: one.path })} onClick={() => remove(at)} />
          </Row>
        </div>
      ))}
      {dialog !== undefined && (
        <AccessDialog
          {...dialog}
          scope={scope}
          site={site}
          onChange={(start, summary) => open({ title: t('restrict'), start, fields: () => summary })}
          close={() => setDialog(undefined)}
        />
      )}
    </Panel>
  )
}

function usePathTexts() {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const titles = useSettingTitles()
  return {
    fields: [...titles.keys()],
    titleOf: (field: string): string => (field === 'deny' ? t('refuse') : (titles.get(field) ?? field)),
    /** A guard that is turned off has no effect, so it is left out. */
    filtersOf: (path: SitePath): string[] =>
      [...titles].flatMap(([field, title]) => {
        if (isOn(settingsOf(path, field))) return title
        return field in path && !guardNames.includes(field) ? `${title} (${t('off')})` : []
      }),
  }
}

function PathSettings({
  site,
  around,
  ...edited
}: Edited<SitePath> & { readonly site: SitePolicy; readonly around: Surroundings }) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const { mayEdit, problems } = useEditing()
  const { fields, filtersOf, titleOf } = usePathTexts()
  const { pointer, value: path, onChange } = edited
  const bind = bindEdited(edited)
  const except = bind.list('except')
  const { deny: _deny, status: _status, ...admitting } = path
  const above = partsOf(site).filter(
    (part) => !('path' in part) || (part !== path && path.path.startsWith(part.path.replace(/\/?$/, '/'))),
  )
  const liftable = guardNames.filter(
    (name) =>
      name === 'maintenance' ||
      except.values.includes(name) ||
      above.some((part) => isOn(settingsOf(part, name) || undefined)),
  )
  const parent = ['paths', ...except.values].reduce(
    (rest, field) => withOptional(rest, field as keyof SitePolicy, undefined),
    site,
  )
  return (
    <div className="h-site-filter-form">
      <FieldGrid columns={3}>
        <TextField
          mono
          {...bind.trimmed('path')}
          textKey="sites:policy.path"
          placeholder="/admin"
          testId="path-prefix"
        />
        <SwitchField
          pointer={`${pointer}/deny`}
          textKey="sites:policy.refuse"
          value={path.deny === true}
          onChange={(deny) => onChange('', deny ? { ...path, deny } : admitting)}
        />
        {path.deny === true && <SchemaField {...bind.field('status')} label={t('status')} />}
      </FieldGrid>
      <Checkbox.Group
        my="sm"
        label={t('except')}
        description={t('exceptHint')}
        error={problems.find(({ field }) => field.startsWith(except.pointer))?.text}
        value={[...except.values]}
        onChange={except.onChange}
      >
        <Group my={4}>
          {liftable.map((name) => (
            <Checkbox key={name} value={name} label={titleOf(name)} disabled={!mayEdit} />
          ))}
        </Group>
      </Checkbox.Group>
      <FoldingPart
        folded
        title={t('pathFilters')}
        pointers={fields.map((field) => `${pointer}/${field}`)}
        holds={filtersOf(path)}
      >
        <PartSettings {...edited} around={{ ...around, sites: [...around.sites, parent] }} />
      </FoldingPart>
    </div>
  )
}
