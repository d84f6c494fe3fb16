/** The banners for a quorum that is not normal, with the override that lets this node serve alone. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Stack, Text } from '@mantine/core'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { call } from '../api/client.ts'
import { invalidate } from '../api/queries.ts'
import { RoleButton } from '../display/Allowed.tsx'
import { Confirm } from '../display/Confirm.tsx'
import { Status } from '../display/Status.tsx'
import { localize } from '../words/localize.ts'
import '../words/quorum.ts'
import { AnchorBanner } from './AnchorBanner.tsx'
import { QuorumCallout } from './QuorumCallout.tsx'

export function QuorumBanners(overview: ClusterOverview) {
  const { dynamicQuorum, leader, pair, nodes } = overview
  // An anchor node serves only as the leader, and one of two voters cannot elect a leader even without it.
  const voters = nodes.filter(({ voter }) => voter)
  const hasAnchorBanner = dynamicQuorum?.state === 'blocked' ? voters.length > 2 : leader !== ''
  if (dynamicQuorum?.state === 'alone' && voters.length === 2 && voters.some(({ role }) => role === 'witness'))
    return <OnlyNodeBanner node={dynamicQuorum.anchor} nodes={nodes} />
  return (
    <>
      {dynamicQuorum !== undefined && hasAnchorBanner && <AnchorBanner {...dynamicQuorum} nodes={nodes} />}
      {leader === '' && pair?.state !== 'alone' && <ServeAloneBanner {...overview} />}
    </>
  )
}

function OnlyNodeBanner({ node, nodes }: { readonly node: string } & Pick<ClusterOverview, 'nodes'>) {
  const { t } = useTranslation('quorum')
  return (
    <QuorumCallout kind="bad" nodes={nodes} title={t('onlyNode', { node })}>
      {t('onlyNodeText')}
    </QuorumCallout>
  )
}

function ServeAloneBanner({ self: node, revision, serveAlone, nodes }: ClusterOverview) {
  const { t } = useTranslation('quorum')
  const [asking, setAsking] = useState<'start' | 'end'>()
  const isServing = serveAlone?.state === 'serving'
  const state = isServing ? 'serving' : 'waiting'
  const needsRecovery =
    nodes.some(({ repairing }) => repairing) || nodes.every(({ voter, reachable }) => reachable || !voter)
  const run = async (): Promise<void> => {
    if (asking === 'end') await call('DELETE', '/quorum/serve-alone')
    else await call('POST', '/quorum/serve-alone', { body: { poweredOff: true } })
    invalidate('status')
  }
  const dialog = { dangerous: true, run, close: () => setAsking(undefined) }
  return (
    <>
      <QuorumCallout kind="bad" nodes={nodes} title={t(state, { node, revision })} data-testid="serve-alone-banner">
        <Stack gap="xs" align="flex-start">
          {isServing ? `${t('serveRisk')} ${t('serveEnds')}` : t(needsRecovery ? 'recoverText' : 'waitingText')}
          {serveAlone?.state === 'ended' && (
            <span>{t('lastEnded', { reason: localize(serveAlone.reason, serveAlone.reasonCoded) })}</span>
          )}
          <RoleButton role="administrator" onClick={() => setAsking(isServing ? 'end' : 'start')} testId="serve-alone">
            {t(isServing ? 'end' : 'serve')}
          </RoleButton>
        </Stack>
      </QuorumCallout>
      <Confirm
        {...dialog}
        opened={asking === 'start'}
        title={t('serveTitle', { node })}
        action={t('serve')}
        typed={node}
      >
        <Status kind="bad">{t('serveRisk')}</Status>
        <Text>{t('serveText', { revision })}</Text>
        <Text>{t('serveEnds')}</Text>
      </Confirm>
      <Confirm {...dialog} opened={asking === 'end'} title={t('endTitle')} action={t('end')}>
        <Text>{t('endText', { node })}</Text>
      </Confirm>
    </>
  )
}
