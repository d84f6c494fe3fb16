/** Rolls back to an earlier revision: previews the changes and their effect on traffic, then applies it at once. */
import { useRef, useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Text, TextInput } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { useLocation } from 'wouter'
import type { ApplyResult, ValidateResult } from '../../../node/api/contract/types.ts'
import { call } from '../api/client.ts'
import { invalidate, useDiff, useRevision } from '../api/queries.ts'
import { ChangeList } from '../display/Changes.tsx'
import { Confirm } from '../display/Confirm.tsx'
import { EffectList } from '../display/Effects.tsx'
import { QueryFallback } from '../display/Panel.tsx'
import { Status } from '../display/Status.tsx'
import { Hint, PageLink } from '../display/Text.tsx'
import { commentLimit } from './Review.tsx'

/** A rollback keeps a controller's active objects. The node would refuse the outdated ones as edits. */
const withoutManaged = (document: object): unknown =>
  JSON.parse(JSON.stringify(document), (_key, value: unknown) =>
    Array.isArray(value) ? value.filter((one: { managedBy?: string } | null) => one?.managedBy === undefined) : value,
  )

/** `revision`: the rollback target. */
export function RollBack({
  opened,
  revision,
  current,
  close,
}: {
  readonly opened: boolean
  readonly revision: number
  readonly current: number
  readonly close: () => void
}) {
  const { t } = useTranslation()
  const [, navigate] = useLocation()
  const [comment, setComment] = useState('')
  /** Closing must not undo the navigation that follows a rollback. */
  const isDone = useRef(false)
  // From the current revision to this one, so the sides are the other way round than in history.
  const diff = useDiff(opened ? revision : 0, opened ? current : -1)
  const target = useRevision(revision, opened)
  const checked = useQuery({
    queryKey: ['validate', current, 'revision', revision],
    queryFn: ({ signal }) =>
      call<ValidateResult>('POST', '/config/validate', {
        body: withoutManaged(target.data!.document),
        intent: 'rollback',
        signal,
      }),
    enabled: opened && target.data !== undefined,
  })
  const run = async () => {
    const result = await call<ApplyResult>('POST', '/config/rollback', {
      body: { toRevision: revision, comment: comment.trim() },
      baseRevision: current,
      shown: checked.data?.effects,
    })
    invalidate('config', 'revisions', 'audit')
    isDone.current = true
    navigate(`/revisions/${result.revision}`)
  }
  return (
    <Confirm
      opened={opened}
      title={t('revision.rollBackTitle', { revision })}
      action={t('revision.rollBackAction', { revision })}
      run={run}
      close={() => isDone.current || close()}
    >
      <Text>{t('revision.rollBackText', { revision, next: current + 1 })}</Text>
      <div className="h-scroll h-scroll-short">
        {diff.error !== null || diff.data === undefined ? (
          <QueryFallback query={diff} lines={3} />
        ) : (
          // Only the validation knows which operational states stay.
          <ChangeList changes={(checked.data?.valid === true ? checked.data : diff.data).changes} />
        )}
      </div>
      {checked.data?.valid === true && <EffectList effects={checked.data.effects ?? []} replay={checked.data.replay} />}
      <TextInput
        label={t('review.comment')}
        maxLength={commentLimit}
        value={comment}
        onChange={(event) => setComment(event.currentTarget.value)}
        data-autofocus
        data-testid="comment"
      />
      <Hint>
        <Status kind="info">{t('revision.rollBackNote')}</Status>{' '}
        <PageLink href="/revisions" size="xs">
          {t('nav.revisions')}
        </PageLink>
      </Hint>
    </Confirm>
  )
}
