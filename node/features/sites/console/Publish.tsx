/** Publishes a site as a revision of its own. The node previews the change while the user types. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group, SimpleGrid, Stack, Text } from '@mantine/core'
import { useDebouncedValue } from '@mantine/hooks'
import { useQuery } from '@tanstack/react-query'
import { Link, useLocation, useSearch } from 'wouter'
import { ApiFailure, call } from '../../../../webui/src/api/client.ts'
import { invalidate, queries } from '../../../../webui/src/api/queries.ts'
import { DialogForm } from '../../../../webui/src/display/Dialog.tsx'
import { FailureNote, Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { useAction } from '../../../../webui/src/display/use-action.ts'
import { Hint } from '../../../../webui/src/display/Text.tsx'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { rebaseDraft } from '../../../../webui/src/draft/rebase-draft.ts'
import { localize, localizeAll } from '../../../../webui/src/words/localize.ts'
import type { ExpandedDocument } from '../../../api/contract/types.ts'
import type { SitePreview } from '../api-schemas.ts'
import { bodyOf, initialValues, portsAt, type Values } from './publish-form.ts'
import { BypassField } from './edit/change.tsx'
import { PublishFields } from './PublishFields.tsx'
import { wordsIn } from './data/lists.ts'
import { problemText } from '../../../../webui/src/words/problems.ts'

const previewQuery = (values: Values, revision: number) => ({
  queryKey: ['site-preview', revision, values],
  queryFn: () => call<SitePreview>('POST', '/sites/preview', { body: bodyOf(values) }),
  gcTime: 10_000,
})

/** The required fields that are still empty, as pointers into the request. */
function missingFields({ hosts, servers, source, certificate, account, directory, agreed }: Values): string[] {
  const isNewAccount = source === 'acme' && account === ''
  return [
    wordsIn(hosts).length === 0 && '/hosts',
    wordsIn(servers).length === 0 && '/servers',
    source === 'stored' && certificate === '' && '/certificate',
    isNewAccount && directory === '' && '/acme/newAccount/directory',
    isNewAccount && !agreed && '/acme/newAccount/agreeToTerms',
  ].filter((pointer) => pointer !== false)
}

/** `document`: the applied one. An open draft is not published with the site. */
export function Publish({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation('sites')
  const [, navigate] = useLocation()
  const search = useSearch()
  const { mayEdit, newestRevision } = useEditing()
  const [values, setValues] = useState(() => initialValues(document, new URLSearchParams(search)))
  const [submitted, setSubmitted] = useState<Values>()
  const [settled] = useDebouncedValue(values, 500)
  const { busy, failure, run } = useAction()
  const missing = missingFields(values)
  const preview = useQuery({
    ...previewQuery(values, newestRevision),
    enabled: mayEdit && !busy && settled === values && missing.length === 0,
  })
  const error = preview.error ?? (submitted === values ? failure : undefined)
  const problems = (error instanceof ApiFailure && error.problem?.problems) || []

  const errorAt = (pointer: string): string | undefined => {
    if (submitted !== undefined && missing.includes(pointer)) return t('publish.required')
    const found = problems.find(({ field }) => `${field}/`.startsWith(`${pointer}/`))
    return found && problemText(found)
  }
  // A confirmed bypass holds only for the values that it was asked for.
  const set = (change: Partial<Values>): void =>
    setValues((old) => ({ ...old, bypass: [], ...(change.place && portsAt(document, change.place)), ...change }))
  const publish = async (): Promise<void> => {
    setSubmitted(values)
    if (missing.length > 0) return
    const { host, listener, revision, warnings } =
      preview.data ?? (await queries.fetchQuery<SitePreview>(previewQuery(values, newestRevision)))
    // The user has not seen these warnings yet.
    if (preview.data === undefined && warnings.length > 0) return
    const comment = t('publish.comment', { host })
    await call('POST', `/sites?${new URLSearchParams({ comment })}`, { body: bodyOf(values), baseRevision: revision })
    await rebaseDraft()
    invalidate('revisions', 'audit', 'sites')
    navigate(`/sites?${new URLSearchParams({ published: host, listener })}`, { replace: true })
  }

  return (
    <DialogForm submit={() => void run(publish)}>
      <SimpleGrid cols={{ base: 1, md: 2 }} spacing="sm" style={{ alignItems: 'start' }}>
        <Panel>
          <Stack gap="sm">
            <PublishFields document={document} values={values} set={set} errorAt={errorAt} />
          </Stack>
        </Panel>
        <Panel title={t('publish.preview')} testId="publish-preview">
          <Stack gap="sm">
            <Stack gap="xs" role="status">
              {preview.data !== undefined && <Steps preview={preview.data} />}
              {preview.data === undefined && error === undefined && (
                <Text c="dimmed">{t(missing.length > 0 ? 'publish.incomplete' : 'publish.checking')}</Text>
              )}
              {problems.map(({ field, message, messageCoded }) => (
                <Status key={field + message} kind="bad">
                  {localize(message, messageCoded)}
                </Status>
              ))}
            </Stack>
            {error !== undefined && problems.length === 0 && <FailureNote error={error} />}
            <BypassField problems={problems} value={values.bypass} onChange={(bypass) => set({ bypass })} />
            <Hint>{t('publish.atOnce')}</Hint>
            <Group justify="flex-end" gap="xs">
              <Button component={Link} href="/sites" variant="default">
                {t('publish.cancel')}
              </Button>
              <Button type="submit" loading={busy} disabled={!mayEdit} data-testid="publish-submit">
                {t('publish.submit')}
              </Button>
            </Group>
          </Stack>
        </Panel>
      </SimpleGrid>
    </DialogForm>
  )
}

function Steps({ preview }: { readonly preview: SitePreview }) {
  return (
    <>
      <Text fw={600}>{preview.url}</Text>
      <ul className="h-steps" data-testid="publish-steps">
        {localizeAll(preview.steps, preview.stepsCoded).map((step) => (
          <li key={step}>{step}</li>
        ))}
      </ul>
      {localizeAll(preview.warnings, preview.warningsCoded).map((warning) => (
        <Status key={warning} kind="warn">
          {warning}
        </Status>
      ))}
    </>
  )
}
