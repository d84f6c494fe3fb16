/** The figures of a site over a time range: totals and plots. */
import { useMemo } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Text } from '@mantine/core'
import { keepPreviousData } from '@tanstack/react-query'
import { useGet } from '../../../../../webui/src/api/queries.ts'
import { useFormat, type Quantity } from '../../../../../webui/src/display/format.ts'
import { FailureNote, Panel, Waiting } from '../../../../../webui/src/display/Panel.tsx'
import { Status } from '../../../../../webui/src/display/Status.tsx'
import { useUrlFilter } from '../../../../../webui/src/display/url-filter.ts'
import { Unit } from '../../../../../webui/src/display/Values.tsx'
import { Figure } from '../../../../../webui/src/overview/Summary.tsx'
import TrafficPlot, { type Line } from '../../../../../webui/src/overview/TrafficPlot.tsx'
import { refreshMs } from '../../../../../webui/src/pages/edge/parts.tsx'
import type { SiteTraffic as View } from '../../api-schemas.ts'
import type { page } from './en.ts'
import { featuresInUse, type SiteRoute } from './model.ts'
import { plotData } from './plot-data.ts'
import type { SitePolicy } from '../../../../../webui/src/draft/model/sites.ts'

interface Applied {
  readonly routes: readonly SiteRoute[]
  readonly policies: readonly SitePolicy[]
}

const ranges = ['5m', '1h', '24h'] as const satisfies View['range'][]
const percent = (ratio: number): Quantity => ({ value: (100 * ratio).toFixed(1), unit: '%' })

export function SiteTraffic({ path, ...applied }: Applied & { readonly path: string }) {
  const { t } = useTranslation(['console', 'sites'])
  const format = useFormat()
  const [filter, setFilter] = useUrlFilter(['range'])
  const range = ranges.find((name) => name === filter.range) ?? '1h'
  const {
    data: view,
    error,
    refetch,
  } = useGet<View>(['site-traffic', path, range], `${path}/traffic?range=${range}`, {
    refetchInterval: refreshMs,
    placeholderData: keepPreviousData,
  })
  const failure = error === null ? undefined : <FailureNote error={error} retry={() => void refetch()} />
  if (view === undefined) return <Panel title={t('traffic.title')}>{failure ?? <Waiting lines={6} />}</Panel>
  if (view.sinceEpochMs === null) return <Panel title={t('traffic.title')}>{t('sites:page.historyFull')}</Panel>
  const since = format.instant(Math.max(view.sinceEpochMs, view.fromEpochMs)).slice(0, 16)
  const choice = (
    <Button.Group aria-label={t('traffic.range')} data-testid="traffic-range">
      {ranges.map((name) => (
        <Button
          key={name}
          variant={name === range ? 'filled' : 'default'}
          size="compact-xs"
          aria-pressed={name === range}
          onClick={() => setFilter({ range: name })}
        >
          {t(`traffic.ranges.${name}`)}
        </Button>
      ))}
    </Button.Group>
  )
  return (
    <Panel title={t('traffic.title')} note={t('sites:page.since', { since })} actions={choice} testId="site-traffic">
      {failure}
      <Totals view={view} />
      <Plots view={view} {...applied} />
      {view.missing.length > 0 && (
        <Text mt="xs">
          <Status kind="warn">{t('sites:page.missing', { nodes: view.missing.join(', ') })}</Status>
        </Text>
      )}
    </Panel>
  )
}

function Totals({ view: { totals, cacheHitRatio } }: { readonly view: View }) {
  const { t } = useTranslation('sites', { keyPrefix: 'page' })
  const { count, volume } = useFormat()
  const size = (bytes: number): string => `${volume(bytes).value}\u00a0${volume(bytes).unit}`
  const share = (part: number): string => t('share', { percent: percent(part / Math.max(1, totals.requests)).value })
  const { cacheSavedBytes, compressionSavedBytes } = totals
  const errorRatio =
    totals.serverErrors / Math.max(1, totals.serverErrors, totals.requests - totals.redirectedOrRefused)
  return (
    <dl className="h-strip" data-testid="site-totals">
      <Figure label={t('figures.requests')} note={t('sent', { size: size(totals.bytesOut) })}>
        {count(totals.requests)}
      </Figure>
      <Figure label={t('figures.serverErrors')} note={t('errorShare', { percent: percent(errorRatio).value })}>
        {count(totals.serverErrors)}
      </Figure>
      <Figure
        label={t('figures.cacheHitRatio')}
        note={t('lookups', { hits: count(totals.cacheHits), misses: count(totals.cacheMisses) })}
      >
        {cacheHitRatio === null ? '–' : <Unit {...percent(cacheHitRatio)} />}
      </Figure>
      <Figure
        label={t('figures.saved')}
        note={t('savedBy', { cache: size(cacheSavedBytes), compression: size(compressionSavedBytes) })}
      >
        <Unit {...volume(cacheSavedBytes + compressionSavedBytes)} />
      </Figure>
      <Figure label={t('figures.wafBlocks')} note={share(totals.wafBlocks)}>
        {count(totals.wafBlocks)}
      </Figure>
      <Figure label={t('figures.rateLimited')} note={share(totals.rateLimited)}>
        {count(totals.rateLimited)}
      </Figure>
    </dl>
  )
}

function Plots({ view, routes, policies }: Applied & { readonly view: View }) {
  const { t } = useTranslation(['console', 'sites'])
  const format = useFormat()
  const data = useMemo(() => plotData(view), [view])
  const { waf, rateLimit, cache, compression } = featuresInUse(routes, policies, view.totals)
  const plots = useMemo(() => {
    type Name = keyof typeof page.figures
    const rate = { leastTop: 1, format: (value: number): Quantity => ({ value: format.rate(value), unit: '/s' }) }
    const speed = { leastTop: 1000, format: format.speed }
    const line = (quantity: Name, color: 1 | 2 | 3 | 4): Line => ({
      quantity,
      label: t(`sites:page.figures.${quantity}`),
      color: `--h-plot-${color}`,
    })
    const plot = (name: Name, scale: typeof rate, ...lines: (Line | false)[]) => ({
      title: t(`sites:page.figures.${name}`),
      lines: lines.filter((one) => one !== false),
      ...scale,
    })
    return [
      plot('requests', rate, line('requests', 1)),
      plot('errors', rate, line('serverErrors', 2), line('clientErrors', 4)),
      plot('latency', { leastTop: 10, format: format.latency }, line('latency', 1)),
      plot('throughput', speed, line('bytesOut', 3), line('bytesIn', 4)),
      plot('refused', rate, waf && line('wafBlocks', 2), rateLimit && line('rateLimited', 4)),
      plot('cacheHitRatio', { leastTop: 1, format: percent }, cache && line('cacheHitRatio', 1)),
      plot('saved', speed, cache && line('cacheSavedBytes', 3), compression && line('compressionSavedBytes', 4)),
    ].filter(({ lines }) => lines.length > 0)
  }, [t, format, waf, rateLimit, cache, compression])
  return (
    <div className="h-plots">
      {plots.map((plot) => (
        <TrafficPlot key={plot.title} {...plot} data={data} range={t(`traffic.ranges.${view.range}`)} />
      ))}
    </div>
  )
}
