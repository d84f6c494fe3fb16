/** The review of a site in detect mode: its proposals, what was set aside, and the switch to blocking. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Checkbox, Stack, Text } from '@mantine/core'
import type { ApplyResult } from '../../../api/contract/types.ts'
import type { WafReviewView } from '../api-schemas.ts'
import { call } from '../../../../webui/src/api/client.ts'
import { invalidate, useGet } from '../../../../webui/src/api/queries.ts'
import { RowButton } from '../../../../webui/src/display/Allowed.tsx'
import { Dialog, DialogActions, DialogForm } from '../../../../webui/src/display/Dialog.tsx'
import { useFormat } from '../../../../webui/src/display/format.ts'
import { notify } from '../../../../webui/src/display/notify.ts'
import { Panel } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { Hint } from '../../../../webui/src/display/Text.tsx'
import { useAction } from '../../../../webui/src/display/use-action.ts'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { rebaseDraft } from '../../../../webui/src/draft/rebase-draft.ts'
import { noWatch, WatchFields, watchQuery } from '../../../../webui/src/draft/WatchFields.tsx'
import { Loaded, MissingNodes } from '../../../../webui/src/pages/edge/parts.tsx'
import { localize } from '../../../../webui/src/words/localize.ts'
import { isBlocking, isDetecting } from './modes.ts'
import './waf.css'

interface DialogProps {
  readonly host: string
  readonly close: () => void
}

interface ViewProps {
  readonly view: WafReviewView
  readonly trust: (address: string) => void
}

export function WafReview({ host }: { readonly host: string }) {
  const { t } = useTranslation('waf', { keyPrefix: 'review' })
  const [isOpen, setOpen] = useState(false)
  const document = useEditing().current?.document
  if (document === undefined) return null
  if (!isDetecting(document, host)) return isBlocking(document, host) ? <Refusals host={host} /> : null
  const open = (
    <Button variant="default" onClick={() => setOpen(true)} data-testid="waf-review">
      {t('open')}
    </Button>
  )
  return (
    <Panel title={t('title')} actions={open}>
      <Text>{t('note')}</Text>
      {isOpen && <ReviewDialog host={host} close={() => setOpen(false)} />}
    </Panel>
  )
}

/** It appears only if a site that blocks has common refusals. */
function Refusals({ host }: { readonly host: string }) {
  const { t } = useTranslation('waf', { keyPrefix: 'review' })
  const path = `/waf/review?${new URLSearchParams({ host })}`
  const refusals = useGet<WafReviewView>(['waf-refusals', path], path).data?.refusals ?? []
  if (refusals.length === 0) return null
  return (
    <Panel title={t('refusals')}>
      <Text>{t('refusalsNote')}</Text>
      {refusals.map((one) => (
        <div key={JSON.stringify(one.exclusion)} className="h-waf-item" data-testid="waf-refusal">
          <Status kind="warn">{t('remedy', { exclusion: localize(one.summary, one.summaryCoded) })}</Status>
          <Hint>{localize(one.givesUp, one.givesUpCoded)}</Hint>
          <Support of={one} />
        </div>
      ))}
    </Panel>
  )
}

function ReviewDialog({ host, close }: DialogProps) {
  const { t } = useTranslation('waf', { keyPrefix: 'review' })
  const [trusted, setTrusted] = useState<readonly string[]>([])
  const path = `/waf/review?${new URLSearchParams({ host, ...(trusted.length > 0 && { trust: trusted.join() }) })}`
  // The review is never refreshed: what the operator accepts must be what they have read.
  const query = useGet<WafReviewView>(['waf-review', path], path, { staleTime: Number.POSITIVE_INFINITY, gcTime: 0 })
  const trust = (address: string): void => setTrusted([...trusted, address])
  return (
    <Dialog opened onClose={close} title={t('title')} size="xl" closeOnClickOutside={false}>
      <Loaded query={query}>{(view) => <ReviewForm {...{ host, close, view, trust }} />}</Loaded>
    </Dialog>
  )
}

function ReviewForm({ host, close, view, trust }: DialogProps & ViewProps) {
  const { t } = useTranslation('waf', { keyPrefix: 'review' })
  const { mayEdit } = useEditing()
  const { busy, failure, run } = useAction()
  const [accepted, setAccepted] = useState<string[]>([])
  const [block, setBlock] = useState(view.passed > 0)
  const [watch, setWatch] = useState({ ...noWatch, guard: 5 })
  const exclusions = view.proposals.map((one) => one.exclusion).filter((one) => accepted.includes(JSON.stringify(one)))
  const isReady = mayEdit && (block || exclusions.length > 0)
  const apply = async (): Promise<void> => {
    const path = `/waf/review?comment=${encodeURIComponent(t('comment', { host }))}${watchQuery(watch, false)}`
    const request = { body: { host, exclusions, block }, baseRevision: view.revision }
    const { revision } = await call<ApplyResult>('POST', path, request)
    notify(t('done', { revision }))
    close()
    invalidate('revisions', 'audit', 'sites')
    await rebaseDraft()
  }
  return (
    <DialogForm submit={() => void (isReady && !busy && run(apply))}>
      <Text>{t('summary', { hosts: view.hosts.join(', '), passed: view.passed })}</Text>
      {view.passed === 0 && <Status kind="warn">{t('noTraffic')}</Status>}
      {view.unrecorded > 0 && <Status kind="warn">{t('unrecorded', { requests: view.unrecorded })}</Status>}
      {view.uninspected.length > 0 && (
        <Status kind="warn">{t('uninspected', { routes: view.uninspected.join(', ') })}</Status>
      )}
      <EvidenceNodes nodes={view.nodes} />
      <MissingNodes nodes={view.missing} />
      <Checkbox.Group
        label={t('proposals')}
        description={t(view.proposals.length === 0 ? 'none' : 'proposalsHint')}
        value={accepted}
        onChange={setAccepted}
      >
        {view.proposals.map((one) => (
          <div key={JSON.stringify(one.exclusion)} className="h-waf-item" data-testid="waf-proposal">
            <Checkbox
              value={JSON.stringify(one.exclusion)}
              label={localize(one.summary, one.summaryCoded)}
              description={localize(one.givesUp, one.givesUpCoded)}
              disabled={!mayEdit}
            />
            <Support of={one} />
          </div>
        ))}
      </Checkbox.Group>
      {view.setAside.length > 0 && <SetAside view={view} trust={trust} />}
      {mayEdit && (
        <Stack gap="xs">
          <Checkbox label={t('block')} checked={block} onChange={(event) => setBlock(event.currentTarget.checked)} />
          {block && exclusions.length < view.proposals.length && <Status kind="warn">{t('notAccepted')}</Status>}
          <WatchFields value={watch} onChange={setWatch} isScheduled={false} />
        </Stack>
      )}
      <DialogActions close={close} failure={failure}>
        <Button type="submit" loading={busy} disabled={!isReady} data-testid="waf-review-apply">
          {t('apply')}
        </Button>
      </DialogActions>
    </DialogForm>
  )
}

function EvidenceNodes({ nodes }: Pick<WafReviewView, 'nodes'>) {
  const { t } = useTranslation('waf', { keyPrefix: 'review' })
  const format = useFormat()
  return (
    <Stack gap={2}>
      {nodes.map(({ node, sinceEpochMs }) => (
        <Hint key={node}>
          {sinceEpochMs === null ? t('noEvidence', { node }) : t('since', { node, time: format.instant(sinceEpochMs) })}
        </Hint>
      ))}
    </Stack>
  )
}

function SetAside({ view, trust }: ViewProps) {
  const { t } = useTranslation('waf', { keyPrefix: 'review' })
  return (
    <details data-testid="waf-set-aside" open={view.setAside.length <= 3}>
      <summary>{t('setAside', { requests: view.setAside.reduce((total, one) => total + one.requests, 0) })}</summary>
      {view.setAside.map((one, at) => (
        <div key={at} className="h-waf-item">
          <Text>{localize(one.cause, one.causeCoded)}</Text>
          <Support of={one} />
          {one.addresses.length === 1 && one.reason !== 'failed' && one.reason !== 'too-broad' && (
            <RowButton onClick={() => trust(one.addresses[0]!)}>{t('trust')}</RowButton>
          )}
        </div>
      ))}
    </details>
  )
}

function Support({ of }: { readonly of: WafReviewView['proposals' | 'setAside'][number] }) {
  const { t } = useTranslation('waf', { keyPrefix: 'review' })
  const { clients, successes, requests, addresses, examples } = of
  return (
    <Stack gap={2} mt={6}>
      <Hint>
        {t('support', { clients, successes, requests })} {addresses.length > 0 && `(${addresses.join(', ')})`}
      </Hint>
      {examples.map((example) => (
        <span key={example} className="h-mono h-dim">
          {example}
        </span>
      ))}
    </Stack>
  )
}
