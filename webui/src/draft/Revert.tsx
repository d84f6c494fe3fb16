/** Reverts one revision and keeps the later ones: previews the changes and their effect, or lists the conflicts. */
import { useRef, useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Text, TextInput } from '@mantine/core'
import { useQuery } from '@tanstack/react-query'
import { useLocation } from 'wouter'
import type { ApplyResult, RevertPreview, ValidateResult } from '../../../node/api/contract/types.ts'
import { ApiFailure, call } from '../api/client.ts'
import { confirmedPreview } from '../api/preview.ts'
import { invalidate } from '../api/queries.ts'
import { ChangeList } from '../display/Changes.tsx'
import { Confirm } from '../display/Confirm.tsx'
import { EffectList } from '../display/Effects.tsx'
import { QueryFallback } from '../display/Panel.tsx'
import { Callout } from '../display/Status.tsx'
import { describePath } from '../words/field-names.ts'
import { localize } from '../words/localize.ts'
import '../words/watch.ts'
import { commentLimit } from './Review.tsx'

export function Revert({
  opened,
  revision,
  close,
}: {
  readonly opened: boolean
  readonly revision: number
  readonly close: () => void
}) {
  const { t } = useTranslation('watch')
  const { t: core } = useTranslation()
  const [, navigate] = useLocation()
  const [comment, setComment] = useState('')
  /** Closing must not undo the navigation to the new revision. */
  const isDone = useRef(false)
  const path = `/config/revisions/${revision}/revert`
  const { data, error, refetch } = useQuery({
    queryKey: ['revert', revision, opened],
    queryFn: async ({ signal }) => {
      const { document, ...preview } = await confirmedPreview(
        () => call<RevertPreview>('GET', path, { signal }),
        ({ changes }) => changes.length === 0,
      )
      return {
        ...preview,
        checked: await call<ValidateResult>('POST', '/config/validate', {
          body: document,
          baseRevision: preview.revision,
          intent: 'revert',
          signal,
        }),
      }
    },
    enabled: opened,
    retry: false,
    gcTime: 0,
  })
  const run = async () => {
    const result = await call<ApplyResult>('POST', `${path}?comment=${encodeURIComponent(comment.trim())}`, {
      baseRevision: data!.revision,
      shown: data!.checked.effects,
    }).catch((failure: unknown) => {
      void refetch()
      throw failure
    })
    invalidate('config', 'revisions', 'audit')
    isDone.current = true
    navigate(`/revisions/${result.revision}`)
  }
  const conflict = error instanceof ApiFailure && error.problem?.code === 'revert-conflict' ? error.problem : undefined
  return (
    <Confirm
      opened={opened}
      title={t('revert.title', { revision })}
      action={t('revert.action')}
      disabled={error !== null || (data?.changes.length ?? 0) === 0}
      run={run}
      close={() => isDone.current || close()}
    >
      {conflict !== undefined ? (
        <Callout kind="bad" role="alert" data-testid="revert-conflict">
          <Text>{localize(conflict.detail, conflict.detailCoded)}</Text>
          <ul className="h-problems">
            {conflict.problems?.map(({ field, message, messageCoded }) => (
              <li key={`${field} ${message}`}>
                {describePath(field)}: {localize(message, messageCoded)}
              </li>
            ))}
          </ul>
        </Callout>
      ) : error !== null || data === undefined ? (
        <QueryFallback query={{ error, refetch }} lines={3} />
      ) : data.changes.length === 0 ? (
        <Text>{t('revert.nothing')}</Text>
      ) : (
        <>
          <Text>{t('revert.text')}</Text>
          <div className="h-scroll h-scroll-short">
            <ChangeList changes={data.changes} />
          </div>
          {data.checked.valid && <EffectList effects={data.checked.effects ?? []} replay={data.checked.replay} />}
          <TextInput
            label={core('review.comment')}
            maxLength={commentLimit}
            value={comment}
            onChange={(event) => setComment(event.currentTarget.value)}
            data-testid="comment"
          />
        </>
      )}
    </Confirm>
  )
}
