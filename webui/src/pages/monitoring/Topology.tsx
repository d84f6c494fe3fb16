/** How requests reach the servers: the applied configuration as a diagram and a table, with live rates and health. */
import { useDeferredValue, useMemo, type ReactNode } from 'react'
import { useTranslation } from 'react-i18next'
import { Button, Group } from '@mantine/core'
import { IconFocus2, IconSearch, IconX } from '@tabler/icons-react'
import { Link, useLocation, useSearch } from 'wouter'
import type { ExpandedDocument, PoolView } from '../../../../node/api/contract/types.ts'
import { useOverview } from '../../api/queries.ts'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { EmptyState, FailureNote, PageHead, Panel, Waiting } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { Rate } from '../../display/Values.tsx'
import { LiteralInput } from '../../display/Form.tsx'
import { Hint, PageLink } from '../../display/Text.tsx'
import { PanelButton } from '../../display/Allowed.tsx'
import { useEditing } from '../../draft/document.tsx'
import { MemberActions } from '../../members/MemberActions.tsx'
import { Health, LivePoolState } from '../../overview/health.tsx'
import { Diagram } from '../../topology/Diagram.tsx'
import { chosenOf, graphOf, serverLabel, type Graph, type Part } from '../../topology/graph.ts'
import { livePartsOf, rateOf, type LiveParts } from '../../topology/live.ts'
import { waysOf, type Way } from '../../topology/rows.ts'
import { urgentOf } from '../../topology/urgent.ts'
import { severityOf } from '../../overview/severity.ts'

/** A larger diagram is unreadable and slow to render. */
const partsDrawn = 150
const membersNamed = 6

export function Topology() {
  const { t } = useTranslation()
  const { current, failure, retry } = useEditing()
  if (current !== undefined) return <Loaded document={current.document} />
  return (
    <>
      <PageHead title={t('nav.topology')} />
      <Panel>{failure === null ? <Waiting /> : <FailureNote error={failure} retry={retry} />}</Panel>
    </>
  )
}

function Loaded({ document }: { readonly document: ExpandedDocument }) {
  const { t } = useTranslation()
  const [, navigate] = useLocation()
  const query = new URLSearchParams(useSearch())
  const focus = query.get('focus') ?? ''
  const typed = query.get('filter') ?? ''
  const filter = useDeferredValue(typed)
  const overview = useOverview().data
  const live = useMemo(() => livePartsOf(overview), [overview])
  const expandedPool = focus.startsWith('pool/') ? focus.slice('pool/'.length) : ''
  const whole = useMemo(() => graphOf(document, expandedPool), [document, expandedPool])
  const graph = useMemo(() => chosenOf(whole, focus, filter), [whole, focus, filter])
  const show = (next: { readonly focus?: string; readonly filter?: string }, replace = false) => {
    const search = new URLSearchParams()
    for (const [key, value] of Object.entries({ focus, filter: typed, ...next }))
      if (value !== '') search.set(key, value)
    navigate(`/topology${search.size === 0 ? '' : `?${search.toString()}`}`, { replace })
  }
  const setFocus = (id: string) => show({ focus: id, filter: '' })
  const none = document.listeners.length === 0 && document.pools.length === 0 && document.vips.length === 0
  return (
    <>
      <PageHead title={t('nav.topology')} note={t('topology.note')} />
      {none ? (
        <Panel>
          <EmptyState title={t('listener.none')} next={t('listener.nonePoolFirst')}>
            <Button component={Link} href="/pools">
              {t('pool.goTo')}
            </Button>
          </EmptyState>
        </Panel>
      ) : (
        <>
          <Group gap="sm" mb="sm">
            <LiteralInput
              w={280}
              aria-label={t('topology.filter')}
              placeholder={t('topology.filter')}
              leftSection={<IconSearch size={14} aria-hidden />}
              value={typed}
              onChange={(value) => show({ filter: value }, true)}
              data-testid="topology-filter"
            />
            {focus !== '' && (
              <Button
                variant="default"
                leftSection={<IconFocus2 size={15} aria-hidden />}
                rightSection={<IconX size={14} aria-hidden />}
                aria-label={t('topology.all', { name: spoken(focus) })}
                onClick={() => show({ focus: '' })}
                data-testid="topology-all"
              >
                {t('topology.focused', { name: spoken(focus) })}
              </Button>
            )}
            <Hint role="status">{t('topology.count', { count: graph.parts.length })}</Hint>
          </Group>
          <Panel flush testId="topology">
            {graph.parts.length === 0 ? (
              <EmptyState title={t('table.noMatch')} next={t('topology.noMatchNext')}>
                <Button variant="default" onClick={() => show({ focus: '', filter: '' })}>
                  {t('topology.showAll')}
                </Button>
              </EmptyState>
            ) : graph.parts.length > partsDrawn ? (
              <TooMany graph={graph} live={live} setFocus={setFocus} />
            ) : (
              <Diagram graph={graph} live={live} focus={focus} setFocus={setFocus} />
            )}
          </Panel>
          <Ways graph={graph} live={live} />
        </>
      )}
    </>
  )
}

/** Removes the kind from an id: `route/web/api` becomes `web/api`. */
const spoken = (id: string): string => id.slice(id.indexOf('/') + 1).replace(/\/$/, '')

/** Replaces a diagram that is too large with starting points: failing objects first, then the busiest. */
function TooMany({
  graph,
  live,
  setFocus,
}: {
  readonly graph: Graph
  readonly live: LiveParts
  readonly setFocus: (id: string) => void
}) {
  const { t } = useTranslation()
  return (
    <EmptyState title={t('topology.tooMany', { count: graph.parts.length })} next={t('topology.tooManyNext')}>
      {urgentOf(graph, live).map(({ part, isWrong }) => (
        <PanelButton key={part.id} onClick={() => setFocus(part.id)} data-testid="topology-begin">
          {isWrong ? <Status kind="bad">{part.name}</Status> : part.name}
        </PanelButton>
      ))}
    </EmptyState>
  )
}

function Ways({ graph, live }: { readonly graph: Graph; readonly live: LiveParts }) {
  const { t } = useTranslation()
  const ways = useMemo(() => waysOf(graph), [graph])
  const to = (part: Part | undefined): ReactNode =>
    part === undefined ? (
      <span className="h-dim">–</span>
    ) : (
      <PageLink href={part.href}>{part.name === '' ? t('topology.rest') : part.name}</PageLink>
    )
  const rate = ({ last }: Way) => (last === undefined ? undefined : rateOf(last, live))
  const columns: Column<Way>[] = [
    { title: t('word.vip'), cell: ({ vip }) => to(vip) },
    { title: t('word.listener'), cell: ({ listener }) => to(listener) },
    {
      title: t('routeTest.route'),
      cell: ({ route }) =>
        route?.answers === undefined ? (
          to(route)
        ) : (
          <>
            {to(route)} <span className="h-dim">{t(`route.${route.answers}`)}</span>
          </>
        ),
    },
    {
      title: t('word.pool'),
      cell: ({ pool, last }) => (
        <>
          {to(pool)}
          {last?.share !== undefined && ` ${Math.round(last.share * 10) / 10} %`}
          {last?.copies === true && <span className="h-dim"> {t('topology.copies')}</span>}
        </>
      ),
    },
    {
      title: t('word.members'),
      cell: ({ pool }) => (pool === undefined ? '–' : <Members pool={live.pools.get(pool.name)} />),
    },
    { title: t('column.requests'), numeric: true, cell: (way) => rated(rate(way)?.requestsPerSecond) },
    {
      title: t('column.errors'),
      numeric: true,
      cell: (way) => (
        <span className={(rate(way)?.errorsPerSecond ?? 0) >= 0.05 ? 'h-status-bad' : ''}>
          {rated(rate(way)?.errorsPerSecond)}
        </span>
      ),
    },
  ]
  return (
    <Panel title={t('topology.ways')} note={t('topology.waysNote')} flush>
      <DataTable
        caption={t('topology.ways')}
        columns={columns}
        rows={ways}
        rowKey={({ id }) => id}
        severity={({ pool }) => severityOf(pool && live.pools.get(pool.name))}
        pageSize={25}
        minWidth={760}
        testId="topology-ways"
      />
    </Panel>
  )
}

const rated = (value: number | undefined): ReactNode => (value === undefined ? '–' : <Rate value={value} />)

function Members({ pool }: { readonly pool: PoolView | undefined }) {
  if (pool === undefined) return '–'
  if (pool.members.length === 0 || pool.members.length > membersNamed) return <LivePoolState pool={pool} />
  return (
    <span className="h-inline" style={{ columnGap: 14 }}>
      {pool.members.map((member) => (
        <span key={member.name} className="h-inline">
          {member.name} <span className="h-dim">{serverLabel(member)}</span>{' '}
          <Health health={member.health} slow={member.slow} standby={member.standby} failure={member.failure} />
          <MemberActions menu pool={pool.name} member={member.name} />
        </span>
      ))}
    </span>
  )
}
