/** One filter of a site: its switch, where its settings come from, and their form. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Box, Group } from '@mantine/core'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { SwitchField } from '../../../../../webui/src/draft/Fields.tsx'
import { isOn, settingsOf, type Settings } from '../../../../../webui/src/draft/model/filters.ts'
import { useFeatureText } from '../../../../../webui/src/features/installed.ts'
import { useFieldTexts, type filterForms } from '../../../../../webui/src/pages/listeners/filters/forms.ts'
import { Rows, SettingsForm } from '../../../../../webui/src/pages/listeners/filters/SettingsForm.tsx'
import { allEqual, effectiveSettings, turnedOff, turnedOn, withField, type SiteRoute } from './model.ts'
import { Hint, PageLink } from '../../../../../webui/src/display/Text.tsx'
import { RowButton } from '../../../../../webui/src/display/Allowed.tsx'

interface Props {
  readonly form: ReturnType<typeof filterForms>[number]
  readonly routes: readonly SiteRoute[]
}

export function FilterSwitch({ form, routes }: Props) {
  const { t } = useTranslation('sites', { keyPrefix: 'page' })
  const text = useFeatureText()
  const { edit, mayEdit, problems } = useEditing()
  const [isOpen, setOpen] = useState(false)
  const { name, main, texts } = form
  const pointer = `${routes[0]!.pointer}/${name}`
  const active = routes.map((one) => effectiveSettings(one, name)).filter((settings) => settings !== undefined)
  const isAllOn = active.length === routes.length
  const isValid = (one: SiteRoute): boolean =>
    !problems.some(({ field }) => `${field}/`.startsWith(`${one.pointer}/${name}/`))
  const inherits = routes.every(({ route }) => settingsOf(route, name) === undefined)
  const listener = routes.find((one) => isOn(settingsOf(one.listener, name)))?.listener.name
  const canInherit = routes.every((one) => isOn(settingsOf(one.listener, name)))
  const hasForm = isAllOn && allEqual(active)
  if (hasForm && !isOpen && !routes.every(isValid)) setOpen(true)

  const put = (field: string, valueOf: (one: SiteRoute) => Settings | undefined): void =>
    edit(field, (old) => withField(old, routes, name, valueOf))
  const turn = (on: boolean): void => {
    const example = active[0] ?? (settingsOf(routes[0]!.route, name) && turnedOn(routes[0]!, form))
    put('', (one) => (on ? turnedOn(one, form, example) : turnedOff(one, form, isValid(one))))
    setOpen(on)
  }
  const origin = () => {
    if (active.length > 0 && !isAllOn) return t('partly', { some: active.length, all: routes.length })
    if (!allEqual(active)) return t('differs')
    if (listener === undefined) return null
    return (
      <PageLink href={`/listeners/${listener}`} inherit>
        {t(inherits ? 'inherited' : isAllOn ? 'replaces' : 'turnedOff', { listener })}
      </PageLink>
    )
  }
  const mode = hasForm ? active[0]!['mode'] : undefined
  const title = text(`${texts}.title`)
  return (
    <div className="h-site-filter" data-testid={`filter-${name}`}>
      <Group justify="space-between" gap="xs">
        <SwitchField
          pointer={pointer}
          label={typeof mode === 'string' ? `${title} (${text(`${form.feature}:choices.${mode}`)})` : title}
          hint={text(`${texts}.note`)}
          value={isAllOn}

          onChange={turn}
        />
        <Group gap="xs">
          <Hint>{origin()}</Hint>
          {mayEdit && canInherit && !inherits && (
            <RowButton onClick={() => put('', () => undefined)}>{t('inherit')}</RowButton>
          )}
          {hasForm && (
            <RowButton
              aria-label={`${title}: ${t('settings')}`}
              aria-expanded={isOpen}
              onClick={() => setOpen(!isOpen)}
            >
              {t('settings')}
            </RowButton>
          )}
        </Group>
      </Group>
      {hasForm && isOpen && (
        <div className="h-site-filter-form">
          {form.routeList !== undefined && <RouteList name={form.routeList} routes={routes} inherits={inherits} />}
          <SettingsForm
            pointer={pointer}
            value={active[0]!}
            main={main}
            onChange={(field, next) => put(field, () => next)}
          />
          {inherits && mayEdit && <Hint mt="sm">{t('copyNote')}</Hint>}
        </div>
      )}
    </div>
  )
}

/** A list that adds to the filter's settings, so that the routes keep following their listener. */
function RouteList({
  name,
  routes,
  inherits,
}: Pick<Props, 'routes'> & { readonly name: string; readonly inherits: boolean }) {
  const { t } = useTranslation('sites', { keyPrefix: 'page' })
  const { edit } = useEditing()
  const textsOf = useFieldTexts()
  const pointer = `${routes[0]!.pointer}/${name}`
  const lists = routes.map(({ route }) => Reflect.get(route, name) as readonly Settings[] | undefined)
  if (!inherits && lists.every((list) => list === undefined)) return null
  return (
    <Box mb="sm">
      {allEqual(lists) ? (
        <Rows
          pointer={pointer}
          value={lists[0]}
          onChange={(field, next) => edit(field, (old) => withField(old, routes, name, () => next))}
        />
      ) : (
        <Hint>
          {textsOf(pointer).label}: {t('differs')}
        </Hint>
      )}
    </Box>
  )
}
