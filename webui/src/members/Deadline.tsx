/** The deadline of a drain, after which the sticky clients move. */
import { useState, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { NativeSelect, Text } from '@mantine/core'
import { useOverviewPart } from '../api/queries.ts'
import { useFormat } from '../display/format.ts'

const choicesMs = [1, 5, 15, 60, 240].map((minutes) => minutes * 60_000)

/** For a dialog: the control, and the `disableAt` that it stands for now. `current` is the applied one. */
export function useDeadline(current: string | undefined): { field: ReactNode; disableAt: () => string | undefined } {
  const { t } = useTranslation()
  const format = useFormat()
  const nowEpochMs = useOverviewPart((overview) => overview.atEpochMs)
  const [choice, setChoice] = useState(current === undefined ? 'none' : 'current')
  const field = (
    <NativeSelect
      label={t('drain.deadline')}
      description={t('drain.deadlineHint')}
      value={choice}
      onChange={(event) => setChoice(event.currentTarget.value)}
      data={[
        ...(current === undefined ? [] : [{ value: 'current', label: format.instant(Date.parse(current)) }]),
        { value: 'none', label: t('drain.never') },
        ...choicesMs.map((ms) => ({ value: String(ms), label: t('drain.after', { time: format.span(ms) }) })),
      ]}
      data-testid="drain-deadline"
    />
  )
  const disableAt = (): string | undefined => {
    if (choice === 'none') return undefined
    return choice === 'current' ? current : new Date((nowEpochMs ?? Date.now()) + Number(choice)).toISOString()
  }
  return { field, disableAt }
}

export function Deadline({ at }: { readonly at: string | undefined }) {
  const { t } = useTranslation()
  const format = useFormat()
  if (at === undefined) return null
  return (
    <Text fz="xs" c="dimmed">
      {t('drain.deadlineAt', { time: format.instant(Date.parse(at)) })}
    </Text>
  )
}
