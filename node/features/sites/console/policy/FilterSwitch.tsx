/** One filter of a site or path: its switch, where else it is set, and its form. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group } from '@mantine/core'
import { RowButton } from '../../../../../webui/src/display/Allowed.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { useEditing } from '../../../../../webui/src/draft/document.tsx'
import { SwitchField } from '../../../../../webui/src/draft/Fields.tsx'
import {
  inheritingForm,
  inheritsFields,
  isOn,
  settingsOf,
  withOwnSettings,
  type Settings,
} from '../../../../../webui/src/draft/model/filters.ts'
import type { Edited } from '../../../../../webui/src/features/feature.ts'
import { useFeatureText } from '../../../../../webui/src/features/installed.ts'
import type { filterForms } from '../../../../../webui/src/pages/listeners/filters/forms.ts'
import { SettingsForm } from '../../../../../webui/src/pages/listeners/filters/SettingsForm.tsx'
import { concerns } from '../../../../config/inheritance/inherit.ts'
import { guardNames, inheritedOf, levelsAbove, turned, type Surroundings } from './filters.ts'
import { Sources } from './Sources.tsx'

/** `value` is the site or path, and `pointer` that of the filter. */
interface Props<Part> extends Edited<Part> {
  readonly form: ReturnType<typeof filterForms>[number]
  readonly around: Surroundings
  readonly startsOpen: boolean
}

export function FilterSwitch<Part extends object>({
  form,
  around,
  startsOpen,
  pointer,
  value: part,
  onChange,
}: Props<Part>) {
  const { t } = useTranslation('sites', { keyPrefix: 'policy' })
  const text = useFeatureText()
  const { mayEdit, problems } = useEditing()
  const [isOpen, setOpen] = useState(startsOpen)
  const { name, main, texts } = form
  const inherited = inheritedOf(around, name)
  const canInherit = inherited !== undefined && !guardNames.includes(name)
  const own = settingsOf(part, name)
  const inheriting = inheritsFields(name, false) ? inheritingForm(part, name, levelsAbove(around, name)) : undefined
  const shown = own !== undefined || canInherit ? (inheriting?.value ?? own) : undefined
  const isOwn = concerns(part, name)
  const put = (undoKey: string, next: Settings | undefined): void => {
    // The node refuses a disabled guard on a path, because it looks like an exception.
    const isRefused = 'path' in part && guardNames.includes(name) && !isOn(next)
    onChange(undoKey, withOwnSettings(part, name, isRefused ? undefined : next))
  }
  const edit = (undoKey: string, next: Settings): void =>
    inheriting ? onChange(undoKey, inheriting.edited(next)) : put(undoKey, next)
  const isActive = isOn(shown)
  const isFaulty = problems.some(({ field }) => `${field}/`.startsWith(`${pointer}/`))
  if (isActive && isFaulty && !isOpen) setOpen(true)

  const turn = (isWanted: boolean): void => {
    // Invalid settings are not kept: they would block the change although the filter is off.
    put('', turned(isWanted, form, isFaulty ? undefined : own, inherited))
    setOpen(isWanted)
  }
  const mode = isActive ? shown!['mode'] : undefined
  const title = text(`${texts}.title`)
  return (
    <div className="h-site-filter" data-testid={`filter-${name}`}>
      <Group justify="space-between" gap="xs">
        <SwitchField
          pointer={pointer}
          label={typeof mode === 'string' ? `${title} (${text(`${form.feature}:choices.${mode}`)})` : title}
          hint={text(`${texts}.note`)}
          value={isActive}
          onChange={turn}
        />
        <Group gap="xs">
          {canInherit && <Hint>{t(!isOwn ? 'inherited' : isActive ? 'replaces' : 'turnedOff')}</Hint>}
          {mayEdit && canInherit && isOwn && <RowButton onClick={() => put('', undefined)}>{t('inherit')}</RowButton>}
          {isActive && (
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
      <Sources around={around} field={name} />
      {isActive && isOpen && (
        <div className="h-site-filter-form">
          <SettingsForm pointer={pointer} value={shown!} main={main} onChange={edit} />
          {inherited !== undefined && mayEdit && <Hint mt="sm">{t('inheritNote')}</Hint>}
        </div>
      )}
    </div>
  )
}
