/** One revision: its author, its diff against any other revision, and rollback. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Anchor, Group, NumberInput, Text } from '@mantine/core'
import { IconRestore } from '@tabler/icons-react'
import { useSearchParams } from 'wouter'
import type { ConfigView } from '../../../../node/api/contract/types.ts'
import { useConfig, useDiff, useRevision } from '../../api/queries.ts'
import { RoleButton } from '../../display/Allowed.tsx'
import { ChangeList, UnifiedDiff } from '../../display/Changes.tsx'
import { PageHead, Panel, QueryFallback } from '../../display/Panel.tsx'
import { SideBySide } from '../../display/SideBySide.tsx'
import { Instant } from '../../display/Values.tsx'
import { RollBack } from '../../draft/RollBack.tsx'
import { Revert } from '../../draft/Revert.tsx'
import { useWatches } from '../../api/watches.ts'
import { localize } from '../../words/localize.ts'
import '../../words/watch.ts'
import { Warnings } from '../../display/Warnings.tsx'
import { Fact } from '../../display/Text.tsx'
import { Segments } from '../../display/Segments.tsx'
import { useIsGrantedAuthor } from '../../api/grants.ts'
import { useMay } from '../../api/session.ts'
import { revisionOf } from '../../draft/model/revisions.ts'

export function RevisionPage({ revision }: { readonly revision: number }) {
  const { t } = useTranslation()
  const { t: tWatch } = useTranslation('watch')
  const watch = useWatches().data?.find((one) => one.revision === revision)
  const [search, setSearch] = useSearchParams()
  const config = useConfig()
  const shown = useRevision(revision)
  const current = config.data?.revision ?? 0
  const isCurrent = revision === current
  const previous = Math.max(0, revision - 1)
  const asked = Number(search.get('against') ?? previous)
  const against = Number.isInteger(asked) && asked >= 0 && asked !== revision ? asked : previous
  const compare = (value: number) => setSearch(value === previous ? {} : { against: String(value) }, { replace: true })
  const [older, newer] = against < revision ? [against, revision] : [revision, against]
  const diff = useDiff(newer, older)
  const [view, setView] = useState('unified')
  /** Fixed when the dialog opens, so that a newer revision cannot change what the user confirms. */
  const [rollsBackFrom, setRollsBackFrom] = useState<number>()
  const [mayUndo, isOwn] = [useMay('operator'), useIsGrantedAuthor(shown.data?.author)]
  const name = (n: number) => (n === 0 ? t('diff.empty') : t('diff.name', { revision: n }))
  return (
    <>
      <PageHead
        title={t('diff.revision', { revision })}
        crumbs={[{ label: t('nav.revisions'), href: '/revisions' }]}
        aside={isCurrent && <span className="h-tag h-tag-current">{t('revision.current')}</span>}
      >
        {revision <= current && (
          <RoleButton
            role={isOwn ? 'viewer' : 'operator'}
            variant="default"
            onClick={() => setSearch({ undo: '' }, { replace: true })}
            testId="revert"
          >
            {isCurrent ? t('effect.undo') : tWatch('revert.button')}
          </RoleButton>
        )}
        {revision < current && (
          <RoleButton
            variant="default"
            leftSection={<IconRestore size={15} aria-hidden />}
            onClick={() => setRollsBackFrom(current)}
            testId="roll-back"
          >
            {t('revision.rollBack')}
          </RoleButton>
        )}
      </PageHead>
      <Warnings warnings={shown.data?.warnings} />
      <Panel>
        {shown.error !== null || shown.data === undefined ? (
          <QueryFallback query={shown} lines={2} />
        ) : (
          <RevisionFacts
            view={shown.data}
            watchResult={watch && (localize(watch.reason, watch.reasonCoded) || tWatch('state.watching'))}
          />
        )}
      </Panel>
      <Panel
        title={t('diff.title', { from: name(older), to: name(newer) })}
        actions={
          <>
            <Group gap={6} wrap="nowrap">
              <Text size="xs" c="dimmed" component="label" htmlFor="against">
                {t('diff.against')}
              </Text>
              <NumberInput
                id="against"
                size="xs"
                w={84}
                hideControls={false}
                min={0}
                max={Math.max(current, revision)}
                value={against}
                onChange={(value) => typeof value === 'number' && compare(value)}
              />
              {against !== previous && (
                <Anchor component="button" type="button" size="xs" onClick={() => compare(previous)}>
                  {t('diff.previous')}
                </Anchor>
              )}
              {against !== current && !isCurrent && current > 0 && (
                <Anchor component="button" type="button" size="xs" onClick={() => compare(current)}>
                  {t('diff.current')}
                </Anchor>
              )}
            </Group>
            <Segments
              aria-label={t('review.view')}
              value={view}
              onChange={setView}
              labels={{ unified: t('diff.yaml'), split: t('diff.split'), list: t('diff.list') }}
            />
          </>
        }
      >
        {diff.error !== null || diff.data === undefined ? (
          <QueryFallback query={diff} />
        ) : view === 'list' ? (
          <ChangeList changes={diff.data.changes} />
        ) : view === 'split' ? (
          <SideBySide text={diff.data.unified} label={t('diff.title', { from: name(older), to: name(newer) })} />
        ) : (
          <UnifiedDiff text={diff.data.unified} label={t('diff.title', { from: name(older), to: name(newer) })} />
        )}
      </Panel>
      <Revert
        opened={search.has('undo') && (mayUndo || isOwn)}
        revision={revision}
        close={() => setSearch({}, { replace: true })}
      />
      <RollBack
        opened={rollsBackFrom !== undefined}
        revision={revision}
        current={rollsBackFrom ?? current}
        close={() => setRollsBackFrom(undefined)}
      />
    </>
  )
}

function RevisionFacts({ view, watchResult }: { readonly view: ConfigView; readonly watchResult: string | undefined }) {
  const { t } = useTranslation()
  const { t: tWatch } = useTranslation('watch')
  return (
    <dl className="h-facts">
      <Fact label={t('column.when')}>
        <Instant at={view.atEpochMs} />
      </Fact>
      <Fact label={t('column.who')}>{view.author}</Fact>
      <Fact label={t('column.comment')}>
        {view.comment === '' ? <span className="h-dim">{t('live.noComment')}</span> : view.comment}
      </Fact>
      <Fact label={t('revision.contents')}>
        {t('revision.counts', {
          vips: view.document.vips.length,
          listeners: revisionOf(view.document).expanded.listeners.length,
          pools: revisionOf(view.document).expanded.pools.length,
        })}
      </Fact>
      <Fact label={t('revision.hash')} className="h-mono" title={view.hash}>
        {view.hash.slice(0, 16)}…
      </Fact>
      {watchResult !== undefined && <Fact label={tWatch('result')}>{watchResult}</Fact>}
    </dl>
  )
}
