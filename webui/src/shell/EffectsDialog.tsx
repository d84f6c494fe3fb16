/** Asks whether a write should go ahead although it has hard effects that the user has not seen yet. */
import { useSyncExternalStore } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Stack, Text } from '@mantine/core'
import { openQuestion, subscribeToQuestions } from '../api/consent.ts'
import { Dialog, DialogActions } from '../display/Dialog.tsx'
import { Status } from '../display/Status.tsx'
import { localizeEffect } from '../words/field-names.ts'

/** Above the dialog that has sent the write. */
const zIndex = 250

export function EffectsDialog() {
  const { t } = useTranslation()
  const question = useSyncExternalStore(subscribeToQuestions, openQuestion)
  if (question === undefined) return null
  const decline = () => question.answer(false)
  return (
    <Dialog opened onClose={decline} title={t('effect.askTitle')} size="lg" zIndex={zIndex}>
      <Stack gap="sm">
        <Text>{t('effect.askText')}</Text>
        <ul className="h-effects" tabIndex={0} data-testid="hard-effects">
          {question.problems.map(({ message, messageCoded }) => (
            <li key={message}>
              <Status kind="bad">{localizeEffect(message, messageCoded)}</Status>
            </li>
          ))}
        </ul>
        <DialogActions close={decline}>
          <Button color="red" onClick={() => question.answer(true)} data-testid="accept-effects">
            {t('effect.anyway')}
          </Button>
        </DialogActions>
      </Stack>
    </Dialog>
  )
}
