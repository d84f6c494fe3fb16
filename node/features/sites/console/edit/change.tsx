/** What the dialogs that change a site share. Each applies a revision of its own, and leaves an open draft alone. */
import type { ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Checkbox, Stack } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { useQuery } from '@tanstack/react-query'
import { ApiFailure, call } from '../../../../../webui/src/api/client.ts'
import { invalidate, queries } from '../../../../../webui/src/api/queries.ts'
import { Dialog, DialogActions, DialogForm } from '../../../../../webui/src/display/Dialog.tsx'
import { Status } from '../../../../../webui/src/display/Status.tsx'
import { Hint } from '../../../../../webui/src/display/Text.tsx'
import { useAction } from '../../../../../webui/src/display/use-action.ts'
import { rebaseDraft } from '../../../../../webui/src/draft/rebase-draft.ts'
import { localize, localizeAll } from '../../../../../webui/src/words/localize.ts'
import { listenersOf } from '../../../../config/sites/reach.ts'
import { settingsQuery } from '../data/queries.ts'
import type { ApplyResult, ConfigView } from '../../../../api/contract/types.ts'
import type { EditPreview, SiteSettings } from '../../api-schemas.ts'
import { describeProblem } from '../../../../../webui/src/words/field-names.ts'
import { problemText, type NodeProblem } from '../../../../../webui/src/words/problems.ts'
import { revisionOf } from '../../../../../webui/src/draft/model/revisions.ts'

export interface SiteProps {
  readonly host: string
  readonly settings: SiteSettings
  /** It consists of routes. Until it is adopted, only its policy, maintenance and servers can change. */
  readonly isInRoutes: boolean
}

export type DialogProps = SiteProps & { readonly close: () => void }

interface ChangeRequest {
  readonly method: 'POST' | 'PUT' | 'PATCH' | 'DELETE'
  readonly path: string
  readonly query: Readonly<Record<string, string>>
  readonly body?: object
  readonly baseRevision: number
  readonly shown?: ApplyResult['effects']
}

function send({ method, path, query, ...options }: ChangeRequest, more = {}): Promise<ApplyResult> {
  return call<ApplyResult>(method, `${path}?${new URLSearchParams({ ...query, ...more })}`, options)
}

/** Loads the settings of the page's site for the loaded revision, unless that has renamed or removed the site. */
async function loadNewSettings(): Promise<void> {
  const { document, revision } = queries.getQueryData<ConfigView>(['config'])!
  const host = queries.getQueryCache().find({ queryKey: ['site-settings'], exact: false, type: 'active' })?.queryKey[1]
  if (typeof host === 'string' && listenersOf(revisionOf(document).expanded, host).length > 0)
    await queries.prefetchQuery(settingsQuery(host, revision))
}

/** Checks a request while the user edits it. `done` follows a successful apply. */
export function useChange(
  request: ChangeRequest,
  done: (preview?: EditPreview) => void,
  describe?: () => Promise<EditPreview>,
  isComplete = true,
) {
  const key = JSON.stringify(request)
  const [settled] = useDebouncedValue(key, 400)
  const { busy, failure, run } = useAction()
  const { data, error } = useQuery({
    queryKey: ['site-change', key],
    queryFn: async () => ({ preview: await describe?.(), result: await send(request, { dryRun: 'true' }) }),
    enabled: isComplete && settled === key && !busy,
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
  })
  const problems = (error instanceof ApiFailure && error.problem?.problems) || []
  const isReady = isComplete && data !== undefined && data.result.changes.length > 0
  const apply = async (): Promise<void> => {
    await send({ ...request, shown: data?.result.effects })
    invalidate('revisions', 'audit', 'sites')
    // The next dialog starts from what the page shows, so this one stays until that is the new revision.
    await rebaseDraft()
    await loadNewSettings()
    done(data?.preview)
  }
  return {
    ...data,
    problems,
    busy,
    isReady,
    isChecking: isComplete && data === undefined && error === null,
    failure: failure ?? (problems.length === 0 ? (error ?? undefined) : undefined),
    submit: () => void (isReady && !busy && run(apply)),
  }
}

/** Asks for the confirmation of the guards that a change would bypass. */
export function BypassField(props: {
  readonly problems: ReturnType<typeof useChange>['problems']
  readonly value: readonly string[]
  readonly onChange: (routes: readonly string[]) => void
}) {
  const { t } = useTranslation('sites')
  const guards = props.problems.flatMap(({ field, messageCoded }) =>
    field === '/bypass' ? String(messageCoded?.params['route']) : [],
  )
  const routes = [...new Set([...props.value, ...guards])]
  if (routes.length === 0) return null
  return (
    <Checkbox
      label={t('publish.bypass', { routes: routes.join(', ') })}
      checked={guards.length === 0}
      onChange={(event) => props.onChange(event.currentTarget.checked ? routes : [])}
      data-testid="site-bypass"
    />
  )
}

/** A schema's message is a fragment that needs its field. The messages about sites are whole sentences. */
const textOf = (problem: NodeProblem): string =>
  problem.messageCoded?.code.startsWith('site') === true ? problemText(problem) : describeProblem(problem)

export function ChangeDialog(props: {
  readonly title: string
  readonly label: string
  readonly change: ReturnType<typeof useChange>
  readonly close: () => void
  readonly isDestructive?: true
  readonly isWide?: boolean
  readonly children: ReactNode
}) {
  const { t } = useTranslation('sites')
  const { preview, result, problems, busy, isReady, isChecking, failure, submit } = props.change
  const steps = localizeAll(preview?.steps ?? [], preview?.stepsCoded)
  const warnings = new Set([
    ...localizeAll(preview?.warnings ?? [], preview?.warningsCoded),
    ...(result?.effects ?? []).map(({ text, textCoded }) => localize(text, textCoded)),
  ])
  const hard = new Set(
    result?.effects?.flatMap(({ isHard, text, textCoded }) => (isHard ? localize(text, textCoded) : [])),
  )
  return (
    <Dialog
      opened
      onClose={props.close}
      title={props.title}
      size={props.isWide ? 880 : 'lg'}
      closeOnClickOutside={false}
    >
      <DialogForm submit={submit}>
        {props.children}
        <Stack gap="xs" role="status" data-testid="site-preview">
          {localizeAll(result?.results ?? [], result?.resultsCoded).map((text) => (
            <Status key={text} kind="info">
              {text}
            </Status>
          ))}
          {steps.length > 0 && (
            <ul className="h-steps">
              {[...new Set(steps)].map((step) => (
                <li key={step}>{step}</li>
              ))}
            </ul>
          )}
          {[...warnings].map((warning) => (
            <Status key={warning} kind={hard.has(warning) ? 'bad' : 'warn'}>
              {warning}
            </Status>
          ))}
          {[...new Set(problems.map(textOf))].map((text) => (
            <Status key={text} kind="bad">
              {text}
            </Status>
          ))}
          <Hint>{t(isChecking ? 'publish.checking' : 'edit.atOnce')}</Hint>
        </Stack>
        <DialogActions close={props.close} failure={failure}>
          <Button
            type="submit"
            {...(props.isDestructive && { color: 'red' })}
            loading={busy}
            disabled={!isReady}
            data-testid="site-apply"
          >
            {props.label}
          </Button>
        </DialogActions>
      </DialogForm>
    </Dialog>
  )
}
