/** Plots one kind of traffic over time. All plots of a page share their cursor, and dragging across one zooms in. */
import 'uplot/dist/uPlot.min.css'
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react'
import { useTranslation } from 'react-i18next'
import { useComputedColorScheme } from '@mantine/core'
import uPlot from 'uplot'
import type { ChartEvent } from '../../../node/api/contract/types.ts'
import { useFormat, type Quantity } from '../display/format.ts'
import { eventColors } from './ChartEvents.tsx'

export interface Line {
  readonly label: string
  /** The key of its values in `PlotData`. */
  readonly quantity: string
  /** Name of a colour of the theme. */
  readonly color: '--h-plot-1' | '--h-plot-2' | '--h-plot-3' | '--h-plot-4'
}
/** Values by quantity, one for each instant; null: a gap. */
export interface PlotData {
  readonly atEpochMs: readonly number[]
  readonly values: Readonly<Record<string, readonly (number | null)[]>>
  readonly events: readonly ChartEvent[]
  readonly fromEpochMs: number
  readonly untilEpochMs: number
  /** The last value is the current one. */
  readonly isLive: boolean
}

export interface TrafficPlotProps {
  readonly title: string
  readonly lines: readonly Line[]
  /** The lines are the recorded values, the forecast, and the lower and upper edge of its band. */
  readonly isForecast?: boolean
  readonly data: PlotData
  /** The range in words. */
  readonly range: string
  /** The scale reaches at least this high, so that a quiet cluster looks quiet. */
  readonly leastTop: number
  readonly format: (value: number) => Quantity
  /** Left out: the plot cannot be zoomed. */
  readonly zoom?: (fromEpochMs: number, untilEpochMs: number) => void
}

/** The latest props, for uPlot's callbacks, so that the plot need not be recreated. */
interface Latest {
  readonly data: uPlot.AlignedData
  readonly events: readonly ChartEvent[]
  readonly format: (value: number) => Quantity
  readonly instant: (epochMs: number) => string
  readonly range: [number, number]
  readonly zoom: TrafficPlotProps['zoom']
}

const plotHeight = 150
const daySeconds = 86_400
/** Tick intervals of the time axis, in seconds. */
const timeSteps = [
  1,
  5,
  10,
  30,
  60,
  120,
  300,
  600,
  1800,
  3600,
  7200,
  10_800,
  21_600,
  43_200,
  daySeconds,
  2 * daySeconds,
  5 * daySeconds,
]
/** A selection narrower than this many pixels counts as a click. */
const minSelectionPixels = 6

/** Shortens `2026-11-24 08:51:44` to the label for ticks that are `step` seconds apart. */
function tickLabel(instant: string, step: number): string {
  if (step < 60) return instant.slice(11)
  return step >= daySeconds || instant.slice(11, 16) === '00:00' ? instant.slice(5, 10) : instant.slice(11, 16)
}

const binarySteps = Array.from({ length: 50 }, (_, power) => 2 ** power)

/** Finds isolated values between two gaps. No line reaches them, so they are drawn as points. */
function isolatedIndexes(values: ArrayLike<number | null | undefined>): number[] {
  return Array.from(values).flatMap((value, at) =>
    value != null && values[at - 1] == null && values[at + 1] == null ? [at] : [],
  )
}

/** A dashed vertical line for each event. */
function drawEvents(plot: uPlot, events: readonly ChartEvent[], color: (name: string) => string): void {
  const { ctx, bbox } = plot
  ctx.save()
  ctx.lineWidth = devicePixelRatio
  ctx.setLineDash([4 * devicePixelRatio, 3 * devicePixelRatio])
  for (const { atEpochMs, kind } of events) {
    const x = Math.round(plot.valToPos(atEpochMs / 1000, 'x', true))
    ctx.strokeStyle = color(eventColors[kind])
    ctx.beginPath()
    ctx.moveTo(x, bbox.top)
    ctx.lineTo(x, bbox.top + bbox.height)
    ctx.stroke()
  }
  ctx.restore()
}

/** The settings whose change requires a new plot. */
interface PlotStyle {
  /** The colour names of the lines, separated by commas. */
  readonly colors: string
  readonly leastTop: number
  readonly isForecast: boolean
}

/** The options of uPlot, with the colours of the current theme. */
function plotOptions(
  box: HTMLElement,
  { colors, leastTop, isForecast }: PlotStyle,
  latest: { readonly current: Latest },
  setCursorIndex: (index: number | null) => void,
): uPlot.Options {
  const style = getComputedStyle(document.documentElement)
  const color = (name: string) => style.getPropertyValue(name).trim()
  const font = `11px ${style.getPropertyValue('--mantine-font-family')}`
  const axis = {
    stroke: color('--mantine-color-dimmed'),
    font,
    grid: { stroke: color('--h-plot-grid'), width: 1 },
    ticks: { show: false },
  }
  return {
    width: Math.max(120, box.clientWidth),
    height: plotHeight,
    padding: [8, 16, 0, 0],
    legend: { show: false },
    cursor: {
      // Synchronize the cursor between plots, but not the selection.
      sync: { key: 'traffic', filters: { pub: (type) => type === 'mousemove' || type === 'mouseleave' } },
      y: false,
      drag: { x: latest.current.zoom !== undefined, y: false, setScale: false, dist: minSelectionPixels },
      points: { size: 6 },
    },
    hooks: {
      draw: [(self) => drawEvents(self, latest.current.events, color)],
      setCursor: [(self) => setCursorIndex(self.cursor.idx ?? null)],
      setSelect: [
        (self) => {
          const { left, width } = self.select
          if (width < minSelectionPixels) return
          self.setSelect({ left: 0, top: 0, width: 0, height: 0 }, false)
          latest.current.zoom?.(self.posToVal(left, 'x') * 1000, self.posToVal(left + width, 'x') * 1000)
        },
      ],
    },
    scales: {
      x: { time: true, range: () => latest.current.range },
      y: { range: (_self, _low, high) => [0, Math.max(leastTop, (high ?? 0) * 1.1)] },
    },
    axes: [
      {
        ...axis,
        size: 22,
        space: 70,
        values: (_self, splits, _axis, _space, step) =>
          splits.map((split) => tickLabel(latest.current.instant(split * 1000), step)),
        incrs: timeSteps,
      },
      {
        ...axis,
        size: 66,
        space: 34,
        // Binary tick intervals, so that memory labels are round numbers.
        ...(latest.current.format(2 ** 20).unit === 'MiB' ? { incrs: binarySteps } : {}),
        values: (_self, splits) =>
          splits.map((split) => {
            const { value, unit } = latest.current.format(split)
            return `${value} ${unit}`
          }),
      },
    ],
    bands: isForecast ? [{ series: [4, 3], fill: `${color(colors.split(',')[1]!)}33` }] : [],
    series: [
      {},
      ...colors
        .split(',')
        .map((name, index) => ({
          stroke: color(name),
          width: 1.5,
          points: {
            show: false,
            size: 4,
            filter: (self: uPlot, series: number) => isolatedIndexes(self.data[series] ?? []),
          },
          ...(index === 0 ? { fill: `${color(name)}1f` } : {}),
          ...(isForecast && index === 1 ? { dash: [6, 4] } : {}),
          ...(isForecast && index > 1 ? { stroke: `${color(name)}33` } : {}),
        })),
    ],
  }
}

export default function TrafficPlot(props: TrafficPlotProps) {
  const { t } = useTranslation()
  const format = useFormat()
  const scheme = useComputedColorScheme('light')
  const container = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot>(undefined)
  const [cursorIndex, setCursorIndex] = useState<number | null>(null)
  const { lines, data: given, leastTop, isForecast = false } = props
  const data = useMemo<uPlot.AlignedData>(
    () => [
      given.atEpochMs.map((epochMs) => epochMs / 1000),
      ...lines.map(({ quantity }) => [...(given.values[quantity] ?? [])]),
    ],
    [given, lines],
  )
  const latest = useRef<Latest>({
    data: [[]],
    events: [],
    format: props.format,
    instant: format.instant,
    range: [0, 1],
    zoom: props.zoom,
  })
  useLayoutEffect(() => {
    latest.current = {
      data,
      events: given.events,
      format: props.format,
      instant: format.instant,
      range: [given.fromEpochMs / 1000, given.untilEpochMs / 1000],
      zoom: props.zoom,
    }
  })
  const colors = lines.map((line) => line.color).join()

  useEffect(() => {
    const box = container.current
    if (box === null) return
    const options = plotOptions(box, { colors, leastTop, isForecast }, latest, setCursorIndex)
    const chart = new uPlot(options, latest.current.data, box)
    plot.current = chart
    const observer = new ResizeObserver(() =>
      chart.setSize({ width: Math.max(120, box.clientWidth), height: plotHeight }),
    )
    observer.observe(box)
    return () => {
      observer.disconnect()
      chart.destroy()
      plot.current = undefined
    }
  }, [scheme, colors, leastTop, isForecast])

  useEffect(() => plot.current?.setData(data), [data])

  const first = given.values[lines[0]?.quantity ?? ''] ?? []
  // Without a cursor, a forecast shows its first step.
  const newest = isForecast
    ? given.values[lines[1]!.quantity]!.findIndex((value) => value !== null)
    : first.findLastIndex((value) => value !== null)
  const shownAt = cursorIndex === null || cursorIndex >= given.atEpochMs.length ? newest : cursorIndex
  const isNow = given.isLive && cursorIndex === null && newest === first.length - 1
  const instant = format.instant(given.atEpochMs[shownAt] ?? given.untilEpochMs)
  const time = isNow
    ? t('traffic.now')
    : given.untilEpochMs - given.fromEpochMs > 2 * 3600_000
      ? instant.slice(5, 16)
      : instant.slice(11)
  const shown = lines.flatMap((line) => {
    const value = given.values[line.quantity]?.[shownAt] ?? null
    if (isForecast && value === null) return []
    return { line, ...(value === null ? { value: '–', unit: '' } : props.format(value)) }
  })
  const spoken = shown.map(({ line, value, unit }) => `${line.label} ${value} ${unit}`).join(', ')
  return (
    <div className="h-plot">
      <div className="h-plot-head">
        <span className="h-plot-title">{props.title}</span>
        <span className="h-plot-values" style={isForecast ? { flexWrap: 'wrap' } : undefined}>
          {shown.map(({ line, value, unit }) => (
            <span key={line.label}>
              {!(isForecast && lines.indexOf(line) > 1) && (
                <i style={{ background: `var(${line.color})` }} aria-hidden />
              )}
              {lines.length > 1 ? `${line.label} ` : ''}
              <strong>{value}</strong> <span className="h-unit">{unit}</span>
            </span>
          ))}
          <span className="h-plot-at">{time}</span>
        </span>
      </div>
      <div
        ref={container}
        className="h-plot-canvas"
        role="img"
        aria-label={t('traffic.spoken', { title: props.title, range: props.range, at: time, values: spoken })}
      />
    </div>
  )
}
