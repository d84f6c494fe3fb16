/** Dynamic quorum: the state, its risk, and the override for a lost anchor node. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Stack, Text } from '@mantine/core'
import type { ClusterOverview, DynamicQuorumView } from '../../../node/api/contract/types.ts'
import { call } from '../api/client.ts'
import { invalidate } from '../api/queries.ts'
import { RoleButton } from '../display/Allowed.tsx'
import { Confirm } from '../display/Confirm.tsx'
import { Status } from '../display/Status.tsx'
import '../words/quorum.ts'
import { QuorumCallout } from './QuorumCallout.tsx'

export function AnchorBanner({ state, anchor, nodes }: DynamicQuorumView & Pick<ClusterOverview, 'nodes'>) {
  const { t } = useTranslation('quorum')
  const [isOverriding, setOverriding] = useState(false)
  const kind = state === 'anchored' ? 'warn' : 'bad'
  const override = async (): Promise<void> => {
    await call('POST', '/quorum/override', { body: { node: anchor, poweredOff: true } })
    invalidate('status')
  }
  return (
    <>
      <QuorumCallout
        kind={kind}
        nodes={nodes}
        title={t(state, { anchor })}
        data-testid="anchor-banner"
        data-state={state}
      >
        <Stack gap="xs" align="flex-start">
          {t(`${state}Text`, { anchor })}
          {state === 'blocked' && (
            <RoleButton role="administrator" onClick={() => setOverriding(true)} testId="quorum-override">
              {t('override')}
            </RoleButton>
          )}
        </Stack>
      </QuorumCallout>
      <Confirm
        opened={isOverriding}
        title={t('overrideTitle', { anchor })}
        action={t('overrideAction')}
        typed={anchor}
        dangerous
        run={override}
        close={() => setOverriding(false)}
      >
        <Status kind="bad">{t('overrideRisk', { anchor })}</Status>
        <Text>{t('overrideText', { anchor })}</Text>
      </Confirm>
    </>
  )
}
