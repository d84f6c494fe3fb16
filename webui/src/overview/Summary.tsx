/** The top of the Overview: the traffic and redundancy states, and the totals of the cluster. */
import type { ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import type { ClusterOverview } from '../../../node/api/contract/types.ts'
import { useFormat } from '../display/format.ts'
import { Rate, Speed } from '../display/Values.tsx'
import { PageLink } from '../display/Text.tsx'
import { localize } from '../words/localize.ts'
import { OverallState } from './health.tsx'
import { ErrorRate } from './service-columns.tsx'

export function Summary({ overview }: { readonly overview: ClusterOverview }) {
  const { t } = useTranslation()
  const format = useFormat()
  const { nodes, vips, listeners, revision, state } = overview
  const serving = nodes.filter((node) => node.role === 'node')
  const applied = serving.filter((node) => (node.report?.revisionInForce ?? -1) >= revision).length
  const reachable = nodes.filter((node) => node.reachable).length
  const held = vips.filter((vip) => vip.holder !== '').length
  const gaps = state?.traffic.notChecked?.map(({ text, textCoded }) => localize(text, textCoded)).join('\n')
  const last = overview.traffic.at(-1)
  let [requests, errors, redirectedOrRefused] = [0, 0, 0]
  for (const { service, requestsPerSecond } of listeners) {
    requests += service?.requestsPerSecond || requestsPerSecond
    errors += service?.serverErrorsPerSecond ?? 0
    redirectedOrRefused += service?.redirectedOrRefusedPerSecond ?? 0
  }
  return (
    <dl
      className="h-strip"
      data-testid="cluster-state"
      data-traffic={state?.traffic.state}
      data-redundancy={state?.redundancy.state}
    >
      <Figure
        label={t('traffic.title')}
        note={
          <>
            {t('overview.vipsHeld', { held, all: vips.length })}
            {gaps && <div title={gaps}>{t('overview.partlyChecked')}</div>}
          </>
        }
      >
        <OverallState state={state?.traffic.state} />
      </Figure>
      <Figure label={t('overview.redundancy')} note={t('overview.reachable', { reachable, all: nodes.length })}>
        <OverallState state={state?.redundancy.state} />
      </Figure>
      <Figure
        label={t('column.requests')}
        note={t('overview.connections', { open: format.count(last?.connections ?? 0) })}
      >
        <Rate value={requests} />
      </Figure>
      <Figure label={t('overview.errorRate')} note={t('overview.errors', { rate: format.rate(errors) })}>
        <ErrorRate ratio={errors === 0 ? 0 : errors / Math.max(errors, requests - redirectedOrRefused)} />
      </Figure>
      <Figure
        label={t('overview.throughput')}
        note={
          <>
            {t('column.in')} <Speed value={last?.bytesInPerSecond ?? 0} />
          </>
        }
      >
        <Speed value={last?.bytesOutPerSecond ?? 0} />
      </Figure>
      <Figure label={t('overview.revision')} note={t('overview.inForce', { count: applied, all: serving.length })}>
        <PageLink href={`/revisions/${revision}`} inherit>
          {revision}
        </PageLink>
      </Figure>
    </dl>
  )
}

export function Figure({
  label,
  note,
  children,
}: {
  readonly label: string
  readonly note: ReactNode
  readonly children: ReactNode
}) {
  return (
    <div>
      <dt>{label}</dt>
      <dd>{children}</dd>
      <dd className="h-strip-note">{note}</dd>
    </div>
  )
}
