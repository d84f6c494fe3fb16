/** The topology diagram: boxes that link to their pages, and edges with live rates. */
import '@xyflow/react/dist/base.css'
import './topology.css'
import { createContext, useContext, useEffect, useMemo, useState, type ReactNode } from 'react'
import {
  BaseEdge,
  Controls,
  EdgeLabelRenderer,
  Handle,
  Position,
  ReactFlow,
  ViewportPortal,
  type Edge,
  type EdgeProps,
  type Node,
  type NodeProps,
  type ReactFlowInstance,
} from '@xyflow/react'
import type { TFunction } from 'i18next'
import { useTranslation } from 'react-i18next'
import { ActionIcon } from '@mantine/core'
import { useElementSize } from '@mantine/hooks'
import { IconFocus2 } from '@tabler/icons-react'
import { Link } from 'wouter'
import { useFormat } from '../display/format.ts'
import { Status } from '../display/Status.tsx'
import { MemberActions } from '../members/MemberActions.tsx'
import { Health, LivePoolState, MembersState } from '../overview/health.tsx'
import type { Graph, Line, Part } from './graph.ts'
import { layOut, partHeight, partWidth, type EdgeShape } from './layout.ts'
import { discoveredBy, memberOf, rateOf, type LiveParts } from './live.ts'
import '../words/forwarding.ts'
import { localizeAll } from '../words/localize.ts'

type PartNode = Node<{ readonly part: Part }, 'part'>
type LineEdge = Edge<{ readonly line: Line; readonly shape: EdgeShape }, 'line'>

interface Shown {
  readonly live: LiveParts
  readonly focus: string
  readonly setFocus: (id: string) => void
}
const Context = createContext<Shown | undefined>(undefined)
const useShown = (): Shown => useContext(Context)!

/** The smallest readable zoom. A diagram that is still wider than the page scrolls. */
const leastZoom = 0.75
const margin = 12
/** Room above the diagram for the zoom buttons and the column headings. */
const tools = 62
const headings = {
  vip: 'nav.vips',
  listener: 'nav.listeners',
  route: 'route.title',
  pool: 'nav.pools',
  member: 'word.members',
} as const

const nodeTypes = { part: PartBox }
const edgeTypes = { line: LineWithRate }

export function Diagram({ graph, ...shown }: Shown & { readonly graph: Graph }) {
  const { t } = useTranslation()
  const { ref, width } = useElementSize()
  const [flow, setFlow] = useState<ReactFlowInstance<PartNode, LineEdge>>()
  const layout = useMemo(() => layOut(graph), [graph])
  const nodes = useMemo(
    () =>
      graph.parts.map((part): PartNode => ({
        id: part.id,
        type: 'part',
        data: { part },
        position: layout.places.get(part.id)!,
        width: partWidth,
        height: partHeight,
      })),
    [graph, layout],
  )
  const edges = useMemo(
    () =>
      graph.lines.flatMap((line): LineEdge[] => {
        const shape = layout.edges.get(line.id)
        return shape === undefined
          ? []
          : [{ id: line.id, type: 'line', source: line.from, target: line.to, data: { line, shape } }]
      }),
    [graph, layout],
  )
  const zoom = Math.max(leastZoom, Math.min(1, (width - 2 * margin) / layout.width))
  const canvas = {
    width: Math.max(width, layout.width * zoom + 2 * margin),
    height: layout.height * zoom + tools + 2 * margin,
  }
  useEffect(
    () => void flow?.setViewport({ x: Math.max(margin, (canvas.width - layout.width * zoom) / 2), y: tools, zoom }),
    [flow, canvas.width, layout.width, zoom],
  )
  return (
    <div ref={ref} className="t-scroll">
      {width > 0 && (
        <Context value={shown}>
          <div
            style={canvas}
            role="group"
            aria-label={t('topology.picture', { count: graph.parts.length })}
            data-testid="topology-picture"
          >
            <ReactFlow
              nodes={nodes}
              edges={edges}
              nodeTypes={nodeTypes}
              edgeTypes={edgeTypes}
              onInit={setFlow}
              nodesDraggable={false}
              nodesConnectable={false}
              nodesFocusable={false}
              edgesFocusable={false}
              elementsSelectable={false}
              zoomOnScroll={false}
              zoomOnDoubleClick={false}
              preventScrolling={false}
              minZoom={0.3}
              maxZoom={2}
              ariaLabelConfig={{
                'handle.ariaLabel': '',
                'controls.ariaLabel': t('topology.zoom'),
                'controls.zoomIn.ariaLabel': t('topology.zoomIn'),
                'controls.zoomOut.ariaLabel': t('topology.zoomOut'),
                'controls.fitView.ariaLabel': t('topology.zoomAll'),
              }}
            >
              <ViewportPortal>
                {layout.columns.map(({ kind, x }) => (
                  <div key={kind} className="t-heading" style={{ left: x }} data-testid="topology-heading">
                    {t(headings[kind])}
                  </div>
                ))}
              </ViewportPortal>
              <Controls
                showInteractive={false}
                position="top-right"
                orientation="horizontal"
                fitViewOptions={{ maxZoom: 1, padding: 0.02 }}
              />
            </ReactFlow>
          </div>
        </Context>
      )}
    </div>
  )
}

function PartBox({ data: { part } }: NodeProps<PartNode>) {
  const { t } = useTranslation()
  const { live, focus, setFocus } = useShown()
  const name = nameOf(part, t)
  return (
    <div className="t-part nodrag nopan" data-kind={part.kind} data-focused={focus === part.id} data-part={part.id}>
      <Handle type="target" position={Position.Left} isConnectable={false} aria-hidden />
      <Handle type="source" position={Position.Right} isConnectable={false} aria-hidden />
      <div className="t-name">
        <span className="h-hidden">{part.kind === 'route' ? t('routeTest.route') : t(`word.${part.kind}`)} </span>
        <Link href={part.href} title={part.server === undefined ? name : `${name} (${part.server})`}>
          {name}
        </Link>
        {part.server !== undefined && <span className="h-dim"> {part.server}</span>}
      </div>
      <div className="t-state">{stateOf(part, live, t)}</div>
      {part.kind === 'member' && part.name !== '' && <MemberActions menu pool={part.of} member={part.name} />}
      {focus !== part.id && (
        <ActionIcon
          className="t-focus"
          size={24}
          aria-label={t('topology.focus', { name })}
          title={t('topology.focus', { name })}
          onClick={() => setFocus(part.id)}
        >
          <IconFocus2 size={15} stroke={1.7} />
        </ActionIcon>
      )}
    </div>
  )
}

function nameOf({ name, members }: Part, t: TFunction): string {
  if (members !== undefined) return t('topology.members', { count: members })
  return name === '' ? t('topology.rest') : name
}

function stateOf(part: Part, live: LiveParts, t: TFunction): ReactNode {
  const off = '–'
  switch (part.kind) {
    case 'vip': {
      const now = live.vips.get(part.name)
      return now === undefined ? (
        off
      ) : now.holder === '' ? (
        <Status kind="bad">{t('vip.nobody')}</Status>
      ) : (
        <Status kind={now.error === '' ? 'ok' : 'warn'}>{(now.holders ?? [now.holder]).join(', ')}</Status>
      )
    }
    case 'listener': {
      const now = live.listeners.get(part.name)
      return now === undefined ? (
        off
      ) : now.problems.length > 0 ? (
        <span title={localizeAll(now.problems, now.problemsCoded).join(' · ')}>
          <Status kind="bad">{localizeAll(now.problems, now.problemsCoded).join(' · ')}</Status>
        </span>
      ) : (
        <Status kind="ok">
          {now.protocol.toUpperCase()} {now.port}
          {part.modes?.map((mode) => ` · ${t(`short.${mode}`, { ns: 'forwarding' })}`)}
        </Status>
      )
    }
    case 'route':
      return part.name === '' ? (
        <span className="h-dim">{t('listener.defaultPool')}</span>
      ) : (
        <span className="h-dim" title={part.takes}>
          {part.answers === undefined ? (part.takes ?? '') : `${t(`route.${part.answers}`)} ${part.takes ?? ''}`}
        </span>
      )
    case 'pool': {
      const now = live.pools.get(part.name)
      return now === undefined ? off : <LivePoolState pool={now} />
    }
    case 'member': {
      const pool = live.pools.get(part.of)
      if (part.members !== undefined && pool !== undefined) return <LivePoolState pool={pool} />
      const found = discoveredBy(live, part.of, part.name)
      if (found !== undefined) return <MembersState members={found} />
      const now = memberOf(live, part.of, part.name)
      return now === undefined ? (
        off
      ) : (
        <Health health={now.health} slow={now.slow} standby={now.standby} failure={now.failure} />
      )
    }
  }
}

/** Error rates that round to zero are not shown. */
const leastErrors = 0.05

function LineWithRate({ id, data }: EdgeProps<LineEdge>) {
  const { t } = useTranslation()
  const format = useFormat()
  const { live } = useShown()
  const { line, shape } = data!
  const rates = rateOf(line, live)
  const failing = rates !== undefined && rates.errorsPerSecond >= leastErrors
  const flows = rates === undefined ? (line.share ?? 0) > 0 : rates.requestsPerSecond > 0
  return (
    <>
      <BaseEdge
        id={id}
        path={shape.path}
        className={`t-line ${flows ? 't-flows' : ''} ${failing ? 't-failing' : ''} ${line.copies === true ? 't-copies' : ''}`}
      />
      <EdgeLabelRenderer>
        <div
          className="t-rate"
          style={{ transform: `translate(-50%, -50%) translate(${shape.label.x}px, ${shape.label.y}px)` }}
        >
          {line.copies === true
            ? t('topology.copies')
            : line.share !== undefined
              ? `${Math.round(line.share * 10) / 10} %`
              : rates !== undefined && rates.requestsPerSecond > 0
                ? `${format.rate(rates.requestsPerSecond)} /s`
                : ''}
          {failing && (
            <span className="h-status-bad">{t('topology.errors', { rate: format.rate(rates.errorsPerSecond) })}</span>
          )}
        </div>
      </EdgeLabelRenderer>
    </>
  )
}
