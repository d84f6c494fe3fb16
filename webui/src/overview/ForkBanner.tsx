/** The histories of a forked cluster, and the choice between them. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Stack, Text } from '@mantine/core'
import type { ForkHistory, ForkView } from '../../../node/api/contract/types.ts'
import { call } from '../api/client.ts'
import { invalidate, useGet } from '../api/queries.ts'
import { RoleButton } from '../display/Allowed.tsx'
import { Confirm } from '../display/Confirm.tsx'
import { Callout, Status, StatusIcon } from '../display/Status.tsx'
import { Instant } from '../display/Values.tsx'
import { localize } from '../words/localize.ts'
import '../words/quorum.ts'

export function ForkBanner() {
  const { t } = useTranslation('quorum')
  const { histories = [], unreachable = [] } = useGet<ForkView>(['fork'], '/fork', { refetchInterval: 2000 }).data ?? {}
  const [node, setNode] = useState('')
  const others = histories.filter(({ members }) => !members.includes(node))
  const keep = async (): Promise<void> => {
    await call('POST', '/fork/keep', { body: { node } })
    invalidate('status', 'fork')
  }
  return (
    <>
      <Callout
        kind="bad"
        mb="sm"
        icon={<StatusIcon kind="bad" size={18} />}
        title={t('forked')}
        data-testid="fork-banner"
      >
        <Stack gap="sm">
          {t('forkedText')}
          <Group gap="xl" align="stretch">
            {histories.map((history) => (
              <History key={history.members[0]} {...history} choose={() => setNode(history.members[0]!)} />
            ))}
          </Group>
          {unreachable.length > 0 && <span>{t('historyUnknown', { nodes: unreachable.join(', ') })}</span>}
        </Stack>
      </Callout>
      <Confirm
        opened={node !== ''}
        title={t('keepTitle', { node })}
        action={t('keep')}
        typed={node}
        dangerous
        run={keep}
        close={() => setNode('')}
      >
        <Status kind="bad">{t('keepRisk', { nodes: others.flatMap(({ members }) => members).join(', ') })}</Status>
        <Text>{t('keepText')}</Text>
        {others.some(({ serving }) => serving) && <Text>{t('keepOutage')}</Text>}
      </Confirm>
    </>
  )
}

function History(props: ForkHistory & { readonly choose: () => void }) {
  const { t } = useTranslation('quorum')
  const { members, serving, revisions, obstacle } = props
  return (
    <Stack gap="xs" align="flex-start" justify="space-between" maw={480} data-testid="fork-history">
      <div>
        <strong>{t(serving ? 'historyServing' : 'history', { nodes: members.join(', ') })}</strong>
        {revisions.length === 0 && <div>{t('revisionsUnknown')}</div>}
        {revisions.map(({ revision, atEpochMs, author, comment }) => (
          <div key={revision}>
            {t('revisionBy', { revision, author })} · <Instant at={atEpochMs} />
            {comment !== '' && ` · ${comment}`}
          </div>
        ))}
      </div>
      {obstacle === '' ? (
        <RoleButton role="administrator" onClick={props.choose} testId={`keep-${members[0]}`}>
          {t('keep')}
        </RoleButton>
      ) : (
        <Status kind="warn">{localize(obstacle, props.obstacleCoded)}</Status>
      )}
    </Stack>
  )
}
