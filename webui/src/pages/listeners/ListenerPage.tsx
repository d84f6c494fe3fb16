/** Editor of one listener: where it listens, its ordered routes, timeouts and limits. */
import { useState } from 'react'
import { useTranslation } from 'react-i18next'
import { Group, Text } from '@mantine/core'
import { IconAdjustments, IconArrowDown, IconArrowUp } from '@tabler/icons-react'
import type { ExpandedDocument, Listener, Route } from '../../../../node/api/contract/types.ts'
import { useOverviewPart } from '../../api/queries.ts'
import { AddButton } from '../../display/Allowed.tsx'
import { DataTable, type Column } from '../../display/DataTable.tsx'
import { useFormat } from '../../display/format.ts'
import { EmptyState, FieldGrid, Panel } from '../../display/Panel.tsx'
import { Status } from '../../display/Status.tsx'
import { Rate, Speed, ServerErrors } from '../../display/Values.tsx'
import { invalidIndexes, useEditing, useProblem } from '../../draft/document.tsx'
import { bindListener, bindFields } from '../../draft/bind.ts'
import { ChoiceField, DurationField, ListField, NumberField, RemoveButton, TextField } from '../../draft/Fields.tsx'
import { SchemaField } from '../../draft/SchemaField.tsx'
import { FoldingPanel } from '../../draft/Fold.tsx'
import { ObjectPage } from '../../draft/ObjectPage.tsx'
import { SiteLinks, useOrigin, useSitesOn } from '../../draft/SiteMark.tsx'
import { namesListener } from '../../draft/model/sites.ts'
import { TcpKeepalive } from '../../draft/TcpKeepalive.tsx'
import { portAfter, portOrigins } from '../../draft/model/ports.ts'
import { sharesText } from '../../draft/model/shares.ts'
import { lostFields, lostRoutes, withProtocol } from '../../draft/model/protocol.ts'
import { Traffic } from '../../overview/Traffic.tsx'
import { filterForms } from './filters/forms.ts'
import { offers } from '../../draft/model/forwarding.ts'
import { EdgeFilters, RouteFilterSummary } from './filters/Filters.tsx'
import { DirectStatus } from './forwarding/DirectStatus.tsx'
import { MemberSetup } from './forwarding/MemberSetup.tsx'
import { useFeatureText } from '../../features/installed.ts'
import { Slot } from '../../features/Slot.tsx'
import { GrpcCalls, ListenerHttp2 } from './Http2.tsx'
import { Http3Status } from './Http3.tsx'
import { ListenerForwarding } from './ListenerForwarding.tsx'
import { ListenerLayer4 } from './ListenerLayer4.tsx'
import { ListenerPlaces } from './ListenerPlaces.tsx'
import { ListenerRequests, RouteDetails } from './RouteDetails.tsx'
import { routeSearchText, RoutesOfSites } from './RoutesOfSites.tsx'
import { RouteTest } from './RouteTest.tsx'
import { ListenerTlsPanel } from './Tls.tsx'
import { ListenerAccess, ListenerObservation } from './TrafficLimits.tsx'
import {
  changeListener,
  freeName,
  newListener,
  newRoute,
  poolsOfRoute,
  removeListener,
  renameListener,
  withOptional,
} from '../../draft/model/operations.ts'
import { localizeAll } from '../../words/localize.ts'
import type { ListenerPart } from '../../features/feature.ts'
import { IconButton } from '../../display/IconButton.tsx'
import { useUrlFilter } from '../../display/url-filter.ts'
import { defaultPageSize } from '../../display/paging.ts'
import { Fact, Hint } from '../../display/Text.tsx'
import { ClientAddress } from './ClientAddress.tsx'
import { RuleCount, RuleLists } from './rules/RuleLists.tsx'
import { actionOf } from '../../draft/model/route-action.ts'
import { useConditionColumn } from './rules/condition-column.tsx'
import { hasHostTest, hasPathTest } from './rules/sentence.ts'

const maxUsersNamed = 5

export function ListenerPage({ name }: { readonly name: string }) {
  const { t } = useTranslation()
  const { document, stored, edit } = useEditing()
  const { sites, isImplicit } = useSitesOn(name)
  const users = isImplicit ? sites : (stored?.sites ?? []).filter((site) => namesListener(site, name))
  return (
    <ObjectPage
      part="listeners"
      name={name}
      note={t('listener.pageNote')}
      usedBy={users.slice(0, maxUsersNamed).map((site) => `sites/${site.name}`)}
      siteNote={
        sites.length > 0 && (
          <>
            {t(isImplicit ? 'fromSite.implicit' : 'fromSite.serves')} <SiteLinks sites={sites} />
            <Hint>{t('fromSite.byPort')}</Hint>
          </>
        )
      }
      rename={(next) => renameListener(name, next)}
      remove={removeListener(name)}
    >
      {(index) => {
        const listener = document?.listeners[index]
        if (document === undefined || listener === undefined) return null
        const pointer = `/listeners/${index}`
        const set: ListenerPart['set'] = (field, change) =>
          edit(field === '' ? '' : `${pointer}/${field}`, changeListener(name, change))
        // The key keeps the panel's state and focus when the protocol changes to or from dns.
        const place = (
          <AddressAndProtocol key="place" listener={listener} pointer={pointer} set={set} document={document} />
        )
        if (listener.protocol === 'dns')
          return (
            <>
              <LiveStatus name={name} isProxy={false} />
              {place}
              <Slot name="dnsListener" listener={listener} pointer={pointer} set={set} />
              <Limits listener={listener} pointer={pointer} set={set} />
              <ListenerAccess listener={listener} pointer={pointer} set={set} />
            </>
          )
        return (
          <>
            <LiveStatus name={name} isProxy />
            <Http3Status name={name} />
            <DirectStatus name={name} />
            <TrafficHistory name={name} />
            <Errors name={name} />
            <GrpcCalls name={name} />
            {place}
            {offers(listener, 'tls') && <ListenerTlsPanel listener={listener} pointer={pointer} set={set} />}
            {isHttp(listener) && (
              <RuleLists owner={listener} pointer={pointer} onChange={(field, next) => set(field, () => next)} />
            )}
            {hasRoutes(listener) && <Routes listener={listener} pointer={pointer} set={set} document={document} />}
            {sites.length > 0 && <RoutesOfSites listener={listener} pointer={pointer} set={set} document={document} />}
            {hasRoutes(listener) && (listener.protocol !== 'tcp' || listener.routes.length > 0) && (
              <RouteTest key={listener.protocol} listener={listener} />
            )}
            {isHttp(listener) && (
              <FoldingPanel
                title={t('route.requests')}
                note={t('route.requestsNote')}
                testId="listener-requests"
                pointers={[
                  'normalizePath',
                  'redirectToHttps',
                  'headers',
                  'maxRequestBodyBytes',
                  'via',
                  'keepDestinationScheme',
                  'rewriteResponse',
                  'errorPages',
                ].map((field) => `${pointer}/${field}`)}
                holds={[
                  listener.normalizePath !== undefined && t('route.normalizePath'),
                  listener.redirectToHttps !== undefined && t('route.toHttps'),
                  listener.headers !== undefined && t('route.headerFields'),
                  listener.maxRequestBodyBytes !== undefined && t('http.bodyLimit'),
                  listener.via === true && t('http.via'),
                  listener.keepDestinationScheme === true && t('http.keepDestinationScheme'),
                  listener.rewriteResponse !== undefined && t('http.rewrites'),
                  listener.errorPages !== undefined && t('http.errorPages'),
                ]}
              >
                <ListenerRequests listener={listener} pointer={pointer} set={set} />
              </FoldingPanel>
            )}
            {/* Filters run in the proxy. One that is set stays visible, so that the user sees its error. */}
            {((listener.forward ?? 'proxy') === 'proxy' || filterForms().some((form) => form.name in listener)) && (
              <EdgeFilters owner={listener} pointer={pointer} onChange={(field, next) => set(field, () => next)} />
            )}
            {isHttp(listener) && <ListenerHttp2 listener={listener} pointer={pointer} set={set} />}
            <ListenerForwarding listener={listener} pointer={pointer} set={set} />
            {(listener.forward === 'direct' || listener.transparent === true) && (
              <MemberSetup key={name} listener={name} />
            )}
            <ListenerLayer4 listener={listener} pointer={pointer} set={set} />
            {(listener.protocol !== 'udp' || offers(listener, 'maxConnections')) && (
              <Limits listener={listener} pointer={pointer} set={set} />
            )}
            {listener.protocol !== 'udp' && offers(listener, 'tcpKeepalive') && (
              <TcpKeepalive
                pointer={`${pointer}/tcpKeepalive`}
                value={listener.tcpKeepalive}
                onChange={(value) => set('tcpKeepalive', (old) => withOptional(old, 'tcpKeepalive', value))}
              />
            )}
            <ListenerAccess listener={listener} pointer={pointer} set={set} />
            <ClientAddress listener={listener} pointer={pointer} set={set} />
            {offers(listener, 'accessLog') && <ListenerObservation listener={listener} pointer={pointer} set={set} />}
          </>
        )
      }}
    </ObjectPage>
  )
}

function LiveStatus({ name, isProxy }: { readonly name: string; readonly isProxy: boolean }) {
  const { t } = useTranslation()
  const format = useFormat()
  const live = useOverviewPart((overview) => overview.listeners.find((listener) => listener.name === name))
  const isDisabled = useOverviewPart((overview) => overview.disabledListeners?.includes(name)) === true
  return (
    <Panel title={t('listener.now')}>
      <dl className="h-facts">
        <Fact label={t('column.state')}>
          {live === undefined ? (
            <Status kind="off">{t(isDisabled ? 'memberState.disabled' : 'state.notApplied')}</Status>
          ) : live.problems.length === 0 ? (
            <Status kind="ok">{t('listener.listening')}</Status>
          ) : (
            <Status kind="bad">{localizeAll(live.problems, live.problemsCoded).join(' · ')}</Status>
          )}
        </Fact>
        {isProxy && (
          <>
            <Fact label={t('column.connections')}>{format.count(live?.connections ?? 0)}</Fact>
            <Fact label={t('column.requests')}>
              <Rate value={live?.requestsPerSecond ?? 0} />
            </Fact>
            <Fact label={t('column.errors')}>
              <ServerErrors of={live} />
            </Fact>
            <Fact label={t('column.in')}>
              <Speed value={live?.bytesInPerSecond ?? 0} />
            </Fact>
            <Fact label={t('column.out')}>
              <Speed value={live?.bytesOutPerSecond ?? 0} />
            </Fact>
          </>
        )}
      </dl>
    </Panel>
  )
}

/** The listener's traffic plots, shown once it is applied. */
function TrafficHistory({ name }: { readonly name: string }) {
  const isApplied = useOverviewPart((overview) => overview.listeners.some((listener) => listener.name === name))
  return isApplied === true && <Traffic series={`listener/${name}`} />
}

/** This listener's errors by cause, over all nodes: local replies, and connections that Haechi closed. */
function Errors({ name }: { readonly name: string }) {
  const { t, i18n } = useTranslation()
  const format = useFormat()
  const found = useOverviewPart(
    (overview) => overview.listeners.find((listener) => listener.name === name)?.errorsTotal,
  )
  const rows = Object.entries(found ?? {})
    .filter(([, count]) => count > 0)
    .toSorted(([, a], [, b]) => b - a)
  if (rows.length === 0) return null
  const columns: Column<(typeof rows)[number]>[] = [
    // There may be codes that this console does not know yet.
    {
      title: t('listener.reason'),
      cell: ([code]) => (i18n.exists(`trafficError.${code}`) ? t(`trafficError.${code as 'no-route'}`) : '–'),
    },
    { title: t('listener.code'), cell: ([code]) => <span className="h-mono">{code}</span> },
    { title: t('listener.times'), numeric: true, cell: ([, count]) => format.count(count) },
  ]
  return (
    <FoldingPanel
      folded
      flush
      title={t('listener.errors')}
      note={t('listener.errorsNote')}
      testId="listener-errors"
      pointers={[]}
      holds={rows.slice(0, 3).map(([code, count]) => `${code} ${format.count(count)}`)}
    >
      <DataTable caption={t('listener.errors')} columns={columns} rows={rows} rowKey={([code]) => code} pageSize={10} />
    </FoldingPanel>
  )
}

const noPool = ''

/** Labels of the fields that a protocol change can remove. Others are shown by their name in the document. */
const removableFieldLabels = {
  pool: 'word.pool',
  headers: 'route.headerFields',
  normalizePath: 'route.normalizePath',
  redirectToHttps: 'route.toHttps',
  requestId: 'observe.id',
  trace: 'observe.trace',
  via: 'http.via',
  keepDestinationScheme: 'http.keepDestinationScheme',
  http2: 'http.http2',
  http3: 'http.http3',
  maxRequestBodyBytes: 'http.bodyLimit',
  rewriteResponse: 'http.rewrites',
  errorPages: 'http.errorPages',
  tls: 'tls.title',
  proxyProtocol: 'layer4.accept',
  clientAddress: 'clientAddress.title',
  connectionRateLimit: 'limit.connectionRate',
  connectionQueueTimeout: 'limit.connectionQueue',
  trustedSources: 'layer4.trusted',
  memberPort: 'layer4.samePort',
  forward: 'layer4.forward',
  direct: 'layer4.direct',
  udpTimeout: 'layer4.udpTimeout',
  udpResponses: 'layer4.udpResponses',
  udpBalance: 'layer4.perDatagram',
  requestHeadTimeout: 'listener.requestHeadTimeout',
  clientKeepAlive: 'listener.clientKeepAlive',
  clientIdleTimeout: 'listener.clientIdleTimeout',
  maxHeadBytes: 'listener.maxHeadBytes',
  maxHeaders: 'listener.maxHeaders',
  forwardedHeaders: 'listener.forwarded',
  tunnelTimeout: 'listener.tunnelTimeout',
} as const satisfies Partial<Record<keyof Listener, string>>
const hasRemovableFieldLabel = (field: string): field is keyof typeof removableFieldLabels =>
  field in removableFieldLabels

const isHttp = ({ protocol }: Listener): boolean => protocol === 'http' || protocol === 'https'
const hasRoutes = (listener: Listener): boolean =>
  isHttp(listener) ||
  listener.protocol === 'tls-passthrough' ||
  (listener.protocol === 'tcp' && offers(listener, 'routes'))

function AddressAndProtocol({
  listener,
  pointer,
  set,
  document,
}: ListenerPart & { readonly document: ExpandedDocument }) {
  const { t } = useTranslation()
  const text = useFeatureText()
  const filterTitles = new Map(filterForms().map(({ name, texts }) => [name, text(`${texts}.title`)]))
  const [lost, setLost] = useState<{ readonly protocol: Listener['protocol']; readonly names: readonly string[] }>()
  const pools = document.pools.map((pool) => ({ value: pool.name, label: pool.name }))
  const bind = bindFields(pointer, listener, (key, value) => {
    if (key === 'port') portOrigins.set(listener.name, 'typed')
    set(key, (old) => ({ ...old, [key]: value }))
  })
  const bindOptional = bindListener({ listener, pointer, set })
  const isApplied = useEditing().current?.document.listeners.some(({ name }) => name === listener.name) === true
  const hasNoTarget = listener.pool === undefined && listener.routes.length === 0 && !listener.redirectToHttps
  return (
    <Panel title={t('listener.place')}>
      <FieldGrid columns={4}>
        <ListenerPlaces listener={listener} pointer={pointer} set={set} document={document} />
        <NumberField
          {...bind.field('port')}
          label={t('column.port')}
          hint={t('listener.portHint')}
          testId="listener-port"
        />
        <ChoiceField
          pointer={`${pointer}/protocol`}
          label={t('column.protocol')}
          hint={text(`protocol.${listener.protocol}Hint`)}
          value={listener.protocol}
          choices={(['http', 'https', 'tcp', 'tls-passthrough', 'udp', 'dns'] as const).map((value) => ({
            value,
            label: value.toUpperCase(),
          }))}
          onChange={(value) => {
            const next = withProtocol(listener, value as Listener['protocol'])
            const routes = lostRoutes(listener, next)
            setLost({
              protocol: next.protocol,
              names: lostFields(listener, next).map((field) =>
                field === 'routes'
                  ? `${t('route.title')} (${routes.join(', ')})`
                  : hasRemovableFieldLabel(field)
                    ? t(removableFieldLabels[field])
                    : (filterTitles.get(field) ?? field),
              ),
            })
            const origin = portOrigins.get(listener.name)
            // Clients use the port of an applied listener, so it no longer counts as a proposal.
            const port = portAfter(
              document,
              listener,
              next.protocol,
              isApplied && origin === 'proposed' ? undefined : origin,
            )
            // A separate undo step, so that one undo also restores the removed fields.
            set('', (old) => ({ ...withProtocol(old, next.protocol), port }))
          }}
          testId="listener-protocol"
        />
        {listener.protocol !== 'dns' && (
          <ChoiceField
            pointer={`${pointer}/pool`}
            label={hasRoutes(listener) ? t('listener.defaultPool') : t('word.pool')}
            hint={
              isHttp(listener)
                ? t('listener.defaultPoolHint')
                : hasRoutes(listener)
                  ? t('listener.passthroughPoolHint')
                  : t('listener.tcpPoolHint')
            }
            value={listener.pool ?? noPool}
            searchable
            choices={hasRoutes(listener) ? [{ value: noPool, label: t('listener.noPool') }, ...pools] : pools}
            onChange={(value) =>
              set('pool', (old) => {
                const { pool: _, ...rest } = old
                return value === noPool ? rest : { ...rest, pool: value }
              })
            }
            testId="listener-pool"
          />
        )}
        <SchemaField {...bindOptional.field('description')} label={t('general.description')} />
        <SchemaField
          {...bindOptional.field('enabled')}
          label={t('general.enabled')}
          hint={t('general.listenerOff')}
          testId="listener-enabled"
        />
      </FieldGrid>
      {hasNoTarget && isHttp(listener) && (
        <Text mt="sm" data-testid="listener-no-pool">
          <Status kind="warn">{t('listener.choosePool')}</Status>
        </Text>
      )}
      {lost !== undefined && lost.protocol === listener.protocol && lost.names.length > 0 && (
        <Text mt="sm" role="status" data-testid="protocol-lost">
          <Status kind="info">
            {t('protocol.lost', { protocol: lost.protocol.toUpperCase(), names: lost.names.join(', ') })}
          </Status>
        </Text>
      )}
    </Panel>
  )
}

/** The route fields that are edited in its table row. */
const inRow = /\/routes\/\d+\/(name|hosts|paths|pool)(\/\d+)?$/

interface RouteRow {
  readonly route: Route
  /** Its index among all routes of the listener, with those of sites. */
  readonly at: number
  /** Its index among the listener's own routes. The routes of sites move around it while it is edited. */
  readonly row: number
}

/** The columns that edit a route's name, hosts, paths and pool. */
function useRouteColumns(
  { listener, pointer }: Pick<ListenerPart, 'listener' | 'pointer'>,
  document: ExpandedDocument,
  rows: readonly RouteRow[],
  change: (at: number, field: keyof Route, value: Route[keyof Route]) => void,
): Column<RouteRow>[] {
  const { t } = useTranslation()
  const { t: ruleText } = useTranslation('rules')
  const conditionColumn = useConditionColumn(rows)
  const servesHttp = isHttp(listener)
  const isTcp = listener.protocol === 'tcp'
  const showsHosts = !isTcp || listener.tls !== undefined || listener.routes.some(({ hosts }) => hosts.length > 0)
  const poolChoices = document.pools.map(({ name }) => ({ value: name, label: name }))
  return [
    { title: t('route.order'), width: 52, numeric: true, cell: ({ at }) => at + 1 },
    {
      title: t('column.name'),
      width: '16%',
      cell: ({ route, at }) => (
        <TextField
          inTable
          pointer={`${pointer}/routes/${at}/name`}
          label={t('route.nameOf', { n: at + 1 })}
          value={route.name}
          onChange={(value) => change(at, 'name', value)}
        />
      ),
    },
    ...(showsHosts
      ? [
          {
            title: t('route.hosts'),
            cell: ({ route, at }: RouteRow) => (
              <ListField
                inTable
                pointer={`${pointer}/routes/${at}/hosts`}
                label={t('route.hostsOf', { name: route.name })}
                placeholder={
                  hasHostTest(route)
                    ? ruleText('seeConditions')
                    : servesHttp || isTcp
                      ? t('route.anyHost')
                      : 'www.example.com'
                }
                values={route.hosts}
                onChange={(value) => change(at, 'hosts', value)}
              />
            ),
          },
        ]
      : []),
    ...(servesHttp
      ? [
          {
            title: t('route.paths'),
            cell: ({ route, at }: RouteRow) => (
              <ListField
                inTable
                pointer={`${pointer}/routes/${at}/paths`}
                label={t('route.pathsOf', { name: route.name })}
                placeholder={hasPathTest(route) ? ruleText('seeConditions') : t('route.anyPath')}
                values={route.paths}
                onChange={(value) => change(at, 'paths', value)}
              />
            ),
          },
        ]
      : []),
    ...conditionColumn,
    {
      title: t('route.actionTitle'),
      width: '18%',
      cell: ({ route, at }) => (
        <>
          {actionOf(route) === 'pool' ? (
            <ChoiceField
              inTable
              searchable
              pointer={`${pointer}/routes/${at}/pool`}
              label={t('route.poolOf', { name: route.name })}
              value={route.pool ?? ''}
              choices={poolChoices}
              onChange={(value) => change(at, 'pool', value)}
            />
          ) : (
            <Text fz="xs">{route.pools === undefined ? t(`route.${actionOf(route)}`) : sharesText(route.pools)}</Text>
          )}
          {route.poolMap !== undefined && <Text fz="xs">{`${t('route.poolMap')}: ${route.poolMap}`}</Text>}
          {route.passthrough === true && <Text fz="xs">{t('route.passesTls')}</Text>}
          {route.rewrite?.last === true && <Text fz="xs">{t('route.last')}</Text>}
          <RuleCount owner={route} />
          <RouteFilterSummary route={route} />
          {route.enabled === false && <Status kind="off">{t('memberState.disabled')}</Status>}
          {route.description !== undefined && <Hint>{route.description}</Hint>}
        </>
      ),
    },
  ]
}

function Routes({ listener, pointer, set, document }: ListenerPart & { readonly document: ExpandedDocument }) {
  const { t } = useTranslation()
  const { mayEdit, problems } = useEditing()
  const problemOf = useProblem()
  const [{ search, route: linked }] = useUrlFilter(['search', 'route'])
  const originOf = useOrigin()
  const rows = listener.routes
    .flatMap((route, at) => (originOf(route) === undefined ? { route, at } : []))
    .map((one, row) => ({ ...one, row }))
  /** The row whose details are shown; -1: none. A problem that the row cannot show opens them. */
  const [chosen, setOpen] = useState(() => rows.findIndex(({ route }) => route.name === linked))
  const [reveal, setReveal] = useState<{ readonly index: number }>()
  const invalid = invalidIndexes(problems, `${pointer}/routes`)
  const detailProblems = problems.filter(({ field }) => /\/routes\/\d+\//.test(field) && !inRow.test(field))
  const invalidDetails = invalidIndexes(detailProblems, `${pointer}/routes`)
  const open = chosen < 0 ? rows.findIndex(({ at }) => invalidDetails.has(at)) : chosen
  const put = (field: string, routes: readonly Route[]) => set(field, (old) => ({ ...old, routes: [...routes] }))
  const change = (at: number, field: keyof Route, value: Route[keyof Route]) =>
    put(
      `routes/${at}/${field}`,
      listener.routes.map((route, index) => (index === at ? { ...route, [field]: value } : route)),
    )
  const move = (row: number, by: number) => {
    const [one, other] = [rows[row]!, rows[row + by]!]
    put('', listener.routes.with(one.at, other.route).with(other.at, one.route))
    setReveal({ index: row + by })
    if (open === row) setOpen(row + by)
    else if (open === row + by) setOpen(row)
  }
  const remove = (row: number) => {
    put('', listener.routes.toSpliced(rows[row]!.at, 1))
    if (open >= row) setOpen(open === row ? -1 : open - 1)
  }
  const opened = rows[open]
  const fieldColumns = useRouteColumns({ listener, pointer }, document, rows, change)
  const columns: Column<RouteRow>[] = [
    ...fieldColumns,
    {
      title: <span className="h-hidden">{t('route.tools')}</span>,
      width: 144,
      cell: ({ route, row }) => (
        <Group gap={2} wrap="nowrap" justify="flex-end">
          <IconButton
            icon={IconAdjustments}
            label={t('route.details', { name: route.name })}
            aria-expanded={open === row}
            onClick={() => setOpen(open === row ? -1 : row)}
            data-testid="route-open"
          />
          {mayEdit && (
            <>
              <IconButton
                icon={IconArrowUp}
                label={t('route.upOf', { name: route.name })}
                disabled={row === 0}
                onClick={() => move(row, -1)}
              />
              <IconButton
                icon={IconArrowDown}
                label={t('route.downOf', { name: route.name })}
                disabled={row === rows.length - 1}
                onClick={() => move(row, 1)}
              />
              <RemoveButton label={t('route.removeOf', { name: route.name })} onClick={() => remove(row)} />
            </>
          )}
        </Group>
      ),
    },
  ]
  const addRoute = () => {
    setReveal({ index: rows.length })
    if (listener.protocol === 'tcp') setOpen(rows.length)
    const name = freeName(`route-${rows.length + 1}`, listener.routes)
    put('', [...listener.routes, newRoute(name, listener.pool ?? document.pools[0]?.name ?? '')])
  }
  const add = (
    <AddButton
      compact
      blocked={document.pools.length === 0 ? t('route.poolFirst') : undefined}
      onClick={addRoute}
      testId="add-route"
    >
      {t('route.add')}
    </AddButton>
  )
  const fault = problemOf(`${pointer}/routes`)
  return (
    <Panel title={t('route.title')} note={t('route.note')} flush actions={rows.length > 0 && add}>
      {fault !== undefined && (
        <Text c="red" px="sm" py={6}>
          {fault}
        </Text>
      )}
      {rows.length === 0 ? (
        <EmptyState
          title={t(listener.routes.length > 0 ? 'fromSite.noOwnRoutes' : 'route.none')}
          next={
            listener.routes.length > 0
              ? t('fromSite.noOwnRoutesNext')
              : !isHttp(listener)
                ? t('route.noneForConnections')
                : listener.pool === undefined
                  ? t('route.none404')
                  : t('route.noneNext', { pool: listener.pool })
          }
        >
          {add}
        </EmptyState>
      ) : (
        <DataTable
          caption={t('route.title')}
          columns={columns}
          rows={rows}
          rowKey={({ row }) => String(row)}
          {...(rows.length > defaultPageSize && { searchText: routeSearchText, search, pageSize: 15 })}
          severity={({ at }) => Number(invalid.has(at))}
          keepOrder
          reveal={reveal}
          minWidth={860}
          stacked
          testId="route-editor"
        />
      )}
      {opened !== undefined && (
        <div style={{ padding: '0 12px 12px' }}>
          <Text fw={600} my="sm">
            {t('route.details', { name: opened.route.name })}
          </Text>
          <RouteDetails
            key={open}
            protocol={listener.protocol}
            route={opened.route}
            pointer={`${pointer}/routes/${opened.at}`}
            document={document}
            onChange={(field, route) =>
              put(field === '' ? '' : `routes/${opened.at}/${field}`, listener.routes.with(opened.at, route))
            }
          />
        </div>
      )}
    </Panel>
  )
}

const defaults = newListener('')
const limits = [
  'requestHeadTimeout',
  'clientKeepAlive',
  'clientIdleTimeout',
  'tunnelTimeout',
  'maxConnections',
  'maxHeadBytes',
  'maxHeaders',
] as const

function Limits({ listener, pointer, set }: ListenerPart) {
  const { t } = useTranslation()
  const http = isHttp(listener)
  const waitsForRdp = useEditing().document?.pools.some(
    ({ name, persistence, rdpRoutingToken }) =>
      (rdpRoutingToken === true || persistence?.type === 'rdp-cookie') &&
      [listener.pool, ...listener.routes.flatMap(poolsOfRoute)].includes(name),
  )
  const bind = bindListener({ listener, pointer, set })
  const duration = (field: 'requestHeadTimeout' | 'clientKeepAlive' | 'clientIdleTimeout' | 'tunnelTimeout') => (
    <DurationField {...bind.field(field)} textKey={`listener.${field}`} />
  )
  const number = (field: 'maxConnections' | 'maxHeadBytes' | 'maxHeaders', unit?: string) => (
    <NumberField {...bind.field(field)} textKey={`listener.${field}`} {...(unit === undefined ? {} : { unit })} />
  )
  return (
    <FoldingPanel
      title={t('listener.limits')}
      note={t('listener.limitsNote')}
      testId="listener-limits"
      pointers={[...limits, 'connectionQueueTimeout', 'forwardedHeaders'].map((field) => `${pointer}/${field}`)}
      holds={[
        ...limits.map((field) => listener[field] !== defaults[field] && t(`listener.${field}`)),
        listener.connectionQueueTimeout !== undefined && t('limit.connectionQueue'),
        listener.forwardedHeaders !== defaults.forwardedHeaders && t('listener.forwarded'),
      ]}
      columns={4}
    >
      {(http ||
        waitsForRdp ||
        listener.proxyProtocol === 'accept' ||
        listener.requestHeadTimeout !== defaults.requestHeadTimeout) &&
        duration('requestHeadTimeout')}
      {http && duration('clientKeepAlive')}
      {http && duration('clientIdleTimeout')}
      {listener.protocol !== 'udp' && listener.protocol !== 'dns' && duration('tunnelTimeout')}
      {offers(listener, 'maxConnections') && number('maxConnections')}
      {offers(listener, 'connectionQueueTimeout') && listener.protocol !== 'udp' && listener.protocol !== 'dns' && (
        <SchemaField {...bind.field('connectionQueueTimeout')} textKey="limit.connectionQueue" />
      )}
      {http && number('maxHeadBytes', t('unit.bytes'))}
      {http && number('maxHeaders')}
      {http && (
        <SchemaField
          {...bind.field('forwardedHeaders')}
          label={t('listener.forwarded')}
          hint={t(`forwarded.${listener.forwardedHeaders}Hint`)}
          labelOf={(value) => t(`forwarded.${value}`)}
        />
      )}
    </FoldingPanel>
  )
}
