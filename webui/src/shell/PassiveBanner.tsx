/** Says on every page that the cluster is passive, and activates it. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Checkbox, Stack, Text } from '@mantine/core'
import { ApiFailure, call } from '../api/client.ts'
import { queries } from '../api/queries.ts'
import { RoleButton } from '../display/Allowed.tsx'
import { Confirm } from '../display/Confirm.tsx'
import { Callout, StatusIcon } from '../display/Status.tsx'
import '../words/quorum.ts'

export function PassiveBanner() {
  const { t } = useTranslation('quorum')
  const [isAsking, setAsking] = useState(false)
  /** Undefined until an activation has been refused. */
  const [force, setForce] = useState<boolean>()
  const activate = async (): Promise<void> => {
    try {
      await call('POST', `/activate?force=${force === true}`)
    } catch (error) {
      if (error instanceof ApiFailure && error.code === 'vip-in-use') setForce(false)
      throw error
    }
    void queries.invalidateQueries()
  }
  const close = (): void => {
    setAsking(false)
    setForce(undefined)
  }
  return (
    <>
      <Callout
        kind="warn"
        mb="sm"
        icon={<StatusIcon kind="warn" size={18} />}
        title={t('passive')}
        data-testid="passive-banner"
      >
        <Stack gap="xs" align="flex-start">
          {t('passiveText')}
          <RoleButton role="administrator" onClick={() => setAsking(true)} testId="activate">
            {t('activate')}
          </RoleButton>
        </Stack>
      </Callout>
      <Confirm
        opened={isAsking}
        title={t('activateTitle')}
        action={t('activate')}
        dangerous
        run={activate}
        close={close}
      >
        <Text>{t('activateText')}</Text>
        {force !== undefined && (
          <Checkbox
            label={t('activateAnyway')}
            checked={force}
            onChange={(event) => setForce(event.currentTarget.checked)}
          />
        )}
      </Confirm>
    </>
  )
}
