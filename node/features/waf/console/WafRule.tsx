/** A rule that matched a request, with the button that applies its exclusion as a revision. */
import { useTranslation } from 'react-i18next'
import type { ApplyResult, ConfigurationDocument } from '../../../api/contract/types.ts'
import type { WafEventsView } from '../api-schemas.ts'
import { call } from '../../../../webui/src/api/client.ts'
import { RowAction } from '../../../../webui/src/display/Allowed.tsx'
import { notify } from '../../../../webui/src/display/notify.ts'
import { useFailureText } from '../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../webui/src/display/Status.tsx'
import { useAction } from '../../../../webui/src/display/use-action.ts'
import { useEditing } from '../../../../webui/src/draft/document.tsx'
import { rebaseDraft } from '../../../../webui/src/draft/rebase-draft.ts'
import { placeOf } from '../../../../webui/src/pages/edge/parts.tsx'
import { inherit } from '../../../config/inheritance/inherit.ts'
import { coveringPaths } from '../../../config/inheritance/levels.ts'

type Waf = ConfigurationDocument['listeners'][number]['waf']
type WafEvent = WafEventsView['events'][number]
type Exclusion = NonNullable<WafEvent['rules'][number]['exclusion']>

/** Whether `stored` is the offered exclusion, or is the same for every host. */
const covers = (stored: Exclusion, offered: Exclusion): boolean =>
  (['rule', 'tag', 'freeText', 'files', 'path', 'pathPattern', 'target'] as const).every(
    (field) => stored[field] === offered[field],
  ) &&
  (stored.maxInspectedBytes ?? 0) >= (offered.maxInspectedBytes ?? 0) &&
  (['method', 'contentType'] as const).every((field) => (stored[field] ?? offered[field]) === offered[field]) &&
  (stored.host === undefined || stored.host.toLowerCase() === offered.host)

function scopeKey(exclusion: Exclusion | null): `scope${'Files' | 'FreeText' | 'Limit' | 'Rule' | 'Target'}` {
  if (exclusion?.maxInspectedBytes !== undefined) return 'scopeLimit'
  if (exclusion?.files === true) return 'scopeFiles'
  if (exclusion?.freeText !== undefined) return 'scopeFreeText'
  return exclusion?.target === undefined ? 'scopeRule' : 'scopeTarget'
}

export function WafRule({ event, rule }: { readonly event: WafEvent; readonly rule: WafEvent['rules'][number] }) {
  const { t } = useTranslation(['console', 'waf'])
  const { current, mayEdit } = useEditing()
  const { busy, failure, run } = useAction()
  const failureText = useFailureText()
  const { id, exclusion } = rule
  const listener = current?.document.listeners.find(({ name }) => name === event.listener)
  const route = listener?.routes.find(({ name }) => name === event.route)
  // The route may have been renamed or removed since the event.
  const waf = route === undefined && event.route !== '' ? undefined : inherit<Waf>('waf', [listener, route])
  const own = event.route === '' ? listener?.defaultPoolWafExclusions : route?.wafExclusions
  const site = current?.document.sites?.find(({ name }) => name === event.site)
  // The exclusions of a path hold only below it.
  const paths = coveringPaths({ paths: site?.paths ?? [] }, { path: event.path, exact: true })
  const settings = site === undefined ? [waf] : [site, route, ...paths].map((one) => one?.waf)
  const inherited = inherit<Waf>('waf', [listener, site, route, ...paths])
  const stored = [...(inherited?.exclusions ?? []), ...(own ?? [])]
  const isExcluded = exclusion !== null && stored.some((one) => covers(one, exclusion))
  const isOffered = mayEdit && exclusion !== null && settings.some((one) => one && one.enabled !== false) && !isExcluded
  const path = `${exclusion?.host ?? ''}${exclusion?.pathPattern ?? exclusion?.path ?? '/'}`
  const scope = t(`waf:${scopeKey(exclusion)}`, {
    path,
    target: exclusion?.freeText ?? exclusion?.target ?? '',
    requests: [exclusion?.method, exclusion?.contentType].filter(Boolean).join(' '),
    kibibytes: (exclusion?.maxInspectedBytes ?? 0) / 1024,
  })
  const isOfRule = exclusion?.rule !== undefined

  const exclude = async (): Promise<void> => {
    if (current === undefined) return
    const comment = encodeURIComponent(
      t(isOfRule ? 'waf:comment' : 'waf:addComment', { rule: id, listener: site?.name ?? placeOf(event) }),
    )
    const { revision } = await call<ApplyResult>('POST', `/waf/exclusions?comment=${comment}`, {
      body: { ...(site ? { site: site.name } : { listener: event.listener, route: event.route }), exclusion },
      baseRevision: current.revision,
    })
    notify(t(isOfRule ? 'waf:done' : 'waf:review.done', { rule: id, revision }))
    await rebaseDraft()
  }
  return (
    <li data-testid={`waf-rule-${id}`}>
      <span className="h-mono">{id}</span>
      <span className="h-edge-text">
        {rule.message} <span className="h-mono h-dim h-edge-text">{rule.target}</span>
      </span>
      {failure === undefined ? (
        <span className="h-dim h-edge-text">{(isOffered || isExcluded) && scope}</span>
      ) : (
        <span role="alert">
          <Status kind="bad">{failureText(failure)}</Status>
        </span>
      )}
      <span>
        {isExcluded && <Status kind="ok">{t('waf:excluded')}</Status>}
        {isOffered && (
          <RowAction
            loading={busy}
            blocked={site ? undefined : listener?.managedBy && t('object.managed', { owner: listener.managedBy })}
            label={isOfRule ? t('waf:excludeOf', { rule: id, scope }) : `${t('waf:exclude')}. ${scope}`}
            onClick={() => void run(exclude)}
          >
            {t('waf:exclude')}
          </RowAction>
        )}
      </span>
    </li>
  )
}
