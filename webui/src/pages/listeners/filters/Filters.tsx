/** The edge filters of a listener or a route, in the order in which a request passes them. */
import { useTranslation } from 'react-i18next'
import { useEditing } from '../../../draft/document.tsx'
import { ChoiceField } from '../../../draft/Fields.tsx'
import { FoldingPanel, FoldingPart } from '../../../draft/Fold.tsx'
import {
  inheritingForm,
  inheritsFields,
  isInheritedInPart,
  isOn,
  settingsOf,
  withInheritingMode,
  withMode,
  withOwnSettings,
  type FilterMode,
  type Filters,
  type Settings,
} from '../../../draft/model/filters.ts'
import { appliesAt } from '../../../draft/model/metadata.ts'
import { withOptional } from '../../../draft/model/operations.ts'
import type { FilterOwner } from '../../../features/feature.ts'
import { Slot } from '../../../features/Slot.tsx'
import { useFeatureText } from '../../../features/installed.ts'
import { filterForms } from './forms.ts'
import { SettingsForm } from './SettingsForm.tsx'
import { Hint } from '../../../display/Text.tsx'
import { FieldGrid } from '../../../display/Panel.tsx'

interface Props<Owner extends Filters> {
  readonly owner: Owner
  readonly pointer: string
  /** If the owner is a route: its listener. */
  readonly listener?: Filters
  /** `field`: what changes, as a pointer below the owner. */
  readonly onChange: (field: string, owner: Owner) => void
}

/** The filters that are on, and for a route also those that it turns off. */
function useSummary(owner: Filters, isRoute: boolean): string[] {
  const { t } = useTranslation('filterForms')
  const text = useFeatureText()
  return filterForms().flatMap(({ name, texts }) => {
    const own = settingsOf(owner, name)
    if (isOn(own)) return text(`${texts}.title`)
    return isRoute && own !== undefined ? t('turnedOff', { name: text(`${texts}.title`) }) : []
  })
}

/** For the table of routes: where a route differs from its listener. */
export function RouteFilterSummary({ route }: { readonly route: Filters }) {
  const summary = useSummary(route, true)
  if (summary.length === 0) return null
  return (
    <Hint mt={2} data-testid="route-filter-summary">
      {summary.join(' · ')}
    </Hint>
  )
}

export function EdgeFilters<Owner extends Filters>(props: Props<Owner>) {
  const { t } = useTranslation('filterForms')
  const { document } = useEditing()
  const isRoute = props.listener !== undefined
  const summary = useSummary(props.owner, isRoute)
  const forms = filterForms().filter(
    ({ name }) => document !== undefined && appliesAt(document, `${props.pointer}/${name}`),
  )
  if (isRoute && forms.length === 0) return null
  const Fold = isRoute ? FoldingPart : FoldingPanel
  return (
    <>
      <Fold
        title={t('title')}
        note={t(isRoute ? 'routeNote' : 'note')}
        testId={isRoute ? 'route-filters' : 'listener-filters'}
        pointers={forms.map(({ name }) => `${props.pointer}/${name}`)}
        holds={summary}
      >
        <div className={isRoute ? 'h-more-settings' : 'h-filter-list'}>
          {forms.map((form) => (
            <Filter key={form.name} {...props} form={form} />
          ))}
        </div>
      </Fold>
      <Slot
        name="afterFilters"
        owner={props.owner as unknown as FilterOwner['owner']}
        pointer={props.pointer}
        onChange={(field, value) =>
          props.onChange(field, withOptional(props.owner, field as keyof Owner, value as never))
        }
      />
    </>
  )
}

function Filter<Owner extends Filters>({
  form: { name, main, texts, initial },
  owner,
  listener,
  ...props
}: Props<Owner> & { readonly form: ReturnType<typeof filterForms>[number] }) {
  const text = useFeatureText()
  const { t } = useTranslation('filterForms')
  const { problems } = useEditing()
  const pointer = `${props.pointer}/${name}`
  const own = settingsOf(owner, name)
  const isRoute = listener !== undefined
  const mode: FilterMode = isOn(own) ? 'on' : own === undefined && isRoute ? 'inherit' : 'off'
  const labels = {
    inherit: t(isOn(settingsOf(listener, name)) ? 'mode.inheritOn' : 'mode.inheritOff'),
    on: t(isRoute ? 'mode.own' : 'mode.on'),
    off: t('mode.off'),
  }
  const modes: FilterMode[] = isRoute ? ['inherit', 'on', 'off'] : ['on', 'off']
  const isFaulty = problems.some(({ field }) => field.startsWith(`${pointer}/`))
  const form = isRoute && inheritsFields(name, true) ? inheritingForm(owner, name, [listener]) : undefined
  const put = (field: string, next: Settings | undefined) =>
    props.onChange(field.slice(props.pointer.length + 1), form?.edited(next) ?? withOwnSettings(owner, name, next))
  const turn = (next: FilterMode): void => {
    // Invalid settings are not kept: they would block the draft although the filter is off.
    const kept = isFaulty ? undefined : own
    const settings = form
      ? withInheritingMode(next, kept, settingsOf(listener, name), initial)
      : withMode(name, next, kept, listener, initial)
    props.onChange('', withOwnSettings(owner, name, settings))
  }
  const choice = (
    <ChoiceField
      pointer={pointer}
      label={t('mode.label')}
      hint={t(!isRoute ? 'mode.hint' : isInheritedInPart(name) ? 'mode.partHint' : 'mode.routeHint')}
      value={mode}
      choices={modes.map((value) => ({ value, label: labels[value] }))}
      onChange={(next) => turn(next as FilterMode)}
      testId="filter-mode"
    />
  )
  return (
    <FoldingPart
      folded
      title={text(`${texts}.title`)}
      note={text(`${texts}.note`)}
      testId={`filter-${name}`}
      pointers={[pointer]}
      holds={[labels[mode]]}
    >
      {own !== undefined && (mode === 'on' || isFaulty) ? (
        <SettingsForm pointer={pointer} value={form?.value ?? own} onChange={put} main={main} lead={choice} />
      ) : (
        <FieldGrid columns={4}>{choice}</FieldGrid>
      )}
    </FoldingPart>
  )
}
