/** The filters, error pages and scope of a site's entry as settings. Each opens a dialog. */
import { useTranslation } from 'react-i18next'
import { FieldGrid } from '../../../../../webui/src/display/Panel.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { bindEdited } from '../../../../../webui/src/draft/bind.ts'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { ListField, namesOf } from '../../../../../webui/src/draft/Fields.tsx'
import { inheritingForm, inheritsFields, isOn, settingsOf } from '../../../../../webui/src/draft/model/filters.ts'
import { withOptional } from '../../../../../webui/src/draft/model/operations.ts'
import type { SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'
import type { Edited } from '../../../../../webui/src/features/feature.ts'
import { useFeatureText } from '../../../../../webui/src/features/installed.ts'
import { filterForms } from '../../../../../webui/src/pages/listeners/filters/forms.ts'
import { ErrorPageFields, newErrorPage } from '../../../../../webui/src/pages/listeners/HttpSettings.tsx'
import { newRateLimit } from '../../../../../webui/src/pages/listeners/TrafficLimits.tsx'
import { hasRouting } from '../../../../config/expansion/site-routes.ts'
import type { Setting } from '../jobs/SettingsPanel.tsx'
import { inheritedOf, levelsAbove, sourcesOf, turned, type Surroundings } from './filters.ts'
import { PartSettings, useSettingTitles } from './PartSettings.tsx'
import type { PolicyChange } from './PolicyDialog.tsx'
import { Sources } from './Sources.tsx'

export function useFilters(
  entry: SitePolicy,
  around: Surroundings,
  open: (change: PolicyChange) => void,
): { readonly errorPage: Setting; readonly filters: Setting[] } {
  const { t } = useTranslation('sites')
  const text = useFeatureText()
  const { scripts = [], sites = [] } = useEditing().current?.stored.document ?? {}
  const titles = [...useSettingTitles()].filter(
    // Maintenance has its own dialog.
    ([field]) => field !== 'maintenance' && (field !== 'scripts' || scripts.length > 0),
  )
  const withField = (field: string, value: unknown): SitePolicy =>
    withOptional(entry, field as keyof SitePolicy, value as never)
  const off = (title: string, start: SitePolicy | null) => () => open({ title: t('jobs.offTitle', { title }), start })

  const filters = titles.map(([field, title]): Setting => {
    const form = filterForms().find(({ name }) => name === field)
    const [own, inherited] = [settingsOf(entry, field), inheritedOf(around, field)]
    const isActive = isOn(own)
    const isShown = isActive || sourcesOf(around, field).length > 0
    const initial = form ? turned(true, form, own, inherited) : field === 'rateLimit' ? newRateLimit : undefined
    const stateOf = (): string => {
      if (field === 'rateLimit') return `${entry.rateLimit!.requests}/${entry.rateLimit!.per}`
      const { mode } = inheritsFields(field, false)
        ? inheritingForm(entry, field, levelsAbove(around, field)).value!
        : own!
      return form && typeof mode === 'string' ? text(`${form.feature}:choices.${mode}`) : t('jobs.on')
    }
    return {
      id: `filter-${field}`,
      title,
      summary: isShown ? (
        <>
          {isActive ? stateOf() : own !== undefined && t('policy.turnedOff')}
          <Sources around={around} field={field} />
        </>
      ) : undefined,
      open: () =>
        open({
          title,
          start: isShown ? entry : withField(field, initial),
          fields: (edited) => <PartSettings {...edited} around={around} only={field} />,
        }),
      turnOff: isActive ? off(title, withField(field, form && turned(false, form, own, inherited))) : undefined,
    }
  })
  const scope: Setting = {
    id: 'site-policy',
    title: t('policy.scope'),
    summary: t('policy.scopeSummary', { listeners: entry.listeners?.join(', ') ?? t('policy.allListeners') }),
    open: () => open({ title: t('policy.scope'), start: entry, fields: (edited) => <ScopeFields {...edited} /> }),
    turnOff: hasRouting(entry) ? undefined : () => open({ title: t('policy.remove'), start: null }),
    offLabel: t('policy.remove'),
  }
  const title = t('jobs.errorPage')
  const errorPage: Setting = {
    id: 'job-errorPage',
    title,
    summary: entry.errorPages?.flatMap(({ statuses }) => statuses).join(', '),
    open: () =>
      open({
        title,
        start: { errorPages: [{ ...newErrorPage, body: t('jobs.samplePage') }], ...entry },
        fields: (edited) => (
          <>
            <Hint mb="sm">{t('jobs.errorPageHint')}</Hint>
            <ErrorPageFields {...bindEdited(edited).field('errorPages')} />
          </>
        ),
      }),
    turnOff: off(title, withField('errorPages', undefined)),
  }
  const hasScope = hasRouting(entry) ? (entry.listeners ?? entry.formerPools) !== undefined : sites.includes(entry)
  return { errorPage, filters: hasScope ? [...filters, scope] : filters }
}

function ScopeFields(edited: Edited<SitePolicy>) {
  const { listeners = [], pools = [] } = useEditing().document ?? {}
  const bind = bindEdited(edited)
  return (
    <FieldGrid columns={2}>
      {!hasRouting(edited.value) && <ListField {...bind.list('hosts')} textKey="sites:policy.hosts" />}
      <ListField
        {...bind.list('listeners')}
        textKey="sites:policy.listeners"
        suggestions={namesOf(listeners.filter(({ protocol }) => protocol.startsWith('http')))}
      />
      <ListField {...bind.list('formerPools')} textKey="sites:policy.formerPools" suggestions={namesOf(pools)} />
    </FieldGrid>
  )
}
