/** The edge filters of a listener or a route, in the order in which a request passes them. */
import { useTranslation } from 'react-i18next'
import { SimpleGrid, Text } from '@mantine/core'
import { useEditing } from '../../../draft/document.tsx'
import { ChoiceField } from '../../../draft/Fields.tsx'
import { FoldingPanel, FoldingPart } from '../../../draft/Fold.tsx'
import {
  filterNames,
  isOn,
  withMode,
  type FilterMode,
  type FilterName,
  type Filters,
  type Settings,
} from '../../../draft/model/filters.ts'
import { appliesAt } from '../../../draft/model/metadata.ts'
import { withOptional } from '../../../draft/model/operations.ts'
import { SettingsForm } from './SettingsForm.tsx'

/** The settings that most people need. */
const mainFields = {
  ban: ['requests', 'errors', 'per', 'banTime'],
  geo: ['allowCountries', 'denyCountries', 'allowPrivate'],
  cors: ['origins', 'credentials'],
  challenge: ['requests', 'per'],
  auth: ['provider'],
  waf: ['mode', 'paranoiaLevel', 'exclusions'],
  compression: ['encodings'],
  cache: ['ttl'],
} as const satisfies { readonly [Name in FilterName]: readonly (keyof NonNullable<Filters[Name]>)[] }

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
  return filterNames.flatMap((name) => {
    if (isOn(owner[name])) return t(`filters.${name}.title`)
    return isRoute && owner[name] !== undefined ? t('turnedOff', { name: t(`filters.${name}.title`) }) : []
  })
}

/** For the table of routes: where a route differs from its listener. */
export function RouteFilterSummary({ route }: { readonly route: Filters }) {
  const summary = useSummary(route, true)
  if (summary.length === 0) return null
  return (
    <Text c="dimmed" size="xs" mt={2} data-testid="route-filter-summary">
      {summary.join(' · ')}
    </Text>
  )
}

export function EdgeFilters<Owner extends Filters>(props: Props<Owner>) {
  const { t } = useTranslation('filterForms')
  const { document } = useEditing()
  const isRoute = props.listener !== undefined
  const summary = useSummary(props.owner, isRoute)
  const names = filterNames.filter((name) => document !== undefined && appliesAt(document, `${props.pointer}/${name}`))
  const Fold = isRoute ? FoldingPart : FoldingPanel
  return (
    <Fold
      title={t('title')}
      note={t(isRoute ? 'routeNote' : 'note')}
      testId={isRoute ? 'route-filters' : 'listener-filters'}
      pointers={names.map((name) => `${props.pointer}/${name}`)}
      holds={summary}
    >
      <div className={isRoute ? 'h-more-settings' : 'h-filter-list'}>
        {names.map((name) => (
          <Filter key={name} {...props} name={name} />
        ))}
      </div>
    </Fold>
  )
}

function Filter<Owner extends Filters>({
  name,
  owner,
  listener,
  ...props
}: Props<Owner> & { readonly name: FilterName }) {
  const { t } = useTranslation('filterForms')
  const { problems } = useEditing()
  const pointer = `${props.pointer}/${name}`
  const own: Settings | undefined = owner[name]
  const isRoute = listener !== undefined
  const mode: FilterMode = isOn(own) ? 'on' : own === undefined && isRoute ? 'inherit' : 'off'
  const labels = {
    inherit: t(isOn(listener?.[name]) ? 'mode.inheritOn' : 'mode.inheritOff'),
    on: t(isRoute ? 'mode.own' : 'mode.on'),
    off: t('mode.off'),
  }
  const modes: FilterMode[] = isRoute ? ['inherit', 'on', 'off'] : ['on', 'off']
  const isFaulty = problems.some(({ field }) => field.startsWith(`${pointer}/`))
  const put = (field: string, next: Settings | undefined) =>
    props.onChange(field.slice(props.pointer.length + 1), withOptional(owner, name, next as never))
  const choice = (
    <ChoiceField
      pointer={pointer}
      label={t('mode.label')}
      hint={t(isRoute ? 'mode.routeHint' : 'mode.hint')}
      value={mode}
      choices={modes.map((value) => ({ value, label: labels[value] }))}
      // Invalid settings are not kept: they would block the draft although the filter is off.
      onChange={(next) => put('', withMode(name, next as FilterMode, isFaulty ? undefined : own, listener))}
      testId="filter-mode"
    />
  )
  return (
    <FoldingPart
      folded
      title={t(`filters.${name}.title`)}
      note={t(`filters.${name}.note`)}
      testId={`filter-${name}`}
      pointers={[pointer]}
      holds={[labels[mode]]}
    >
      {own !== undefined && (mode === 'on' || isFaulty) ? (
        <SettingsForm pointer={pointer} value={own} onChange={put} main={mainFields[name]} lead={choice} />
      ) : (
        <SimpleGrid cols={{ base: 1, xs: 2, lg: 4 }} spacing="sm">
          {choice}
        </SimpleGrid>
      )}
    </FoldingPart>
  )
}
